package io.signalbox.knowledge.format;

import static io.signalbox.knowledge.format.GeneratedPdf.draw;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A PDF without drawn lines is read in order, and a layout that is uncertain is listed. */
class PdfLayoutTest {
  private static final String HEADER = draw("100 500 City", "200 500 Day", "300 500 Night");
  private static final String BODY =
      draw("100 486 Oslo", "200 486 11", "300 486 12", "100 472 Bern", "200 472 21", "300 472 22")
          + draw("100 458 Rome", "200 458 31", "300 458 32");
  private static final String TABLE =
      "| City | Day | Night |\n| Oslo | 11 | 12 |\n| Bern | 21 | 22 |\n| Rome | 31 | 32 |";

  @TempDir private Path folder;

  @Test
  void aHeaderThatIsDrawnLastStandsAboveItsRows() throws IOException {
    assertClear(BODY + draw("100 300 Audited.") + HEADER, TABLE + "\n\nAudited.");
  }

  @Test
  void aFooterThatIsDrawnFirstAndTextOverATableLeaveItWhole() throws IOException {
    assertThat(read(draw("100 440 Draft", "300 440 Page") + HEADER + BODY).text()).contains(TABLE);
    assertThat(read(HEADER + BODY + draw("100 491 Copy for the files")).text()).contains(TABLE);
  }

  @Test
  void aFormInAnIrregularOrderIsReadFromTheTopAndListed() throws IOException {
    List<String> fields =
        List.of("Name: Ada", "Town: Oslo", "Post: Clerk", "Term: Open", "Desk: East", "Pay: None");
    StringBuilder page = new StringBuilder();
    for (int i = fields.size() - 1; i >= 0; i--) {
      String[] field = fields.get(i).split(" ", 2);
      int y = 500 - 14 * i;
      page.append(draw("%d %d %s".formatted(100 + i, y, field[0]), "200 " + y + " " + field[1]));
    }

    GeneratedPdf pdf = read(page.toString());

    assertThat(pdf.text())
        .startsWith("| Name: | Ada |\n| Town: | Oslo |")
        .endsWith("| Desk: | East |\n| Pay: | None |");
    assertThat(pdf.skipped()).containsExactly("order of page 1");
  }

  @Test
  void onAPageWithColumnsOfTextALateHeaderIsListedAndNothingIsInterleaved() throws IOException {
    StringBuilder page = new StringBuilder();
    for (int i = 0; i < 6; i++) {
      page.append(
          draw(
              "%d %d Line %d of a column of running text"
                  .formatted(100 + i / 3 * 250, 650 - i % 3 * 12, i)));
    }

    GeneratedPdf pdf = read(page + BODY + HEADER);

    assertThat(pdf.text()).containsSubsequence("Line 1", "Line 2", "Line 3");
    assertThat(pdf.skipped()).contains("order of page 1");
  }

  @Test
  void aNameAboveSeveralColumnsIsRepeatedAndOneOfUncertainReachIsListed() throws IOException {
    String names =
        draw("100 500 City", "200 500 Day", "240 500 Night", "300 500 Day", "340 500 Night");
    String rows = draw("100 486 Oslo", "200 486 1", "240 486 2", "300 486 3", "340 486 4");

    assertClear(
        draw("210 514 Summer", "310 514 Winter time") + names + rows,
        "|  | Summer | Summer | Winter time | Winter time |\n"
            + "| City | Day | Night | Day | Night |\n| Oslo | 1 | 2 | 3 | 4 |");
    assertThat(read(draw("200 514 Hot", "300 514 Cold") + names + rows).skipped())
        .containsExactly("column names of a table on page 1");
  }

  @Test
  void namesOfColumnsThatAreCloseTogetherAreDivided() throws IOException {
    assertClear(
        draw("100 500 City", "200 500 simple", "235 500 complex")
            + draw("100 486 Oslo", "200 486 11", "240 486 12"),
        "| City | simple | complex |\n| Oslo | 11 | 12 |");
  }

  @Test
  void aLabelAroundTheLineOfItsFiguresStaysInItsRow() throws IOException {
    assertClear(
        HEADER
            + draw("100 484 Greater", "200 478 11", "300 478 12", "100 472 London")
            + draw("100 456 Bern", "200 456 21", "300 456 22"),
        "| City | Day | Night |\n| Greater London | 11 | 12 |\n| Bern | 21 | 22 |");
  }

  @Test
  void aTitleBelowAFigureIsNoPartOfIt() throws IOException {
    assertClear(HEADER + BODY + draw("170 446 Earlier seasons"), TABLE + "\n\nEarlier seasons");
  }

  @Test
  void aLetterheadIsNoHeaderAndAHeadingEndsATable() throws IOException {
    String letterhead =
        draw("100 530 Harbour Office").replace("10 Tf", "20 Tf") + draw("300 530 Page one");
    String next =
        draw("100 438 Staff").replace("10 Tf", "13 Tf")
            + draw("100 424 Name", "160 424 Post", "100 410 Ada", "160 410 Clerk");

    GeneratedPdf pdf = read(letterhead + HEADER + BODY + next);

    assertThat(pdf.text()).isEqualTo(TABLE + "\n| Name | Post |\n| Ada | Clerk |");
    assertThat(pdf.headings().getLast()).endsWith("Staff");
  }

