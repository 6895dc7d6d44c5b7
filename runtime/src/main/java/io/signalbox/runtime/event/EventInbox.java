package io.signalbox.runtime.event;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.event.CloudEvent;
import io.signalbox.protocol.event.EventAudience;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Stores each received event once, and numbers the events in the order of their publication. */
final class EventInbox {
  /**
   * An event of a tenant.
   *
   * @param emitter the ID of the run that emitted it, or the empty text
   */
  record Arrival(String tenant, CloudEvent event, String emitter) {
    EventKey key() {
      return new EventKey(tenant, event.source(), event.id());
    }

    Arrival renamed() {
      return new Arrival(tenant, EventAudience.rename(event), emitter);
    }
  }

  /** The unique identity of an event. */
  record EventKey(String tenant, String source, String id) {
    static EventKey read(ResultSet row) throws SQLException {
      return new EventKey(row.getString("tenant"), row.getString("source"), row.getString("id"));
    }
  }

  /**
   * Renames each event whose source and ID were used for another audience, because it is no
   * duplicate. Its repetitions get the same new ID, also after the other event has expired.
   */
  static List<Arrival> separateAudiences(Connection connection, List<Arrival> arrivals)
      throws SQLException {
    var keys = arrivals.stream().flatMap(it -> Stream.of(it.key(), it.renamed().key())).toList();
    Map<EventKey, String> audiences = new HashMap<>();
    Sql.forEach(
        connection,
        """
        select k.*, i.audience from unnest(?, ?, ?) as k (tenant, source, id), lateral (
          select audience from inbox where (tenant, source, id) = (k.tenant, k.source, k.id) offset 0) i
        """,
        row -> audiences.put(EventKey.read(row), row.getString("audience")),
        Sql.column(keys, EventKey::tenant),
        Sql.column(keys, EventKey::source),
        Sql.column(keys, EventKey::id));
    List<Arrival> named = new ArrayList<>();
    for (Arrival it : arrivals) {
      String own = EventAudience.nameOf(it.event());
      boolean wasRenamed = own.equals(audiences.get(it.renamed().key()));
      // An earlier event for everybody has reached this audience too.
      boolean keepsId =
          !wasRenamed && List.of("", own).contains(audiences.computeIfAbsent(it.key(), _ -> own));
      named.add(keepsId ? it : it.renamed());
    }
    return named.equals(arrivals) ? arrivals : separateAudiences(connection, named);
  }

  /**
   * Stores the events and returns the new ones in their original order. The transaction counts as a
   * publication until it ends.
   *
   * @param keeps whether runs that listen later may find the events
   */
  static List<Arrival> insertNew(Connection connection, List<Arrival> arrivals, boolean keeps)
      throws SQLException {
    Map<EventKey, Arrival> distinct = new LinkedHashMap<>();
    arrivals.forEach(it -> distinct.putIfAbsent(it.key(), it));
    Map<EventKey, Integer> places = new HashMap<>();
    distinct.keySet().forEach(it -> places.put(it, places.size()));
    lock(connection, "pg_advisory_xact_lock_shared", arrivals.stream().map(Arrival::tenant));
    // Always insert in the same order, so that two writers with the same events cannot deadlock.
    Comparator<Arrival> order =
        Comparator.comparing((Arrival it) -> it.tenant())
            .thenComparing(it -> it.event().source())
            .thenComparing(it -> it.event().id());
    List<Arrival> ordered = distinct.values().stream().sorted(order).toList();
    Set<EventKey> fresh = new HashSet<>();
    Sql.forEach(
        connection,
        """
        with numbered as materialized (
          select t.*, nextval('inbox_ordinal') as ordinal
            from unnest(?, ?, ?, ?, ?, ?, ?, ?) with ordinality as t (tenant, source, id, type, body, audience, emitter, place, turn)
           order by place)
        insert into inbox (tenant, source, id, type, body, audience, emitted_by, ordinal, kept_for)
        select tenant, source, id, type, body::json, audience, emitter, ordinal, case when ? then array['*'] end
          from numbered order by turn
        on conflict do nothing returning tenant, source, id
        """,
        row -> fresh.add(EventKey.read(row)),
        Sql.column(ordered, Arrival::tenant),
        Sql.column(ordered, it -> it.event().source()),
        Sql.column(ordered, it -> it.event().id()),
        Sql.column(ordered, it -> it.event().type()),
        Sql.column(ordered, it -> Json.tree(it.event()).toString()),
        Sql.column(ordered, it -> EventAudience.nameOf(it.event())),
        Sql.column(ordered, Arrival::emitter),
        ordered.stream().map(it -> places.get(it.key())).toArray(Integer[]::new),
        keeps);
    return distinct.values().stream().filter(it -> fresh.contains(it.key())).toList();
  }

