package io.signalbox.runtime.run.state;

import io.signalbox.protocol.definition.EventFilter;
import io.signalbox.protocol.run.RunEvent;
import java.util.List;

/** Derives the filters that a run subscribes to when it starts to listen. All methods are pure. */
public final class SubscriptionFilters {
  private SubscriptionFilters() {}

  /** Returns all filters, including those that end the listening. */
  public static List<EventFilter> of(RunEvent.ListenStarted event) {
    return event.listening().map(ListenEventApplier::allFilters).orElse(List.of(event.filter()));
  }
}
