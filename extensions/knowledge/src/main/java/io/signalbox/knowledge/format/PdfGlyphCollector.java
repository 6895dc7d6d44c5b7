package io.signalbox.knowledge.format;

import io.signalbox.knowledge.text.SkippedParts;
import java.io.IOException;
import java.io.Writer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.pdfbox.contentstream.operator.Operator;
import org.apache.pdfbox.cos.COSBase;
import org.apache.pdfbox.cos.COSName;
import org.apache.pdfbox.pdmodel.PDDocument;
import org.apache.pdfbox.pdmodel.PDPage;
import org.apache.pdfbox.pdmodel.common.PDRectangle;
import org.apache.pdfbox.pdmodel.font.PDFont;
import org.apache.pdfbox.pdmodel.font.PDSimpleFont;
import org.apache.pdfbox.pdmodel.font.PDType3Font;
import org.apache.pdfbox.text.PDFTextStripper;
import org.apache.pdfbox.text.TextPosition;
import org.apache.pdfbox.util.Matrix;
import org.apache.pdfbox.util.Vector;

/** Collects the text of a PDF page by page, with its positions, and notes what has no text. */
final class PdfGlyphCollector extends PDFTextStripper {
  private record FontGlyph(PDFont font, int code, String unicode) {}

  private record GlyphCode(PDFont font, int code) {
    boolean isRecognized() {
      return PdfGlyphShapes.recognize(font, code).isPresent();
    }
  }

  private final Map<GlyphCode, Boolean> recognized = new HashMap<>();
  private final List<PdfPageText> pages = new ArrayList<>();
  private final SkippedParts skipped;
  private PdfPageText content = PdfPageText.EMPTY;
  private PdfRulings rulings = new PdfRulings(PDRectangle.A4);
  private int drawn;
  private int unmapped;
  private int pictures;
  private double pictureArea;
  private boolean widthsKnown;
  private boolean unknownInText;

  private PdfGlyphCollector(SkippedParts skipped) {
    this.skipped = skipped;
  }

  /** Returns the text of each page. */
  static List<PdfPageText> collect(PDDocument pdf, SkippedParts skipped) throws IOException {
    PdfGlyphCollector collector = new PdfGlyphCollector(skipped);
    collector.setShouldSeparateByBeads(false);
    collector.writeText(pdf, Writer.nullWriter());
    collector.addEmptyPages(pdf.getNumberOfPages());
    return collector.pages;
  }

  @Override
  public void processPage(PDPage page) {
    addEmptyPages(getCurrentPageNo() - 1);
    String name = "page " + (pages.size() + 1);
    content = PdfPageText.EMPTY;
    recognized.clear();
    drawn = 0;
    unmapped = 0;
    pictures = 0;
    pictureArea = 0;
    widthsKnown = true;
    unknownInText = false;
    charactersByArticle.forEach(List::clear);
    try {
      rulings = new PdfRulings(page.getCropBox());
      super.processPage(page);
      report(name, page);
    } catch (IOException | RuntimeException _) {
      skipped.add(name, "The page is damaged. Its text is missing or incomplete.");
      // The search for tables may be what failed, so it is not repeated.
      content =
          new PdfPageText(List.of(PdfFragment.join(withText(glyphs()))), List.of(), List.of());
    }
    pages.add(content);
  }

  /** The superclass passes over the pages that have no content. */
  private void addEmptyPages(int last) {
    while (pages.size() < last) {
      pages.add(PdfPageText.EMPTY);
      skipped.add("page " + pages.size(), "The page is empty.");
    }
  }

  private void report(String name, PDPage page) {
    String text =
        content.fragments().stream().map(PdfFragment::text).collect(Collectors.joining(" "));
    long readable = text.chars().filter(it -> Character.isLetterOrDigit(it) || it == ' ').count();
    long unassigned =
        text.chars()
            .filter(it -> Character.getType(it) == Character.PRIVATE_USE || it == 0xFFFD)
            .count();
    double area = page.getCropBox().getWidth() * page.getCropBox().getHeight();
    if (2 * (unmapped + unassigned) > drawn && readable <= 0.7 * text.length()) {
      content = PdfPageText.EMPTY;
      skipped.add(
          name,
          "The fonts of the page do not say which characters they show. Run OCR on the file.");
    } else if (text.isEmpty()) {
      skipped.add(
          name,
          "The page has no text. It is empty or a scan; run OCR on the file to add its text.");
    } else if (100 * (unmapped + unassigned) > Math.max(200, drawn)
        || unknownInText
        || content.fragments().stream().anyMatch(it -> PdfFonts.isGarbled(it.text()))) {
      skipped.add(
          "part of " + name,
          "A font does not say which characters it shows, so some may be missing or wrong.");
    } else if (pictureArea > area / 2 && text.length() < 200) {
      skipped.add(
          "part of " + name,
          "Most of the page is a picture or a scan. Only the text beside it is read.");
    }
    if (!widthsKnown) {
      skipped.add(
          "spaces on " + name,
          "A font is not embedded and has no widths, so words may be joined or split. Save the"
              + " file with its fonts embedded.");
    }
    IntStream.range(0, text.isEmpty() ? 0 : pictures).forEach(_ -> skipped.addPicture());
  }

