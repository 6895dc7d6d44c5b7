package io.signalbox.runtime.event;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.Comparators;
import io.signalbox.engine.eventfilter.EventMatcher;
import io.signalbox.engine.eventfilter.EventRoutingKey;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.definition.EventFilter;
import io.signalbox.protocol.event.CloudEvent;
import io.signalbox.protocol.event.EventBacklog;
import io.signalbox.protocol.journal.UnreadableRows;
import io.signalbox.runtime.event.EventDelivery.Lane;
import io.signalbox.runtime.event.EventInbox.EventKey;
import io.signalbox.runtime.event.SubscriptionTable.Subscription;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Queues the events that were published before their subscriptions. An event's key is computed once
 * for each shape of filter, however many runs look for their events. Methods block.
 */
record BacklogFinder(Database database, EventSettings settings) {
  private static final int CHUNK_SIZE = 200;

  private static final String WITHOUT_KEY =
      """
      select i.tenant, i.source, i.id, i.body from inbox i
       where i.tenant = ? and i.ordinal > ? and i.ordinal <= ? and i.received_at >= ? and ? in ('', i.type)
         and not exists (
           select 1 from inbox_key k
            where (k.tenant, k.source, k.id, k.shape) = (i.tenant, i.source, i.id, ?) offset 0)
      """;

  /** An event that the run has taken since the task started is offered, and the run decides. */
  private static final String KEPT =
      """
      select w.place, i.tenant, i.source, i.id, i.body
        from unnest(?, ?, ?, ?, ?, ?::timestamptz[], ?::bigint[], ?::timestamptz[], ?::timestamptz[], ?::jsonb[]) with ordinality
               as w (tenant, run, target, shape, key, since, trigger, started_at, listening_since, returned, place),
             lateral (select * from inbox_key k
                       where (k.key, k.shape, k.tenant) = (w.key, w.shape, w.tenant) and k.received_at >= w.since offset 0) k,
             lateral (select * from inbox i
                       where (i.tenant, i.source, i.id) = (k.tenant, k.source, k.id) offset 0) i
       where i.received_at >= w.since and (i.ordinal > w.trigger or i.received_at >= w.started_at)
         and i.kept_for && array['*', w.run]
         and not exists (
           select 1 from delivery d
            where (d.tenant, d.source, d.event_id, d.run) = (i.tenant, i.source, i.id, w.run)
              and (d.target = w.target or d.kind = 'start'
                or (d.taken_at < w.listening_since
                  and not jsonb_exists(w.returned, i.source || ' ' || i.id))) offset 0)
         and not exists (
           select 1 from dead_letter l
            where (l.tenant, l.source, l.event_id, l.run) = (i.tenant, i.source, i.id, w.run)
              and coalesce(l.inbox_ordinal, i.ordinal) = i.ordinal offset 0)
      """;

  private static final String RECENT =
      """
      select i.tenant, i.source, i.id, i.body from inbox i
       where i.tenant = ? and i.received_at >= now() - ? * interval '1 millisecond'
         and array['', i.type] && ?
         and not exists (
           select 1 from delivery d
            where (d.tenant, d.source, d.event_id, d.run) = (i.tenant, i.source, i.id, ?)
              and (d.taken_at is not null or d.kind = 'start'))
       order by i.received_at, i.ordinal limit ?
      """;

  /** A change of a subscription, and the earlier events that it asks for. */
  record Request(Subscription subscription, EventBacklog backlog) {
    /** Returns the run from whose trigger the events count. */
    private Optional<RunId> triggered() {
      RunId own = subscription.run();
      return backlog.isExact()
          ? Optional.empty()
          : Optional.of(new RunId(own.tenant(), backlog.root().orElse(own.id())));
    }
  }

  private record Shape(String tenant, String type, String hash, List<String> extractors) {}

  /**
   * The point from which a run's events count. The events of one batch have the same time, so the
   * ordinal tells which of them follow a trigger.
   */
  private record Origin(Instant at, long ordinal) {}

  private record Lookup(
      Lane lane, EventBacklog backlog, Origin origin, EventFilter filter, EventRoutingKey key) {
    Shape shape() {
      return new Shape(lane.run().tenant(), key.type(), key.shape(), key.extractors());
    }
  }

  private record Progress(Instant since, long upTo) {}

