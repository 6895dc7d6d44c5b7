package io.signalbox.knowledge.format;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Finds the parts of a table or form that are drawn after the text below them, such as a header
 * that is added last, and orders the lines around them by position. Running text is never moved.
 */
final class PdfLateText {
  private static final int NEAR_LINES = 3;
  private static final int MAX_INTERLEAVED_LINES = 5;
  private static final int MAX_LINE_FRAGMENTS = 100;
  private static final int MIN_SCATTERED_JUMPS = 4;

  /** The least width of a line of running text, and the largest step between rows, in ems. */
  private static final float PROSE_WIDTH = 12;

  private static final float MAX_ROW_STEP = 3;

  private final List<PdfFragment> drawn;

  /** Fragments are ordered by slot, and those that were moved into one slot by rank. */
  private final int[] slots;

  private final int[] ranks;

  /** On a page with columns of text, one line can have parts of unrelated tables or figures. */
  private final boolean hasColumns;

  private int moved;
  private boolean scattered;

  PdfLateText(List<PdfFragment> drawn) {
    this.drawn = drawn;
    slots = IntStream.range(0, drawn.size()).map(i -> 2 * i).toArray();
    ranks = new int[drawn.size()];
    boolean[] prose = findProse();
    List<List<Integer>> lines = lines();
    hasColumns = hasColumns(lines, prose);
    List<List<Integer>> zone = new ArrayList<>();
    for (List<Integer> line : lines) {
      boolean excluded = line.size() > MAX_LINE_FRAGMENTS || line.stream().anyMatch(i -> prose[i]);
      if (excluded || (!zone.isEmpty() && !isNear(zone.getLast(), line, MAX_ROW_STEP))) {
        repair(zone);
        zone.clear();
      }
      if (!excluded) {
        zone.add(line);
      }
    }
    repair(zone);
  }

  List<PdfFragment> ordered() {
    return IntStream.range(0, drawn.size())
        .boxed()
        .sorted(Comparator.<Integer>comparingInt(i -> slots[i]).thenComparingInt(i -> ranks[i]))
        .map(drawn::get)
        .toList();
  }

  /** Returns whether the order of drawing was so irregular that the reading order is a guess. */
  boolean isScattered() {
    return scattered;
  }

  /** Running text is three wide lines that are drawn below each other, and the line after them. */
  private boolean[] findProse() {
    boolean[] prose = new boolean[drawn.size()];
    int wide = 0;
    for (int i = 0; i < drawn.size(); i++) {
      PdfFragment it = drawn.get(i);
      PdfFragment above = drawn.get(Math.max(0, i - 1));
      boolean follows =
          it.y() > above.y() && it.y() - above.y() < 2 * it.size() && overlaps(it, above);
      prose[i] = follows && wide >= NEAR_LINES;
      wide = !isWide(it) ? 0 : follows ? wide + 1 : 1;
      for (int back = 0; wide == NEAR_LINES && back < wide; back++) {
        prose[i - back] = true;
      }
    }
    return prose;
  }

  /** Running text is in a column if other running text, or a figure, stands beside it. */
  private boolean hasColumns(List<List<Integer>> lines, boolean[] prose) {
    List<PdfFragment> running =
        IntStream.range(0, drawn.size())
            .filter(i -> prose[i])
            .mapToObj(drawn::get)
            .filter(PdfLateText::isWide)
            .toList();
    var lefts = running.stream().mapToDouble(PdfFragment::left).summaryStatistics();
    var rights = running.stream().mapToDouble(PdfFragment::right).summaryStatistics();
    long beside =
        lines.stream()
            .filter(line -> line.stream().anyMatch(i -> prose[i]))
            .flatMap(List::stream)
            .map(drawn::get)
            .filter(
                it ->
                    it.text().length() > 3
                        && (it.left() > rights.getMax() || it.right() < lefts.getMin()))
            .count();
    return rights.getMin() < lefts.getMax() || beside >= NEAR_LINES;
  }

  private static boolean isWide(PdfFragment line) {
    return line.right() - line.left() >= PROSE_WIDTH * line.size();
  }

  /** Returns the indexes of the fragments line by line, from the top left. */
  private List<List<Integer>> lines() {
    List<List<Integer>> lines = new ArrayList<>();
    IntStream.range(0, drawn.size())
        .boxed()
        .sorted(
            Comparator.comparing(
                drawn::get,
                Comparator.comparingInt(PdfFragment::angle).thenComparingDouble(PdfFragment::y)))
        .forEach(
            i -> {
              if (lines.isEmpty() || !isNear(lines.getLast(), List.of(i), 0.4f)) {
                lines.add(new ArrayList<>());
              }
              lines.getLast().add(i);
            });
    lines.forEach(it -> it.sort(Comparator.comparingDouble(i -> drawn.get(i).left())));
    return lines;
  }

