package io.signalbox.runtime.expression;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;

/** A jq error, which {@code try} can catch. */
final class Raised extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final transient JsonNode value;

  Raised(String message) {
    this(TextNode.valueOf(message));
  }

  Raised(JsonNode value) {
    super(null, null, false, false);
    this.value = value;
  }

  JsonNode value() {
    return value;
  }

  @Override
  public String getMessage() {
    if (value.isTextual()) {
      return value.textValue();
    }
    return value.isNull()
        ? "null (null) not a string"
        : Print.shortened(value, 200) + " (not a string)";
  }

  /** Breaks out of a label, or out of a function that has received enough values. */
  static final class Left extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient Object label;

    Left(Object label) {
      super(null, null, false, false);
      this.label = label;
    }

    /** Rethrows this exception unless it targets the given label. */
    @SuppressWarnings("ReferenceEquality")
    void at(Object mine) {
      if (label != mine) {
        throw this;
      }
    }
  }

  /**
   * Wraps an error raised downstream of a {@code try}, so that it passes through that {@code try}
   * uncaught.
   */
  static final class Behind extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final Raised error;
    private final transient Object attempt;

    Behind(Raised error, Object attempt) {
      super(null, null, false, false);
      this.error = error;
      this.attempt = attempt;
    }

    /** Returns the exception to throw outside the given {@code try}. */
    @SuppressWarnings("ReferenceEquality")
    RuntimeException outside(Object mine) {
      return attempt == mine ? error : this;
    }
  }
}
