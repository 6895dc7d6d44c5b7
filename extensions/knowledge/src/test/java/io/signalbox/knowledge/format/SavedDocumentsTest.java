package io.signalbox.knowledge.format;

import static io.signalbox.knowledge.format.DocumentFormatsTest.addPage;
import static io.signalbox.knowledge.format.DocumentFormatsTest.links;
import static io.signalbox.knowledge.format.DocumentFormatsTest.skipped;
import static io.signalbox.knowledge.format.DocumentFormatsTest.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.signalbox.knowledge.text.DocumentBlock.Paragraph;
import io.signalbox.knowledge.text.DocumentKind;
import io.signalbox.knowledge.text.ExtractedDocument;
import io.signalbox.knowledge.text.PassageSplitter.Passage;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.apache.pdfbox.pdfwriter.compress.CompressParameters;
import org.apache.pdfbox.pdmodel.PDDocument;
import org.apache.pdfbox.pdmodel.PDPageContentStream;
import org.apache.pdfbox.pdmodel.encryption.AccessPermission;
import org.apache.pdfbox.pdmodel.encryption.StandardProtectionPolicy;
import org.apache.pdfbox.pdmodel.font.PDType1Font;
import org.apache.pdfbox.pdmodel.font.Standard14Fonts;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Documents keep their meaning in the forms that word processors and exports give them. */
class SavedDocumentsTest {
  @TempDir private Path folder;

  private ExtractedDocument read(byte[] content) throws IOException {
    return DocumentReaderProcess.read(
        Files.write(folder.resolve("a"), content), DocumentKind.of("a", "", content), "");
  }

  private ExtractedDocument read(String content) throws IOException {
    return read(content.getBytes(StandardCharsets.UTF_8));
  }

  /** Reads a DOCX. The further parts are pairs of name and content. */
  private ExtractedDocument readWord(String body, String... further) throws IOException {
    List<String> parts =
        Stream.concat(
                Stream.of(
                    "[Content_Types].xml",
                    "<Types/>",
                    "_rels/.rels",
                    links("officeDocument", "d.xml"),
                    "d.xml",
                    "<document><body>" + body + "</body></document>"),
                Stream.of(further))
            .toList();
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    try (ZipOutputStream zip = new ZipOutputStream(file)) {
      for (int i = 0; i < parts.size(); i += 2) {
        zip.putNextEntry(new ZipEntry(parts.get(i)));
        zip.write(parts.get(i + 1).getBytes(StandardCharsets.UTF_8));
      }
    }
    return read(file.toByteArray());
  }

  @Test
  void symbolFontsGiveTheCharactersThatTheyShow() throws IOException {
    var word =
        readWord(
            """
            <p><r><t>- 5 </t></r><r><rPr><rFonts ascii='Symbol'/></rPr><t>m</t></r><r><t>g </t>
            <sym font='Wingdings' char='F0FE'/><sym font='Symbol' char='F0B3'/></r></p>""");
    var rtf =
        read(
            """
            {\\rtf1\\deff0{\\fonttbl{\\f0 Arial;}{\\f1\\fcharset2{\\*\\panose 05}Symbol;}{\\f2 Wingdings;}}
            {\\f1 \\'b7\\tab}5 \\f1 m\\plain g {\\f2 \\'fe}{\\f1 \\'b3}}""");

    String slide =
        "<txBody><p><r><rPr><sym typeface='Symbol'/></rPr><t>5 &#xF06D;g</t></r></p></txBody>";

    assertThat(List.of(text(word), text(rtf))).containsOnly(": - 5 μg ☑≥");
    assertThat(
            DrawingReader.paragraphs(
                XmlNode.parse(new ByteArrayInputStream(slide.getBytes(StandardCharsets.UTF_8)))))
        .containsExactly(new Paragraph("5 μg"));
  }

  @Test
  void strikeThroughAndSuperscriptsAreFoundInStylesAndTogether() throws IOException {
    var word =
        readWord(
            """
            <p><pPr><pStyle val='old'/></pPr><r><t>10</t></r><r><rPr><vertAlign val='superscript'/></rPr><t>3</t></r>
            <r><rPr><strike val='0'/></rPr><t> now</t></r></p>""",
            "_rels/d.xml.rels",
            links("styles", "s.xml"),
            "s.xml",
            """
            <styles><style styleId='old'><basedOn val='struck'/></style>
            <style styleId='struck'><rPr><strike/></rPr></style></styles>""");
    var classes =
        read(
            """
            <html><style>@import url(a);.c1{text-decoration:line-through}p,span.c2{vertical-align:super}</style>
            <p><span class=c1>10</span><span class='c1 c2'>3</span> now""");

    assertThat(List.of(text(word), text(classes), text(read("<p><s>10<sup>3</sup></s> now"))))
        .containsOnly(": ~~10³~~ now");
  }

