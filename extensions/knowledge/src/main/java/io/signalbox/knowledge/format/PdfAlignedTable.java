package io.signalbox.knowledge.format;

import io.signalbox.knowledge.format.PdfBand.PdfCell;
import io.signalbox.knowledge.text.DocumentBlock.Table;
import io.signalbox.knowledge.text.InlineMarkup;
import io.signalbox.knowledge.text.TableAssembler;
import io.signalbox.knowledge.text.TableRow;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * A table whose columns are inferred from the alignment of its cells. Each band gives one row.
 *
 * @param fit how well the cells fit the columns
 */
record PdfAlignedTable(Table table, ColumnFit fit) {
  private static final int MAX_HEADER_LINES = 4;
  private static final int MAX_DIVIDED_LENGTH = 50;
  private static final int NEAR_ROWS = 8;

  /** The evidence for a table's columns, from the strongest to the weakest. */
  enum ColumnFit {
    CLEAR,
    /** A name in the header may also belong to the columns beside its own. */
    AMBIGUOUS_HEADER,
    /** Some cells of one row fall into the same column. */
    SHARED_COLUMNS,
    /** The texts stand side by side, but form no columns. */
    NONE
  }

  private static final class PdfColumn {
    float left;
    float right;

    PdfColumn(PdfCell cell) {
      left = cell.left();
      right = cell.right();
    }

    float overlap(PdfCell cell) {
      return Math.min(right, cell.right()) - Math.max(left, cell.left());
    }
  }

  static PdfAlignedTable of(List<PdfBand> drawn, PdfLineJoiner joiner) {
    List<PdfColumn> rough =
        drawn.stream().anyMatch(PdfBand::hasData)
                || drawn.stream().filter(it -> it.cells().size() > 2).count() > 2
            ? findColumns(drawn)
            : List.of();
    List<PdfBand> bands =
        drawn.stream()
            .map(
                it ->
                    it.cells().size() < 2
                        ? it
                        : new PdfBand(
                            it.cells().stream()
                                .flatMap(cell -> divide(cell, rough).stream())
                                .toList()))
            .toList();
    List<PdfColumn> columns = findColumns(bands);
    List<List<String>> rows = new ArrayList<>();
    int crowdedRows = 0;
    for (PdfBand band : bands) {
      List<String> row = place(band, columns, joiner, rows.isEmpty());
      crowdedRows += TableRow.of(row, false).filled() < band.cells().size() ? 1 : 0;
      rows.add(row);
    }
    int firstData =
        IntStream.range(1, Math.min(rows.size(), MAX_HEADER_LINES + 1))
            .filter(it -> TableRow.of(rows.get(it), false).hasFigures())
            .findFirst()
            .orElse(1);
    List<List<String>> header = rows.subList(0, firstData);
    List<List<String>> body = rows.subList(firstData, rows.size());
    joinDisplacedHeaders(header, body);
    if (bands.get(firstData - 1).cells().size() > bands.getFirst().cells().size()) {
      joinDisplacedHeaders(header.subList(firstData - 1, firstData), body);
    }
    for (int i = 0; i < firstData - 1; i++) {
      repeatGroupNames(header.get(i), bands.get(i), columns, joiner);
      shareGroupNames(header.get(i), rows.subList(i + 1, rows.size()));
    }
    ColumnFit fit;
    if (4 * crowdedRows > rows.size() || isRagged(bands)) {
      fit = ColumnFit.NONE;
    } else if (crowdedRows > 0) {
      fit = ColumnFit.SHARED_COLUMNS;
    } else {
      fit = isAmbiguous(header) ? ColumnFit.AMBIGUOUS_HEADER : ColumnFit.CLEAR;
    }
    return new PdfAlignedTable(TableAssembler.table(rows, Set.of()), fit);
  }

  /** Divides a line at the wide gaps that lie between the columns of other rows. */
  private static List<PdfCell> divide(PdfCell cell, List<PdfColumn> columns) {
    List<PdfFragment> parts = cell.lines().getFirst().parts();
    if (cell.lines().size() > 1
        || parts.isEmpty()
        || cell.lines().getFirst().text().length() > MAX_DIVIDED_LENGTH) {
      return List.of(cell);
    }
    List<PdfCell> cells = new ArrayList<>();
    int start = 0;
    for (int i = 1; i < parts.size(); i++) {
      PdfCell before = new PdfCell(parts.subList(i - 1, i));
      PdfCell after = new PdfCell(parts.subList(i, i + 1));
      if (columns.stream().anyMatch(it -> it.overlap(before) > 0 && it.overlap(after) <= 0)
          && columns.stream().anyMatch(it -> it.overlap(after) > 0 && it.overlap(before) <= 0)) {
        cells.add(new PdfCell(List.of(PdfFragment.lineOf(parts.subList(start, i)))));
        start = i;
      }
    }
    cells.add(
        start == 0
            ? cell
            : new PdfCell(List.of(PdfFragment.lineOf(parts.subList(start, parts.size())))));
    return cells;
  }

  private static List<String> place(
      PdfBand band, List<PdfColumn> columns, PdfLineJoiner joiner, boolean first) {
    List<String> row = new ArrayList<>(Collections.nCopies(columns.size(), ""));
    int column = 0;
    for (PdfCell cell : band.cells()) {
      while (column < columns.size() - 1 && columns.get(column).right <= cell.left()) {
        column++;
      }
      // A cell that reaches into the previous cell's column belongs to the next one.
      if (!row.get(column).isEmpty()
          && column + 1 < columns.size()
          && columns.get(column + 1).overlap(cell) > 0) {
        column++;
      }
      row.set(column, InlineMarkup.oneLine(row.get(column) + " " + joiner.join(cell.lines())));
      if (!first && band.cells().size() > 2) {
        moveFigure(row, column, cell, columns);
      }
    }
    return row;
  }