  /**
   * Completes subscriptions that have been committed. Publications that start later see them, and
   * this method waits for those that started earlier.
   */
  void complete(List<Request> changes) throws SQLException {
    Set<RunId> lookingBack =
        changes.stream()
            .map(Request::subscription)
            .filter(it -> settings.lateSubscribers() || it.isCorrelated())
            .map(Subscription::run)
            .collect(Collectors.toSet());
    List<Request> requests =
        changes.stream().filter(it -> lookingBack.contains(it.subscription.run())).toList();
    if (requests.isEmpty()) {
      return;
    }
    List<Subscription> subscriptions = requests.stream().map(Request::subscription).toList();
    var tenants = subscriptions.stream().map(it -> it.run().tenant()).toList();
    Set<RunId> triggered =
        requests.stream().flatMap(it -> it.triggered().stream()).collect(Collectors.toSet());
    Map<RunId, Origin> triggers = new HashMap<>();
    long upTo =
        database.callBlocking(
            connection -> {
              triggers.putAll(findTriggers(connection, triggered));
              return EventInbox.awaitPublications(connection, tenants.stream());
            });
    List<Lookup> lookups = new ArrayList<>();
    Map<Shape, Instant> shapes = new HashMap<>();
    for (Request request : requests) {
      Origin start = new Origin(request.backlog.since(), Long.MAX_VALUE);
      Origin trigger = request.triggered().map(triggers::get).orElse(start);
      Origin origin = new Origin(Comparators.min(trigger.at, start.at), trigger.ordinal);
      for (EventFilter filter : request.backlog.filters()) {
        var lookup =
            new Lookup(
                request.subscription.lane(),
                request.backlog,
                origin,
                filter,
                EventRoutingKey.of(filter));
        lookups.add(lookup);
        shapes.merge(lookup.shape(), origin.at, Comparators::min);
      }
    }
    for (var shape : shapes.entrySet()) {
      database.callBlocking(it -> computeKeys(it, shape.getKey(), shape.getValue(), upTo));
    }
    database.callBlocking(
        connection -> {
          Sql.forceIndexScans(connection);
          Map<Lane, Set<EventKey>> found = findKept(connection, lookups);
          for (Subscription subscription : subscriptions) {
            Set<EventKey> events = new HashSet<>(found.getOrDefault(subscription.lane(), Set.of()));
            if (settings.lateSubscribers()) {
              events.addAll(findRecent(connection, subscription));
            }
            enqueue(connection, subscription.lane(), events);
          }
          SubscriptionTable.markComplete(connection, subscriptions);
          return true;
        });
  }

  /** Returns the positions of the events that started some of these runs. */
  private static Map<RunId, Origin> findTriggers(Connection connection, Set<RunId> runs)
      throws SQLException {
    Map<RunId, Origin> found = new HashMap<>();
    Sql.forEach(
        connection,
        """
        select w.tenant, w.run, d.* from unnest(?, ?) as w (tenant, run), lateral (
          select coalesce(published_at, queued_at) as at, ordinal from delivery
           where (tenant, run) = (w.tenant, w.run) and kind = 'start' and ordinal is not null limit 1) d
        """,
        row ->
            found.put(
                new RunId(row.getString("tenant"), row.getString("run")),
                new Origin(Sql.instant(row, "at"), row.getLong("ordinal"))),
        Sql.column(runs, RunId::tenant),
        Sql.column(runs, RunId::id));
    return found;
  }

  /**
   * Stores the missing keys of one shape. The lock on its row keeps other nodes from the same work.
   */
  private static int computeKeys(Connection connection, Shape shape, Instant since, long upTo)
      throws SQLException {
    Sql.forceIndexScans(connection);
    String upsert =
        """
            insert into inbox_shape as s (tenant, type, shape, since) values (?, ?, ?, ?)
            on conflict (tenant, type, shape) do update
              set since = least(s.since, excluded.since), used_at = now(),
                  up_to = case when excluded.since < s.since then 0 else s.up_to end
            returning since, up_to
            """;
    Sql.RowMapper<Progress> mapper =
        row -> new Progress(Sql.instant(row, "since"), row.getLong("up_to"));
    Progress progress =
        Sql.single(connection, upsert, mapper, shape.tenant, shape.type, shape.hash, since);
    Map<EventKey, String> keys = new LinkedHashMap<>();
    try (ResultSet row =
        Sql.open(
            connection,
            CHUNK_SIZE,
            WITHOUT_KEY,
            shape.tenant,
            progress.upTo,
            upTo,
            progress.since,
            shape.type,
            shape.hash)) {
      while (row.next()) {
        keys.put(
            EventKey.read(row),
            read(row).flatMap(it -> EventRoutingKey.of(shape.extractors, it)).orElse(""));
        if (keys.size() == CHUNK_SIZE) {
          storeKeys(connection, shape, keys);
          keys.clear();
        }
      }
    }
    storeKeys(connection, shape, keys);
    String sql =
        "update inbox_shape set up_to = greatest(up_to, ?) where (tenant, type, shape) = (?, ?, ?)";
    return Sql.update(connection, sql, upTo, shape.tenant, shape.type, shape.hash);
  }

