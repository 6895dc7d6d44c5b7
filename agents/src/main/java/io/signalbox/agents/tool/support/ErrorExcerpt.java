package io.signalbox.agents.tool.support;

/** Truncates text so that it fits into an error message. */
public final class ErrorExcerpt {
  /** Marks the place where text was truncated. */
  public static final String ELLIPSIS = "…";

  private static final int MAX_LENGTH = 300;

  private ErrorExcerpt() {}

  public static String of(String text) {
    var line = singleLine(text);
    return line.length() <= MAX_LENGTH ? line : line.substring(0, MAX_LENGTH) + ELLIPSIS;
  }

  /** Returns the whole text on one line. */
  public static String singleLine(String text) {
    return text.replaceAll("\\p{Cntrl}+", " ").strip();
  }
}
