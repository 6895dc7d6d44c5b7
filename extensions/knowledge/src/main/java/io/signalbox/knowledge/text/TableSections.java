package io.signalbox.knowledge.text;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Finds the titles and header rows of a table. Sheets and reports often put several tables below
 * each other, so a table can have several sections.
 */
public final class TableSections {
  private static final int MAX_HEADER_ROWS = 4;

  /** Rows with the titles and the header rows that explain them. */
  public record TableSection(List<TableRow> titles, List<TableRow> header, List<TableRow> rows) {}

  private TableSections() {}

  /** Returns sections that together contain every row with text, in order. */
  public static List<TableSection> of(List<TableRow> rows) {
    List<TableSection> sections = new ArrayList<>();
    int start = 0;
    while (start < rows.size()) {
      int first = findHeader(rows, start);
      int body = findBody(rows, first);
      int end = findEnd(rows, first, body);
      sections.add(
          new TableSection(
              withText(rows.subList(start, first)),
              withText(rows.subList(first, body)),
              withText(rows.subList(body, end))));
      start = end;
    }
    return sections;
  }

  private static List<TableRow> withText(List<TableRow> rows) {
    return rows.stream().filter(it -> it.filled() > 0).toList();
  }

  /** Passes over titles, which fill far fewer cells than the rows below them. */
  private static int findHeader(List<TableRow> rows, int start) {
    List<TableRow> ahead = rows.subList(start, Math.min(rows.size(), start + 30));
    int widest = ahead.stream().mapToInt(TableRow::filled).max().orElse(0);
    for (int i = 0; i < ahead.size(); i++) {
      TableRow row = ahead.get(i);
      boolean beforeGap = i + 1 < ahead.size() && ahead.get(i + 1).filled() == 0;
      boolean title =
          row.filled() < Math.min(2, widest)
              || (row.filled() * 2 < widest && (beforeGap || row.hasFigures()));
      // Two columns with an empty corner have a header of one cell.
      boolean corner = widest == 2 && row.filled() == 1 && row.cells().getFirst().isBlank();
      if (row.filled() > 0 && (row.header() || corner || !title)) {
        return start + i;
      }
    }
    return start;
  }

  /** The header ends where the marked rows end, or where the figures begin. */
  private static int findBody(List<TableRow> rows, int first) {
    int limit = Math.min(rows.size(), first + MAX_HEADER_ROWS);
    int body = first + 1;
    while (body < limit && rows.get(body).header()) {
      body++;
    }
    for (int i = body; i < limit && isIncomplete(rows.get(i - 1), rows.get(i)); i++) {
      if (rows.get(i).hasFigures() || (rows.get(i).filled() < 2 && hasLabel(rows.get(i)))) {
        break;
      }
      if (rows.subList(i, Math.min(rows.size(), limit + 3)).stream()
          .anyMatch(TableRow::hasFigures)) {
        body = i + 1;
      }
    }
    return body;
  }

  private static boolean hasLabel(TableRow row) {
    return !row.cells().isEmpty() && !row.cells().getFirst().isBlank();
  }

  /**
   * Returns whether a header row leaves columns unnamed or repeats a name, or the next row has no
   * label.
   */
  private static boolean isIncomplete(TableRow header, TableRow next) {
    return !hasLabel(next)
        || header.cells().stream().filter(it -> !it.isBlank()).distinct().count()
            < Math.max(header.filled(), next.filled());
  }

  /** A section ends before the titles and the header of another table. */
  private static int findEnd(List<TableRow> rows, int first, int body) {
    int previous = body - 1;
    boolean gap = false;
    for (int i = body; i < rows.size(); i++) {
      TableRow row = rows.get(i);
      gap |= row.filled() == 0;
      if (row.filled() < 2) {
        continue;
      }
      TableRow above = rows.get(previous);
      boolean figuresFollow = i + 1 < rows.size() && rows.get(i + 1).hasFigures();
      boolean namesColumns =
          !row.hasFigures()
              && previous >= body
              && (gap
                  ? above.hasFigures() || (figuresFollow && row.filled() != above.filled())
                  : above.hasFigures() && resembles(row, rows.subList(first, body)));
      if (namesColumns || (row.header() && !above.header())) {
        return previous + 1;
      }
      previous = i;
      gap = false;
    }
    return rows.size();
  }

  /** Returns whether most cells of the row repeat the header, apart from digits. */
  private static boolean resembles(TableRow row, List<TableRow> header) {
    Set<String> names =
        header.stream()
            .flatMap(it -> it.cells().stream())
            .map(it -> it.replaceAll("\\d", "0"))
            .collect(Collectors.toSet());
    return 2
            * row.cells().stream()
                .filter(it -> !it.isBlank() && names.contains(it.replaceAll("\\d", "0")))
                .count()
        > row.filled();
  }
}
