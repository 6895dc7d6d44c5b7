package io.signalbox.runtime.expression;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A compiled part of an expression, which produces any number of values for an input. If {@code
 * single} is true, it always produces exactly one, which is faster and uses less stack.
 */
abstract class Filter {
  final boolean single;

  /** The maximum nesting depth of this filter, not counting the bodies of called functions. */
  final int height;

  Filter(boolean single, int height) {
    this.single = single;
    this.height = height;
  }

  /** Receives values one at a time, each with its path if paths are being tracked. */
  interface Output {
    void put(JsonNode value, @Nullable Path at);
  }

  /**
   * Emits each value.
   *
   * @param at the path to the input, or null if paths are not being tracked
   */
  abstract void run(Env env, JsonNode in, @Nullable Path at, Output out);

  /** Returns the only value. Call it only if {@code single} is true. */
  JsonNode one(Env env, JsonNode in) {
    throw new IllegalStateException(getClass() + " is not a single-valued filter.");
  }

  /** Passes each value to the consumer, without its path. */
  final void each(Env env, JsonNode in, Consumer<JsonNode> to) {
    if (single) {
      to.accept(one(env, in));
    } else {
      run(env, in, null, (value, _) -> to.accept(value));
    }
  }

  static int highest(Filter... parts) {
    int most = 0;
    for (Filter part : parts) {
      most = Math.max(most, part.height);
    }
    return most;
  }

  /** A filter with exactly one output, which has no path in the input. */
  abstract static class One extends Filter {
    One(int height) {
      super(true, height);
    }

    @Override
    abstract JsonNode one(Env env, JsonNode in);

    @Override
    final void run(Env env, JsonNode in, @Nullable Path at, Output out) {
      JsonNode value = one(env, in);
      out.put(value, Path.beside(at, in, value));
    }
  }
}
