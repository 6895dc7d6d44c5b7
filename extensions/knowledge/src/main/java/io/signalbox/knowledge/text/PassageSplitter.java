package io.signalbox.knowledge.text;

import io.signalbox.knowledge.text.DocumentBlock.Heading;
import io.signalbox.knowledge.text.DocumentBlock.PageStart;
import io.signalbox.knowledge.text.DocumentBlock.Paragraph;
import io.signalbox.knowledge.text.DocumentBlock.Table;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.support.concurrent.YieldPoint;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Splits a document into passages. A passage never crosses a heading or a page. Text is split at
 * paragraphs or sentences. A table is split between rows, and each part repeats its caption and
 * header. Every word of the document is in a passage or in a passage's heading.
 */
public final class PassageSplitter {
  private static final int MAX_PASSAGE_LENGTH = 1_200;
  private static final int MAX_PASSAGES = 10_000;
  private static final int MAX_HEADING_LENGTH = 200;
  private static final int MAX_CAPTION_LENGTH = 250;
  private static final int MAX_HEADER_LENGTH = 1_500;
  private static final int MAX_ROW_LENGTH = 2_500;
  private static final Pattern NUMBERED_CAPTION = Pattern.compile("\\p{L}+\\.? ?\\d");
  private static final List<String> BREAKS =
      List.of("\n\n", "\n- ", ".\n", ". ", "。", "\n", "，", " ");
  private final List<Passage> passages = new ArrayList<>();
  private final TreeMap<Integer, String> headings = new TreeMap<>();
  private final StringBuilder text = new StringBuilder();

  /** The page of the innermost heading while no passage has that heading, and otherwise 0. */
  private int unusedHeadingPage;

  private String caption = "";
  private int page;

  /**
   * A passage. {@code heading} includes the parent headings, and {@code page} is 1 in a document
   * without pages.
   */
  public record Passage(String heading, int page, String text) {}

  private PassageSplitter() {}

  public static List<Passage> split(List<DocumentBlock> blocks) {
    PassageSplitter splitter = new PassageSplitter();
    for (DocumentBlock block : BoldHeadings.join(blocks)) {
      YieldPoint.pass();
      switch (block) {
        case Heading it -> splitter.startSection(it.level(), InlineMarkup.oneLine(it.text()));
        case Paragraph it -> splitter.addParagraph(it.text());
        case Table it -> TableSections.of(it.rows()).forEach(splitter::addTable);
        case PageStart _ -> splitter.startPage();
      }
    }
    splitter.startSection(Integer.MIN_VALUE, "");
    return List.copyOf(splitter.passages);
  }

  /** Returns the refusal of a document that exceeds the limit of passages. */
  public static RefusalException tooLarge() {
    return RefusalException.invalid(
            "The document has more than "
                + MAX_PASSAGES
                + " passages; split it into smaller documents.")
        .withCode(ErrorCode.LIMIT_EXCEEDED);
  }

  private void startSection(int level, String title) {
    flush(text.length());
    if (unusedHeadingPage > 0 && headings.lastKey() >= level) {
      // A heading without text below it is a statement of its own.
      String statement = headings.pollLastEntry().getValue();
      emit(unusedHeadingPage, statement);
    }
    headings.tailMap(level).clear();
    caption = "";
    if (!title.isEmpty()) {
      headings.put(level, InlineMarkup.clip(title.replace('\0', ' '), MAX_HEADING_LENGTH));
      unusedHeadingPage = Math.max(1, page);
    }
    if (title.length() > MAX_HEADING_LENGTH) {
      addParagraph(title);
    }
  }

  private void startPage() {
    flush(text.length());
    caption = "";
    page++;
  }

  private void addParagraph(String paragraph) {
    if (!paragraph.isBlank()) {
      addText(paragraph.stripTrailing() + "\n\n");
      int limit =
          NUMBERED_CAPTION.matcher(paragraph).lookingAt()
              ? 2 * MAX_CAPTION_LENGTH
              : MAX_CAPTION_LENGTH;
      caption = paragraph.length() <= limit ? paragraph.stripTrailing() + "\n\n" : "";
    }
  }

  private void addText(String chunk) {
    for (int offset = 0; offset < chunk.length(); offset += MAX_PASSAGE_LENGTH) {
      YieldPoint.pass();
      text.append(chunk, offset, Math.min(chunk.length(), offset + MAX_PASSAGE_LENGTH));
      while (text.length() > MAX_PASSAGE_LENGTH) {
        flush(endOfPart(text, 0, MAX_PASSAGE_LENGTH));
      }
    }
  }

