package io.signalbox.boot.database;

import io.signalbox.protocol.cluster.FormatLevel;
import io.signalbox.runtime.storage.Sql;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/** Refuses a database that this release must not use. It only reads, and accepts any schema. */
public final class StoredFormatCheck {
  /** The level of release 0.4, which also stands for the releases before it. */
  public static final int FIRST_LEVEL = 7;

  private static final String HAS_COLUMN =
      "select 1 from pg_attribute where attrelid = to_regclass(?) and attname = ?";
  // The schemas before release 0.5 have no column for the level.
  private static final String SELECT_OUTDATED =
      """
      select address from cluster_node n
      where coalesce((to_jsonb(n) ->> 'newest_level')::int, 0) < ?
        and seen_at > now() - interval '15 s' and node_holds(id)
      order by address
      """;

  private StoredFormatCheck() {}

  /** Returns whether the schema has this table with this column. */
  public static boolean hasColumn(Connection connection, String table, String column)
      throws SQLException {
    return Sql.exists(connection, HAS_COLUMN, table, column);
  }

  /** Returns the format level, which is the first one for a schema that has none. */
  public static int readLevel(Connection connection) throws SQLException {
    return hasColumn(connection, "format_level", "level")
        ? Sql.single(connection, "select level from format_level", it -> it.getInt("level"))
        : FIRST_LEVEL;
  }

  /** Fails if a later release has raised the format level beyond what this one reads. */
  public static void requireReadable(Connection connection) throws IOException, SQLException {
    int level = readLevel(connection);
    if (level > FormatLevel.NEWEST) {
      throw new IOException(
          "This database has format level %d, which is too new for this release of Signalbox (level %d). Use the newer release, or restore a backup from before the upgrade."
              .formatted(level, FormatLevel.NEWEST));
    }
  }

  /**
   * Returns the addresses of the running nodes that are too old to share a cluster with this one. A
   * node that has crashed loses its connection, or counts for 15 seconds behind a pooler.
   */
  public static List<String> findOutdatedNodes(Connection connection) throws SQLException {
    return hasColumn(connection, "cluster_node", "incarnation")
        ? Sql.query(connection, SELECT_OUTDATED, it -> it.getString("address"), FormatLevel.OLDEST)
        : List.of();
  }

  /** Fails unless this list of the addresses of outdated nodes is empty. */
  public static void requireNone(List<String> outdated) throws IOException {
    if (!outdated.isEmpty()) {
      throw new IOException(
          "These nodes run a release before 0.7, which cannot share a cluster with this one: %s. Stop all nodes before you start this release, or upgrade them to 0.7 first (docs/operations/upgrades.md)."
              .formatted(String.join(", ", outdated)));
    }
  }
}
