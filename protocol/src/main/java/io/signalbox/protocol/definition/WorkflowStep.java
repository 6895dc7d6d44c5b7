package io.signalbox.protocol.definition;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Optional;

/**
 * A named task together with the properties that all kinds of task share.
 *
 * @param when the {@code if} expression; the task is skipped if it is false
 * @param timeout the DSL's {@code timeout.after}: a duration object, an ISO 8601 string or an
 *     expression
 * @param source the task as written
 * @param beyond the task's {@code metadata.signalbox}
 */
public record WorkflowStep(
    String pointer,
    String name,
    WorkflowTask task,
    Optional<String> when,
    Optional<JsonNode> inputFrom,
    Optional<JsonNode> outputAs,
    Optional<JsonNode> exportAs,
    Optional<JsonNode> timeout,
    FlowDirective then,
    JsonNode source,
    TaskMetadata beyond) {
  /**
   * Returns whether the step's input is the arguments of a function call instead of the data that
   * flows into the call.
   */
  public boolean isGiven() {
    return inputFrom.isPresent() && source.at("/input/from").isMissingNode();
  }
}
