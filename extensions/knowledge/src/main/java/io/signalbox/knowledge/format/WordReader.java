package io.signalbox.knowledge.format;

import com.google.common.primitives.Ints;
import io.signalbox.knowledge.text.BoldHeadings;
import io.signalbox.knowledge.text.DocumentBlock;
import io.signalbox.knowledge.text.DocumentBlock.Heading;
import io.signalbox.knowledge.text.DocumentBlock.Paragraph;
import io.signalbox.knowledge.text.InlineMarkup;
import io.signalbox.knowledge.text.InlineMarkup.RunStyle;
import io.signalbox.knowledge.text.SkippedParts;
import io.signalbox.knowledge.text.TableAssembler;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Reads DOCX with its tracked changes accepted. Comments, footnotes and text boxes follow the
 * paragraph that they belong to.
 */
final class WordReader {
  private static final Pattern HEADING_STYLE = Pattern.compile("(?i)heading ?([1-9])");
  static final Pattern LINK_FIELD = Pattern.compile("HYPERLINK +\"?(?:http|mailto)");
  private final WordStyles styles;
  private final Map<String, XmlNode> notes = new LinkedHashMap<>();
  private final Map<String, String> noteParts = new HashMap<>();
  private final WordNumbering numbering;
  private final SkippedParts skipped;
  private final ZipPackage zip;
  private final Map<String, Map<String, String>> addresses = new HashMap<>();
  private DrawingReader drawings;
  private int footnotes;

  private WordReader(ZipPackage zip, String part, SkippedParts skipped) {
    this.zip = zip;
    this.skipped = skipped;
    this.drawings = new DrawingReader(zip, part, skipped);
    this.numbering = new WordNumbering(zip.linkedXml(part, "numbering"));
    this.styles = new WordStyles(zip.linkedXml(part, "styles"));
    for (String kind : List.of("footnote", "endnote", "comment")) {
      zip.targets(part, kind + "s").forEach(it -> noteParts.put(kind, it));
      zip.linkedXml(part, kind + "s")
          .all(kind)
          .forEach(it -> notes.put(kind + it.attribute("id"), it));
    }
  }

  static List<DocumentBlock> read(
      ZipPackage zip, String part, XmlNode document, SkippedParts skipped) {
    WordReader reader = new WordReader(zip, part, skipped);
    List<DocumentBlock> blocks = reader.blocks(document.child("body"));
    for (XmlNode unanchored : List.copyOf(reader.notes.values())) {
      if (unanchored.is("comment")) {
        blocks.add(reader.comment(unanchored));
      }
    }
    Set<String> margins = new LinkedHashSet<>();
    for (ZipPackage.PartLink link : zip.links(part)) {
      if (link.type().matches("header|footer")) {
        reader.drawings = new DrawingReader(zip, link.target(), skipped);
        margins.add(DocumentBlock.flatten(reader.blocks(zip.optionalXml(link.target()))));
      }
    }
    blocks.addAll(
        0, margins.stream().filter(it -> !it.matches("\\d*")).map(Paragraph::new).toList());
    return blocks;
  }

  private List<DocumentBlock> blocks(XmlNode parent) {
    List<DocumentBlock> blocks = new ArrayList<>();
    for (XmlNode node : parent.elements()) {
      switch (node.name()) {
        case "p" -> blocks.addAll(paragraph(node));
        case "tbl" -> blocks.addAll(table(node));
        case "oMath" -> blocks.add(new Paragraph(EquationWriter.fromOffice(node)));
        case "altChunk" ->
            skipped.addEmbeddedFile(
                ZipPackage.fileName(zip.target(drawings.part(), node.attribute("r:id"))));
        case "del", "moveFrom", "Fallback" -> {}
        default -> blocks.addAll(blocks(node));
      }
    }
    return blocks;
  }

  private List<DocumentBlock> paragraph(XmlNode paragraph) {
    InlineMarkup line = new InlineMarkup();
    List<DocumentBlock> blocks = new ArrayList<>();
    readRuns(paragraph, styles.of(paragraph), XmlNode.MISSING, line, blocks);
    blocks.addAll(links(paragraph));
    String text = line.take().strip();
    XmlNode mark = paragraph.child("pPr", "rPr");
    if (text.isEmpty() && (mark.child("del").exists() || mark.child("moveFrom").exists())) {
      return blocks;
    }
    List<XmlNode> settings = new ArrayList<>(List.of(paragraph.child("pPr")));
    int level = -1;
    boolean code = false;
    for (XmlNode style : styles.of(paragraph)) {
      String name = style.child("name").attribute("val");
      level = level < 0 ? headingLevel(name) : level;
      code |= name.matches("(?i)(source )?code( block)?|html preformatted");
      settings.add(style.child("pPr"));
    }
    int outline = inherited(settings, "outlineLvl").number("val", 9);
    level = Math.max(level, headingLevel(paragraph.child("pPr", "pStyle").attribute("val")));
    level = level < 0 && outline < 9 ? outline + 1 : level;
    String marker =
        numbering.next(
            inherited(settings, "numPr", "numId").attribute("val"),
            inherited(settings, "numPr", "ilvl").number("val", 0));
    if (!text.isEmpty()) {
      blocks.addFirst(
          level >= 0
              ? new Heading(level, marker + text)
              : code
                  ? new Paragraph("```\n" + text + "\n```")
                  : BoldHeadings.paragraph(marker + text, styles.isBold(paragraph)));
    } else if (marker.chars().anyMatch(Character::isLetterOrDigit)) {
      // An empty item still has its number. Tables number their rows in this way.
      blocks.addFirst(new Paragraph(marker.strip()));
    }
    return blocks;
  }

