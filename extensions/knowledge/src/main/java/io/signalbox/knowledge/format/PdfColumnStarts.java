package io.signalbox.knowledge.format;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/**
 * Divides a text that fills its cell from the text of the next cell, although no gap is left. The
 * second text is placed anew, exactly where the cells of the adjacent rows begin.
 */
final class PdfColumnStarts {
  private static final int MIN_ROWS = 3;
  private static final float MAX_ROW_STEP = 3;

  private record ColumnStart(int angle, int tenths) {
    static ColumnStart of(PdfFragment text) {
      return new ColumnStart(text.angle(), Math.round(10 * text.left()));
    }
  }

  /** The baselines on which a text begins at each place, after another text. */
  private final Map<ColumnStart, TreeSet<Float>> baselines = new HashMap<>();

  private PdfColumnStarts(List<PdfFragment> texts) {
    for (int i = 1; i < texts.size(); i++) {
      PdfFragment text = texts.get(i);
      if (texts.get(i - 1).sharesLine(text) && texts.get(i - 1).right() < text.left()) {
        baselines.computeIfAbsent(ColumnStart.of(text), _ -> new TreeSet<>()).add(text.y());
      }
    }
    baselines.values().removeIf(it -> it.size() < MIN_ROWS);
  }

  /** Joins glyphs into fragments. */
  static List<PdfFragment> join(List<PdfFragment> glyphs) {
    List<PdfFragment> texts = PdfFragment.join(glyphs);
    PdfColumnStarts starts = new PdfColumnStarts(texts);
    return starts.baselines.isEmpty() ? texts : PdfFragment.join(glyphs, starts::divides);
  }

  private boolean divides(PdfFragment last, PdfFragment glyph) {
    TreeSet<Float> rows = baselines.get(ColumnStart.of(glyph));
    float step = MAX_ROW_STEP * glyph.size();
    return rows != null
        && (last.text().isBlank() || last.text().codePoints().anyMatch(Character::isLetterOrDigit))
        && Math.abs(glyph.left() - last.right()) > 0.02 * glyph.size()
        && !rows.subSet(glyph.y() - step, glyph.y() + step).isEmpty();
  }
}
