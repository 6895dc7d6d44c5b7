package io.signalbox.runtime.catalog;

import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.Caller;
import io.signalbox.protocol.access.Permissions;
import io.signalbox.protocol.access.WorkflowAuthor;
import io.signalbox.protocol.catalog.CatalogResource;
import io.signalbox.protocol.definition.WorkflowDefinition;
import io.signalbox.protocol.journal.UnreadableRows;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Reads and writes the authors of workflow versions and of definitions with credentials. */
final class WorkflowAuthorTable {
  private static final String WORKFLOWS = " from resource r where tenant = ? and kind = 'workflow'";

  /** A deployed version. Its author is unknown if an earlier version of the gateway deployed it. */
  record Entry(String digest, Optional<WorkflowAuthor> author) {}

  static void record(Connection connection, String tenant, WorkflowAuthor by, CatalogResource saved)
      throws SQLException {
    String sql =
        "update resource set author = ?::json where tenant = ? and kind = ? and namespace = ? and name = ? and version = ? and deleted_at is null";
    String author = Json.tree(by).toString();
    String namespace = saved.namespace();
    String version = saved.version();
    Sql.update(connection, sql, author, tenant, saved.kind(), namespace, saved.name(), version);
  }

  /** Returns the most recent deployment of a definition, even if it was deleted. */
  static Optional<Entry> findLast(Connection connection, String tenant, String digest)
      throws SQLException {
    return query(connection, " and digest = ? order by ordinal desc limit 1", tenant, digest)
        .stream()
        .findFirst();
  }

  /** Returns those of the given definitions that are deployed. */
  static List<Entry> findDeployed(Connection connection, String tenant, List<String> digests)
      throws SQLException {
    return query(connection, " and deleted_at is null and digest = any (?)", tenant, digests);
  }

  /** Returns the definitions with their authors. */
  static List<WorkflowDefinition> withAuthors(
      Connection connection, String tenant, List<WorkflowDefinition> definitions)
      throws SQLException {
    if (definitions.isEmpty()) {
      return definitions;
    }
    Map<String, WorkflowAuthor> authors = new HashMap<>();
    for (Entry entry :
        findDeployed(
            connection, tenant, definitions.stream().map(WorkflowDefinition::digest).toList())) {
      entry.author().ifPresent(it -> authors.put(entry.digest(), it));
    }
    return definitions.stream()
        .map(it -> it.deployedBy(Optional.ofNullable(authors.get(it.digest()))))
        .toList();
  }

  /** Returns the latest version of each workflow. */
  static List<Entry> findLatest(Connection connection, String tenant) throws SQLException {
    return query(connection, " and deleted_at is null" + CatalogPager.ONLY_LATEST, tenant);
  }

  private static List<Entry> query(Connection connection, String condition, Object... values)
      throws SQLException {
    Sql.RowMapper<Entry> mapper =
        row ->
            new Entry(
                row.getString("digest"), parse(row.getString("digest"), row.getString("author")));
    return Sql.query(connection, "select digest, author" + WORKFLOWS + condition, mapper, values);
  }

  /** An unreadable author has no permissions, because a workflow without an author has no limit. */
  static Optional<WorkflowAuthor> parse(String digest, @Nullable String text) {
    if (text == null) {
      return Optional.empty();
    }
    Optional<Permissions> none = Optional.of(new Permissions(List.of()));
    return UnreadableRows.read("resource", digest, () -> Sql.parseJson(text, WorkflowAuthor.class))
        .filter(it -> it.caller() != null)
        .or(
            () ->
                Optional.of(
                    new WorkflowAuthor(
                        Caller.named("unreadable").limitedTo(none), none, true, false)));
  }
}
