package io.signalbox.runtime.view;

import io.signalbox.runtime.storage.BulkRows;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;

/**
 * Records which large values the journal refers to. A value is retained as long as it has a
 * reference.
 */
final class BlobReferenceProjection {
  private final BulkRows rows = new BulkRows(3);

  /** Records the references of a row. */
  void add(StoredJournalRow row, Optional<List<String>> digests) {
    String entity = row.entityId();
    int bar = entity.indexOf('|');
    String tenant = bar < 0 ? entity : entity.substring(0, bar);
    digests.orElse(List.of()).forEach(digest -> rows.add(tenant, digest, row.persistenceId()));
  }

  void store(Connection connection) throws SQLException {
    rows.execute(
        connection,
        """
        insert into blob_reference (tenant, digest, persistence_id)
        select distinct tenant, digest, id from %s as row (tenant, digest, id)
        on conflict do nothing
        """);
  }
}
