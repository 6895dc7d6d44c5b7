package io.signalbox.agents.hands.kit;

/** Truncates text so that it fits into an error message. */
public final class Shortened {
  /** Marks the place where text was truncated. */
  public static final String CUT = "…";

  private static final int LENGTH = 300;

  private Shortened() {}

  public static String of(String text) {
    var line = line(text);
    return line.length() <= LENGTH ? line : line.substring(0, LENGTH) + CUT;
  }

  /** Returns the whole text on one line. */
  public static String line(String text) {
    return text.replaceAll("\\p{Cntrl}+", " ").strip();
  }
}
