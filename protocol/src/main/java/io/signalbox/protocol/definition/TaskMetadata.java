package io.signalbox.protocol.definition;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Map;
import java.util.Optional;

/**
 * Signalbox-specific settings that a task declares in its {@code metadata.signalbox}.
 *
 * @param compensation the tasks that undo this task after it has completed
 * @param labels the labels, literals or expressions, that are added to the run when the task
 *     completes
 */
public record TaskMetadata(Optional<StepList> compensation, Map<String, JsonNode> labels) {
  public static final TaskMetadata EMPTY = new TaskMetadata(Optional.empty(), Map.of());

  public TaskMetadata {
    labels = Map.copyOf(labels);
  }
}
