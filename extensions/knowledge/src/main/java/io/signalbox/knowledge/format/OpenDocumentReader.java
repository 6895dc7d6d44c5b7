package io.signalbox.knowledge.format;

import io.signalbox.knowledge.text.DocumentBlock;
import io.signalbox.knowledge.text.DocumentBlock.Heading;
import io.signalbox.knowledge.text.DocumentBlock.PageStart;
import io.signalbox.knowledge.text.DocumentBlock.Paragraph;
import io.signalbox.knowledge.text.InlineMarkup;
import io.signalbox.knowledge.text.InlineMarkup.RunStyle;
import io.signalbox.knowledge.text.PassageSplitter;
import io.signalbox.knowledge.text.SkippedParts;
import io.signalbox.knowledge.text.TableAssembler;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.poi.ss.util.CellRangeAddress;

/** Reads the texts, spreadsheets and presentations of OpenDocument, zipped or as one XML file. */
final class OpenDocumentReader {
  private static final int MAX_REPEATS = 100_000;
  private static final int MAX_STYLE_DEPTH = 10;
  private final Map<String, XmlNode> styles = new HashMap<>();
  private final Map<String, Integer> lastNumbers = new HashMap<>();
  private final Map<String, String> controls = new HashMap<>();
  private final Function<String, XmlNode> parts;
  private final SkippedParts skipped;
  private int slides;

  private OpenDocumentReader(Function<String, XmlNode> parts, SkippedParts skipped) {
    this.parts = parts;
    this.skipped = skipped;
  }

  /** Reads the content. {@code parts} returns another part of the package by its name. */
  static List<DocumentBlock> read(
      XmlNode content, Function<String, XmlNode> parts, SkippedParts skipped) {
    OpenDocumentReader reader = new OpenDocumentReader(parts, skipped);
    XmlNode shared = parts.apply("styles.xml");
    for (XmlNode group :
        List.of(
            shared.child("styles"), content.child("styles"), content.child("automatic-styles"))) {
      group.elements().forEach(it -> reader.styles.put(it.attribute("name"), it));
    }
    XmlNode body = content.child("body");
    reader.controls.putAll(OpenDocumentForms.read(body));
    List<DocumentBlock> blocks = new ArrayList<>();
    Stream.of(shared, content)
        .filter(_ -> body.child("text").exists())
        .flatMap(it -> it.child("master-styles").all("master-page").stream())
        .flatMap(it -> it.elements().stream())
        .map(it -> DocumentBlock.flatten(reader.blocks(it)))
        .filter(it -> !it.matches("\\d*"))
        .distinct()
        .forEach(it -> blocks.add(new Paragraph(it)));
    for (XmlNode sheet : body.child("spreadsheet").all("table")) {
      blocks.add(new PageStart());
      blocks.addAll(
          WorkbookReader.titled(
              sheet.attribute("name"), reader.isHidden(sheet), reader.sheet(sheet), skipped));
    }
    body.elements().stream()
        .filter(it -> !it.is("spreadsheet"))
        .forEach(it -> blocks.addAll(reader.blocks(it)));
    return blocks;
  }

  private List<DocumentBlock> blocks(XmlNode parent) {
    List<DocumentBlock> blocks = new ArrayList<>();
    parent.elements().forEach(it -> blocks.addAll(block(it)));
    return blocks;
  }

  private List<DocumentBlock> block(XmlNode node) {
    return switch (node.name()) {
      case "p", "h" -> paragraph(node, "");
      case "list" -> list(node, "", 1);
      case "table" -> table(node);
      case "page" -> slide(node);
      case "notes" -> List.of(PresentationReader.notes(DocumentBlock.flatten(blocks(node))));
      case "annotation" ->
          List.of(
              new Paragraph(
                  InlineMarkup.comment(
                      node.child("creator").text(), DocumentBlock.flatten(blocks(node)))));
      case "frame" -> frame(node);
      case "control" ->
          List.of(new Paragraph(controls.getOrDefault(node.attribute("control"), "")));
      case "tracked-changes", "forms" -> List.of();
      default -> node.name().endsWith("-source") ? List.of() : blocks(node);
    };
  }