  @Test
  void fieldsBesideOtherFieldsKeepTheirValues() throws IOException {
    String page =
        draw("100 500 Order:", "170 500 A-1", "100 486 Kind:", "170 486 Film")
            + draw("100 472 Term:", "170 472 Open", "100 458 Rate:", "170 458 Low")
            + draw("100 444 Tax:", "170 444 None", "300 500 Hall:", "370 500 East")
            + draw("300 486 Town:", "370 486 Oslo");

    assertThat(read(page).text())
        .contains("| Order: | A-1 |", "| Hall: | East |\n| Town: | Oslo |");
  }

  @Test
  void listsAndNumberedHeadingsAreNoTables() throws IOException {
    String headings =
        draw("100 600 2", "130 600 Design", "100 580 2.1", "130 580 Welding").replace("/F", "/B");
    String items =
        draw("100 560 !", "130 560 Clean the seam", "130 548 and let it dry.")
            + draw("100 520 !", "130 520 Weld it.", "130 490 Checked by:", "230 490 Ada");

    GeneratedPdf pdf = read(headings + items);

    assertThat(pdf.text())
        .doesNotContain("|")
        .contains("! Clean the seam\nand let it dry.", "! Weld it.");
    assertThat(pdf.headings()).containsExactly("2 Design > 2.1 Welding");
  }

  @Test
  void justifiedLinesWithWideSpacesAreRunningText() throws IOException {
    // Each letter of Courier is 6 points wide, so both lines end at 304.
    String page =
        draw(
            "100 500 The pump has stopped.",
            "244 500 Close both",
            "100 488 valves at once.",
            "208 488 Then call for us");

    assertThat(GeneratedPdf.read(folder, GeneratedPdf.font("Courier"), page).text())
        .isEqualTo("The pump has stopped. Close both valves at once. Then call for us");
  }

  @Test
  void textsWithoutColumnsStayLinesAndAreListed() throws IOException {
    GeneratedPdf pdf =
        read(
            draw("100 500 Pump", "230 500 Tank", "120 480 Valve", "180 480 Pipe", "330 480 Drain"));

    assertThat(pdf.text()).isEqualTo("Pump Tank\nValve Pipe Drain");
    assertThat(pdf.skipped()).containsExactly("layout of page 1");
  }

  @Test
  void wordsWithSlantedLinesBetweenThemAreADiagramButFiguresStayATable() throws IOException {
    String lines = "130 495 m 195 465 l S 130 465 m 150 465 195 480 195 495 c S ";

    GeneratedPdf pdf =
        read(lines + draw("100 500 Pump", "200 500 Tank", "100 460 Valve", "200 460 Pipe"));

    assertThat(pdf.text()).isEqualTo("Pump Tank\nValve Pipe");
    assertThat(pdf.skipped()).containsExactly("layout of page 1");
    assertClear(lines + HEADER + BODY, TABLE);
  }

  @Test
  void aTableWithTwoCellsInOneColumnIsListed() throws IOException {
    String wide = BODY.replace("(12)", "(1200000000000)").replace("(11)", "(1100000)");

    assertThat(read(HEADER + wide + draw("100 444 Graz", "300 444 4", "360 444 5")).skipped())
        .containsExactly("columns of a table on page 1");
  }

  @Test
  void aDecimalPointThatIsDrawnApartReturnsToItsNumber() throws IOException {
    String page = draw("118 500 .", "100 600 Seized:", "100 500 178", "124 500 9 million");

    assertThat(GeneratedPdf.read(folder, GeneratedPdf.font("Courier"), page).text())
        .isEqualTo("Seized:\n\n178.9 million");
  }

  /** With quadratic time, either half would take many minutes. */
  @Test
  @Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void aVeryLongListAndAVeryTallCellTakeLinearTime() {
    List<PdfFragment> list = new ArrayList<>();
    List<PdfFragment> cell = new ArrayList<>(List.of(fragment("Notes", 0, 0)));
    for (int i = 0; i < 100_000; i++) {
      list.addAll(List.of(fragment("-", 0, i), fragment("item", 100, i)));
      cell.add(fragment("line", 100, i));
    }

    List<PdfBand> items = PdfBand.group(list);

    assertThat(
            IntStream.range(0, items.size())
                .filter(i -> PdfTableFinder.findEnd(items, i) == i)
                .count())
        .isEqualTo(100_000);
    assertThat(PdfBand.group(cell)).hasSize(1);
  }

  private static PdfFragment fragment(String text, int left, int line) {
    return new PdfFragment(text, 0, left, left + 20, 12 * line, 10, false);
  }

  private void assertClear(String page, String text) throws IOException {
    GeneratedPdf pdf = read(page);
    assertThat(pdf.text()).isEqualTo(text);
    assertThat(pdf.skipped()).isEmpty();
  }

  private GeneratedPdf read(String page) throws IOException {
    return GeneratedPdf.read(folder, page);
  }
}
