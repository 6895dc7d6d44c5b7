package io.signalbox.runtime.run;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.definition.Flow;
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
public record Cursor(
    String steps, Optional<String> current, JsonNode value, boolean settled, Optional<Flow> then) {
  static Cursor start(String steps, JsonNode value) {
    return new Cursor(steps, Optional.empty(), value, false, Optional.empty());
  }

  Cursor at(String step) {
    return new Cursor(steps, Optional.of(step), value, false, Optional.empty());
  }

  Cursor settle(JsonNode output, Optional<Flow> flow) {
    return new Cursor(steps, current, output, true, flow);
  }
}
