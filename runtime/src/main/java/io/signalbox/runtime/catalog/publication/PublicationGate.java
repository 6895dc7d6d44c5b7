package io.signalbox.runtime.catalog.publication;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.access.AccessLevel;
import io.signalbox.protocol.access.Ownership;
import io.signalbox.protocol.access.Visibility;
import io.signalbox.protocol.catalog.DefinitionOwners;
import io.signalbox.protocol.reference.ResourceId;
import io.signalbox.protocol.tool.InternalTools;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Decides whether a definition of an agent or a crew may become live. The catalog asks in the
 * transaction that stores the definition, so no route can change it without being checked. A
 * required suite guards its definition together with that definition's {@link MemberFinder
 * members}.
 */
public record PublicationGate(Connection connection, DefinitionKey key) {
  private static final int MAX_OBSTACLES = 5;

  /**
   * The condition under which the evaluation {@code o} counts for the requirement {@code r}. One
   * with too few repeats cannot show that a definition passes, but it can show that it fails.
   */
  public static final String COUNTS =
      """
      (cast(o.settings ->> 'repeats' as integer) >= r.min_repeats
        or exists (select from evaluation_trial t where t.evaluation = o.id
          having bool_or(t.status in ('skipped', 'undecided'))
            or cast(count(*) filter (where t.status = 'passed') as float8) / nullif(count(*), 0) < r.min_pass_rate))
      """;

  /** If no evaluation counts, this finds the latest one with too few repeats. */
  private static final String LATEST =
      """
      select o.id, cast(o.settings ->> 'repeats' as integer) as repeats from required_suite r
      join suite s on (s.tenant, s.name) = (r.tenant, r.suite)
      join evaluation o on (o.tenant, o.suite, o.suite_revision) = (s.tenant, s.name, s.revision)
      where (r.tenant, r.kind, r.name) = (?, ?, ?) and o.status = 'completed'
        and cast(o.settings as jsonb) @> cast(? as jsonb)
        and coalesce(o.settings #>> '{subject,membersDigest}', '') = ?
      order by
      """
          + COUNTS
          + " desc, o.started_at desc limit 1";

  /** A member's draft is the same in every trial, and the staged drafts of crews never go live. */
  private static final String CHANGED_MEMBERS =
      """
      select distinct member from evaluation e join resource r using (tenant),
        lateral (select case r.kind when 'agent' then 'agent/' else 'crew/' end || r.name as member) m
      where e.id = ? and (r.kind, r.namespace) in (('agent', ''), ('workflow', ?))
        and member = any (?) and member <> coalesce(e.settings #>> '{subject,member}', '')
        and r.deleted_at is distinct from r.created_at
        and (r.created_at between e.started_at and e.ended_at or r.deleted_at between e.started_at and e.ended_at)
      order by 1 limit 1
      """;

  private static final String SCORE =
      """
      select count(*) as total, count(*) filter (where status = 'passed') as passed,
        count(*) filter (where status in ('passed', 'failed', 'error')) as judged,
        count(*) filter (where status = 'undecided') as undecided
      from evaluation_trial where evaluation = ?
      """;

  /**
   * How a definition stands with one requirement.
   *
   * @param subject the definition itself, or one whose member it is
   * @param evaluation the ID of the evaluation that counts
   * @param shortfall why the requirement is not met
   */
  public record RequirementStatus(
      DefinitionKey subject,
      SuiteRequirement required,
      Optional<String> evaluation,
      Optional<String> shortfall) {}

  /**
   * Whether a definition may become live.
   *
   * @param requirements those that apply, as far as the obstacle names the unmet ones
   * @param obstacle why the definition may not become live
   */
  public record Readiness(List<RequirementStatus> requirements, Optional<String> obstacle) {
    public Readiness {
      requirements = List.copyOf(requirements);
    }
  }

  /** A definition and the suite that it requires. */
  private record Guard(DefinitionKey key, SuiteRequirement required) {}

  private record Latest(String id, int repeats) {}

