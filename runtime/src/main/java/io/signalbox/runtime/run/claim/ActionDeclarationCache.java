package io.signalbox.runtime.run.claim;

import io.signalbox.engine.run.action.ActionLineage;
import io.signalbox.protocol.tool.ActionDeclaration;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.concurrent.ConcurrentHashMap;

/** Reads what the tools of each tenant have declared, once for each revision. Thread-safe. */
final class ActionDeclarationCache {
  private static final String VERSIONS =
      """
      select name, version, body, deleted_at is not null as deleted, ordinal = (select max(ordinal) from resource n
        where (n.tenant, n.kind, n.namespace, n.name) = (r.tenant, r.kind, r.namespace, r.name)) as latest
      from resource r where tenant = ? and kind = 'tool' and strpos(body::text, '"action"') > 0
      order by ordinal
      """;

  private final Map<String, Declared> byTenant = new ConcurrentHashMap<>();

  /** The identities of all versions, and the current declarations of amounts by tool. */
  record Declared(long revision, ActionLineage lineage, Map<String, ActionDeclaration> amounts) {
    static final Declared NONE = new Declared(-1, ActionLineage.NONE, Map.of());
  }

  /** Returns what was read last, which may be outdated. */
  Declared cached(String tenant) {
    return byTenant.getOrDefault(tenant, Declared.NONE);
  }

  Declared read(Connection connection, String tenant) throws SQLException {
    String sql = "select version from catalog_version where tenant = ?";
    long revision = Sql.first(connection, sql, row -> row.getLong("version"), tenant).orElse(0L);
    Declared known = cached(tenant);
    if (known.revision() == revision) {
      return known;
    }
    SequencedSet<ActionLineage.Version> versions = new LinkedHashSet<>();
    Map<String, ActionDeclaration> amounts = new HashMap<>();
    record Stored(ToolDefinition tool, boolean isDeleted, boolean isLatest) {}
    for (Stored stored :
        Sql.queryReadable(
            connection,
            "resource",
            VERSIONS,
            row ->
                new Stored(
                    Sql.json(row, "body", ToolDefinition.class),
                    row.getBoolean("deleted"),
                    row.getBoolean("latest")),
            tenant)) {
      ToolDefinition tool = stored.tool();
      ActionLineage.Version.of(tool, stored.isDeleted()).ifPresent(versions::addLast);
      if (stored.isLatest()) {
        tool.action()
            .filter(it -> it.amount().isPresent())
            .ifPresent(it -> amounts.put(tool.name(), it));
      }
    }
    var read =
        new Declared(revision, new ActionLineage(List.copyOf(versions)), Map.copyOf(amounts));
    byTenant.put(tenant, read);
    return read;
  }
}
