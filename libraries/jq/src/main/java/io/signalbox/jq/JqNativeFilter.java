package io.signalbox.jq;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A built-in function on values. It produces one result for each combination of argument values.
 */
final class JqNativeFilter extends JqFilter {
  interface Function {
    JsonNode apply(JqEnvironment env, JsonNode input, JsonNode[] arguments);
  }

  private final String name;
  private final Function function;
  private final JqFilter[] arguments;

  JqNativeFilter(String name, Function function, List<JqFilter> arguments) {
    super(
        arguments.stream().allMatch(it -> it.singleValued),
        2 + arguments.stream().mapToInt(it -> it.height).sum());
    this.name = name;
    this.function = function;
    this.arguments = arguments.toArray(JqFilter[]::new);
  }

  @Override
  void run(JqEnvironment env, JsonNode input, @Nullable JqPath path, Output out) {
    if (singleValued) {
      JsonNode value = evaluateSingle(env, input);
      out.emit(value, JqPath.ofComputed(path, input, value));
    } else {
      emitCombinations(arguments.length - 1, new JsonNode[arguments.length], env, input, path, out);
    }
  }

  /** The last argument varies slowest. */
  private void emitCombinations(
      int i,
      JsonNode[] values,
      JqEnvironment env,
      JsonNode input,
      @Nullable JqPath path,
      Output out) {
    if (i < 0) {
      JsonNode value = apply(env, input, values.clone());
      out.emit(value, JqPath.ofComputed(path, input, value));
      return;
    }
    arguments[i].forEachValue(
        env,
        input,
        value -> {
          values[i] = value;
          emitCombinations(i - 1, values, env, input, path, out);
        });
  }

  @Override
  JsonNode evaluateSingle(JqEnvironment env, JsonNode input) {
    JsonNode[] values = new JsonNode[arguments.length];
    for (int i = values.length - 1; i >= 0; i--) {
      values[i] = arguments[i].evaluateSingle(env, input);
    }
    return apply(env, input, values);
  }

  private JsonNode apply(JqEnvironment env, JsonNode input, JsonNode[] values) {
    env.step();
    JqSecretProtection.check(name, input);
    JsonNode value = function.apply(env, input, values);
    if (value != input && (value.isTextual() || value.isContainerNode())) {
      env.evaluation.budget().chargeValue(value);
    }
    return JqOperator.trackNonFinite(env, value);
  }
}
