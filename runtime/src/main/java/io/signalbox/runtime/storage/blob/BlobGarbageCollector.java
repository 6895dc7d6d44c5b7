package io.signalbox.runtime.storage.blob;

import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;

/**
 * Deletes values that no journal refers to. A new value has no reference yet, so it is kept for the
 * grace period. Nothing is deleted until the journal reader, which records the references, has
 * processed everything written before that period without skipping an entity. A value of erased
 * content is deleted after two minutes, unless it has been stored again.
 */
public final class BlobGarbageCollector {
  private static final String COLLECT =
      """
      with begin as (select now() - ? * interval '1 millisecond' as at),
        known as (
          select o.fault is null
            and coalesce((select j.write_timestamp from event_journal_live j
                where (j.xid, j.ordering) > (o.xid, o.ordering) order by j.xid, j.ordering limit 1)
              >= extract(epoch from begin.at) * 1000, true)
            as whole
          from view_offset o, begin where o.name = 'views'),
        gone as (
          select b.tenant, b.digest from blob b, begin
          where (b.stored_at < begin.at
              or (b.erased and b.stored_at < now() - interval '2 minutes')) and (select whole from known)
            and not exists (
              select 1 from blob_reference r where r.tenant = b.tenant and r.digest = b.digest)
          order by b.stored_at limit ? for update of b skip locked),
        keys as (
          delete from content_key k using gone
          where k.persistence_id = 'blob|' || gone.tenant || '|' || gone.digest)
      delete from blob b using gone where b.tenant = gone.tenant and b.digest = gone.digest
      """;

  private BlobGarbageCollector() {}

  /** Deletes one batch and returns its size. */
  public static int collect(Connection connection, BlobSettings settings) throws SQLException {
    return Sql.update(connection, COLLECT, settings.grace().toMillis(), settings.batch());
  }
}
