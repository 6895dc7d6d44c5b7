package io.signalbox.runtime.retention;

import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;

/**
 * Removes the remains of deleted runs, a bounded number of rows per transaction. It deletes the
 * snapshots and all journal rows except the one that records the deletion.
 */
final class JournalPurger {
  // The journal reader writes the tombstone, so it has already processed all of these rows.
  private static final String DELETE_ROWS =
      """
      with dead as (
          select persistence_id, turns from tombstone where not purged
          order by deleted_at limit 100 for update skip locked),
        rows as (
          select j.persistence_id, j.sequence_number from dead
          join event_journal j on j.persistence_id = dead.persistence_id
            and j.sequence_number <= dead.turns
          order by j.persistence_id, j.sequence_number limit ?)
      delete from event_journal j using rows
      where (j.persistence_id, j.sequence_number) = (rows.persistence_id, rows.sequence_number)
      """;
  private static final String DELETE_SNAPSHOTS =
      """
      with dead as (
          select persistence_id, turns from tombstone t where not purged
            and not exists (select 1 from event_journal j
              where j.persistence_id = t.persistence_id and j.sequence_number <= t.turns)
          order by deleted_at limit 100 for update skip locked),
        gone as (delete from snapshot s using dead
          where s.persistence_id = dead.persistence_id and s.sequence_number <= dead.turns)
      update tombstone t set purged = true from dead
      where t.persistence_id = dead.persistence_id
      """;

  private JournalPurger() {}

  /** Deletes up to the given number of rows and returns how many it deleted. */
  static int purgeBatch(Connection connection, int max) throws SQLException {
    int rows = Sql.update(connection, DELETE_ROWS, max);
    Sql.update(connection, DELETE_SNAPSHOTS);
    return rows;
  }
}
