package io.signalbox.runtime.view;

import com.google.common.base.Throwables;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.journal.JournalRow;
import io.signalbox.protocol.thread.LostCallPricer;
import io.signalbox.runtime.audit.CheckpointSigner;
import io.signalbox.runtime.audit.entry.AuditEntryWriter;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.RecentRowCache;
import io.signalbox.runtime.storage.Sql;
import io.signalbox.runtime.view.ViewOffsetTable.Offset;
import io.signalbox.runtime.view.ViewOffsetTable.Position;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;

/**
 * Applies the next journal rows to all views, and stores a signed checkpoint and the new offset.
 * Everything happens in the caller's transaction, so a batch is applied completely or not at all. A
 * full batch is split among several {@link ParallelSliceProcessor}, whose audit entries are
 * committed first.
 */
final class ViewBatchProcessor {
  private final ViewSettings settings;
  private final Database database;
  private final ParallelSliceProcessor readers;
  private final CheckpointSigner signer;
  private final RecentRowCache recent;
  private final ContentKeyStore keys;
  private final LostCallPricer pricer;

  ViewBatchProcessor(
      ViewSettings settings,
      Database database,
      CheckpointSigner signer,
      RecentRowCache recent,
      ContentKeyStore keys,
      LostCallPricer pricer) {
    this.pricer = pricer;
    this.settings = settings;
    this.database = database;
    this.readers = new ParallelSliceProcessor(database, settings);
    this.keys = keys;
    this.signer = signer;
    this.recent = recent;
  }

  /** The rows after a full batch, which are fetched while that batch is processed. */
  record Prefetch(Position after, long server, CompletableFuture<List<StoredJournalRow>> rows) {}

  /**
   * The result of a batch. It is also empty while another node is reading.
   *
   * @param ahead present if more rows are probably available
   * @param broken descriptions of rows that break their hash chain
   */
  record Result(int rows, Optional<Prefetch> ahead, List<String> broken) {
    private static final Result NOTHING = new Result(0, Optional.empty(), List.of());

    Result {
      broken = List.copyOf(broken);
    }
  }

  Result apply(Connection connection, Optional<Prefetch> prefetch) throws SQLException {
    ViewOffsetTable journal = new ViewOffsetTable(connection, settings);
    long server = database.serverChanges().count();
    Optional<Offset> offset = journal.hasPendingWork() ? journal.tryLock() : Optional.empty();
    if (offset.isEmpty()) {
      return Result.NOTHING;
    }
    // Rows that were fetched from an earlier server may not exist on this one.
    List<StoredJournalRow> rows =
        nextRows(journal, offset.get().position(), prefetch.filter(it -> it.server() == server));
    if (rows.isEmpty()) {
      journal.clearFault();
      return Result.NOTHING;
    }
    Position last = rows.getLast().position();
    boolean full = journal.isFullBatch(rows);
    Database.Work<List<StoredJournalRow>> readNext =
        separate -> new ViewOffsetTable(separate, settings).withTimeouts().readAfter(last);
    Optional<Prefetch> next =
        full
            ? Optional.of(new Prefetch(last, server, database.call(readNext).toCompletableFuture()))
            : Optional.empty();
    ChainHeadTracker heads = project(connection, rows, offset.get(), full ? settings.readers() : 1);
    journal.saveOffset(last, heads.entities());
    return new Result(rows.size(), next, heads.brokenLinks());
  }

  private static List<StoredJournalRow> nextRows(
      ViewOffsetTable journal, Position from, Optional<Prefetch> prefetch) throws SQLException {
    List<StoredJournalRow> rows = List.of();
    if (prefetch.isPresent() && prefetch.get().after().equals(from)) {
      // A failed prefetch is repeated below.
      rows = prefetch.get().rows().exceptionally(_ -> List.of()).join();
    }
    return rows.isEmpty() ? journal.readAfter(from) : rows;
  }

