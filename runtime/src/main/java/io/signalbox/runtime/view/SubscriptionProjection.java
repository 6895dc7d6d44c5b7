package io.signalbox.runtime.view;

import io.signalbox.protocol.RunId;
import io.signalbox.protocol.run.Fact;
import io.signalbox.protocol.run.Heard;
import io.signalbox.protocol.run.Turn;
import io.signalbox.runtime.event.Subscriptions;
import io.signalbox.runtime.event.Subscriptions.Wish;
import io.signalbox.runtime.run.Subscribed;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Keeps the subscription table in line with the journal, with two statements per batch. */
final class SubscriptionProjection {
  private final Map<String, Wish> begun = new LinkedHashMap<>();
  private final List<Wish> ended = new ArrayList<>();

  void apply(RunId run, Turn turn) {
    if (turn.copiedFrom().isPresent()) {
      return; // These subscriptions belong to the original run.
    }
    for (Fact fact : turn.facts()) {
      switch (fact) {
        case Fact.ListenStarted f ->
            begun.put(
                run.tenant() + "|" + f.subscription(),
                new Wish(run, f.subscription(), Subscribed.to(f)));
        case Fact.EventReceived f when f.heard().map(Heard::last).orElse(true) -> drop(run, f.id());
        case Fact.EventProcessed f when f.last() -> drop(run, f.id());
        case Fact.TaskCancelled f -> drop(run, f.id());
        case Fact.TaskFaulted f -> drop(run, f.id());
        default -> {} // No other event starts or ends a subscription.
      }
    }
  }

  /** Writes the collected changes. */
  void store(Connection connection) throws SQLException {
    if (!ended.isEmpty()) {
      Subscriptions.replace(connection, ended);
    }
    Subscriptions.add(connection, List.copyOf(begun.values()));
  }

  private void drop(RunId run, long id) {
    String subscription = run.id() + "-" + id;
    begun.remove(run.tenant() + "|" + subscription);
    ended.add(new Wish(run, subscription, List.of()));
  }
}
