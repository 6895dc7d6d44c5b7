package io.signalbox.jq;

/** Thrown when an expression does not compile, fails on its input or exceeds a limit. */
public final class ExpressionException extends RuntimeException {
  private static final long serialVersionUID = 1L;
  private static final int MAX_SHOWN_LENGTH = 200;

  private final String text;
  private final String reason;

  public ExpressionException(String text, String reason) {
    super("The expression '" + abbreviate(text) + "' failed: " + reason);
    this.text = text;
    this.reason = reason;
  }

  /** Returns the expression as it was written. */
  public String text() {
    return text;
  }

  public String reason() {
    return reason;
  }

  private static String abbreviate(String text) {
    return text.length() <= MAX_SHOWN_LENGTH ? text : text.substring(0, MAX_SHOWN_LENGTH) + "...";
  }
}
