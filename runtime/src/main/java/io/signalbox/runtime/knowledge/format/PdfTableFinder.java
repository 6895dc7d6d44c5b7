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
          || prose) {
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
        previous = column;
      }
      rows.add(row);
    }
    joinDisplacedHeaders(rows, columns);
    return TableAssembler.table(rows, Set.of());
  }

  /** Narrow cells and full rows come first, so that a cell across columns does not unite them. */
  private static List<PdfColumn> findColumns(List<PdfBand> bands) {
    List<PdfColumn> columns = new ArrayList<>();
    bands.stream()
        .filter(it -> it.cells().size() > 1)
        .sorted(Comparator.comparingInt(it -> -it.cells().size()))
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
    columns.sort(Comparator.comparingDouble(it -> it.left));
    return columns;
  }

  /** A header that is aligned left need not overlap its figures, which are aligned right. */
  private static void joinDisplacedHeaders(List<List<String>> rows, List<PdfColumn> columns) {
    List<String> header = rows.getFirst();
    for (int i = 0; i < columns.size(); i++) {
      int column = i;
      if (header.get(i).isEmpty()
          || rows.stream().skip(1).anyMatch(it -> !it.get(column).isEmpty())) {
        continue;
      }
      IntStream.of(i + 1, i - 1)
          .filter(it -> it > 0 && it < columns.size() && header.get(it).isEmpty())
          .filter(it -> rows.stream().anyMatch(row -> !row.get(it).isEmpty()))
          .findFirst()
          .ifPresent(it -> header.set(it, header.set(column, "")));
    }
  }
}
