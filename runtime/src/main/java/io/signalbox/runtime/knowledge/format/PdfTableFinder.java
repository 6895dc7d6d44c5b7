package io.signalbox.runtime.knowledge.format;

import io.signalbox.runtime.knowledge.text.DocumentBlock.Table;
import io.signalbox.runtime.knowledge.text.InlineMarkup;
import io.signalbox.runtime.knowledge.text.TableAssembler;
import io.signalbox.runtime.knowledge.text.TableRow;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Finds tables by the alignment of their cells, and keeps each cell in its column. */
final class PdfTableFinder {
  private static final int MAX_LONE_ROWS = 3;
  private static final int MIN_ROWS_BEFORE_ANOTHER = 4;
  private static final int MAX_HEADER_LINES = 3;
  private static final Pattern LIST_MARKER =
      Pattern.compile("[-–•o]|\\[\\d+]|\\(?(?:[\\d.]{1,6}|[a-zA-Z]|[ivx]+)[.)]");

  private static final class PdfColumn {
    float left;
    float right;

    PdfColumn(PdfBand.PdfCell cell) {
      left = cell.left();
      right = cell.right();
    }

    float overlap(PdfBand.PdfCell cell) {
      return Math.min(right, cell.right()) - Math.max(left, cell.left());
    }
  }

  private PdfTableFinder() {}

  /** Returns the end of the table that begins at {@code start}, or {@code start} if none does. */
  static int findEnd(List<PdfBand> bands, int start) {
    if (bands.get(start).cells().size() < 2) {
      return start;
    }
    int end = start + 1;
    for (int i = end; i < bands.size() && i - end <= MAX_LONE_ROWS; i++) {
      PdfBand band = bands.get(i);
      PdfFragment first = band.first();
      float step = band.top() - bands.get(i - 1).bottom();
      PdfBand lastRow = bands.get(end - 1);
      // A line that runs across the columns is running text.
      boolean prose =
          band.cells().size() == 1
              && first.text().length() > 50
              && first.left() < lastRow.cells().getFirst().right()
              && first.right() > lastRow.cells().get(1).right();
      if (first.angle() != lastRow.first().angle()
          || step < -4 * first.size()
          || step > (hasData(band) ? 20 : 4.5) * first.size()
          || prose
          || (end - start >= MIN_ROWS_BEFORE_ANOTHER && startsAnother(bands, i, lastRow))) {
        break;
      }
      end = band.cells().size() > 1 ? i + 1 : end;
    }
    List<PdfBand> rows =
        bands.subList(start, end).stream().filter(it -> it.cells().size() > 1).toList();
    boolean list =
        rows.stream()
            .allMatch(
                it -> it.cells().size() == 2 && LIST_MARKER.matcher(it.first().text()).matches());
    return rows.size() < 2 || list ? start : end;
  }

  /** Below rows of figures, words in other columns with figures below them are a new header. */
  private static boolean startsAnother(List<PdfBand> bands, int index, PdfBand lastRow) {
    PdfBand band = bands.get(index);
    int width = lastRow.cells().size();
    return band.cells().size() > 2
        && band.cells().size() != width
        && hasData(lastRow)
        && !hasData(band)
        && 2 * band.cells().stream().filter(it -> isAligned(it, lastRow)).count()
            < band.cells().size()
        && bands.subList(index, Math.min(bands.size(), index + 4)).stream()
            .filter(PdfTableFinder::hasData)
            .limit(1)
            .anyMatch(it -> it.cells().size() != width);
  }

  private static boolean isAligned(PdfBand.PdfCell cell, PdfBand row) {
    return row.cells().stream()
        .anyMatch(
            it ->
                Math.abs(it.left() - cell.left()) < 2
                    || Math.abs(it.right() - cell.right()) < 2
                    || Math.abs(it.left() + it.right() - cell.left() - cell.right()) < 4);
  }

  /** A row of figures belongs to the table above it even after a gap, because it has no header. */
  private static boolean hasData(PdfBand band) {
    return band.cells().size() > 2
        && TableRow.of(band.fragments().map(PdfFragment::text).toList(), false).hasFigures();
  }

  static Table assemble(List<PdfBand> bands, PdfLineJoiner joiner) {
    List<PdfColumn> columns = findColumns(bands);
    List<List<String>> rows = new ArrayList<>();
    for (PdfBand band : bands) {
      List<String> row = new ArrayList<>(Collections.nCopies(columns.size(), ""));
      int previous = 0;
      for (PdfBand.PdfCell cell : band.cells()) {
        int column = previous;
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
        if (!rows.isEmpty() && band.cells().size() > 2) {
          moveFigure(row, column, cell, columns);
        }
        previous = column;
      }
      rows.add(row);
    }
    joinDisplacedHeaders(rows, columns);
    return TableAssembler.table(rows, Set.of());
  }

  /** A text that fills its cell can come so close to the next cell's figure that they join. */
  private static void moveFigure(
      List<String> row, int column, PdfBand.PdfCell cell, List<PdfColumn> columns) {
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
                .thenComparing(it -> !hasData(it)))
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
  private static void joinDisplacedHeaders(List<List<String>> rows, List<PdfColumn> columns) {
    int firstData =
        IntStream.range(1, Math.min(rows.size(), MAX_HEADER_LINES + 1))
            .filter(it -> TableRow.of(rows.get(it), false).hasFigures())
            .findFirst()
            .orElse(1);
    List<List<String>> header = rows.subList(0, firstData);
    List<List<String>> body = rows.subList(firstData, rows.size());
    for (int i = 0; i < columns.size(); i++) {
      int column = i;
      if (rows.getFirst().get(i).isEmpty() || !isEmpty(body, i)) {
        continue;
      }
      IntStream.of(i + 1, i - 1)
          .filter(it -> it > 0 && it < columns.size() && isEmpty(header, it) && !isEmpty(body, it))
          .findFirst()
          .ifPresent(it -> header.forEach(row -> row.set(it, row.set(column, ""))));
    }
  }

  private static boolean isEmpty(List<List<String>> rows, int column) {
    return rows.stream().allMatch(it -> it.get(column).isEmpty());
  }
}
