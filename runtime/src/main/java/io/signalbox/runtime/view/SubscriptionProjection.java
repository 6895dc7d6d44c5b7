package io.signalbox.runtime.view;

import io.signalbox.engine.run.state.ListenEventApplier;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.run.ListenMatch;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunEventBatch;
import io.signalbox.runtime.event.SubscriptionTable;
import io.signalbox.runtime.event.SubscriptionTable.Subscription;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Keeps the subscription table in line with the journal, with two statements per batch. */
final class SubscriptionProjection {
  private final Map<String, Subscription> started = new LinkedHashMap<>();
  private final List<Subscription> ended = new ArrayList<>();

  void apply(RunId run, RunEventBatch batch) {
    if (batch.copiedFrom().isPresent()) {
      return; // These subscriptions belong to the original run.
    }
    for (RunEvent event : batch.facts()) {
      switch (event) {
        case RunEvent.ListenStarted typed ->
            started.put(
                run.tenant() + "|" + typed.subscription(),
                new Subscription(
                    run, typed.subscription(), ListenEventApplier.subscriptionFilters(typed)));
        case RunEvent.EventReceived typed when typed.heard().map(ListenMatch::last).orElse(true) ->
            drop(run, typed.id());
        case RunEvent.EventProcessed typed when typed.last() -> drop(run, typed.id());
        case RunEvent.TaskCancelled typed -> drop(run, typed.id());
        case RunEvent.TaskFaulted typed -> drop(run, typed.id());
        default -> {} // No other event starts or ends a subscription.
      }
    }
  }

  /** Writes the collected changes. */
  void store(Connection connection) throws SQLException {
    if (!ended.isEmpty()) {
      SubscriptionTable.replace(connection, ended);
    }
    SubscriptionTable.add(connection, List.copyOf(started.values()));
  }

  private void drop(RunId run, long id) {
    String subscription = run.id() + "-" + id;
    started.remove(run.tenant() + "|" + subscription);
    ended.add(new Subscription(run, subscription, List.of()));
  }
}
