package io.signalbox.knowledge.format;

import java.awt.geom.Point2D;
import java.awt.geom.Rectangle2D;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The text of a page, divided at its ruled tables. Each glyph is in one table or in one text.
 *
 * @param texts the fragments before each table, and then those after the last
 * @param connectors the middles of the slanted lines and curves
 */
record PdfPageText(
    List<List<PdfFragment>> texts, List<PdfRuledTable> tables, List<Point2D.Float> connectors) {
  static final PdfPageText EMPTY = new PdfPageText(List.of(List.of()), List.of(), List.of());

  static PdfPageText of(List<PdfFragment> drawn, PdfRulings rulings) {
    int angle =
        drawn.stream()
            .collect(Collectors.groupingBy(PdfFragment::angle, TreeMap::new, Collectors.counting()))
            .entrySet()
            .stream()
            .max(Map.Entry.comparingByValue())
            .map(Map.Entry::getKey)
            .orElse(0);
    List<PdfFragment> glyphs = PdfCheckBoxes.insert(drawn, rulings, angle);
    List<PdfGrid> grids = new ArrayList<>(PdfGrid.find(rulings, angle));
    grids.sort(Comparator.comparingInt(it -> -it.cells().size()));
    boolean[] taken = new boolean[glyphs.size()];
    Map<Integer, PdfRuledTable> starts = new HashMap<>();
    for (PdfGrid grid : grids) {
      Map<Integer, List<PdfFragment>> cells = new HashMap<>();
      List<Integer> inside = new ArrayList<>();
      int previous = -1;
      int dividedWords = 0;
      boolean nested = false;
      for (int i = 0; i < glyphs.size(); i++) {
        PdfFragment glyph = glyphs.get(i);
        int cell = cellOf(glyph, grid, angle);
        if (cell != previous && i > 0 && touches(glyphs.get(i - 1), glyph)) {
          dividedWords++;
        }
        if (cell >= 0) {
          nested |= taken[i];
          cells.computeIfAbsent(cell, _ -> new ArrayList<>()).add(glyph);
          inside.add(i);
        }
        previous = cell;
      }
      PdfRuledTable table = PdfRuledTable.of(grid, cells, angle);
      // Lines that run through words are not the borders of cells.
      if (!nested && dividedWords == 0 && table.isTable()) {
        List<Integer> above =
            IntStream.range(0, glyphs.size())
                .filter(it -> !taken[it] && isJustAbove(glyphs.get(it), grid, angle))
                .boxed()
                .toList();
        Optional<PdfRuledTable> named =
            table.withGroupNames(PdfFragment.join(above.stream().map(glyphs::get).toList()));
        named.ifPresent(_ -> inside.addAll(above));
        inside.forEach(it -> taken[it] = true);
        starts.put(
            inside.stream()
                .filter(it -> !glyphs.get(it).text().isBlank())
                .findFirst()
                .orElseThrow(),
            named.orElse(table));
      }
    }
    return divide(glyphs, taken, starts, rulings.findConnectors(angle));
  }

  /** A table stands where its first glyph is drawn. */
  private static PdfPageText divide(
      List<PdfFragment> glyphs,
      boolean[] taken,
      Map<Integer, PdfRuledTable> starts,
      List<Point2D.Float> connectors) {
    List<List<PdfFragment>> texts = new ArrayList<>();
    List<PdfRuledTable> tables = new ArrayList<>();
    List<PdfFragment> text = new ArrayList<>();
    for (int i = 0; i < glyphs.size(); i++) {
      PdfRuledTable table = starts.get(i);
      if (table != null) {
        texts.add(PdfColumnStarts.join(text));
        tables.add(table);
        text.clear();
      } else if (!taken[i]) {
        text.add(glyphs.get(i));
      }
    }
    // A title can be drawn last.
    List<PdfFragment> last = PdfColumnStarts.join(text);
    for (int i = 0; i < tables.size(); i++) {
      Predicate<PdfFragment> above = tables.get(i).above();
      texts.get(i).addAll(last.stream().filter(above).toList());
      last.removeIf(above);
    }
    texts.add(last);
    return new PdfPageText(texts, tables, connectors);
  }

  private static boolean isJustAbove(PdfFragment glyph, PdfGrid grid, int angle) {
    return glyph.angle() == angle
        && cellOf(glyph, grid, angle) < 0
        && grid.cellAt(glyph.left(), glyph.y() + glyph.size()) >= 0;
  }

  private static boolean touches(PdfFragment glyph, PdfFragment next) {
    return !glyph.text().isBlank()
        && !next.text().isBlank()
        && glyph.sharesLine(next)
        && Math.abs(next.left() - glyph.right()) < 0.1 * next.size();
  }

  /** The names of narrow columns can be turned against the rest of the table. */
  private static int cellOf(PdfFragment glyph, PdfGrid grid, int angle) {
    double turn = Math.toRadians(glyph.angle() - angle);
    double x = (glyph.left() + glyph.right()) / 2;
    double y = glyph.y() - 0.3 * glyph.size();
    return grid.cellAt(
        x * Math.cos(turn) + y * Math.sin(turn), y * Math.cos(turn) - x * Math.sin(turn));
  }

  /** Returns whether the bands are words with slanted lines or curves between them. */
  boolean isDiagram(List<PdfBand> bands) {
    if (connectors.size() < 2 || bands.stream().filter(PdfBand::hasData).count() > 1) {
      return false;
    }
    Rectangle2D area =
        bands.stream()
            .flatMap(PdfBand::fragments)
            .<Rectangle2D>map(
                it ->
                    new Rectangle2D.Float(
                        it.left(), it.y() - it.size(), it.right() - it.left(), it.size()))
            .reduce(Rectangle2D::createUnion)
            .orElseThrow();
    return connectors.stream().filter(area::contains).count() > 1;
  }

  /** Returns all the text of the page. */
  List<PdfFragment> fragments() {
    return Stream.concat(
            texts.stream().flatMap(List::stream),
            tables.stream().flatMap(it -> it.bands().stream()).flatMap(PdfBand::fragments))
        .toList();
  }
}
