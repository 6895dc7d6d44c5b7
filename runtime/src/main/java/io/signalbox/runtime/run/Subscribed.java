package io.signalbox.runtime.run;

import io.signalbox.protocol.definition.EventFilter;
import io.signalbox.protocol.run.Fact;
import java.util.List;

/** Derives the filters that a run subscribes to when it starts to listen. All methods are pure. */
public final class Subscribed {
  private Subscribed() {}

  /** Returns all filters, including those that end the listening. */
  public static List<EventFilter> to(Fact.ListenStarted fact) {
    return fact.listening().map(HearingFacts::all).orElse(List.of(fact.filter()));
  }
}
