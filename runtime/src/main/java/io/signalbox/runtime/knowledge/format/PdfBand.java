package io.signalbox.runtime.knowledge.format;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A line of text, or a table row whose cells may have several lines. The cells are in order from
 * left to right.
 */
record PdfBand(List<PdfCell> cells) {
  private static final int MAX_CELL_LINES = 12;

  /** Fragments below each other. */
  record PdfCell(List<PdfFragment> lines) {
    float left() {
      return lines.stream().map(PdfFragment::left).reduce(Float.MAX_VALUE, Math::min);
    }

    float right() {
      return lines.stream().map(PdfFragment::right).reduce(-Float.MAX_VALUE, Math::max);
    }
  }

  /** Groups fragments and keeps the order in which they are drawn, which is the reading order. */
  static List<PdfBand> group(List<PdfFragment> fragments) {
    List<PdfBand> bands = new ArrayList<>();
    for (int i = 0; i < fragments.size(); i++) {
      PdfFragment it = fragments.get(i);
      boolean startsRow = i + 1 < fragments.size() && it.sharesLine(fragments.get(i + 1));
      if (bands.isEmpty()
          || !(addBeside(bands, it) || (!startsRow && addBelow(bands.getLast(), it)))) {
        bands.add(new PdfBand(new ArrayList<>(List.of(cellOf(it)))));
      }
    }
    return bands;
  }

  private static PdfCell cellOf(PdfFragment fragment) {
    return new PdfCell(new ArrayList<>(List.of(fragment)));
  }

  /** Text that starts beside the last lines shows that these were the lines of a cell. */
  private static boolean addBeside(List<PdfBand> bands, PdfFragment it) {
    int first = bands.size();
    while (first > 0 && bands.get(first - 1).isBeside(it)) {
      if (bands.size() - --first > MAX_CELL_LINES) {
        return false;
      }
    }
    if (first == bands.size()) {
      return false;
    }
    List<PdfBand> merged = bands.subList(first, bands.size());
    if (merged.stream().skip(1).anyMatch(band -> band.cells.size() > 1)) {
      return false;
    }
    PdfBand row = merged.getFirst();
    while (merged.size() > 1) {
      row.cells.getLast().lines().addAll(merged.remove(1).cells.getFirst().lines());
    }
    row.cells.add(cellOf(it));
    return true;
  }

  private boolean isBeside(PdfFragment it) {
    return first().angle() == it.angle()
        && cells.getLast().right() <= it.left() + 0.5 * it.size()
        && bottom() > it.y() - 0.75 * it.size()
        && top() < it.y() + MAX_CELL_LINES * it.size();
  }

  /** A line close below a cell, and clear of the cell before that, continues it. */
  private static boolean addBelow(PdfBand row, PdfFragment it) {
    for (int i = 1; i < row.cells.size(); i++) {
      PdfCell cell = row.cells.get(i);
      PdfFragment above = cell.lines().getLast();
      float step = it.y() - above.y();
      if (above.angle() == it.angle()
          && step > 0
          && step < 1.5 * it.size()
          && it.left() < cell.right()
          && it.right() > cell.left()
          && it.left() > row.cells.get(i - 1).right()) {
        return cell.lines().add(it);
      }
    }
    return false;
  }

  PdfFragment first() {
    return cells.getFirst().lines().getFirst();
  }

  Stream<PdfFragment> fragments() {
    return cells.stream().flatMap(it -> it.lines().stream());
  }

  float top() {
    return fragments().map(PdfFragment::y).reduce(Float.MAX_VALUE, Math::min);
  }

  float bottom() {
    return fragments().map(PdfFragment::y).reduce(-Float.MAX_VALUE, Math::max);
  }

  /** Returns the band as lines of running text. */
  List<PdfFragment> asLines() {
    if (cells.size() == 1 || fragments().count() > cells.size()) {
      return fragments().toList();
    }
    PdfFragment it = first();
    return List.of(
        new PdfFragment(
            fragments().map(PdfFragment::text).collect(Collectors.joining(" ")),
            it.angle(),
            it.left(),
            cells.getLast().right(),
            it.y(),
            it.size(),
            fragments().allMatch(PdfFragment::bold)));
  }
}
