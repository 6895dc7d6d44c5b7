package io.signalbox.knowledge.format;

import com.google.common.base.Strings;
import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import io.signalbox.knowledge.text.DocumentBlock;
import io.signalbox.knowledge.text.DocumentBlock.Heading;
import io.signalbox.knowledge.text.DocumentBlock.PageStart;
import io.signalbox.knowledge.text.DocumentBlock.Paragraph;
import io.signalbox.knowledge.text.InlineMarkup;
import io.signalbox.knowledge.text.SkippedParts;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pdfbox.Loader;
import org.apache.pdfbox.cos.COSDictionary;
import org.apache.pdfbox.cos.COSName;
import org.apache.pdfbox.pdmodel.PDDocument;
import org.apache.pdfbox.pdmodel.PDDocumentNameDictionary;
import org.apache.pdfbox.pdmodel.PDPage;
import org.apache.pdfbox.pdmodel.common.PDNameTreeNode;
import org.apache.pdfbox.pdmodel.common.filespecification.PDComplexFileSpecification;
import org.apache.pdfbox.pdmodel.interactive.action.PDActionURI;
import org.apache.pdfbox.pdmodel.interactive.annotation.PDAnnotation;
import org.apache.pdfbox.pdmodel.interactive.annotation.PDAnnotationFileAttachment;
import org.apache.pdfbox.pdmodel.interactive.annotation.PDAnnotationLink;
import org.apache.pdfbox.pdmodel.interactive.annotation.PDAnnotationMarkup;
import org.apache.pdfbox.pdmodel.interactive.annotation.PDAnnotationWidget;

/** Reads a PDF page by page, with its tables, headings, comments and form fields. */
final class PdfReader {
  private static final Pattern NUMBERED =
      Pattern.compile("\\d{1,2}(?:\\.\\d{1,2}){0,3}\\.? \\p{Lu}.*");
  private static final int MAX_HEADING_LENGTH = 150;
  private static final float HEADING_SIZE = 1.18f;
  private static final int MIN_PROSE_LENGTH = 90;
  private static final int MIN_PROSE_LINES = 6;

  /** Some programs append padding or a signature after the marker that ends a PDF. */
  private static final int TAIL_LENGTH = 4_096;

  private final List<DocumentBlock> blocks = new ArrayList<>();
  private final List<PdfFragment> lines = new ArrayList<>();
  private final PdfLineJoiner joiner;
  private final float bodySize;

  /** The sizes of running text. The answers in a form can be set larger than its questions. */
  private final Multiset<Integer> proseSizes = HashMultiset.create();

  private final PdfRunningLines running;
  private final PdfTableHeaders tables;
  private final SkippedParts skipped;

  private PdfReader(List<List<PdfFragment>> pages, SkippedParts skipped) {
    this.skipped = skipped;
    joiner = new PdfLineJoiner(pages.stream().flatMap(List::stream));
    tables = new PdfTableHeaders(joiner, skipped);
    bodySize = usualSize(pages.stream().flatMap(List::stream));
    pages.stream()
        .flatMap(List::stream)
        .filter(it -> !it.bold() && it.text().length() > MIN_PROSE_LENGTH)
        .forEach(it -> proseSizes.add(Math.round(2 * it.size())));
    running = new PdfRunningLines(pages, HEADING_SIZE * bodySize);
  }

  private static float usualSize(Stream<PdfFragment> fragments) {
    return fragments
        .collect(
            Collectors.groupingBy(
                it -> Math.round(it.size() * 2),
                TreeMap::new,
                Collectors.summingInt(it -> it.text().length())))
        .entrySet()
        .stream()
        .max(Map.Entry.comparingByValue())
        .map(it -> it.getKey() / 2f)
        .orElse(10f);
  }