  /** Refuses the stored form of a definition if it has not passed a suite that is required. */
  public void check(JsonNode stored) throws SQLException {
    if (lockIfGuarded()) {
      Optional<String> obstacle = findReadiness(CandidateDefinition.of(key, stored)).obstacle();
      if (obstacle.isPresent()) {
        throw refuse(obstacle.get());
      }
    }
  }

  /** Refuses to delete a member of a definition that requires a suite. */
  public void checkDeletion() throws SQLException {
    if (!lockIfGuarded()) {
      return;
    }
    MemberFinder finder = new MemberFinder(connection, key.tenant());
    for (Guard guard : listGuards()) {
      Optional<CandidateDefinition> subject = finder.findLive(guard.key());
      if (subject.isPresent() && finder.findMembers(subject.get()).contains(key)) {
        throw refuse(
            isOfAnotherTeam(guard, finder)
                ? describeForeign()
                : "%s Publish a version of the %s '%s' that does not use it, and then delete it."
                    .formatted(describe(guard), guard.key().kind(), guard.key().name()));
      }
    }
  }

  /** Two members that have passed one by one must not become live together. */
  private boolean lockIfGuarded() throws SQLException {
    String sql =
        "select pg_advisory_xact_lock(hashtextextended(?, 7))"
            + " where exists (select from required_suite where tenant = ?)";
    return Sql.exists(connection, sql, key.tenant() + "|required-suites", key.tenant());
  }

  private static RefusalException refuse(String detail) {
    return RefusalException.conflict(detail).withCode(ErrorCode.SUITE_NOT_PASSED);
  }

  public Optional<SuiteRequirement> findRequirement() throws SQLException {
    return listGuards().stream().filter(it -> it.key().equals(key)).map(Guard::required).findAny();
  }

  /** Lists the requirements of the tenant, with the definition's own first. */
  private List<Guard> listGuards() throws SQLException {
    String sql =
        "select kind, name, suite, min_pass_rate, min_repeats from required_suite where tenant = ?"
            + " order by (kind, name) <> (?, ?), kind, name";
    Sql.RowMapper<Guard> mapper =
        row ->
            new Guard(
                new DefinitionKey(key.tenant(), row.getString("kind"), row.getString("name")),
                new SuiteRequirement(
                    row.getString("suite"),
                    row.getDouble("min_pass_rate"),
                    row.getInt("min_repeats")));
    return Sql.query(connection, sql, mapper, key.tenant(), key.kind(), key.name());
  }

  /** A definition that is live already changes nothing, so no requirement applies to it. */
  public Readiness findReadiness(CandidateDefinition candidate) throws SQLException {
    MemberFinder finder = new MemberFinder(connection, key.tenant());
    if (finder.findLive(key).filter(it -> it.digest().equals(candidate.digest())).isPresent()) {
      return new Readiness(List.of(), Optional.empty());
    }
    finder.assumeLive(candidate);
    List<RequirementStatus> statuses = new ArrayList<>();
    List<String> obstacles = new ArrayList<>();
    for (Guard guard : listGuards()) {
      Optional<CandidateDefinition> subject = finder.findLive(guard.key());
      if (subject.isEmpty()) {
        continue;
      }
      DefinitionMembers members = finder.findMembers(subject.get());
      if (!guard.key().equals(key) && !members.contains(key)) {
        continue;
      }
      Optional<Latest> latest = findLatest(guard, subject.get().digest(), members);
      Optional<String> shortfall = findShortfall(guard, latest, members);
      if (isOfAnotherTeam(guard, finder)) {
        if (shortfall.isPresent() && !obstacles.contains(describeForeign())) {
          obstacles.add(describeForeign());
        }
        continue;
      }
      if (shortfall.isPresent() && obstacles.size() >= MAX_OBSTACLES) {
        obstacles.add("Further required suites have not passed either.");
        break;
      }
      shortfall.ifPresent(it -> obstacles.add(describe(guard) + " " + it));
      statuses.add(
          new RequirementStatus(guard.key(), guard.required(), latest.map(Latest::id), shortfall));
    }
    return new Readiness(
        statuses, Optional.of(String.join(" ", obstacles)).filter(it -> !it.isEmpty()));
  }

