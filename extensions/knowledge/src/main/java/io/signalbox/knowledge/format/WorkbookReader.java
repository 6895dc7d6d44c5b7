package io.signalbox.knowledge.format;

import com.google.common.base.CharMatcher;
import io.signalbox.knowledge.text.DocumentBlock;
import io.signalbox.knowledge.text.DocumentBlock.Heading;
import io.signalbox.knowledge.text.DocumentBlock.PageStart;
import io.signalbox.knowledge.text.DocumentBlock.Paragraph;
import io.signalbox.knowledge.text.InlineMarkup;
import io.signalbox.knowledge.text.InlineMarkup.RunStyle;
import io.signalbox.knowledge.text.SkippedParts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.poi.ss.usermodel.BuiltinFormats;
import org.apache.poi.ss.util.CellRangeAddress;
import org.apache.poi.ss.util.CellReference;

/** Reads XLSX. Each sheet is a page with its name as the heading. Rows are parsed one at a time. */
final class WorkbookReader {
  private static final Pattern ESCAPE = Pattern.compile("_x(\\p{XDigit}{4})_");
  private final List<String> strings = new ArrayList<>();
  private final List<CellFormat> formats = new ArrayList<>();
  private final ZipPackage zip;
  private final SkippedParts skipped;
  private boolean since1904;
  private int row;

  private record CellFormat(String pattern, boolean struck) {}

  private WorkbookReader(ZipPackage zip, SkippedParts skipped) {
    this.zip = zip;
    this.skipped = skipped;
  }

  static List<DocumentBlock> read(
      ZipPackage zip, String part, XmlNode workbook, SkippedParts skipped) throws IOException {
    WorkbookReader reader = new WorkbookReader(zip, skipped);
    reader.since1904 = workbook.child("workbookPr").attribute("date1904").matches("1|true");
    for (String it : zip.targets(part, "sharedStrings")) {
      var _ = XmlNode.parse(zip.open(it), "si", item -> reader.strings.add(richText(item)));
    }
    reader.readFormats(zip.linkedXml(part, "styles"));
    List<DocumentBlock> blocks = new ArrayList<>();
    for (XmlNode sheet : workbook.child("sheets").all("sheet")) {
      String name = sheet.attribute("name");
      blocks.add(new PageStart());
      try {
        blocks.addAll(
            titled(
                name,
                sheet.attribute("state").endsWith("idden"),
                reader.readSheet(zip.target(part, sheet.attribute("r:id"))),
                skipped));
      } catch (IOException | UncheckedIOException _) {
        skipped.add("sheet " + name, "The sheet is damaged.");
      }
    }
    return blocks;
  }

  /** Puts the sheet's name above its content, or lists the sheet if it has none. */
  static List<DocumentBlock> titled(
      String name, boolean hidden, List<DocumentBlock> content, SkippedParts skipped) {
    if (DocumentBlock.isBlank(content)) {
      skipped.add("sheet " + name, "The sheet has no text.");
      return List.of();
    }
    return Stream.concat(
            Stream.of(new Heading(1, name + (hidden ? " (hidden sheet)" : ""))), content.stream())
        .toList();
  }

  private void readFormats(XmlNode styles) {
    Map<Integer, String> patterns = new HashMap<>();
    styles
        .child("numFmts")
        .all("numFmt")
        .forEach(it -> patterns.put(it.number("numFmtId", 0), it.attribute("formatCode")));
    List<XmlNode> fonts = styles.child("fonts").all("font");
    for (XmlNode format : styles.child("cellXfs").all("xf")) {
      int id = format.number("numFmtId", 0);
      int font = format.number("fontId", 0);
      String builtIn = Optional.ofNullable(BuiltinFormats.getBuiltinFormat(id)).orElse("");
      // The formats of dates in East Asian locales have these numbers and no pattern.
      boolean localDate = (id >= 27 && id <= 31) || id == 36 || (id >= 50 && id <= 58);
      formats.add(
          new CellFormat(
              patterns.getOrDefault(
                  id, localDate ? "yyyy-mm-dd" : builtIn.startsWith("reserved") ? "" : builtIn),
              font >= 0
                  && font < fonts.size()
                  && WordStyles.isOn(fonts.get(font).child("strike"))));
    }
  }

