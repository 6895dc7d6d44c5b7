package io.signalbox.runtime.expression;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A built-in function on values. It produces one result for each combination of argument values.
 */
final class Native extends Filter {
  interface Function {
    JsonNode of(Env env, JsonNode in, JsonNode[] arguments);
  }

  private final String name;
  private final Function function;
  private final Filter[] arguments;

  Native(String name, Function function, List<Filter> arguments) {
    super(
        arguments.stream().allMatch(it -> it.single),
        2 + arguments.stream().mapToInt(it -> it.height).sum());
    this.name = name;
    this.function = function;
    this.arguments = arguments.toArray(Filter[]::new);
  }

  @Override
  void run(Env env, JsonNode in, @Nullable Path at, Output out) {
    if (single) {
      JsonNode value = one(env, in);
      out.put(value, Path.beside(at, in, value));
    } else {
      from(arguments.length - 1, new JsonNode[arguments.length], env, in, at, out);
    }
  }

  /** The last argument varies slowest. */
  private void from(int i, JsonNode[] values, Env env, JsonNode in, @Nullable Path at, Output out) {
    if (i < 0) {
      JsonNode value = apply(env, in, values.clone());
      out.put(value, Path.beside(at, in, value));
      return;
    }
    arguments[i].each(
        env,
        in,
        value -> {
          values[i] = value;
          from(i - 1, values, env, in, at, out);
        });
  }

  @Override
  JsonNode one(Env env, JsonNode in) {
    JsonNode[] values = new JsonNode[arguments.length];
    for (int i = values.length - 1; i >= 0; i--) {
      values[i] = arguments[i].one(env, in);
    }
    return apply(env, in, values);
  }

  private JsonNode apply(Env env, JsonNode in, JsonNode[] values) {
    env.step();
    Opaque.guard(name, in);
    JsonNode value = function.of(env, in, values);
    if (value != in && (value.isTextual() || value.isContainerNode())) {
      env.all.budget().made(value);
    }
    return Operators.number(env, value);
  }
}
