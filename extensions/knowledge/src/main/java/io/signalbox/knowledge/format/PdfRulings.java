package io.signalbox.knowledge.format;

import io.signalbox.knowledge.format.PdfCheckBoxes.CheckBox;
import java.awt.geom.Line2D;
import java.awt.geom.Point2D;
import java.awt.geom.Rectangle2D;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pdfbox.cos.COSBase;
import org.apache.pdfbox.cos.COSNumber;
import org.apache.pdfbox.pdmodel.common.PDRectangle;
import org.apache.pdfbox.util.Matrix;

/**
 * Collects the horizontal and vertical lines of a page, which are stroked or drawn as thin filled
 * shapes. A page with too many lines is a drawing and has no rulings.
 */
final class PdfRulings {
  /** Lines that are at most this many points apart count as touching. */
  static final float TOLERANCE = 3;

  private static final int MAX_SEGMENTS = 20_000;
  private static final int MAX_RULINGS = 400;
  private static final float MAX_THICKNESS = 4.6f;

  /** The strokes of a check mark or a cross are shorter. */
  private static final int MIN_CONNECTOR_LENGTH = 15;

  /** A line at {@code position} on one axis that runs along the other. */
  record Ruling(float position, float from, float to) {
    boolean covers(float point) {
      return from - TOLERANCE <= point && point <= to + TOLERANCE;
    }

    boolean isLongerThanBox() {
      return to - from > PdfBoxShapes.MAX_SIZE;
    }

    boolean crosses(Ruling other) {
      return covers(other.position) && other.covers(position);
    }
  }

  private final PDRectangle page;
  private final List<Line2D> painted = new ArrayList<>();
  private final List<List<Point2D>> path = new ArrayList<>();

  /** The chords of the stroked curves, and of the curves in the current path. */
  private final List<Line2D> curves = new ArrayList<>();

  private final List<Line2D> pathCurves = new ArrayList<>();

  private final PdfBoxShapes boxes = new PdfBoxShapes();
  private int points;

  PdfRulings(PDRectangle page) {
    this.page = page;
  }

  /** Follows one operator of the page's content. */
  void accept(String operator, List<COSBase> operands, Matrix matrix) {
    if (points > MAX_SEGMENTS) {
      return;
    }
    switch (operator) {
      // A curve is left out, and the path goes on at its end.
      case "m", "c", "v", "y", "l", "re" -> extend(operator, operands, matrix);
      case "h" -> close();
      case "S", "B", "B*" -> paint(true, !operator.equals("S"));
      case "s", "b", "b*" -> {
        close();
        paint(true, !operator.equals("s"));
      }
      case "f", "F", "f*" -> paint(false, true);
      case "n" -> {
        points -= path.stream().mapToInt(List::size).sum();
        path.clear();
        pathCurves.clear();
      }
      default -> boxes.followColor(operator, operands);
    }
  }

  private void extend(String operator, List<COSBase> operands, Matrix matrix) {
    List<Float> values =
        operands.stream().map(it -> it instanceof COSNumber n ? n.floatValue() : 0f).toList();
    boolean rectangle = operator.equals("re");
    int first = values.size() - (rectangle ? 4 : 2);
    if (first < 0) {
      return;
    }
    float x = values.get(first);
    float y = values.get(first + 1);
    if ("cvy".contains(operator) && !path.isEmpty()) {
      pathCurves.add(new Line2D.Float(path.getLast().getLast(), matrix.transformPoint(x, y)));
    }
    if (!operator.equals("l") || path.isEmpty()) {
      path.add(new ArrayList<>());
    }
    add(matrix.transformPoint(x, y));
    if (rectangle) {
      add(matrix.transformPoint(x + values.get(first + 2), y));
      add(matrix.transformPoint(x + values.get(first + 2), y + values.getLast()));
      add(matrix.transformPoint(x, y + values.getLast()));
      close();
    }
  }

  private void add(Point2D point) {
    points++;
    path.getLast().add(point);
  }

  private void close() {
    if (!path.isEmpty()) {
      add(path.getLast().getFirst());
    }
  }

  private void paint(boolean stroked, boolean filled) {
    for (List<Point2D> shape : path) {
      Rectangle2D bounds =
          new Rectangle2D.Double(shape.getFirst().getX(), shape.getFirst().getY(), 0, 0);
      shape.forEach(bounds::add);
      List<Line2D> edges =
          IntStream.range(1, shape.size())
              .<Line2D>mapToObj(i -> new Line2D.Float(shape.get(i - 1), shape.get(i)))
              .toList();
      if (stroked || Math.min(bounds.getWidth(), bounds.getHeight()) < TOLERANCE) {
        painted.addAll(edges);
      } else if (edges.size() == 4) {
        addThickLine(bounds);
      }
      boxes.add(bounds, edges, stroked, filled);
    }
    pathCurves.forEach(boxes::addStroke);
    if (stroked) {
      curves.addAll(pathCurves);
    }
    path.clear();
    pathCurves.clear();
  }

