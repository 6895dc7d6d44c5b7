package io.signalbox.runtime.view;

import com.google.common.base.Throwables;
import io.signalbox.runtime.audit.EntryTable;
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
final class Readers {
  /**
   * These are platform threads, because parsing would keep the carrier threads from serving calls
   * in progress.
   */
  private static final Executor THREADS =
      work -> Thread.ofPlatform().daemon().name("signalbox-reader").start(work);

  private final Database database;
  private final ViewSettings settings;

  Readers(Database database, ViewSettings settings) {
    this.database = database;
    this.settings = settings;
  }

  /** Audit entries that are being written. */
  @FunctionalInterface
  interface Writing {
    /** Returns once the batch's transaction may be committed. */
    void finish() throws SQLException;
  }

  static List<Slice> project(List<List<StoredRow>> dealt, Slice.Before before) throws SQLException {
    return dealt.size() == 1
        ? List.of(new Slice(dealt.getFirst(), before))
        : all(
            dealt.stream()
                .map(rows -> CompletableFuture.supplyAsync(() -> new Slice(rows, before), THREADS))
                .toList());
  }

  /**
   * Starts writing the slices' entries. A single slice uses the batch's own connection.
   *
   * @param from the offset at which the batch begins
   */
  Writing write(List<Slice> slices, Connection batch, JournalTable.Offset from)
      throws SQLException {
    List<CompletableFuture<Boolean>> aside = new ArrayList<>();
    for (Slice slice : slices) {
      if (slices.size() == 1) {
        store(batch, slice.entries());
      } else {
        aside.add(database.call(own -> store(own, slice.entries(), from)).toCompletableFuture());
      }
    }
    return () -> {
      if (all(aside).contains(false)) {
        throw new SQLException("Another node has advanced the view offset in the meantime.");
      }
      for (Slice slice : slices) {
        slice.entries().dropForgotten(batch);
      }
    };
  }

  /**
   * Writes the entries unless the offset has moved, because the batch's runs may then have been
   * deleted.
   */
  private boolean store(Connection own, EntryTable entries, JournalTable.Offset from)
      throws SQLException {
    JournalTable journal = new JournalTable(own, settings).bound();
    // The batch's own commit follows and flushes both to disk.
    Sql.update(own, "set local synchronous_commit = off");
    EntryTable.holdOffForgetting(own);
    boolean inTime = journal.standsAt(from);
    if (inTime) {
      store(own, entries);
    }
    return inTime;
  }

  private static void store(Connection connection, EntryTable entries) throws SQLException {
    long began = System.nanoTime();
    entries.store(connection);
    ReadingPart.ENTRIES.since(began);
  }

  private static <T> List<T> all(List<CompletableFuture<T>> results) throws SQLException {
    try {
      CompletableFuture.allOf(results.toArray(CompletableFuture<?>[]::new)).join();
      return results.stream().map(CompletableFuture::join).toList();
    } catch (CompletionException e) {
      Throwable why = e.getCause() == null ? e : e.getCause();
      Throwables.throwIfInstanceOf(why, SQLException.class);
      Throwables.throwIfUnchecked(why);
      throw e;
    }
  }
}
