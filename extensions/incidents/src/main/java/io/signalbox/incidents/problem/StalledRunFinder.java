package io.signalbox.incidents.problem;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import com.google.common.util.concurrent.RateLimiter;
import com.typesafe.config.Config;
import io.signalbox.engine.run.interpreter.authorization.ApprovalRules;
import io.signalbox.extension.ExtensionContext;
import io.signalbox.http.runs.RunEntityClient;
import io.signalbox.incidents.diagnosis.RunFacts;
import io.signalbox.incidents.diagnosis.Trouble;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.access.Membership;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.access.Role;
import io.signalbox.protocol.access.Team;
import io.signalbox.protocol.access.TenantRoles;
import io.signalbox.protocol.catalog.Catalog;
import io.signalbox.protocol.job.JobLeaseView;
import io.signalbox.protocol.journal.UnreadableRows;
import io.signalbox.protocol.outage.NodeClock;
import io.signalbox.protocol.quota.EvaluationRuns;
import io.signalbox.protocol.run.ApprovalView;
import io.signalbox.protocol.run.ReservedLabels;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.protocol.support.settings.SettingsBinder;
import io.signalbox.runtime.storage.Sql;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Finds the runs that wait in vain, which no failed call reveals: those whose approval too few
 * people can decide, those that block a schedule, and tasks whose function seems to hang. Each is
 * reported once. Methods block.
 */
public record StalledRunFinder(ExtensionContext node, Catalog catalog, RunEntityClient runs) {
  private static final String OPEN_APPROVALS =
      "from approval_view a where status = 'open' and requested_at ";

  /** A new approval is searched for often, and an old one only in case an approver has left. */
  private static final String NEW_APPROVALS =
      OPEN_APPROVALS + "between now() - interval '1 minute' and now() - interval '10 seconds'";

  private static final String OLD_APPROVALS = OPEN_APPROVALS + "< now() - interval '1 minute'";
  private static final String OVERDUE =
      "s.kind = 'after' and s.next_at is null and s.paused_at is null and s.user_paused_at is null and s.last_at < now() - greatest(s.pause, interval '30 seconds')";

  /** A timer ends by itself, and a run that is part of an announced problem needs no second one. */
  private static final String BLOCKERS =
      """
      select r.tenant, r.id as run from schedule s join run_view r on (r.tenant, r.id) = (s.tenant, s.last_run)
      where %s and exists (select from jsonb_array_elements_text(r.waiting_for) w where w not like 'timer %%')
        and r.status = 'waiting' and now() - r.started_at > all (select 2 * (ended_at - started_at) from run_view e
          where (e.tenant, e.namespace, e.workflow) = (r.tenant, r.namespace, r.workflow) and e.status = 'completed'
          order by e.started_at desc limit 3)
        and not exists (select from problem_check c where (c.tenant, c.run) = (r.tenant, r.id))
        and not exists (select from problem p join problem_occurrence o on o.problem = p.id
          where (p.tenant, p.team) = (r.tenant, coalesce(r.owner_team, '')) and p.kind = 'stuck' and p.code <> 'taint_hold'
            and p.openings > 0 and o.at >= r.started_at and r.id in (o.run, o.top_run))
      limit 200
      """
          .formatted(OVERDUE);

  /** The open tasks that wait for nothing and are unreported. An age completes the text. */
  private static final String BUSY_TASKS =
      """
      from run_view r where not hidden and ended_at is null and status in ('running', 'waiting') and namespace = 'signalbox'
        and labels ->> '%s' is not null and waiting_for = '[]'
        and not exists (select from problem_occurrence o join problem p on p.id = o.problem
          where (o.run, o.tenant) = (r.id, r.tenant) and p.code = 'task_stalled')
        and now() - started_at >
      """
          .formatted(ReservedLabels.TASK);

  /** The section {@code signalbox.runtime.problems} of the configuration. */
  public record Settings(Duration taskStalledAfter) {
    public Settings {
      if (taskStalledAfter.toSeconds() < 1) {
        throw new IllegalArgumentException(
            "The setting task-stalled-after must be at least 1s, but is " + taskStalledAfter + ".");
      }
    }

