package io.signalbox.protocol.event;

import io.signalbox.protocol.definition.EventFilter;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The events that a subscription gets although they were published before it existed.
 *
 * @param filters the correlated filters of the listen task
 * @param since the start of the run; the router goes back to the event that started it
 * @param listeningSince the start of the task; events that the run had taken by then are left out
 * @param returned the keys of events that an earlier task took but did not use
 * @param root the ancestor whose trigger counts in place of the run's own
 * @param isExact whether the router does not go back from {@code since} at all
 */
public record EventBacklog(
    List<EventFilter> filters,
    Instant since,
    Instant listeningSince,
    List<String> returned,
    Optional<String> root,
    boolean isExact) {
  public static final EventBacklog NONE =
      new EventBacklog(List.of(), Instant.EPOCH, Instant.EPOCH, List.of(), Optional.empty(), false);

  public EventBacklog {
    filters = List.copyOf(filters);
    returned = List.copyOf(returned);
  }
}
