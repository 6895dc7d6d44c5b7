package io.signalbox.jq;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** A function defined in jq. Its body is set after construction, because it may be recursive. */
final class JqFunction {
  /** Parameters that begin with {@code $} are values, and the others are filters. */
  final List<String> parameters;

  private @Nullable JqFilter body;

  JqFunction(List<String> parameters) {
    this.parameters = parameters;
  }

  void define(JqFilter defined) {
    body = defined;
  }

  JqFilter body() {
    if (body == null) {
      throw new IllegalStateException("The function's body has not been compiled yet.");
    }
    return body;
  }

  boolean isSingleValued() {
    return body != null && body.singleValued;
  }
}