  private List<DocumentBlock> slide(XmlNode slide) {
    List<DocumentBlock> title = new ArrayList<>();
    List<DocumentBlock> blocks = new ArrayList<>();
    for (XmlNode shape : slide.elements()) {
      if (!shape.attribute("class").equals("page-number")) {
        (shape.attribute("class").equals("title") ? title : blocks).addAll(block(shape));
      }
    }
    blocks.addAll(0, List.of(new PageStart(), new Heading(1, DocumentBlock.flatten(title))));
    return PresentationReader.checked(++slides, blocks, skipped);
  }

  private List<DocumentBlock> frame(XmlNode frame) {
    XmlNode object = frame.child(frame.child("object").exists() ? "object" : "object-ole");
    String name = ZipPackage.resolve("", object.attribute("href"));
    if (object.exists()) {
      XmlNode content =
          name.isEmpty()
              ? object.elements().stream().findFirst().orElse(XmlNode.MISSING)
              : parts.apply(name + "/content.xml");
      if (content.is("math")) {
        return List.of(new Paragraph(EquationWriter.fromMathMl(content)));
      } else if (content.child("body", "chart").exists()) {
        return blocks(content.child("body"));
      }
      skipped.addEmbeddedFile(name);
    } else if (frame.child("image").exists() && !frame.child("table").exists()) {
      skipped.addPicture();
    }
    List<DocumentBlock> blocks = new ArrayList<>();
    frame.elements().stream()
        .filter(it -> !it.is("object"))
        .forEach(it -> blocks.addAll(block(it)));
    blocks.add(new Paragraph(InlineMarkup.picture(frame.child("desc").text()).strip()));
    return blocks;
  }

  private List<DocumentBlock> list(XmlNode list, String outerStyle, int level) {
    String style = list.attributes().getOrDefault("style-name", outerStyle);
    XmlNode format =
        styles.getOrDefault(style, XmlNode.MISSING).all("list-level-style-number").stream()
            .filter(it -> it.number("level", 1) == level && !it.attribute("num-format").isEmpty())
            .findFirst()
            .orElse(XmlNode.MISSING);
    boolean continues =
        list.attribute("continue-numbering").equals("true")
            || !list.attribute("continue-list").isEmpty();
    int number =
        continues
            ? lastNumbers.getOrDefault(style + level, 0)
            : format.number("start-value", 1) - 1;
    List<DocumentBlock> blocks = new ArrayList<>();
    for (XmlNode item : list.elements()) {
      boolean first = item.is("list-item");
      for (XmlNode node : item.elements()) {
        if (node.is("list")) {
          blocks.addAll(list(node, style, level + 1));
        } else if (first && (node.is("p") || node.is("h"))) {
          number = item.number("start-value", number + 1);
          String marker =
              format.attribute("num-prefix")
                  + ListNumbers.format(number, format.attribute("num-format"))
                  + format.attribute("num-suffix");
          blocks.addAll(
              paragraph(
                  node,
                  "  ".repeat(level - 1)
                      + (format.exists() ? marker + " " : node.is("h") ? "" : "- ")));
          first = false;
        } else {
          blocks.addAll(block(node));
        }
      }
    }
    lastNumbers.put(style + level, number);
    return blocks;
  }

  private List<DocumentBlock> paragraph(XmlNode paragraph, String marker) {
    InlineMarkup line = new InlineMarkup();
    List<DocumentBlock> blocks = new ArrayList<>();
    readRuns(paragraph, styleOf(paragraph, RunStyle.NORMAL), line, blocks);
    ParagraphLinks links = new ParagraphLinks(skipped);
    paragraph.find("a").forEach(it -> links.add(it.text(), it.attribute("href")));
    blocks.addAll(links.take());
    String text = line.take().strip();
    if (!text.isEmpty()) {
      blocks.addFirst(
          paragraph.is("h")
              ? new Heading(paragraph.number("outline-level", 1), marker + text)
              : new Paragraph(marker + text));
    }
    return blocks;
  }

