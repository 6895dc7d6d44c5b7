package io.signalbox.knowledge.format;

import io.signalbox.knowledge.text.InlineMarkup;
import io.signalbox.knowledge.text.InlineMarkup.RunStyle;
import java.text.Bidi;
import java.text.Normalizer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.BiPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Text on one baseline without a wide gap. Coordinates follow the text's own direction, so that
 * sideways text is laid out like any other: x runs along the line, and y from line to line.
 *
 * @param parts the text between gaps that are wider than a space, or nothing if it has no such gap.
 *     In a table, they can be the cells of columns that are close together.
 */
record PdfFragment(
    String text,
    int angle,
    float left,
    float right,
    float y,
    float size,
    boolean bold,
    List<PdfFragment> parts) {
  private static final Pattern MARKER =
      Pattern.compile("[•●○◦▪■□·‣∙*\\p{Co}\\p{Sc}]|\\(?(?:\\d{1,2}|[a-z])\\)");
  private static final Pattern LIGATURE =
      Pattern.compile("[\\x{FB00}-\\x{FDFF}\\x{FE70}-\\x{FEFC}\\x{2E80}-\\x{2FDF}]");

  PdfFragment(String text, int angle, float left, float right, float y, float size, boolean bold) {
    this(text, angle, left, right, y, size, bold, List.of());
  }

  /** Returns another text on this baseline and in this style. */
  PdfFragment withText(String other, float from, float to) {
    return new PdfFragment(other, angle, from, to, y, size, bold);
  }

  /** Returns the fragments, which run from left to right, as one line. */
  static PdfFragment lineOf(List<PdfFragment> words) {
    PdfFragment first = words.getFirst();
    // A bullet or a footnote mark can be set unlike its text.
    PdfFragment main = Collections.max(words, Comparator.comparingInt(it -> it.text.length()));
    return new PdfFragment(
        (main.isRightToLeft() ? words.reversed() : words)
            .stream().map(PdfFragment::text).collect(Collectors.joining(" ")),
        first.angle,
        first.left,
        words.getLast().right,
        first.y,
        first.text.length() > 2 ? first.size : main.size,
        words.stream().allMatch(PdfFragment::bold));
  }

  /** Joins glyphs, which are fragments of one character, in the order in which they are drawn. */
  static List<PdfFragment> join(List<PdfFragment> glyphs) {
    return join(glyphs, (_, _) -> false);
  }

  /** Joins glyphs, except where {@code divides} holds for a glyph and the next. */
  static List<PdfFragment> join(
      List<PdfFragment> glyphs, BiPredicate<PdfFragment, PdfFragment> divides) {
    List<PdfFragment> fragments = new ArrayList<>();
    List<PdfFragment> run = new ArrayList<>();
    PdfFragment extent = null;
    for (PdfFragment glyph : glyphs) {
      if (glyph.isSpace()) {
        if (extent != null && extent.sharesLine(glyph)) {
          run.add(glyph);
        }
      } else if (extent != null
          && extent.isContinuedBy(glyph)
          && !startsFigure(run.getLast(), glyph)
          && !divides.test(run.getLast(), glyph)) {
        run.add(glyph);
        // The largest glyph gives the baseline, from which scripts are raised or lowered.
        PdfFragment base = glyph.size > extent.size * 1.1 ? glyph : extent;
        extent =
            new PdfFragment(
                extent.text.length() < 5 ? extent.text + glyph.text : extent.text,
                glyph.angle,
                Math.min(extent.left, glyph.left),
                Math.max(extent.right, glyph.right),
                base.y,
                base.size,
                extent.bold && glyph.bold);
      } else {
        if (extent != null) {
          fragments.add(extent.with(run, extent.partsOf(run)));
        }
        run = new ArrayList<>(List.of(glyph));
        extent = glyph;
      }
    }
    if (extent != null) {
      fragments.add(extent.with(run, extent.partsOf(run)));
    }
    return fragments;
  }

  /** The figures of a table can be closer together than the words of a stretched line. */
  private static boolean startsFigure(PdfFragment last, PdfFragment next) {
    return Character.isDigit(last.text.charAt(0))
        && Character.isDigit(next.text.charAt(0))
        && next.left - last.right > 0.7 * next.size;
  }

  private boolean isSpace() {
    return text.isBlank() || text.equals("\u00a0");
  }

  boolean sharesLine(PdfFragment other) {
    return angle == other.angle && Math.abs(y - other.y) < 0.6 * Math.max(size, other.size);
  }

  private boolean isContinuedBy(PdfFragment glyph) {
    float em = Math.max(size, glyph.size);
    if (!sharesLine(glyph)) {
      return false;
    } else if (isRightToLeft(glyph.text) || isRightToLeft(text)) {
      return glyph.left < right + em && glyph.right > left - em;
    }
    float gap = glyph.left - right;
    return gap > -em
        && (gap < em || (gap < 6 * em && text.length() < 5 && MARKER.matcher(text).matches()));
  }

  boolean isRightToLeft() {
    return isRightToLeft(text);
  }

  private static boolean isRightToLeft(String text) {
    return Bidi.requiresBidi(text.toCharArray(), 0, text.length());
  }

  private List<PdfFragment> partsOf(List<PdfFragment> glyphs) {
    List<PdfFragment> found = new ArrayList<>();
    int start = 0;
    int last = 0;
    for (int i = 1; i < glyphs.size(); i++) {
      if (glyphs.get(i).isSpace()) {
        continue;
      }
      float space = last + 1 < i ? glyphs.get(i - 1).right - glyphs.get(i - 1).left : 0;
      if (glyphs.get(i).left - glyphs.get(last).right > Math.max(0.4 * size, space + 0.15 * size)) {
        found.add(partOf(glyphs.subList(start, last + 1)));
        start = i;
      }
      last = i;
    }
    if (start > 0) {
      found.add(partOf(glyphs.subList(start, last + 1)));
    }
    return found.stream().anyMatch(it -> isRightToLeft(it.text)) ? List.of() : List.copyOf(found);
  }

  private PdfFragment partOf(List<PdfFragment> glyphs) {
    return new PdfFragment("", angle, glyphs.getFirst().left, glyphs.getLast().right, y, size, bold)
        .with(glyphs, List.of());
  }

  private PdfFragment with(List<PdfFragment> drawn, List<PdfFragment> divided) {
    boolean mixed = drawn.stream().anyMatch(it -> isRightToLeft(it.text));
    List<PdfFragment> glyphs =
        mixed
            ? drawn.stream().sorted(Comparator.comparingDouble(it -> it.left + it.right)).toList()
            : drawn;
    float minSpace = 0.13f * size + letterSpacing(glyphs);
    List<String> units = new ArrayList<>();
    InlineMarkup line = new InlineMarkup();
    float end = Float.NaN;
    boolean spaced = false;
    for (PdfFragment glyph : glyphs) {
      if (glyph.isSpace()) {
        spaced = true;
        continue;
      }
      String space =
          glyph.left - end > (spaced ? 0.02f * size : minSpace)
                  || (spaced && glyph.left - end < -0.3f * size)
              ? " "
              : "";
      boolean script = glyph.size < 0.88 * size && Math.abs(glyph.y - y) > 0.1 * size;
      line.append(space + glyph.text, RunStyle.of(false, !script ? 0 : glyph.y < y ? 1 : -1));
      units.addAll(space.isEmpty() ? List.of(glyph.text) : List.of(space, glyph.text));
      end = glyph.right;
      spaced = false;
    }
    String written = mixed ? toLogicalOrder(units) : line.take();
    return new PdfFragment(
        LIGATURE
            .matcher(written)
            .replaceAll(
                it ->
                    Matcher.quoteReplacement(
                        Normalizer.normalize(it.group(), Normalizer.Form.NFKC)))
            .replaceFirst("^\\p{Co} ", "• "),
        angle,
        left,
        right,
        y,
        size,
        bold,
        divided);
  }

  /** Returns the usual gap between letters, which is wide in spaced-out text. */
  private float letterSpacing(List<PdfFragment> glyphs) {
    double[] gaps =
        IntStream.range(1, glyphs.size())
            .mapToDouble(i -> glyphs.get(i).left - glyphs.get(i - 1).right)
            .sorted()
            .toArray();
    return gaps.length < 4 ? 0 : (float) Math.clamp(gaps[gaps.length / 4], 0, 0.3 * size + 0.01);
  }

  /** Hebrew and Arabic are drawn from left to right, and must be stored in reading order. */
  private static String toLogicalOrder(List<String> units) {
    String letters = units.stream().map(it -> it.substring(0, 1)).collect(Collectors.joining());
    long reversed = units.stream().filter(it -> isRightToLeft(it)).count();
    Bidi bidi =
        new Bidi(
            letters,
            3 * reversed > units.size()
                ? Bidi.DIRECTION_RIGHT_TO_LEFT
                : Bidi.DIRECTION_LEFT_TO_RIGHT);
    byte[] levels = new byte[units.size()];
    String[] ordered = units.toArray(String[]::new);
    for (int i = 0; i < levels.length; i++) {
      levels[i] = (byte) bidi.getLevelAt(i);
    }
    Bidi.reorderVisually(levels, 0, ordered, 0, ordered.length);
    return String.join("", ordered);
  }
}
