package io.signalbox.runtime.expression;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Built-in functions that select values, raise errors or work with paths. */
final class Selecting {
  static final Map<String, Custom.Maker> FUNCTIONS =
      Map.of(
          "empty/0",
          a -> Custom.many(a, (_, _, _, _) -> {}),
          "error/0",
          a -> Custom.many(a, (_, in, _, _) -> raise(in)),
          "error/1",
          a -> Custom.many(a, (env, in, _, _) -> a.getFirst().each(env, in, Selecting::raise)),
          "select/1",
          Selecting::select,
          "path/1",
          Selecting::path,
          "getpath/1",
          Selecting::getpath);

  private Selecting() {}

  private static void raise(JsonNode value) {
    throw new Raised(value);
  }

  private static Filter select(List<Filter> a) {
    Filter condition = a.getFirst();
    return Custom.many(
        a,
        (env, in, at, out) -> {
          if (!condition.single) {
            condition.each(
                env,
                in,
                value -> {
                  if (Values.holds(value)) {
                    out.put(in, at);
                  }
                });
          } else if (Values.holds(condition.one(env, in))) {
            out.put(in, at);
          }
        });
  }

  private static Filter path(List<Filter> a) {
    return Custom.many(
        a,
        (env, in, at, out) ->
            a.getFirst()
                .run(
                    env,
                    in,
                    Path.ROOT,
                    (value, p) -> {
                      env.step();
                      JsonNode path = (p == null ? Path.ROOT : p).list(value);
                      out.put(path, Path.beside(at, in, path));
                    }));
  }

  private static Filter getpath(List<Filter> a) {
    return Custom.many(
        a,
        (env, in, at, out) ->
            a.getFirst()
                .each(
                    env,
                    in,
                    path -> {
                      env.step();
                      JsonNode value = Rewriting.get(env, in, path);
                      out.put(value, after(at, in, path));
                    }));
  }

  private static @Nullable Path after(@Nullable Path at, JsonNode in, JsonNode path) {
    Path to = at;
    for (JsonNode key : path) {
      to = Path.to(to, in, key);
    }
    return to;
  }
}
