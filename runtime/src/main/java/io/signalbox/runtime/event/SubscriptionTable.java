package io.signalbox.runtime.event;

import io.signalbox.engine.eventfilter.EventRoutingKey;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.definition.EventFilter;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The table of event subscriptions. Runs write it immediately, and the journal reader writes it
 * again shortly afterwards, so that a run that crashed in between is still subscribed. Both writes
 * are idempotent.
 */
public final class SubscriptionTable {
  private SubscriptionTable() {}

  /**
   * The filters of one subscription of a run.
   *
   * @param filters empty if the run no longer listens
   */
  public record Subscription(RunId run, String id, List<EventFilter> filters) {
    public Subscription {
      filters = List.copyOf(filters);
    }

    boolean isCorrelated() {
      return filters.stream().anyMatch(EventRoutingKey::isCorrelated);
    }

    EventDelivery.Lane lane() {
      return new EventDelivery.Lane(run, id);
    }
  }

  private record Row(
      Subscription subscription, int slot, EventFilter filter, EventRoutingKey key) {}

  /** Replaces the filters of each subscription. If one appears several times, the last wins. */
  public static void replace(Connection connection, List<Subscription> subscriptions)
      throws SQLException {
    List<Subscription> latest = latestPerId(subscriptions);
    Sql.update(
        connection,
        "delete from subscription s using unnest(?, ?) as w (tenant, id)"
            + " where s.tenant = w.tenant and s.id = w.id",
        Sql.column(latest, it -> it.run().tenant()),
        Sql.column(latest, Subscription::id));
    add(connection, latest);
  }

  /**
   * Adds the filters that do not exist yet. If one of a run's subscriptions is correlated, none of
   * them gets an event until {@link #markComplete}.
   */
  public static void add(Connection connection, List<Subscription> subscriptions)
      throws SQLException {
    List<Row> rows = new ArrayList<>();
    for (Subscription subscription : latestPerId(subscriptions)) {
      for (int slot = 0; slot < subscription.filters().size(); slot++) {
        EventFilter filter = subscription.filters().get(slot);
        rows.add(new Row(subscription, slot, filter, EventRoutingKey.of(filter)));
      }
    }
    if (rows.isEmpty()) {
      return;
    }
    Set<RunId> waiting =
        latestPerId(subscriptions).stream()
            .filter(Subscription::isCorrelated)
            .map(Subscription::run)
            .collect(Collectors.toSet());
    Sql.update(
        connection,
        """
        insert into subscription (tenant, run, id, slot, type, shape, extractors, key, filter, remind_at)
        select tenant, run, id, slot, type, shape,
               array(select json_array_elements_text(extractors::json)), key, filter::json,
               case when waits::boolean then now() + interval '2 seconds' end
          from unnest(?, ?, ?, ?, ?, ?, ?, ?, ?, ?)
            as t (tenant, run, id, slot, type, shape, extractors, key, filter, waits)
        on conflict do nothing
        """,
        Sql.column(rows, it -> it.subscription().run().tenant()),
        Sql.column(rows, it -> it.subscription().run().id()),
        Sql.column(rows, it -> it.subscription().id()),
        rows.stream().map(Row::slot).toArray(Integer[]::new),
        Sql.column(rows, it -> it.key().type()),
        Sql.column(rows, it -> it.key().shape()),
        Sql.column(rows, it -> Json.tree(it.key().extractors()).toString()),
        Sql.column(rows, it -> it.key().key()),
        Sql.column(rows, it -> Json.tree(it.filter()).toString()),
        Sql.column(rows, it -> waiting.contains(it.subscription().run())));
  }

  /**
   * Records that the earlier events of these subscriptions are queued, so that later ones may
   * follow, and remembers their keys.
   */
  static void markComplete(Connection connection, List<Subscription> subscriptions)
      throws SQLException {
    Sql.update(
        connection,
        """
        with complete as (
          update subscription s set remind_at = null from unnest(?, ?) as w (tenant, id)
           where s.tenant = w.tenant and s.id = w.id returning s.tenant, s.run, s.type, s.key, s.extractors)
        insert into listened_key (tenant, run, type, key, extractors)
        select * from complete order by 1, 2, 3, 4 on conflict do nothing
        """,
        Sql.column(subscriptions, it -> it.run().tenant()),
        Sql.column(subscriptions, Subscription::id));
  }

  /** Returns the runs that have not completed a subscription, each at doubling intervals. */
  static List<RunId> claimIncomplete(Connection connection, int max) throws SQLException {
    String sql =
        """
        update subscription set remind_at = now() + (now() - created_at)
         where (tenant, id, slot) in (
           select tenant, id, slot from subscription where remind_at <= now()
            order by remind_at limit ? for update skip locked)
        returning tenant, run
        """;
    return Sql.query(
        connection, sql, row -> new RunId(row.getString("tenant"), row.getString("run")), max);
  }

  private static List<Subscription> latestPerId(List<Subscription> subscriptions) {
    Map<List<String>, Subscription> latest = new LinkedHashMap<>();
    subscriptions.forEach(it -> latest.put(List.of(it.run().tenant(), it.id()), it));
    return List.copyOf(latest.values());
  }
}
