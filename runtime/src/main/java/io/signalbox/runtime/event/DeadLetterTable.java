package io.signalbox.runtime.event;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.event.CloudEvent;
import io.signalbox.protocol.event.DeadLetter;
import io.signalbox.protocol.event.EventCommand;
import io.signalbox.protocol.journal.UnreadableRows;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Stores failed deliveries with everything that is needed to retry them. */
final class DeadLetterTable {
  /** Ends the id of a subscription that no task has. */
  static final String NO_TASK = "-0";

  private static final String INSERT_DEAD_LETTER =
      """
      insert into dead_letter
             (tenant, id, kind, attempts, reason, run, target, source, event_id, body, input,
              inbox_ordinal, published_at, emitted_by)
      select g.tenant, gen_random_uuid()::text,
             case g.kind when 'start' then 'start' else 'event' end,
             g.attempts, g.reason, g.run, g.target, g.source, g.event_id, i.body, g.input,
             i.ordinal, i.received_at, i.emitted_by
        from gone g join inbox i on (i.tenant, i.source, i.id) = (g.tenant, g.source, g.event_id)
      """;

  /** Moves deliveries that have used up their attempts to the dead letters. */
  static int moveToDeadLetters(Connection connection, EventSettings settings) throws SQLException {
    String exhausted = "next_try <= now() and attempts >= ? limit ?";
    return move(connection, "", exhausted, settings.attempts(), settings.batch());
  }

  /** Moves one delivery that can never succeed to the dead letters. */
  static int moveToDeadLetters(Connection connection, EventDelivery delivery, String reason)
      throws SQLException {
    return move(
        connection,
        reason,
        "(tenant, run, target, source, event_id) = (?, ?, ?, ?, ?)",
        delivery.run().tenant(),
        delivery.run().id(),
        delivery.target(),
        delivery.event().source(),
        delivery.event().id());
  }

  /**
   * Moves the newest deliveries of a run's tasks to the dead letters, if more than the limit wait
   * for one task. Each audience counts on its own, so that no team can displace the events of
   * another. An event that was resent, or that another task of the run may have taken, does not
   * count.
   */
  static int moveExcess(Connection connection, RunId run, int max) throws SQLException {
    String reason =
        "More than %d events were waiting for the run (signalbox.runtime.events.max-kept)."
            .formatted(max);
    String excess =
        """
        ctid = any (array(select place from (
          select d.ctid as place, row_number() over (partition by d.target, i.audience order by d.ordinal) as number
            from delivery d join inbox i on (i.tenant, i.source, i.id) = (d.tenant, d.source, d.event_id)
           where (d.tenant, d.run) = (?, ?) and d.taken_at is null and (d.run = any (i.kept_for)) is not true
             and not exists (
               select 1 from delivery o
                where (o.tenant, o.source, o.event_id, o.run) = (d.tenant, d.source, d.event_id, d.run)
                  and o.target <> d.target and o.attempts > 0 offset 0)) waiting where number > ?))
        """;
    return move(connection, reason, excess, run.tenant(), run.id(), max);
  }

  /** Moves deliveries that have waited for too long to the dead letters. */
  static int moveExpired(Connection connection, Duration age, int max) throws SQLException {
    String reason =
        "The run did not take the event within %s (signalbox.runtime.events.keep-correlated)."
            .formatted(age);
    String expired = "queued_at < now() - ? * interval '1 millisecond' limit ?";
    return move(connection, reason, expired, age.toMillis(), max);
  }

  /** With an empty reason, each dead letter has that of its last attempt. */
  private static int move(
      Connection connection, String reason, String selection, Object... parameters)
      throws SQLException {
    String sql =
        """
        with gone as (
          delete from delivery where ctid = any (array(
            select ctid from delivery where taken_at is null and %s for update skip locked))
          returning tenant, kind, attempts, coalesce(nullif(?, ''), reason) as reason, run, target, source, event_id, input)
        """
            .formatted(selection);
    Object[] values = Stream.concat(Stream.of(parameters), Stream.of(reason)).toArray();
    return Sql.update(connection, sql + INSERT_DEAD_LETTER + " order by i.ordinal", values);
  }

  /** Adds an event that this run, or another one, might still have listened for. */
  static void addUnclaimed(
      Connection connection, EventInbox.EventKey event, String run, String cause)
      throws SQLException {
    String sql =
        """
        with gone (tenant, source, event_id, run, target, reason, kind, attempts, input) as (
          values (?, ?, ?, ?, ?, ?, 'deliver', 0, null::json))
        """
            + INSERT_DEAD_LETTER;
    String reason = cause + " It may be meant for this run or for another unfinished one.";
    Sql.update(
        connection, sql, event.tenant(), event.source(), event.id(), run, run + NO_TASK, reason);
  }