  /** Returns whether the team of the changed definition may not learn of the guarded one. */
  private boolean isOfAnotherTeam(Guard guard, MemberFinder finder) throws SQLException {
    if (guard.key().equals(key)) {
      return false;
    }
    DefinitionOwners owners = finder.owners();
    Ownership own = owners.ownershipOf(new ResourceId(key.kind(), key.name()));
    var guarded = new ResourceId(guard.key().kind(), guard.key().name());
    return !own.isOfAdministrators()
        && owners.accessOf(Visibility.ofTeam(own.owner()), guarded) != AccessLevel.FULL;
  }

  private String describeForeign() {
    return "The %s '%s' is used by a definition outside its team, which must pass a suite before a change becomes live. Ask an administrator to evaluate the change."
        .formatted(key.kind(), key.name());
  }

  private String describe(Guard guard) {
    String whose =
        guard.key().equals(key)
            ? ""
            : " is used by the %s '%s', which".formatted(guard.key().kind(), guard.key().name());
    return "The %s '%s'%s must pass the suite '%s' before a change becomes live."
        .formatted(key.kind(), key.name(), whose, guard.required().suite());
  }

  /**
   * Only the latest evaluation counts that ran all current cases with these definitions and their
   * own models.
   */
  private Optional<Latest> findLatest(Guard guard, String digest, DefinitionMembers members)
      throws SQLException {
    ObjectNode settings = Json.object().put("model", "live").put("hasAllCases", true);
    ObjectNode subject = settings.putObject("subject").put("kind", guard.key().kind());
    subject.put("name", guard.key().name()).put("digest", digest);
    return Sql.first(
        connection,
        LATEST,
        row -> new Latest(row.getString("id"), row.getInt("repeats")),
        key.tenant(),
        guard.key().kind(),
        guard.key().name(),
        settings.toString(),
        members.digest().orElse(""));
  }

  private Optional<String> findShortfall(
      Guard guard, Optional<Latest> latest, DefinitionMembers members) throws SQLException {
    if (latest.isEmpty()) {
      return Optional.of(
          "This definition has no completed evaluation of all current cases with its own model%s. With this definition saved as a draft, run `%s` before you publish it."
              .formatted(
                  members.digest().isPresent() ? " and the current members" : "", command(guard)));
    }
    // Trials run the live members, so one that was changed and changed back was not tested.
    Sql.RowMapper<String> member = row -> row.getString("member");
    var names = members.digests().keySet();
    List<String> changed =
        Sql.query(
            connection, CHANGED_MEMBERS, member, latest.get().id(), InternalTools.CREWS, names);
    if (!changed.isEmpty()) {
      return Optional.of(
          "The member %s changed during its latest evaluation, %s. Run `%s` again."
              .formatted(changed.getFirst(), latest.get().id(), command(guard)));
    }
    Sql.RowMapper<TrialScore> mapper =
        row ->
            new TrialScore(
                row.getInt("total"),
                row.getInt("judged"),
                row.getInt("passed"),
                row.getInt("undecided"));
    TrialScore score = Sql.single(connection, SCORE, mapper, latest.get().id());
    int repeats = latest.get().repeats();
    int required = guard.required().minRepeats();
    Optional<String> shortfall = score.findShortfall(guard.required().minPassRate());
    if (shortfall.isEmpty() && repeats < required) {
      String reason =
          "The evaluation had %d %s, and %d are required. Run `%s`."
              .formatted(repeats, repeats == 1 ? "repeat" : "repeats", required, command(guard));
      shortfall = Optional.of(reason);
    }
    return shortfall.map(it -> "Its latest evaluation is %s. %s".formatted(latest.get().id(), it));
  }

  private String command(Guard guard) {
    int repeats = guard.required().minRepeats();
    double rate = guard.required().minPassRate();
    return "signalbox suites eval %s --%s %s%s%s%s"
        .formatted(
            guard.required().suite(),
            guard.key().kind(),
            guard.key().name(),
            guard.key().equals(key) ? "" : " --member " + key.text(),
            repeats > 1 ? " --repeats " + repeats : "",
            rate < 1 ? " --min-pass-rate " + rate : "");
  }
}
