package io.signalbox.knowledge.format;

import io.signalbox.knowledge.format.PdfBand.PdfCell;
import io.signalbox.knowledge.format.PdfGrid.GridCell;
import io.signalbox.knowledge.text.InlineMarkup;
import io.signalbox.knowledge.text.TableRow;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A table whose cells are given by drawn lines.
 *
 * @param rows the cells that have text, by the row in which they begin
 */
record PdfRuledTable(PdfGrid grid, List<List<RuledCell>> rows) {
  private static final int MAX_CELL_LENGTH = 1_000;
  private static final int MAX_REPEATED_LENGTH = 200;
  private static final int MAX_HEADER_ROWS = 3;

  /** The text of a cell in the order in which it is drawn. */
  record RuledCell(GridCell place, List<PdfFragment> fragments) {
    /** Justified text has wide gaps, which divide a line into fragments. */
    List<PdfFragment> lines() {
      List<PdfFragment> lines = new ArrayList<>();
      int start = 0;
      for (int i = 1; i <= fragments.size(); i++) {
        if (i == fragments.size() || !fragments.get(start).sharesLine(fragments.get(i))) {
          List<PdfCell> words =
              fragments.subList(start, i).stream().map(it -> new PdfCell(List.of(it))).toList();
          lines.addAll(new PdfBand(words).asLines());
          start = i;
        }
      }
      // A line that was added later can be drawn after the lines below it.
      if (!hasGap() && lines.stream().map(PdfFragment::angle).distinct().count() == 1) {
        lines.sort(Comparator.comparingDouble(PdfFragment::y));
      }
      return lines;
    }

    int length() {
      return fragments.stream().mapToInt(it -> it.text().length()).sum();
    }

    /** A gap in a cell across columns shows that only the line between them is missing. */
    boolean hasSeveralValues() {
      return figures() > 1 || (place.columns() > 1 && hasGap());
    }

    /** The lines of one text can be drawn between two texts that stand side by side. */
    boolean hasGap() {
      List<PdfFragment> sorted =
          fragments.stream().sorted(Comparator.comparingDouble(PdfFragment::y)).toList();
      return IntStream.range(1, sorted.size())
          .anyMatch(i -> sorted.get(i - 1).sharesLine(sorted.get(i)));
    }

    long figures() {
      return fragments.stream()
          .filter(it -> TableRow.of(List.of(it.text()), false).hasFigures())
          .count();
    }
  }

  /** Takes the glyphs of each cell by the cell's index in the grid. */
  static PdfRuledTable of(PdfGrid grid, Map<Integer, List<PdfFragment>> glyphs, int angle) {
    Map<Integer, List<RuledCell>> rows =
        new TreeMap<>(glyphs)
            .entrySet().stream()
                .map(
                    it ->
                        new RuledCell(
                            grid.cells().get(it.getKey()), PdfFragment.join(it.getValue())))
                .filter(it -> !it.fragments().isEmpty())
                .flatMap(it -> divide(it, grid, angle))
                .collect(
                    Collectors.groupingBy(
                        it -> it.place().row(), TreeMap::new, Collectors.toList()));
    return new PdfRuledTable(grid, List.copyOf(rows.values()));
  }

  /** If texts side by side keep to the columns, only the line between them is missing. */
  private static Stream<RuledCell> divide(RuledCell cell, PdfGrid grid, int angle) {
    GridCell place = cell.place();
    if (place.columns() == 1 || place.rows() > 1 || !cell.hasSeveralValues()) {
      return Stream.of(cell);
    }
    Map<Integer, List<PdfFragment>> columns = new TreeMap<>();
    for (PdfFragment text : cell.fragments()) {
      int column = grid.columnAt(text.left() + 1);
      if (text.angle() != angle
          || column != grid.columnAt(text.right() - 1)
          || column < place.column()
          || column >= place.column() + place.columns()) {
        return Stream.of(cell);
      }
      columns.computeIfAbsent(column, _ -> new ArrayList<>()).add(text);
    }
    List<RuledCell> cells =
        columns.entrySet().stream()
            .map(it -> new RuledCell(new GridCell(place.row(), it.getKey(), 1, 1), it.getValue()))
            .toList();
    return mayBeSeveralRows(cells) || cells.stream().anyMatch(RuledCell::hasGap)
        ? Stream.of(cell)
        : cells.stream();
  }

