package io.signalbox.knowledge.format;

import com.google.common.primitives.Ints;
import io.signalbox.knowledge.text.DocumentBlock;
import io.signalbox.knowledge.text.DocumentBlock.Heading;
import io.signalbox.knowledge.text.DocumentBlock.Paragraph;
import io.signalbox.knowledge.text.InlineMarkup;
import io.signalbox.knowledge.text.InlineMarkup.RunStyle;
import io.signalbox.knowledge.text.SkippedParts;
import io.signalbox.knowledge.text.TableAssembler;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import org.jsoup.Jsoup;
import org.jsoup.nodes.Document;
import org.jsoup.nodes.Element;
import org.jsoup.nodes.Node;
import org.jsoup.nodes.TextNode;
import org.jsoup.select.Elements;
import org.jsoup.select.Evaluator;
import org.jsoup.select.QueryParser;

/** Reads HTML. Menus are left out and listed, and markup that carries meaning is kept. */
final class HtmlReader {
  private static final int MAX_DEPTH = 400;
  private static final Evaluator HEADINGS = QueryParser.parse("h1, h2, h3, h4, h5, h6");
  private static final Pattern MENU_NAME =
      Pattern.compile(
          "(?i)(?<![a-z])(?:(?:main|top|side|site|sub)?(?:nav|menu)(?:bar|igation|box)?|breadcrumbs?)(?![a-z])");

  /** The headings of a sidebar lie below those of the text, and end with the sidebar. */
  private static final int SIDEBAR_LEVEL = 10;

  private final List<DocumentBlock> blocks = new ArrayList<>();
  private final List<DocumentBlock> floating = new ArrayList<>();
  private final InlineMarkup line = new InlineMarkup();
  private final SkippedParts skipped;
  private final HtmlStyles styles;
  private final ParagraphLinks links;
  private String marker = "";
  private int listDepth;

  private HtmlReader(HtmlStyles styles, SkippedParts skipped) {
    this.styles = styles;
    this.skipped = skipped;
    this.links = new ParagraphLinks(skipped);
  }

  /** Reads a page. Its title is the outermost heading, unless the first heading repeats it. */
  static List<DocumentBlock> read(String html, SkippedParts skipped) {
    Document page = Jsoup.parse(html);
    List<DocumentBlock> blocks = readBody(page, skipped);
    boolean repeated =
        page.select("h1").stream().limit(1).anyMatch(it -> it.text().equals(page.title()));
    if (!repeated && !blocks.isEmpty()) {
      blocks.addFirst(new Heading(0, page.title()));
    }
    return blocks;
  }

  static List<DocumentBlock> readBody(Document page, SkippedParts skipped) {
    HtmlAccessibleMarkup.rewrite(page, skipped);
    HtmlFootnotes.mark(page);
    return new HtmlReader(new HtmlStyles(page), skipped).blocksOf(page.body(), RunStyle.NORMAL, 0);
  }

  private List<DocumentBlock> blocksOf(Element parent, RunStyle style, int depth) {
    HtmlReader inner = new HtmlReader(styles, skipped);
    inner.visitChildren(parent, style, depth);
    inner.endParagraph();
    return inner.blocks;
  }

  private void visitChildren(Element parent, RunStyle style, int depth) {
    for (Node node : parent.childNodes()) {
      if (node instanceof TextNode text) {
        line.append(text.getWholeText().replaceAll("\\s+", " "), style);
      } else if (node instanceof Element element && depth > MAX_DEPTH) {
        line.append(" " + element.text() + " ", style);
      } else if (node instanceof Element element && isMenu(element)) {
        skipped.add(
            "menu \"" + InlineMarkup.clip(element.text(), 60) + "\"",
            "Navigation menus are not indexed.");
      } else if (node instanceof Element element) {
        visit(element, styles.of(element, style), depth + 1);
      }
    }
  }

  /** A menu says so in its markup, and nearly all of its text is links. */
  private static boolean isMenu(Element element) {
    boolean declared =
        element.nameIs("nav") || element.attr("role").matches("navigation|menu|menubar");
    if (!declared
        && !(element.isBlock()
            && MENU_NAME.matcher(element.id() + " " + element.className()).find())) {
      return false;
    }
    int length = element.text().length();
    Elements links = element.select("a, button, label");
    return length > 0
        && (declared
            ? length < 100 || links.text().length() > 0.5 * length
            : links.size() > 2 && links.text().length() > 0.8 * length);
  }

