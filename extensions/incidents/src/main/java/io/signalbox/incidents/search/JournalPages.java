package io.signalbox.incidents.search;

import io.signalbox.extension.ActivityStores;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.Stored;
import io.signalbox.runtime.encryption.DecryptingRowReader;
import io.signalbox.runtime.run.journal.RunRowReader;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/** Reads and decrypts the rows of one journal, each page in a short transaction. */
final class JournalPages<T extends Stored> {
  private final ActivityStores stores;
  private final String persistenceId;
  private final Class<T> type;
  private long nextRow;
  private long rows;
  private long bytes;
  private boolean unreadable;

  JournalPages(ActivityStores stores, String persistenceId, Class<T> type) {
    this.stores = stores;
    this.persistenceId = persistenceId;
    this.type = type;
    this.nextRow = 1;
  }

  /** Returns the next batches. The list is empty at the end, and after an unreadable row. */
  List<T> next(int limit) {
    return unreadable
        ? List.of()
        : stores.database().callOrRefuse(connection -> read(connection, limit));
  }

  private List<T> read(Connection connection, int limit) throws SQLException {
    DecryptingRowReader reader = new DecryptingRowReader(stores.keys(), connection);
    List<T> batches = new ArrayList<>();
    for (byte[] row :
        new RunRowReader(connection, stores.keys()).readFrom(persistenceId, nextRow, limit)) {
      try {
        batches.add(reader.readBatch(persistenceId, row, type));
      } catch (RefusalException _) {
        unreadable = true;
        break;
      }
      nextRow++;
      rows++;
      bytes += row.length;
    }
    return batches;
  }

  /** Leaves out the first rows, which were deleted. */
  void skip(long deleted) {
    nextRow += deleted;
  }

  long rows() {
    return rows;
  }

  long bytes() {
    return bytes;
  }

  boolean isUnreadable() {
    return unreadable;
  }
}
