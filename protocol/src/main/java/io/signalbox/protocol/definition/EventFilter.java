package io.signalbox.protocol.definition;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Map;
import java.util.Optional;

/**
 * Selects events (DSL reference, "Event Filter").
 *
 * @param with the required attributes, each a literal, a regular expression or an expression that
 *     must be true for the attribute; an empty map matches every event
 * @param correlate the correlations by name; within one consumption, the same name requires the
 *     same value in every filter
 */
public record EventFilter(
    Map<String, JsonNode> with, Optional<Map<String, EventCorrelation>> correlate) {
  /** The filter that matches every event. */
  public static final EventFilter MATCH_ALL = new EventFilter(Map.of());

  public EventFilter {
    with = Map.copyOf(with);
    correlate = correlate.filter(it -> !it.isEmpty()).map(Map::copyOf);
  }

  public EventFilter(Map<String, JsonNode> with) {
    this(with, Optional.empty());
  }

  /** Returns the correlations by name, or an empty map if there are none. */
  public Map<String, EventCorrelation> correlations() {
    return correlate.orElse(Map.of());
  }
}
