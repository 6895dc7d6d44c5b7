package io.signalbox.runtime.event;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.event.CloudEvent;
import io.signalbox.protocol.journal.UnreadableRows;
import io.signalbox.protocol.run.RestoreDoubt;
import io.signalbox.runtime.event.EventDelivery.Lane;
import io.signalbox.runtime.storage.FairQueueSql;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The table of deliveries. Only a run's earliest pending event is ever attempted, whichever node
 * claims it and whichever task it is for. A task whose queue is full steps out of that order until
 * it takes events again. A delivery that fails too often becomes a dead letter. Only the database's
 * clock is used, so a node with a wrong clock cannot delay deliveries.
 */
final class DeliveryTable {
  private static final String HAS_BACKLOG =
      """
      (select bool_and(s.remind_at is not null) from subscription s
        where (s.tenant, s.id) = (delivery.tenant, delivery.target)) is not true
      """;

  /** Whether the pending delivery {@code e} has a place in its run's order. */
  private static final String IS_IN_ORDER =
      """
      e.kind = 'deliver' and not (
        select p.is_postponed from delivery p
         where (p.tenant, p.run, p.target) = (e.tenant, e.run, e.target) and p.taken_at is null
         order by p.ordinal limit 1)
      """;

  private static final String DUE =
      FairQueueSql.due(
          "delivery",
          """
          taken_at is null and not exists (
            select 1 from delivery e
             where (e.tenant, e.run) = (delivery.tenant, delivery.run) and e.taken_at is null
               and e.ordinal < delivery.ordinal and (e.target = delivery.target or %s) offset 0) and %s
          """
              .formatted(IS_IN_ORDER, HAS_BACKLOG));

  private static final String FIRST_OF_RUNS =
      """
      with due as (
        select * from delivery where ctid = any (array(
            select next.place from unnest(?, ?) as w (tenant, run), lateral (
              select e.ordinal from delivery e
               where (e.tenant, e.run) = (w.tenant, w.run) and e.taken_at is null and %1$s
               order by e.ordinal limit 1) head, lateral (
              select e.ctid as place from delivery e
               where (e.tenant, e.run, e.ordinal) = (w.tenant, w.run, head.ordinal) and e.taken_at is null and %1$s
              offset 0) next))
           and taken_at is null and (attempts = 0 or next_try <= now()) and attempts < ? and %2$s
           for update skip locked)
      """
          .formatted(IS_IN_ORDER, HAS_BACKLOG);

  /**
   * Selects the pending deliveries of some runs that meet a condition, without waiting for a lock.
   */
  private static final String OF_RUNS =
      """
       where ctid = any (array(
         select d.ctid from unnest(?, ?) as w (tenant, run), delivery d
          where (d.tenant, d.run) = (w.tenant, w.run) and d.taken_at is null and d.kind = 'deliver' and %s
            for update of d skip locked))
      returning tenant, run
      """;

  private static final String CLAIM =
      """
          update delivery d
             set attempts = d.attempts + 1,
                 next_try = now()
                   + least(?, ? * power(2, least(d.attempts, 20)))
                     * (0.75 + random() / 2) * interval '1 millisecond'
            from due, inbox i
           where (d.tenant, d.run, d.target, d.source, d.event_id)
               = (due.tenant, due.run, due.target, due.source, due.event_id)
             and (i.tenant, i.source, i.id) = (d.tenant, d.source, d.event_id)
          returning d.tenant, d.run, d.kind, d.target, i.body, d.input
          """;

  private static Object[] keyColumns(List<EventDelivery> deliveries) {
    return new Object[] {
      Sql.column(deliveries, it -> it.run().tenant()),
      Sql.column(deliveries, it -> it.run().id()),
      Sql.column(deliveries, EventDelivery::target),
      Sql.column(deliveries, it -> it.event().source()),
      Sql.column(deliveries, it -> it.event().id())
    };
  }

  /**
   * Records deliveries that are about to be attempted, and when to retry those that are not
   * accepted.
   */
  static void insert(Connection connection, List<EventDelivery> deliveries, Duration retryAfter)
      throws SQLException {
    if (deliveries.isEmpty()) {
      return;
    }
    Object[] names = keyColumns(deliveries);
    Sql.update(
        connection,
        """
        insert into delivery (tenant, run, target, source, event_id, kind, input, next_try, ordinal)
        select tenant, run, target, source, event_id, kind, nullif(input, '')::json,
               now() + ? * interval '1 millisecond',
               (select i.ordinal from inbox i
                 where (i.tenant, i.source, i.id) = (t.tenant, t.source, t.event_id))
          from unnest(?, ?, ?, ?, ?, ?, ?)
            as t (tenant, run, target, source, event_id, kind, input)
        on conflict do nothing
        """,
        retryAfter.toMillis(),
        names[0],
        names[1],
        names[2],
        names[3],
        names[4],
        Sql.column(deliveries, it -> it.starts() ? "start" : "deliver"),
        Sql.column(deliveries, it -> it.input().map(Object::toString).orElse("")));
  }

