package io.signalbox.runtime.expression;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Filters for literals, variables, pipes and sequences, and for constructing arrays, objects and
 * strings.
 */
final class Basics {
  private Basics() {}

  record Entry(Filter key, Filter value) {}

  static final class Literal extends Filter.One {
    final JsonNode value;

    Literal(JsonNode value) {
      super(1);
      this.value = value;
    }

    @Override
    JsonNode one(Env env, JsonNode in) {
      return value;
    }
  }

  static final class Variable extends Filter.One {
    private final int up;

    Variable(int up) {
      super(1);
      this.up = up;
    }

    @Override
    JsonNode one(Env env, JsonNode in) {
      return env.node(up);
    }
  }

  /** A variable that the caller supplies to the expression. */
  static final class Given extends Filter.One {
    private final String name;

    Given(String name) {
      super(1);
      this.name = name;
    }

    @Override
    JsonNode one(Env env, JsonNode in) {
      JsonNode value = env.all.variables().get(name);
      if (value == null) {
        throw new Budget.Exceeded("there is no variable $" + name + " here");
      }
      return value;
    }
  }

  static final class Pipe extends Filter {
    private final Filter left;
    private final Filter right;

    Pipe(Filter left, Filter right) {
      super(
          left.single && right.single,
          1 + (left.single ? highest(left, right) : left.height + right.height));
      this.left = left;
      this.right = right;
    }

    @Override
    void run(Env env, JsonNode in, @Nullable Path at, Output out) {
      if (at != null) {
        left.run(env, in, at, (value, p) -> right.run(env, value, p, out));
      } else if (left.single) {
        right.run(env, left.one(env, in), null, out);
      } else {
        left.run(env, in, null, (value, _) -> right.run(env, value, null, out));
      }
    }

    @Override
    JsonNode one(Env env, JsonNode in) {
      return right.one(env, left.one(env, in));
    }
  }

  static final class Comma extends Filter {
    private final List<Filter> parts;

    Comma(List<Filter> parts) {
      super(false, 1 + highest(parts.toArray(Filter[]::new)));
      this.parts = List.copyOf(parts);
    }

    @Override
    void run(Env env, JsonNode in, @Nullable Path at, Output out) {
      for (Filter part : parts) {
        env.step();
        part.run(env, in, at, out);
      }
    }
  }

  /** {@code [...]} */
  static final class ListOf extends Filter.One {
    private final Filter elements;

    ListOf(Filter elements) {
      super(1 + elements.height);
      this.elements = elements;
    }

    @Override
    JsonNode one(Env env, JsonNode in) {
      ArrayNode list = Values.list();
      Budget budget = env.all.budget();
      elements.each(
          env,
          in,
          value -> {
            budget.requireList(list.size() + 1L);
            list.add(value);
          });
      return env.made(list);
    }
  }

  /**
   * <code>{...}</code>: one object for each combination of keys and values. The first entry varies
   * slowest.
   */
  static final class ObjectOf extends Filter {
    private final List<Entry> entries;

    ObjectOf(List<Entry> entries) {
      super(
          entries.stream().allMatch(it -> it.key.single && it.value.single),
          1 + entries.stream().mapToInt(it -> it.key.height + it.value.height).sum());
      this.entries = List.copyOf(entries);
    }

    @Override
    void run(Env env, JsonNode in, @Nullable Path at, Output out) {
      if (single) {
        JsonNode value = one(env, in);
        out.put(value, Path.beside(at, in, value));
      } else {
        from(0, Values.object(), env, in, at, out);
      }
    }

    private void from(
        int i, ObjectNode before, Env env, JsonNode in, @Nullable Path at, Output out) {
      if (i == entries.size()) {
        out.put(env.made(before), Path.beside(at, in, before));
        return;
      }
      Entry entry = entries.get(i);
      entry.key.each(
          env,
          in,
          key ->
              entry.value.each(
                  env,
                  in,
                  value -> {
                    env.step();
                    ObjectNode next = Values.object();
                    next.setAll(before);
                    next.set(name(key), value);
                    from(i + 1, next, env, in, at, out);
                  }));
    }

    @Override
    JsonNode one(Env env, JsonNode in) {
      ObjectNode object = Values.object();
      for (Entry entry : entries) {
        String name = name(entry.key.one(env, in));
        object.set(name, entry.value.one(env, in));
      }
      return env.made(object);
    }

    private static String name(JsonNode key) {
      if (!key.isTextual()) {
        throw new Raised("Cannot use " + Values.described(key) + " as object key");
      }
      return key.textValue();
    }
  }

  /** An interpolated string. */
  static final class Text extends Filter {
    private final List<Filter> parts;

    Text(List<Filter> parts) {
      super(
          parts.stream().allMatch(it -> it.single),
          1 + parts.stream().mapToInt(it -> it.height).sum());
      this.parts = List.copyOf(parts);
    }

    @Override
    void run(Env env, JsonNode in, @Nullable Path at, Output out) {
      if (single) {
        JsonNode value = one(env, in);
        out.put(value, Path.beside(at, in, value));
      } else {
        from(parts.size() - 1, "", env, in, at, out);
      }
    }

    /** The last embedded expression varies slowest. */
    private void from(int i, String after, Env env, JsonNode in, @Nullable Path at, Output out) {
      if (i < 0) {
        JsonNode value = env.made(Values.text(after));
        out.put(value, Path.beside(at, in, value));
        return;
      }
      parts
          .get(i)
          .each(
              env,
              in,
              value -> {
                env.step();
                env.all.budget().requireText((double) value.textValue().length() + after.length());
                from(i - 1, value.textValue().concat(after), env, in, at, out);
              });
    }

    @Override
    JsonNode one(Env env, JsonNode in) {
      StringBuilder text = new StringBuilder();
      for (Filter part : parts) {
        text.append(part.one(env, in).textValue());
        env.all.budget().requireText(text.length());
      }
      return env.made(Values.text(text.toString()));
    }
  }
}
