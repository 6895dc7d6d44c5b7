package io.signalbox.knowledge.text;

import java.util.List;
import java.util.stream.Collectors;

/** One element of a document in reading order. Every reader turns its format into these. */
public sealed interface DocumentBlock {
  /** Starts a section. An empty text only ends the sections of this level and below. */
  record Heading(int level, String text) implements DocumentBlock {}

  /** Running text, a list or code. */
  record Paragraph(String text) implements DocumentBlock {}

  /** A table. It may contain title rows, empty rows and further tables below the first. */
  record Table(List<TableRow> rows) implements DocumentBlock {
    public Table {
      rows = List.copyOf(rows);
    }
  }

  /** Starts the next page, slide or sheet. */
  record PageStart() implements DocumentBlock {}

  /** Returns whether the blocks have no text. */
  static boolean isBlank(List<DocumentBlock> blocks) {
    return blocks.stream()
        .allMatch(
            block ->
                block instanceof Table table
                    ? table.rows().stream().allMatch(row -> row.filled() == 0)
                    : flatten(List.of(block)).isEmpty());
  }

  /** Returns the text of the blocks on one line, as a table cell or a footnote needs it. */
  static String flatten(List<DocumentBlock> blocks) {
    return InlineMarkup.oneLine(
        blocks.stream()
            .map(
                block ->
                    switch (block) {
                      case Heading it -> it.text();
                      case Paragraph it -> it.text();
                      case Table it ->
                          it.rows().stream()
                              .map(row -> String.join(", ", row.cells()))
                              .collect(Collectors.joining("; ", "[", "]"));
                      case PageStart _ -> "";
                    })
            .collect(Collectors.joining(" ")));
  }
}
