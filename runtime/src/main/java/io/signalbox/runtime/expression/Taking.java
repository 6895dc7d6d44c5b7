package io.signalbox.runtime.expression;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Built-in functions that consume a generator only as far as they need to. */
final class Taking {
  static final Map<String, Custom.Maker> FUNCTIONS =
      Map.ofEntries(
          Map.entry("first/1", a -> limited(a, 1)),
          Map.entry("limit/2", Taking::limit),
          Map.entry("skip/2", Taking::skip),
          Map.entry("nth/2", Taking::nth),
          Map.entry("last/1", Taking::last),
          Map.entry("isempty/1", a -> Custom.one(a, (e, in) -> empty(a.getFirst(), e, in))),
          Map.entry("any/2", a -> Custom.one(a, (e, in) -> decided(a, e, in, true))),
          Map.entry("all/2", a -> Custom.one(a, (e, in) -> decided(a, e, in, false))),
          Map.entry("IN/1", a -> Custom.one(a, (e, in) -> among(a.getFirst(), e, in))));

  private Taking() {}

  /** Returns the first output, or null if there is none. */
  static @Nullable JsonNode first(Filter filter, Env env, JsonNode in) {
    if (filter.single) {
      return filter.one(env, in);
    }
    Object found = new Object();
    @Nullable JsonNode[] value = new JsonNode[1];
    try {
      filter.run(
          env,
          in,
          null,
          (it, _) -> {
            value[0] = it;
            throw new Raised.Left(found);
          });
    } catch (Raised.Left left) {
      left.at(found);
    }
    return value[0];
  }

  private static Filter limited(List<Filter> a, long most) {
    return Custom.many(a, (env, in, at, out) -> take(a.getLast(), most, env, in, at, out));
  }

  private static void take(
      Filter of, long most, Env env, JsonNode in, @Nullable Path at, Filter.Output out) {
    if (most <= 0) {
      return;
    }
    Object enough = new Object();
    long[] left = {most};
    try {
      of.run(
          env,
          in,
          at,
          (value, p) -> {
            env.step();
            out.put(value, p);
            if (--left[0] == 0) {
              throw new Raised.Left(enough);
            }
          });
    } catch (Raised.Left it) {
      it.at(enough);
    }
  }

  private static long count(JsonNode count, String error) {
    if (!count.isNumber() || count.doubleValue() < 0) {
      throw new Raised(count.isNumber() ? error : Values.described(count) + " is not a number");
    }
    return (long) Math.ceil(count.doubleValue());
  }

  private static Filter limit(List<Filter> a) {
    return Custom.many(
        a,
        (env, in, at, out) ->
            a.getFirst()
                .each(
                    env,
                    in,
                    n -> {
                      long most = count(n, "limit doesn't support negative count");
                      take(a.getLast(), most, env, in, at, out);
                    }));
  }

  private static Filter skip(List<Filter> a) {
    return Custom.many(
        a,
        (env, in, at, out) ->
            a.getFirst()
                .each(
                    env,
                    in,
                    n -> {
                      long[] left = {count(n, "skip doesn't support negative count")};
                      a.getLast()
                          .run(
                              env,
                              in,
                              at,
                              (value, p) -> {
                                env.step();
                                if (left[0]-- <= 0) {
                                  out.put(value, p);
                                }
                              });
                    }));
  }

  private static Filter nth(List<Filter> a) {
    return Custom.many(
        a,
        (env, in, at, out) ->
            a.getFirst()
                .each(
                    env,
                    in,
                    n -> {
                      long[] left = {count(n, "nth doesn't support negative indices")};
                      Filter.Output only =
                          (value, p) -> {
                            if (left[0]-- == 0) {
                              out.put(value, p);
                            }
                          };
                      take(a.getLast(), left[0] + 1, env, in, at, only);
                    }));
  }

  private static final class Last {
    private @Nullable JsonNode value;
    private @Nullable Path at;
  }

  private static Filter last(List<Filter> a) {
    return Custom.many(
        a,
        (env, in, at, out) -> {
          Last last = new Last();
          a.getFirst()
              .run(
                  env,
                  in,
                  at,
                  (value, p) -> {
                    env.step();
                    last.value = value;
                    last.at = p;
                  });
          if (last.value != null) {
            out.put(last.value, last.at);
          }
        });
  }

  private static JsonNode empty(Filter of, Env env, JsonNode in) {
    return Values.bool(first(of, env, in) == null);
  }

  /** Returns whether any value, or every value, satisfies the condition. */
  private static JsonNode decided(List<Filter> a, Env env, JsonNode in, boolean any) {
    Object found = new Object();
    try {
      a.getFirst()
          .each(
              env,
              in,
              value -> {
                env.step();
                a.getLast()
                    .each(
                        env,
                        value,
                        it -> {
                          if (Values.holds(it) == any) {
                            throw new Raised.Left(found);
                          }
                        });
              });
    } catch (Raised.Left left) {
      left.at(found);
      return Values.bool(any);
    }
    return Values.bool(!any);
  }

  private static JsonNode among(Filter of, Env env, JsonNode in) {
    Object found = new Object();
    try {
      of.each(
          env,
          in,
          value -> {
            env.step();
            if (env.all.budget().order().same(in, value)) {
              throw new Raised.Left(found);
            }
          });
    } catch (Raised.Left left) {
      left.at(found);
      return Values.bool(true);
    }
    return Values.bool(false);
  }
}
