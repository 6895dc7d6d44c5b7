package io.signalbox.knowledge.format;

import io.signalbox.knowledge.format.PdfCheckBoxes.CheckBox;
import java.awt.geom.Line2D;
import java.awt.geom.Point2D;
import java.awt.geom.Rectangle2D;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Function;
import org.apache.pdfbox.cos.COSBase;
import org.apache.pdfbox.cos.COSNumber;

/** Collects the small squares of a page, and the strokes and fills that can mark them. */
final class PdfBoxShapes {
  /** The largest side of a check box, in points. */
  static final int MAX_SIZE = 18;

  private static final int MAX_BOXES = 1_000;
  private static final int MAX_SAVED_STATES = 100;

  private final List<Rectangle2D> outlined = new ArrayList<>();
  private final List<Rectangle2D> darkened = new ArrayList<>();
  private final List<Line2D> slanted = new ArrayList<>();
  private final Deque<Boolean> saved = new ArrayDeque<>();
  private boolean dark = true;

  /** Follows an operator that may change the fill color. An empty box is often filled white. */
  void followColor(String operator, List<COSBase> operands) {
    switch (operator) {
      case "q" -> {
        saved.push(dark);
        if (saved.size() > MAX_SAVED_STATES) {
          saved.removeLast();
        }
      }
      case "Q" -> dark = saved.isEmpty() || saved.pop();
      case "g", "rg", "k", "sc", "scn" -> {
        var values =
            operands.stream()
                .mapToDouble(it -> it instanceof COSNumber number ? number.floatValue() : 0)
                .summaryStatistics();
        // Four numbers are amounts of ink, and fewer are amounts of light.
        dark = values.getCount() == 4 ? values.getMax() > 0.4 : values.getAverage() < 0.6;
      }
      default -> {}
    }
  }

  /** Takes a painted shape. */
  void add(Rectangle2D bounds, List<Line2D> edges, boolean stroked, boolean filled) {
    edges.forEach(this::addStroke);
    double width = bounds.getWidth();
    if (edges.size() > 2
        && edges.stream().noneMatch(PdfBoxShapes::isSlanted)
        && width > PdfRulings.TOLERANCE
        && width < MAX_SIZE
        && Math.abs(width - bounds.getHeight()) < 0.25 * width) {
      if (stroked) {
        outlined.add(bounds);
      }
      if (filled && dark) {
        darkened.add(bounds);
      }
    }
  }

  void addStroke(Line2D line) {
    if (isSlanted(line)) {
      slanted.add(line);
    }
  }

  private static boolean isSlanted(Line2D line) {
    return Math.abs(line.getX1() - line.getX2()) > 1 && Math.abs(line.getY1() - line.getY2()) > 1;
  }

  /** Returns the boxes. A page with too many squares is a drawing and has none. */
  List<CheckBox> find(Function<Point2D, Point2D.Float> toText) {
    return outlined.size() > MAX_BOXES
        ? List.of()
        : outlined.stream().filter(this::standsAlone).map(it -> toBox(it, toText)).toList();
  }

  /**
   * Squares that touch side by side are the cells of a grid or a color scale, or the bars of a
   * chart.
   */
  private boolean standsAlone(Rectangle2D square) {
    return outlined.stream()
        .noneMatch(
            it ->
                Math.abs(it.getCenterY() - square.getCenterY()) < square.getHeight() / 2
                    && Math.abs(Math.abs(it.getX() - square.getX()) - square.getWidth())
                        < square.getWidth() / 4);
  }

  private CheckBox toBox(Rectangle2D square, Function<Point2D, Point2D.Float> toText) {
    double size = square.getWidth();
    Point2D middle = new Point2D.Double(square.getCenterX(), square.getCenterY());
    // A check mark can reach beyond its box.
    Rectangle2D near =
        new Rectangle2D.Double(middle.getX() - size, middle.getY() - size, 2 * size, 2 * size);
    long strokes =
        slanted.stream()
            .filter(it -> near.contains(it.getP1()) && near.contains(it.getP2()))
            .filter(square::intersectsLine)
            .count();
    return new CheckBox(
        toText.apply(middle),
        (float) size,
        strokes > 1,
        darkened.stream().anyMatch(it -> it.contains(middle)));
  }
}
