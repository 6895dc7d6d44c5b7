package io.signalbox.runtime.knowledge.format;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.runtime.knowledge.text.DocumentKind;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import org.apache.pdfbox.cos.COSName;
import org.apache.pdfbox.pdmodel.PDDocument;
import org.apache.pdfbox.pdmodel.PDPage;
import org.apache.pdfbox.pdmodel.PDResources;
import org.apache.pdfbox.pdmodel.common.PDRectangle;
import org.apache.pdfbox.pdmodel.common.PDStream;
import org.apache.pdfbox.pdmodel.font.PDType1Font;
import org.apache.pdfbox.pdmodel.font.Standard14Fonts;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Drawn lines give the cells of a PDF table, and other drawings leave the text as it is. */
class PdfRuledTablesTest {
  private static final String GRID =
      across(500, 480, 440, 420, 400) + down(400, 500, 100, 200, 300);
  private static final String JUSTIFIED =
      text("105 486 Kind", "205 486 Count", "105 468 Loans", "175 468 and", "105 456 other")
          + text("165 456 debts", "205 468 27", "105 426 Bonds", "205 426 8")
          + text("105 406 Shares", "205 406 3");
  private static final String TABLE =
      "| Kind | Count |\n| Loans and other debts | 27 |\n| Bonds | 8 |\n| Shares | 3 |";

  @TempDir private Path folder;

  @Test
  void aJustifiedCellStaysWholeAndATitleThatIsDrawnLastComesFirst() throws IOException {
    assertThat(read(GRID + JUSTIFIED + text("105 520 Assets", "105 380 Audited.")))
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
            + text("105 476 City", "280 486 Rate", "205 466 Day", "305 466 Night", "105 436 Oslo")
            + text("205 446 1", "305 446 2", "205 426 3", "305 426 4");
    String second =
        "100 480 300 20 re 100 460 300 20 re 200 460 100 40 re S "
            + text("105 486 Bern", "205 486 5", "305 486 6")
            + text("105 466 Rome", "205 466 7", "305 466 8");
    String header = "| City | Rate | Rate |\n| City | Day | Night |\n";

    assertThat(read(first, second))
        .contains(header + "| Oslo | 1 | 2 |\n| Oslo | 3 | 4 |", header + "| Bern | 5 | 6 |");
  }

  @Test
  void framesChartsAndRowsWithoutLinesAreReadAsIfNothingWereDrawn() throws IOException {
    String labels = text("105 486 Sales", "205 426 Costs");
    String rows =
        text("105 486 Kind", "205 486 City", "105 468 Loans", "205 468 Oslo")
            + text("105 456 Bonds", "205 456 Bern");

    assertThat(read("90 390 220 120 re S " + rows)).isEqualTo(read(rows));
    assertThat(read(GRID + labels)).isEqualTo(read(labels));
    assertThat(read(GRID + rows)).isEqualTo(read(rows));
  }

  @Test
  void theLinesOfALargeDrawingAreNotConsidered() throws IOException {
    assertThat(read(GRID + "20 20 m 30 20 l S ".repeat(20_000) + JUSTIFIED))
        .isEqualTo(read(JUSTIFIED));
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

  /** Each text begins with its two coordinates. */
  private static String text(String... texts) {
    return String.join("\n", texts).replaceAll("(\\d+ \\d+) (.*)", "BT /F 10 Tf $1 Td ($2) Tj ET ");
  }

  private String read(String... pages) throws IOException {
    Path file = Files.createTempFile(folder, "", ".pdf");
    Files.delete(file);
    try (PDDocument pdf = new PDDocument()) {
      for (String content : pages) {
        PDPage page = new PDPage();
        page.setCropBox(new PDRectangle(15, 15, 580, 700));
        page.setResources(new PDResources());
        page.getResources()
            .put(COSName.getPDFName("F"), new PDType1Font(Standard14Fonts.FontName.HELVETICA));
        PDStream stream = new PDStream(pdf);
        try (var out = stream.createOutputStream()) {
          out.write(content.getBytes(StandardCharsets.US_ASCII));
        }
        page.setContents(stream);
        pdf.addPage(page);
      }
      pdf.save(file.toFile());
    }
    return DocumentReaderProcess.read(file, DocumentKind.of("a", "", Files.readAllBytes(file)), "")
        .passages()
        .stream()
        .map(it -> it.text())
        .collect(Collectors.joining("\n"));
  }
}
