package io.signalbox.runtime.event.schedule;

import io.signalbox.engine.definition.TimeSchedule;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.WorkflowRef;
import io.signalbox.protocol.access.Caller;
import io.signalbox.protocol.access.CausingPerson;
import io.signalbox.protocol.journal.UnreadableRows;
import io.signalbox.protocol.view.Views.SchedulePause;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** The table of schedules. Only the database's clock is used. */
public final class ScheduleTable {
  private static final String VERSION =
      """
      from resource r where (r.tenant, r.kind, r.namespace, r.name, r.version)
        = (%1$s.tenant, 'workflow', %1$s.namespace, %1$s.name, %1$s.version) and r.deleted_at is null
      """;

  /**
   * The principal for whom a row of {@code schedule} runs: its adopter, or the person behind its
   * author.
   */
  public static final String PERSON =
      """
      coalesce(adopted_by, (select coalesce(substring(author #>> '{caller,id}' from '^user:.*'),
        author #>> '{caller,behalf,id}', author #>> '{caller,ownedBy,causedBy,0,person}') %s))
      """
          .formatted(VERSION.formatted("schedule"));

  /** Whether neither an offboarding nor a user has paused a row of {@code schedule}. */
  public static final String IS_ACTIVE = "paused_at is null and user_paused_at is null";

  /** The endless claim keeps every node from starting the schedule. */
  private static final String PAUSE =
      "update schedule set paused_at = coalesce(paused_at, now()), claimed_until = 'infinity' where tenant = ? and ";

  /** A run whose end the views have lost or never saw must not block its schedule permanently. */
  private static final String ENDED =
      """
       where s.kind = 'after' and s.next_at is null and s.last_run is not null
         and (exists (select 1 from run_view r where r.tenant = s.tenant and r.id = s.last_run
                         and r.ended_at is not null)
              or (s.last_at < now() - interval '1 hour' and not exists (
                    select 1 from run_view r where r.tenant = s.tenant and r.id = s.last_run)))
      """;

  /** Finds work for {@link #claimDue}. */
  static final String ANY_DUE =
      """
      select 1 from schedule where next_at <= now() and %s
      union all select 1 from schedule s %s limit 1
      """
          .formatted(IS_ACTIVE, ENDED);

  private static final String RESCHEDULE_ENDED =
      """
      update schedule s
         set next_at = coalesce(
           (select r.ended_at from run_view r where r.tenant = s.tenant and r.id = s.last_run),
           now()) + s.pause
      """
          + ENDED;

  // Takes rows from the tenants round-robin, so that no tenant waits behind another's backlog.
  private static final String CLAIM =
      """
      with waiting as (
        select tenant, namespace, name, next_at, claimed_until is not null as is_repeated from schedule
         where next_at <= now() and %s
          and (claimed_until is null or claimed_until < now())
         for update skip locked),
      due as (
        select * from waiting
         order by row_number() over (partition by tenant order by next_at), next_at limit ?)
      update schedule s set claimed_until = now() + ? * interval '1 millisecond'
        from due d
       where (s.tenant, s.namespace, s.name) = (d.tenant, d.namespace, d.name)
      returning s.tenant, s.namespace, s.name, s.version, s.digest, s.kind, s.expression, s.next_at,
        d.is_repeated, s.adopted_by, (select author -> 'caller' %s) as author
      """
          .formatted(IS_ACTIVE, VERSION.formatted("s"));

  private ScheduleTable() {}

  /**
   * Replaces a workflow's schedule with that of its latest version, which is the only one that
   * fires. A user's pause passes to the new schedule.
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
    String delete =
        "delete from schedule where tenant = ? and namespace = ? and name = ?"
            + " and (? or digest <> ?) returning user_paused_at, user_paused_by";
    String namespace = workflow.namespace();
    Optional<SchedulePause> pause =
        Sql.query(
                connection,
                delete,
                ScheduleTable::readPause,
                tenant,
                namespace,
                workflow.name(),
                timetable.isEmpty(),
                digest)
            .stream()
            .flatMap(Optional::stream)
            .findFirst();
    if (timetable.isPresent()) {
      insert(connection, tenant, workflow, digest, timetable.get(), pause);
    }
  }

  private static void insert(
      Connection connection,
      String tenant,
      WorkflowRef workflow,
      String digest,
      TimeSchedule timetable,
      Optional<SchedulePause> pause)
      throws SQLException {
    Instant now = now(connection);
    int added =
        Sql.update(
            connection,
            "insert into schedule (tenant, namespace, name, version, digest, kind, expression,"
                + " pause, next_at, user_paused_at, user_paused_by) values (?, ?, ?, ?, ?, ?, ?, ? * interval '1 millisecond', ?, ?, ?)"
                + " on conflict do nothing",
            tenant,
            workflow.namespace(),
            workflow.name(),
            workflow.version(),
            digest,
            timetable.kind(),
            timetable.expression(),
            timetable instanceof TimeSchedule.After after ? after.pause().toMillis() : 0,
            timetable.first(now),
            pause.map(SchedulePause::at),
            pause.map(SchedulePause::by));
    if (added > 0) {
      // Deleting a version must not revive the schedule of an earlier author who has left.
      String sql =
          PAUSE
              + "namespace = ? and name = ? and "
              + PERSON
              + " in (select principal from person where tenant = ? and disabled_at is not null)";
      Sql.update(connection, sql, tenant, workflow.namespace(), workflow.name(), tenant);
    }
  }

  /** Pauses the schedules that run for a person, and returns their number. */
  public static int pause(Connection connection, String tenant, String person) throws SQLException {
    return Sql.update(connection, PAUSE + PERSON + " = ?", tenant, person);
  }

