package io.signalbox.runtime.expression;

import com.fasterxml.jackson.databind.JsonNode;
import org.jspecify.annotations.Nullable;

/** Filters for operators, conditionals and alternatives. */
final class Logic {
  private Logic() {}

  static final class Negated extends Filter {
    private final Filter of;

    Negated(Filter of) {
      super(of.single, of.height + 1);
      this.of = of;
    }

    @Override
    void run(Env env, JsonNode in, @Nullable Path at, Output out) {
      of.each(
          env,
          in,
          value -> {
            JsonNode negated = negated(value);
            out.put(negated, Path.beside(at, in, negated));
          });
    }

    @Override
    JsonNode one(Env env, JsonNode in) {
      return negated(of.one(env, in));
    }

    private static JsonNode negated(JsonNode value) {
      if (!value.isNumber()) {
        throw Values.bad(value, "cannot be negated");
      }
      return Numbers.negated(value);
    }
  }

  /** A binary operator. The right operand varies more slowly than the left. */
  static final class Binary extends Filter {
    private final Operators operator;
    private final Filter left;
    private final Filter right;

    Binary(Operators operator, Filter left, Filter right) {
      super(left.single && right.single, left.height + right.height + 1);
      this.operator = operator;
      this.left = left;
      this.right = right;
    }

    @Override
    void run(Env env, JsonNode in, @Nullable Path at, Output out) {
      right.each(
          env,
          in,
          b ->
              left.each(
                  env,
                  in,
                  a -> {
                    env.step();
                    JsonNode value = operator.apply(env, a, b);
                    out.put(value, Path.beside(at, in, value));
                  }));
    }

    @Override
    JsonNode one(Env env, JsonNode in) {
      JsonNode b = right.one(env, in);
      return operator.apply(env, left.one(env, in), b);
    }
  }

  /**
   * {@code and} and {@code or}. The right operand is evaluated only if the left does not decide the
   * result.
   */
  static final class Both extends Filter {
    private final boolean and;
    private final Filter left;
    private final Filter right;

    Both(boolean and, Filter left, Filter right) {
      super(left.single && right.single, left.height + right.height + 1);
      this.and = and;
      this.left = left;
      this.right = right;
    }

    @Override
    void run(Env env, JsonNode in, @Nullable Path at, Output out) {
      left.each(
          env,
          in,
          a -> {
            if (Values.holds(a) != and) {
              JsonNode decided = Values.bool(!and);
              out.put(decided, Path.beside(at, in, decided));
            } else {
              right.each(
                  env,
                  in,
                  b -> {
                    JsonNode value = Values.bool(Values.holds(b));
                    out.put(value, Path.beside(at, in, value));
                  });
            }
          });
    }

    @Override
    JsonNode one(Env env, JsonNode in) {
      return Values.holds(left.one(env, in)) != and
          ? Values.bool(!and)
          : Values.bool(Values.holds(right.one(env, in)));
    }
  }

  /**
   * {@code a // b}: all truthy outputs of {@code a}, ignoring errors, or {@code b} if there are
   * none.
   */
  static final class Alternative extends Filter {
    private final Filter left;
    private final Filter right;

    Alternative(Filter left, Filter right) {
      super(left.single && right.single, highest(left, right) + 2);
      this.left = left;
      this.right = right;
    }

    @Override
    void run(Env env, JsonNode in, @Nullable Path at, Output out) {
      if (single && at == null) {
        out.put(one(env, in), null);
        return;
      }
      boolean[] any = new boolean[1];
      Control.attempt(
          env,
          (value, p) -> {
            if (Values.holds(value)) {
              any[0] = true;
              out.put(value, p);
            }
          },
          guarded -> left.run(env, in, at, guarded),
          _ -> {});
      if (!any[0]) {
        right.run(env, in, at, out);
      }
    }

    @Override
    JsonNode one(Env env, JsonNode in) {
      try {
        JsonNode value = left.one(env, in);
        if (Values.holds(value)) {
          return value;
        }
      } catch (Raised e) {
        // An error counts as no output.
      }
      return right.one(env, in);
    }
  }

  static final class If extends Filter {
    private final Filter condition;
    private final Filter yes;
    private final Filter no;

    If(Filter condition, Filter yes, Filter no) {
      super(
          condition.single && yes.single && no.single,
          1 + (condition.single ? 0 : condition.height) + highest(condition, yes, no));
      this.condition = condition;
      this.yes = yes;
      this.no = no;
    }

    @Override
    void run(Env env, JsonNode in, @Nullable Path at, Output out) {
      if (condition.single) {
        chosen(condition.one(env, in)).run(env, in, at, out);
      } else {
        condition.each(env, in, value -> chosen(value).run(env, in, at, out));
      }
    }

    private Filter chosen(JsonNode value) {
      return Values.holds(value) ? yes : no;
    }

    @Override
    JsonNode one(Env env, JsonNode in) {
      return chosen(condition.one(env, in)).one(env, in);
    }
  }
}
