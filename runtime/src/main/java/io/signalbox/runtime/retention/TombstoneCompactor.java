package io.signalbox.runtime.retention;

import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;

/**
 * Reduces a deleted and purged run, session or conversation to the journal row of its deletion. The
 * view {@code deletion_record} reads the chain head and the audit entry from that row. No hashed
 * byte changes, so checkpoints stay valid and earlier damage stays visible. Needs format level 9.
 */
final class TombstoneCompactor {
  /**
   * The tombstone stays while the views have skipped the run, and the audit entry stays while it
   * hides the logged call that became the run. A session that was used again keeps its head and
   * key.
   */
  private static final String COMPACTABLE =
      """
      from tombstone t
      cross join lateral (select * from entity_head where persistence_id = t.persistence_id limit 1) h
      cross join lateral (select * from audit_entry
        where (persistence_id, seq_nr, place) = (t.persistence_id, t.turns + 1, 0) limit 1) e
      where t.purged and length(e.actor) <= 255 and length(h.digest) = 64 and h.digest !~ '[^0-9a-f]'
        and (select true from skipped_run s where s.persistence_id = t.persistence_id) is null
        and (select true from logged_call c where (c.tenant, c.id) = (t.tenant, t.run) limit 1) is null
      """;

  /** Finds a row if {@link #compactBatch} has work. */
  static final String HAS_WORK =
      "select 1 " + COMPACTABLE + " and (select level from format_level) >= 9 limit 1";

  private static final String COMPACT =
      """
      with dead as materialized (
          select t.persistence_id as id, e.seq_nr, e.actor, e.at, h.ordinal, h.seq_nr = e.seq_nr as is_last,
            case when h.seq_nr = e.seq_nr then decode(h.digest, 'hex') end as digest
          %s
          order by t.persistence_id limit ? for update of t skip locked),
        kept as (update event_journal_live j set writer = d.actor, meta_payload = d.digest,
            meta_ser_manifest = d.ordinal || ' ' || cast(extract(epoch from d.at) * 1000000 as bigint)
          from dead d where (j.persistence_id, j.sequence_number) = (d.id, d.seq_nr)
          returning d.id, d.seq_nr, d.is_last),
        heads as (delete from entity_head h using kept where (h.persistence_id, h.seq_nr) = (kept.id, kept.seq_nr)),
        entries as (delete from audit_entry e using kept
          where (e.persistence_id, e.seq_nr, e.place) = (kept.id, kept.seq_nr, 0)),
        snapshots as (delete from snapshot s using kept
          where s.persistence_id = kept.id and s.sequence_number <= kept.seq_nr),
        keys as (delete from content_key k using kept
          where k.persistence_id = kept.id and k.wrapped is null and kept.is_last)
      delete from tombstone t using kept where t.persistence_id = kept.id
      """
          .formatted(COMPACTABLE);

  private TombstoneCompactor() {}

  /** Compacts up to the given number of entities, and returns how many it compacted. */
  static int compactBatch(Connection connection, int max) throws SQLException {
    Sql.forceIndexScans(connection);
    return Sql.update(connection, COMPACT, max);
  }
}
