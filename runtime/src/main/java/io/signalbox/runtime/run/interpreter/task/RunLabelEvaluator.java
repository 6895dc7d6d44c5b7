package io.signalbox.runtime.run.interpreter.task;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.jq.Expressions;
import io.signalbox.protocol.definition.WorkflowStep;
import io.signalbox.protocol.run.ReservedLabels;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.runtime.run.interpreter.decision.DecisionContext;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Evaluates the labels that a completed task sets on its run ({@code metadata.signalbox.labels}).
 */
final class RunLabelEvaluator {
  private RunLabelEvaluator() {}

  /**
   * Returns the task's change to the run's labels; empty if there is none.
   *
   * @param variables the variables, including {@code $output}
   * @throws IllegalArgumentException if a value is not a scalar, or the labels are too many or too
   *     long
   */
  static Optional<RunEvent> evaluate(
      DecisionContext context,
      WorkflowStep step,
      JsonNode output,
      Map<String, JsonNode> variables) {
    if (step.beyond().labels().isEmpty()) {
      return Optional.empty();
    }
    Map<String, String> current = context.state().startInfo().labels();
    Map<String, String> added = new HashMap<>();
    List<String> removed = new ArrayList<>();
    step.beyond()
        .labels()
        .forEach(
            (key, value) -> {
              if (ReservedLabels.contains(key)) {
                throw new IllegalArgumentException(
                    "Only the gateway sets the label '" + key + "'. Choose another name.");
              }
              JsonNode label = Expressions.evaluateTemplate(value, output, variables);
              if (!label.isNull()) {
                added.put(key, text(context, key, label));
              } else if (current.containsKey(key)) {
                removed.add(key);
              }
            });
    added.entrySet().removeIf(label -> label.getValue().equals(current.get(label.getKey())));
    Map<String, String> all = new HashMap<>(current);
    all.putAll(added);
    all.keySet().removeAll(removed);
    int max = context.bounds().beyond().labels();
    if (all.size() > max) {
      throw new IllegalArgumentException(
          "The run would have %d labels; it may have %d (signalbox.runtime.runs.extensions.labels)."
              .formatted(all.size(), max));
    }
    return added.isEmpty() && removed.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new RunEvent.RunLabelled(step.pointer(), added, removed.stream().sorted().toList()));
  }

  private static String text(DecisionContext context, String key, JsonNode label) {
    if (label.isContainerNode()) {
      throw new IllegalArgumentException(
          "Label " + key + " must be a string, a number or a boolean.");
    }
    String text = label.asText();
    int max = context.bounds().beyond().labelLength();
    if (key.length() > max || text.length() > max) {
      throw new IllegalArgumentException(
          "label %s is longer than %d characters (signalbox.runtime.runs.extensions.label-length)"
              .formatted(key.length() > max ? key.substring(0, max) : key, max));
    }
    return text;
  }
}