  static List<DocumentBlock> read(Path file, SkippedParts skipped) throws IOException {
    try (PDDocument pdf = Loader.loadPDF(file.toFile())) {
      List<PdfPageText> pages = PdfGlyphCollector.collect(pdf, skipped);
      PdfReader reader =
          new PdfReader(pages.stream().map(PdfPageText::fragments).toList(), skipped);
      Iterator<PdfPageText> texts = pages.iterator();
      int number = 0;
      for (PDPage page : pdf.getPages()) {
        number++;
        reader.readPage(texts.hasNext() ? texts.next() : PdfPageText.EMPTY, number);
        try {
          page.getAnnotations().forEach(reader::readAnnotation);
        } catch (IOException _) {
          skipped.add("comments on page " + number, "The annotations are damaged.");
        }
      }
      PDDocumentNameDictionary names = pdf.getDocumentCatalog().getNames();
      if (names != null && names.getEmbeddedFiles() != null) {
        listFiles(names.getEmbeddedFiles(), skipped, 0);
      }
      if (pdf.getDocumentCatalog().getCOSObject().getObjectFromPath("AcroForm/XFA") != null) {
        skipped.add("XFA form", "Dynamic forms are not read. Print the form to a PDF.");
      }
      if (endsEarly(file)) {
        skipped.add("end of the file", "The file ends early, so text may be missing.");
      }
      return reader.blocks;
    }
  }

  /** The parser recovers what it can from an incomplete file, and does not say so. */
  private static boolean endsEarly(Path file) throws IOException {
    try (InputStream content = Files.newInputStream(file)) {
      content.skipNBytes(Math.max(0, Files.size(file) - TAIL_LENGTH));
      String tail = new String(content.readAllBytes(), StandardCharsets.ISO_8859_1);
      return tail.lastIndexOf("%%EOF") <= tail.lastIndexOf("endobj");
    }
  }

  private static void listFiles(
      PDNameTreeNode<PDComplexFileSpecification> node, SkippedParts skipped, int depth)
      throws IOException {
    if (node.getNames() != null) {
      node.getNames()
          .forEach(
              (key, file) ->
                  skipped.addEmbeddedFile(Optional.ofNullable(file.getFilename()).orElse(key)));
    }
    if (node.getKids() != null && depth < 10) {
      for (PDNameTreeNode<PDComplexFileSpecification> kid : node.getKids()) {
        listFiles(kid, skipped, depth + 1);
      }
    }
  }

  private void readAnnotation(PDAnnotation annotation) {
    String text = Strings.nullToEmpty(annotation.getContents());
    switch (annotation) {
      case PDAnnotationFileAttachment it ->
          skipped.addEmbeddedFile(Strings.nullToEmpty(it.getContents()));
      case PDAnnotationMarkup it when !text.isBlank() ->
          blocks.add(
              new Paragraph(InlineMarkup.comment(Strings.nullToEmpty(it.getTitlePopup()), text)));
      case PDAnnotationLink it when it.getAction() instanceof PDActionURI -> skipped.addLink();
      case PDAnnotationWidget it -> readField(it.getCOSObject());
      default -> {}
    }
  }

  private void readField(COSDictionary widget) {
    COSDictionary parent = widget.getCOSDictionary(COSName.PARENT);
    COSDictionary field = widget.containsKey(COSName.T) || parent == null ? widget : parent;
    String value = field.getNameAsString(COSName.V, "");
    if (!value.isBlank()
        && !value.equals("Off")
        && !"Off".equals(widget.getNameAsString(COSName.AS))) {
      blocks.add(
          new Paragraph(
              field.getString(COSName.TU, field.getString(COSName.T, "Field")) + ": " + value));
    }
  }

