package io.signalbox.knowledge.format;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.knowledge.text.DocumentKind;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import org.apache.pdfbox.pdmodel.PDDocument;
import org.apache.pdfbox.pdmodel.PDPage;
import org.apache.pdfbox.pdmodel.PDPageContentStream;
import org.apache.pdfbox.pdmodel.font.PDType1Font;
import org.apache.pdfbox.pdmodel.font.Standard14Fonts;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Footnote marks and line breaks do not change the words and numbers next to them. */
class FootnotesAndHyphensTest {
  @TempDir private Path folder;

  private String read(byte[] content) throws IOException {
    return DocumentReaderProcess.read(
            Files.write(folder.resolve("a"), content), DocumentKind.of("a", "", content), "")
        .passages()
        .stream()
        .map(it -> it.text())
        .collect(Collectors.joining("\n"));
  }

  @Test
  void aFootnoteIsMarkedAndFollowsItsParagraph() throws IOException {
    String page =
        """
        <html><p>EUR 250<a href="#fn1" id="r1" epub:type="noteref">1</a> a year.</p>
        <p>Or 30<sup><a href="notes.html#n2">2</a></sup> or 40<a href="#n3">3</a>, see <a href="#s">4</a>.</p>
        <h1>Rates</h1><ol><li id="fn1"><p>Net.<a href="#r1">↩</a></p><li>Gross.</ol>""";

    assertThat(read(page.getBytes(StandardCharsets.UTF_8)))
        .contains("EUR 250[^1] a year.\n\n[^1]: Net.\n", "30[^2] or 40[^3], see 4.", "2. Gross.")
        .containsOnlyOnce("Net.");
  }

  @Test
  void aRealHyphenAtTheEndOfAPdfLineStays() throws IOException {
    String lines =
        """
        Please order the spare part AB-
        X200 for all those who are self-
        employed, and allow about 10-
        15 days under the present EU-
        US terms for the usual author-
        ization of the order.""";
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    try (PDDocument pdf = new PDDocument()) {
      pdf.addPage(new PDPage());
      try (var content = new PDPageContentStream(pdf, pdf.getPage(0))) {
        content.beginText();
        content.setFont(new PDType1Font(Standard14Fonts.FontName.HELVETICA), 12);
        content.newLineAtOffset(72, 700);
        for (String line : lines.lines().toList()) {
          content.showText(line);
          content.newLineAtOffset(0, -14);
        }
        content.endText();
      }
      pdf.save(file);
    }

    assertThat(read(file.toByteArray()))
        .contains("AB-X200", "self-employed", "10-15", "EU-US", "authorization");
  }
}
