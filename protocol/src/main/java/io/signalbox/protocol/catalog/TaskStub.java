package io.signalbox.protocol.catalog;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.event.CloudEvent;
import java.util.List;
import java.util.Optional;

/**
 * Simulates the outside world for one task of a dry run. It behaves the same every time the task
 * runs.
 *
 * @param result the result of the task's call
 * @param status the HTTP status with which the call fails instead
 * @param decision the decision of the task's approvers
 * @param events the events that arrive, in order, while the task listens
 */
public record TaskStub(
    Optional<JsonNode> result,
    Optional<Integer> status,
    Optional<Decision> decision,
    List<CloudEvent> events) {
  /** A stub that specifies nothing. */
  public static final TaskStub NONE =
      new TaskStub(Optional.empty(), Optional.empty(), Optional.empty(), List.of());

  public TaskStub {
    events = List.copyOf(events);
  }

  /** The response to an approval request. {@code NOBODY} lets the request expire. */
  public enum Decision {
    APPROVE,
    REJECT,
    NOBODY
  }
}
