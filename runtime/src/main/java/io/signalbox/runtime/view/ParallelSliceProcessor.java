package io.signalbox.runtime.view;

import com.google.common.base.Throwables;
import io.signalbox.runtime.audit.entry.AuditEntryWriter;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;

/**
 * Processes the slices of a batch in parallel, each on its own thread and connection. Only audit
 * entries are written this way, because they are most of the work and the only view that may be
 * written twice. They are committed before the batch, so a failed batch leaves entries for rows
 * that are read again (decision 31).
 */
final class ParallelSliceProcessor {
  /**
   * These are platform threads, because parsing would keep the carrier threads from serving calls
   * in progress.
   */
  private static final Executor THREADS =
      work -> Thread.ofPlatform().daemon().name("signalbox-reader").start(work);

  private final Database database;
  private final ViewSettings settings;

  ParallelSliceProcessor(Database database, ViewSettings settings) {
    this.database = database;
    this.settings = settings;
  }

  /** Audit entries that are being written. */
  @FunctionalInterface
  interface PendingWrites {
    /** Returns once the batch's transaction may be committed. */
    void finish() throws SQLException;
  }

  static List<ViewSlice> project(List<List<StoredJournalRow>> partitions, ViewSlice.Context context)
      throws SQLException {
    return partitions.size() == 1
        ? List.of(new ViewSlice(partitions.getFirst(), context))
        : joinAll(
            partitions.stream()
                .map(
                    rows ->
                        CompletableFuture.supplyAsync(() -> new ViewSlice(rows, context), THREADS))
                .toList());
  }

  /**
   * Starts writing the slices' entries. A single slice uses the batch's own connection.
   *
   * @param from the offset at which the batch begins
   */
  PendingWrites write(List<ViewSlice> slices, Connection batch, ViewOffsetTable.Offset from)
      throws SQLException {
    List<CompletableFuture<Boolean>> writes = new ArrayList<>();
    for (ViewSlice slice : slices) {
      if (slices.size() == 1) {
        store(batch, slice.entries());
      } else {
        writes.add(
            database
                .call(separate -> store(separate, slice.entries(), from))
                .toCompletableFuture());
      }
    }
    return () -> {
      if (joinAll(writes).contains(false)) {
        throw new SQLException("Another node has advanced the view offset in the meantime.");
      }
      for (ViewSlice slice : slices) {
        slice.entries().deleteMarked(batch);
      }
    };
  }

  /**
   * Writes the entries unless the offset has moved, because the batch's runs may then have been
   * deleted.
   */
  private boolean store(Connection separate, AuditEntryWriter entries, ViewOffsetTable.Offset from)
      throws SQLException {
    ViewOffsetTable journal = new ViewOffsetTable(separate, settings).withTimeouts();
    // The batch's own commit follows and flushes both to disk.
    Sql.update(separate, "set local synchronous_commit = off");
    AuditEntryWriter.blockDeletions(separate);
    boolean stillCurrent = journal.isAt(from);
    if (stillCurrent) {
      store(separate, entries);
    }
    return stillCurrent;
  }

  private static void store(Connection connection, AuditEntryWriter entries) throws SQLException {
    long startedAt = System.nanoTime();
    entries.store(connection);
    ViewWorkPhase.ENTRIES.recordSince(startedAt);
  }

  private static <T> List<T> joinAll(List<CompletableFuture<T>> results) throws SQLException {
    try {
      CompletableFuture.allOf(results.toArray(CompletableFuture<?>[]::new)).join();
      return results.stream().map(CompletableFuture::join).toList();
    } catch (CompletionException e) {
      Throwable cause = e.getCause() == null ? e : e.getCause();
      Throwables.throwIfInstanceOf(cause, SQLException.class);
      Throwables.throwIfUnchecked(cause);
      throw e;
    }
  }
}