  /** A text that fills its cell can come so close to the next cell's figure that they join. */
  private static void moveFigure(
      List<String> row, int column, PdfCell cell, List<PdfColumn> columns) {
    String text = row.get(column);
    int space = text.lastIndexOf(' ');
    if (space < 0 || !TableRow.of(List.of(text.substring(space)), false).hasFigures()) {
      return;
    }
    IntStream.range(column + 1, columns.size())
        .filter(
            it -> columns.get(it).left < cell.right() && cell.right() < columns.get(it).right + 2)
        .findFirst()
        .ifPresent(
            it -> {
              row.set(column, text.substring(0, space));
              row.set(it, text.substring(space + 1));
            });
  }

  /** Narrow cells and full rows come first, so that a cell across columns does not unite them. */
  private static List<PdfColumn> findColumns(List<PdfBand> bands) {
    List<PdfColumn> columns = new ArrayList<>();
    bands.stream()
        .filter(it -> it.cells().size() > 1)
        .sorted(
            Comparator.<PdfBand>comparingInt(it -> -it.cells().size())
                .thenComparing(it -> !it.hasData()))
        .flatMap(it -> it.cells().stream())
        .forEach(
            cell -> {
              List<PdfColumn> touched =
                  columns.stream().filter(it -> it.overlap(cell) > 0).toList();
              if (touched.isEmpty()) {
                columns.add(new PdfColumn(cell));
              } else if (touched.size() == 1) {
                touched.getFirst().left = Math.min(touched.getFirst().left, cell.left());
                touched.getFirst().right = Math.max(touched.getFirst().right, cell.right());
              }
            });
    // The last rows of a ruled table can have one cell each.
    if (columns.isEmpty()) {
      columns.add(new PdfColumn(bands.getFirst().cells().getFirst()));
    }
    columns.sort(Comparator.comparingDouble(it -> it.left));
    return columns;
  }

  /** A header that is aligned left need not overlap its figures, which are aligned right. */
  private static void joinDisplacedHeaders(List<List<String>> header, List<List<String>> body) {
    int width = header.getFirst().size();
    for (int i = 0; i < width; i++) {
      int column = i;
      if (header.getFirst().get(i).isEmpty() || !isEmpty(body, i)) {
        continue;
      }
      IntStream.of(i + 1, i - 1)
          .filter(it -> it > 0 && it < width && isEmpty(header, it) && !isEmpty(body, it))
          .findFirst()
          .ifPresent(it -> header.forEach(row -> row.set(it, row.set(column, ""))));
    }
  }

  /** A name above several columns belongs to each of them. */
  private static void repeatGroupNames(
      List<String> row, PdfBand band, List<PdfColumn> columns, PdfLineJoiner joiner) {
    for (PdfCell cell : band.cells().size() > 1 ? band.cells() : List.<PdfCell>of()) {
      IntStream.range(0, row.size())
          .filter(i -> row.get(i).isEmpty() && columns.get(i).overlap(cell) > 0)
          .forEach(i -> row.set(i, InlineMarkup.oneLine(joiner.join(cell.lines()))));
    }
  }

  /** A name above the gap between two columns belongs to both. */
  private static void shareGroupNames(List<String> row, List<List<String>> below) {
    for (int i = 1; i < row.size() - 1; i++) {
      if (!row.get(i).isEmpty()
          && row.get(i - 1).isEmpty()
          && row.get(i + 1).isEmpty()
          && isEmpty(below, i)) {
        row.set(i - 1, row.get(i));
        row.set(i + 1, row.set(i, ""));
      }
    }
  }

  /** Returns whether a column has a name only in the last row, beside one that has two names. */
  private static boolean isAmbiguous(List<List<String>> header) {
    List<String> names = header.getLast();
    return header.subList(0, header.size() - 1).stream()
        .anyMatch(
            groups ->
                IntStream.range(1, names.size())
                    .filter(i -> groups.get(i).isEmpty() && !names.get(i).isEmpty())
                    .anyMatch(
                        i ->
                            (i > 1 && !groups.get(i - 1).isEmpty())
                                || (i + 1 < names.size() && !groups.get(i + 1).isEmpty())));
  }

  /** Returns whether the rows differ in their numbers of cells, and most are aligned with none. */
  private static boolean isRagged(List<PdfBand> bands) {
    List<PdfBand> rows = bands.stream().filter(it -> it.cells().size() > 1).toList();
    int aligned = 0;
    int cells = 0;
    for (int i = 0; i < rows.size(); i++) {
      PdfBand row = rows.get(i);
      List<PdfBand> near =
          rows.subList(Math.max(0, i - NEAR_ROWS), Math.min(rows.size(), i + NEAR_ROWS));
      for (PdfCell cell : row.cells().subList(1, row.cells().size())) {
        cells++;
        aligned += near.stream().anyMatch(it -> !it.equals(row) && it.isAlignedWith(cell)) ? 1 : 0;
      }
    }
    return 2 * aligned < cells
        && bands.stream().map(it -> it.cells().size()).distinct().count() > 1;
  }

  private static boolean isEmpty(List<List<String>> rows, int column) {
    return rows.stream().allMatch(it -> it.get(column).isEmpty());
  }
}
