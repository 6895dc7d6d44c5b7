package io.signalbox.runtime.view;

import io.signalbox.runtime.audit.entry.AuditEntryWriter;
import io.signalbox.runtime.storage.BulkRows;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Writes a tombstone for each deleted session and conversation, whose earlier rows are later purged
 * like those of a deleted run.
 */
final class JournalDeletionProjection {

  private static final String DELETE =
      """
      with gone as (select * from %s as row (id, turns, head, at, deleted_by, reason, blobs)),
      referred as (delete from blob_reference b using gone where b.persistence_id = gone.id
        and b.digest <> all (string_to_array(gone.blobs, ',')))
      insert into tombstone
        (persistence_id, tenant, run, status, turns, head, deleted_at, deleted_by, reason)
      select id, split_part(id, '|', 2), '', 'deleted', cast(turns as bigint), head,
        cast(at as timestamptz), deleted_by, reason from gone
      on conflict (persistence_id) do update set turns = excluded.turns, head = excluded.head,
        deleted_at = excluded.deleted_at, deleted_by = excluded.deleted_by,
        reason = excluded.reason, purged = false
      """;

  /** {@code laterBlobs} are the blobs that a session refers to after it was used again. */
  private record Deleted(
      long rows, String head, Instant at, String by, String reason, Set<String> laterBlobs) {}

  private final Map<String, Deleted> deleted = new HashMap<>();
  private final AuditEntryWriter entries;

  JournalDeletionProjection(AuditEntryWriter entries) {
    this.entries = entries;
  }

  /** Records a row that deletes its predecessors. Its own audit entry must be added afterwards. */
  void add(StoredJournalRow row, String previous, Instant at, String by, String reason) {
    entries.markRunDeleted(row.persistenceId(), row.sequenceNumber());
    deleted.put(
        row.persistenceId(),
        new Deleted(row.sequenceNumber() - 1, previous, at, by, reason, new HashSet<>()));
  }

  void keepBlobs(StoredJournalRow row, List<String> digests) {
    Deleted earlier = deleted.get(row.persistenceId());
    if (earlier != null) {
      earlier.laterBlobs().addAll(digests);
    }
  }

  void store(Connection connection) throws SQLException {
    BulkRows rows = new BulkRows(7);
    deleted.forEach(
        (id, it) ->
            rows.add(
                id,
                Long.toString(it.rows()),
                it.head(),
                it.at().toString(),
                it.by(),
                it.reason(),
                String.join(",", it.laterBlobs())));
    rows.execute(connection, DELETE);
  }
}
