package io.signalbox.runtime.event;

import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/**
 * The routing keys for which runs have listened. {@link SubscriptionTable#markComplete} adds a key,
 * and it stays until a day after its run has finished.
 */
final class ListenedKeyTable {
  /** Selects the rows of {@code run_view} whose runs may still listen. */
  static final String IS_UNFINISHED =
      "status in ('pending', 'running', 'waiting', 'suspended', 'faulted')";

  private ListenedKeyTable() {}

  /** Returns the distinct lists of extractors from which a tenant's keys are computed. */
  static List<List<String>> findShapes(Connection connection, String tenant) throws SQLException {
    String sql = "select distinct extractors from listened_key where tenant = ?";
    return Sql.query(connection, sql, row -> Sql.texts(row, "extractors"), tenant);
  }

  /** Checks a batch of keys, and deletes those whose runs have finished. */
  static int trim(Connection connection, int max) throws SQLException {
    String sql =
        """
        with due as (
          select ctid as place, exists (
              select 1 from run_view v where (v.tenant, v.id) = (k.tenant, k.run) and %s offset 0) as is_needed
            from listened_key k where checked_at < now() - interval '1 day'
           order by checked_at limit ? for update skip locked),
        needed as (
          update listened_key set checked_at = now() where ctid = any (array(select place from due where is_needed)))
        delete from listened_key where ctid = any (array(select place from due where not is_needed))
        """
            .formatted(IS_UNFINISHED);
    return Sql.update(connection, sql, max);
  }
}
