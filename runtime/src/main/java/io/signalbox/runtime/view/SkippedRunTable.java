package io.signalbox.runtime.view;

import io.signalbox.runtime.storage.BulkRows;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The table {@code skipped_run}, which lists the runs whose rows the views skipped because their
 * key could not be unwrapped. These runs also appear in the list of unreadable entities.
 */
final class SkippedRunTable {
  private static final String REASON = "its key cannot be unwrapped";

  /** A run and the number of its first skipped row. */
  record SkippedRun(String persistenceId, long firstRow, boolean isErased, boolean isDeleted) {}

  /** Adds the runs, given with their first skipped rows, unless they are listed. */
  static void add(Connection connection, Map<String, Long> firstRows) throws SQLException {
    BulkRows rows = new BulkRows();
    firstRows.forEach((id, row) -> rows.add(id, row, REASON));
    rows.execute(
        connection,
        """
        with found as (select * from %s as row (id, first_row, reason)),
          listed as (insert into unreadable_entity (persistence_id, tenant, reason)
            select id, split_part(id, '|', 2), reason from found on conflict do nothing)
        insert into skipped_run (persistence_id, first_row)
        select id, cast(first_row as bigint) from found on conflict do nothing
        """);
  }

  /** Returns the runs that follow the given persistence id, in order. */
  static List<SkippedRun> after(Connection connection, String persistenceId, int limit)
      throws SQLException {
    return select(connection, "s.persistence_id > ?", persistenceId, limit);
  }

  static Optional<SkippedRun> find(Connection connection, String persistenceId)
      throws SQLException {
    return select(connection, "s.persistence_id = ?", persistenceId, 1).stream().findFirst();
  }

  static void remove(Connection connection, String persistenceId) throws SQLException {
    Sql.update(connection, "delete from skipped_run where persistence_id = ?", persistenceId);
    String sql = "delete from unreadable_entity where persistence_id = ? and reason = ?";
    Sql.update(connection, sql, persistenceId, REASON);
  }

  private static List<SkippedRun> select(
      Connection connection, String condition, String persistenceId, int limit)
      throws SQLException {
    String sql =
        """
        select s.persistence_id, s.first_row,
          exists (select 1 from content_key k
                  where k.persistence_id = s.persistence_id and k.wrapped is null) as erased,
          exists (select 1 from tombstone t where t.persistence_id = s.persistence_id) as deleted
        from skipped_run s where %s order by s.persistence_id limit ?
        """
            .formatted(condition);
    Sql.RowMapper<SkippedRun> mapper =
        row ->
            new SkippedRun(
                row.getString("persistence_id"),
                row.getLong("first_row"),
                row.getBoolean("erased"),
                row.getBoolean("deleted"));
    return Sql.query(connection, sql, mapper, persistenceId, limit);
  }
}
