package io.signalbox.runtime.catalog.publication;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.engine.policy.delegation.DefinitionReach;
import io.signalbox.protocol.access.GlobPattern;
import io.signalbox.protocol.access.TenantRoles;
import io.signalbox.protocol.catalog.DefinitionOwners;
import io.signalbox.protocol.reference.ReferenceExtractor;
import io.signalbox.protocol.reference.ResourceId;
import io.signalbox.protocol.reference.ResourceReference;
import io.signalbox.protocol.tool.InternalTools;
import io.signalbox.runtime.storage.OwnerTable;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds the agents and crews that a definition can reach: a crew's members, manager and judges, the
 * agents and crews that an agent hands off to, messages or calls, and so on for each of those. It
 * reads each live definition at most once, in the transaction of the given connection.
 */
public final class MemberFinder {
  private static final Set<String> KINDS = Set.of(ResourceId.AGENT, ResourceId.CREW);
  private static final String LIVE =
      " from resource where tenant = ? and kind = ? and namespace = ? and deleted_at is null";

  private final Connection connection;
  private final String tenant;
  private final Map<DefinitionKey, Optional<CandidateDefinition>> known = new HashMap<>();

  private Optional<DefinitionOwners> owners = Optional.empty();

  public MemberFinder(Connection connection, String tenant) {
    this.connection = connection;
    this.tenant = tenant;
  }

  /** Lets a definition take the place of the live one. */
  public void assumeLive(CandidateDefinition candidate) {
    known.put(candidate.key(), Optional.of(candidate));
  }

  Optional<CandidateDefinition> findLive(DefinitionKey key) throws SQLException {
    Optional<CandidateDefinition> found = known.get(key);
    if (found == null) {
      boolean isAgent = key.kind().equals(ResourceId.AGENT);
      String sql = "select body" + LIVE + " and name = ? order by ordinal desc limit 1";
      Sql.RowMapper<CandidateDefinition> mapper =
          row -> CandidateDefinition.of(key, Sql.json(row, "body", JsonNode.class));
      String kind = isAgent ? ResourceId.AGENT : ResourceId.WORKFLOW;
      String namespace = isAgent ? "" : InternalTools.CREWS;
      found = Sql.first(connection, sql, mapper, tenant, kind, namespace, key.name());
      known.put(key, found);
    }
    return found;
  }

  public DefinitionMembers findMembers(CandidateDefinition subject) throws SQLException {
    Map<String, String> digests = new HashMap<>();
    Set<ResourceId> seen = new HashSet<>();
    seen.add(new ResourceId(subject.key().kind(), subject.key().name()));
    Queue<ResourceId> open = new ArrayDeque<>(namedBy(subject));
    for (ResourceId next = open.poll(); next != null; next = open.poll()) {
      if (!seen.add(next)) {
        continue;
      }

      Optional<CandidateDefinition> member =
          findLive(new DefinitionKey(tenant, next.kind(), next.name()));
      if (member.isPresent()) {
        digests.put(member.get().key().text(), member.get().digest());
        open.addAll(namedBy(member.get()));
      }
    }
    return new DefinitionMembers(digests);
  }

  /** Returns the tenant's owners, which are read when they are first needed. */
  DefinitionOwners owners() throws SQLException {
    if (owners.isEmpty()) {
      owners = Optional.of(new OwnerTable(connection, tenant).readIfSeparated());
    }
    return owners.orElseThrow();
  }

  private List<ResourceId> namedBy(CandidateDefinition user) throws SQLException {
    List<ResourceId> named = new ArrayList<>();
    for (ResourceReference reference :
        ReferenceExtractor.extract(user.key().kind(), user.definition())) {
      ResourceId target = reference.target();
      if (target.kind().equals(ResourceId.AGENT) && target.name().contains("*")) {
        DefinitionReach reach = new DefinitionReach(owners(), TenantRoles.BUILT_IN);
        findMatches(target.name()).stream()
            .filter(it -> reach.ofAgent(user.key().name(), target.name(), it))
            .forEach(named::add);
      } else if (KINDS.contains(target.kind())) {
        named.add(target);
      }
    }
    return named;
  }

  /**
   * Only agents can be named by a pattern. It also matches an agent that is about to be created.
   */
  private List<ResourceId> findMatches(String pattern) throws SQLException {
    String sql = "select distinct name" + LIVE;
    List<String> stored =
        Sql.query(connection, sql, row -> row.getString("name"), tenant, ResourceId.AGENT, "");
    return Stream.concat(stored.stream(), known.keySet().stream().map(DefinitionKey::name))
        .filter(it -> GlobPattern.matches(pattern, it))
        .map(it -> new ResourceId(ResourceId.AGENT, it))
        .toList();
  }
}
