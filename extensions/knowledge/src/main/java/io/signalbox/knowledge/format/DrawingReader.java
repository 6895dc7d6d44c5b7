package io.signalbox.knowledge.format;

import io.signalbox.knowledge.text.DocumentBlock;
import io.signalbox.knowledge.text.DocumentBlock.Paragraph;
import io.signalbox.knowledge.text.InlineMarkup;
import io.signalbox.knowledge.text.InlineMarkup.RunStyle;
import io.signalbox.knowledge.text.SkippedParts;
import io.signalbox.knowledge.text.TableAssembler;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the shapes, tables, charts and diagrams that all Office Open XML formats share. */
record DrawingReader(ZipPackage zip, String part, SkippedParts skipped) {
  private static final Pattern PRIVATE_USE = Pattern.compile("\\p{Co}+");

  List<DocumentBlock> read(XmlNode node) {
    List<DocumentBlock> blocks = new ArrayList<>();
    switch (node.name()) {
      case "txBody", "rich" -> blocks.addAll(paragraphs(node));
      case "tbl" -> blocks.addAll(table(node));
      case "chart" -> blocks.addAll(chart(linked(node.attribute("r:id"), "chart")));
      case "relIds" ->
          linked(node.attribute("r:dm"), "diagram")
              .find("pt")
              .forEach(it -> blocks.addAll(paragraphs(it.child("t"))));
      case "oleObj", "OLEObject", "oleObject" ->
          skipped.addEmbeddedFile(ZipPackage.fileName(zip.target(part, node.attribute("r:id"))));
      case "pic" -> {
        skipped.addPicture();
        blocks.add(
            new Paragraph(InlineMarkup.picture(node.first("cNvPr").attribute("descr")).strip()));
      }
      case "AlternateContent" ->
          node.elements().stream().limit(1).forEach(it -> blocks.addAll(read(it)));
      default -> node.elements().forEach(it -> blocks.addAll(read(it)));
    }
    return blocks;
  }

  private XmlNode linked(String id, String kind) {
    try {
      return zip.xml(zip.target(part, id));
    } catch (IOException _) {
      skipped.add(kind + " in " + ZipPackage.fileName(part), "Its data is missing or damaged.");
      return XmlNode.MISSING;
    }
  }

  static List<DocumentBlock> paragraphs(XmlNode body) {
    List<DocumentBlock> blocks = new ArrayList<>();
    int[] counters = new int[10];
    for (XmlNode paragraph : body.all("p")) {
      InlineMarkup line = new InlineMarkup();
      for (XmlNode run : paragraph.elements()) {
        XmlNode format = run.child("rPr");
        line.append(
            run.is("br") ? "\n" : shown(run.child("t").text(), format),
            RunStyle.of(
                format.attribute("strike").matches("sng.*|dbl.*"), format.number("baseline", 0)));
        run.find("oMath").stream()
            .limit(1)
            .forEach(it -> line.append(EquationWriter.fromOffice(it)));
      }
      String text = line.take();
      if (text.isBlank()) {
        continue;
      }
      XmlNode settings = paragraph.child("pPr");
      XmlNode numbering = settings.child("buAutoNum");
      int level = Math.clamp(settings.number("lvl", 0), 0, counters.length - 1);
      Arrays.fill(counters, numbering.exists() ? level + 1 : level, counters.length, 0);
      String marker =
          numbering.exists()
              ? (numbering.number("startAt", 1) + counters[level]++) + ". "
              : level > 0 || settings.child("buChar").exists() ? "- " : "";
      blocks.add(new Paragraph("  ".repeat(level) + marker + text));
    }
    return blocks;
  }

  /** A run has one font for its letters, and another for the characters of the private use area. */
  private static String shown(String text, XmlNode format) {
    String symbols = format.child("sym").attribute("typeface");
    return SymbolFonts.translate(
        format.child("latin").attribute("typeface"),
        PRIVATE_USE
            .matcher(text)
            .replaceAll(
                it -> Matcher.quoteReplacement(SymbolFonts.translate(symbols, it.group()))));
  }

  private static List<DocumentBlock> table(XmlNode table) {
    TableAssembler assembler = new TableAssembler();
    for (XmlNode row : table.all("tr")) {
      assembler.startRow(false);
      for (XmlNode cell : row.all("tc")) {
        if (!(cell.attribute("hMerge") + cell.attribute("vMerge")).matches(".*(1|true).*")) {
          assembler.addCell(
              paragraphs(cell.child("txBody")),
              cell.number("gridSpan", 1),
              cell.number("rowSpan", 1));
        }
      }
    }
    return assembler.build();
  }

  /** Returns the titles of a chart, and its data with one column for each series. */
  private static List<DocumentBlock> chart(XmlNode chart) {
    List<DocumentBlock> blocks = new ArrayList<>();
    chart.find("title").forEach(it -> blocks.addAll(paragraphs(it.first("rich"))));
    SheetGrid grid = new SheetGrid();
    grid.put(0, 0, "Chart");
    int column = 0;
    for (XmlNode series : chart.find("ser")) {
      grid.put(0, ++column, series.child("tx").first("v").text());
      for (XmlNode data : series.elements()) {
        boolean labels = data.is("cat") || data.is("xVal");
        if (labels || data.is("val") || data.is("yVal")) {
          for (XmlNode point : (data.first("lvl").exists() ? data.first("lvl") : data).find("pt")) {
            String value = point.child("v").text();
            grid.put(
                point.number("idx", 0) + 1,
                labels ? 0 : column,
                data.first("numCache").exists()
                    ? SheetGrid.format(value, data.first("formatCode").text(), false)
                    : value);
          }
        }
      }
    }
    if (column > 0) {
      blocks.add(grid.toTable());
    }
    return blocks;
  }
}
