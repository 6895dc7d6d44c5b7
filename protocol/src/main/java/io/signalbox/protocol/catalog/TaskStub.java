package io.signalbox.protocol.catalog;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.event.CloudEvent;
import java.util.List;
import java.util.Optional;

/**
 * One answer of the outside world in a dry run. The stubs of one task answer its requests in order,
 * and the last one repeats.
 *
 * @param task the name or the JSON pointer of the task
 * @param result the result of the task's call
 * @param status the HTTP status with which the call fails instead
 * @param decision the decision of the task's approvers
 * @param reason their comment
 * @param data the fields that they change
 * @param events the events that arrive, in order, while the task listens. An empty list lets its
 *     timeout pass.
 */
public record TaskStub(
    String task,
    Optional<JsonNode> result,
    Optional<Integer> status,
    Optional<Decision> decision,
    Optional<String> reason,
    Optional<JsonNode> data,
    Optional<List<CloudEvent>> events) {

  public TaskStub {
    events = events.map(List::copyOf);
  }

  /** The response to an approval request. {@code NOBODY} lets the request expire. */
  public enum Decision {
    APPROVE,
    REJECT,
    NOBODY
  }
}
