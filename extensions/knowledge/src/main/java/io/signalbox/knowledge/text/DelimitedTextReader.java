package io.signalbox.knowledge.text;

import io.signalbox.knowledge.text.DocumentBlock.Table;
import io.signalbox.protocol.support.concurrent.YieldPoint;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Reads CSV with any common delimiter. Rows are kept as they are written. */
final class DelimitedTextReader {
  private static final int SAMPLE_LENGTH = 50_000;
  private static final Pattern DECLARATION = Pattern.compile("sep=(.)\\n");

  /**
   * Returns the table if the text is one. Without a name that says so, nearly all rows must have
   * the same number of short cells.
   */
  static Optional<Table> read(String text, boolean named) {
    Matcher declared = DECLARATION.matcher(text);
    if (declared.lookingAt()) {
      return Optional.of(
          new Table(parse(text.substring(declared.end()), declared.group(1).charAt(0))));
    }
    String sample = InlineMarkup.clip(text, SAMPLE_LENGTH);
    char best = 0;
    double bestShare = named ? 0.3 : 0.85;
    for (char delimiter : new char[] {'\t', ';', '|', ','}) {
      List<TableRow> rows =
          parse(sample, delimiter).stream().filter(it -> it.filled() > 0).toList();
      long regular =
          rows.stream()
              .filter(it -> it.cells().size() > 1 && (named || !isProse(it, delimiter)))
              .collect(Collectors.groupingBy(it -> it.cells().size(), Collectors.counting()))
              .values()
              .stream()
              .reduce(0L, Math::max);
      double share = regular / (rows.size() + 0.0);
      if (share > bestShare && (named || regular >= 4)) {
        best = delimiter;
        bestShare = share + 0.05;
      }
    }
    return best == 0 && !named
        ? Optional.empty()
        : Optional.of(new Table(parse(text, best == 0 ? ',' : best)));
  }

  private static boolean isProse(TableRow row, char delimiter) {
    return row.filled() < 2 || (delimiter != '|' && row.cells().get(1).startsWith(" "));
  }

  private static List<TableRow> parse(String text, char delimiter) {
    List<TableRow> rows = new ArrayList<>();
    List<String> cells = new ArrayList<>();
    int rowStart = 0;
    int position = 0;
    while (position <= text.length()) {
      YieldPoint.pass();
      int closing =
          text.startsWith("\"", position) ? findClosingQuote(text, position, delimiter) : -1;
      int end = Math.max(position, closing);
      while (end < text.length() && text.charAt(end) != delimiter && text.charAt(end) != '\n') {
        end++;
      }
      cells.add(
          closing < 0
              ? text.substring(position, end)
              : text.substring(position + 1, closing).replace("\"\"", "\""));
      if (end == text.length() || text.charAt(end) == '\n') {
        if (rows.size() == TextDocumentReader.MAX_LINES) {
          throw PassageSplitter.tooLarge();
        }
        rows.add(new TableRow(cells, text.substring(rowStart, end), false));
        cells.clear();
        rowStart = end + 1;
      }
      position = end + 1;
    }
    return rows;
  }

  /** Returns -1 if the opening quote is only a character of the cell. */
  private static int findClosingQuote(String text, int opening, char delimiter) {
    int quote = text.indexOf('"', opening + 1);
    while (quote >= 0 && text.startsWith("\"\"", quote)) {
      quote = text.indexOf('"', quote + 2);
    }
    boolean endsCell =
        quote + 1 == text.length()
            || text.charAt(quote + 1) == delimiter
            || text.charAt(quote + 1) == '\n';
    return endsCell ? quote : -1;
  }
}
