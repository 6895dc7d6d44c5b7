package io.signalbox.incidents.problem;

import com.google.common.collect.Comparators;
import com.google.common.collect.ImmutableMap;
import io.signalbox.incidents.activity.CallSeries;
import io.signalbox.incidents.activity.ProblemKind;
import io.signalbox.incidents.activity.SuspectFinder;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.access.AccessLevel;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.access.Visibility;
import io.signalbox.protocol.paging.ListRequest;
import io.signalbox.protocol.reference.ResourceId;
import io.signalbox.runtime.storage.Sql;
import io.signalbox.runtime.storage.VisibilitySql;
import io.signalbox.runtime.view.OwnerColumns;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Reads problems and totals for one caller. Every statement sees only the rows of runs that the
 * caller may list, through the named queries that {@link #query} puts before it.
 */
public record ProblemQuery(Connection connection, Principal caller) {
  private static final VisibilitySql WITHOUT_END_USER =
      new VisibilitySql("owner", "team", "cast(null as text)");
  private static final int CHART_POINTS = 60;

  private static final String PROBLEMS =
      """
      select p.*, unfinished = 0 and state <> 'resolved' and %s as is_repaired from (select p.*, s.runs, u.* from problem p join (select id, sum(runs) as runs from share group by id) s using (id),
        lateral (select %s as unfinished, case when cardinality(other_subjects) = 0 then array[subject] else array(
          select coalesce(nullif(other, ''), subject) from unnest(cast('' as text) || other_subjects) other
          where exists (select from occurrence o where (o.problem, o.other_subject) = (p.id, other) offset 0)) end as subjects offset 0) u) p
      where cardinality(subjects) > 0
      """
          .formatted(
              UnfinishedRunTable.wasRetried("occurrence"), UnfinishedRunTable.count("occurrence"));

  /** The subject that a filter names comes first, so that it is the row's {@code subject}. */
  private static final String LIST =
      """
      select p.id, p.tenant, p.team, p.subject, p.target, p.kind, p.code, p.rule, p.state, evidence, runs, p.unfinished, is_repaired, last_at, opened_at, openings, count(*) over () as total,
        array(select s from unnest(subjects) with ordinality u (s, place) order by s = any (named) desc, place) as subjects
      from (%s) p, jsonb_to_record(cast(? as jsonb)) as f (state text, team text, agent text, workflow text, tool text, provider text, unfinished boolean),
        array_remove(array['agent:' || agent, 'workflow:' || workflow, replace(workflow, 'crews/', 'crew:')], null) as named
      where (p.state = f.state and (p.unfinished > 0) = f.unfinished and p.team = f.team and target = 'tool:' || tool) is not false
        and (cardinality(named) = 0 or subjects && named) and (agent is null or workflow is null)
        and (provider is null or exists (select from total t
          where (t.team, t.subject, t.target, t.provider) = (p.team, p.subject, p.target, f.provider)))
      """
          .formatted(PROBLEMS);

  private static final String OPEN_FIRST = "p.state <> 'open', coalesce(opened_at, last_at) desc";

  /** The columns by which the list can be sorted. */
  static final ImmutableMap<String, String> SORT_COLUMNS =
      ImmutableMap.of("lastAt", "last_at", "runs", "runs", "unfinishedRuns", "p.unfinished");

  /** The figures cover the newest occurrences, so that a large problem costs no more. */
  private static final String FIGURES =
      """
      with recent as materialized (select at, end_user from occurrence where problem = ? order by at desc limit 10000)
      select (select count(distinct end_user) from recent) as "customerCount",
        array(select end_user from recent where end_user is not null group by 1 order by max(at) desc, 1 limit 3) as "latestCustomers",
        jsonb_build_object('stepSeconds', %1$d, 'runs', array(select coalesce(runs, 0) from generate_series(%2$d - 1, 0, -1) age
          left join (select floor(extract(epoch from now() - least(at, now())) / %1$d) as age, count(*) as runs from recent group by 1) c
          using (age) order by age desc)) as trend
      """;

  /** A delivered notification is deleted after a while, but a failed one stays. */
  private static final String RECIPIENTS =
      """
      select case when recipients is not null then array(select jsonb_build_object('channel', channel, 'person', person, 'delivery',
          (select case min(state) filter (where state <> 'done') when 'dead' then 'failed' when 'due' then 'pending' else 'delivered' end
            from notification n where (n.tenant, n.approval) = (p.tenant, r.key)))
        from jsonb_to_recordset(recipients) as r (channel text, person text, key text) order by channel, person) end as told
      from problem p where id = ?
      """;

  /** A list never causes an audited reading. The first failure is for when a circuit is open. */
  private static final String EXAMPLES =
      """
      (select run, at from occurrence o where problem = ?
        and exists (select from searchable where id = o.run offset 0) order by at desc limit 1)
      union all (select run, at from occurrence o where problem = ? and at >= ?
        and exists (select from searchable where id = o.run offset 0) order by at limit 1)
      """;

  private static final String POINT =
      """
      sum(calls) as calls, sum(failures) as failures, round(sum(millis) / nullif(sum(calls - failures), 0)) as "latencyMs",
      round(sum(cost_micros) / nullif(sum(calls - failures), 0)) as "costMicros"
      """;

  /** The calls of one interval, with the means of its successes. */
  record Point(
      Instant at, long calls, long failures, Optional<Long> latencyMs, Optional<Long> costMicros) {}

  record Activity(
      String name, long calls, long failures, Optional<Long> latencyMs, List<Point> hours) {}

  /** A problem, and the number of all that match the same filters. */
  record Listed(Problem problem, int total) {}

  record Affected(Instant at, long runs) {}

  record Chart(
      long stepSeconds,
      List<Point> points,
      List<Affected> affected,
      List<SuspectFinder.Change> changes) {}

  record Customer(String endUser, long runs, Instant firstAt, Instant lastAt, String lastRun) {}

  record Customers(long count, List<Customer> items) {}

  /** The affected runs of equal intervals up to now, oldest first. */
  record Trend(long stepSeconds, List<Long> runs) {}

  record Figures(long customerCount, List<String> latestCustomers, Trend trend) {}

  record Recipient(String channel, Optional<String> person, String delivery) {}

  /** The recipients of the latest notice, which are absent if none was recorded. */
  record Notice(Optional<List<Recipient>> told) {}

  record Example(String run, Instant at) {}

  /** Returns the problem, or refuses with 404 if the caller may list none of its runs. */
  public Problem require(String id) throws SQLException {
    Optional<Problem> found =
        query(PROBLEMS + "and id = ?", Problem::read, id).stream().findFirst();
    return found.orElseThrow(() -> RefusalException.notFound("There is no problem " + id + "."));
  }

  /** Lists problems, and reads only the occurrences of runs that may be unfinished. */
  List<Listed> list(
      Map<String, String> filters, Optional<ListRequest.Order> order, long offset, int limit)
      throws SQLException {
    String by =
        order
            .map(it -> SORT_COLUMNS.get(it.field()) + (it.isDescending() ? " desc" : ""))
            .orElse(OPEN_FIRST);
    return query(
        LIST + " order by " + by + ", id offset ? limit ?",
        row -> new Listed(Problem.read(row), row.getInt("total")),
        Json.tree(filters).toString(),
        offset,
        limit);
  }

  /** Counts by the hour if the problem began within a day, and otherwise by the day. */
  Figures figures(Problem problem, Instant now) throws SQLException {
    boolean isRecent = problem.since().plus(Duration.ofDays(1)).isAfter(now);
    String sql = isRecent ? FIGURES.formatted(3_600, 24) : FIGURES.formatted(86_400, 14);
    return read(Figures.class, sql, problem.id()).getFirst();
  }

  Notice notice(Problem problem) throws SQLException {
    return read(Notice.class, RECIPIENTS, problem.id()).stream()
        .findFirst()
        .orElse(new Notice(Optional.empty()));
  }

  /** Returns the newest and the first occurrence whose content a list may show to the caller. */
  List<Example> findExamples(Problem problem) throws SQLException {
    return read(Example.class, EXAMPLES, problem.id(), problem.id(), problem.since());
  }

  /** Returns whether the caller may speak for all whom the problem affects. */
  boolean mayChange(Problem problem, String permission) throws SQLException {
    Visibility visibility = Visibility.of(caller);
    boolean leads = problem.team().filter(visibility.led()::contains).isPresent();
    Sql.RowMapper<Boolean> controls =
        row -> {
          Owner owner = new Owner(row.getString("owner"), problem.team(), Optional.empty());
          return caller.rights().allowsIn(row.getString("namespace"), permission)
              && (leads || visibility.accessTo(owner).allows(AccessLevel.CONTROL));
        };
    String sql = "select namespace, owner from problem_share where problem = ? and runs > 0";
    return !Sql.query(connection, sql, controls, problem.id()).contains(false);
  }

  /** Returns a chart that shows as much time before the onset as after it. */
  Chart chart(Problem problem, Instant now) throws SQLException {
    Duration age = Comparators.max(Duration.between(problem.since(), now), Duration.ofMinutes(10));
    Instant from = problem.since().minus(age);
    long minutes = Duration.between(from, now).toMinutes();
    // Totals that are older than 20 minutes have been merged into five minutes.
    long step = minutes <= 20 ? 60 : 300 * Math.ceilDiv(minutes, 5 * CHART_POINTS);
    String bin = "select date_bin('%d seconds', at, 'epoch') as at, ".formatted(step);
    CallSeries series = problem.series();
    boolean spansTargets =
        series.target().startsWith("step:") && !problem.reason().kind().isDoubling();
    String target = spansTargets ? "" : series.target();
    String points =
        bin
            + POINT
            + "from total where team = ? and subject = any (?) and target = ? and at >= ? group by 1 order by 1";
    String affected =
        bin
            + "count(*) as runs from occurrence where problem = ? and at >= ? group by 1 order by 1";
    List<SuspectFinder.Change> changes = new ArrayList<>(problem.evidence().suspects());
    List<String> used =
        problem.evidence().used().stream()
            .map(it -> it.replaceFirst("^((workflow|crew):.*)@.*", "$1"))
            .toList();
    changes.addAll(
        new SuspectFinder(connection, caller.tenant()).findChanges(used, problem.since(), now));
    var subjects = problem.subjects().stream().map(it -> it.kind() + ":" + it.name()).toList();
    var allCalls = read(Point.class, points, series.team(), subjects, target, from);
    var affectedRuns = read(Affected.class, affected, problem.id(), from);
    return new Chart(step, allCalls, affectedRuns, changes.stream().distinct().toList());
  }

  /** Prefers the first failures, because later ones may only report an open circuit. */
  Optional<String> findFailedRun(Problem problem) throws SQLException {
    String sql =
        """
        (select run from occurrence where problem = ? and at >= ? order by at limit 100)
        union all (select run from occurrence where problem = ? order by at desc limit 100)
        """;
    return findReadable(
        query(sql, row -> row.getString("run"), problem.id(), problem.since(), problem.id()));
  }

  /** Compares the calls of a cost problem's first runs with those of the good runs before it. */
  Optional<CacheLoss> findCacheLoss(Problem problem) throws SQLException {
    if (problem.reason().kind() != ProblemKind.COST) {
      return Optional.empty();
    }
    String first = "select run from occurrence where problem = ? and at >= ? order by at limit 50";
    var affected = query(first, row -> row.getString("run"), problem.id(), problem.since());
    var usual = findAverageCall(problem, problem.evidence().goodRuns(), problem.since());
    var current = findAverageCall(problem, affected, problem.lastAt());
    return usual.flatMap(before -> current.flatMap(it -> CacheLoss.between(before, it)));
  }

  private Optional<CacheLoss.Tokens> findAverageCall(
      Problem problem, List<String> runs, Instant until) throws SQLException {
    String sql =
        """
        select avg(input_tokens) as input, avg(cached_tokens) as cached, avg(output_tokens) as output
        from unnest(cast(? as text[])) w (id) join model_call c on c.run = w.id
        where c.tenant || '' = ? and status = 200 and started_at <= ?
          and ? in ('', 'model:' || requested_model) and ? in ('', coalesce(agent, ''))
        having sum(input_tokens) > 0
        """;
    ResourceId subject = problem.subject();
    String agent = subject.kind().equals("agent") ? subject.name() : "";
    String target = problem.series().target();
    return read(CacheLoss.Tokens.class, sql, runs, caller.tenant(), until, target, agent).stream()
        .findFirst();
  }

  /** Returns the first of the runs whose content the caller may read. */
  Optional<String> findReadable(List<String> runs) throws SQLException {
    String sql =
        "select run from unnest(cast(? as text[])) run where exists (select from readable where id = run offset 0) limit 1";
    return query(sql, row -> row.getString("run"), runs).stream().findFirst();
  }

  Customers customers(Problem problem, int limit) throws SQLException {
    String sql =
        """
        with customer as (select end_user as "endUser", count(*) as runs, min(at) as "firstAt", max(at) as "lastAt",
          (array_agg(run order by at desc))[1] as "lastRun" from occurrence where problem = ? and end_user is not null group by 1)
        select count(*), array(select c from customer c order by runs desc, "endUser" limit ?) as items from customer
        """;
    return read(Customers.class, sql, problem.id(), limit).getFirst();
  }

  /**
   * Returns the hours of each {@code agent}, {@code tool} or {@code provider}. A completed turn
   * counts as failed if it has an occurrence.
   */
  List<Activity> activity(String by, Optional<String> name, Instant from) throws SQLException {
    String sql =
        """
        select name, sum(calls) as calls, sum(failed) as failures,
          jsonb_agg((to_jsonb(h) - 'name') || jsonb_build_object('failures', failed) order by at) as hours,
          round(sum("latencyMs" * (calls - failures)) / nullif(sum(calls - failures), 0)) as "latencyMs"
        from (select date_bin('1 hour', at, 'epoch') as at, case ? when 'provider' then provider
            when 'tool' then substring(target from '^tool:(.*)')
            else case when target = '' then substring(subject from '^agent:(.*)') end end as name, %s
          from total where at >= ? group by 1, 2) h
        cross join lateral (select greatest(h.failures, least(h.calls, count(distinct o.run))) as failed
          from concat(cast(? as text), ':', h.name) s, problem p join occurrence o on (o.tenant, o.problem) = (p.tenant, p.id)
          where s = any (p.subject || p.other_subjects) and o.other_subject = case when s = p.subject then '' else s end
            and p.kind in ('failure', 'denial', 'limit')
            and o.at >= h.at and o.at < h.at + interval '1 hour') f
        where name <> '' and name = coalesce(?, name) group by name order by 2 desc, name limit 500
        """
            .formatted(POINT);
    return read(Activity.class, sql, by, from, by, name);
  }

  /** Reads rows whose columns have the names of a record's components. */
  private <T> List<T> read(Class<T> type, String sql, Object... parameters) throws SQLException {
    String asJson = "select to_json(r) as body from (" + sql + ") r";
    return query(asJson, row -> Sql.json(row, "body", type), parameters);
  }

  private <T> List<T> query(String sql, Sql.RowMapper<T> mapper, Object... parameters)
      throws SQLException {
    Visibility visibility = Visibility.of(caller);
    VisibilitySql.Condition counted = WITHOUT_END_USER.listed(visibility);
    VisibilitySql.Condition listed = OwnerColumns.SQL.listed(visibility);
    VisibilitySql.Condition readable = OwnerColumns.SQL.readable(visibility);
    VisibilitySql.Condition searchable = OwnerColumns.SQL.searchable(visibility);
    List<String> namespaces = Sql.toLikePatterns(caller.rights().namespacesOf("run:read"));
    List<Object> all = new ArrayList<>(List.of(caller.tenant(), namespaces));
    Stream.of(counted, counted, listed, readable, searchable)
        .forEach(it -> all.addAll(it.parameters()));
    all.addAll(List.of(parameters));
    String visible =
        """
        with reader (tenant, namespaces) as not materialized (select ?, cast(? as text[])),
        share as not materialized (select p.id, s.* from reader join problem p using (tenant)
          join problem_share s on s.problem = p.id where runs > 0 and evidence is not null and %1$s and %2$s),
        total as not materialized (select * from reader join call_total using (tenant) where %1$s and %2$s),
        occurrence as not materialized (select * from reader join problem_occurrence using (tenant) where %1$s and %3$s),
        readable as not materialized (select * from reader join examined_run using (tenant) where %1$s and %4$s),
        searchable as not materialized (select * from reader join examined_run using (tenant) where %1$s and %5$s)
        """
            .formatted(
                "namespace like any (namespaces)",
                counted.sql(),
                listed.sql(),
                readable.sql(),
                searchable.sql());
    return Sql.query(connection, visible + sql, mapper, all.toArray());
  }
}