  private void readPage(PdfPageText page, int number) {
    List<PdfFragment> fragments = page.fragments();
    blocks.add(new PageStart());
    float usual = Math.max(bodySize, fragments.size() > 10 ? usualSize(fragments.stream()) : 0);
    List<List<PdfBand>> texts =
        page.texts().stream().map(it -> running.joinParts(toBands(it, number), fragments)).toList();
    // The bands of the whole page show whether a table begins or ends it.
    List<PdfBand> bands = new ArrayList<>(texts.getFirst());
    List<Integer> starts = new ArrayList<>();
    for (int i = 0; i < page.tables().size(); i++) {
      starts.add(bands.size());
      bands.addAll(page.tables().get(i).bands());
      bands.addAll(texts.get(i + 1));
    }
    int next = 0;
    for (int i = 0; i < starts.size(); i++) {
      PdfRuledTable table = page.tables().get(i);
      readText(page, bands, next, starts.get(i), number, usual);
      blocks.add(tables.assemble(table, bands, starts.get(i), number));
      next = starts.get(i) + table.rows().size();
    }
    readText(page, bands, next, bands.size(), number, usual);
  }

  private List<PdfBand> toBands(List<PdfFragment> drawn, int number) {
    PdfLateText text = new PdfLateText(PdfReadingOrder.repair(drawn));
    if (text.isScattered()) {
      skipped.add(
          "order of page " + number,
          "The text of a table, form or diagram is stored in an irregular order, so its reading"
              + " order is uncertain. Labels may be apart from their values.");
    }
    return PdfJustifiedLines.join(PdfBand.group(text.ordered()));
  }

  private void readText(
      PdfPageText page, List<PdfBand> bands, int from, int to, int number, float usual) {
    int next = from;
    while (next < to) {
      int end = PdfTableFinder.findEnd(bands.subList(0, to), next);
      if (end == next) {
        bands.get(next++).asLines().forEach(it -> addLine(it, usual));
      } else {
        endParagraph(usual);
        List<PdfBand> rows = bands.subList(next, end);
        blocks.add(
            page.isDiagram(rows)
                ? tables.asText(rows, number)
                : tables.assemble(bands, next, end, number));
        next = end;
      }
    }
    endParagraph(usual);
  }

  private void addLine(PdfFragment line, float usual) {
    if (!lines.isEmpty()) {
      PdfFragment above = lines.getLast();
      float step = line.y() - above.y();
      boolean sameStyle =
          above.angle() == line.angle()
              && Math.abs(above.size() - line.size()) < 0.08 * line.size();
      boolean unfinished =
          above.text().length() > 30 && Character.isLowerCase(line.text().charAt(0));
      boolean indented =
          above.text().endsWith(".") && line.left() > above.left() + 0.8 * line.size();
      boolean follows =
          step > 0 && step < 1.65 * line.size() && above.bold() == line.bold() && !indented;
      if (!(sameStyle && (follows || unfinished))
          && !PdfLineJoiner.isDivided(above.text(), line.text())) {
        endParagraph(usual);
      }
    }
    lines.add(line);
  }

  /** A short paragraph is a heading if it is set larger than the text, or is bold and numbered. */
  private void endParagraph(float usual) {
    if (lines.isEmpty()) {
      return;
    }
    String text = joiner.join(lines);
    PdfFragment first = lines.getFirst();
    boolean numbered = first.bold() && NUMBERED.matcher(text).matches();
    boolean heading =
        (first.size() > HEADING_SIZE * usual || numbered)
            && !running.contains(first)
            && (first.bold() || proseSizes.count(Math.round(2 * first.size())) < MIN_PROSE_LINES)
            && lines.size() <= 3
            && first.angle() % 90 == 0
            && text.length() <= MAX_HEADING_LENGTH
            && !text.matches("(?s).*[.,;]")
            && text.codePoints().filter(Character::isLetter).count()
                > Math.max(1, text.length() / 2);
    long depth =
        numbered
            ? text.substring(0, text.indexOf(' ') - 1).chars().filter(it -> it == '.').count()
            : 0;
    // Larger type gives an outer level.
    blocks.add(
        heading
            ? new Heading((int) depth - 4 * Math.round(first.size()), text)
            : new Paragraph(text));
    lines.clear();
  }
}
