package io.signalbox.runtime.run.journal;

import io.signalbox.protocol.RunId;
import io.signalbox.protocol.calllog.LoggedCall;
import io.signalbox.protocol.run.RunEventBatch;
import io.signalbox.protocol.support.crypto.TimeOrderedIds;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.encryption.DecryptingRowReader;
import io.signalbox.runtime.modelcall.store.CallLogBarrier;
import io.signalbox.runtime.storage.Database;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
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
    return findLoggedCall(run)
        .thenCompose(_ -> database.call(connection -> readPages(connection, run, fromRow, reader)));
  }

  /**
   * Returns the logged call with this id, unless it has become a run. Once the stage has completed,
   * every query sees all entries of the call that were committed before.
   */
  public CompletionStage<Optional<LoggedCall>> findLoggedCall(RunId run) {
    return TimeOrderedIds.matches(run.id())
        ? CompletableFuture.supplyAsync(() -> findCurrent(run), database.threads())
        : CompletableFuture.completedStage(Optional.empty());
  }

  private Optional<LoggedCall> findCurrent(RunId run) {
    if (!database.callOrRefuse(it -> new RunRowReader(it, keys).mayBeLogged(run))) {
      return Optional.empty();
    }
    Database.Work<Optional<LoggedCall>> find = it -> new RunRowReader(it, keys).findCall(run);
    Optional<LoggedCall> call = database.callOrRefuse(find);
    if (call.flatMap(LoggedCall::end).isPresent()) {
      return call;
    }
    CallLogBarrier.await(database);
    return database.callOrRefuse(find);
  }

  private long readPages(
      Connection connection, RunId run, long fromRow, Predicate<RunEventBatch> reader)
      throws SQLException {
    DecryptingRowReader rows = new DecryptingRowReader(keys, connection);
    String id = "run|" + run.text();
    long row = fromRow;
    while (true) {
      List<byte[]> page = new RunRowReader(connection, keys).readFrom(id, row, PAGE_SIZE);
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
