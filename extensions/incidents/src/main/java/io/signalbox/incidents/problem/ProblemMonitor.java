package io.signalbox.incidents.problem;

import io.signalbox.extension.ExtensionContext;
import io.signalbox.incidents.activity.CallSeries;
import io.signalbox.incidents.activity.ProblemKind;
import io.signalbox.incidents.diagnosis.DiagnosisQuery;
import io.signalbox.incidents.diagnosis.RunFacts;
import io.signalbox.incidents.diagnosis.Trouble;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.outage.NodeClock;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.PolledQuery;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import kamon.Kamon;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Turns the queued samples into totals, examines the runs that had trouble, and opens problems. A
 * round is one transaction under one lock, so each opening is announced once, whichever nodes run
 * it or crash. Without trouble, its statements do not grow with the number of calls.
 */
public record ProblemMonitor(Database database, ContentKeyStore keys) {
  private static final Logger LOG = LoggerFactory.getLogger(ProblemMonitor.class);
  private static final int MAX_CHECKS = 500;

  private static final String DUE =
      """
      select coalesce((select min(queued_at) from call_sample where queued_at < now() - interval '4 seconds'),
        (select min(due) from problem_check where due < now()),
        (select min(at) from refused_request where at < now() - interval '10 seconds'))
      """;

  /**
   * A check waits, so that its run can recover, and longer for an old run, whose history is long.
   * The result is the series whose new calls are slow or dear enough for a closer look.
   */
  private static final String ADD_TOTALS =
      """
      with taken as (delete from call_sample
        where ctid = any (array(select ctid from call_sample order by queued_at limit 50000)) returning *),
      live as (select *, coalesce(substring(model from '^([^/]{1,100})/'), '') as provider from taken
        where (starts_with(run, 'eval-') and run ~ '^eval-[0-9a-f]{24}-') is not true),
      checks as (insert into problem_check
        select tenant, run, now() + coalesce((select least(interval '15 seconds' + (now() - started_at) / 10, interval '5 minutes')
          from run_view v where (v.tenant, v.id) = (s.tenant, s.run) and ended_at is null), interval '3 seconds')
        from live s where run is not null and (failed
          or (model is not null and model <> substr(target, 7) and is_fallback(tenant, substr(target, 7), model, at))
          or (audited and exists (select from audit_entry e
            where e.persistence_id = 'run|' || s.tenant || '|' || s.run and result = 'refused' offset 0))
          or (model is null and exists (select from problem_occurrence o where (o.run, o.tenant) = (s.run, s.tenant) offset 0)))
        group by tenant, run on conflict (tenant, run) do update set due = least(problem_check.due, excluded.due)),
      added as (insert into call_total
          (tenant, team, subject, target, provider, namespace, owner, at, calls, failures, millis, cost_micros, samples)
        select tenant, team, subject, target, provider, namespace, owner, max(at), sum(calls), count(*) filter (where failed),
          coalesce(sum(millis) filter (where not failed), 0), sum(cost_micros) filter (where not failed),
          coalesce(to_jsonb((array_agg((select s from (select run, at, millis, cost_micros as cost) s)
            order by at desc) filter (where not failed and calls = 1))[:30]), '[]')
        from live where target is not null group by 1, 2, 3, 4, 5, 6, 7, date_trunc('minute', at) returning *)
      select tenant, team, subject, target
      from (select tenant, team, subject, target, max(millis / (calls - failures)) as millis, max(cost_micros / (calls - failures)) as cost
        from added where calls > failures and subject <> '' and target <> '' group by 1, 2, 3, 4) a
      cross join lateral (select count(*) as totals, percentile_disc(0.1) within group (order by millis / (calls - failures)) as millis,
          percentile_disc(0.1) within group (order by nullif(cost_micros, 0) / (calls - failures)) as cost
        from (select * from call_total t where (t.tenant, t.team, t.subject, t.target) = (a.tenant, a.team, a.subject, a.target)
          and calls > failures order by at desc limit 300) t) usual
      where a.millis > greatest(1.8 * usual.millis, 500) or a.cost > 1.8 * usual.cost
        or (usual.totals < 300 and target like 'model:%' and subject like 'agent:%' and exists (
          select from call_total t where (t.tenant, t.team, t.subject) = (a.tenant, a.team, a.subject)
            and t.target like 'model:%' and t.target <> a.target offset 0))
      order by random() limit 20
      """;