  private void readRuns(
      XmlNode parent, RunStyle style, InlineMarkup line, List<DocumentBlock> after) {
    for (XmlNode node : parent.children()) {
      switch (node.name()) {
        case "" -> line.append(node.value().replaceAll("\\s+", " "), style);
        case "s" -> line.append(" ".repeat(Math.clamp(node.number("c", 1), 1, 80)), style);
        case "control" -> line.append(" " + DocumentBlock.flatten(block(node)) + " ");
        case "tab" -> line.append("\t", style);
        case "line-break" -> line.append("\n");
        case "ruby-text" -> line.append("(" + node.text() + ")", style);
        case "note" -> {
          String label = "[^" + node.child("note-citation").text() + "]";
          line.append(label);
          after.add(
              new Paragraph(label + ": " + DocumentBlock.flatten(blocks(node.child("note-body")))));
        }
        case "frame" -> {
          List<DocumentBlock> content = frame(node);
          if (content.size() == 1
              && content.getFirst() instanceof Paragraph it
              && it.text().startsWith("$")) {
            line.append(it.text());
          } else {
            after.addAll(content);
          }
        }
        case "annotation", "p", "h", "list", "table" -> after.addAll(block(node));
        case "binary-data", "enhanced-geometry" -> {}
        default -> readRuns(node, styleOf(node, style), line, after);
      }
    }
  }

  private RunStyle styleOf(XmlNode node, RunStyle outer) {
    XmlNode style = styles.get(node.attributes().getOrDefault("style-name", "?"));
    for (int depth = 0; style != null && depth < MAX_STYLE_DEPTH; depth++) {
      XmlNode text = style.child("text-properties");
      if (text.attribute("display").equals("none")) {
        return RunStyle.HIDDEN;
      }
      String position = text.attribute("text-position");
      RunStyle own =
          RunStyle.of(
              !text.attribute("text-line-through-style").matches("|none"),
              position.matches("(sub|-).*") ? -1 : position.matches("(super|[1-9]).*") ? 1 : 0);
      if (own != RunStyle.NORMAL) {
        return outer.with(own);
      }
      style = styles.get(style.attributes().getOrDefault("parent-style-name", "?"));
    }
    return outer;
  }

  private List<DocumentBlock> table(XmlNode table) {
    TableAssembler assembler = new TableAssembler();
    int headerRows = table.child("table-header-rows").all("table-row").size();
    for (XmlNode row : table.find("table-row")) {
      assembler.startRow(headerRows-- > 0);
      for (XmlNode cell : row.all("table-cell")) {
        List<DocumentBlock> content = blocks(cell);
        for (int i = 0; i < Math.min(1_000, cell.number("number-columns-repeated", 1)); i++) {
          assembler.addCell(
              content,
              cell.number("number-columns-spanned", 1),
              cell.number("number-rows-spanned", 1));
        }
      }
    }
    return assembler.build();
  }

  private boolean isHidden(XmlNode sheet) {
    XmlNode style = styles.getOrDefault(sheet.attribute("style-name"), XmlNode.MISSING);
    return style.child("table-properties").attribute("display").equals("false");
  }

  private List<DocumentBlock> sheet(XmlNode sheet) {
    SheetGrid grid = new SheetGrid();
    List<CellRangeAddress> merges = new ArrayList<>();
    int row = 0;
    for (XmlNode cells : sheet.find("table-row")) {
      int rows = Math.max(1, cells.number("number-rows-repeated", 1));
      int column = 0;
      for (XmlNode cell : cells.elements()) {
        int columns = Math.max(1, cell.number("number-columns-repeated", 1));
        String text =
            InlineMarkup.mark(DocumentBlock.flatten(blocks(cell)), styleOf(cell, RunStyle.NORMAL));
        if (!text.isEmpty() && (long) rows * columns > MAX_REPEATS) {
          throw PassageSplitter.tooLarge();
        }
        for (int i = 0; !text.isEmpty() && i < rows * columns; i++) {
          grid.put(row + i / columns, column + i % columns, text);
        }
        int height = cell.number("number-rows-spanned", 1);
        int width = cell.number("number-columns-spanned", 1);
        if (height > 0 && width > 0 && height + width > 2) {
          merges.add(new CellRangeAddress(row, row + height - 1, column, column + width - 1));
        }
        column += columns;
      }
      if (cells.attribute("visibility").matches("collapse|filter")) {
        grid.hideRows(row, row + rows - 1);
      }
      row += rows;
    }
    merges.forEach(grid::merge);
    return Stream.concat(Stream.of(grid.toTable()), blocks(sheet.child("shapes")).stream())
        .toList();
  }
}