  private List<DocumentBlock> links(XmlNode paragraph) {
    ParagraphLinks links = new ParagraphLinks(skipped);
    for (XmlNode link : hyperlinks(paragraph)) {
      links.add(
          link.find("t").stream().map(XmlNode::text).collect(Collectors.joining()),
          addresses
              .computeIfAbsent(drawings.part(), zip::addresses)
              .getOrDefault(link.attribute("r:id"), ""));
    }
    return links.take();
  }

  /** Links can lie within insertions and content controls. A text box lists its own. */
  private static List<XmlNode> hyperlinks(XmlNode parent) {
    return parent.is("hyperlink")
        ? List.of(parent)
        : parent.elements().stream()
            .filter(it -> !it.is("r") && !it.is("del") && !it.is("moveFrom"))
            .flatMap(it -> hyperlinks(it).stream())
            .toList();
  }

  /** Returns whether the instruction of a field links to a web or mail address. */
  static boolean isLinkField(String instruction) {
    return LINK_FIELD.matcher(instruction).find();
  }

  /** Returns the level that the name of a style gives, or -1. A title has the level 0. */
  static int headingLevel(String style) {
    Matcher heading = HEADING_STYLE.matcher(style);
    return heading.matches()
        ? Integer.parseInt(heading.group(1))
        : style.equalsIgnoreCase("Title") ? 0 : -1;
  }

  private static XmlNode inherited(List<XmlNode> settings, String... path) {
    return settings.stream()
        .map(it -> it.child(path))
        .filter(XmlNode::exists)
        .findFirst()
        .orElse(XmlNode.MISSING);
  }

  private void readRuns(
      XmlNode parent,
      List<XmlNode> outer,
      XmlNode format,
      InlineMarkup line,
      List<DocumentBlock> after) {
    RunStyle style = WordStyles.styleOf(format);
    for (XmlNode node : parent.elements()) {
      switch (node.name()) {
        case "r" -> readRuns(node, outer, styles.format(node, outer), line, after);
        case "t" ->
            line.append(
                SymbolFonts.translate(format.child("rFonts").attribute("ascii"), node.text()),
                style);
        case "tab", "ptab" -> line.append("\t", style);
        case "br", "cr" -> line.append("\n");
        case "noBreakHyphen" -> line.append("-", style);
        case "sym" -> line.append(symbol(node), style);
        case "oMath" -> line.append(EquationWriter.fromOffice(node));
        case "checkBox" ->
            line.append(
                WordStyles.isOn(node.child(node.child("checked").exists() ? "checked" : "default"))
                    ? "[x] "
                    : "[ ] ");
        case "ddList" ->
            node.all("listEntry").stream()
                .skip(Math.max(0, node.child("result").number("val", 0)))
                .limit(1)
                .forEach(it -> line.append(it.attribute("val")));
        case "instrText" -> {
          if (isLinkField(node.text())) {
            skipped.addLink();
          }
        }
        case "txbxContent" -> after.addAll(blocks(node));
        case "chart", "relIds", "OLEObject", "pic", "txBody" -> after.addAll(drawings.read(node));
        case "imagedata" -> skipped.addPicture();
        case "footnoteReference", "endnoteReference", "commentReference" -> {
          XmlNode note = notes.remove(node.name().replace("Reference", "") + node.attribute("id"));
          if (note != null && note.is("comment")) {
            after.add(comment(note));
          } else if (note != null) {
            String label = "[^" + ++footnotes + "]";
            line.append(label);
            after.add(new Paragraph(label + ": " + noteText(note)));
          }
        }
        case "pPr", "rPr", "sdtPr", "del", "moveFrom", "Fallback", "rt" -> {}
        default -> readRuns(node, outer, format, line, after);
      }
    }
  }

  private static String symbol(XmlNode symbol) {
    Integer code = Ints.tryParse(symbol.attribute("char"), 16);
    String font = symbol.attribute("font");
    return code == null
        ? ""
        : SymbolFonts.translate(
            font.isEmpty() ? "Symbol" : font, String.valueOf((char) (int) code));
  }

  private Paragraph comment(XmlNode comment) {
    return new Paragraph(InlineMarkup.comment(comment.attribute("author"), noteText(comment)));
  }

  /** Notes have a part of their own, in which the ids of links mean other addresses. */
  private String noteText(XmlNode note) {
    DrawingReader outer = drawings;
    drawings = new DrawingReader(zip, noteParts.getOrDefault(note.name(), ""), skipped);
    String text = DocumentBlock.flatten(blocks(note));
    drawings = outer;
    return text;
  }

  private List<DocumentBlock> table(XmlNode table) {
    TableAssembler assembler = new TableAssembler();
    for (XmlNode row : table.find("tr")) {
      if (row.child("trPr", "del").exists()) {
        continue;
      }
      assembler.startRow(WordStyles.isOn(row.child("trPr", "tblHeader")));
      int before = row.child("trPr", "gridBefore").number("val", 0);
      if (before > 0) {
        assembler.addCell(List.of(), before, 1);
      }
      for (XmlNode cell : row.find("tc")) {
        XmlNode merge = cell.child("tcPr", "vMerge");
        int span = cell.child("tcPr", "gridSpan").number("val", 1);
        List<DocumentBlock> content = blocks(cell);
        if (merge.exists() && !merge.attribute("val").equals("restart") && content.isEmpty()) {
          assembler.continueCell(span);
        } else {
          assembler.addCell(content, span, 1);
        }
      }
    }
    return assembler.build();
  }
}