  private static void storeKeys(Connection connection, Shape shape, Map<EventKey, String> keys)
      throws SQLException {
    if (keys.isEmpty()) {
      return;
    }
    String insertKeys =
        """
        insert into inbox_key (tenant, source, id, received_at, shape, key)
        select i.tenant, i.source, i.id, i.received_at, ?, t.key from unnest(?, ?, ?) as t (source, id, key), lateral (
          select * from inbox i where (i.tenant, i.source, i.id) = (?, t.source, t.id) for key share) i
        on conflict do nothing
        """;
    var sources = Sql.column(keys.keySet(), EventKey::source);
    var ids = Sql.column(keys.keySet(), EventKey::id);
    Sql.update(connection, insertKeys, shape.hash, sources, ids, keys.values(), shape.tenant);
  }

  private static Map<Lane, Set<EventKey>> findKept(Connection connection, List<Lookup> lookups)
      throws SQLException {
    Map<Lane, Set<EventKey>> found = new HashMap<>();
    try (ResultSet row =
        Sql.open(
            connection,
            CHUNK_SIZE,
            KEPT,
            Sql.column(lookups, it -> it.lane.run().tenant()),
            Sql.column(lookups, it -> it.lane.run().id()),
            Sql.column(lookups, it -> it.lane.target()),
            Sql.column(lookups, it -> it.key.shape()),
            Sql.column(lookups, it -> it.key.key()),
            Sql.column(lookups, it -> it.origin.at),
            Sql.column(lookups, it -> it.origin.ordinal),
            Sql.column(lookups, it -> it.backlog.since()),
            Sql.column(lookups, it -> it.backlog.listeningSince()),
            Sql.column(lookups, it -> Json.tree(it.backlog.returned())))) {
      while (row.next()) {
        Lookup lookup = lookups.get(row.getInt("place") - 1);
        if (read(row).filter(it -> EventMatcher.mayMatch(lookup.filter, it)).isPresent()) {
          found.computeIfAbsent(lookup.lane, _ -> new HashSet<>()).add(EventKey.read(row));
        }
      }
    }
    return found;
  }

  /** Finds the events that the setting {@code lookback} adds. */
  private List<EventKey> findRecent(Connection connection, Subscription subscription)
      throws SQLException {
    RunId run = subscription.run();
    List<EventKey> found = new ArrayList<>();
    Sql.RowHandler collect =
        row -> {
          if (read(row).filter(it -> matches(subscription.filters(), it)).isPresent()) {
            found.add(EventKey.read(row));
          }
        };
    long lookback = settings.lookback().toMillis();
    var types = Sql.column(subscription.filters(), it -> EventRoutingKey.of(it).type());
    Sql.forEach(
        connection, RECENT, collect, run.tenant(), lookback, types, run.id(), settings.batch());
    return found;
  }

  /** Returns whether the event is routed to a subscription with these filters. */
  static boolean matches(List<EventFilter> filters, JsonNode event) {
    return filters.stream()
        .filter(it -> EventMatcher.mayMatch(it, event))
        .anyMatch(it -> EventMatcher.correlate(it, event, Map.of()).isPresent());
  }

  private void enqueue(Connection connection, Lane lane, Set<EventKey> events) throws SQLException {
    if (events.isEmpty()) {
      return;
    }
    Sql.update(
        connection,
        """
        insert into delivery (tenant, run, target, source, event_id, kind, next_try, ordinal)
        select i.tenant, ?, ?, i.source, i.id, 'deliver', now(), i.ordinal
          from unnest(?, ?) as t (source, id), lateral (
            select * from inbox i where (i.tenant, i.source, i.id) = (?, t.source, t.id) for key share) i
        on conflict do nothing
        """,
        lane.run().id(),
        lane.target(),
        Sql.column(events, EventKey::source),
        Sql.column(events, EventKey::id),
        lane.run().tenant());
    if (events.size() > settings.maxKept()) {
      DeadLetterTable.moveExcess(connection, lane.run(), settings.maxKept());
    }
  }

  /**
   * Forgets the progress of unused shapes, so that their next use begins at the start of its run.
   */
  static int trim(Connection connection) throws SQLException {
    return Sql.update(
        connection, "delete from inbox_shape where used_at < now() - interval '10 minutes'");
  }

  /** Returns the envelope in a row of the inbox, if it is readable. */
  static Optional<JsonNode> read(ResultSet row) throws SQLException {
    return UnreadableRows.read(
        "inbox", row.getString("id"), () -> Sql.json(row, "body", CloudEvent.class).toJson());
  }
}