  private static final String TAKE_CHECKS =
      """
      delete from problem_check where (tenant, run) in (
        select tenant, run from problem_check where due < now() order by due limit ?) returning tenant, run
      """;

  private static final String CLEANUP_DUE =
      """
      select coalesce((select min(at) from call_total where not merged and at < now() - interval '26 minutes'),
        (select min(at) from call_total where merged and at < now() - interval '8 days 1 hour'))
      """;

  /**
   * A problem ends by itself only if its subject has worked since, because silence proves nothing.
   * A rare schedule cannot supply many successes, so one for each failure is enough. Refused
   * requests have no run with which they could be deleted; the range finds them by index.
   */
  private static final String CLEAN_UP =
      """
      with old as (delete from call_total
        where not merged and at < date_bin('5 minutes', now() - interval '20 minutes', 'epoch') returning *)
      insert into call_total
        (tenant, team, subject, target, provider, namespace, owner, at, calls, failures, millis, cost_micros, samples, merged)
      select tenant, team, subject, target, provider, namespace, owner, max(at), sum(calls), sum(failures), sum(millis), sum(cost_micros),
        jsonb_path_query_array(jsonb_path_query_array(jsonb_agg(samples order by at desc), '$[*][*]'), '$[0 to 9]'), true
      from old group by 1, 2, 3, 4, 5, 6, 7, date_bin('5 minutes', at, 'epoch');
      delete from call_total where merged and at < now() - interval '8 days';
      delete from problem_occurrence where (problem, run) in (select problem, run from (
        select problem, run, at, row_number() over (partition by problem order by at desc) as place
        from problem_occurrence where run between 'refused' and 'refusee' and starts_with(run, 'refused|')) o
        where place > 10000 or at < now() - interval '8 days');
      delete from problem p where state <> 'muted' and not exists (select from problem_share where problem = p.id and runs > 0);
      update problem p set state = 'resolved', resolved_at = now()
      where state = 'open' and confirmed_at < now() - interval '30 minutes'
        and (select least(5, greatest(1, sum(runs))) from problem_share where problem = p.id) <= (
        select sum(calls - failures) from call_total t where (t.tenant, t.team) = (p.tenant, p.team)
          and t.subject = any (p.subject || p.other_subjects)
          and t.target = case when p.target like 'step:%' then '' else p.target end and t.at > p.confirmed_at + interval '2 minutes')
      """;

  private static final String COUNT_OPEN =
      "select count(*) from problem p where state = 'open' and (select sum(runs) from problem_share where problem = p.id) > 0";

  /**
   * Starts the rounds and the gauge. While nothing is due, they only add to the cluster's one poll.
   */
  public static void start(ExtensionContext node) {
    node.schedule(
        "refusals", () -> RefusedRequestTable.store(node.database(), node.refusals().drain()));
    if (node.hasRuntimeRole()) {
      ProblemMonitor monitor = new ProblemMonitor(node.database(), node.keys());
      node.scheduleWhenDue("problems", monitor::catchUp, DUE);
      node.scheduleWhenDue("call totals", monitor::cleanUp, CLEANUP_DUE);
      var gauge = Kamon.gauge("signalbox.problems.open", "Number of open problems.").withoutTags();
      PolledQuery open =
          node.database().poller().register("open problems", Duration.ofSeconds(2), COUNT_OPEN);
      node.schedule(
          "open problems",
          () ->
              open.recent()
                  .flatMap(PolledQuery.Result::value)
                  .map(Double::valueOf)
                  .ifPresent(gauge::update));
    }
  }

