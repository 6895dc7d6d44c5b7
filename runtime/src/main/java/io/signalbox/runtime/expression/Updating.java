package io.signalbox.runtime.expression;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import org.jspecify.annotations.Nullable;

/**
 * {@code =}, {@code |=} and the other assignments, which return the input with some paths updated.
 */
final class Updating extends Filter {
  /**
   * Computes the replacement for a value, or null to delete it. The operand is the right side, as
   * in {@code +=}.
   */
  interface Change {
    @Nullable JsonNode of(Env env, JsonNode before, JsonNode operand);
  }

  private final Filter places;
  private final Filter operand;
  private final Change change;

  /** The operand is evaluated on the input, and each of its values produces one result. */
  Updating(Filter places, Filter operand, Change change, int height) {
    super(operand.single, places.height + operand.height + height + 3);
    this.places = places;
    this.operand = operand;
    this.change = change;
  }

  /** Creates {@code paths |= update}, on which {@code map_values} and others are built. */
  static Updating of(Filter places, Filter update) {
    return new Updating(
        places,
        new Basics.Literal(Values.NULL),
        (env, before, _) -> Taking.first(update, env, before),
        update.height);
  }

  @Override
  void run(Env env, JsonNode in, @Nullable Path at, Output out) {
    operand.each(
        env,
        in,
        value -> {
          JsonNode changed = changed(env, in, value);
          out.put(changed, Path.beside(at, in, changed));
        });
  }

  @Override
  JsonNode one(Env env, JsonNode in) {
    return changed(env, in, operand.one(env, in));
  }

  /**
   * Replaces the value at each path with the update's first output, or deletes the path if there is
   * none.
   */
  private JsonNode changed(Env env, JsonNode in, JsonNode value) {
    Rewriting rewriting = new Rewriting(env, in);
    ArrayNode gone = Values.list();
    places.run(
        env,
        in,
        Path.ROOT,
        (at, p) -> {
          env.step();
          JsonNode path = (p == null ? Path.ROOT : p).list(at);
          JsonNode next = change.of(env, rewriting.get(path), value);
          if (next == null) {
            gone.add(path);
          } else {
            rewriting.set(path, next);
          }
        });
    JsonNode changed = rewriting.done();
    return gone.isEmpty() ? changed : Deleting.delete(env, changed, gone);
  }
}
