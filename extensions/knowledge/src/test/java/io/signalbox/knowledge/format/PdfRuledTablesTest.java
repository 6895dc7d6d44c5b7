package io.signalbox.knowledge.format;

import static io.signalbox.knowledge.format.GeneratedPdf.draw;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Drawn lines give the cells of a PDF table, and other drawings leave the text as it is. */
class PdfRuledTablesTest {
  private static final String GRID =
      across(500, 480, 440, 420, 400) + down(400, 500, 100, 200, 300);
  private static final String JUSTIFIED =
      draw("105 486 Kind", "205 486 Count", "105 468 Loans", "175 468 and", "105 456 other")
          + draw("165 456 debts", "205 468 27", "105 426 Bonds", "205 426 8")
          + draw("105 406 Shares", "205 406 3");
  private static final String TABLE =
      "| Kind | Count |\n| Loans and other debts | 27 |\n| Bonds | 8 |\n| Shares | 3 |";

  @TempDir private Path folder;

  @Test
  void aJustifiedCellStaysWholeAndATitleThatIsDrawnLastComesFirst() throws IOException {
    assertThat(read(GRID + JUSTIFIED + draw("105 520 Assets", "105 380 Audited.")))
        .containsSubsequence("Assets", TABLE, "Audited.");
  }

  @Test
  void thinRectanglesOnATurnedPageAreLines() throws IOException {
    String thin = GRID.replace(" 0 re S", " 0.5 re f").replace(" 0 100 re S", " 0.5 100 re f");

    assertThat(read("0 1 -1 0 600 0 cm " + thin + JUSTIFIED)).contains(TABLE);
  }

  @Test
  void mergedCellsAreRepeatedAndTheHeaderContinuesOnTheNextPage() throws IOException {
    String first =
        "100 460 100 40 re 200 480 200 20 re 200 460 100 20 re 300 460 100 20 re 100 420 100 40 re "
            + "200 440 100 20 re 300 440 100 20 re 200 420 100 20 re 300 420 100 20 re S "
            + draw("105 476 City", "280 486 Rate", "205 466 Day", "305 466 Night", "105 436 Oslo")
            + draw("205 446 1", "305 446 2", "205 426 3", "305 426 4");
    String second =
        "100 480 300 20 re 100 460 300 20 re 200 460 100 40 re S "
            + draw("105 486 Bern", "205 486 5", "305 486 6")
            + draw("105 466 Rome", "205 466 7", "305 466 8");
    String header = "| City | Rate | Rate |\n| City | Day | Night |\n";

    assertThat(read(first, second))
        .contains(header + "| Oslo | 1 | 2 |\n| Oslo | 3 | 4 |", header + "| Bern | 5 | 6 |");
  }

  @Test
  void framesChartsAndRowsWithoutLinesAreReadAsIfNothingWereDrawn() throws IOException {
    String labels = draw("105 486 Sales", "205 426 Costs");
    String rows =
        draw("105 486 Kind", "205 486 City", "105 468 Loans", "205 468 Oslo")
            + draw("105 456 Bonds", "205 456 Bern");

    assertThat(read("90 390 220 120 re S " + rows)).isEqualTo(read(rows));
    assertThat(read(GRID + labels)).isEqualTo(read(labels));
    assertThat(read(GRID + rows)).isEqualTo(read(rows));
  }

  @Test
  void theLinesOfALargeDrawingAreNotConsidered() throws IOException {
    assertThat(read(GRID + "20 20 m 30 20 l S ".repeat(20_000) + JUSTIFIED))
        .isEqualTo(read(JUSTIFIED));
  }

  @Test
  void aWordAcrossColumnsIsRepeatedButAFigureIsNot() throws IOException {
    String page =
        boxes(480, 100, 200, 300, 400)
            + boxes(460, 100, 200, 400)
            + boxes(440, 100, 200, 400)
            + draw("105 486 City", "205 486 Rome", "305 486 Bern", "105 466 Region")
            + draw("280 466 Europe", "105 446 Total", "280 446 70");

    assertThat(read(page)).contains("| Region | Europe | Europe |\n| Total | 70 |");
  }

