package io.signalbox.runtime.view;

import io.signalbox.protocol.RunId;
import io.signalbox.protocol.Sha256;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunEventBatch;
import io.signalbox.runtime.audit.ChainHead;
import io.signalbox.runtime.run.failover.AffectedRunTable;
import io.signalbox.runtime.storage.BulkRows;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Tracks the last row read of each entity. A run's rows behind a gap in its sequence numbers are
 * not read, and the run is listed as affected. Other entities continue behind a gap, because a
 * tenant's budgets and audit log must keep working. A row that lacks the previous row's hash is
 * reported, because the journal was then modified outside the gateway.
 */
final class ChainHeadTracker {
  /** An entity's head and, for a run, the principal that started it. */
  private record TrackedHead(ChainHead head, String startedBy) {}

  /** A run whose journal lacks the rows between two numbers. */
  record Gap(RunId run, long before, long after) {}

  private final Map<String, TrackedHead> heads;
  private final Map<String, TrackedHead> changed = new HashMap<>();
  private final List<String> brokenLinks = new ArrayList<>();
  private final List<Gap> gaps = new ArrayList<>();
  private long entities;

  private ChainHeadTracker(Map<String, TrackedHead> heads, long entities) {
    this.heads = heads;
    this.entities = entities;
  }

  /**
   * Loads the heads of the entities in these rows.
   *
   * @param entities the number of entities known so far
   */
  static ChainHeadTracker load(Connection connection, List<StoredJournalRow> rows, long entities)
      throws SQLException {
    List<String> ids = rows.stream().map(StoredJournalRow::persistenceId).distinct().toList();
    Map<String, TrackedHead> heads = new HashMap<>();
    String sql =
        "select ordinal, persistence_id, seq_nr, digest, started_by from chain_head"
            + " where persistence_id = any(?)";
    Sql.RowHandler collect =
        row -> {
          ChainHead head = ChainHead.read(row);
          heads.put(head.id(), new TrackedHead(head, row.getString("started_by")));
        };
    Sql.forEach(connection, sql, collect, ids);
    return new ChainHeadTracker(heads, entities);
  }

  /** Returns the rows that have not been read before. */
  List<StoredJournalRow> unreadRows(List<StoredJournalRow> rows) {
    Map<String, Long> numbers = new HashMap<>();
    heads.forEach((id, tracked) -> numbers.put(id, tracked.head().seq()));
    return selectUnread(rows, numbers, gaps);
  }

  /**
   * Returns the rows that follow the given heads, advances those heads, and adds the gaps that it
   * finds.
   */
  static List<StoredJournalRow> selectUnread(
      List<StoredJournalRow> rows, Map<String, Long> heads, List<Gap> gaps) {
    List<StoredJournalRow> unread = new ArrayList<>();
    for (StoredJournalRow row : rows) {
      long head = heads.getOrDefault(row.persistenceId(), 0L);
      if (row.sequenceNumber() > head + 1
          && row.manifest().equals(ViewSlice.RUN)
          && !isDeletion(row)) {
        gaps.add(new Gap(RunId.parse(row.entityId()), head, row.sequenceNumber()));
      } else if (row.sequenceNumber() > head) {
        heads.put(row.persistenceId(), row.sequenceNumber());
        unread.add(row);
      }
    }
    return unread;
  }

  /** The rows before a deletion are removed on purpose. */
  private static boolean isDeletion(StoredJournalRow row) {
    try {
      return row.parse(RunEventBatch.class).facts().stream()
          .anyMatch(RunEvent.RunDeleted.class::isInstance);
    } catch (ViewConsistencyException unreadable) {
      return false; // The missing rows are the more important error to report.
    }
  }

  /**
   * A row that becomes its entity's next head.
   *
   * @param previous the previous digest that the row records
   * @param startedBy the principal that started the run; empty for other entities
   */
  record Advance(String id, long seq, String digest, String previous, String startedBy) {
    static Advance to(StoredJournalRow row, String previous, String startedBy) {
      String digest = Sha256.hex(row.payload());
      return new Advance(row.persistenceId(), row.sequenceNumber(), digest, previous, startedBy);
    }
  }

  void advance(Advance to) {
    String id = to.id();
    TrackedHead tracked = heads.get(id);
    if (tracked == null) {
      tracked = new TrackedHead(new ChainHead(entities++, id, 0, ""), "");
    } else if (!tracked.head().digest().equals(to.previous())) {
      String hint =
          to.previous().isEmpty()
              ? ", or an earlier version wrote it after an incomplete recovery"
              : "";
      brokenLinks.add(
          "row %d of %s does not follow the row before%s".formatted(to.seq(), id, hint));
    }
    TrackedHead advanced =
        new TrackedHead(
            new ChainHead(tracked.head().ordinal(), id, to.seq(), to.digest()), to.startedBy());
    heads.put(id, advanced);
    changed.put(id, advanced);
  }

  /** Returns the principal that started the run, or an empty string for other entities. */
  String startedBy(String id) {
    return Optional.ofNullable(heads.get(id)).map(TrackedHead::startedBy).orElse("");
  }

  long entities() {
    return entities;
  }

  List<String> brokenLinks() {
    return List.copyOf(brokenLinks);
  }

  /**
   * Writes the gaps and the changed heads, and returns the positions of those heads in the Merkle
   * tree.
   */
  List<Long> store(Connection connection) throws SQLException {
    for (Gap gap : gaps) {
      AffectedRunTable.insertGap(connection, gap.run(), gap.before(), gap.after());
    }
    BulkRows rows = new BulkRows();
    List<Long> positions = new ArrayList<>();
    for (TrackedHead tracked : changed.values()) {
      ChainHead head = tracked.head();
      positions.add(head.ordinal());

      rows.add(head.ordinal(), head.id(), head.seq(), head.digest(), tracked.startedBy());
    }
    rows.execute(
        connection,
        """
        insert into entity_head (ordinal, persistence_id, seq_nr, digest, started_by)
        select cast(ordinal as bigint), id, cast(seq_nr as bigint), digest, started_by
        from %s as row (ordinal, id, seq_nr, digest, started_by)
        on conflict (persistence_id)
        do update set seq_nr = excluded.seq_nr, digest = excluded.digest
        """);
    return positions;
  }
}
