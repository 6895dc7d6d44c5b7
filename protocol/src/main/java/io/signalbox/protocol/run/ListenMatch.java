package io.signalbox.protocol.run;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Map;
import java.util.Optional;

/**
 * Describes how a received event matched a listen task.
 *
 * @param slot the number of the matching filter; the filters of {@code until} are numbered after
 *     the others
 * @param learnt the correlation values that this event established, by name
 * @param last whether the task needs no more events
 * @param raw the event's data as text, if the task reads it that way
 */
public record ListenMatch(
    int slot, Map<String, String> learnt, boolean last, Optional<JsonNode> raw) {
  public ListenMatch {
    learnt = Map.copyOf(learnt);
  }
}
