package io.signalbox.runtime.knowledge.format;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Repairs the order of table cells. Text is nearly always drawn in reading order, but report
 * generators draw the cells of a row in any order, or a table column by column.
 */
final class PdfReadingOrder {
  private static final int MAX_CELL_LENGTH = 30;
  private static final int MIN_SCATTERED_CELLS = 9;

  private record Baseline(int angle, int y) {
    static Baseline of(PdfFragment fragment) {
      return new Baseline(fragment.angle(), Math.round(fragment.y()));
    }
  }

  private PdfReadingOrder() {}

  static List<PdfFragment> repair(List<PdfFragment> drawn) {
    List<PdfFragment> ordered = gatherRows(drawn);
    int start = 0;
    for (int i = 1; i <= ordered.size(); i++) {
      if (i == ordered.size()
          || Math.abs(ordered.get(i).y() - ordered.get(start).y()) > 0.3 * ordered.get(i).size()
          || ordered.get(i).angle() != ordered.get(start).angle()) {
        ordered.subList(start, i).sort(Comparator.comparingDouble(PdfFragment::left));
        start = i;
      }
    }
    return ordered;
  }

  /** Brings short texts on one baseline together, if much of the page is scattered like that. */
  private static List<PdfFragment> gatherRows(List<PdfFragment> drawn) {
    Map<Baseline, List<Integer>> rows =
        IntStream.range(0, drawn.size())
            .boxed()
            .collect(Collectors.groupingBy(i -> Baseline.of(drawn.get(i))));
    rows.values().removeIf(row -> !isScatteredRow(row, drawn));
    int cells = rows.values().stream().mapToInt(List::size).sum();
    if (cells < MIN_SCATTERED_CELLS || 3 * cells < drawn.size()) {
      return new ArrayList<>(drawn);
    }
    List<PdfFragment> ordered = new ArrayList<>();
    for (int i = 0; i < drawn.size(); i++) {
      List<Integer> row = rows.getOrDefault(Baseline.of(drawn.get(i)), List.of(i));
      if (row.getFirst() == i) {
        row.forEach(it -> ordered.add(drawn.get(it)));
      }
    }
    return ordered;
  }

  /** Columns of running text also share baselines, but their lines are long. */
  private static boolean isScatteredRow(List<Integer> row, List<PdfFragment> drawn) {
    long far = IntStream.range(1, row.size()).filter(i -> row.get(i) - row.get(i - 1) > 2).count();
    return row.size() > 2
        && 2 * far >= row.size()
        && row.stream().filter(it -> drawn.get(it).text().length() > MAX_CELL_LENGTH).count() < 2;
  }
}
