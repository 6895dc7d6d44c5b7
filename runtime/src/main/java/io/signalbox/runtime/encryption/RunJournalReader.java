package io.signalbox.runtime.encryption;

import io.signalbox.protocol.RunId;
import io.signalbox.protocol.run.RunEventBatch;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.EntityJournalReader;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/** Reads a run's journal in pages, starting at any row. */
public record RunJournalReader(Database database, ContentKeyStore keys) {
  private static final int PAGE_SIZE = 200;

  /**
   * Passes the event batches to the reader in order, until there are no more or the reader stops.
   *
   * @param fromRow the first row to read, counted from 1
   * @param reader returns whether it wants more
   * @return the number of the last row read, or one less than {@code fromRow} if there was none
   */
  public CompletionStage<Long> read(RunId run, long fromRow, Predicate<RunEventBatch> reader) {
    return database.call(connection -> readPages(connection, run, fromRow, reader));
  }

  private long readPages(
      Connection connection, RunId run, long fromRow, Predicate<RunEventBatch> reader)
      throws SQLException {
    DecryptingRowReader rows = new DecryptingRowReader(keys, connection);
    String id = "run|" + run.text();
    long row = fromRow;
    while (true) {
      List<byte[]> page = EntityJournalReader.readFrom(connection, id, row, PAGE_SIZE);
      for (byte[] payload : page) {
        row++;
        if (!reader.test(rows.readBatch(id, payload, RunEventBatch.class))) {
          return row - 1;
        }
      }
      if (page.isEmpty()) {
        return row - 1;
      }
    }
  }
}