  /**
   * Records that the runs have taken the events. The rows last as long as a later task could find
   * the events.
   */
  static void markTaken(Connection connection, List<EventDelivery> deliveries) throws SQLException {
    if (deliveries.isEmpty()) {
      return;
    }
    String sql =
        """
        with taken as (
          update delivery d set taken_at = coalesce(taken_at, now()), input = null
            from unnest(?, ?, ?, ?, ?) as t (tenant, run, target, source, event_id)
           where (d.tenant, d.run, d.target, d.source, d.event_id)
               = (t.tenant, t.run, t.target, t.source, t.event_id)
          returning d.tenant, d.source, d.event_id, d.kind)
        update inbox set taken = true where ctid = any (array(
          select i.ctid from inbox i, taken t
           where (i.tenant, i.source, i.id) = (t.tenant, t.source, t.event_id) and t.kind = 'deliver' and not i.taken
             for no key update of i skip locked))
        """;
    Sql.update(connection, sql, keyColumns(deliveries));
  }

  /** Deletes deliveries that were not wanted. Their events stay in the inbox for later tasks. */
  static void delete(Connection connection, List<EventDelivery> deliveries) throws SQLException {
    if (deliveries.isEmpty()) {
      return;
    }
    String sql =
        """
        delete from delivery d using unnest(?, ?, ?, ?, ?) as t (tenant, run, target, source, event_id)
         where (d.tenant, d.run, d.target, d.source, d.event_id)
             = (t.tenant, t.run, t.target, t.source, t.event_id) and d.taken_at is null
        """;
    Sql.update(connection, sql, keyColumns(deliveries));
  }

  /**
   * Empties the lanes of ended subscriptions, and returns the runs that lost a delivery. An
   * attempted delivery stays until its run says whether it took it.
   */
  static List<RunId> close(Connection connection, List<Lane> lanes) throws SQLException {
    String unattempted = "d.attempts = 0 and d.target = any (?)";
    var targets = Sql.column(lanes, Lane::target);
    return change(connection, runsOf(lanes), "delete from delivery", unattempted, targets);
  }

  /** Lets the events of a faulted run wait without using up attempts or burdening each poll. */
  static void defer(Connection connection, RunId run, EventSettings settings) throws SQLException {
    int half = settings.attempts() / 2;
    change(
        connection,
        List.of(run),
        "update delivery set next_try = now() + interval '1 hour'",
        "d.attempts = 0 and d.next_try <= now()");
    change(
        connection, List.of(run), "update delivery set attempts = " + half, "d.attempts > ?", half);
  }

  /**
   * Makes the deliveries of these lanes' runs due at once, because the runs say that they listen.
   */
  static void resume(Connection connection, List<Lane> lanes, EventSettings settings)
      throws SQLException {
    String waiting =
        "d.next_try > now() and d.attempts < ? and (not d.is_postponed or d.target = any (?))";
    String update = "update delivery set next_try = now()";
    change(
        connection,
        runsOf(lanes),
        update,
        waiting,
        settings.attempts(),
        Sql.column(lanes, Lane::target));
  }

  private static List<RunId> runsOf(List<Lane> lanes) {
    return lanes.stream().map(Lane::run).distinct().toList();
  }

  /** Returns the run of each changed delivery. */
  private static List<RunId> change(
      Connection connection, List<RunId> runs, String statement, String condition, Object... values)
      throws SQLException {
    if (runs.isEmpty()) {
      return List.of();
    }
    Stream<Object> keys = Stream.of(Sql.column(runs, RunId::tenant), Sql.column(runs, RunId::id));
    return Sql.query(
        connection,
        statement + OF_RUNS.replace("%s", condition),
        row -> new RunId(row.getString("tenant"), row.getString("run")),
        Stream.concat(keys, Stream.of(values)).toArray());
  }

