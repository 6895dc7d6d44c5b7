package io.signalbox.knowledge.format;

import static io.signalbox.knowledge.format.GeneratedPdf.draw;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Printed forms and reports keep their answers, and their cells stay in their columns. */
class PdfFormsTest {
  private static final String QUESTION = draw("100 500 Insured?", "164 500 Yes", "214 500 No");
  private static final String BOXES = "150 499 9 9 re S 200 499 9 9 re S ";
  private static final String ROWS =
      draw("100 500 Name", "200 500 City", "300 500 Sum", "100 485 Lee", "200 485 Oslo")
          + draw("300 485 1", "100 470 Kim", "200 470 Bern", "300 470 2");

  @TempDir private Path folder;

  @Test
  void aCrossOrACheckMarkInADrawnBoxIsKept() throws IOException {
    assertThat(read(QUESTION + BOXES + "200 499 m 209 508 l 200 508 m 209 499 l S"))
        .isEqualTo("Insured? ☐ Yes ☒ No");
    assertThat(read(QUESTION + BOXES + "151 504 m 154 500 l 161 511 l S"))
        .isEqualTo("Insured? ☒ Yes ☐ No");
  }

  @Test
  void aDarkBoxBesideAWhiteOneIsKept() throws IOException {
    assertThat(read(QUESTION + "q 1 g 150 499 9 9 re B Q 200 499 9 9 re B"))
        .isEqualTo("Insured? ☐ Yes ■ No");
  }

  @Test
  void boxesWithoutLabelsAreTheCellsOfTheirRows() throws IOException {
    String page =
        draw("100 520 Cover", "200 520 Yes", "300 520 No", "100 500 Fire", "100 480 Theft")
            + "200 499 9 9 re 300 499 9 9 re 200 479 9 9 re 300 479 9 9 re S "
            + "200 499 9 9 re 300 479 9 9 re f";

    assertThat(read(page)).contains("| Fire | ■ | ☐ |\n| Theft | ☐ | ■ |");
  }

  @Test
  void legendsAndColorScalesAreNoCheckBoxes() throws IOException {
    assertThat(read(QUESTION + BOXES.replace('S', 'B'))).isEqualTo(read(QUESTION));
    assertThat(read(QUESTION + "240 499 9 9 re B 249 499 9 9 re S")).isEqualTo(read(QUESTION));
  }

  @Test
  void anAnswerInTheLargerTypeOfOtherAnswersIsNoHeading() throws IOException {
    StringBuilder page = new StringBuilder();
    for (int y = 680; y > 500; y -= 30) {
      String words = " " + "it is ".repeat(16) + "so.";
      page.append(draw("20 " + y + words + words).replace("10 Tf", "8 Tf"))
          .append(draw("20 " + (y - 15) + words));
    }
    page.append(draw("20 480 Actions:").replace("10 Tf", "8 Tf"))
        .append(draw("20 465 None"))
        .append(draw("20 450 Signed.").replace("10 Tf", "8 Tf"));

    assertThat(GeneratedPdf.read(folder, page.toString()).headings()).containsOnly("");
  }

  @Test
  void aTextThatFillsItsCellIsNotJoinedToTheNextCell() throws IOException {
    // The name is 102.2 points wide.
    String last = draw("100 455 MMMMMMMMMMMMi", "200 455 Rome", "300 455 3");

    assertThat(read(ROWS + last)).contains("| MMMMMMMMMMMMi | Rome | 3 |");
    assertThat(read(ROWS + last.replace("MMi", "Mii "))).contains("| MMMMMMMMMMMii | Rome | 3 |");
  }

  @Test
  void closeColumnNamesAreDividedInATableOfWords() throws IOException {
    String page =
        draw("100 500 Set", "200 500 Base model", "258 500 Large model", "350 500 Notes")
            + draw("100 485 One", "220 485 F", "280 485 M", "350 485 Papers")
            + draw("100 470 Two", "220 470 M", "280 470 F", "350 470 Books");

    assertThat(read(page)).contains("| Set | Base model | Large model | Notes |");
  }

  @Test
  void aFooterWithAPageNumberIsNoRow() throws IOException {
    assertThat(read(ROWS + draw("180 450 Annex A", "260 450 Page 2 of 14")))
        .endsWith("| Kim | Bern | 2 |\n\nAnnex A Page 2 of 14");
  }

  @Test
  void aRunningHeaderIsNoRowButARepeatedTableHeaderIs() throws IOException {
    String margin = "BT /F 10 Tf 0 1 -1 0 20 100 Tm (Draft) Tj ET ";
    String page = draw("120 530 Annual report", "400 530 17") + ROWS + margin;

    assertThat(read(page, page, page))
        .contains("Annual report 17", "| Name | City | Sum |")
        .doesNotContain("| Annual report");
    assertThat(read(ROWS, ROWS, ROWS)).doesNotContain("Name City", "Kim Bern");
  }

  @Test
  void aLargeFirstLineWithAPageNumberIsNoHeading() throws IOException {
    String header = draw("100 600 Observations of three radio bursts", "400 600 5");
    String text = draw("100 560 No emission was detected near the first or the second source.");

    assertThat(GeneratedPdf.read(folder, header.replace("10 Tf", "13 Tf") + text).headings())
        .containsOnly("");
  }

  @Test
  void aFigureThatIsDrawnAfterItsTableReturnsToItsRow() throws IOException {
    String page =
        ROWS
            + draw("100 455 Ali", "200 455 Rome", "100 440 All", "200 440 World", "300 440 6")
            + draw("300 455 3");

    assertThat(read(page)).endsWith("| Ali | Rome | 3 |\n| All | World | 6 |");
  }

  @Test
  void aParagraphBetweenATitleWithACodeAndATableIsNoRow() throws IOException {
    String page =
        draw("100 540 Salaries", "520 540 SAL", "100 520 " + "It is so. ".repeat(9) + "See:")
            + ROWS;

    assertThat(read(page)).startsWith("Salaries SAL").contains("| Name | City | Sum |");
  }

  @Test
  void aTableWhoseHeaderNamesFewOfItsColumnsIsListed() throws IOException {
    StringBuilder page = new StringBuilder(draw("100 500 February", "500 500 Commission"));
    for (int y = 485; y > 420; y -= 15) {
      for (int x = 100; x <= 500; x += 100) {
        page.append(draw(x + " " + y + " Word"));
      }
    }

    assertThat(GeneratedPdf.read(folder, page.toString()).skipped())
        .containsExactly("header of a table on page 1");
  }

  private String read(String... pages) throws IOException {
    return GeneratedPdf.read(folder, pages).text();
  }
}
