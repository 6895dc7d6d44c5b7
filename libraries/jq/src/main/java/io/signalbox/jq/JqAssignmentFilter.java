package io.signalbox.jq;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import org.jspecify.annotations.Nullable;

/**
 * {@code =}, {@code |=} and the other assignments, which return the input with some paths updated.
 */
final class JqAssignmentFilter extends JqFilter {
  /**
   * Computes the replacement for a value, or null to delete it. The operand is the right side, as
   * in {@code +=}.
   */
  interface Change {
    @Nullable JsonNode apply(JqEnvironment env, JsonNode current, JsonNode operand);
  }

  private final JqFilter paths;
  private final JqFilter operand;
  private final Change change;

  /** The operand is evaluated on the input, and each of its values produces one result. */
  JqAssignmentFilter(JqFilter paths, JqFilter operand, Change change, int height) {
    super(operand.singleValued, paths.height + operand.height + height + 3);
    this.paths = paths;
    this.operand = operand;
    this.change = change;
  }

  /** Creates {@code paths |= update}, on which {@code map_values} and others are built. */
  static JqAssignmentFilter of(JqFilter paths, JqFilter update) {
    return new JqAssignmentFilter(
        paths,
        new JqBasicFilters.Literal(JqValues.NULL),
        (env, current, _) -> JqGeneratorFunctions.first(update, env, current),
        update.height);
  }

  @Override
  void run(JqEnvironment env, JsonNode input, @Nullable JqPath at, Output out) {
    operand.forEachValue(
        env,
        input,
        value -> {
          JsonNode changed = applyUpdates(env, input, value);
          out.emit(changed, JqPath.ofComputed(at, input, changed));
        });
  }

  @Override
  JsonNode evaluateSingle(JqEnvironment env, JsonNode input) {
    return applyUpdates(env, input, operand.evaluateSingle(env, input));
  }

  /**
   * Replaces the value at each path with the update's first output, or deletes the path if there is
   * none.
   */
  private JsonNode applyUpdates(JqEnvironment env, JsonNode input, JsonNode value) {
    JqPathUpdater updater = new JqPathUpdater(env, input);
    ArrayNode deleted = JqValues.newArray();
    paths.run(
        env,
        input,
        JqPath.ROOT,
        (at, valuePath) -> {
          env.step();
          JsonNode path = (valuePath == null ? JqPath.ROOT : valuePath).toArray(at);
          JsonNode next = change.apply(env, updater.get(path), value);
          if (next == null) {
            deleted.add(path);
          } else {
            updater.set(path, next);
          }
        });
    JsonNode changed = updater.finish();
    return deleted.isEmpty() ? changed : JqPathDeleter.delete(env, changed, deleted);
  }
}