  private List<DocumentBlock> readSheet(String part) throws IOException {
    SheetGrid grid = new SheetGrid();
    row = -1;
    XmlNode sheet = XmlNode.parse(zip.open(part), "row", it -> readRow(it, grid));
    sheet
        .child("mergeCells")
        .all("mergeCell")
        .forEach(it -> grid.merge(CellRangeAddress.valueOf(it.attribute("ref"))));
    sheet.child("cols").all("col").stream()
        .filter(WorkbookReader::isHidden)
        .forEach(it -> grid.hideColumns(it.number("min", 0) - 1, it.number("max", 0) - 1));
    zip.addresses(part).forEach((_, _) -> skipped.addLink());
    XmlNode comments = zip.linkedXml(part, "comments");
    List<XmlNode> authors = comments.child("authors").all("author");
    for (XmlNode comment : comments.find("comment")) {
      CellReference cell = new CellReference(comment.attribute("ref"));
      int author = comment.number("authorId", -1);
      String name = author >= 0 && author < authors.size() ? authors.get(author).text() : "";
      grid.annotate(
          cell.getRow(),
          cell.getCol(),
          InlineMarkup.comment(
              name.startsWith("tc=") ? "" : name, richText(comment.child("text"))));
    }
    List<DocumentBlock> blocks = new ArrayList<>(List.of(grid.toTable()));
    for (String drawing : zip.targets(part, "drawing")) {
      blocks.addAll(new DrawingReader(zip, drawing, skipped).read(zip.optionalXml(drawing)));
    }
    blocks.addAll(new DrawingReader(zip, part, skipped).read(sheet.child("oleObjects")));
    sheet
        .child("headerFooter")
        .elements()
        .forEach(it -> blocks.add(new Paragraph(SheetGrid.withoutCodes(it.text()))));
    return blocks;
  }

  private static boolean isHidden(XmlNode rowOrColumn) {
    return rowOrColumn.attribute("hidden").matches("1|true");
  }

  private void readRow(XmlNode cells, SheetGrid grid) {
    row = cells.number("r", row + 2) - 1;
    if (isHidden(cells)) {
      grid.hideRows(row, row);
    }
    int column = -1;
    for (XmlNode cell : cells.all("c")) {
      String place = cell.attribute("r");
      column =
          place.isEmpty()
              ? column + 1
              : CellReference.convertColStringToIndex(
                  CharMatcher.inRange('0', '9').removeFrom(place));
      int style = cell.number("s", 0);
      CellFormat format =
          style >= 0 && style < formats.size() ? formats.get(style) : new CellFormat("", false);
      grid.put(
          row, column, InlineMarkup.mark(value(cell, format), RunStyle.of(format.struck(), 0)));
    }
  }

  private String value(XmlNode cell, CellFormat format) {
    String stored = cell.child("v").text();
    if (stored.isEmpty() && !cell.attribute("t").equals("str")) {
      // A program that only writes formulas stores no results.
      String formula = cell.child("f").text();
      return formula.isEmpty() ? richText(cell.child("is")) : "=" + formula;
    }
    return switch (cell.attribute("t")) {
      case "s" -> strings.get(Integer.parseInt(stored.strip()));
      case "b" -> stored.equals("0") ? "FALSE" : "TRUE";
      case "", "n" -> SheetGrid.format(stored, format.pattern(), since1904);
      default -> stored;
    };
  }

  private static String richText(XmlNode item) {
    InlineMarkup text = new InlineMarkup();
    text.append(item.child("t").text());
    item.all("r")
        .forEach(it -> text.append(it.child("t").text(), WordStyles.styleOf(it.child("rPr"))));
    return ESCAPE
        .matcher(text.take())
        .replaceAll(
            it -> Matcher.quoteReplacement(Character.toString(Integer.parseInt(it.group(1), 16))));
  }
}
