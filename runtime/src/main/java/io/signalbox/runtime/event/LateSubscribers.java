package io.signalbox.runtime.event;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.event.CloudEvent;
import io.signalbox.runtime.event.Subscriptions.Wish;
import io.signalbox.runtime.match.EventMatch;
import io.signalbox.runtime.match.RoutingKey;
import io.signalbox.runtime.run.HearingFacts;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Finds events that arrived shortly before a run subscribed to them. */
final class LateSubscribers {
  private LateSubscribers() {}

  /**
   * Takes a shared lock that marks events of these tenants as being published until the transaction
   * ends.
   */
  static void publishing(Connection c, List<String> tenants) throws SQLException {
    lock(c, "pg_advisory_xact_lock_shared", tenants);
  }

  /**
   * Returns the deliveries of events that preceded these committed subscriptions. Publishers that
   * start later see the subscriptions, and this method waits for those that started earlier.
   */
  static List<Delivery> find(Database database, List<Wish> wishes, EventSettings settings)
      throws SQLException {
    List<String> tenants =
        wishes.stream().map(it -> it.run().tenant()).distinct().sorted().toList();
    database.now(
        c -> {
          lock(c, "pg_advisory_xact_lock", tenants);
          return true;
        });
    return database.now(
        c -> {
          List<Delivery> found = new ArrayList<>();
          for (Wish wish : wishes) {
            found.addAll(find(c, wish, settings.late(), settings.batch()));
          }
          Deliveries.note(c, found, settings.retryShortest());
          return found;
        });
  }

  /**
   * Offers events that one subscription did not want to the run's newer subscriptions.
   * Subscriptions that the run creates later find them among the earlier events.
   */
  static List<Delivery> elsewhere(Connection c, List<Delivery> unwanted, Duration next)
      throws SQLException {
    publishing(c, unwanted.stream().map(it -> it.run().tenant()).distinct().sorted().toList());
    Deliveries.taken(c, unwanted, false);
    List<Delivery> found = new ArrayList<>();
    for (Delivery d : asTheyCame(c, unwanted)) {
      for (Wish wish : Subscriptions.of(c, d.run())) {
        if (HearingFacts.activation(wish.id()) > HearingFacts.activation(d.target())
            && wanted(
                wish, wish.filters().stream().map(RoutingKey::of).toList(), d.event().json())) {
          found.add(new Delivery(d.run(), wish.id(), d.event(), Optional.empty()));
        }
      }
    }
    Deliveries.note(c, found, next);
    return found;
  }

  private static List<Delivery> asTheyCame(Connection c, List<Delivery> deliveries)
      throws SQLException {
    List<Delivery> sorted = new ArrayList<>();
    try (PreparedStatement s =
        c.prepareStatement(
            """
            select d.place from unnest(?, ?, ?) with ordinality as d (tenant, source, id, place)
              join inbox i on (i.tenant, i.source, i.id) = (d.tenant, d.source, d.id)
             order by i.received_at, d.place
            """)) {
      Sql.bind(
          s,
          Sql.texts(c, deliveries, it -> it.run().tenant()),
          Sql.texts(c, deliveries, it -> it.event().source()),
          Sql.texts(c, deliveries, it -> it.event().id()));
      try (ResultSet rows = s.executeQuery()) {
        while (rows.next()) {
          sorted.add(deliveries.get(rows.getInt(1) - 1));
        }
      }
    }
    return sorted;
  }

  private static void lock(Connection c, String how, List<String> tenants) throws SQLException {
    for (String tenant : tenants) {
      try (PreparedStatement s = c.prepareStatement("select " + how + "(hashtextextended(?, 7))")) {
        Sql.bind(s, tenant);
        s.executeQuery().close();
      }
    }
  }

  private static List<Delivery> find(Connection c, Wish wish, Duration since, int most)
      throws SQLException {
    List<RoutingKey> keys = wish.filters().stream().map(RoutingKey::of).toList();
    boolean every = keys.stream().anyMatch(it -> it.type().isEmpty());
    List<Delivery> found = new ArrayList<>();
    try (PreparedStatement s =
        c.prepareStatement(
            """
            select i.body from inbox i
             where i.tenant = ? and i.received_at >= now() - ? * interval '1 millisecond'
               and (? or i.type = any (?))
               and not exists (
                 select 1 from delivery d where d.tenant = i.tenant and d.run = ?
                    and d.source = i.source and d.event_id = i.id)
             order by i.received_at limit ?
            """)) {
      Sql.bind(
          s,
          wish.run().tenant(),
          since.toMillis(),
          every,
          Sql.texts(c, keys, RoutingKey::type),
          wish.run().id(),
          most);
      try (ResultSet rows = s.executeQuery()) {
        while (rows.next()) {
          CloudEvent event = Sql.read(rows.getString(1), CloudEvent.class);
          if (wanted(wish, keys, event.json())) {
            found.add(new Delivery(wish.run(), wish.id(), event, Optional.empty()));
          }
        }
      }
    }
    return found;
  }

  private static boolean wanted(Wish wish, List<RoutingKey> keys, JsonNode event) {
    for (int i = 0; i < keys.size(); i++) {
      RoutingKey key = keys.get(i);
      if (EventMatch.may(wish.filters().get(i), event)
          && RoutingKey.of(key.extractors(), event).equals(Optional.of(key.key()))) {
        return true;
      }
    }
    return false;
  }
}
