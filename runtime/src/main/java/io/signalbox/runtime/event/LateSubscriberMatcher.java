package io.signalbox.runtime.event;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.event.CloudEvent;
import io.signalbox.protocol.journal.UnreadableRows;
import io.signalbox.runtime.event.SubscriptionTable.Subscription;
import io.signalbox.runtime.match.EventMatcher;
import io.signalbox.runtime.match.EventRoutingKey;
import io.signalbox.runtime.run.state.ListenEventApplier;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Finds events that arrived shortly before a run subscribed to them. */
final class LateSubscriberMatcher {
  private LateSubscriberMatcher() {}

  /**
   * Takes a shared lock that marks events of these tenants as being published until the transaction
   * ends.
   */
  static void lockForPublishing(Connection connection, List<String> tenants) throws SQLException {
    lock(connection, "pg_advisory_xact_lock_shared", tenants);
  }

  /**
   * Returns the deliveries of events that preceded these committed subscriptions. Publishers that
   * start later see the subscriptions, and this method waits for those that started earlier.
   */
  static List<EventDelivery> find(
      Database database, List<Subscription> subscriptions, EventSettings settings)
      throws SQLException {
    List<String> tenants =
        subscriptions.stream().map(it -> it.run().tenant()).distinct().sorted().toList();
    database.callBlocking(
        connection -> {
          lock(connection, "pg_advisory_xact_lock", tenants);
          return true;
        });
    return database.callBlocking(
        connection -> {
          List<EventDelivery> found = new ArrayList<>();
          for (Subscription subscription : subscriptions) {
            found.addAll(find(connection, subscription, settings.lookback(), settings.batch()));
          }
          DeliveryTable.insert(connection, found, settings.minBackoff());
          return found;
        });
  }

  /**
   * Offers events that one subscription did not want to the run's newer subscriptions.
   * Subscriptions that the run creates later find them among the earlier events.
   */
  static List<EventDelivery> reroute(
      Connection connection, List<EventDelivery> unmatched, Duration retryAfter)
      throws SQLException {
    lockForPublishing(
        connection, unmatched.stream().map(it -> it.run().tenant()).distinct().sorted().toList());
    DeliveryTable.markDelivered(connection, unmatched, false);
    List<EventDelivery> found = new ArrayList<>();
    for (EventDelivery delivery : inArrivalOrder(connection, unmatched)) {
      for (Subscription subscription : SubscriptionTable.findByRun(connection, delivery.run())) {
        if (ListenEventApplier.executionId(subscription.id())
                > ListenEventApplier.executionId(delivery.target())
            && matches(
                subscription,
                subscription.filters().stream().map(EventRoutingKey::of).toList(),
                delivery.event().toJson())) {
          found.add(
              new EventDelivery(
                  delivery.run(), subscription.id(), delivery.event(), Optional.empty()));
        }
      }
    }
    DeliveryTable.insert(connection, found, retryAfter);
    return found;
  }

  private static List<EventDelivery> inArrivalOrder(
      Connection connection, List<EventDelivery> deliveries) throws SQLException {
    return Sql.query(
        connection,
        """
            select d.place from unnest(?, ?, ?) with ordinality as d (tenant, source, id, place)
              join inbox i on (i.tenant, i.source, i.id) = (d.tenant, d.source, d.id)
             order by i.received_at, d.place
            """,
        row -> deliveries.get(row.getInt("place") - 1),
        Sql.column(deliveries, it -> it.run().tenant()),
        Sql.column(deliveries, it -> it.event().source()),
        Sql.column(deliveries, it -> it.event().id()));
  }

  private static void lock(Connection connection, String lockFunction, List<String> tenants)
      throws SQLException {
    for (String tenant : tenants) {
      Sql.execute(connection, "select " + lockFunction + "(hashtextextended(?, 7))", tenant);
    }
  }

  private static List<EventDelivery> find(
      Connection connection, Subscription subscription, Duration since, int max)
      throws SQLException {
    List<EventRoutingKey> keys = subscription.filters().stream().map(EventRoutingKey::of).toList();
    boolean matchesAllTypes = keys.stream().anyMatch(it -> it.type().isEmpty());
    List<EventDelivery> found = new ArrayList<>();
    Sql.forEach(
        connection,
        """
            select i.body from inbox i
             where i.tenant = ? and i.received_at >= now() - ? * interval '1 millisecond'
               and (? or i.type = any (?))
               and not exists (
                 select 1 from delivery d where d.tenant = i.tenant and d.run = ?
                    and d.source = i.source and d.event_id = i.id)
             order by i.received_at limit ?
            """,
        row ->
            UnreadableRows.read(
                    "inbox",
                    subscription.run().tenant(),
                    () -> Sql.json(row, "body", CloudEvent.class))
                .filter(event -> matches(subscription, keys, event.toJson()))
                .ifPresent(
                    event ->
                        found.add(
                            new EventDelivery(
                                subscription.run(), subscription.id(), event, Optional.empty()))),
        subscription.run().tenant(),
        since.toMillis(),
        matchesAllTypes,
        Sql.column(keys, EventRoutingKey::type),
        subscription.run().id(),
        max);
    return found;
  }

  private static boolean matches(
      Subscription subscription, List<EventRoutingKey> keys, JsonNode event) {
    for (int i = 0; i < keys.size(); i++) {
      EventRoutingKey key = keys.get(i);
      if (EventMatcher.mayMatch(subscription.filters().get(i), event)
          && EventRoutingKey.of(key.extractors(), event).equals(Optional.of(key.key()))) {
        return true;
      }
    }
    return false;
  }
}
