package io.signalbox.runtime.expression;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.IntNode;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Filters that access parts of a value: the value itself, a field, an element, a slice or all
 * elements.
 */
final class Access {
  private Access() {}

  /** {@code .} */
  static final class Here extends Filter {
    Here() {
      super(true, 1);
    }

    @Override
    void run(Env env, JsonNode in, @Nullable Path at, Output out) {
      out.put(in, at);
    }

    @Override
    JsonNode one(Env env, JsonNode in) {
      return in;
    }
  }

  /** {@code .a} and {@code .[n]} with a literal key. */
  static final class Fixed extends Filter {
    private final Filter of;
    private final JsonNode key;

    Fixed(Filter of, JsonNode key) {
      super(of.single, of.height + 1);
      this.of = of;
      this.key = key;
    }

    @Override
    void run(Env env, JsonNode in, @Nullable Path at, Output out) {
      if (single && at == null) {
        out.put(one(env, in), null);
      } else {
        of.run(
            env,
            in,
            at,
            (value, p) -> {
              Path to = Path.to(p, value, key);
              out.put(get(env, value), to);
            });
      }
    }

    @Override
    JsonNode one(Env env, JsonNode in) {
      return get(env, of.one(env, in));
    }

    private JsonNode get(Env env, JsonNode value) {
      if (value.isObject() && key.isTextual()) {
        JsonNode field = value.get(key.textValue());
        return field == null ? Values.NULL : field;
      }
      return Places.get(env, value, key);
    }
  }

  /** {@code a[key]}: indexes each value with each key. Both are evaluated on the same input. */
  static final class Index extends Filter {
    private final Filter of;
    private final Filter key;

    Index(Filter of, Filter key) {
      super(of.single && key.single, of.height + key.height + 1);
      this.of = of;
      this.key = key;
    }

    @Override
    void run(Env env, JsonNode in, @Nullable Path at, Output out) {
      if (single && at == null) {
        out.put(one(env, in), null);
        return;
      }
      key.each(
          env,
          in,
          k ->
              of.run(
                  env,
                  in,
                  at,
                  (value, p) -> {
                    Path to = Path.to(p, value, k);
                    out.put(Places.get(env, value, k), to);
                  }));
    }

    @Override
    JsonNode one(Env env, JsonNode in) {
      JsonNode k = key.one(env, in);
      return Places.get(env, of.one(env, in), k);
    }
  }

  /** {@code a[from:to]} */
  static final class Range extends Filter {
    private final Filter from;
    private final Filter to;

    Range(Filter from, Filter to) {
      super(from.single && to.single, from.height + to.height + 1);
      this.from = from;
      this.to = to;
    }

    @Override
    void run(Env env, JsonNode in, @Nullable Path at, Output out) {
      from.each(env, in, begin -> to.each(env, in, end -> out.put(Places.slice(begin, end), null)));
    }

    @Override
    JsonNode one(Env env, JsonNode in) {
      return Places.slice(from.one(env, in), to.one(env, in));
    }
  }

  /** {@code a[]} */
  static final class Elements extends Filter {
    private final Filter of;

    Elements(Filter of) {
      super(false, of.height + 2);
      this.of = of;
    }

    @Override
    void run(Env env, JsonNode in, @Nullable Path at, Output out) {
      if (of.single && at == null) {
        through(env, of.one(env, in), null, out);
      } else {
        of.run(env, in, at, (value, p) -> through(env, value, p, out));
      }
    }

    static void through(Env env, JsonNode value, @Nullable Path at, Output out) {
      Path.through(at, value);
      if (value.isArray()) {
        for (int i = 0; i < value.size(); i++) {
          env.step();
          out.put(value.get(i), at == null ? null : at.plus(IntNode.valueOf(i)));
        }
      } else if (value.isObject()) {
        for (Map.Entry<String, JsonNode> entry : value.properties()) {
          env.step();
          out.put(entry.getValue(), at == null ? null : at.plus(Values.text(entry.getKey())));
        }
      } else {
        throw new Raised("Cannot iterate over " + Values.described(value));
      }
    }
  }
}
