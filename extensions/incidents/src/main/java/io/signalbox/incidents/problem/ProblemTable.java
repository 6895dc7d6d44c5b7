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
      "returning *, subject || other_subjects as subjects, (select sum(runs) from problem_share where problem = p.id) as runs, false as is_repaired, %s as unfinished"
          .formatted(UnfinishedRunTable.count("problem_occurrence"));

  /**
   * A rule that refuses several targets makes one problem. So does an outage: a failure joins the
   * same failure of another subject of the team, unless the target has worked between the two. An
   * open circuit only follows from other failures, so it waits until those have been examined, and
   * joins their problem. A run that has recovered leaves the problems that never opened.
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
      fresh as materialized (select key, tenant, team, target, kind, code, rule, min(at) as at from keyed k
        where not exists (select from problem where id = k.key and state = 'muted') group by 1, 2, 3, 4, 5, 6, 7),
      placed as (select *, coalesce(case when target ~ '^(tool|model):' and (kind in ('failure', 'stuck') or code = 'rate_limit_exceeded')
          and (rule is null or (rule ~ '^status:' and rule !~ '400|409|422'))
          and code not in ('arguments_invalid', 'taint_hold', 'circuit_open') then (
          select id from (select id, tenant, team, target, kind, code, rule, last_at as at, false as is_new, state,
              state in ('open', 'muted') and k.subject = any (subject || other_subjects) as is_member,
              exists (select from problem_occurrence o where (o.problem, o.run) = (p.id, k.run) offset 0) as has_run from problem p
            union all select *, true, 'watching', false, false from fresh) p
          where (p.tenant, p.team, p.target, p.kind, p.code) = (k.tenant, k.team, k.target, k.kind, k.code) and p.rule is not distinct from k.rule
            and (has_run or is_member or (p.state <> 'muted' and p.at > k.at - interval '1 day' and not exists (
              select from call_total t where (t.tenant, t.team, t.target) = (k.tenant, k.team, k.target) and t.calls > t.failures
                and t.at > least(p.at, k.at)
                and coalesce(cast(t.samples -> 0 ->> 'at' as timestamptz), t.at) between symmetric p.at and k.at)))
          order by has_run desc, is_member desc, p.state = 'open' desc, is_new, case when is_new then p.at end, p.at desc, id
          limit 1) end, key) as place from keyed k),
      found as (select distinct on (problem, run) *, coalesce(case when code = 'circuit_open' then (
          select place from (select place, tenant, team, array[subject] as subjects, target, kind, code, at from placed
            union all select id, tenant, team, subject || other_subjects, target, kind, code, last_at from problem) p
          where (p.tenant, p.team) = (k.tenant, k.team) and p.kind in ('failure', 'stuck') and p.at > k.at - interval '1 hour'
            and case when k.target = '' then k.subject = any (subjects) and p.target ~ '^(model:|$)' else p.target = k.target end
          order by p.code = k.code, k.subject = any (subjects) desc, p.at desc limit 1) end, place) as problem
        from placed k where code <> 'circuit_open' or at < now() - interval '30 seconds'),
      postponed as (insert into problem_check select tenant, run, at + interval '30 seconds' from given
        where code = 'circuit_open' and at >= now() - interval '30 seconds' on conflict do nothing),
      grouped as (insert into problem as p (id, tenant, team, subject, target, kind, code, rule, last_at, other_subjects)
        select distinct on (problem) problem, tenant, team, subject, target, kind, code, rule, latest, array_remove(subjects, subject)
        from found join (select problem, max(at) as latest, array_agg(distinct subject) as subjects from found group by 1) s using (problem)
        order by problem, key <> problem
        on conflict (id) do update set last_at = greatest(p.last_at, excluded.last_at), other_subjects = array(
          select distinct s from unnest(p.other_subjects || excluded.subject || excluded.other_subjects) s where s <> p.subject order by s)
        returning *),
      added as (insert into problem_occurrence as o
          (problem, tenant, run, at, task, calls, used, namespace, owner, owner_team, end_user, viewed_run, logged_call, other_subject)
        select problem, tenant, run, at, task, calls, used, namespace, coalesce(owner, 'administrators'), owner_team,
          end_user, case when not is_logged then run end, logged_call, case when subject = first_subject then '' else subject end
        from found join (select id as problem, subject as first_subject from grouped) g using (problem)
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

  private static final String TAKE_NOTICE =
      """
      update problem p set notice_due = false
      where id = ? and notice_due and state = 'open'
      """
          + RETURNING;

  /** The models of one provider have their own problems, but the team needs only one notice. */
  private static final String SHARE_NOTICE =
      """
      update problem p set recipients = o.recipients from problem o
      where p.id = ? and o.id <> p.id and o.state = 'open' and not o.notice_due and o.last_at > now() - interval '1 hour'
        and (o.tenant, o.team, o.kind, o.code) = (p.tenant, p.team, p.kind, p.code) and p.rule is null and o.rule is null
        and p.kind = 'failure' and p.code <> 'model_not_found' and jsonb_array_length(o.recipients) > 0
        and p.target like 'model:%' and split_part(o.target, '/', 1) = split_part(p.target, '/', 1)
      """;

  private static final String NOTIFY =
      """
      with latest as (select distinct on (kind, name) tenant, kind, name, body from resource
        where tenant = ? and (kind = 'channel' or (kind = 'team' and name = ?)) and deleted_at is null
        order by kind, name, ordinal desc),
      recipient (tenant, channel, address, person, choice) as (
        select tenant, json_array_elements_text(body #> '{warn,channels}'), '', null, 1 from latest where kind = 'team'
        union select c.tenant, c.name, person ->> 'address', lower(lead), 2
          from latest t, json_array_elements_text(t.body -> 'leads') lead, latest c, json_array_elements(c.body -> 'people') person
          where lower(person ->> 'principal') = lower(lead) and c.body ->> 'kind' <> 'slack'
            and coalesce(c.body ->> 'team' = t.name, true)
        union select tenant, name, '', null, 3 from latest where kind = 'channel' and name = 'problems'),
      chosen as materialized (select tenant, channel, coalesce(address, '') as address, min(person) as person, gen_random_uuid() as key
        from recipient where choice = (select min(choice) from recipient) group by 1, 2, 3),
      sent as (insert into notification (tenant, run, approval, channel, recipient, what, notice)
        select tenant, '', key, channel, address, 'problem', cast(? as json) from chosen)
      update problem set recipients = (select coalesce(jsonb_agg(to_jsonb(c) - 'tenant' - 'address'), '[]') from chosen c) where id = ?
      """;

  private static final String OPEN =
      """
      update problem p set state = 'open', opened_at = now(), openings = openings + 1, notice_due = true where id = ?
        and (select count(*) from problem o where (o.tenant, o.team, o.state) = (p.tenant, p.team, 'open')) < ?
      """
          + RETURNING;

  /** A team takes a completed repair for the end, so it must hear of the next quiet failure. */
  private static final String REOPEN_REPAIRED =
      """
      update problem p set opened_at = now(), openings = openings + 1, notice_due = true from repair r
      where r.problem = p.id and p.state = 'open' and r.ended_at > p.opened_at and r.detail is null
        and exists (select from problem_occurrence o where o.problem = p.id and o.run = any (?) and o.at > r.ended_at)
      returning p.id
      """;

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
    var problems = Sql.query(connection, RECORD, Candidate::read, json.toString(), tenants, ids);
    List<String> quiet = troubles.stream().filter(Trouble::quiet).map(Trouble::run).toList();
    if (!quiet.isEmpty()) {
      for (String id : Sql.query(connection, REOPEN_REPAIRED, it -> it.getString("id"), quiet)) {
        confirm(connection, id);
      }
    }
    return problems;
  }

  /** Notes that a problem still exceeds the noise, and tells its team once that it is open. */
  static void confirm(Connection connection, String id) throws SQLException {
    Sql.update(connection, "update problem set confirmed_at = now() where id = ?", id);
    for (Problem it : Sql.query(connection, TAKE_NOTICE, Problem::read, id)) {
      CallSeries series = it.series();
      if (Sql.update(connection, SHARE_NOTICE, id) == 0) {
        String notice = Json.tree(it).toString();
        Sql.update(connection, NOTIFY, series.tenant(), series.team(), notice, id);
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
