package io.signalbox.knowledge.format;

import io.signalbox.knowledge.text.TableRow;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A line of text, or a table row whose cells may have several lines. The cells are in order from
 * left to right.
 */
final class PdfBand {
  private static final int MAX_CELL_LINES = 12;
  private static final int MAX_COLUMNS = 100;
  private static final float ALIGNMENT = 2;
  private static final Pattern LIST_MARKER =
      Pattern.compile(
          "[^\\p{L}\\p{N}\\p{Sc}#%]|o|\\[\\d+]|\\(?(?:[\\d.]{1,6}|[a-zA-Z]|[ivx]+)[.)]");
  private static final Pattern SECTION_NUMBER = Pattern.compile("\\d{1,2}(?:\\.\\d{1,2}){0,3}");

  /** Fragments below each other. */
  static final class PdfCell {
    private final List<PdfFragment> lines = new ArrayList<>();
    private float left = Float.MAX_VALUE;
    private float right = -Float.MAX_VALUE;

    PdfCell(List<PdfFragment> lines) {
      lines.forEach(this::add);
    }

    private void add(PdfFragment line) {
      lines.add(line);
      left = Math.min(left, line.left());
      right = Math.max(right, line.right());
    }

    List<PdfFragment> lines() {
      return lines;
    }

    float left() {
      return left;
    }

    float right() {
      return right;
    }
  }

  private final List<PdfCell> cells = new ArrayList<>();
  private float top = Float.MAX_VALUE;
  private float bottom = -Float.MAX_VALUE;

  PdfBand(List<PdfCell> cells) {
    this.cells.addAll(cells);
    fragments().forEach(this::cover);
  }

  static PdfBand of(PdfFragment line) {
    return new PdfBand(List.of(new PdfCell(List.of(line))));
  }

  /** Groups fragments and keeps the order in which they are drawn, which is the reading order. */
  static List<PdfBand> group(List<PdfFragment> fragments) {
    List<PdfBand> bands = new ArrayList<>();
    for (int i = 0; i < fragments.size(); i++) {
      PdfFragment it = fragments.get(i);
      boolean startsRow = i + 1 < fragments.size() && it.sharesLine(fragments.get(i + 1));
      if (bands.isEmpty()
          || !(addBeside(bands, it) || (!startsRow && bands.getLast().addBelow(it)))) {
        bands.add(of(it));
      }
    }
    return bands;
  }

  /** Text that starts beside the last lines shows that these were the lines of a cell. */
  private static boolean addBeside(List<PdfBand> bands, PdfFragment it) {
    int first = bands.size();
    while (first > 0
        && bands.size() - first <= MAX_CELL_LINES
        && bands.get(first - 1).isBeside(it)) {
      first--;
    }
    List<PdfBand> merged = bands.subList(first, bands.size());
    if (merged.size() > MAX_CELL_LINES
        || merged.stream().skip(1).anyMatch(band -> band.cells.size() > 1)) {
      // The earlier bands are another block of the page, so only the same line can go on.
      if (!bands.getLast().first().sharesLine(it)) {
        return false;
      }
      merged = bands.subList(bands.size() - 1, bands.size());
    }
    if (merged.isEmpty()) {
      return false;
    }
    PdfBand row = merged.getFirst();
    while (merged.size() > 1) {
      merged.remove(1).fragments().forEach(line -> row.add(row.cells.getLast(), line));
    }
    row.cells.add(new PdfCell(List.of()));
    row.add(row.cells.getLast(), it);
    return true;
  }

  private boolean isBeside(PdfFragment it) {
    return first().angle() == it.angle()
        && right() <= it.left() + 0.5 * it.size()
        && bottom > it.y() - 0.75 * it.size()
        && top < it.y() + MAX_CELL_LINES * it.size();
  }

