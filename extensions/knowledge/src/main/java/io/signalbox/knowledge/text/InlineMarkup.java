package io.signalbox.knowledge.text;

import java.util.regex.Pattern;

/** Writes formatting that changes the meaning of text, in the notations of Markdown and TeX. */
public final class InlineMarkup {
  private static final String PLAIN = "0123456789+-−=()";
  private static final String RAISED = "⁰¹²³⁴⁵⁶⁷⁸⁹⁺⁻⁻⁼⁽⁾";
  private static final String LOWERED = "₀₁₂₃₄₅₆₇₈₉₊₋₋₌₍₎";
  private static final Pattern SPACE = Pattern.compile("[\\s\\u00a0]+");
  private static final Pattern RAISED_BY_CUSTOM = Pattern.compile("st|nd|rd|th|er|ème|[®™©*†‡°]+");
  private final StringBuilder written = new StringBuilder();
  private final StringBuilder run = new StringBuilder();
  private RunStyle style = RunStyle.NORMAL;

  /** The formatting of a run of text. */
  public enum RunStyle {
    NORMAL,
    STRUCK,
    HIDDEN,
    SUPERSCRIPT,
    SUBSCRIPT,
    STRUCK_SUPERSCRIPT,
    STRUCK_SUBSCRIPT;

    /** Returns the style for a baseline offset, which is positive for raised text. */
    public static RunStyle of(boolean struck, int offset) {
      if (struck) {
        return offset > 0 ? STRUCK_SUPERSCRIPT : offset < 0 ? STRUCK_SUBSCRIPT : STRUCK;
      }
      return offset > 0 ? SUPERSCRIPT : offset < 0 ? SUBSCRIPT : NORMAL;
    }

    /** Returns the style of text that has the style {@code inner} within text of this style. */
    public RunStyle with(RunStyle inner) {
      return this == HIDDEN || inner == HIDDEN
          ? HIDDEN
          : of(isStruck() || inner.isStruck(), inner.offset() == 0 ? offset() : inner.offset());
    }

    private boolean isStruck() {
      return this == STRUCK || this == STRUCK_SUPERSCRIPT || this == STRUCK_SUBSCRIPT;
    }

    private int offset() {
      return switch (this) {
        case SUPERSCRIPT, STRUCK_SUPERSCRIPT -> 1;
        case SUBSCRIPT, STRUCK_SUBSCRIPT -> -1;
        case NORMAL, STRUCK, HIDDEN -> 0;
      };
    }
  }

  /** Appends text. Adjacent runs of one style are marked together. */
  public void append(String text, RunStyle next) {
    if (next.isStruck() && next != RunStyle.STRUCK) {
      append(mark(text, RunStyle.of(false, next.offset())), RunStyle.STRUCK);
      return;
    }
    if (next != style && !text.isEmpty()) {
      written.append(mark(run.toString(), style));
      run.setLength(0);
      style = next;
    }
    run.append(text);
  }

  public void append(String text) {
    append(text, RunStyle.NORMAL);
  }

  /** Returns the text so far and starts again. */
  public String take() {
    String text = written + mark(run.toString(), style);
    written.setLength(0);
    run.setLength(0);
    return text;
  }

  /** Marks the text, and leaves the white space around it outside the marks. */
  public static String mark(String text, RunStyle style) {
    String core = text.strip();
    if (core.isEmpty()) {
      return text;
    }
    int start = text.length() - text.stripLeading().length();
    return text.substring(0, start)
        + switch (style) {
          case NORMAL -> core;
          case STRUCK -> "~~" + core + "~~";
          case STRUCK_SUPERSCRIPT, STRUCK_SUBSCRIPT ->
              "~~" + mark(core, RunStyle.of(false, style.offset())) + "~~";
          case HIDDEN -> "[Hidden: " + core + "]";
          case SUPERSCRIPT ->
              RAISED_BY_CUSTOM.matcher(core).matches() || core.matches("\\[.*]")
                  ? core
                  : shift(core, RAISED, "^");
          case SUBSCRIPT -> shift(core, LOWERED, "_");
        }
        + text.substring(start + core.length());
  }

  private static String shift(String text, String characters, String operator) {
    if (!text.chars().allMatch(it -> PLAIN.indexOf(it) >= 0)) {
      return operator + (text.length() == 1 ? text : "{" + text + "}");
    }
    StringBuilder shifted = new StringBuilder();
    text.chars().forEach(it -> shifted.append(characters.charAt(PLAIN.indexOf(it))));
    return shifted.toString();
  }

  /** Returns a reviewer's comment in a form that cannot be taken for the document's own text. */
  public static String comment(String author, String text) {
    return (author.isBlank() ? "[Comment: " : "[Comment by " + oneLine(author) + ": ")
        + oneLine(text)
        + "]";
  }

  /** Returns the description of a picture, or nothing if it has none. */
  public static String picture(String description) {
    return description.isBlank() ? "" : " [Picture: " + oneLine(description) + "] ";
  }

  public static String oneLine(String text) {
    return SPACE.matcher(text).replaceAll(" ").strip();
  }

  /** Returns at most {@code length} characters, without dividing a surrogate pair. */
  public static String clip(String text, int length) {
    return text.length() <= length
        ? text
        : text.substring(0, Character.isLowSurrogate(text.charAt(length)) ? length - 1 : length);
  }
}