  @Test
  void anEmptyItemKeepsItsNumberAndADropDownItsChoice() throws IOException {
    String item = "<p><pPr><numPr><numId val='1'/></numPr>%s</pPr>%s</p>";
    var word =
        readWord(
            item.formatted("", "")
                + item.formatted("<rPr><del/></rPr>", "")
                + item.formatted(
                    "",
                    "<r><ddList><result val='1'/><listEntry val='Yes'/><listEntry val='No'/></ddList></r>"),
            "_rels/d.xml.rels",
            links("numbering", "n.xml"),
            "n.xml",
            """
            <numbering><abstractNum abstractNumId='1'><lvl><numFmt val='decimal'/><lvlText val='%1.'/></lvl></abstractNum>
            <num numId='1'><abstractNumId val='1'/></num></numbering>""");

    assertThat(text(word)).isEqualTo(": 1.\n\n2. No");
  }

  @Test
  void aLinkInAFootnoteKeepsItsOwnAddress() throws IOException {
    var word =
        readWord(
            "<p><r><t>Leave</t><footnoteReference id='2'/></r></p>",
            "_rels/d.xml.rels",
            links("footnotes", "f.xml"),
            "_rels/f.xml.rels",
            links("hyperlink", "https://a.example/law"),
            "f.xml",
            """
            <footnotes xmlns:r='a/relationships'><footnote id='2'><p><ins><hyperlink r:id='1'>
            <r><t>Law</t></r></hyperlink></ins></p></footnote></footnotes>""");

    assertThat(text(word)).contains("[^1]: Law [Law]: https://a.example/law");
  }

  @Test
  void aBoldLineAboveTextIsAHeading() throws IOException {
    String bold = "<p><r><rPr><b/></rPr><t>%s</t></r></p>";
    var word =
        readWord(
            bold.formatted("Article 4")
                + bold.formatted("Leave")
                + bold.formatted("Ask first.")
                + "<p><r><t>Take 30 days</t></r></p>"
                + bold.formatted("The Board"));

    assertThat(text(word)).isEqualTo("Article 4 Leave: Ask first.\n\nTake 30 days\n\nThe Board");
  }

  @Test
  void theHeadingOfASidebarEndsWithIt() throws IOException {
    var page = read("<h2>Leave</h2><p>Ask.<aside><h2>Tags</h2>HR</aside><p>Take 30 days.");

    assertThat(text(page)).isEqualTo("Leave: Ask.\nLeave > Tags: HR\nLeave: Take 30 days.");
  }

  @Test
  void aRunningFooterIsNoHeadingAndStaysInTheText() throws IOException {
    ByteArrayOutputStream file = new ByteArrayOutputStream();
    try (PDDocument pdf = new PDDocument()) {
      for (int page = 0; page < 3; page++) {
        addPage(pdf, 0, "72 700 The engine must stop at once.");
        try (var footer =
            new PDPageContentStream(
                pdf, pdf.getPage(page), PDPageContentStream.AppendMode.APPEND, false)) {
          footer.beginText();
          footer.setFont(new PDType1Font(Standard14Fonts.FontName.HELVETICA_BOLD), 12);
          footer.newLineAtOffset(72, 40);
          footer.showText((56 + page) + " Rules for Ships");
          footer.endText();
        }
      }
      pdf.save(file);
    }
    var read = read(file.toByteArray());

    assertThat(read.passages()).extracting(Passage::heading).containsExactly("", "", "");
    assertThat(text(read)).contains("57 Rules for Ships");
  }

  @Test
  void anIncompletePdfIsListedAndOneWithAPasswordIsRefused() throws IOException {
    ByteArrayOutputStream whole = new ByteArrayOutputStream();
    ByteArrayOutputStream locked = new ByteArrayOutputStream();
    try (PDDocument pdf = new PDDocument()) {
      addPage(pdf, 0, "72 700 Take 30 days.");
      pdf.save(whole, CompressParameters.NO_COMPRESSION);
      pdf.protect(new StandardProtectionPolicy("owner", "user", new AccessPermission()));
      pdf.save(locked);
    }

    assertThat(skipped(read(whole.toByteArray()))).isEmpty();
    assertThat(skipped(read(Arrays.copyOf(whole.toByteArray(), whole.size() - 30))))
        .containsExactly("end of the file");
    assertThatThrownBy(() -> read(locked.toByteArray())).hasMessageContaining("password");
  }

  @Test
  void aNoteWithFieldsIsNotTakenForAMail() {
    assertThat(
            Stream.of(
                    "Invoice: 4711\nReceived: 2024-01-02\n\nPaid.",
                    "Received: from a.example\n by b.example; 2 Jan 2024\n\nPaid.")
                .map(it -> DocumentKind.of("a.txt", "", it.getBytes(StandardCharsets.UTF_8))))
        .containsExactly(DocumentKind.TEXT, DocumentKind.MAIL);
  }
}