  @Test
  void subheadingsAndATitleWithAGapDoNotHideTheGrid() throws IOException {
    StringBuilder page =
        new StringBuilder(boxes(520, 100, 350) + draw("105 526 Audit", "190 526 May"));
    for (int y = 500; y > 260; y -= 60) {
      page.append(boxes(y, 100, 150, 200, 250, 300, 350))
          .append(boxes(y - 20, 100, 350))
          .append(boxes(y - 40, 100, 350));
      for (int x = 105; x < 350; x += 50) {
        page.append(draw(x + " " + (y + 6) + " a", (x + 30) + " " + (y + 6) + " b"));
      }
      page.append(draw("105 " + (y - 14) + " Safety", "105 " + (y - 34) + " Wages"));
    }

    assertThat(read(page.toString()))
        .contains("| Audit May |", "| a b | a b | a b | a b | a b |\n| Safety |\n| Wages |");
  }

  @Test
  void aMissingLineBetweenTwoColumnNamesDoesNotHideTheGrid() throws IOException {
    assertThat(
            read(
                across(500, 480, 440, 420, 400)
                    + down(400, 500, 100, 300)
                    + down(400, 480, 200)
                    + JUSTIFIED))
        .contains(TABLE);
  }

  @Test
  void yearsAboveTheGridNameTheColumnsBelowThem() throws IOException {
    String page =
        boxes(480, 100, 150, 200, 250, 300, 350)
            + boxes(460, 100, 150, 200, 250, 300, 350)
            + draw("190 504 2001", "290 504 2002", "105 486 Kind", "155 486 Tons", "205 486 Share")
            + draw("255 486 Tons", "305 486 Share", "105 466 Fish", "155 466 1", "205 466 2")
            + draw("255 466 3", "305 466 4");

    assertThat(read(page)).contains("|  | 2001 | 2001 | 2002 | 2002 |\n| Kind | Tons | Share |");
  }

  @Test
  void aCheckBoxThatTouchesABorderDoesNotHideTheGrid() throws IOException {
    assertThat(read(GRID + "288 426 10 10 re S " + JUSTIFIED)).contains(TABLE);
  }

  @Test
  void aThickFilledBorderIsALine() throws IOException {
    String grid = across(500, 480, 440, 420, 400) + down(400, 500, 100, 300);

    assertThat(read(grid + "198 400 4 100 re f " + JUSTIFIED)).contains(TABLE);
  }

  @Test
  void aFigureBesideAWrappedLabelKeepsItsColumnWhereALineIsMissing() throws IOException {
    String page =
        boxes(480, 100, 200, 300)
            + boxes(460, 100, 200, 300)
            + "100 420 200 40 re S "
            + draw("105 486 Kind", "205 486 Count", "105 466 Bonds", "205 466 8")
            + draw("105 446 Loans and", "105 434 other debts", "205 446 27");

    assertThat(read(page)).contains("| Loans and other debts | 27 |");
  }

  @Test
  void theLinesOfACellAreReadFromTheTop() throws IOException {
    String page =
        JUSTIFIED
            .replace(draw("105 468 Loans"), "")
            .replace(draw("175 468 and"), "")
            .replace(draw("165 456 debts"), draw("131 456 debts"));

    assertThat(read(GRID + page + draw("105 468 Loans and"))).contains(TABLE);
  }

  /** Draws one row of cells between these edges. */
  private static String boxes(int bottom, int... xs) {
    return IntStream.range(1, xs.length)
        .mapToObj(i -> "%d %d %d 20 re S ".formatted(xs[i - 1], bottom, xs[i] - xs[i - 1]))
        .collect(Collectors.joining());
  }

  private static String across(int... ys) {
    StringBuilder lines = new StringBuilder();
    for (int y : ys) {
      lines.append("100 %d 200 0 re S ".formatted(y));
    }
    return lines.toString();
  }

  private static String down(int bottom, int top, int... xs) {
    StringBuilder lines = new StringBuilder();
    for (int x : xs) {
      lines.append("%d %d 0 %d re S ".formatted(x, bottom, top - bottom));
    }
    return lines.toString();
  }

  private String read(String... pages) throws IOException {
    return GeneratedPdf.read(folder, pages).text();
  }
}
