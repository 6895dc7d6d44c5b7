package io.signalbox.jq;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A compiled part of an expression, which produces any number of values for an input. If {@code
 * single} is true, it always produces exactly one, which is faster and uses less stack.
 */
abstract class JqFilter {
  final boolean singleValued;

  /** The maximum nesting depth of this filter, not counting the bodies of called functions. */
  final int height;

  JqFilter(boolean singleValued, int height) {
    this.singleValued = singleValued;
    this.height = height;
  }

  /** Receives values one at a time, each with its path if paths are being tracked. */
  interface Output {
    void emit(JsonNode value, @Nullable JqPath path);
  }

  /**
   * Emits each value.
   *
   * @param path the path to the input, or null if paths are not being tracked
   */
  abstract void run(JqEnvironment env, JsonNode input, @Nullable JqPath path, Output out);

  /** Returns the only value. Call it only if {@code single} is true. */
  JsonNode evaluateSingle(JqEnvironment env, JsonNode input) {
    throw new IllegalStateException(getClass() + " is not a single-valued filter.");
  }

  /** Passes each value to the consumer, without its path. */
  final void forEachValue(JqEnvironment env, JsonNode input, Consumer<JsonNode> consumer) {
    if (singleValued) {
      consumer.accept(evaluateSingle(env, input));
    } else {
      run(env, input, null, (value, _) -> consumer.accept(value));
    }
  }

  static int maxHeight(JqFilter... parts) {
    int max = 0;
    for (JqFilter part : parts) {
      max = Math.max(max, part.height);
    }
    return max;
  }

  /** A filter with exactly one output, which has no path in the input. */
  abstract static class SingleValued extends JqFilter {
    SingleValued(int height) {
      super(true, height);
    }

    @Override
    abstract JsonNode evaluateSingle(JqEnvironment env, JsonNode input);

    @Override
    final void run(JqEnvironment env, JsonNode input, @Nullable JqPath path, Output out) {
      JsonNode value = evaluateSingle(env, input);
      out.emit(value, JqPath.ofComputed(path, input, value));
    }
  }
}