  /** The event of a dead letter, and its run if that is certain. */
  record Undelivered(CloudEvent event, Optional<String> run, String emitter) {}

  static Optional<Undelivered> findEvent(Connection connection, String tenant, String id)
      throws SQLException {
    String sql =
        "select run, target, body, emitted_by from dead_letter where tenant = ? and id = ? and kind = 'event' for update";
    Sql.RowMapper<Optional<Undelivered>> read =
        row -> UnreadableRows.read("dead_letter", id, () -> readUndelivered(row));
    return Sql.first(connection, sql, read, tenant, id).flatMap(it -> it);
  }

  private static Undelivered readUndelivered(ResultSet row) throws SQLException {
    boolean isUnclaimed = row.getString("target").endsWith(NO_TASK);
    return new Undelivered(
        Sql.json(row, "body", CloudEvent.class),
        isUnclaimed ? Optional.empty() : Optional.of(row.getString("run")),
        row.getString("emitted_by"));
  }

  /** Returns one page, newest first. */
  static EventCommand.Reply.DeadLetters page(
      Connection connection, String tenant, int limit, Optional<Long> before) throws SQLException {
    List<DeadLetter> items = new ArrayList<>();
    List<String> unreadable = new ArrayList<>();
    long last = 0;
    boolean more = false;
    String sql =
        "select ordinal, id, replace(kind, 'hook', 'event') as kind, at, attempts, reason, run, body from dead_letter"
            + " where tenant = ? and ordinal < ? order by ordinal desc limit ?";
    try (ResultSet rows =
        Sql.open(connection, Sql.ALL_ROWS, sql, tenant, before.orElse(Long.MAX_VALUE), limit + 1)) {
      while (rows.next()) {
        if (items.size() + unreadable.size() == limit) {
          more = true;
          break;
        }
        last = rows.getLong("ordinal");
        String id = rows.getString("id");
        UnreadableRows.read(
                "dead_letter",
                id,
                () ->
                    new DeadLetter(
                        id,
                        rows.getString("kind"),
                        Sql.instant(rows, "at"),
                        rows.getInt("attempts"),
                        rows.getString("reason"),
                        rows.getString("run"),
                        Sql.json(rows, "body", JsonNode.class)))
            .ifPresentOrElse(items::add, () -> unreadable.add(id));
      }
    }
    return new EventCommand.Reply.DeadLetters(
        items, more ? Optional.of(Long.toString(last)) : Optional.empty(), unreadable);
  }

  /** Queues a dead letter for immediate delivery. Returns false if it does not exist. */
  static boolean resend(Connection connection, String tenant, String id) throws SQLException {
    return requeueNotification(connection, tenant, id) || redeliver(connection, tenant, id);
  }

  /** Returns a failed notification to the notification queue. */
  private static boolean requeueNotification(Connection connection, String tenant, String id)
      throws SQLException {
    String sql =
        """
            with again as (
              delete from dead_letter where tenant = ? and id = ? and kind = 'notification'
              returning *)
            update notification n
               set state = 'due', attempts = 0, next_try = now()
              from again where (n.tenant, n.id) = (again.tenant, again.event_id)
            """;
    return Sql.update(connection, sql, tenant, id) == 1;
  }

  private static boolean redeliver(Connection connection, String tenant, String id)
      throws SQLException {
    String sql =
        """
            with again as (
              delete from dead_letter where tenant = ? and id = ? and kind in ('event', 'start')
              returning *),
            kept as (
              insert into inbox (tenant, source, id, type, body, emitted_by)
              select tenant, source, event_id, body ->> 'type', body, emitted_by from again
              on conflict do nothing)
            insert into delivery (tenant, run, target, source, event_id, kind, input, next_try, ordinal, published_at)
            select tenant, run, target, source, event_id,
                   case kind when 'start' then 'start' else 'deliver' end, input, now(), inbox_ordinal, published_at
              from again
            on conflict (tenant, run, target, source, event_id)
              do update set attempts = 0, next_try = excluded.next_try, taken_at = null
            """;
    return Sql.update(connection, sql, tenant, id) == 1;
  }

  static int trim(Connection connection, Duration age, int max) throws SQLException {
    String sql =
        "delete from dead_letter where ordinal in"
            + " (select ordinal from dead_letter where at < now() - ? * interval '1 millisecond'"
            + " order by at limit ?)";
    return Sql.update(connection, sql, age.toMillis(), max);
  }
}
