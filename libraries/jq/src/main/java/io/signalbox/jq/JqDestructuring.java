package io.signalbox.jq;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.IntNode;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;

/**
 * Destructures a value and binds its parts, using the first alternative pattern that raises no
 * error.
 */
final class JqDestructuring {
  /** A pattern whose variables are resolved to slots. */
  sealed interface Shape {
    record Name(int variable) implements Shape {}

    record Items(List<Shape> items) implements Shape {}

    /**
     * A field of an object pattern. {@code bound} holds the slot that receives the field's value,
     * if there is one.
     */
    record Field(JqFilter key, List<Integer> bound, List<Shape> value) {}

    record Fields(List<Field> fields) implements Shape {}
  }

  private final List<Shape> shapes;
  private final int variableCount;
  private final boolean singleVariable;

  JqDestructuring(List<Shape> shapes, int variableCount) {
    this.shapes = List.copyOf(shapes);
    this.variableCount = variableCount;
    this.singleVariable = shapes.size() == 1 && shapes.getFirst() instanceof Shape.Name;
  }

  /** Returns whether the pattern is a single variable, which binds each value exactly once. */
  boolean isSingleVariable() {
    return singleVariable;
  }

  /** Runs the body with the parts of the value bound. */
  void bind(JqEnvironment env, JsonNode value, JqFilter.Output out, Body body) {
    if (singleVariable) {
      body.run(env.with(value), out);
    } else {
      tryPatterns(0, env, value, out, body);
    }
  }

  /** The code that runs with the bound variables. */
  interface Body {
    void run(JqEnvironment env, JqFilter.Output out);
  }

  private void tryPatterns(
      int i, JqEnvironment env, JsonNode value, JqFilter.Output out, Body body) {
    if (i == shapes.size() - 1) {
      match(shapes.get(i), env, value, out, body);
      return;
    }
    JqControlFilters.runCatching(
        env,
        out,
        guarded -> match(shapes.get(i), env, value, guarded, body),
        _ -> tryPatterns(i + 1, env, value, out, body));
  }

  private void match(
      Shape shape, JqEnvironment env, JsonNode value, JqFilter.Output out, Body body) {
    JsonNode[] unbound = new JsonNode[variableCount];
    Arrays.fill(unbound, JqValues.NULL);
    match(
        shape,
        env,
        value,
        unbound,
        slots -> {
          JqEnvironment inner = env;
          for (JsonNode part : slots) {
            inner = inner.with(part);
          }
          body.run(inner, out);
        });
  }

  private static void match(
      Shape shape,
      JqEnvironment env,
      JsonNode value,
      JsonNode[] slots,
      Consumer<JsonNode[]> continuation) {
    switch (shape) {
      case Shape.Name name -> continuation.accept(with(slots, name.variable(), value));
      case Shape.Items items -> matchItems(items.items(), 0, env, value, slots, continuation);
      case Shape.Fields fields -> matchFields(fields.fields(), 0, env, value, slots, continuation);
    }
  }

  private static JsonNode[] with(JsonNode[] slots, int variable, JsonNode value) {
    JsonNode[] next = slots.clone();
    next[variable] = value;
    return next;
  }

  private static void matchItems(
      List<Shape> items,
      int i,
      JqEnvironment env,
      JsonNode value,
      JsonNode[] slots,
      Consumer<JsonNode[]> continuation) {
    if (i == items.size()) {
      continuation.accept(slots);
      return;
    }
    JsonNode item = JqIndexing.get(env, value, IntNode.valueOf(i));
    match(
        items.get(i),
        env,
        item,
        slots,
        next -> matchItems(items, i + 1, env, value, next, continuation));
  }

  private static void matchFields(
      List<Shape.Field> fields,
      int i,
      JqEnvironment env,
      JsonNode value,
      JsonNode[] slots,
      Consumer<JsonNode[]> continuation) {
    if (i == fields.size()) {
      continuation.accept(slots);
      return;
    }
    Shape.Field field = fields.get(i);
    field
        .key()
        .forEachValue(
            env,
            value,
            key -> {
              env.step();
              if (!key.isTextual()) {
                throw new JqErrorException(
                    "Cannot index " + JqValues.typeName(value) + " with " + JqValues.describe(key));
              }
              JsonNode part = JqIndexing.get(env, value, key);
              JsonNode[] next = slots;
              for (int variable : field.bound()) {
                next = with(next, variable, part);
              }
              Consumer<JsonNode[]> rest =
                  matched -> matchFields(fields, i + 1, env, value, matched, continuation);
              if (field.value().isEmpty()) {
                rest.accept(next);
              } else {
                match(field.value().getFirst(), env, part, next, rest);
              }
            });
  }
}