  /** The edges of a thick border are too far apart to be joined, so its middle is taken. */
  private void addThickLine(Rectangle2D bar) {
    if (bar.getHeight() < MAX_THICKNESS && bar.getWidth() > 2 * MAX_THICKNESS) {
      painted.add(
          new Line2D.Double(bar.getMinX(), bar.getCenterY(), bar.getMaxX(), bar.getCenterY()));
    } else if (bar.getWidth() < MAX_THICKNESS && bar.getHeight() > 2 * MAX_THICKNESS) {
      painted.add(
          new Line2D.Double(bar.getCenterX(), bar.getMinY(), bar.getCenterX(), bar.getMaxY()));
    }
  }

  /** Returns the lines along or across text of this angle, in the coordinates of that text. */
  List<Ruling> find(int angle, boolean along) {
    if (points > MAX_SEGMENTS) {
      return List.of();
    }
    List<Ruling> pieces = new ArrayList<>();
    for (Line2D line : painted) {
      Point2D.Float start = turn(line.getP1(), angle, along);
      Point2D.Float end = turn(line.getP2(), angle, along);
      if (Math.abs(start.y - end.y) < 1 && Math.abs(start.x - end.x) > 1) {
        pieces.add(new Ruling(start.y, Math.min(start.x, end.x), Math.max(start.x, end.x)));
      }
    }
    List<Ruling> rulings = join(pieces);
    return rulings.size() > MAX_RULINGS ? List.of() : rulings;
  }

  /**
   * Returns the middles of the slanted lines and curves, which connect or enclose the parts of a
   * diagram.
   */
  List<Point2D.Float> findConnectors(int angle) {
    return Stream.concat(painted.stream(), curves.stream())
        .filter(
            it ->
                Math.abs(it.getX1() - it.getX2()) > TOLERANCE
                    && Math.abs(it.getY1() - it.getY2()) > TOLERANCE)
        .filter(it -> it.getP1().distance(it.getP2()) > MIN_CONNECTOR_LENGTH)
        .limit(MAX_RULINGS)
        .map(
            it ->
                turn(
                    new Point2D.Double(
                        (it.getX1() + it.getX2()) / 2, (it.getY1() + it.getY2()) / 2),
                    angle,
                    true))
        .toList();
  }

  /** Returns the small squares with their marks, in the coordinates of the text. */
  List<CheckBox> findBoxes(int angle) {
    return points > MAX_SEGMENTS ? List.of() : boxes.find(it -> turn(it, angle, true));
  }

  private Point2D.Float turn(Point2D point, int angle, boolean along) {
    double cos = Math.cos(Math.toRadians(angle));
    double sin = Math.sin(Math.toRadians(angle));
    double x = point.getX() - page.getLowerLeftX();
    double y = point.getY() - page.getLowerLeftY();
    float left = (float) (x * cos + y * sin);
    float down = (float) (x * sin - y * cos);
    return along ? new Point2D.Float(left, down) : new Point2D.Float(down, left);
  }

  /** Borders are often drawn cell by cell, or as double lines. */
  private static List<Ruling> join(List<Ruling> pieces) {
    pieces.sort(Comparator.comparingDouble(Ruling::position));
    float position = -Float.MAX_VALUE;
    for (int i = 0; i < pieces.size(); i++) {
      Ruling piece = pieces.get(i);
      position = piece.position - position > TOLERANCE ? piece.position : position;
      pieces.set(i, new Ruling(position, piece.from, piece.to));
    }
    pieces.sort(Comparator.comparingDouble(Ruling::position).thenComparingDouble(Ruling::from));
    List<Ruling> joined = new ArrayList<>();
    for (Ruling piece : pieces) {
      if (!joined.isEmpty()
          && joined.getLast().position == piece.position
          && joined.getLast().covers(piece.from)) {
        Ruling last = joined.removeLast();
        joined.add(new Ruling(last.position, last.from, Math.max(last.to, piece.to)));
      } else {
        joined.add(piece);
      }
    }
    joined.removeIf(it -> it.to - it.from < 2 * TOLERANCE);
    return joined;
  }
}
