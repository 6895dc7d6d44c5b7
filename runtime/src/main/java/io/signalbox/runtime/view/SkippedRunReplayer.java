package io.signalbox.runtime.view;

import io.signalbox.protocol.RunId;
import io.signalbox.protocol.encryption.ContentCipher;
import io.signalbox.protocol.journal.JournalRow;
import io.signalbox.protocol.journal.UnreadableRows;
import io.signalbox.protocol.run.RunEventBatch;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.storage.Sql;
import io.signalbox.runtime.view.SkippedRunTable.SkippedRun;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Brings the rows that the views skipped into the views once their run's key can be unwrapped
 * again. It replays the run's journal while it holds the views' lock, so that no batch is applied
 * to the run in between.
 */
record SkippedRunReplayer(ViewSettings settings, ContentKeyStore keys) {
  private static final int PAGE_SIZE = 100;
  private static final int FETCH_SIZE = 50;

  /** The rows up to the last one that the views have passed. */
  private static final String ROWS =
      """
      select j.sequence_number, j.event_payload from event_journal j
      where j.persistence_id = ?
        and j.sequence_number <= (select seq_nr from entity_head where persistence_id = ?)
      order by j.sequence_number
      """;

  /**
   * Replays the first repaired run that follows the given persistence id.
   *
   * @return the id after which to continue, or nothing at the end of the list
   */
  Optional<String> replayNext(Connection connection, String after) throws SQLException {
    List<SkippedRun> page = SkippedRunTable.after(connection, after, PAGE_SIZE);
    Map<String, ContentCipher> ciphers =
        keys.lookUp(connection, page.stream().map(SkippedRun::persistenceId).toList()).ciphers();
    for (SkippedRun run : page) {
      if (run.isErased() || run.isDeleted() || ciphers.containsKey(run.persistenceId())) {
        replayLocked(connection, run.persistenceId());
        return Optional.of(run.persistenceId());
      }
    }
    return page.size() < PAGE_SIZE ? Optional.empty() : Optional.of(page.getLast().persistenceId());
  }

  private void replayLocked(Connection connection, String id) throws SQLException {
    new ViewOffsetTable(connection, settings).lock();
    // The run may have been replayed, erased or deleted before the lock was granted.
    Optional<SkippedRun> run = SkippedRunTable.find(connection, id);
    if (run.isPresent()
        && (run.get().isDeleted()
            || UnreadableRows.read("event_journal", id, () -> replay(connection, run.get()))
                .orElse(false))) {
      SkippedRunTable.remove(connection, id);
    }
  }

  /** Writes the views that need the run's content. Returns false if the run has no key row. */
  private boolean replay(Connection connection, SkippedRun skipped) throws SQLException {
    String id = skipped.persistenceId();
    Optional<ContentCipher> cipher = keys.of(connection, id);
    if (cipher.isEmpty() && !skipped.isErased()) {
      return false;
    }
    RunId run = RunId.parse(id.substring(id.indexOf('|') + 1));
    RunProjection view = RunProjection.empty(run);
    SubscriptionProjection subscriptions = new SubscriptionProjection();
    NotificationProjection notifications = new NotificationProjection();
    RunFailureProjection failures = new RunFailureProjection();
    try (ResultSet row = Sql.open(connection, FETCH_SIZE, ROWS, id, id)) {
      while (row.next()) {
        RunEventBatch batch =
            JournalRow.read(row.getBytes("event_payload"), RunEventBatch.class, cipher).batch();
        RunProjection before = view;
        view = before.apply(batch);
        failures.add(run, batch);
        if (row.getLong("sequence_number") >= skipped.firstRow() && !skipped.isErased()) {
          subscriptions.apply(run, batch);
          notifications.apply(run, batch, before, view);
        }
      }
    }
    // An erased run stays in the list of runs, but its approvals do not.
    RunProjection shown = skipped.isErased() ? new RunProjection(run, view.row(), Map.of()) : view;
    new RunViewTables(connection).store(RunViewTables.prepare(List.of(shown)));
    subscriptions.store(connection);
    failures.store(connection);
    notifications.store(connection);
    return true;
  }
}
