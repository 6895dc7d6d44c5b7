package io.signalbox.runtime.expression;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** A function defined in jq. Its body is set after construction, because it may be recursive. */
final class Routine {
  /** Parameters that begin with {@code $} are values, and the others are filters. */
  final List<String> parameters;

  private @Nullable Filter body;

  Routine(List<String> parameters) {
    this.parameters = parameters;
  }

  void define(Filter defined) {
    body = defined;
  }

  Filter body() {
    if (body == null) {
      throw new IllegalStateException("The function's body has not been compiled yet.");
    }
    return body;
  }

  boolean single() {
    return body != null && body.single;
  }
}
