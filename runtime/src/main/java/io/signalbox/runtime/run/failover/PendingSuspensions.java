package io.signalbox.runtime.run.failover;

import io.signalbox.protocol.RunId;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;

/**
 * This node's copy of the affected runs that have not journalled their suspension yet. A run looks
 * here before every decision, which needs no database access.
 */
public final class PendingSuspensions {
  private volatile Map<RunId, Suspension> byRun = Map.of();

  /** Handled entries that the table does not show as handled yet, with their row numbers. */
  private final Map<String, Long> handled = new ConcurrentHashMap<>();

  private final ReentrantLock refreshLock = new ReentrantLock();

  /**
   * The order to suspend one run.
   *
   * @param entries the ids of the table's entries for the run
   * @param nextSeq the first history number that the lost rows did not use
   * @param dormant whether the run is not woken, because it has no rows left or was dismissed
   * @param knownSince the {@link System#nanoTime} at which this node learned of it
   */
  public record Suspension(
      List<String> entries, String reason, long nextSeq, boolean dormant, long knownSince) {
    public Suspension {
      entries = List.copyOf(entries);
    }

    private Suspension and(Suspension later) {
      var all = Stream.concat(entries.stream(), later.entries.stream()).toList();
      long seq = Math.max(nextSeq, later.nextSeq);
      return new Suspension(all, later.reason, seq, dormant && later.dormant, later.knownSince);
    }
  }

  PendingSuspensions() {}

  /** Returns the order to suspend this run, if there is one. */
  public Optional<Suspension> find(RunId run) {
    return Optional.ofNullable(byRun.get(run))
        .filter(it -> !handled.keySet().containsAll(it.entries()));
  }

  /** Records that the run was suspended by this row, or with 0 that it had already ended. */
  public void markHandled(Suspension suspension, long row) {
    suspension.entries().forEach(id -> handled.put(id, row));
  }

  boolean isEmpty() {
    return byRun.isEmpty() && handled.isEmpty();
  }

  boolean hasUnsavedChanges() {
    return !handled.isEmpty();
  }

  /** Returns the runs that exist and still have to suspend themselves. */
  List<RunId> existingRuns() {
    return byRun.keySet().stream()
        .filter(run -> find(run).filter(it -> !it.dormant()).isPresent())
        .toList();
  }

  /** Saves what was handled here, commits, and loads the pending entries of all nodes. */
  boolean refresh(Connection connection) throws SQLException {
    refreshLock.lock();
    try {
      Map<String, Long> saved = Map.copyOf(handled);
      for (Map.Entry<String, Long> entry : saved.entrySet()) {
        AffectedRunTable.markHandled(connection, entry.getKey(), entry.getValue());
      }
      List<RunLoss> pending = AffectedRunTable.pending(connection);
      if (!connection.getAutoCommit()) {
        connection.commit();
      }
      replace(pending);
      handled.keySet().removeAll(saved.keySet());
      return true;
    } finally {
      refreshLock.unlock();
    }
  }

  /** Forgets what was handled, because the rows that suspended the runs may have been lost. */
  void forgetHandled(Collection<RunLoss> lostAgain) {
    lostAgain.forEach(
        loss ->
            Optional.ofNullable(byRun.get(loss.run()))
                .ifPresent(it -> it.entries().forEach(handled::remove)));
  }

  private void replace(List<RunLoss> pending) {
    Map<RunId, Suspension> next = new HashMap<>();
    for (RunLoss loss : pending) {
      Suspension known = byRun.get(loss.run());
      boolean isDormant = loss.details().storedRows() == 0 || loss.details().closedAt().isPresent();
      long since =
          known != null && known.entries().contains(loss.id())
              ? known.knownSince()
              : System.nanoTime();
      String reason = loss.details().explanation();
      var suspension = new Suspension(List.of(loss.id()), reason, loss.nextSeq(), isDormant, since);
      next.merge(loss.run(), suspension, Suspension::and);
    }
    byRun = next;
  }
}
