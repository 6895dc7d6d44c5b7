package io.signalbox.runtime.view;

import io.signalbox.protocol.RunId;
import io.signalbox.protocol.agent.SessionEvent;
import io.signalbox.protocol.agent.SessionEventBatch;
import io.signalbox.protocol.conversation.ConversationEventBatch;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunEventBatch;
import io.signalbox.runtime.audit.entry.AuditEntryWriter;
import io.signalbox.runtime.modelcall.store.ThreadCleaner;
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
 * Destroys the keys of erased entities and removes their content from all tables that hold a copy.
 * The metadata that the journal still has stays in the views.
 */
final class ErasureProjection {
  private static final String ERASE =
      """
      with gone as (select id, split_part(id, '|', 2) as tenant, run, at
          from %%s as row (id, run, at)),
        approvals as (delete from approval_view v using gone
          where v.tenant = gone.tenant and v.run = gone.run),
        actions as (delete from action a using gone
          where a.tenant = gone.tenant and a.run = gone.run),
        troubles as (delete from problem_occurrence o using gone where o.tenant = gone.tenant and o.run = gone.run),
        listening as (delete from subscription s using gone
          where s.tenant = gone.tenant and s.run = gone.run),
        given_up as (delete from dead_letter d using gone
          where d.tenant = gone.tenant and d.run = gone.run),
        expected as (delete from delivery d using gone
          where d.tenant = gone.tenant and d.run = gone.run),
        remembered as (update memory m set expires = to_timestamp(0) from gone, memory_scope s
        where s.tenant = gone.tenant and m.scope = s.id and m.run = gone.run),
      hidden as (delete from pseudonym p using gone
          where p.tenant = gone.tenant and p.run = gone.run),
        referred as (delete from blob_reference b using gone where b.persistence_id = gone.id
          returning b.tenant, b.digest),
        large as (update blob b set erased = true from referred
          where (b.tenant, b.digest) = (referred.tenant, referred.digest)),
        forked as (delete from run_fork f using gone
        where f.tenant = gone.tenant and f.run = gone.run),
      calls as (%s),
        kept as (delete from snapshot s using gone where s.persistence_id = gone.id)
      update content_key k set wrapped = null, erased_at = cast(gone.at as timestamptz)
      from gone where k.persistence_id = gone.id
      """
          .formatted(ThreadCleaner.schedule("gone", "erased"));

  private final BulkRows rows = new BulkRows();
  private final BulkRows forks = new BulkRows();
  private final JournalDeletionProjection deletions;

  ErasureProjection(AuditEntryWriter entries) {
    this.deletions = new JournalDeletionProjection(entries);
  }

  void add(StoredJournalRow row, RunEventBatch batch) {
    for (RunEvent event : batch.facts()) {
      if (event instanceof RunEvent.RunErased) {
        String id = row.persistenceId();
        String run = id.substring(id.indexOf('|', id.indexOf('|') + 1) + 1);
        rows.add(id, run, batch.at());
      } else if (event instanceof RunEvent.RunForked fork) {
        RunId run = RunId.parse(row.entityId());
        forks.add(run.tenant(), fork.run(), run.id());
      }
    }
  }

  /** Records an erasure if the session's row contains one. */
  void add(StoredJournalRow row, SessionEventBatch batch) {
    batch.claims().ifPresent(digests -> deletions.keepBlobs(row, digests));
    for (SessionEvent event : batch.facts()) {
      if (event instanceof SessionEvent.SessionErased it) {
        if (it.deletion().isPresent()) {
          deletions.add(row, batch.previous(), batch.at(), it.by(), it.reason());
        }
        if (!it.leavesSessionUsable()) {
          // A session has no rows in the tables of runs.
          rows.add(row.persistenceId(), null, batch.at());
        }
        return;
      }
    }
  }

  void add(StoredJournalRow row, ConversationEventBatch batch) {
    if (batch.facts().getFirst() instanceof ConversationEventBatch.Erased it) {
      if (batch.deletesJournal()) {
        deletions.add(row, batch.previous(), batch.at(), it.by(), it.reason());
      }
      rows.add(row.persistenceId(), null, batch.at());
    }
  }

  void store(Connection connection) throws SQLException {
    forks.execute(
        connection,
        "insert into run_fork (tenant, source, run) select * from %s on conflict do nothing");
    deletions.store(connection);
    rows.execute(connection, ERASE);
  }

  /**
   * Writes a tombstone for each deleted session and conversation, whose earlier rows are later
   * purged like those of a deleted run.
   */
  private static final class JournalDeletionProjection {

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

    /**
     * Records a row that deletes its predecessors. Its own audit entry must be added afterwards.
     */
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
      BulkRows rows = new BulkRows();
      deleted.forEach(
          (id, it) -> {
            String blobs = String.join(",", it.laterBlobs());

            rows.add(id, it.rows(), it.head(), it.at(), it.by(), it.reason(), blobs);
          });
      rows.execute(connection, DELETE);
    }
  }
}
