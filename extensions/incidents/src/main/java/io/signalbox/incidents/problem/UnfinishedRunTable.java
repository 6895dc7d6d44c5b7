package io.signalbox.incidents.problem;

import io.signalbox.protocol.RunId;
import io.signalbox.protocol.run.ReservedLabels;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;

/**
 * Defines which runs of a problem are unfinished, and dismisses them. It asks the list of runs each
 * time, so a run leaves or joins as soon as its status changes. Nothing is written to a journal.
 */
public final class UnfinishedRunTable {
  /** Whether a repair can continue the run {@code v}. Of the built-in runs, that is only a task. */
  public static final String IS_REPAIRABLE =
      "(v.namespace <> 'signalbox' or v.labels ->> '" + ReservedLabels.TASK + "' is not null)";

  /** Whether the occurrence {@code o} may be that of such a run. */
  public static final String MAY_BE_REPAIRABLE =
      "o.viewed_run is not null and (o.namespace <> 'signalbox' or right(o.run, 5) = '_task')";

  /** The condition of the index {@code problem_occurrence_repairable}, which bounds the work. */
  private static final String IS_PENDING =
      MAY_BE_REPAIRABLE + " and not o.is_finished and o.dismissed_at < o.at";

  /**
   * Joins an occurrence {@code o} to its run {@code own} and to the run {@code top} that a repair
   * would continue, if they are faulted or wait with an unknown outcome. A child that was retried
   * alone has not finished the work of its faulted parent.
   */
  public static final String STOPPED_RUN =
      """
      cross join lateral (select status, labels, ended_at, strpos(cast(waiting_for as text), '"outcome ') > 0 as has_doubt
        from run_view v where (v.tenant, v.id) = (o.tenant, o.run) offset 0) own
      join lateral (select id, status, ended_at from run_view v
        where (v.tenant, v.id) = (o.tenant, coalesce(o.top_run, o.run)) and %s offset 0) top
      on case when top.status = 'faulted' then own.status = 'faulted' or coalesce(own.ended_at > top.ended_at, true)
        else top.ended_at is null and own.has_doubt end
      """
          .formatted(IS_REPAIRABLE);

  /**
   * The other problems slow a run down or make it wait, but do not fail it. A run stays faulted
   * after a retry has finished its compensations, but has then ended later.
   */
  private static final String FAILS_RUNS =
      "p.kind in ('failure', 'denial', 'limit', 'stuck') and p.code not in ('taint_hold', 'no_approver', 'blocked_schedule', 'task_stalled')"
          + " and (p.code <> 'compensation_failed' or own.ended_at < o.at + interval '1 ms')";

  /**
   * Takes runs off the list. Those that are not given up can still be repaired until the problem
   * returns, and can be given up later.
   */
  private static final String DISMISS =
      """
      with wanted (problem, tenant, is_all, runs, gives_up) as (values (?, ?, ?, cast(? as text[]), ?)),
      chosen as (select o.run, top.id from wanted w join problem p on p.id = w.problem join problem_occurrence o on o.problem = p.id %s
        where %s and ((%s) or (gives_up and not o.is_given_up and o.dismissed_at >= o.at)) and (is_all or top.id = any (runs))),
      dismissed as (update problem_occurrence o set dismissed_at = greatest(now(), at), is_given_up = gives_up from wanted w
        where run in (select run from chosen) and o.tenant = w.tenant and (o.problem = w.problem or not is_all))
      select distinct id from chosen order by id
      """
          .formatted(STOPPED_RUN, FAILS_RUNS, IS_PENDING);

  /** A repair in progress must not send a run that a person has given up since it began. */
  private static final String WITHDRAW =
      """
      update repair_run set state = 'skipped', detail = 'A person has dismissed it.' where state = 'pending' and run = any (?)
        and repair in (select id from repair where ended_at is null and request ->> 'tenant' = ? and (problem = ? or not ?))
      """;

