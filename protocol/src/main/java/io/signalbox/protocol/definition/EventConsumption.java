package io.signalbox.protocol.definition;

import java.util.List;
import java.util.Optional;

/**
 * Specifies which events are consumed and when consumption ends (DSL reference, "Event Consumption
 * Strategy").
 *
 * @param filters never empty; {@code any: []} becomes a single filter that matches every event
 * @param untilHolds a condition on the array of events consumed so far that ends consumption
 * @param untilHeard the events that end consumption; they are not included in the result
 */
public record EventConsumption(
    Mode mode,
    List<EventFilter> filters,
    Optional<String> untilHolds,
    Optional<EventConsumption> untilHeard) {
  public EventConsumption {
    filters = List.copyOf(filters);
  }

  /** How many events are required. */
  public enum Mode {
    /** One event that matches the only filter. */
    ONE,
    /** One event that matches any filter or, with {@code until}, all that arrive before the end. */
    ANY,
    /** One event for each filter. */
    ALL
  }

  /** Returns whether a single event ends consumption. */
  public boolean single() {
    return mode == Mode.ONE
        || (mode == Mode.ANY && untilHolds.isEmpty() && untilHeard.isEmpty())
        || (mode == Mode.ALL && filters.size() == 1);
  }
}
