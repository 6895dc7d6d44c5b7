package io.signalbox.protocol.catalog;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.event.CloudEvent;
import java.util.List;
import java.util.Optional;

/**
 * What the outside is taken to do at one task of a workflow that is only tried; the same each time
 * that it comes there.
 *
 * @param result what its call answers
 * @param status with which the call fails instead, as in HTTP
 * @param decision of the people who are asked there
 * @param events that arrive while it listens, in this order
 */
public record StandIn(
    Optional<JsonNode> result,
    Optional<Integer> status,
    Optional<Decision> decision,
    List<CloudEvent> events) {
  /** Nothing is said. */
  public static final StandIn NONE =
      new StandIn(Optional.empty(), Optional.empty(), Optional.empty(), List.of());

  public StandIn {
    events = List.copyOf(events);
  }

  /** What people do with a question; {@code NOBODY} lets its time pass. */
  public enum Decision {
    APPROVE,
    REJECT,
    NOBODY
  }
}