    public static Settings read(Config config) {
      return SettingsBinder.bind(config.getConfig("signalbox.runtime.problems"), Settings.class);
    }
  }

  /** Everybody who has a credential, a channel or a listed place, and is not disabled. */
  private static final String PEOPLE =
      """
      with wanted (tenant) as (values (?)),
      channel as (select distinct on (name) body from resource join wanted using (tenant)
        where kind = 'channel' and deleted_at is null order by name, ordinal desc),
      known (principal, roles, groups) as (
        select principal, roles, groups from person join wanted using (tenant)
        union all select principal, roles, '{}' from api_key join wanted using (tenant)
          where revoked_at is null and coalesce(expires_at > now(), true)
        union all select p ->> 'principal', array(select json_array_elements_text(p -> 'roles')), '{}'
          from channel, json_array_elements(body -> 'people') p where coalesce(body ->> 'team' = ?, true)
        union all select unnest(cast(? as text[])), '{}', '{}'),
      everybody as (select *, false as is_admin_key from known
        union all select 'user:admin', '{%s,%s}', '{}', true from wanted where tenant = 'default')
      select * from everybody where lower(principal) not in (
        select lower(principal) from person join wanted using (tenant) where disabled_at is not null)
      """
          .formatted(Role.ADMIN, Role.OPERATOR);

  private record OpenApproval(RunId run, List<String> asked, ApprovalView view) {
    Audience audience() {
      return new Audience(run.tenant(), view.termsOrDefault().team().orElse(""));
    }
  }

  /** A tenant, and the team whose channels can answer besides the company's. */
  private record Audience(String tenant, String team) {}

  /** Starts the searches, each of which rests while it has no candidate. */
  public void start() {
    repeat("new approvals", 5, NEW_APPROVALS, () -> reportUndecidable(NEW_APPROVALS));
    repeat("old approvals", 60, OLD_APPROVALS, () -> reportUndecidable(OLD_APPROVALS));
    repeat(
        "blocked schedules",
        15,
        "from schedule s where " + OVERDUE,
        () -> report(query(BLOCKERS, StalledRunFinder::readRun), Trouble.Reason.BLOCKED_SCHEDULE));
    Duration limit = Settings.read(node.config()).taskStalledAfter();
    String tasks = BUSY_TASKS + "interval '%d seconds'".formatted(limit.toSeconds());
    repeat(
        "stalled tasks", Math.min(limit.toSeconds(), 60), tasks, () -> reportStalled(tasks, limit));
  }

  /**
   * Only its run knows when a task was last active. A run that cannot be read is left for later.
   */
  private void reportStalled(String tasks, Duration limit) {
    Instant latest = NodeClock.now().minus(limit);
    Predicate<RunId> isStalled =
        run ->
            Blocking.await(
                runs.get(run)
                    .thenApply(
                        it ->
                            it.lease()
                                .flatMap(JobLeaseView::activeAt)
                                .filter(latest::isAfter)
                                .isPresent())
                    .exceptionally(_ -> false));
    String sql = "select tenant, id as run " + tasks + " order by random() limit 200";
    report(
        query(sql, StalledRunFinder::readRun).stream().filter(isStalled).toList(),
        Trouble.Reason.STALLED_TASK);
  }

  private void repeat(String name, long seconds, String candidates, Runnable search) {
    RateLimiter pace = RateLimiter.create(1.0 / seconds);
    Runnable work =
        () -> {
          if (pace.tryAcquire()) {
            search.run();
          }
        };
    node.scheduleWhenDue(name, work, "select 1 " + candidates + " limit 1");
  }

  private void reportUndecidable(String approvals) {
    // A random sample reaches every approval in time, and needs no stored position.
    String sql =
        """
        select tenant, id, run, asked, body from approval_view where (tenant, id) in (select tenant, id %s
          and not exists (select from problem_occurrence o join problem p on p.id = o.problem
            where (o.run, o.tenant) = (a.run, a.tenant) and p.code = 'no_approver') order by random() limit 200)
        """
            .formatted(approvals);
    report(findUndecidable(sql), Trouble.Reason.NO_APPROVER);
  }

