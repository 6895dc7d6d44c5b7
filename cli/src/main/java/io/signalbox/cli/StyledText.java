package io.signalbox.cli;

/** A piece of a line and its style. Only {@link TerminalWriter} turns the style into ANSI codes. */
public record StyledText(String text, AnsiStyle style) {
  public static StyledText plain(String text) {
    return new StyledText(text, AnsiStyle.PLAIN);
  }

  /** Returns the text without its style. */
  @Override
  public String toString() {
    return text;
  }
}
