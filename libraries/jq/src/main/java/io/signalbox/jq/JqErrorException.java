package io.signalbox.jq;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;

/** A jq error, which {@code try} can catch. */
final class JqErrorException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final transient JsonNode value;

  JqErrorException(String message) {
    this(TextNode.valueOf(message));
  }

  JqErrorException(JsonNode value) {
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
        : JqJsonPrinter.abbreviate(value, 200) + " (not a string)";
  }

  /** Breaks out of a label, or out of a function that has received enough values. */
  static final class BreakException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient Object label;

    BreakException(Object label) {
      super(null, null, false, false);
      this.label = label;
    }

    /** Rethrows this exception unless it targets the given label. */
    @SuppressWarnings("ReferenceEquality")
    void rethrowUnless(Object expected) {
      if (label != expected) {
        throw this;
      }
    }
  }

  /**
   * Wraps an error raised downstream of a {@code try}, so that it passes through that {@code try}
   * uncaught.
   */
  static final class DownstreamErrorException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final JqErrorException error;
    private final transient Object owner;

    DownstreamErrorException(JqErrorException error, Object owner) {
      super(null, null, false, false);
      this.error = error;
      this.owner = owner;
    }

    /** Returns the exception to throw outside the given {@code try}. */
    @SuppressWarnings("ReferenceEquality")
    RuntimeException unwrapFor(Object expected) {
      return owner == expected ? error : this;
    }
  }
}
