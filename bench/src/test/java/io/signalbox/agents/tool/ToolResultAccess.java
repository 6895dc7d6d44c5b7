package io.signalbox.agents.tool;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.agents.tool.outcome.OutcomeClassifier;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.tool.ToolDefinition;
import java.util.Optional;

/** Gives the simulator the real evaluation of a tool's {@code failsWhen}. */
public final class ToolResultAccess {
  private ToolResultAccess() {}

  public static Optional<Outcome> findFailure(
      ToolDefinition tool, OutcomeClassifier classifier, String condition, JsonNode result) {
    return new ToolResultValidator(tool, classifier).findFailure(condition, result);
  }
}