  /**
   * Returns the doubt about a start if one of its events was published before this time, or by a
   * run that is in doubt. An event that has left the inbox is dated by its own attribute.
   */
  static Optional<RestoreDoubt> findDoubt(Connection connection, EventDelivery start, Instant time)
      throws SQLException {
    String sql =
        """
        select least(coalesce(i.received_at, cast(e.time as timestamptz)), d.published_at) < ? as is_stored,
          coalesce(r.started_at < ?, false) as is_of_earlier_run
        from unnest(?, ?, ?) as e (source, id, time)
          left join inbox i on (i.tenant, i.source, i.id) = (?, e.source, e.id)
          left join run_view r on (r.tenant, r.id) = (i.tenant, i.emitted_by)
          left join delivery d on (d.tenant, d.run, d.target, d.source, d.event_id) = (i.tenant, ?, ?, i.source, i.id)
        """;
    List<JsonNode> events = start.input().orElseThrow().valueStream().toList();
    record Origin(boolean isStored, boolean isOfEarlierRun) {}
    List<Origin> origins =
        Sql.query(
            connection,
            sql,
            row -> new Origin(row.getBoolean("is_stored"), row.getBoolean("is_of_earlier_run")),
            time,
            time,
            Sql.column(events, it -> it.path("source").asText()),
            Sql.column(events, it -> it.path("id").asText()),
            Sql.column(events, it -> it.path("time").asText()),
            start.run().tenant(),
            start.run().id(),
            start.target());
    // The last event names the run, so the original had the same keys only if it had every event.
    if (origins.stream().allMatch(Origin::isStored)) {
      return Optional.of(RestoreDoubt.SAME_KEYS);
    }
    boolean isInDoubt =
        origins.stream().anyMatch(it -> it.isStored() || it.isOfEarlierRun())
            || events.stream().anyMatch(it -> it.has(RestoreDoubt.EVENT_ATTRIBUTE));
    return Optional.of(RestoreDoubt.OTHER_KEYS).filter(_ -> isInDoubt);
  }

  /** Keeps a start that has to wait from becoming a dead letter. */
  static void resetAttempts(Connection connection, RunId run) throws SQLException {
    String sql = "update delivery set attempts = 0 where tenant = ? and run = ? and kind = 'start'";
    Sql.update(connection, sql, run.tenant(), run.id());
  }

  /** Forgets the triggers of runs whose first events have all expired. */
  static int trimStarts(Connection connection, EventSettings settings) throws SQLException {
    String sql =
        """
        delete from delivery where ctid = any (array(
          select ctid from delivery where kind = 'start' and taken_at < now() - ? * interval '1 millisecond'
           limit ? for update skip locked))
        """;
    Duration age = settings.keepForRuns().plus(settings.deduplicationWindow().multipliedBy(2));
    return Sql.update(connection, sql, age.toMillis(), settings.trimBatch());
  }

  static int recordFailure(
      Connection connection, EventDelivery delivery, String reason, boolean postpones)
      throws SQLException {
    return Sql.update(
        connection,
        "update delivery set reason = ?, is_postponed = is_postponed or ? where tenant = ? and run = ? and target = ?"
            + " and source = ? and event_id = ?",
        reason,
        postpones,
        delivery.run().tenant(),
        delivery.run().id(),
        delivery.target(),
        delivery.event().source(),
        delivery.event().id());
  }

  /**
   * Returns the deliveries that are due for a retry. The delay before the next retry grows with
   * each attempt.
   */
  static List<EventDelivery> claimDue(Connection connection, EventSettings settings)
      throws SQLException {
    DeadLetterTable.moveToDeadLetters(connection, settings);
    return claim(connection, settings, DUE, settings.deliveries(), settings.deliveries());
  }

  /** Returns each run's next event, unless it is being attempted or waits for a retry. */
  static List<EventDelivery> claimNext(
      Connection connection, List<RunId> runs, EventSettings settings) throws SQLException {
    var tenants = Sql.column(runs, RunId::tenant);
    var ids = Sql.column(runs, RunId::id);
    return claim(connection, settings, FIRST_OF_RUNS, tenants, ids, settings.attempts());
  }

  private static List<EventDelivery> claim(
      Connection connection, EventSettings settings, String selection, Object... parameters)
      throws SQLException {
    List<Object> all = new ArrayList<>(List.of(parameters));
    all.add((double) settings.maxBackoff().toMillis());
    all.add((double) settings.minBackoff().toMillis());
    List<EventDelivery> due = new ArrayList<>();
    Sql.forceIndexScans(connection);
    // An unreadable delivery uses up its attempts and becomes a dead letter.
    Sql.RowHandler collect =
        row ->
            UnreadableRows.read("delivery", row.getString("run"), () -> readDue(row))
                .ifPresent(due::add);
    Sql.forEach(connection, selection + CLAIM, collect, all.toArray());
    return due;
  }

  private static EventDelivery readDue(ResultSet row) throws SQLException {
    CloudEvent event = Sql.json(row, "body", CloudEvent.class);
    boolean starts = row.getString("kind").equals("start");
    Optional<String> input = Sql.optionalText(row, "input");
    var run = new RunId(row.getString("tenant"), row.getString("run"));
    Supplier<JsonNode> ofEvent = () -> Json.tree(List.of(event.toJson()));
    Optional<JsonNode> given =
        starts
            ? Optional.of(input.map(it -> Sql.parseJson(it, JsonNode.class)).orElseGet(ofEvent))
            : Optional.empty();
    return new EventDelivery(run, row.getString("target"), event, given);
  }
}
