package io.signalbox.incidents.activity;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Finds the changes that can explain some trouble, for a problem and for a single run alike. A
 * suspect is a resource on which the failed calls depended, and which changed between the last good
 * run and the first failure. Every call also depends on the gateway's release.
 */
public record SuspectFinder(Connection connection, String tenant) {
  /** A change takes this long to reach every node. */
  private static final Duration PROPAGATION = Duration.ofSeconds(1);

  /** The period that is searched if no good run is known. */
  private static final Duration WITHOUT_GOOD_RUN = Duration.ofDays(1);

  private static final String RELEASE = "release";

  static final List<String> RULES = List.of("policy", "guardrail", "budget", "freeze");

  /**
   * Follows models to their routes and providers, tools to their servers, and all of those to their
   * secrets. The first version of a resource that the calls need has not broken them.
   */
  private static final String CHANGES =
      """
      with given (tenant, after, until) as (values (?, cast(? as timestamptz), cast(? as timestamptz))),
      named as (select unnest(cast(? as text[])) as id),
      body as (
        (select distinct on (kind, name) kind || ':' || name as id, body from resource join given using (tenant)
         where kind in ('tool', 'model-route', 'provider') and created_at <= until
           and (kind <> 'tool' or 'tool:' || name in (table named)) order by kind, name, ordinal desc)
        union all select 'mcp-server:' || name, body from mcp_server join given using (tenant)),
      routed as (table named union select 'model-route:' || substr(id, 7) from named where id like 'model:%'),
      served as (table routed
        union select 'provider:' || split_part(substr(id, 7), '/', 1) from named where id like 'model:%/%'
        union select 'provider:' || split_part(m ->> 'model', '/', 1)
          from routed join body using (id), json_array_elements(body -> 'models') m where id like 'model-route:%'
        union select 'mcp-server:' || (body #>> '{config,server}') from named join body using (id)),
      used as (table served union select 'secret:' || split_part(s #>> '{}', '.', 1) from served join body using (id),
        unnest(cast(array['$.config.**.secret', '$.apiKeySecret', '$.secrets.*'] as jsonpath[])) path,
        jsonb_path_query(cast(replace(cast(body as text), 'u0000', 'ufffd') as jsonb), path) s)
      select c.* from resource_change c join given using (tenant)
      where at > after and at <= until
        and array[kind, kind || ':' || name, kind || ':' || name || '@' || version] && array(table used)
        and (previous_version is not null or kind = 'price-list' or kind = any (?))
      order by kind = any (?) desc, at desc limit 10
      """;

  private static final String RELEASES =
      """
      select ? as kind, 'Signalbox' as name, version, previous_version, at from release_change
      where previous_version is not null and at > ? and at <= ? order by at desc limit 1
      """;

  /** The creation, edit or deletion of a resource, or the start of another release. */
  public record Change(
      String kind,
      String name,
      Optional<String> version,
      Optional<String> previousVersion,
      Instant at) {
    public String describe() {
      if (kind.equals(RELEASE)) {
        return "the change to release " + version.orElse("");
      }
      return version.map(it -> "version " + it).orElse("the deletion") + " of " + kind + " " + name;
    }
  }

  /** A resource before and after a change. It is empty where the resource did not exist. */
  public record Bodies(ObjectNode before, ObjectNode after) {}

  /**
   * Returns the changes that explain the symptom best, the latest first.
   *
   * @param used resources as {@code KIND}, {@code KIND:NAME} or {@code KIND:NAME@VERSION}
   */
  public List<Change> findSuspects(
      Symptom symptom, List<String> used, Optional<Instant> lastGood, Instant firstFailure)
      throws SQLException {
    Instant after =
        lastGood.map(it -> it.minus(PROPAGATION)).orElse(firstFailure.minus(WITHOUT_GOOD_RUN));
    var ranked = new TreeMap<Symptom.Influence, List<Change>>();
    for (Change change : findChanges(used, after, firstFailure)) {
      findBodies(change)
          .map(it -> symptom.judge(it, change.kind()))
          .filter(it -> it != Symptom.Influence.NONE)
          .ifPresent(it -> ranked.computeIfAbsent(it, _ -> new ArrayList<>()).add(change));
    }
    List<Change> suspects = ranked.isEmpty() ? new ArrayList<>() : ranked.lastEntry().getValue();
    // A release can change what any definition means, so no edit clears it.
    suspects.addAll(
        Sql.query(connection, RELEASES, SuspectFinder::read, RELEASE, after, firstFailure));
    return suspects.stream().sorted(Comparator.comparing(Change::at).reversed()).toList();
  }

  /** Omits a refused target that the subject never reached, because it may be another team's. */
  public List<String> omitGuess(Symptom symptom, List<String> used, Instant at)
      throws SQLException {
    boolean isDenied =
        symptom.kind() == ProblemKind.DENIAL || symptom.code().endsWith("_not_found");
    return isDenied && symptom.series().findSuccesses(connection, at).isEmpty()
        ? used.stream().filter(it -> !it.equals(symptom.series().target())).toList()
        : used;
  }

  /** Returns up to ten changes of the resources in this period. */
  public List<Change> findChanges(List<String> used, Instant after, Instant until)
      throws SQLException {
    return Sql.query(
        connection, CHANGES, SuspectFinder::read, tenant, after, until, used, RULES, RULES);
  }

  /**
   * Returns the time up to which a success clears changes. A turn keeps the agent with which it
   * began.
   */
  public Instant findClearedUntil(CallSeries.Success good) throws SQLException {
    String sql =
        "select started_at from run_view where tenant = ? and id = ? and workflow <> 'job' and started_at > ?";
    Instant earliest = good.startedAt().minus(Duration.ofMinutes(10));
    return Sql.first(
            connection, sql, row -> Sql.instant(row, "started_at"), tenant, good.run(), earliest)
        .orElse(good.startedAt());
  }

  /** Returns the resource around the change, with its credentials unmasked. */
  public Optional<Bodies> findBodies(Change change) throws SQLException {
    String sql =
        """
        select coalesce(previous_body, '{}') as before, coalesce(body, '{}') as after from resource_change
        where tenant = ? and kind = ? and name = ? and at = ?
        """;
    Sql.RowMapper<Bodies> mapper =
        row ->
            new Bodies(
                Sql.json(row, "before", ObjectNode.class),
                Sql.json(row, "after", ObjectNode.class));
    return Sql.first(connection, sql, mapper, tenant, change.kind(), change.name(), change.at());
  }

  private static Change read(ResultSet row) throws SQLException {
    return new Change(
        row.getString("kind"),
        row.getString("name"),
        Sql.optionalText(row, "version"),
        Sql.optionalText(row, "previous_version"),
        Sql.instant(row, "at"));
  }
}