  /** A line close below a cell, and clear of the cell before that, continues it. */
  private boolean addBelow(PdfFragment it) {
    for (int i = 0; cells.size() > 1 && i < Math.min(cells.size(), MAX_COLUMNS); i++) {
      PdfCell cell = cells.get(i);
      PdfFragment above = cell.lines.getLast();
      float step = it.y() - above.y();
      if (above.angle() == it.angle()
          && step > 0
          && step < 1.5 * it.size()
          && it.left() < cell.right
          && it.right() > cell.left
          && (i == 0 ? continuesLabel(it) : it.left() > cells.get(i - 1).right)
          && !isTitleBelowFigure(above, it)) {
        add(cell, it);
        return true;
      }
    }
    return false;
  }

  /**
   * A line below a row's label can also be a subheading. It belongs to the label if the other cells
   * stand between the two lines, or if it goes on in small letters beside figures.
   */
  private boolean continuesLabel(PdfFragment it) {
    return it.right() < cells.get(1).left
        && (it.y() - cells.get(1).lines.getFirst().y() < 0.8 * it.size()
            || (Character.isLowerCase(it.text().charAt(0))
                && Character.isUpperCase(first().text().charAt(0))
                && it.y() - top < 4 * it.size()
                && hasData()));
  }

  private static boolean isTitleBelowFigure(PdfFragment above, PdfFragment it) {
    return above.text().chars().noneMatch(Character::isLetter)
        && Character.isUpperCase(it.text().charAt(0))
        && it.left() < above.left() - it.size()
        && it.right() > above.right() + it.size();
  }

  private void add(PdfCell cell, PdfFragment line) {
    cell.add(line);
    cover(line);
  }

  private void cover(PdfFragment line) {
    top = Math.min(top, line.y());
    bottom = Math.max(bottom, line.y());
  }

  List<PdfCell> cells() {
    return cells;
  }

  PdfFragment first() {
    return cells.getFirst().lines.getFirst();
  }

  Stream<PdfFragment> fragments() {
    return cells.stream().flatMap(it -> it.lines.stream());
  }

  float top() {
    return top;
  }

  float bottom() {
    return bottom;
  }

  float right() {
    return cells.getLast().right;
  }

  /** Returns whether the band has more than two cells, and a figure among them. */
  boolean hasData() {
    return cells.size() > 2
        && TableRow.of(fragments().map(PdfFragment::text).toList(), false).hasFigures();
  }

  /** Returns whether a cell of this band has the other's left edge, right edge or middle. */
  boolean isAlignedWith(PdfCell cell) {
    return cells.stream()
        .limit(MAX_COLUMNS)
        .anyMatch(
            it ->
                Math.abs(it.left - cell.left) < ALIGNMENT
                    || Math.abs(it.right - cell.right) < ALIGNMENT
                    || Math.abs(it.left + it.right - cell.left - cell.right) < 2 * ALIGNMENT);
  }

  /** Returns whether the band is a text after a bullet or a number, or a numbered heading. */
  boolean isItem() {
    if (cells.size() != 2) {
      return false;
    }
    PdfFragment text = cells.getLast().lines.getFirst();
    // A font can map its bullet to any character.
    boolean symbol = first().text().matches("\\P{ASCII}") && text.text().length() > 50;
    return symbol
        || LIST_MARKER.matcher(first().text()).matches()
        || (first().bold()
            && text.bold()
            && SECTION_NUMBER.matcher(first().text()).matches()
            && Character.isUpperCase(text.text().charAt(0)));
  }

  /** Returns the band as lines of running text. */
  List<PdfFragment> asLines() {
    List<PdfFragment> lines = new ArrayList<>(fragments().toList());
    boolean oneLine = lines.size() == cells.size();
    if (cells.size() > 1 && (oneLine || (cells.getFirst().lines.size() == 1 && isItem()))) {
      List<PdfFragment> words = lines.subList(0, cells.size());
      PdfFragment line = PdfFragment.lineOf(words);
      words.clear();
      words.add(line);
    }
    return lines;
  }
}