  private void visit(Element element, RunStyle style, int depth) {
    String name = element.normalName();
    switch (name) {
      case "script", "style", "template", "title", "rp" -> {}
      case HtmlFootnotes.MARK -> {
        String label = "[^" + element.attr("label") + "]";
        line.append(label);
        String note = DocumentBlock.flatten(blocksOf(element, RunStyle.NORMAL, depth));
        if (!note.isBlank()) {
          floating.add(new Paragraph(label + ": " + note));
        }
      }
      case "a" -> {
        visitChildren(element, style, depth);
        if (element.closest(HEADINGS) == null) {
          links.add(element.text(), element.attr("href"));
        } else if (element.attr("href").startsWith("http")) {
          skipped.addLink();
        }
      }
      case "aside", "footer", "nav", "figure", "dialog" ->
          add(sidebar(blocksOf(element, style, depth)));
      case "br" -> line.append("\n");
      case "h1", "h2", "h3", "h4", "h5", "h6" ->
          add(
              List.of(
                  new Heading(
                      name.charAt(1) - '0',
                      DocumentBlock.flatten(blocksOf(element, style, depth)))));
      case "s", "del", "strike" -> visitChildren(element, style.with(RunStyle.STRUCK), depth);
      case "sup" -> visitChildren(element, style.with(RunStyle.SUPERSCRIPT), depth);
      case "sub" -> visitChildren(element, style.with(RunStyle.SUBSCRIPT), depth);
      case "code", "kbd" -> line.append("`" + element.text() + "`", style);
      case "rt" -> line.append("(" + element.text() + ")", style);
      case "pre" ->
          add(List.of(new Paragraph("```\n" + element.wholeText().stripTrailing() + "\n```")));
      case "math" -> line.append(EquationWriter.fromMathMl(toXml(element, depth)));
      case "table" -> add(readTable(element, style, depth));
      case "ul", "ol" -> readList(element, style, depth);
      case "img" -> {
        skipped.addPicture();
        if (!element.attr("alt").isBlank()) {
          floating.add(new Paragraph(InlineMarkup.picture(element.attr("alt")).strip()));
        }
      }
      case "iframe", "frame", "embed", "object", "video", "audio" -> {
        skipped.addEmbeddedFile(
            ZipPackage.fileName(
                (element.attr("src") + element.attr("data")).replaceAll("[?#].*", "")));
        if (name.equals("object")) {
          visitChildren(element, style, depth);
        }
      }
      case "input" -> line.append(describeInput(element));
      case "option" ->
          line.append(" " + (element.hasAttr("selected") ? "[x] " : "[ ] ") + element.text() + " ");
      case "button", "label", "textarea", "text" -> {
        line.append(" ");
        visitChildren(element, style, depth);
        line.append(" ");
      }
      default -> {
        boolean block =
            name.matches(
                "p|div|li|d[ldt]|section|article|header|main|blockquote|figcaption|caption|address|center|form|fieldset|legend|details|summary|hr|t[rdh]");
        if (block) {
          endParagraph();
        }
        visitChildren(element, style, depth);
        if (block) {
          endParagraph();
        }
      }
    }
  }

  private static List<DocumentBlock> sidebar(List<DocumentBlock> content) {
    if (content.stream().anyMatch(Heading.class::isInstance)) {
      content.replaceAll(
          it ->
              it instanceof Heading own
                  ? new Heading(SIDEBAR_LEVEL + own.level(), own.text())
                  : it);
      content.add(new Heading(SIDEBAR_LEVEL, ""));
    }
    return content;
  }

  private static String describeInput(Element input) {
    return switch (input.attr("type").toLowerCase(Locale.ROOT)) {
      case "checkbox", "radio" -> input.hasAttr("checked") ? "[x] " : "[ ] ";
      case "", "text", "number", "date", "email" -> " " + input.attr("value") + " ";
      default -> "";
    };
  }

  private void readList(Element list, RunStyle style, int depth) {
    endParagraph();
    int step = list.hasAttr("reversed") ? -1 : 1;
    int number = number(list, "start", step < 0 ? list.childrenSize() : 1);
    String indent = "  ".repeat(listDepth++);
    for (Node node : list.childNodes()) {
      if (node instanceof Element item && item.nameIs("li")) {
        endParagraph();
        number = number(item, "value", number);
        marker =
            indent
                + (list.nameIs("ol") ? ListNumbers.format(number, list.attr("type")) + ". " : "- ");
        number += step;
        visit(item, styles.of(item, style), depth + 1);
        marker = "";
      } else if (node instanceof Element other) {
        visit(other, style, depth + 1);
      } else if (node instanceof TextNode text) {
        line.append(text.text(), style);
      }
    }
    endParagraph();
    listDepth--;
  }

  private List<DocumentBlock> readTable(Element table, RunStyle style, int depth) {
    if (HtmlTables.isLayout(table)) {
      return blocksOf(table, style, depth);
    }
    List<DocumentBlock> result = new ArrayList<>();
    table.select("> caption").forEach(it -> result.addAll(blocksOf(it, style, depth)));
    TableAssembler assembler = new TableAssembler();
    for (Element row : table.select("> tr, > * > tr")) {
      Elements cells = row.select("> td, > th");
      assembler.startRow(
          (row.is("thead > tr")
              || (cells.size() > 1
                  && cells.stream().allMatch(it -> it.nameIs("th") || !it.hasText())
                  && row.hasText()
                  && cells.getLast().nameIs("th"))));
      for (Element cell : cells) {
        assembler.addCell(
            blocksOf(cell, styles.of(cell, styles.of(row, style)), depth + 3),
            number(cell, "colspan", 1),
            number(cell, "rowspan", 1));
      }
    }
    result.addAll(assembler.build());
    return result;
  }

  private static int number(Element element, String attribute, int otherwise) {
    Integer number = Ints.tryParse(element.attr(attribute).strip());
    return number == null ? otherwise : number;
  }

  private static XmlNode toXml(Node node, int depth) {
    if (!(node instanceof Element element) || depth > MAX_DEPTH) {
      return new XmlNode("", Map.of(), List.of(), node instanceof TextNode it ? it.text() : "");
    }
    Map<String, String> attributes = new HashMap<>();
    element.attributes().forEach(it -> attributes.put(it.getKey(), it.getValue()));
    return new XmlNode(
        element.normalName(),
        attributes,
        element.childNodes().stream().map(it -> toXml(it, depth + 1)).toList(),
        "");
  }

  private void add(List<DocumentBlock> more) {
    endParagraph();
    blocks.addAll(more);
  }

  private void endParagraph() {
    String text = line.take().replaceAll("[ \\u00a0]+", " ").replaceAll(" ?\\n ?", "\n").strip();
    if (!text.isEmpty()) {
      blocks.add(new Paragraph(marker + text));
      marker = "";
    }
    // A footnote or the description of a picture follows its paragraph, so that it interrupts no
    // sentence.
    blocks.addAll(floating);
    floating.clear();
    blocks.addAll(links.take());
  }
}
