package io.signalbox.engine.run.state;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.definition.FlowDirective;
import java.util.Optional;

/**
 * The position in a list of steps.
 *
 * @param steps the JSON pointer of the list
 * @param current the step in progress, or the last completed one
 * @param value the input of the current step, or its output once it is settled
 * @param settled whether the current step has completed
 * @param then the flow directive that a switch chose
 */
public record StepCursor(
    String steps,
    Optional<String> current,
    JsonNode value,
    boolean settled,
    Optional<FlowDirective> then) {
  static StepCursor start(String steps, JsonNode value) {
    return new StepCursor(steps, Optional.empty(), value, false, Optional.empty());
  }

  StepCursor at(String step) {
    return new StepCursor(steps, Optional.of(step), value, false, Optional.empty());
  }

  StepCursor settle(JsonNode output, Optional<FlowDirective> flow) {
    return new StepCursor(steps, current, output, true, flow);
  }
}