  private List<RunId> findUndecidable(String sql) {
    Map<Audience, SetMultimap<String, Principal>> byAudience = new HashMap<>();
    return query(sql, StalledRunFinder::readApproval).stream()
        .flatMap(Optional::stream)
        // A later step of the escalation may still add an approver.
        .filter(it -> it.view().escalated() >= it.view().escalate().size())
        .filter(it -> !EvaluationRuns.isReserved(it.run().id()))
        .filter(it -> !isDecidable(it, byAudience.computeIfAbsent(it.audience(), this::loadPeople)))
        .map(OpenApproval::run)
        .distinct()
        .toList();
  }

  private static boolean isDecidable(OpenApproval approval, SetMultimap<String, Principal> people) {
    Stream<String> able =
        approval.asked().stream()
            .flatMap(it -> people.get(it).stream())
            .filter(it -> ApprovalRules.checkEligible(approval.view(), it).isEmpty())
            .map(Principal::id);
    Stream<String> voters = approval.view().decisions().stream().map(ApprovalView.Vote::approver);
    int quorum = approval.view().quorum();
    return Stream.concat(voters, able).distinct().limit(quorum).count() == quorum;
  }

  /** Returns the tenant's principals by each name under which an approval can ask them. */
  private SetMultimap<String, Principal> loadPeople(Audience audience) {
    String tenant = audience.tenant();
    TenantRoles roles = Blocking.join(catalog.roles(tenant));
    List<String> listed =
        Stream.concat(
                roles.teams().defined().values().stream().flatMap(Team::listed),
                roles.roles().values().stream().flatMap(it -> it.members().stream()))
            .toList();
    SetMultimap<String, Principal> people = HashMultimap.create();
    for (Principal it :
        query(PEOPLE, row -> readPerson(row, tenant, roles), tenant, audience.team(), listed)) {
      it.approverNames().forEach(name -> people.put(name, it));
    }
    return people;
  }

  private Principal readPerson(ResultSet row, String tenant, TenantRoles roles)
      throws SQLException {
    String id = row.getString("principal");
    Set<String> groups = Set.copyOf(Sql.texts(row, "groups"));
    Membership membership =
        roles.teams().resolve(id, Membership.ofKey(groups, Optional.empty(), Optional.empty()));
    Set<String> explicit = new HashSet<>(Sql.texts(row, "roles"));
    explicit.add(Role.MEMBER);
    Set<String> all = roles.rolesOf(id, explicit, membership.teams());
    // The generated admin key may decide its own requests, unlike a configured one.
    boolean isLocalAdmin =
        row.getBoolean("is_admin_key") && node.config().getString("signalbox.admin-key").isBlank();
    return new Principal(tenant, id, all, isLocalAdmin).with(membership);
  }

  private static Optional<OpenApproval> readApproval(ResultSet row) throws SQLException {
    return UnreadableRows.read(
        "approval_view",
        row.getString("id"),
        () ->
            new OpenApproval(
                readRun(row), Sql.texts(row, "asked"), Sql.json(row, "body", ApprovalView.class)));
  }

  private static RunId readRun(ResultSet row) throws SQLException {
    return new RunId(row.getString("tenant"), row.getString("run"));
  }

  private void report(List<RunId> found, Trouble.Reason reason) {
    if (!found.isEmpty()) {
      List<Trouble> troubles =
          node.database().callOrRefuse(it -> RunFacts.load(it, found)).stream()
              .map(
                  it ->
                      new Trouble(
                          it.run().id(),
                          it.series(),
                          reason,
                          NodeClock.now(),
                          "",
                          1,
                          List.of(),
                          true))
              .toList();
      new ProblemMonitor(node.database(), node.keys()).record(troubles);
    }
  }

  private <T> List<T> query(String sql, Sql.RowMapper<T> mapper, Object... values) {
    return node.database().callOrRefuse(it -> Sql.query(it, sql, mapper, values));
  }
}
