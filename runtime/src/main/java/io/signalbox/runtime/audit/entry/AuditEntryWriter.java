package io.signalbox.runtime.audit.entry;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.run.RunEventBatch;
import io.signalbox.runtime.storage.BulkRows;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/**
 * Writes the audit entries of one batch of journal rows to the search table. The table holds only
 * the searchable fields, and the details stay in the journal.
 */
public final class AuditEntryWriter {
  /** The two keys of an advisory lock. */
  private static final String DELETION_LOCK = "7421, 0";

  private final List<AuditEntry> entries = new ArrayList<>();
  private final BulkRows deletedRuns = new BulkRows();
  private boolean hasDeletions;

  /** Adds the entries of a run's row. */
  public void addRunRow(String id, long seq, RunEventBatch batch, String startedBy) {
    entries.addAll(AuditEntryExtractor.ofRun(id, seq, batch, startedBy));
  }

  /** Adds the entries of any other row. */
  public void addOtherRow(String id, long seq, JsonNode batch) {
    entries.addAll(AuditEntryExtractor.ofOther(id, seq, batch));
  }

  /**
   * Marks a deleted run. Its entries before the deleting row are removed, as they are from the
   * journal.
   */
  public void markRunDeleted(String id, long seq) {
    deletedRuns.add(id, seq);
    hasDeletions = true;
    entries.removeIf(entry -> entry.source().equals(id));
  }

  /** Ensures that no other transaction deletes entries until this one ends. */
  public static void blockDeletions(Connection connection) throws SQLException {
    Sql.execute(connection, "select pg_advisory_xact_lock_shared(" + DELETION_LOCK + ")");
  }

  /**
   * Deletes the stored entries of deleted runs, after all transactions that block deletions have
   * ended.
   */
  public void deleteMarked(Connection connection) throws SQLException {
    if (hasDeletions) {
      Sql.execute(connection, "select pg_advisory_xact_lock(" + DELETION_LOCK + ")");
      deletedRuns.execute(
          connection,
          "delete from audit_entry e using %s as gone (id, seq_nr)"
              + " where e.persistence_id = gone.id and e.seq_nr < cast(gone.seq_nr as bigint)");
    }
  }

  /** Writes the entries in the caller's transaction. Existing entries are left unchanged. */
  public void store(Connection connection) throws SQLException {
    BulkRows rows = new BulkRows();
    for (AuditEntry it : entries) {
      rows.add(
          it.source(),
          it.seq(),
          it.place(),
          it.tenant(),
          it.at(),
          it.about(),
          it.actor(),
          it.action(),
          it.target(),
          it.result(),
          it.rule());
    }
    rows.execute(
        connection,
        """
        insert into audit_entry (persistence_id, seq_nr, place, tenant, at, about, actor, action,
          target, result, rule)
        select id, cast(seq_nr as bigint), cast(place as int), tenant, cast(at as timestamptz),
          about, actor, action, target, result, rule
        from %s as row (id, seq_nr, place, tenant, at, about, actor, action, target, result, rule)
        on conflict do nothing
        """);
  }
}
