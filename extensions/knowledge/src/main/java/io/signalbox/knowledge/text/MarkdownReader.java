package io.signalbox.knowledge.text;

import io.signalbox.knowledge.text.DocumentBlock.Heading;
import io.signalbox.knowledge.text.DocumentBlock.Paragraph;
import io.signalbox.knowledge.text.DocumentBlock.Table;
import io.signalbox.protocol.support.concurrent.YieldPoint;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds the headings and tables of Markdown, reStructuredText, AsciiDoc, Org and plain text. All
 * other text is kept as it is written.
 */
public final class MarkdownReader {
  private static final Pattern UNDERLINE = Pattern.compile(" {0,3}(?:={3,}+|-{3,}+)\\s*+");
  private static final Pattern RST_UNDERLINE = Pattern.compile("([=\\-~^\"#*+`'])\\1{2,}+\\s*+");
  private static final Pattern RULE = Pattern.compile("[\\s|+:=-]++");
  private static final Pattern COLUMN_RULE =
      Pattern.compile("\\s*+[=-]{2,}+(?: ++[=-]{2,}+)++\\s*+");
  private static final Pattern FENCE = Pattern.compile("\\s*+(`{3,}+(?=[^`]*+$)|~{3,}+).*");
  private static final Pattern HTML_ROW = Pattern.compile("(?is)<tr[\\s>].*?(?=<tr[\\s>]|$)");
  private static final Pattern HTML_CELL = Pattern.compile("(?i)<t[dh](?:\\s[^<>]*+)?>");
  private static final Pattern COLUMN_SPAN = Pattern.compile("(?i)colspan *= *[\"']?(\\d{1,4})");
  private static final Pattern ROW_SPAN = Pattern.compile("(?i)rowspan *= *[\"']?(\\d{1,4})");

  private final List<DocumentBlock> blocks = new ArrayList<>();
  private final StringBuilder paragraph = new StringBuilder();
  private final List<Character> underlines = new ArrayList<>();
  private final List<String> lines;
  private final TextDialect dialect;

  /** A markup language, with the pattern of its headings. */
  public enum TextDialect {
    MARKDOWN("Markdown", " {0,3}(#{1,6})[ \\t](.*)"),
    ASCIIDOC("AsciiDoc", "(={1,6}) (.*)"),
    ORG("Org", "(\\*{1,6}) (.*)"),
    RST("reStructuredText", "(?!)"),
    PLAIN("Text", "(?!)");

    final String title;
    private final Pattern heading;

    TextDialect(String title, String heading) {
      this.title = title;
      this.heading = Pattern.compile(heading);
    }
  }

  private MarkdownReader(String text, TextDialect dialect) {
    this.lines = text.lines().limit(TextDocumentReader.MAX_LINES + 1L).toList();
    this.dialect = dialect;
    if (lines.size() > TextDocumentReader.MAX_LINES) {
      throw PassageSplitter.tooLarge();
    }
  }

  public static List<DocumentBlock> read(String text, TextDialect dialect) {
    MarkdownReader reader = new MarkdownReader(text, dialect);
    int next = 0;
    while (next < reader.lines.size()) {
      YieldPoint.pass();
      next = reader.readBlock(next);
    }
    reader.endParagraph();
    return reader.blocks;
  }

  /** Reads what begins at a line, and returns the number of the line after it. */
  private int readBlock(int at) {
    String line = lines.get(at);
    Matcher heading = dialect.heading.matcher(line);
    Matcher fence = FENCE.matcher(line);
    boolean markdown = dialect == TextDialect.MARKDOWN;
    if (line.isBlank()) {
      endParagraph();
    } else if (markdown && fence.matches()) {
      String marker = fence.group(1);
      return keep(at, find(at + 1, it -> it.stripLeading().startsWith(marker)));
    } else if ((markdown && at == 0 && line.equals("---"))
        || (dialect == TextDialect.ASCIIDOC && line.equals("----"))) {
      int end = find(at + 1, line::equals);
      return keep(at, end == lines.size() ? at : end);
    } else if (markdown && line.stripLeading().startsWith("<!--")) {
      return keep(at, find(at, it -> it.contains("-->")));
    } else if (markdown && line.stripLeading().regionMatches(true, 0, "<table", 0, 6)) {
      return readHtmlTable(at);
    } else if (heading.matches()) {
      add(new Heading(heading.group(1).length(), heading.group(2).replaceFirst(" #++ *+$", "")));
    } else if (startsTable(at)) {
      return readTable(at);
    } else if (paragraph.isEmpty() && isUnderlined(at)) {
      add(new Heading(level(line(at + 1).strip().charAt(0)), line));
      return at + 2;
    } else if (paragraph.isEmpty()
        && line.equals(line(at + 2))
        && !markdown
        && isUnderlined(at + 1)) {
      add(new Heading(0, line(at + 1)));
      return at + 3;
    } else {
      paragraph.append(line).append('\n');
    }
    return at + 1;
  }

