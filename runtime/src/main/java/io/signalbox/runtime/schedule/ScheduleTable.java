package io.signalbox.runtime.schedule;

import io.signalbox.protocol.WorkflowRef;
import io.signalbox.runtime.definition.TimeSchedule;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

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
    Sql.update(
        connection,
        "delete from schedule where tenant = ? and namespace = ? and name = ?"
            + " and (? or digest <> ?)",
        tenant,
        workflow.namespace(),
        workflow.name(),
        timetable.isEmpty(),
        digest);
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
    Sql.update(
        connection,
        "insert into schedule (tenant, namespace, name, version, digest, kind, expression,"
            + " pause, next_at) values (?, ?, ?, ?, ?, ?, ?, ? * interval '1 millisecond', ?)"
            + " on conflict do nothing",
        tenant,
        workflow.namespace(),
        workflow.name(),
        workflow.version(),
        digest,
        timetable.kind(),
        timetable.expression(),
        timetable instanceof TimeSchedule.After after ? after.pause().toMillis() : 0,
        timetable.first(now));
  }

  /** Claims the due schedules that no other node holds, for the duration of the lease. */
  static List<ScheduleFiring> claimDue(Connection connection, ScheduleSettings settings)
      throws SQLException {
    Sql.update(connection, RESCHEDULE_ENDED);
    return Sql.query(
        connection,
        CLAIM,
        row ->
            new ScheduleFiring(
                row.getString("tenant"),
                new WorkflowRef(
                    row.getString("namespace"), row.getString("name"), row.getString("version")),
                row.getString("digest"),
                TimeSchedule.parse(row.getString("kind"), row.getString("expression")),
                Sql.instant(row, "next_at")),
        settings.batch(),
        settings.lease().toMillis());
  }

  /** Records that the run has started, and sets the next firing to a future time. */
  static void markFired(Connection connection, ScheduleFiring firing) throws SQLException {
    Optional<Instant> next = firing.timetable().next(firing.due(), now(connection));
    Sql.update(
        connection,
        "update schedule set next_at = ?, last_at = ?, last_run = ?, claimed_until = null"
            + " where tenant = ? and namespace = ? and name = ? and digest = ?"
            + " and next_at = ?",
        next,
        firing.due(),
        firing.run().id(),
        firing.tenant(),
        firing.workflow().namespace(),
        firing.workflow().name(),
        firing.digest(),
        firing.due());
  }

  private static Instant now(Connection connection) throws SQLException {
    return Sql.single(
        connection, "select clock_timestamp() as now", row -> Sql.instant(row, "now"));
  }
}
