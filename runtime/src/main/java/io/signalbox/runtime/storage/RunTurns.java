package io.signalbox.runtime.storage;

import io.signalbox.protocol.RunId;
import io.signalbox.protocol.run.Turn;
import io.signalbox.runtime.seal.ContentKeys;
import io.signalbox.runtime.seal.OpenRows;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;

/** Reads a run's journal in pages, starting at any row. */
public record RunTurns(Database database, ContentKeys keys) {
  private static final int PAGE = 200;

  /**
   * Passes the event batches to the reader in order, until there are no more or the reader stops.
   *
   * @param fromRow the first row to read, counted from 1
   * @param reader returns whether it wants more
   * @return the number of the last row read, or one less than {@code fromRow} if there was none
   */
  public CompletionStage<Long> read(RunId run, long fromRow, Predicate<Turn> reader) {
    return database.call(connection -> pages(connection, run, fromRow, reader));
  }

  private long pages(Connection connection, RunId run, long fromRow, Predicate<Turn> reader)
      throws SQLException {
    OpenRows open = new OpenRows(keys, connection);
    String id = "run|" + run.text();
    long row = fromRow;
    while (true) {
      List<byte[]> page = EntityRows.from(connection, id, row, PAGE);
      for (byte[] payload : page) {
        row++;
        if (!reader.test(open.turn(id, payload, Turn.class))) {
          return row - 1;
        }
      }
      if (page.isEmpty()) {
        return row - 1;
      }
    }
  }
}
