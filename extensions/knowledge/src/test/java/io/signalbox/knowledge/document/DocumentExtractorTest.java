package io.signalbox.knowledge.document;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.signalbox.knowledge.memory.MemorySettings;
import io.signalbox.knowledge.text.PassageSplitter.Passage;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.support.platform.Installation;
import io.signalbox.protocol.support.platform.Platform;
import io.signalbox.testing.TestRounds;
import java.io.ByteArrayOutputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.pdfbox.pdmodel.PDDocument;
import org.apache.pdfbox.pdmodel.PDPage;
import org.apache.pdfbox.pdmodel.PDPageContentStream;
import org.apache.pdfbox.pdmodel.encryption.AccessPermission;
import org.apache.pdfbox.pdmodel.encryption.StandardProtectionPolicy;
import org.apache.pdfbox.pdmodel.font.PDType1Font;
import org.apache.pdfbox.pdmodel.font.Standard14Fonts;
import org.apache.poi.xslf.usermodel.XMLSlideShow;
import org.apache.poi.xssf.usermodel.XSSFWorkbook;
import org.apache.poi.xwpf.usermodel.XWPFDocument;
import org.apache.poi.xwpf.usermodel.XWPFStyle;
import org.junit.jupiter.api.Test;
import org.openxmlformats.schemas.wordprocessingml.x2006.main.CTStyle;

/** Documents become passages with heading and page, or are refused by cause. */
class DocumentExtractorTest {
  private final DocumentExtractor readers = within(Duration.ofMinutes(1));
  private final ByteArrayOutputStream file = new ByteArrayOutputStream();

  private static DocumentExtractor within(Duration time) {
    return within(time, Installation.current());
  }

  private static DocumentExtractor within(Duration time, Installation installation) {
    return new DocumentExtractor(
        new MemorySettings(1, 1, Optional.empty(), Map.of(), 256 << 20, time, 0), installation);
  }

  private static List<Passage> passages(DocumentExtractor readers, String name, byte[] content) {
    return readers.extract(name, "", content).passages();
  }

  @Test
  void aTimeoutIsTheDocumentsFaultOnlyIfItsReaderHadTheProcessor() {
    Duration minute = Duration.ofMinutes(1);
    assertThat(DocumentExtractor.timedOut(Duration.ofSeconds(58), minute).refusal())
        .isInstanceOf(Refusal.Invalid.class);
    assertThat(DocumentExtractor.timedOut(Duration.ofSeconds(5), minute).refusal())
        .isNotInstanceOf(Refusal.Invalid.class);
  }

  @Test
  void withoutTheReadersTextIsReadAndOtherDocumentsAreNotCalledInvalid() {
    var basic = within(Duration.ofMinutes(1), new Installation(Platform.LINUX_X86_64, Set.of()));
    byte[] content = "Some text".getBytes(StandardCharsets.UTF_8);

    assertThat(passages(basic, "a.md", content)).hasSize(1);
    assertThatExceptionOfType(RefusalException.class)
        .isThrownBy(() -> passages(basic, "a.md", "<html><p>Text".getBytes(StandardCharsets.UTF_8)))
        .withMessageContaining("unpack signalbox-documents-")
        .matches(it -> it.refusal() instanceof Refusal.Conflict);
  }

  @Test
  void markdownIsTheSameHoweverItWasSaved() {
    String text = "Café\n====\n## Hours\n~~~\n# no heading\n~~~\n# Prices\n3 €\n";
    for (byte[] saved :
        List.of(
            text.getBytes(StandardCharsets.UTF_8),
            ("\uFEFF" + text.replace("\n", "\r\n")).getBytes(StandardCharsets.UTF_8),
            ("\uFEFF" + text).getBytes(StandardCharsets.UTF_16LE),
            text.replace('\n', '\r').getBytes(Charset.forName("windows-1252")))) {
      assertThat(passages(readers, "A.MD", saved))
          .containsExactly(
              new Passage("Café > Hours", 1, "~~~\n# no heading\n~~~"),
              new Passage("Prices", 1, "3 €"));
    }
  }

