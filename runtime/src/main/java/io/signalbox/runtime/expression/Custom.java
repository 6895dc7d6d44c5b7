package io.signalbox.runtime.expression;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The filter of a built-in function that takes filters as arguments. */
final class Custom extends Filter {
  /** Builds the filter for a call from its arguments. */
  interface Maker {
    Filter of(List<Filter> arguments);
  }

  interface Body {
    void run(Env env, JsonNode in, @Nullable Path at, Output out);
  }

  interface OneBody {
    JsonNode one(Env env, JsonNode in);
  }

  private final Body body;

  private Custom(int height, Body body) {
    super(false, height);
    this.body = body;
  }

  /** Creates a filter with any number of outputs. */
  static Filter many(List<Filter> arguments, Body body) {
    return new Custom(height(arguments), body);
  }

  /** Creates a filter with exactly one output, which has no path in the input. */
  static Filter one(List<Filter> arguments, OneBody body) {
    return new One(height(arguments)) {
      @Override
      JsonNode one(Env env, JsonNode in) {
        return body.one(env, in);
      }
    };
  }

  private static int height(List<Filter> arguments) {
    return 4 + arguments.stream().mapToInt(it -> it.height).sum();
  }

  @Override
  void run(Env env, JsonNode in, @Nullable Path at, Output out) {
    body.run(env, in, at, out);
  }
}
