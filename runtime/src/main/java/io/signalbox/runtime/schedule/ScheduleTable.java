package io.signalbox.runtime.schedule;

import io.signalbox.protocol.WorkflowRef;
import io.signalbox.runtime.definition.TimeSchedule;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The table of schedules. Only the database's clock is used. */
public final class ScheduleTable {
  /** A run whose end the views have lost or never saw must not block its schedule permanently. */
  private static final String RESCHEDULE_ENDED =
      """
      update schedule s
         set next_at = coalesce(
           (select r.ended_at from run_view r where r.tenant = s.tenant and r.id = s.last_run),
           now()) + s.pause
       where s.kind = 'after' and s.next_at is null and s.last_run is not null
         and (exists (select 1 from run_view r where r.tenant = s.tenant and r.id = s.last_run
                         and r.ended_at is not null)
              or (s.last_at < now() - interval '1 hour' and not exists (
                    select 1 from run_view r where r.tenant = s.tenant and r.id = s.last_run)))
      """;

  // Takes rows from the tenants round-robin, so that no tenant waits behind another's backlog.
  private static final String CLAIM =
      """
      with waiting as (
        select tenant, namespace, name, next_at from schedule
         where next_at <= now() and (claimed_until is null or claimed_until < now())
         for update skip locked),
      due as (
        select * from waiting
         order by row_number() over (partition by tenant order by next_at), next_at limit ?)
      update schedule s set claimed_until = now() + ? * interval '1 millisecond'
        from due d
       where (s.tenant, s.namespace, s.name) = (d.tenant, d.namespace, d.name)
      returning s.tenant, s.namespace, s.name, s.version, s.digest, s.kind, s.expression, s.next_at
      """;

  private ScheduleTable() {}

  /**
   * Replaces a workflow's schedule with that of its latest version, which is the only one that
   * fires.
   *
   * @param workflow the latest version, whose definition has the given {@code digest}
   * @param timetable absent if that version has no schedule or no version remains
   */
  public static void replace(
      Connection connection,
      String tenant,
      WorkflowRef workflow,
      String digest,
      Optional<TimeSchedule> timetable)
      throws SQLException {
    try (PreparedStatement statement =
        connection.prepareStatement(
            "delete from schedule where tenant = ? and namespace = ? and name = ?"
                + (timetable.isPresent() ? " and digest <> ?" : ""))) {
      statement.setString(1, tenant);
      statement.setString(2, workflow.namespace());
      statement.setString(3, workflow.name());
      if (timetable.isPresent()) {
        statement.setString(4, digest);
      }
      statement.executeUpdate();
    }
    if (timetable.isPresent()) {
      insert(connection, tenant, workflow, digest, timetable.get());
    }
  }

  private static void insert(
      Connection connection,
      String tenant,
      WorkflowRef workflow,
      String digest,
      TimeSchedule timetable)
      throws SQLException {
    Instant now = now(connection);
    try (PreparedStatement statement =
        connection.prepareStatement(
            "insert into schedule (tenant, namespace, name, version, digest, kind, expression,"
                + " pause, next_at) values (?, ?, ?, ?, ?, ?, ?, ? * interval '1 millisecond', ?)"
                + " on conflict do nothing")) {
      statement.setString(1, tenant);
      statement.setString(2, workflow.namespace());
      statement.setString(3, workflow.name());
      statement.setString(4, workflow.version());
      statement.setString(5, digest);
      statement.setString(6, timetable.kind());
      statement.setString(7, timetable.expression());
      statement.setLong(
          8, timetable instanceof TimeSchedule.After after ? after.pause().toMillis() : 0);
      statement.setObject(9, toTimestamp(timetable.first(now)));
      statement.executeUpdate();
    }
  }

  /** Claims the due schedules that no other node holds, for the duration of the lease. */
  static List<ScheduleFiring> claimDue(Connection connection, ScheduleSettings settings)
      throws SQLException {
    try (PreparedStatement ended = connection.prepareStatement(RESCHEDULE_ENDED)) {
      ended.executeUpdate();
    }
    List<ScheduleFiring> due = new ArrayList<>();
    try (PreparedStatement statement = connection.prepareStatement(CLAIM)) {
      statement.setInt(1, settings.batch());
      statement.setLong(2, settings.lease().toMillis());
      try (ResultSet row = statement.executeQuery()) {
        while (row.next()) {
          due.add(
              new ScheduleFiring(
                  row.getString("tenant"),
                  new WorkflowRef(
                      row.getString("namespace"), row.getString("name"), row.getString("version")),
                  row.getString("digest"),
                  TimeSchedule.parse(row.getString("kind"), row.getString("expression")),
                  row.getObject("next_at", OffsetDateTime.class).toInstant()));
        }
      }
    }
    return due;
  }

  /** Records that the run has started, and sets the next firing to a future time. */
  static void markFired(Connection connection, ScheduleFiring firing) throws SQLException {
    Optional<Instant> next = firing.timetable().next(firing.due(), now(connection));
    try (PreparedStatement statement =
        connection.prepareStatement(
            "update schedule set next_at = ?, last_at = ?, last_run = ?, claimed_until = null"
                + " where tenant = ? and namespace = ? and name = ? and digest = ?"
                + " and next_at = ?")) {
      statement.setObject(1, toTimestamp(next));
      statement.setObject(2, toTimestamp(Optional.of(firing.due())));
      statement.setString(3, firing.run().id());
      statement.setString(4, firing.tenant());
      statement.setString(5, firing.workflow().namespace());
      statement.setString(6, firing.workflow().name());
      statement.setString(7, firing.digest());
      statement.setObject(8, toTimestamp(Optional.of(firing.due())));
      statement.executeUpdate();
    }
  }

  private static Instant now(Connection connection) throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement("select clock_timestamp()");
        ResultSet row = statement.executeQuery()) {
      row.next();
      return row.getObject(1, OffsetDateTime.class).toInstant();
    }
  }

  private static @Nullable OffsetDateTime toTimestamp(Optional<Instant> at) {
    return at.map(it -> it.atOffset(ZoneOffset.UTC)).orElse(null);
  }
}