  /** Lets a schedule run for this principal from now on, and returns whether it exists. */
  public static boolean adopt(Connection connection, String tenant, String id, String by)
      throws SQLException {
    String sql =
        "update schedule set adopted_by = ?, paused_at = null, claimed_until = nullif(claimed_until, 'infinity') where tenant = ? and id = ?";
    return Sql.update(connection, sql, by, tenant, id) > 0;
  }

  /** Pauses a schedule for a user, and returns the pause that is in effect. */
  public static SchedulePause pauseByUser(
      Connection connection, String tenant, String id, String by) throws SQLException {
    String sql =
        """
        update schedule set user_paused_at = coalesce(user_paused_at, now()), user_paused_by = coalesce(user_paused_by, ?)
        where tenant = ? and id = ? returning user_paused_at, user_paused_by
        """;
    return Sql.query(connection, sql, ScheduleTable::readPause, by, tenant, id).stream()
        .flatMap(Optional::stream)
        .findFirst()
        .orElseThrow(() -> notFound(id));
  }

  /**
   * Ends a user's pause. The start times that have passed are skipped, and the first of them is
   * returned. A start that a node began before the pause is left to finish.
   */
  public static Optional<Instant> resume(Connection connection, String tenant, String id)
      throws SQLException {
    record Missed(TimeSchedule timetable, Instant due) {}
    String select =
        """
        select kind, expression, next_at, user_paused_at is not null and next_at <= clock_timestamp()
          and (isfinite(claimed_until) and (kind = 'after' or claimed_until > now())) is not true as is_missed
        from schedule where tenant = ? and id = ? for update
        """;
    Sql.RowMapper<Optional<Missed>> mapper =
        row ->
            row.getBoolean("is_missed")
                ? Optional.of(
                    new Missed(
                        TimeSchedule.parse(row.getString("kind"), row.getString("expression")),
                        Sql.instant(row, "next_at")))
                : Optional.empty();
    // The run before may have ended since the scheduler last looked.
    Sql.update(connection, RESCHEDULE_ENDED + " and tenant = ? and id = ?", tenant, id);
    Optional<Missed> missed =
        Sql.query(connection, select, mapper, tenant, id).stream()
            .findFirst()
            .orElseThrow(() -> notFound(id));
    Instant now = now(connection);
    Optional<Instant> next =
        missed.flatMap(
            it ->
                it.timetable() instanceof TimeSchedule.After(Duration pause)
                    ? it.timetable().first(now.plus(pause))
                    : it.timetable().next(it.due(), now));
    String update =
        "update schedule set user_paused_at = null, user_paused_by = null, next_at = coalesce(?, next_at) where tenant = ? and id = ?";
    Sql.update(connection, update, next, tenant, id);
    return missed.map(Missed::due);
  }

  /** Reads a user's pause from a row that has its two columns. */
  public static Optional<SchedulePause> readPause(ResultSet row) throws SQLException {
    String by = row.getString("user_paused_by");
    return Sql.optionalInstant(row, "user_paused_at").map(at -> new SchedulePause(at, by));
  }

  private static RefusalException notFound(String id) {
    return RefusalException.notFound(
        "The workflow %s has no schedule. GET /v1/schedules lists those that have one."
            .formatted(id));
  }

  private static List<CausingPerson> readPeople(ResultSet row) throws SQLException {
    Optional<String> adopter = Sql.optionalText(row, "adopted_by");
    if (adopter.isPresent()) {
      return List.of(
          new CausingPerson(adopter.get(), CausingPerson.Via.SCHEDULE, Optional.empty()));
    }
    return row.getString("author") == null
        ? List.of()
        : UnreadableRows.read(
                "resource",
                row.getString("digest"),
                () -> Sql.json(row, "author", Caller.class).people())
            .orElse(List.of());
  }

  /** Claims the due schedules that no other node holds, for the duration of the lease. */
  static List<ScheduleFiring> claimDue(Connection connection, ScheduleSettings settings)
      throws SQLException {
    Sql.update(connection, RESCHEDULE_ENDED);
    Sql.RowMapper<ScheduleFiring> mapper =
        row ->
            new ScheduleFiring(
                row.getString("tenant"),
                new WorkflowRef(
                    row.getString("namespace"), row.getString("name"), row.getString("version")),
                row.getString("digest"),
                TimeSchedule.parse(row.getString("kind"), row.getString("expression")),
                Sql.instant(row, "next_at"),
                readPeople(row),
                row.getBoolean("is_repeated"));
    return Sql.query(connection, CLAIM, mapper, settings.batch(), settings.lease().toMillis());
  }

  /** Records that the run has started, and sets the next firing to a future time. */
  static void markFired(Connection connection, ScheduleFiring firing) throws SQLException {
    Optional<Instant> next = firing.timetable().next(firing.due(), now(connection));
    Sql.update(
        connection,
        "update schedule set next_at = ?, last_at = ?, last_run = ?, claimed_until = case when paused_at is not null then claimed_until end"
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