  /** Whether a repair leaves out the occurrence {@code o} unless its run is named. */
  public static final String IS_DISMISSED =
      "o.dismissed_at >= o.at and (o.is_given_up or o.dismissed_at < (select last_at from problem where id = o.problem))";

  /** A completed or cancelled run cannot be retried, and neither can a chat or a job. */
  static final String FORGET_FINISHED =
      """
      update problem_occurrence o set is_finished = true where %s and not exists (select from run_view v
        where (v.tenant, v.id) = (o.tenant, coalesce(o.top_run, o.run))
          and v.status not in ('completed', 'cancelled') and %s offset 0)
      """
          .formatted(IS_PENDING, IS_REPAIRABLE);

  private UnfinishedRunTable() {}

  /** Returns a subquery that counts up to 10,000 unfinished runs of the problem {@code p}. */
  static String count(String occurrences) {
    return "(select count(distinct id) from (select top.id from %s o %s where o.problem = p.id and %s and %s limit 10000) u)"
        .formatted(occurrences, STOPPED_RUN, FAILS_RUNS, IS_PENDING);
  }

  /**
   * Returns a condition for whether the newest run of the problem {@code p} that is not dismissed
   * was continued after its failure, and has not stopped again.
   */
  static String wasRetried(String occurrences) {
    return """
        exists (select from (select tenant, run, top_run, at from %s where problem = p.id and dismissed_at < at order by at desc limit 1) o
          join lateral (select from run_view v where (v.tenant, v.id) = (o.tenant, coalesce(o.top_run, o.run))
            and v.status not in ('faulted', 'cancelled') offset 0) top on true
          join lateral (select from audit_entry e
            where e.persistence_id in ('run|' || o.tenant || '|' || o.run, 'run|' || o.tenant || '|' || o.top_run)
              and e.action in ('run.retried', 'call.resolved') and e.at >= o.at limit 1) retry on true)
        """
        .formatted(occurrences);
  }

  /** Stores the topmost run that awaits each of these children. */
  static void setTops(Connection connection, Map<RunId, String> tops) throws SQLException {
    String sql =
        """
        update problem_occurrence o set top_run = c.top from unnest(cast(? as text[]), cast(? as text[]), cast(? as text[])) c (tenant, run, top)
        where (o.run, o.tenant) = (c.run, c.tenant) and o.top_run is null
        """;
    List<RunId> runs = List.copyOf(tops.keySet());
    if (!runs.isEmpty()) {
      Sql.update(
          connection,
          sql,
          Sql.column(runs, RunId::tenant),
          Sql.column(runs, RunId::id),
          Sql.column(runs, tops::get));
    }
  }

  /** Closes all unfinished runs of the problem, and returns them. Other problems keep them. */
  static List<String> closeAll(Connection connection, Problem problem, boolean givesUp)
      throws SQLException {
    return dismiss(connection, problem, true, List.of(), givesUp);
  }

  /** Lists the runs again that resolving the problem has closed, unless it has returned since. */
  static void reopen(Connection connection, Problem problem) throws SQLException {
    String sql =
        "update problem_occurrence o set dismissed_at = 'epoch' where problem = ? and dismissed_at >= at and not (%s)"
            .formatted(IS_DISMISSED);
    Sql.update(connection, sql, problem.id());
  }

  /** Dismisses those of the runs that are unfinished, in all their problems, and returns them. */
  static List<String> dismiss(Connection connection, Problem problem, List<String> runs)
      throws SQLException {
    return runs.isEmpty() ? runs : dismiss(connection, problem, false, runs, true);
  }

  private static List<String> dismiss(
      Connection connection, Problem problem, boolean isAll, List<String> runs, boolean givesUp)
      throws SQLException {
    Object[] values = {problem.id(), problem.series().tenant(), isAll, runs, givesUp};
    List<String> dismissed = Sql.query(connection, DISMISS, row -> row.getString("id"), values);
    if (givesUp) {
      Sql.update(connection, WITHDRAW, dismissed, problem.series().tenant(), problem.id(), isAll);
    }
    return dismissed;
  }
}
