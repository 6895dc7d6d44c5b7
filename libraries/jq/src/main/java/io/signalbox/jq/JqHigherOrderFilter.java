package io.signalbox.jq;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The filter of a built-in function that takes filters as arguments. */
final class JqHigherOrderFilter extends JqFilter {
  /** Builds the filter for a call from its arguments. */
  interface Builder {
    JqFilter build(List<JqFilter> arguments);
  }

  interface Body {
    void run(JqEnvironment env, JsonNode input, @Nullable JqPath path, Output out);
  }

  interface SingleBody {
    JsonNode one(JqEnvironment env, JsonNode input);
  }

  private final Body body;

  private JqHigherOrderFilter(int height, Body body) {
    super(false, height);
    this.body = body;
  }

  /** Creates a filter with any number of outputs. */
  static JqFilter multiValued(List<JqFilter> arguments, Body body) {
    return new JqHigherOrderFilter(height(arguments), body);
  }

  /** Creates a filter with exactly one output, which has no path in the input. */
  static JqFilter one(List<JqFilter> arguments, SingleBody body) {
    return new SingleValued(height(arguments)) {
      @Override
      JsonNode evaluateSingle(JqEnvironment env, JsonNode input) {
        return body.one(env, input);
      }
    };
  }

  private static int height(List<JqFilter> arguments) {
    return 4 + arguments.stream().mapToInt(it -> it.height).sum();
  }

  @Override
  void run(JqEnvironment env, JsonNode input, @Nullable JqPath path, Output out) {
    body.run(env, input, path, out);
  }
}
