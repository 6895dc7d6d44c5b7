package io.signalbox.runtime.event;

import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.definition.EventFilter;
import io.signalbox.protocol.journal.UnreadableRows;
import io.signalbox.runtime.match.EventRoutingKey;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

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

  /** Adds the filters that do not exist yet. */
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
    Sql.update(
        connection,
        """
        insert into subscription (tenant, run, id, slot, type, shape, extractors, key, filter)
        select tenant, run, id, slot, type, shape,
               array(select json_array_elements_text(extractors::json)), key, filter::json
          from unnest(?, ?, ?, ?, ?, ?, ?, ?, ?)
            as t (tenant, run, id, slot, type, shape, extractors, key, filter)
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
        Sql.column(rows, it -> Json.tree(it.filter()).toString()));
  }

  /** Returns the subscriptions of a run. */
  static List<Subscription> findByRun(Connection connection, RunId run) throws SQLException {
    Map<String, List<EventFilter>> filtersById = new LinkedHashMap<>();
    Sql.forEach(
        connection,
        "select id, filter from subscription where tenant = ? and run = ? order by id, slot",
        row -> {
          String id = row.getString("id");
          UnreadableRows.read("subscription", id, () -> Sql.json(row, "filter", EventFilter.class))
              .ifPresent(it -> filtersById.computeIfAbsent(id, _ -> new ArrayList<>()).add(it));
        },
        run.tenant(),
        run.id());
    return filtersById.entrySet().stream()
        .map(it -> new Subscription(run, it.getKey(), it.getValue()))
        .toList();
  }

  private static List<Subscription> latestPerId(List<Subscription> subscriptions) {
    Map<List<String>, Subscription> latest = new LinkedHashMap<>();
    subscriptions.forEach(it -> latest.put(List.of(it.run().tenant(), it.id()), it));
    return List.copyOf(latest.values());
  }
}