  private String line(int at) {
    return at < lines.size() ? lines.get(at) : "";
  }

  /** Returns the first line from {@code start} that matches, or the number of lines. */
  private int find(int start, Predicate<String> condition) {
    int at = start;
    while (at < lines.size() && !condition.test(lines.get(at))) {
      at++;
    }
    return at;
  }

  private int keep(int first, int last) {
    lines
        .subList(first, Math.min(lines.size(), last + 1))
        .forEach(it -> paragraph.append(it).append('\n'));
    return last + 1;
  }

  private boolean isUnderlined(int at) {
    return line(at).length() < 200
        && line(at).codePoints().anyMatch(Character::isLetterOrDigit)
        && (dialect == TextDialect.RST ? RST_UNDERLINE : UNDERLINE).matcher(line(at + 1)).matches();
  }

  /** In reStructuredText, the order in which the underlines first appear gives their levels. */
  private int level(char underline) {
    if (dialect != TextDialect.RST) {
      return underline == '=' ? 1 : 2;
    }
    if (!underlines.contains(underline)) {
      underlines.add(underline);
    }
    return underlines.indexOf(underline) + 1;
  }

  private boolean startsTable(int at) {
    String line = line(at).strip();
    String next = line(at + 1).strip();
    return (line.contains("|") && next.contains("|") && RULE.matcher(next).matches())
        || ((line.startsWith("|") || line.startsWith("+-")) && next.startsWith("|"))
        || COLUMN_RULE.matcher(next).matches()
        || (COLUMN_RULE.matcher(line).matches() && COLUMN_RULE.matcher(line(at + 2)).matches());
  }

  private int readTable(int start) {
    boolean piped = (line(start) + line(start + 1)).contains("|");
    int end =
        find(
            start + 1,
            it -> it.isBlank() || (piped && !it.contains("|") && !RULE.matcher(it).matches()));
    List<TableRow> rows = new ArrayList<>();
    for (String line : lines.subList(start, end)) {
      if (RULE.matcher(line).matches()
          && (line.contains("-") || line.contains("="))
          && !(rows.size() > 1 && line.matches("[\\s|-]*+") && !line.contains("--"))) {
        continue;
      }
      // Padding that only aligns the columns would fill the passage.
      String compact = piped ? line.strip().replaceAll("  +", " ") : line;
      String inner = compact.strip().replaceAll("^\\||\\|$", "");
      rows.add(
          new TableRow(
              Stream.of(inner.split(piped ? "(?<!\\\\)\\|" : "\\s{2,}", -1))
                  .map(String::strip)
                  .toList(),
              compact,
              rows.isEmpty()));
    }
    add(new Table(rows));
    return end;
  }

  private int readHtmlTable(int start) {
    int last = find(start, it -> it.toLowerCase(Locale.ROOT).contains("</table>"));
    String source = String.join("\n", lines.subList(start, Math.min(lines.size(), last + 1)));
    Matcher row = HTML_ROW.matcher(source);
    if (last == lines.size() || !row.find()) {
      return keep(start, last);
    }
    paragraph.append(withoutTags(source.substring(0, row.start())));
    TableAssembler table = new TableAssembler();
    do {
      String[] parts = HTML_CELL.splitWithDelimiters(row.group(), -1);
      table.startRow(false);
      if (!withoutTags(parts[0]).isEmpty()) {
        table.addCell(List.of(new Paragraph(withoutTags(parts[0]))), 1, 1);
      }
      for (int i = 1; i + 1 < parts.length; i += 2) {
        table.addCell(
            List.of(new Paragraph(withoutTags(parts[i + 1]))),
            span(COLUMN_SPAN, parts[i]),
            span(ROW_SPAN, parts[i]));
      }
    } while (row.find());
    table.build().forEach(this::add);
    return last + 1;
  }

  private static int span(Pattern attribute, String tag) {
    Matcher span = attribute.matcher(tag);
    return span.find() ? Integer.parseInt(span.group(1)) : 1;
  }

  /** Removes the tags of the table's structure, and keeps those within cells. */
  private static String withoutTags(String html) {
    return InlineMarkup.oneLine(
        html.replaceAll(
            "(?i)</?(?:t[dhr]|table|tbody|thead|tfoot|caption|col|colgroup|p|br)\\b[^<>]*+>", " "));
  }

  private void add(DocumentBlock block) {
    endParagraph();
    blocks.add(block);
  }

  private void endParagraph() {
    if (!paragraph.isEmpty()) {
      blocks.add(new Paragraph(paragraph.toString()));
      paragraph.setLength(0);
    }
  }
}
