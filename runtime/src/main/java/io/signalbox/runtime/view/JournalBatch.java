package io.signalbox.runtime.view;

import io.signalbox.protocol.RunId;
import io.signalbox.protocol.journal.JournalRow;
import io.signalbox.protocol.run.Turn;
import io.signalbox.protocol.seal.Seal;
import io.signalbox.runtime.audit.Ledger;
import io.signalbox.runtime.seal.ContentKeys;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.RecentRows;
import io.signalbox.runtime.view.JournalTable.Offset;
import io.signalbox.runtime.view.JournalTable.Place;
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

/**
 * Applies the next journal rows to all views, and stores a signed checkpoint and the new offset.
 * Everything happens in the caller's transaction, so a batch is applied completely or not at all. A
 * full batch is split among several {@link Readers}, whose audit entries are committed first.
 */
final class JournalBatch {
  private final ViewSettings settings;
  private final Database database;
  private final Readers readers;
  private final Ledger ledger;
  private final RecentRows recent;
  private final ContentKeys keys;

  JournalBatch(
      ViewSettings settings,
      Database database,
      Ledger ledger,
      RecentRows recent,
      ContentKeys keys) {
    this.settings = settings;
    this.database = database;
    this.readers = new Readers(database, settings);
    this.keys = keys;
    this.ledger = ledger;
    this.recent = recent;
  }

  /** The rows after a full batch, which are fetched while that batch is processed. */
  record Ahead(Place after, CompletableFuture<List<StoredRow>> rows) {}

  /**
   * The result of a batch. It is also empty while another node is reading.
   *
   * @param ahead present if more rows are probably available
   * @param broken descriptions of rows that break their hash chain
   */
  record Done(Optional<Ahead> ahead, List<String> broken) {
    private static final Done NOTHING = new Done(Optional.empty(), List.of());

    Done {
      broken = List.copyOf(broken);
    }
  }

  Done apply(Connection connection, Optional<Ahead> ahead) throws SQLException {
    JournalTable journal = new JournalTable(connection, settings);
    Optional<Offset> offset = journal.anythingNew() ? journal.become() : Optional.empty();
    if (offset.isEmpty()) {
      return Done.NOTHING;
    }
    List<StoredRow> rows = fetched(journal, offset.get().place(), ahead);
    if (rows.isEmpty()) {
      journal.mended();
      return Done.NOTHING;
    }
    Place last = rows.getLast().place();
    boolean full = journal.cut(rows);
    Optional<Ahead> next =
        Optional.of(last)
            .filter(_ -> full)
            .map(_ -> database.call(own -> new JournalTable(own, settings).bound().after(last)))
            .map(coming -> new Ahead(last, coming.toCompletableFuture()));
    EntityHeads heads = take(connection, rows, offset.get(), full ? settings.readers() : 1);
    journal.readTo(last, heads.entities());
    return new Done(next, heads.broken());
  }

  private static List<StoredRow> fetched(JournalTable journal, Place from, Optional<Ahead> ahead)
      throws SQLException {
    List<StoredRow> rows =
        ahead
            .filter(it -> it.after().equals(from))
            .map(
                it ->
                    it.rows()
                        .exceptionally(_ -> List.of())
                        .join()) // A failed prefetch is repeated below.
            .orElse(List.of());
    return rows.isEmpty() ? journal.after(from) : rows;
  }

  private EntityHeads take(Connection connection, List<StoredRow> rows, Offset from, int among)
      throws SQLException {
    long began = System.nanoTime();
    EntityHeads heads = EntityHeads.load(connection, rows, from.entities());
    List<StoredRow> fresh = heads.follow(rows);
    Slice.Before before = before(connection, fresh, heads);
    began = ReadingPart.LOAD.since(began);
    List<Slice> slices = Readers.project(Slice.deal(fresh, among), before);
    ReadingPart.PROJECT.since(began);
    Readers.Writing entries = readers.write(slices, connection, from);
    began = System.nanoTime();
    for (Slice slice : slices) {
      slice.store(connection);
      slice.moves().forEach(heads::move);
    }
    Place last = rows.getLast().place();
    ledger.seal(connection, heads.store(connection), heads.entities(), last.xid(), last.ordering());
    ReadingPart.STORE.since(began);
    entries.finish();
    return heads;
  }

  /**
   * Loads the context of a batch. Rows that this node has just written need no parsing or key, and
   * runs that start in these rows need no lookup.
   */
  private Slice.Before before(Connection connection, List<StoredRow> rows, EntityHeads heads)
      throws SQLException {
    Map<StoredRow, Turn> known = new IdentityHashMap<>(rows.size());
    Set<String> seen = new HashSet<>();
    Set<String> closed = new HashSet<>();
    List<RunId> older = new ArrayList<>();
    for (StoredRow row : rows) {
      if (row.manifest().equals(Slice.RUN)) {
        String id = row.persistenceId();
        Optional<Turn> turn = recent.take(id, row.sequenceNumber(), row.payload(), Turn.class);
        if (turn.isPresent()) {
          known.put(row, turn.get());
        } else if (!closed.contains(id) && JournalRow.isClosed(row.payload())) {
          closed.add(id);
        }
        if (seen.add(id) && row.sequenceNumber() > 1) {
          older.add(RunId.parse(row.entityId()));
        }
      }
    }
    Map<String, Seal> seals = keys.of(connection, closed);
    return new Slice.Before(
        row ->
            Optional.ofNullable(known.get(row))
                .orElseGet(
                    () ->
                        row.open(Optional.ofNullable(seals.get(row.persistenceId())), Turn.class)),
        new RunTables(connection).load(older),
        heads::startedBy);
  }
}
