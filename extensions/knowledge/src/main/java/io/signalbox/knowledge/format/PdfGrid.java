package io.signalbox.knowledge.format;

import io.signalbox.knowledge.format.PdfRulings.Ruling;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/** The rectangular cells that connected rulings enclose. */
final class PdfGrid {
  private static final int MAX_CELLS = 10_000;
  private static final int MAX_GRIDS = 20;

  /** A cell, which is merged if it has several rows or columns. */
  record GridCell(int row, int column, int rows, int columns) {}

  private final double[] xs;
  private final double[] ys;
  private final List<GridCell> cells = new ArrayList<>();
  private final int[][] owners;

  private PdfGrid(double[] xs, double[] ys) {
    this.xs = xs;
    this.ys = ys;
    owners = new int[ys.length - 1][xs.length - 1];
    Arrays.stream(owners).forEach(it -> Arrays.fill(it, -1));
  }

  /** Returns the grids of at least two rows and two columns, in the coordinates of the text. */
  static List<PdfGrid> find(PdfRulings rulings, int angle) {
    List<Ruling> horizontal = new ArrayList<>(rulings.find(angle, true));
    List<Ruling> vertical = new ArrayList<>(rulings.find(angle, false));
    List<PdfGrid> grids = new ArrayList<>();
    while (!horizontal.isEmpty() && grids.size() < MAX_GRIDS) {
      List<Ruling> rows = new ArrayList<>(List.of(horizontal.removeFirst()));
      List<Ruling> columns = new ArrayList<>();
      int column = 0;
      for (int row = 0; row < rows.size(); row++) {
        moveCrossing(rows.get(row), vertical, columns);
        while (column < columns.size()) {
          moveCrossing(columns.get(column++), horizontal, rows);
        }
      }
      if (!columns.isEmpty()) {
        of(rows, columns).or(() -> withoutBoxes(rows, columns)).ifPresent(grids::add);
      }
    }
    return grids;
  }

  /** A check box that touches the border of its cell makes the grid irregular. */
  private static Optional<PdfGrid> withoutBoxes(List<Ruling> horizontal, List<Ruling> vertical) {
    List<Ruling> rows = horizontal.stream().filter(Ruling::isLongerThanBox).toList();
    List<Ruling> columns = vertical.stream().filter(Ruling::isLongerThanBox).toList();
    return rows.isEmpty() || columns.isEmpty() ? Optional.empty() : of(rows, columns);
  }

  private static void moveCrossing(Ruling line, List<Ruling> from, List<Ruling> to) {
    from.stream().filter(line::crosses).forEach(to::add);
    from.removeIf(line::crosses);
  }

  private static Optional<PdfGrid> of(List<Ruling> horizontal, List<Ruling> vertical) {
    double[] xs = edges(vertical, horizontal);
    double[] ys = edges(horizontal, vertical);
    if (xs.length < 3 || ys.length < 3 || xs.length * ys.length > MAX_CELLS) {
      return Optional.empty();
    }
    PdfGrid grid = new PdfGrid(xs, ys);
    return grid.divide(walls(vertical, xs, ys), walls(horizontal, ys, xs))
        ? Optional.of(grid)
        : Optional.empty();
  }

  /** A table without an outer border ends where its lines end. */
  private static double[] edges(List<Ruling> parallel, List<Ruling> crossing) {
    TreeSet<Float> edges = new TreeSet<>(parallel.stream().map(Ruling::position).toList());
    float from = crossing.stream().map(Ruling::from).reduce(Float.MAX_VALUE, Math::min);
    float to = crossing.stream().map(Ruling::to).reduce(-Float.MAX_VALUE, Math::max);
    if (from < edges.first() - 2 * PdfRulings.TOLERANCE) {
      edges.add(from);
    }
    if (to > edges.last() + 2 * PdfRulings.TOLERANCE) {
      edges.add(to);
    }
    return edges.stream().mapToDouble(it -> it).toArray();
  }

  /** Returns, for each edge, the steps between crossing edges along which it is drawn. */
  private static boolean[][] walls(List<Ruling> lines, double[] edges, double[] crossing) {
    boolean[][] walls = new boolean[edges.length][crossing.length - 1];
    for (Ruling line : lines) {
      boolean[] wall = walls[Arrays.binarySearch(edges, line.position())];
      for (int i = 0; i < wall.length; i++) {
        double middle = (crossing[i] + crossing[i + 1]) / 2;
        wall[i] |= line.from() < middle && middle < line.to();
      }
    }
    return walls;
  }

  /** Finds the cells, and returns false if an area is not a rectangle or has a line within it. */
  private boolean divide(boolean[][] left, boolean[][] above) {
    for (int row = 0; row < owners.length; row++) {
      for (int column = 0; column < width(); column++) {
        if (owners[row][column] >= 0) {
          continue;
        }
        int right = column + 1;
        while (right < width() && !left[right][row]) {
          right++;
        }
        int bottom = row + 1;
        while (bottom < owners.length && !above[bottom][column]) {
          bottom++;
        }
        for (int y = row; y < bottom; y++) {
          for (int x = column; x < right; x++) {
            if (owners[y][x] >= 0 || (x > column && left[x][y]) || (y > row && above[y][x])) {
              return false;
            }
            owners[y][x] = cells.size();
          }
        }
        cells.add(new GridCell(row, column, bottom - row, right - column));
      }
    }
    return true;
  }

  /** Returns the cells row by row. */
  List<GridCell> cells() {
    return cells;
  }

  int width() {
    return xs.length - 1;
  }

  /** Returns the index of the cell at a point, or -1 if the point is outside the grid. */
  int cellAt(double x, double y) {
    int column = step(xs, x);
    int row = step(ys, y);
    return column < 0 || row < 0 || column >= width() || row >= owners.length
        ? -1
        : owners[row][column];
  }

  /** Returns the column at a position, which is out of range beside the grid. */
  int columnAt(double x) {
    return step(xs, x);
  }

  private static int step(double[] edges, double point) {
    int found = Arrays.binarySearch(edges, point);
    return found >= 0 ? found : -found - 2;
  }

  /** The margins can differ between odd and even pages, so only the widths count. */
  boolean hasColumnsOf(PdfGrid other) {
    boolean same = xs.length == other.xs.length;
    for (int i = 1; same && i < xs.length; i++) {
      same = Math.abs(xs[i] - xs[0] - (other.xs[i] - other.xs[0])) < 2 * PdfRulings.TOLERANCE;
    }
    return same;
  }
}
