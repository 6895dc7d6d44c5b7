package io.signalbox.incidents.problem;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.incidents.activity.CallSeries;
import io.signalbox.incidents.activity.ProblemKind;
import io.signalbox.incidents.diagnosis.Trouble;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes problems, their occurrences and their notices in the caller's transaction. */
public final class ProblemTable {
  private static final Logger LOG = LoggerFactory.getLogger(ProblemTable.class);
  private static final int MAX_PER_TEAM = 200;
  private static final int MAX_OPEN_PER_TEAM = 100;

  private static final String RETURNING =
      "returning *, state as shown_state, (select sum(runs) from problem_share where problem = p.id) as runs, %s as unfinished"
          .formatted(UnfinishedRunTable.count("problem_occurrence"));

  /**
   * A rule that refuses several targets makes one problem. An open circuit only follows from other
   * failures, so it waits until those have been examined, and joins their problem. A run that has
   * recovered leaves the problems that never opened.
   */
  private static final String RECORD =
      """
      with given as (
        select t.*, r.*, s.team, left(s.subject, 210) as subject, left(s.target, 200) as target, e.*
        from jsonb_to_recordset(cast(? as jsonb))
            as t (run text, series jsonb, reason jsonb, at timestamptz, task text, calls integer, used text[], quiet boolean),
          jsonb_to_record(series) as s (tenant text, team text, subject text, target text),
          jsonb_to_record(reason) as r (kind text, code text, rule text),
          lateral (select * from examined_run e where (e.tenant, e.id) = (s.tenant, t.run) limit 1) e),
      keyed as (select *, left(encode(sha256(convert_to(cast(row(tenant, team, subject, kind, code, rule,
        case when rule is null or rule !~ '^(policy|guardrail|budget|freeze):' then target end) as text), 'UTF8')), 'hex'), 16) as key
        from given),
      found as (select distinct on (problem, run) *, coalesce(case when code = 'circuit_open' then (
          select key from (select key, tenant, team, subject, target, kind, code, at from keyed
            union all select id, tenant, team, subject, target, kind, code, last_at from problem) p
          where (p.tenant, p.team, p.subject) = (k.tenant, k.team, k.subject) and p.kind in ('failure', 'stuck')
            and (p.target = k.target or (k.target = '' and p.target like 'model:%')) and p.at > k.at - interval '1 hour'
          order by p.code = k.code, p.at desc limit 1) end, key) as problem
        from keyed k where code <> 'circuit_open' or at < now() - interval '30 seconds'),
      postponed as (insert into problem_check select tenant, run, at + interval '30 seconds' from given
        where code = 'circuit_open' and at >= now() - interval '30 seconds' on conflict do nothing),
      grouped as (insert into problem as p (id, tenant, team, subject, target, kind, code, rule, last_at)
        select distinct on (problem) problem, tenant, team, subject, target, kind, code, rule, max(at) over (partition by problem)
        from found order by problem, key <> problem
        on conflict (id) do update set last_at = greatest(p.last_at, excluded.last_at) returning *),
      added as (insert into problem_occurrence as o
          (problem, tenant, run, at, task, calls, used, namespace, owner, owner_team, end_user, viewed_run, logged_call)
        select problem, tenant, run, at, task, calls, used, namespace, coalesce(owner, 'administrators'), owner_team,
          end_user, case when not is_logged then run end, logged_call from found
        on conflict (problem, run) do update set at = excluded.at, calls = excluded.calls where excluded.at > o.at
        returning problem),
      recovered as (delete from problem_occurrence o using unnest(cast(? as text[]), cast(? as text[])) c (tenant, run)
        where (o.run, o.tenant) = (c.run, c.tenant) and (o.problem, o.run) not in (select problem, run from found)
          and ((select openings = 0 from problem p where p.id = o.problem)
            or not exists (select from examined_run e where (e.tenant, e.id) = (o.tenant, o.run) offset 0)))
      select *, evidence is null as is_new from grouped g,
        lateral (select exists (select from found where problem = g.id and quiet and at > g.resolved_at) as is_quiet) q
      where (is_quiet or id in (table added))
        and (state not in ('open', 'muted') or coalesce(confirmed_at < now() - interval '1 minute', true))
      """;