  @Test
  void chunkingLosesNoText() {
    List<String> parts = List.of("word", " ", ". ", "\n\n", "🙂".repeat(700), "x");
    for (int seed = 0; seed < TestRounds.of(200); seed++) {
      String text =
          new Random(seed)
              .ints(60, 0, parts.size())
              .mapToObj(parts::get)
              .collect(Collectors.joining());
      List<String> cut =
          passages(readers, "a.txt", text.getBytes(StandardCharsets.UTF_8)).stream()
              .map(Passage::text)
              .toList();
      assertThat(String.join("", cut).replaceAll("\\s", ""))
          .as("seed %d", seed)
          .isEqualTo(text.replaceAll("\\s", ""));
      assertThat(cut)
          .allMatch(it -> it.length() <= 1_201 && !Character.isLowSurrogate(it.charAt(0)));
    }
  }

  @Test
  void aPdfReportsItsPagesOrThatItIsLocked() throws Exception {
    try (PDDocument pdf = new PDDocument()) {
      for (String text : List.of("one", "two")) {
        PDPage page = new PDPage();
        pdf.addPage(page);
        try (var ink = new PDPageContentStream(pdf, page)) {
          ink.beginText();
          ink.setFont(new PDType1Font(Standard14Fonts.FontName.HELVETICA), 12);
          ink.showText(text);
          ink.endText();
        }
      }
      pdf.save(file);
      assertThat(passages(readers, "a.pdf", file.toByteArray()))
          .containsExactly(new Passage("", 1, "one"), new Passage("", 2, "two"));
      file.reset();
      pdf.protect(new StandardProtectionPolicy("a", "b", new AccessPermission()));
      pdf.save(file);
      assertThatThrownBy(() -> passages(readers, "a.pdf", file.toByteArray()))
          .hasMessageContaining("password");
    }
  }

  @Test
  void aWordDocumentIsSplitAtItsHeadings() throws Exception {
    try (XWPFDocument word = new XWPFDocument()) {
      CTStyle style = CTStyle.Factory.newInstance();
      style.setStyleId("H1");
      style.addNewName().setVal("heading 1");
      word.createStyles().addStyle(new XWPFStyle(style));
      var heading = word.createParagraph();
      heading.setStyle("H1");
      heading.createRun().setText("Leave");
      word.createParagraph().createRun().setText("30 days");
      word.write(file);
    }
    assertThat(passages(readers, "a.docx", file.toByteArray()))
        .containsExactly(new Passage("Leave", 1, "30 days"));
  }

  @Test
  void slidesAndSheetsArePages() throws Exception {
    try (XMLSlideShow show = new XMLSlideShow();
        XSSFWorkbook book = new XSSFWorkbook()) {
      for (String text : List.of("one", "two")) {
        show.createSlide().createTextBox().setText(text);
        book.createSheet("Sheet " + text).createRow(0).createCell(0).setCellValue(text);
      }
      show.write(file);
      assertThat(passages(readers, "a.pptx", file.toByteArray()))
          .contains(new Passage("", 2, "two"));
      file.reset();
      book.write(file);
      assertThat(passages(readers, "a.xlsx", file.toByteArray()))
          .contains(new Passage("Sheet two", 2, "| two |"));
    }
  }

  @Test
  void aDamagedOrSlowDocumentIsRefusedByCause() {
    byte[] broken = "%PDF-1.7 and no more".getBytes(StandardCharsets.UTF_8);
    assertThatThrownBy(() -> passages(readers, "a.pdf", broken)).hasMessageContaining("damaged");
    assertThatThrownBy(() -> passages(within(Duration.ofMillis(1)), "a.pdf", broken))
        .hasMessageContaining("reader-timeout");
  }
}
