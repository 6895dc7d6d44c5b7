package io.signalbox.runtime.expression;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.IntNode;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Built-in functions that iterate: range, until, while, repeat and recurse. */
final class Looping {
  static final Map<String, Custom.Maker> FUNCTIONS =
      Map.of(
          "range/1", a -> range(new Basics.Literal(IntNode.valueOf(0)), a.get(0), one()),
          "range/2", a -> range(a.get(0), a.get(1), one()),
          "range/3", a -> range(a.get(0), a.get(1), a.get(2)),
          "until/2", Looping::until,
          "while/2", Looping::whilst,
          "repeat/1", Looping::repeat,
          "recurse/0", a -> Custom.many(a, Looping::all),
          "recurse/1", a -> recurse(a, a.getFirst()));

  private Looping() {}

  private static Filter one() {
    return new Basics.Literal(IntNode.valueOf(1));
  }

  private static Filter range(Filter from, Filter to, Filter by) {
    return Custom.many(
        List.of(from, to, by),
        (env, in, at, out) ->
            from.each(
                env,
                in,
                first ->
                    to.each(
                        env,
                        in,
                        end ->
                            by.each(
                                env,
                                in,
                                step ->
                                    count(
                                        env,
                                        first,
                                        end,
                                        step,
                                        value -> out.put(value, Path.beside(at, in, value)))))));
  }

  private static void count(
      Env env,
      JsonNode first,
      JsonNode end,
      JsonNode by,
      java.util.function.Consumer<JsonNode> to) {
    if (!first.isNumber() || !end.isNumber() || !by.isNumber()) {
      throw new Raised("Range bounds must be numeric");
    }
    int sign = Integer.signum(Numbers.compare(by, IntNode.valueOf(0)));
    JsonNode value = first;
    while (sign != 0 && Numbers.compare(value, end) * sign < 0) {
      env.step();
      to.accept(value);
      value = Numbers.plus(value, by);
    }
  }

  /** Visits each value of an iteration. */
  private interface Visit {
    /** Returns whether to continue from this value. */
    boolean at(JsonNode value, @Nullable Path at);
  }

  /**
   * Iterates from value to value. The last successor of a value is handled in a loop, so it uses no
   * stack.
   */
  private static final class Walk implements Filter.Output {
    private final Env env;
    private final Filter next;
    private final Visit visit;
    private @Nullable JsonNode held;
    private @Nullable Path path;

    private Walk(Env env, Filter next, Visit visit) {
      this.env = env;
      this.next = next;
      this.visit = visit;
    }

    @Override
    public void put(JsonNode value, @Nullable Path at) {
      JsonNode before = held;
      held = null;
      if (before != null) {
        inner(before, path);
      }
      held = value;
      path = at;
    }

    private void inner(JsonNode value, @Nullable Path at) {
      env.all.budget().enter(next.height);
      try {
        new Walk(env, next, visit).from(value, at);
      } finally {
        env.all.budget().leave(next.height);
      }
    }

    void from(JsonNode first, @Nullable Path at) {
      JsonNode value = first;
      Path p = at;
      while (true) {
        env.step();
        if (!visit.at(value, p)) {
          return;
        }
        if (next.single && p == null) {
          value = next.one(env, value);
          continue;
        }
        try {
          next.run(env, value, p, this);
        } catch (Raised | Raised.Left | Raised.Behind e) {
          // Outputs that preceded the error are processed first.
          if (held != null) {
            inner(held, path);
          }
          throw e;
        }
        if (held == null) {
          return;
        }
        value = held;
        p = path;
        held = null;
      }
    }
  }

  private static Filter until(List<Filter> a) {
    return Custom.many(
        a,
        (env, in, at, out) -> {
          Visit visit =
              (value, p) -> {
                boolean[] more = new boolean[1];
                a.getFirst()
                    .each(
                        env,
                        value,
                        done -> {
                          if (Values.holds(done)) {
                            out.put(value, p);
                          } else {
                            more[0] = true;
                          }
                        });
                return more[0];
              };
          new Walk(env, a.getLast(), visit).from(in, at);
        });
  }

  private static Filter whilst(List<Filter> a) {
    return Custom.many(
        a,
        (env, in, at, out) -> {
          Visit visit =
              (value, p) -> {
                boolean[] more = new boolean[1];
                a.getFirst()
                    .each(
                        env,
                        value,
                        on -> {
                          if (Values.holds(on)) {
                            more[0] = true;
                            out.put(value, p);
                          }
                        });
                return more[0];
              };
          new Walk(env, a.getLast(), visit).from(in, at);
        });
  }

  private static Filter repeat(List<Filter> a) {
    return Custom.many(
        a,
        (env, in, at, out) -> {
          while (true) {
            env.step();
            a.getFirst().run(env, in, at, out);
          }
        });
  }

  private static Filter recurse(List<Filter> a, Filter next) {
    return Custom.many(
        a,
        (env, in, at, out) -> {
          Visit visit =
              (value, p) -> {
                out.put(value, p);
                return true;
              };
          new Walk(env, next, visit).from(in, at);
        });
  }

  /** Emits the value and all its descendants. */
  private static void all(Env env, JsonNode in, @Nullable Path at, Filter.Output out) {
    env.all.budget().enter(2);
    try {
      out.put(in, at);
      if (in.isContainerNode()) {
        Access.Elements.through(env, in, at, (value, p) -> all(env, value, p, out));
      }
    } finally {
      env.all.budget().leave(2);
    }
  }
}