  private static final String IS_FULL =
      "select from problem where tenant = ? and team = ? offset ?";

  private static final String EVICT =
      """
      delete from problem where id in (select id from problem p where tenant = ? and team = ?
        order by state = 'open' desc, state = 'muted' desc, %s > 0 desc, last_at desc offset ?)
      """
          .formatted(UnfinishedRunTable.count("problem_occurrence"));

  /** Nodes of release 0.5 cannot read the notice, so it needs format level 9. */
  private static final String TAKE_NOTICE =
      """
      update problem p set notice_due = false
      where id = ? and notice_due and state = 'open' and (select level >= 9 from format_level)
      """
          + RETURNING;

  /**
   * Selects the problems {@code o} in which the team's other subjects have the same failure as
   * {@code p}. A refused request is the fault of its sender, and so belongs to no outage.
   */
  private static final String SAME_FAILURE =
      """
      (o.tenant, o.team, o.kind, o.code) = (p.tenant, p.team, p.kind, p.code) and o.last_at > now() - interval '1 day'
        and p.kind in ('failure', 'stuck') and p.code not in ('arguments_invalid', 'taint_hold')
        and p.rule is null and o.rule is null and p.target ~ '^(tool|model):'
      """;

  /** The models of one provider share their outages. */
  private static final String IS_OUTAGE_KNOWN =
      """
      select from problem p, problem o where p.id = ? and o.id <> p.id and o.state = 'open' and not o.notice_due
        and split_part(o.target, '/', 1) = split_part(p.target, '/', 1) and %s
      """
          .formatted(SAME_FAILURE);

  /** A total has the time of its last call, so a doubtful order counts as a later success. */
  private static final String IS_TARGET_DOWN =
      """
      select from problem p, lateral (select f.at from problem o, lateral (select at from problem_occurrence
          where problem = o.id and at > greatest(o.resolved_at, now() - interval '1 day') order by at desc limit 5) f
        where o.target = p.target and %s order by f.at desc offset 4 limit 1) fifth
      where p.id = ? and not exists (select from call_total t
        where (t.tenant, t.team, t.target) = (p.tenant, p.team, p.target) and t.at > fifth.at and t.calls > t.failures)
      """
          .formatted(SAME_FAILURE);

  private static final String NOTIFY =
      """
      with latest as (select distinct on (kind, name) tenant, kind, name, body from resource
        where tenant = ? and (kind = 'channel' or (kind = 'team' and name = ?)) and deleted_at is null
        order by kind, name, ordinal desc),
      recipient (tenant, channel, address, choice) as (
        select tenant, json_array_elements_text(body #> '{warn,channels}'), '', 1 from latest where kind = 'team'
        union select c.tenant, c.name, person ->> 'address', 2
          from latest t, json_array_elements_text(t.body -> 'leads') lead, latest c, json_array_elements(c.body -> 'people') person
          where lower(person ->> 'principal') = lower(lead) and c.body ->> 'kind' <> 'slack'
        union select tenant, name, '', 3 from latest where kind = 'channel' and name = 'problems')
      insert into notification (tenant, run, approval, channel, recipient, what, notice)
      select tenant, '', gen_random_uuid(), channel, address, 'problem', cast(? as json) from recipient
      where choice = (select min(choice) from recipient)
      """;

  private static final String OPEN =
      """
      update problem p set state = 'open', opened_at = now(), openings = openings + 1, notice_due = true where id = ?
        and (select count(*) from problem o where (o.tenant, o.team, o.state) = (p.tenant, p.team, 'open')) < ?
      """
          + RETURNING;

