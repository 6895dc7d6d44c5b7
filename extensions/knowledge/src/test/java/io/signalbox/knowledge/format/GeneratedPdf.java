package io.signalbox.knowledge.format;

import io.signalbox.knowledge.text.DocumentKind;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.apache.pdfbox.cos.COSDictionary;
import org.apache.pdfbox.cos.COSName;
import org.apache.pdfbox.cos.COSStream;
import org.apache.pdfbox.pdmodel.PDDocument;
import org.apache.pdfbox.pdmodel.PDPage;
import org.apache.pdfbox.pdmodel.PDResources;
import org.apache.pdfbox.pdmodel.common.PDRectangle;

/** What the reader makes of a PDF that a test writes as content streams with the font F. */
record GeneratedPdf(String text, List<String> headings, List<String> skipped) {
  static GeneratedPdf read(Path folder, String... pages) throws IOException {
    return read(folder, font("Helvetica"), pages);
  }

  static GeneratedPdf read(Path folder, COSDictionary font, String... pages) throws IOException {
    Path file = Files.createTempFile(folder, "", ".pdf");
    Files.delete(file);
    COSDictionary fonts = new COSDictionary();
    fonts.setItem("F", font);
    fonts.setItem("B", font("Helvetica-Bold"));
    try (PDDocument pdf = new PDDocument()) {
      for (String content : pages) {
        PDPage page = new PDPage();
        page.setCropBox(new PDRectangle(15, 15, 580, 700));
        page.setResources(new PDResources());
        page.getResources().getCOSObject().setItem(COSName.FONT, fonts);
        page.getCOSObject().setItem(COSName.CONTENTS, stream(content));
        pdf.addPage(page);
      }
      pdf.save(file.toFile());
    }
    var document =
        DocumentReaderProcess.read(file, DocumentKind.of("a", "", Files.readAllBytes(file)), "");
    return new GeneratedPdf(
        document.passages().stream().map(it -> it.text()).collect(Collectors.joining("\n")),
        document.passages().stream().map(it -> it.heading()).toList(),
        document.report().skipped().stream().map(it -> it.part()).toList());
  }

  /** Returns a font that is not embedded and has no widths. */
  static COSDictionary font(String name) {
    COSDictionary font = new COSDictionary();
    font.setItem(COSName.TYPE, COSName.FONT);
    font.setItem(COSName.SUBTYPE, COSName.TYPE1);
    font.setName(COSName.BASE_FONT, name);
    font.setItem(COSName.ENCODING, COSName.WIN_ANSI_ENCODING);
    return font;
  }

  static COSStream stream(String content) throws IOException {
    COSStream stream = new COSStream();
    try (var out = stream.createOutputStream()) {
      out.write(content.getBytes(StandardCharsets.ISO_8859_1));
    }
    return stream;
  }

  /** Returns the operators that draw texts. Each text begins with its two coordinates. */
  static String draw(String... texts) {
    return String.join("\n", texts)
        .replaceAll("(-?[\\d.]+ -?[\\d.]+) (.*)", "BT /F 10 Tf $1 Td ($2) Tj ET ");
  }
}