  /**
   * Returns the table with a line above its grid as the first row, if each text of that line stands
   * above one repetition of the same column names, as years do above "Amount" and "Share".
   */
  Optional<PdfRuledTable> withGroupNames(List<PdfFragment> line) {
    List<RuledCell> header = rows.getFirst();
    List<String> names =
        header.stream()
            .map(it -> it.fragments().stream().map(PdfFragment::text).collect(Collectors.joining()))
            .toList();
    int width = names.size() - 1 - names.subList(0, names.size() - 1).lastIndexOf(names.getLast());
    int start = names.size() - width * line.size();
    if (line.size() < 2
        || start < 0
        || !names
            .subList(start, names.size() - width)
            .equals(names.subList(start + width, names.size()))) {
      return Optional.empty();
    }
    List<RuledCell> groups = new ArrayList<>();
    for (PdfFragment name :
        line.stream().sorted(Comparator.comparingDouble(PdfFragment::left)).toList()) {
      int from = header.get(start).place().column();
      start += width;
      int to = header.get(start - 1).place().column() + 1;
      int middle = grid.columnAt((name.left() + name.right()) / 2);
      if (middle < from || middle >= to) {
        return Optional.empty();
      }
      groups.add(new RuledCell(new GridCell(-1, from, 1, to - from), List.of(name)));
    }
    return Optional.of(
        new PdfRuledTable(grid, Stream.concat(Stream.of(groups), rows.stream()).toList()));
  }

  /**
   * Returns whether the lines divide the text into the cells of a table. A chart has mostly empty
   * cells, a form has boxes that share no columns, and a page layout has long texts. If a cell has
   * several figures, or a few rows are tall in every column, some rows or columns have no line
   * between them.
   */
  boolean isTable() {
    List<RuledCell> cells = rows.stream().flatMap(List::stream).toList();
    long fullRows = rows.stream().filter(it -> it.size() > 1).count();
    int widest = rows.stream().mapToInt(List::size).max().orElse(0);
    // Subheadings and empty rows can outnumber the rows of a table.
    boolean dense =
        (2 * fullRows > rows.size() && 2 * cells.size() > grid.cells().size())
            || rows.stream()
                    .filter(it -> it.size() > 2 && 4 * it.size() >= 3 * grid.width())
                    .count()
                > 3;
    return fullRows >= 2
        && dense
        && 4 * widest >= 3 * grid.width()
        && cells.stream()
            .allMatch(
                it -> it.length() <= MAX_CELL_LENGTH && (!it.hasSeveralValues() || isTitle(it)))
        && (fullRows > 3 || rows.stream().noneMatch(PdfRuledTable::mayBeSeveralRows));
  }

  /** A title across all columns can have a gap, but fewer parts than a row has. */
  private boolean isTitle(RuledCell cell) {
    return cell.place().columns() == grid.width()
        && 2 * cell.fragments().size() < grid.width()
        && cell.figures() == 0;
  }

  private static boolean mayBeSeveralRows(List<RuledCell> row) {
    return row.size() > 1 && row.stream().allMatch(it -> it.lines().size() > 1);
  }

  /** Returns whether a fragment stands above the table and within its width. */
  Predicate<PdfFragment> above() {
    List<PdfCell> cells = bands().stream().flatMap(it -> it.cells().stream()).toList();
    PdfFragment first = cells.getFirst().lines().getFirst();
    float left = cells.stream().map(PdfCell::left).reduce(first.left(), Math::min);
    float right = cells.stream().map(PdfCell::right).reduce(first.right(), Math::max);
    return it ->
        it.angle() == first.angle() && it.y() < first.y() && it.left() < right && it.right() > left;
  }

  /** Returns the number of rows of a header in which a name stands above several others. */
  int headerRows() {
    List<GridCell> first = rows.getFirst().stream().map(RuledCell::place).toList();
    int height = first.stream().mapToInt(GridCell::rows).max().orElse(1);
    return height <= MAX_HEADER_ROWS
            && height < rows.size()
            && first.stream().anyMatch(it -> it.columns() > 1 && it.rows() < height)
        ? height
        : 1;
  }

  /**
   * A merged cell is repeated in each of its rows. It is also repeated in each column, unless it is
   * a figure or the label of a row.
   */
  List<List<String>> texts(PdfLineJoiner joiner) {
    List<List<String>> texts = new ArrayList<>();
    rows.forEach(_ -> texts.add(new ArrayList<>(Collections.nCopies(grid.width(), ""))));
    int header = headerRows();
    for (int row = 0; row < rows.size(); row++) {
      for (RuledCell cell : rows.get(row)) {
        GridCell place = cell.place();
        String text = InlineMarkup.oneLine(joiner.join(cell.lines()));
        texts.get(row).set(place.column(), text);
        int columns =
            (row < header || (place.column() > 0 && rows.get(row).size() > 1))
                    && cell.figures() == 0
                ? place.columns()
                : 1;
        for (int y = row;
            text.length() <= MAX_REPEATED_LENGTH
                && y < rows.size()
                && rows.get(y).getFirst().place().row() < place.row() + place.rows();
            y++) {
          List<String> covered = texts.get(y);
          IntStream.range(0, columns).forEach(x -> covered.set(place.column() + x, text));
        }
      }
    }
    return texts;
  }

  /** Returns one band for each row. */
  List<PdfBand> bands() {
    return rows.stream()
        .map(row -> new PdfBand(row.stream().map(it -> new PdfCell(it.lines())).toList()))
        .toList();
  }
}