  @Override
  protected void showText(byte[] string) throws IOException {
    PDFont font = getGraphicsState().getTextState().getFont();
    widthsKnown &= font == null || PdfFonts.supplyWidths(font);
    super.showText(string);
  }

  @Override
  protected void showGlyph(Matrix matrix, PDFont font, int code, Vector displacement)
      throws IOException {
    drawn++;
    if (font.toUnicode(code) == null) {
      boolean simple = font instanceof PDSimpleFont;
      GlyphCode glyph = new GlyphCode(font, code);
      unmapped += simple && recognized.computeIfAbsent(glyph, GlyphCode::isRecognized) ? 0 : 1;
      // The superclass drops such a glyph of a composite font, so its place is unknown.
      unknownInText |= !simple && !unknownInText && !PdfGlyphShapes.isBlank(font, code);
    }
    super.showGlyph(matrix, font, code, displacement);
  }

  @Override
  protected void processOperator(Operator operator, List<COSBase> operands) throws IOException {
    if (operator.getName().equals("BI")
        || (operator.getName().equals("Do")
            && !operands.isEmpty()
            && operands.getFirst() instanceof COSName name
            && getResources().isImageXObject(name))) {
      Matrix place = getGraphicsState().getCurrentTransformationMatrix();
      pictures++;
      pictureArea += Math.abs(place.getScalingFactorX() * place.getScalingFactorY());
    }
    rulings.accept(
        operator.getName(), operands, getGraphicsState().getCurrentTransformationMatrix());
    super.processOperator(operator, operands);
  }

  @Override
  protected void writePage() {
    List<PdfFragment> glyphs = glyphs();
    unknownInText |= PdfFonts.hasUnknownInText(glyphs);
    content = PdfPageText.of(PdfGlyphOrder.repair(withText(glyphs)), rulings);
  }

  private static List<PdfFragment> withText(List<PdfFragment> glyphs) {
    return glyphs.stream().filter(it -> !it.text().isEmpty()).toList();
  }

  /** A glyph whose position overflows is not on the page. */
  private List<PdfFragment> glyphs() {
    Map<FontGlyph, String> texts = new HashMap<>();
    return charactersByArticle.stream()
        .flatMap(List::stream)
        .map(it -> toGlyph(it, texts))
        .filter(it -> Float.isFinite(it.left() + it.right() + it.y() + it.size()))
        .toList();
  }

  private static PdfFragment toGlyph(TextPosition position, Map<FontGlyph, String> texts) {
    Matrix matrix = position.getTextMatrix();
    PDFont font = position.getFont();
    double angle =
        Math.atan2(matrix.getShearY(), matrix.getScaleX()) - (font.isVertical() ? Math.PI / 2 : 0);
    double cos = Math.cos(angle);
    double sin = Math.sin(angle);
    double size = Math.hypot(matrix.getShearX(), matrix.getScaleY());
    double left = matrix.getTranslateX() * cos + matrix.getTranslateY() * sin;
    double right =
        font.isVertical() ? left + size : position.getEndX() * cos + position.getEndY() * sin;
    if (font instanceof PDType3Font && (size < (right - left) / 2 || size > 8 * (right - left))) {
      // These fonts have a scale of their own, so the nominal size says nothing.
      size = Math.max(8, 1.5 * (right - left));
    }
    return new PdfFragment(
        texts.computeIfAbsent(
            new FontGlyph(font, position.getCharacterCodes()[0], position.getUnicode()),
            _ -> PdfFonts.text(position)),
        Math.floorMod(Math.round(Math.toDegrees(angle) / 5) * 5, 360),
        (float) left,
        (float) Math.max(left, right),
        (float) (matrix.getTranslateX() * sin - matrix.getTranslateY() * cos),
        (float) Math.max(0.1, size),
        String.valueOf(font.getName()).matches("(?i).*(bold|black|-medi|cmbx|sfbx).*"));
  }
}
