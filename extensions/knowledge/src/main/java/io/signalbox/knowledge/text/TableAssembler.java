package io.signalbox.knowledge.text;

import io.signalbox.knowledge.text.DocumentBlock.Table;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * Assembles a table from cells that may span rows and columns. A spanning cell is repeated where
 * its rows or columns need it, so that each row can be understood with the header alone.
 */
public final class TableAssembler {
  private static final int MAX_SPAN = 1_000;
  private static final int MAX_REPEATED_LENGTH = 200;
  private static final int MAX_DATA_CELL_LENGTH = 1_500;
  private static final int MAX_CELLS = 5_000_000;
  private final List<List<String>> rows = new ArrayList<>();
  private final Set<Integer> headerRows = new HashSet<>();
  private final Map<Integer, RowSpan> spans = new HashMap<>();
  private final List<DocumentBlock> content = new ArrayList<>();
  private int longestCell;
  private int mostCells;
  private int cellsInRow;
  private int cellCount;

  private record RowSpan(String text, int lastRow) {}

  public void startRow(boolean header) {
    if (header) {
      headerRows.add(rows.size());
    }
    rows.add(new ArrayList<>());
    cellsInRow = 0;
    passSpans();
  }

  /** Adds a cell to the current row. Cells that an earlier cell covers must be left out. */
  public void addCell(List<DocumentBlock> blocks, int columnSpan, int rowSpan) {
    String text = DocumentBlock.flatten(blocks);
    String repeated = text.length() > MAX_REPEATED_LENGTH ? "" : text;
    content.addAll(blocks);
    longestCell = Math.max(longestCell, text.length());
    mostCells = Math.max(mostCells, ++cellsInRow);
    boolean namesColumns = rows.size() <= 3 || headerRows.contains(rows.size() - 1);
    for (int i = 0; i < Math.clamp(columnSpan, 1, MAX_SPAN); i++) {
      spans.put(
          rows.getLast().size(),
          new RowSpan(i == 0 ? repeated : "", rows.size() - 2 + Math.clamp(rowSpan, 1, MAX_SPAN)));
      append(i == 0 ? text : namesColumns ? repeated : "");
    }
    passSpans();
  }

  /** Adds a cell that continues the cell above it. */
  public void continueCell(int columnSpan) {
    for (int i = 0; i < Math.clamp(columnSpan, 1, MAX_SPAN); i++) {
      append(spans.getOrDefault(rows.getLast().size(), new RowSpan("", 0)).text());
    }
  }

  private void passSpans() {
    for (RowSpan span = spans.get(rows.getLast().size());
        span != null && span.lastRow() >= rows.size() - 1;
        span = spans.get(rows.getLast().size())) {
      append(span.text());
    }
  }

  private void append(String cell) {
    if (++cellCount > MAX_CELLS) {
      throw PassageSplitter.tooLarge();
    }
    rows.getLast().add(cell);
  }

  /** Returns the table, or the content of its cells if it only arranges a page. */
  public List<DocumentBlock> build() {
    if (mostCells < 2
        || (rows.size() < 2 && content.size() > mostCells)
        || (headerRows.isEmpty() && longestCell > MAX_DATA_CELL_LENGTH && mostCells < 4)) {
      return content;
    }
    return List.of(table(rows, headerRows));
  }

  /** Returns a table without its empty columns. A title across all columns appears once. */
  public static Table table(List<List<String>> rows, Set<Integer> headerRows) {
    TreeSet<Integer> used = new TreeSet<>();
    for (List<String> row : rows) {
      IntStream.range(0, row.size()).filter(i -> !row.get(i).isBlank()).forEach(used::add);
    }
    List<TableRow> result = new ArrayList<>();
    for (List<String> row : rows) {
      List<String> cells =
          new ArrayList<>(used.headSet(row.size()).stream().map(row::get).toList());
      while (!cells.isEmpty() && cells.getLast().isBlank()) {
        cells.removeLast();
      }
      boolean title =
          result.size() < 3
              && cells.size() > 1
              && new HashSet<>(cells).size() == 1
              && cells.getFirst().codePoints().filter(Character::isLetter).count() > 3;
      result.add(
          TableRow.of(
              title ? cells.subList(0, 1) : cells, !title && headerRows.contains(result.size())));
    }
    return new Table(result);
  }
}
