package io.signalbox.runtime.expression;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Filters that call functions defined in jq, and the filters passed to those functions. */
final class Calls {
  private Calls() {}

  static final class Call extends Filter {
    private final Routine routine;
    private final int up;
    private final List<Filter> arguments;

    /**
     * {@code up} is the number of bindings added between the function's definition and this call.
     */
    Call(Routine routine, int up, List<Filter> arguments) {
      super(
          routine.single() && singles(routine, arguments),
          2 + arguments.stream().mapToInt(it -> it.height).max().orElse(0));
      this.routine = routine;
      this.up = up;
      this.arguments = List.copyOf(arguments);
    }

    /** Only value parameters can multiply the number of outputs. */
    private static boolean singles(Routine routine, List<Filter> arguments) {
      boolean single = true;
      for (int i = 0; i < arguments.size(); i++) {
        single &= arguments.get(i).single || !routine.parameters.get(i).startsWith("$");
      }
      return single;
    }

    @Override
    void run(Env env, JsonNode in, @Nullable Path at, Output out) {
      Filter body = routine.body();
      Budget budget = env.all.budget();
      budget.enter(body.height);
      try {
        values(0, env, given(env), in, inner -> body.run(inner, in, at, out));
      } finally {
        budget.leave(body.height);
      }
    }

    @Override
    JsonNode one(Env env, JsonNode in) {
      Filter body = routine.body();
      Budget budget = env.all.budget();
      budget.enter(body.height);
      try {
        Env inner = given(env);
        for (int i = 0; i < arguments.size(); i++) {
          if (routine.parameters.get(i).startsWith("$")) {
            inner = inner.with(arguments.get(i).one(env, in));
          }
        }
        return body.one(inner, in);
      } finally {
        budget.leave(body.height);
      }
    }

    private Env given(Env env) {
      Env inner = env.up(up);
      for (Filter argument : arguments) {
        inner =
            inner.with(
                argument instanceof Parameter parameter
                    ? env.closure(parameter.up)
                    : new Env.Closure(argument, env));
      }
      return inner;
    }

    private interface Body {
      void run(Env env);
    }

    /** Runs the body for every combination of values of the value parameters. */
    private void values(int i, Env env, Env inner, JsonNode in, Body body) {
      if (i == arguments.size()) {
        body.run(inner);
      } else if (routine.parameters.get(i).startsWith("$")) {
        arguments.get(i).each(env, in, value -> values(i + 1, env, inner.with(value), in, body));
      } else {
        values(i + 1, env, inner, in, body);
      }
    }
  }

  /** A filter that was passed to the enclosing function. */
  static final class Parameter extends Filter {
    private final int up;

    Parameter(int up) {
      super(false, 1);
      this.up = up;
    }

    @Override
    void run(Env env, JsonNode in, @Nullable Path at, Output out) {
      Env.Closure closure = env.closure(up);
      Budget budget = env.all.budget();
      budget.enter(closure.filter().height);
      try {
        closure.filter().run(closure.env(), in, at, out);
      } finally {
        budget.leave(closure.filter().height);
      }
    }
  }
}