  private boolean isNear(List<Integer> line, List<Integer> below, float ems) {
    PdfFragment upper = drawn.get(line.getFirst());
    PdfFragment lower = drawn.get(below.getFirst());
    return upper.angle() == lower.angle()
        && lower.y() - upper.y() < ems * Math.max(upper.size(), lower.size());
  }

  private static boolean overlaps(PdfFragment one, PdfFragment other) {
    return Math.min(one.right(), other.right()) - Math.max(one.left(), other.left())
        > -0.5 * one.size();
  }

  /** Repairs lines that follow each other without a gap or running text between them. */
  private void repair(List<List<Integer>> zone) {
    if (hasColumns) {
      scattered |= IntStream.range(0, zone.size()).anyMatch(it -> startsLateLines(zone, it));
      return;
    }
    int slot = zone.stream().flatMap(List::stream).mapToInt(i -> slots[i] - 1).min().orElse(0);
    int line = 0;
    while (line < zone.size()) {
      int end = line + 1;
      if (startsLateLines(zone, line)) {
        end = findEnd(zone, line);
        move(zone.subList(line, end).stream().flatMap(List::stream).toList(), slot);
      } else {
        slot = Math.max(slot, zone.get(line).stream().mapToInt(i -> slots[i] + 1).max().orElse(0));
      }
      line = end;
    }
  }

  /** The last line alone proves nothing, because a page's footer is often drawn first. */
  private boolean startsLateLines(List<List<Integer>> zone, int line) {
    return isLate(zone.subList(0, zone.size() - 1), line);
  }

  private boolean isLate(List<List<Integer>> zone, int line) {
    return IntStream.range(line + 1, Math.min(zone.size(), line + 1 + NEAR_LINES))
            .mapToObj(zone::get)
            .filter(row -> row.size() > 1)
            .flatMap(List::stream)
            .anyMatch(below -> isDrawnAfter(zone.get(line), below))
        && !(line > 0 && overprints(zone.get(line - 1), zone.get(line)))
        && !overprints(zone.get(line), zone.get(line + 1));
  }

  /** Text that is printed over a table is no part of it. */
  private boolean overprints(List<Integer> line, List<Integer> below) {
    return line.stream()
        .map(drawn::get)
        .anyMatch(
            upper ->
                below.stream()
                    .map(drawn::get)
                    .anyMatch(
                        it ->
                            it.y() - upper.y() < 0.7 * Math.min(it.size(), upper.size())
                                && overlaps(upper, it)));
  }

  /** Cells that are drawn one by one also go up, but only to the right. */
  private boolean isDrawnAfter(List<Integer> line, int below) {
    return line.stream().anyMatch(i -> i > below && overlaps(drawn.get(i), drawn.get(below)))
        || line.stream().allMatch(i -> i > below && drawn.get(i).left() < drawn.get(below).left());
  }

  /** The late lines end with the lines whose drawing is interleaved with theirs. */
  private int findEnd(List<List<Integer>> zone, int start) {
    int end = start + 1;
    for (int line = end; line < Math.min(zone.size(), end + NEAR_LINES); line++) {
      end = isLate(zone, line) ? line + 1 : end;
    }
    int first =
        zone.subList(start, end).stream().flatMap(List::stream).mapToInt(i -> i).min().orElse(0);
    int limit = Math.min(zone.size(), end + MAX_INTERLEAVED_LINES);
    while (end < limit && isInterleaved(zone.get(end), zone.get(end - 1), first)) {
      end++;
    }
    return end;
  }

  /** A row that is drawn in one piece is in order, wherever the line above it is drawn. */
  private static boolean isInterleaved(List<Integer> line, List<Integer> above, int first) {
    var range = line.stream().mapToInt(i -> i).summaryStatistics();
    return above.stream().anyMatch(i -> range.getMin() < i && i < range.getMax())
        || (range.getMin() < first && first < range.getMax());
  }

  private void move(List<Integer> fragments, int slot) {
    for (int i : fragments) {
      slots[i] = slot;
      ranks[i] = ++moved;
    }
    List<PdfFragment> order = fragments.stream().sorted().map(drawn::get).toList();
    scattered |=
        IntStream.range(1, order.size())
                .filter(
                    i ->
                        order.get(i).y() < order.get(i - 1).y() - order.get(i).size()
                            && order.get(i).left() < order.get(i - 1).left())
                .count()
            >= MIN_SCATTERED_JUMPS;
  }
}
