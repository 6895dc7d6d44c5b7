package io.signalbox.runtime.erasure;

import io.signalbox.protocol.Json;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.access.CausingPerson;
import io.signalbox.protocol.access.OwnedNames;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.audit.ErasureRequest.EndUser;
import io.signalbox.protocol.memory.MemoryScope;
import io.signalbox.runtime.audit.LegalHoldTable;
import io.signalbox.runtime.storage.Sql;
import io.signalbox.runtime.storage.VisibilitySql.Condition;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Selects the runs, sessions and memories of one end user or one person. An end user's name is
 * private to a team, so that selection never covers two teams.
 *
 * @param ofRuns the condition for a row {@code v} of the runs
 * @param ofSessions the condition for a row {@code v} of the sessions
 * @param isKnown whether the subject is one that has, or has had, any content
 * @param scopes the memory scopes that belong to the subject
 */
record SubjectContent(
    String tenant, Condition ofRuns, Condition ofSessions, boolean isKnown, List<String> scopes) {
  private static final String OF_END_USER =
      "v.tenant = ? and v.end_user = ? and coalesce(v.owner_team, '') = ?";

  /** The run of an event holds what its publisher sent, even if the workflow's author owns it. */
  private static final String OF_PERSON =
      """
      v.tenant = ? and ((v.owner = any (?) and v.id !~ '^ev-[0-9a-f-]{36}')
        or v.caused_by @> any (cast(? as jsonb[])))
      """;

  private static final String OWNERS =
      """
      select owner, coalesce(owner_team, '') as team from any_run where tenant = ? and end_user = ?
      union select owner, coalesce(owner_team, '') from session_view where tenant = ? and end_user = ?
      """;

  private static final String MEMORIES =
      """
      select s.name, m.id, coalesce(m.run, '') as run from memory m join memory_scope s on s.id = m.scope
      where s.tenant = ? and s.name = any (?) and m.note is not null order by m.id limit ?
      """;

  /** A memory, and the legal hold that keeps it with the run that added it. */
  record StoredMemory(MemoryScope scope, long id, Optional<String> hold) {}

  /** Finds the end user's team and scopes, and refuses a name that several teams use. */
  static SubjectContent find(Connection connection, String tenant, EndUser user)
      throws SQLException {
    Set<String> teams = new TreeSet<>();
    Map<String, String> teamsByPrincipal = new HashMap<>();
    Sql.forEach(
        connection,
        OWNERS,
        row -> {
          teams.add(row.getString("team"));
          teamsByPrincipal.put(row.getString("owner"), row.getString("team"));
        },
        tenant,
        user.name(),
        tenant,
        user.name());
    Map<String, String> teamsByScope = new HashMap<>();
    var ownersByScope = findScopes(connection, tenant, user.name());
    ownersByScope.forEach(
        (scope, principal) ->
            teamsByScope.put(
                scope,
                Owner.of(principal).team().orElse(teamsByPrincipal.getOrDefault(principal, ""))));
    teams.addAll(teamsByScope.values());
    if (user.team().isEmpty() && teams.size() > 1) {
      throw RefusalException.invalid(
          ("The teams %s each have an end user %s. Choose one with the field team, which is empty"
                  + " for callers without a team.")
              .formatted(quote(teams), user.name()));
    }
    if (!teams.isEmpty() && user.team().filter(it -> !teams.contains(it)).isPresent()) {
      throw RefusalException.invalid(
          "The team \"%s\" has no content of the end user %s. Only the teams %s have any."
              .formatted(user.team().get(), user.name(), quote(teams)));
    }
    String team = user.team().or(() -> teams.stream().findFirst()).orElse("");
    teamsByScope.values().removeIf(it -> !it.equals(team));
    var owned = new Condition(OF_END_USER, List.of(tenant, user.name(), team));
    return new SubjectContent(
        tenant, owned, owned, !teams.isEmpty(), List.copyOf(teamsByScope.keySet()));
  }

  /**
   * Finds a person's own content, under each spelling of their name. A session that colleagues
   * share is left to its runs.
   */
  static SubjectContent ofPerson(Connection connection, String tenant, List<String> spellings)
      throws SQLException {
    List<String> asPublisher =
        spellings.stream()
            .map(it -> new CausingPerson(it, CausingPerson.Via.EVENT, Optional.empty()))
            .map(it -> Json.tree(List.of(it)).toString())
            .toList();
    String sql =
        "select name from memory_scope where tenant = ? and exists (select from unnest(cast(? as text[])) id where strpos(name, substr(id, 6)) > 0)";
    Sql.RowMapper<MemoryScope> mapper = row -> new MemoryScope(tenant, row.getString("name"));
    Predicate<MemoryScope> isOwn =
        it ->
            !it.isKnowledge()
                && it.findOwner().map(Owner::principal).filter(spellings::contains).isPresent();
    List<String> scopes =
        Sql.query(connection, sql, mapper, tenant, spellings).stream()
            .filter(isOwn)
            .map(MemoryScope::name)
            .toList();
    var ofRuns = new Condition(OF_PERSON, List.of(tenant, spellings, asPublisher));
    var ofOwner =
        new Condition(
            "v.tenant = ? and v.owner = any (?) and strpos(v.id, '~') > 0 and v.id like '%' || v.owner",
            List.of(tenant, spellings));
    return new SubjectContent(tenant, ofRuns, ofOwner, !spellings.isEmpty(), scopes);
  }

  private static List<String> quote(Set<String> teams) {
    return teams.stream().map(it -> '"' + it + '"').toList();
  }

  /** Returns the principal of each scope whose name has the key {@code END_USER@PRINCIPAL}. */
  private static Map<String, String> findScopes(Connection connection, String tenant, String name)
      throws SQLException {
    String prefix = OwnedNames.key(new Owner("", Optional.empty(), Optional.of(name)));
    Pattern owned =
        Pattern.compile("(?:person::|[^~]*~)" + Pattern.quote(prefix) + "([^:@]+(?::.*)?)");
    Map<String, String> principals = new HashMap<>();
    String sql = "select name from memory_scope where tenant = ? and strpos(name, ?) > 0";
    Sql.RowHandler collect =
        row -> {
          Matcher scope = owned.matcher(row.getString("name"));
          if (scope.matches()) {
            principals.put(scope.group(), scope.group(1));
          }
        };
    Sql.forEach(connection, sql, collect, tenant, prefix);
    return principals;
  }

  /**
   * Returns the ids of the runs that are not erased yet. Runs that will be refused come last, so
   * that they never hold up the others.
   */
  List<String> runs(Connection connection, int max) throws SQLException {
    String sql =
        """
      select v.id from (select tenant, id, namespace, end_user, owner_team, ended_at, owner, caused_by, false as logged from run_view
          union all select tenant, id, namespace, end_user, owner_team, ended_at, owner, null, true from logged_run) v
        left join content_key k on k.persistence_id = concat_ws('|', 'run', v.tenant, v.id)
      where %s and k.erased_at is null
      order by v.ended_at is null or (k.wrapped is null and not logged) or exists (select 1 from legal_hold h
        where h.tenant = v.tenant and h.namespace in ('', v.namespace) and h.run in ('', v.id)), v.id limit %d
      """
            .formatted(ofRuns.sql(), max);
    return Sql.query(connection, sql, row -> row.getString("id"), ofRuns.parameters().toArray());
  }

  List<SessionId> sessions(Connection connection, int max) throws SQLException {
    return Sql.query(
        connection,
        "select agent, id from session_view v where "
            + ofSessions.sql()
            + " order by last_at limit "
            + max,
        row -> new SessionId(tenant, row.getString("agent"), row.getString("id")),
        ofSessions.parameters().toArray());
  }

  List<StoredMemory> memories(Connection connection, int max) throws SQLException {
    Sql.RowMapper<StoredMemory> mapper =
        row ->
            new StoredMemory(
                new MemoryScope(tenant, row.getString("name")),
                row.getLong("id"),
                LegalHoldTable.findCovering(connection, tenant, row.getString("run")));
    return Sql.query(connection, MEMORIES, mapper, tenant, scopes, max);
  }
}