  private ChainHeadTracker project(
      Connection connection, List<StoredJournalRow> rows, Offset from, int sliceCount)
      throws SQLException {
    long startedAt = System.nanoTime();
    ChainHeadTracker heads = ChainHeadTracker.load(connection, rows, from.entities());
    List<StoredJournalRow> unread = heads.unreadRows(rows);
    ViewSlice.Context context = loadContext(connection, unread, heads);
    startedAt = ViewWorkPhase.LOAD.recordSince(startedAt);
    List<ViewSlice> slices =
        ParallelSliceProcessor.project(ViewSlice.partition(unread, sliceCount), context);
    ViewWorkPhase.PROJECT.recordSince(startedAt);
    ParallelSliceProcessor.PendingWrites entries = readers.write(slices, connection, from);
    startedAt = System.nanoTime();
    for (ViewSlice slice : slices) {
      slice.store(connection, keys, pricer);
      slice.headAdvances().forEach(heads::advance);
    }
    Position last = rows.getLast().position();
    var changed = heads.store(connection);
    signer.createCheckpoint(
        connection, changed, heads.entities(), last.transactionId(), last.ordering());
    ViewWorkPhase.STORE.recordSince(startedAt);
    entries.finish();
    return heads;
  }

  /**
   * Loads the context of a batch. Rows that this node has just written need no parsing or key, and
   * runs that start in these rows need no lookup.
   */
  private ViewSlice.Context loadContext(
      Connection connection, List<StoredJournalRow> rows, ChainHeadTracker heads)
      throws SQLException {
    Map<StoredJournalRow, Object> cached = new IdentityHashMap<>(rows.size());
    Set<String> seen = new HashSet<>();
    Set<String> encrypted = new HashSet<>();
    List<RunId> existingRuns = new ArrayList<>();
    for (StoredJournalRow row : rows) {
      String id = row.persistenceId();
      recent.take(id, row.sequenceNumber(), row.payload()).ifPresent(it -> cached.put(row, it));
      if (row.manifest().equals(ViewSlice.RUN)) {
        if (!cached.containsKey(row)
            && !encrypted.contains(id)
            && JournalRow.isEncrypted(row.payload())) {
          encrypted.add(id);
        }
        if (seen.add(id) && row.sequenceNumber() > 1) {
          existingRuns.add(RunId.parse(row.entityId()));
        }
      }
    }
    ContentKeyStore.KeyLookup found = keys.lookUp(connection, encrypted);
    var runs = new RunViewTables(connection).load(existingRuns);
    return new ViewSlice.Context(cached, found, runs, heads::startedBy);
  }

  /**
   * Processes the slices of a batch in parallel, each on its own thread and connection. Only audit
   * entries are written this way, because they are most of the work and the only view that may be
   * written twice. They are committed before the batch, so a failed batch leaves entries for rows
   * that are read again (decision 31).
   */
  private record ParallelSliceProcessor(Database database, ViewSettings settings) {
    /**
     * These are platform threads, because parsing would keep the carrier threads from serving calls
     * in progress.
     */
    private static final Executor THREADS =
        work -> Thread.ofPlatform().daemon().name("signalbox-reader").start(work);

    /** Audit entries that are being written. */
    @FunctionalInterface
    interface PendingWrites {
      /** Returns once the batch's transaction may be committed. */
      void finish() throws SQLException;
    }

    static List<ViewSlice> project(
        List<List<StoredJournalRow>> partitions, ViewSlice.Context context) throws SQLException {
      if (partitions.size() == 1) {
        return List.of(new ViewSlice(partitions.getFirst(), context));
      }
      return joinAll(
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
          var write = database.call(separate -> store(separate, slice.entries(), from));
          writes.add(write.toCompletableFuture());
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
    private boolean store(
        Connection separate, AuditEntryWriter entries, ViewOffsetTable.Offset from)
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
}