  /** A problem with new occurrences. Its row is locked. */
  record Candidate(
      String id,
      CallSeries series,
      ProblemKind kind,
      String code,
      Problem.State state,
      Instant resolvedAt,
      boolean isNew,
      boolean isQuiet) {
    private static Candidate read(ResultSet row) throws SQLException {
      return new Candidate(
          row.getString("id"),
          CallSeries.read(row),
          ProblemKind.parse(row.getString("kind")),
          row.getString("code"),
          Problem.State.parse(row.getString("state")),
          Sql.instant(row, "resolved_at"),
          row.getBoolean("is_new"),
          row.getBoolean("is_quiet"));
    }
  }

  private ProblemTable() {}

  /** Changes the state without a notice. Only later occurrences can reopen a resolved problem. */
  public static void setState(Connection connection, String id, Problem.State state)
      throws SQLException {
    String sql =
        "update problem set state = ?, confirmed_at = now(), resolved_at = case when ? then now() else resolved_at end where id = ?";
    Sql.update(connection, sql, state.text(), state == Problem.State.RESOLVED, id);
  }

  /**
   * Stores the troubles, and returns the problems that need a new assessment.
   *
   * @param checked the runs that have no other trouble than this
   */
  static List<Candidate> record(Connection connection, List<Trouble> troubles, List<RunId> checked)
      throws SQLException {
    // A model chooses the names of the tools that it calls, and jsonb accepts no NUL.
    JsonNode json =
        Json.mapTexts(
            Json.tree(troubles), it -> TextNode.valueOf(it.asText().replace('\0', '\ufffd')));
    var tenants = Sql.column(checked, RunId::tenant);
    var ids = Sql.column(checked, RunId::id);
    return Sql.query(connection, RECORD, Candidate::read, json.toString(), tenants, ids);
  }

  /**
   * Returns whether the team's last five calls of the target failed, whichever subjects made them.
   */
  static boolean isTargetDown(Connection connection, String id) throws SQLException {
    return Sql.exists(connection, IS_TARGET_DOWN, id);
  }

  /**
   * Notes that a problem still exceeds the noise, and tells its team once that it is open. An
   * outage is announced only by its first problem.
   */
  static void confirm(Connection connection, String id) throws SQLException {
    Sql.update(connection, "update problem set confirmed_at = now() where id = ?", id);
    for (Problem it : Sql.query(connection, TAKE_NOTICE, Problem::read, id)) {
      CallSeries series = it.series();
      if (!Sql.exists(connection, IS_OUTAGE_KNOWN, id)) {
        Sql.update(connection, NOTIFY, series.tenant(), series.team(), Json.tree(it).toString());
      }
    }
  }

  /** Stores an assessment, which may open the problem. */
  static void update(
      Connection connection, Candidate problem, Problem.Evidence evidence, boolean opens)
      throws SQLException {
    String sql = "update problem set state = 'watching', evidence = cast(? as jsonb) where id = ?";
    Sql.update(connection, sql, Json.tree(evidence).toString(), problem.id());
    CallSeries series = problem.series();
    if (opens) {
      for (Problem it :
          Sql.query(connection, OPEN, Problem::read, problem.id(), MAX_OPEN_PER_TEAM)) {
        LOG.warn(
            "Problem {} of tenant {} is open: {}. {}",
            it.id(),
            series.tenant(),
            it.title(),
            it.summary());
      }
    }
    if (problem.isNew()
        && Sql.exists(connection, IS_FULL, series.tenant(), series.team(), MAX_PER_TEAM)
        && Sql.update(connection, EVICT, series.tenant(), series.team(), MAX_PER_TEAM) > 0) {
      LOG.warn(
          "Team '{}' of tenant {} has more than {} problems, so the oldest that are not open were deleted.",
          series.team(),
          series.tenant(),
          MAX_PER_TEAM);
    }
  }
}