  private void addTable(TableSections.TableSection table) {
    String titles = lines(table.titles());
    if (titles.length() > 2 * MAX_CAPTION_LENGTH) {
      addText(titles);
      caption = "";
      titles = "";
    }
    String header = lines(table.header());
    String body = lines(table.rows());
    if (text.length() + titles.length() + header.length() + body.length() < MAX_PASSAGE_LENGTH) {
      text.append(titles).append(header).append(body).append('\n');
    } else {
      if (text.toString().endsWith(caption)) {
        text.setLength(text.length() - caption.length());
      }
      flush(text.length());
      addRows(table, caption + titles, header);
    }
    caption = "";
  }

  private void addRows(TableSections.TableSection table, String titles, String header) {
    boolean wide = header.length() > MAX_HEADER_LENGTH;
    if (wide || table.rows().stream().allMatch(it -> it.line().length() > MAX_ROW_LENGTH)) {
      addText(titles + header);
    }
    String context = titles + header;
    int limit = Math.max(MAX_PASSAGE_LENGTH, context.length() + MAX_PASSAGE_LENGTH / 2);
    // The last few rows, often totals or footnotes, are not given a passage of their own.
    int remaining = lines(table.rows()).length();
    String group = "";
    for (TableRow row : table.rows()) {
      YieldPoint.pass();
      if (wide || row.line().length() > MAX_ROW_LENGTH) {
        addNamedCells(table.header(), row);
        remaining -= row.line().length() + 1;
        continue;
      }
      boolean startsGroup =
          row.filled() == 1
              && !row.cells().getFirst().isBlank()
              && table.header().getLast().cells().size() > 1
              && row.line().length() < MAX_HEADING_LENGTH;
      // A row that names a group must not be the last row of a passage.
      if (text.length() + row.line().length() + (startsGroup ? MAX_HEADING_LENGTH : 0) >= limit
          && remaining > MAX_PASSAGE_LENGTH / 3) {
        flush(text.length());
      }
      if (text.isEmpty()) {
        text.append(context).append(startsGroup ? "" : group);
      }
      text.append(row.line()).append('\n');
      remaining -= row.line().length() + 1;
      group = startsGroup ? row.line() + "\n" : group;
    }
    // Text that follows joins the last rows only if no row has to be divided for it.
    if (text.length() > MAX_PASSAGE_LENGTH / 3 && text.length() < MAX_PASSAGE_LENGTH - 1) {
      text.append('\n');
    } else {
      flush(text.length());
    }
  }

  /** Writes a row that is too long for one passage as lines of column name and value. */
  private void addNamedCells(List<TableRow> header, TableRow row) {
    flush(text.length());
    String key = "";
    for (int i = 0; i < row.cells().size(); i++) {
      int column = i;
      String value = row.cells().get(i);
      if (value.isBlank()) {
        continue;
      }
      String name =
          header.stream()
              .filter(it -> column < it.cells().size())
              .map(it -> it.cells().get(column))
              .distinct()
              .collect(Collectors.joining(" "));
      String label = InlineMarkup.clip(name.strip(), MAX_HEADING_LENGTH) + ": ";
      // Each part of a long value repeats the row's first cell and the column's name.
      for (int from = 0, to = 0; from < value.length(); from = to) {
        to = endOfPart(value, from, MAX_PASSAGE_LENGTH - key.length() - label.length());
        if (text.length() + label.length() + to - from > MAX_PASSAGE_LENGTH) {
          flush(text.length());
          text.append(key);
        }
        text.append(label).append(value, from, to).append('\n');
      }
      key = key.isEmpty() ? InlineMarkup.clip(label + value, MAX_HEADING_LENGTH) + "\n" : key;
    }
    flush(text.length());
  }

  /** Returns where the part of a text that begins at {@code from} should end. */
  private static int endOfPart(CharSequence text, int from, int maxLength) {
    if (text.length() - from <= maxLength) {
      return text.length();
    }
    String part =
        InlineMarkup.clip(text.subSequence(from, from + maxLength + 1).toString(), maxLength);
    return from
        + BREAKS.stream()
            .map(it -> part.lastIndexOf(it) + 1)
            .filter(it -> it > maxLength / 3)
            .findFirst()
            .orElse(part.length());
  }

  private static String lines(List<TableRow> rows) {
    return rows.stream().map(it -> it.line() + "\n").collect(Collectors.joining());
  }

  private void flush(int end) {
    String piece = text.substring(0, end).replace('\0', ' ').strip();
    text.delete(0, end);
    if (!piece.isEmpty()) {
      emit(Math.max(1, page), piece);
    }
  }

  private void emit(int number, String piece) {
    if (passages.size() == MAX_PASSAGES) {
      throw tooLarge();
    }
    // A title is often repeated as the first heading.
    String heading = headings.values().stream().distinct().collect(Collectors.joining(" > "));
    passages.add(new Passage(heading, number, piece));
    unusedHeadingPage = 0;
  }
}
