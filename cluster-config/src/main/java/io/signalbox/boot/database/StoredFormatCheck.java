package io.signalbox.boot.database;

import io.signalbox.protocol.cluster.FormatLevel;
import io.signalbox.runtime.storage.Sql;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/** Refuses a database that this release must not use. It only reads, and accepts any schema. */
public final class StoredFormatCheck {
  private static final String HAS_COLUMN =
      "select 1 from pg_attribute where attrelid = to_regclass(?) and attname = ?";
  private static final String SELECT_RUNNING =
      """
      select address from cluster_node
      where seen_at > now() - interval '15 s' and node_holds(id) order by address
      """;

  private StoredFormatCheck() {}

  /** Returns whether the schema has this table with this column. */
  public static boolean hasColumn(Connection connection, String table, String column)
      throws SQLException {
    return Sql.exists(connection, HAS_COLUMN, table, column);
  }

  /** Returns the format level, which is the oldest one for a schema that has none. */
  public static int readLevel(Connection connection) throws SQLException {
    return hasColumn(connection, "format_level", "level")
        ? Sql.single(connection, "select level from format_level", it -> it.getInt("level"))
        : FormatLevel.PREVIOUS;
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

  /** Fails if nodes run on a schema from before release 0.4, which a migration would lock out. */
  static void requireOldReleaseStopped(Connection connection) throws IOException, SQLException {
    if (hasColumn(connection, "cluster_node", "incarnation")
        && !hasColumn(connection, "cluster_node", "joined")) {
      requireNoOldNodes(Sql.query(connection, SELECT_RUNNING, it -> it.getString("address")));
    }
  }

  /** Fails unless the list of running nodes from before release 0.4 is empty. */
  private static void requireNoOldNodes(List<String> addresses) throws IOException {
    if (!addresses.isEmpty()) {
      throw new IOException(
          "These nodes run a release before 0.4, which cannot read what this release writes: "
              + String.join(", ", addresses)
              + ". Stop them first, or upgrade them to 0.4 (docs/operations/upgrades.md).");
    }
  }
}