  /**
   * Waits for the tenants' current publications, and returns an ordinal below which none will
   * follow.
   */
  static long awaitPublications(Connection connection, Stream<String> tenants) throws SQLException {
    lock(connection, "pg_advisory_xact_lock", tenants);
    return Sql.single(
        connection, "select nextval('inbox_ordinal') as next", it -> it.getLong("next"));
  }

  private static void lock(Connection connection, String function, Stream<String> tenants)
      throws SQLException {
    for (String tenant : tenants.distinct().sorted().toList()) {
      Sql.execute(connection, "select " + function + "(hashtextextended(?, 7))", tenant);
    }
  }

  /**
   * Lets a later listen task of this run find the event, or one of any run, for at least another
   * deduplication window. Returns false if a different event has its key.
   */
  static boolean keepFor(Connection connection, Arrival arrival, Optional<String> run)
      throws SQLException {
    String sql =
        """
        update inbox set kept_for = array_append(kept_for, ?::text), reviewed_at = now()
         where (tenant, source, id) = (?, ?, ?) returning id, body
        """;
    EventKey key = arrival.key();
    Sql.RowMapper<Boolean> isSame = row -> isRepeatedBy(row, arrival.event());
    Optional<Boolean> kept = Optional.empty();
    // The sweeper may delete an existing row between the two statements.
    while (kept.isEmpty()) {
      insertNew(connection, List.of(arrival), false);
      kept = Sql.first(connection, sql, isSame, run.orElse("*"), key.tenant, key.source, key.id);
    }
    return kept.get();
  }

  /** An event that has outlasted the deduplication window, because this run might want it. */
  record HeldEvent(EventKey key, String run, boolean isRepeated) {}

  /** Returns the held events that have the keys of these arrivals. */
  static List<HeldEvent> findHeld(Connection connection, List<Arrival> arrivals, boolean locks)
      throws SQLException {
    Map<EventKey, CloudEvent> events = new HashMap<>();
    arrivals.forEach(it -> events.putIfAbsent(it.key(), it.event()));
    String sql =
        """
        select i.* from (select * from unnest(?, ?, ?) as k (tenant, source, id) order by 1, 2, 3) k, lateral (
          select tenant, source, id, body, held_for from inbox i
           where (tenant, source, id) = (k.tenant, k.source, k.id) and held_for is not null and %s offset 0 %s) i
        """
            .formatted(InboxSweeper.HAS_NO_PENDING_DELIVERY, locks ? "for update" : "");
    return Sql.query(
        connection,
        sql,
        row -> {
          EventKey key = EventKey.read(row);
          CloudEvent arrived = Objects.requireNonNull(events.get(key));
          return new HeldEvent(key, row.getString("held_for"), isRepeatedBy(row, arrived));
        },
        Sql.column(events.keySet(), EventKey::tenant),
        Sql.column(events.keySet(), EventKey::source),
        Sql.column(events.keySet(), EventKey::id));
  }

  /**
   * Frees the keys of these arrivals, which are no duplicates after the deduplication window. A
   * held event with other content becomes a dead letter.
   */
  static void displaceHeld(Connection connection, List<Arrival> arrivals) throws SQLException {
    for (HeldEvent held : findHeld(connection, arrivals, true)) {
      if (!held.isRepeated) {
        String reason = "A different event took its source and ID before a run listened for it.";
        DeadLetterTable.addUnclaimed(connection, held.key, held.run, reason);
      }
      delete(connection, List.of(held.key));
    }
  }

  /** The time does not count, because it defaults to that of the arrival. */
  private static boolean isRepeatedBy(ResultSet row, CloudEvent event) throws SQLException {
    JsonNode copy =
        Sql.parseJson(Json.tree(event).toString(), CloudEvent.class).toJson().without("time");
    return BacklogFinder.read(row)
        .filter(it -> copy.equals(((ObjectNode) it).without("time")))
        .isPresent();
  }

  /** Deletes locked events. The start of a run stays, because the run's events count from it. */
  static int delete(Connection connection, List<EventKey> events) throws SQLException {
    String sql =
        """
        with gone as (
          delete from inbox i using unnest(?, ?, ?) as k (tenant, source, id)
           where (i.tenant, i.source, i.id) = (k.tenant, k.source, k.id) returning k.*)
        delete from delivery d using gone g
         where (d.tenant, d.source, d.event_id) = (g.tenant, g.source, g.id) and d.kind <> 'start'
        """;
    var tenants = Sql.column(events, EventKey::tenant);
    var sources = Sql.column(events, EventKey::source);
    return Sql.update(connection, sql, tenants, sources, Sql.column(events, EventKey::id));
  }
}
