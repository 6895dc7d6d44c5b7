package io.signalbox.runtime.expression;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.IntNode;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;

/**
 * Destructures a value and binds its parts, using the first alternative pattern that raises no
 * error.
 */
final class Destructuring {
  /** A pattern whose variables are resolved to slots. */
  sealed interface Shape {
    record Name(int variable) implements Shape {}

    record Items(List<Shape> items) implements Shape {}

    /**
     * A field of an object pattern. {@code bound} holds the slot that receives the field's value,
     * if there is one.
     */
    record Field(Filter key, List<Integer> bound, List<Shape> value) {}

    record Fields(List<Field> fields) implements Shape {}
  }

  private final List<Shape> shapes;
  private final int variables;
  private final boolean plain;

  Destructuring(List<Shape> shapes, int variables) {
    this.shapes = List.copyOf(shapes);
    this.variables = variables;
    this.plain = shapes.size() == 1 && shapes.getFirst() instanceof Shape.Name;
  }

  /** Returns whether the pattern is a single variable, which binds each value exactly once. */
  boolean isPlain() {
    return plain;
  }

  /** Runs the body with the parts of the value bound. */
  void bind(Env env, JsonNode value, Filter.Output out, Bound body) {
    if (plain) {
      body.run(env.with(value), out);
    } else {
      from(0, env, value, out, body);
    }
  }

  /** The code that runs with the bound variables. */
  interface Bound {
    void run(Env env, Filter.Output out);
  }

  private void from(int i, Env env, JsonNode value, Filter.Output out, Bound body) {
    if (i == shapes.size() - 1) {
      match(shapes.get(i), env, value, out, body);
      return;
    }
    Control.attempt(
        env,
        out,
        guarded -> match(shapes.get(i), env, value, guarded, body),
        _ -> from(i + 1, env, value, out, body));
  }

  private void match(Shape shape, Env env, JsonNode value, Filter.Output out, Bound body) {
    JsonNode[] none = new JsonNode[variables];
    Arrays.fill(none, Values.NULL);
    match(
        shape,
        env,
        value,
        none,
        parts -> {
          Env inner = env;
          for (JsonNode part : parts) {
            inner = inner.with(part);
          }
          body.run(inner, out);
        });
  }

  private static void match(
      Shape shape, Env env, JsonNode value, JsonNode[] parts, Consumer<JsonNode[]> then) {
    switch (shape) {
      case Shape.Name name -> then.accept(with(parts, name.variable(), value));
      case Shape.Items items -> item(items.items(), 0, env, value, parts, then);
      case Shape.Fields fields -> field(fields.fields(), 0, env, value, parts, then);
    }
  }

  private static JsonNode[] with(JsonNode[] parts, int variable, JsonNode value) {
    JsonNode[] next = parts.clone();
    next[variable] = value;
    return next;
  }

  private static void item(
      List<Shape> items,
      int i,
      Env env,
      JsonNode value,
      JsonNode[] parts,
      Consumer<JsonNode[]> then) {
    if (i == items.size()) {
      then.accept(parts);
      return;
    }
    JsonNode item = Places.get(env, value, IntNode.valueOf(i));
    match(items.get(i), env, item, parts, next -> item(items, i + 1, env, value, next, then));
  }

  private static void field(
      List<Shape.Field> fields,
      int i,
      Env env,
      JsonNode value,
      JsonNode[] parts,
      Consumer<JsonNode[]> then) {
    if (i == fields.size()) {
      then.accept(parts);
      return;
    }
    Shape.Field field = fields.get(i);
    field
        .key()
        .each(
            env,
            value,
            key -> {
              env.step();
              if (!key.isTextual()) {
                throw new Raised(
                    "Cannot index " + Values.type(value) + " with " + Values.described(key));
              }
              JsonNode part = Places.get(env, value, key);
              JsonNode[] next = parts;
              for (int variable : field.bound()) {
                next = with(next, variable, part);
              }
              Consumer<JsonNode[]> rest = all -> field(fields, i + 1, env, value, all, then);
              if (field.value().isEmpty()) {
                rest.accept(next);
              } else {
                match(field.value().getFirst(), env, part, next, rest);
              }
            });
  }
}