  /** Executes rounds until no further check is due. */
  public void catchUp() {
    boolean hasMore = true;
    while (hasMore) {
      hasMore = database.callOrRefuse(it -> tryLock(it) && executeRound(it));
    }
  }

  /** Merges and deletes old totals, and resolves the problems that have ended. */
  public void cleanUp() {
    database.callOrRefuse(
        it ->
            tryLock(it) ? Sql.update(it, CLEAN_UP + ";" + UnfinishedRunTable.FORGET_FINISHED) : 0);
  }

  /** Opens the problems of trouble that no sample reports. It waits for the current round. */
  void record(List<Trouble> troubles) {
    database.callOrRefuse(
        it -> {
          Sql.exists(it, "select pg_advisory_xact_lock(hashtext('signalbox.problems'))");
          ProblemAssessor assessor = new ProblemAssessor(it, NodeClock.now());
          for (var problem : ProblemTable.record(it, troubles, List.of())) {
            assessor.assessFailures(problem);
          }
          Map<RunId, String> tops = new HashMap<>();
          for (Trouble trouble : troubles) {
            RunId run = new RunId(trouble.series().tenant(), trouble.run());
            tops.put(run, new DiagnosisQuery(it, keys).findTop(run));
          }
          UnfinishedRunTable.setTops(it, tops);
          return true;
        });
  }

  /** The queues grow and shrink too quickly for a kept plan or for their statistics. */
  private static boolean tryLock(Connection connection) throws SQLException {
    return Sql.exists(
        connection,
        """
        select set_config('plan_cache_mode', 'force_custom_plan', true), set_config('enable_seqscan', 'off', true),
          set_config('jit', 'off', true) where pg_try_advisory_xact_lock(hashtext('signalbox.problems'))
        """);
  }

  private boolean executeRound(Connection connection) throws SQLException {
    List<CallSeries> raised = Sql.query(connection, ADD_TOTALS, CallSeries::read);
    Sql.RowMapper<RunId> mapper = row -> new RunId(row.getString("tenant"), row.getString("run"));
    List<RunId> runs = Sql.query(connection, TAKE_CHECKS, mapper, MAX_CHECKS);
    ProblemAssessor assessor = new ProblemAssessor(connection, NodeClock.now());
    if (!runs.isEmpty()) {
      Map<RunId, String> tops = new HashMap<>();
      var problems = ProblemTable.record(connection, examine(connection, runs, tops), runs);
      UnfinishedRunTable.setTops(connection, tops);
      for (var problem : problems) {
        if (problem.code().equals(Trouble.Reason.TAINT_HOLD.code())) {
          new TaintHoldAssessor(connection, NodeClock.now()).assess(problem);
        } else {
          assessor.assessFailures(problem);
        }
      }
    }
    for (var problem : RefusedRequestTable.record(connection)) {
      assessor.assessFailures(problem);
    }
    for (CallSeries series : raised) {
      assessor.assessDoubling(series);
    }
    return runs.size() == MAX_CHECKS;
  }

  /** Returns the trouble of the runs, and adds the topmost run that awaits each child. */
  private List<Trouble> examine(Connection connection, List<RunId> runs, Map<RunId, String> tops)
      throws SQLException {
    DiagnosisQuery query = new DiagnosisQuery(connection, keys);
    List<Trouble> troubles = new ArrayList<>();
    for (RunFacts facts : RunFacts.load(connection, runs)) {
      try {
        if (facts.isChild()) {
          tops.put(facts.run(), query.findTop(facts.run()));
        }
        troubles.addAll(query.findTroubles(facts));
      } catch (RuntimeException e) {
        // A history that is too long or damaged must neither stop the others nor look healthy.
        LOG.warn("Could not examine run {}: {}", facts.run().text(), e.toString());
        var reason = new Trouble.Reason(ProblemKind.FAILURE, "unexamined", Optional.empty());
        troubles.add(
            new Trouble(
                facts.run().id(), facts.series(), reason, NodeClock.now(), "", 1, List.of()));
      }
    }
    return troubles;
  }
}
