package io.signalbox.runtime.event;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.event.CloudEvent;
import io.signalbox.protocol.journal.UnreadableRows;
import io.signalbox.runtime.event.EventDelivery.Lane;
import io.signalbox.runtime.storage.FairQueueSql;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The table of deliveries. Only the first pending delivery of a lane is ever attempted, whichever
 * node claims it. A delivery that fails too often becomes a dead letter. Only the database's clock
 * is used, so a node with a wrong clock cannot delay deliveries.
 */
final class DeliveryTable {
  private static final String HAS_BACKLOG =
      """
      (select bool_and(s.remind_at is not null) from subscription s
        where (s.tenant, s.id) = (delivery.tenant, delivery.target)) is not true
      """;

  private static final String DUE =
      FairQueueSql.due(
          "delivery",
          """
          taken_at is null and not exists (
            select 1 from delivery e
             where (e.tenant, e.run, e.target) = (delivery.tenant, delivery.run, delivery.target)
               and e.taken_at is null and e.ordinal < delivery.ordinal offset 0) and
          """
              + HAS_BACKLOG);

  private static final String FIRST_OF_LANES =
      """
      with due as (
        select delivery.* from unnest(?, ?, ?) as w (tenant, run, target), delivery
         where delivery.ctid = (
                 select e.ctid from delivery e
                  where (e.tenant, e.run, e.target) = (w.tenant, w.run, w.target) and e.taken_at is null
                  order by e.ordinal limit 1)
           and taken_at is null and (attempts = 0 or next_try <= now()) and attempts < ? and %s
           for update of delivery skip locked)
      """
          .formatted(HAS_BACKLOG);

  /**
   * Selects the pending deliveries of some lanes that meet a condition, without waiting for a lock.
   */
  private static final String OF_LANES =
      """
       where ctid = any (array(
         select d.ctid from unnest(?, ?, ?) as w (tenant, run, target), delivery d
          where (d.tenant, d.run, d.target) = (w.tenant, w.run, w.target) and d.taken_at is null and %s
            for update of d skip locked))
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
   * Empties the lanes of ended subscriptions. An attempted delivery stays until its run says
   * whether it took it.
   */
  static void close(Connection connection, List<Lane> lanes) throws SQLException {
    change(connection, lanes, "delete from delivery", "d.attempts = 0");
  }

  /** Lets the lane of a faulted run wait without using up its attempts or burdening each poll. */
  static void defer(Connection connection, Lane lane, EventSettings settings) throws SQLException {
    int half = settings.attempts() / 2;
    change(
        connection,
        List.of(lane),
        "update delivery set next_try = now() + interval '1 hour'",
        "d.attempts = 0 and d.next_try <= now()");
    String update = "update delivery set attempts = " + half;
    change(connection, List.of(lane), update, "d.attempts > " + half);
  }

  /** Makes the lanes due at once, because their runs have said that they listen. */
  static void resume(Connection connection, List<Lane> lanes, EventSettings settings)
      throws SQLException {
    String waiting = "d.next_try > now() and d.attempts < " + settings.attempts();
    change(connection, lanes, "update delivery set next_try = now()", waiting);
  }

  private static void change(
      Connection connection, List<Lane> lanes, String statement, String condition)
      throws SQLException {
    if (!lanes.isEmpty()) {
      String sql = statement + OF_LANES.replace("%s", condition);
      var tenants = Sql.column(lanes, it -> it.run().tenant());
      var runs = Sql.column(lanes, it -> it.run().id());
      Sql.update(connection, sql, tenants, runs, Sql.column(lanes, Lane::target));
    }
  }

  static int recordFailure(Connection connection, EventDelivery delivery, String reason)
      throws SQLException {
    return Sql.update(
        connection,
        "update delivery set reason = ? where tenant = ? and run = ? and target = ?"
            + " and source = ? and event_id = ?",
        reason,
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

  /** Returns the next delivery of each lane, unless it is being attempted or waits for a retry. */
  static List<EventDelivery> claimNext(
      Connection connection, List<Lane> lanes, EventSettings settings) throws SQLException {
    var tenants = Sql.column(lanes, it -> it.run().tenant());
    var runs = Sql.column(lanes, it -> it.run().id());
    var targets = Sql.column(lanes, Lane::target);
    return claim(connection, settings, FIRST_OF_LANES, tenants, runs, targets, settings.attempts());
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
