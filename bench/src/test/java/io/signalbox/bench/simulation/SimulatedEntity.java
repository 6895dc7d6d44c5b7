package io.signalbox.bench.simulation;

import io.signalbox.protocol.journal.JournalRow;
import io.signalbox.protocol.journal.JournalSerializer;
import io.signalbox.protocol.journal.JsonSnapshotSerializer;
import java.io.NotSerializableException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Stands in for Pekko Persistence and the wake-up table below one entity. The rows and the snapshot
 * outlive a restart, and a recovery reads them through the real serializers.
 *
 * @param <S> the entity's state
 * @param <B> the event batch of one row
 */
public abstract class SimulatedEntity<S, B> {
  private static final JournalSerializer JOURNAL = new JournalSerializer();
  private static final Duration RESTART_DELAY = Duration.ofMillis(200);
  private static final Duration FIRST_WAKE_BACKOFF = Duration.ofSeconds(10);

  /** The two ways in which an entity recovers. */
  public enum Recovery {
    RECOVERED_FROM_ROWS,
    RECOVERED_FROM_SNAPSHOT
  }

  protected final SimulatedCluster cluster;
  protected final EventQueue queue;
  final int node;
  private final Class<B> batchType;
  private final JsonSnapshotSerializer snapshots;
  private final List<JournalRow<B>> rows = new ArrayList<>();
  private final S empty;
  private S state;
  private byte[] snapshot = {};
  private int snapshotRows;
  private Optional<Instant> due = Optional.empty();
  private boolean isLoaded;
  private int incarnation;

  protected SimulatedEntity(
      SimulatedCluster cluster, S empty, Class<B> batchType, JsonSnapshotSerializer snapshots) {
    this.cluster = cluster;
    this.queue = cluster.queue;
    this.node = cluster.chooseNode();
    this.empty = empty;
    this.state = empty;
    this.batchType = batchType;
    this.snapshots = snapshots;
  }

  protected abstract S apply(S before, JournalRow<B> row);

  protected abstract Object toSnapshot(S current);

  protected abstract S fromSnapshot(Object stored);

  /** Returns the time that the wake-up table has for an entity whose last row is this one. */
  protected abstract Optional<Instant> dueAfter(B batch);

  /** Begins a new incarnation, which has nothing of the previous one's memory. */
  protected abstract void onRecovered();

  /** Sends the entity the ping of the wake-up table. */
  protected abstract void sendWake(long seenAt);

  /** Forgets what the entity's node knew about it. */
  protected void onNodeKilled() {}

  /** Returns the state after the stored rows, whether or not the entity is in memory. */
  public final S state() {
    return state;
  }

  public final List<JournalRow<B>> rows() {
    return rows;
  }

  public final List<B> batches() {
    return rows.stream().map(JournalRow::batch).toList();
  }

  protected final String head() {
    return rows.isEmpty() ? "" : rows.getLast().digest();
  }

  /** Recovers the entity unless it is in memory. Every message begins with this. */
  protected final void load() {
    if (isLoaded) {
      return;
    }
    isLoaded = true;
    if (!rows.isEmpty()) {
      S recovered = recover();
      // Equal numbers can have different node types in memory, so the stored forms decide.
      if (!recovered.equals(state) && !text(recovered).equals(text(state))) {
        throw new IllegalStateException(
            "%s recovered as%n%s%ninstead of%n%s".formatted(this, text(recovered), text(state)));
      }
      state = recovered;
    }
    onRecovered();
  }

  private String text(S any) {
    return new String(snapshots.toBinary(toSnapshot(any)), StandardCharsets.UTF_8);
  }

  private S recover() {
    queue.count(snapshotRows > 0 ? Recovery.RECOVERED_FROM_SNAPSHOT : Recovery.RECOVERED_FROM_ROWS);
    try {
      S recovered =
          snapshotRows > 0
              ? fromSnapshot(snapshots.fromBinary(snapshot, snapshots.manifest(snapshot)))
              : empty;
      for (JournalRow<B> row : rows.subList(snapshotRows, rows.size())) {
        recovered = apply(recovered, JournalRow.read(JOURNAL.toBinary(row), batchType));
      }
      return recovered;
    } catch (NotSerializableException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Writes rows atomically, and runs the effects if the entity learns that they are stored. */
  protected final void persist(List<JournalRow<B>> written, S after, Runnable effects) {
    if (queue.injects(SimulatedFault.WRITE_FAILED, this)) {
      restart();
      return;
    }
    rows.addAll(written);
    state = after;
    due = dueAfter(written.getLast().batch());
    due.ifPresent(at -> scheduleWake(Duration.between(queue.instant(), at), FIRST_WAKE_BACKOFF));
    queue.note(() -> this + ": " + SimulationStory.describe(eventsOf(written.getLast().batch())));
    if (queue.injects(SimulatedFault.SNAPSHOT_STORED, this)) {
      snapshot = snapshots.toBinary(toSnapshot(after));
      snapshotRows = rows.size();
    }
    if (queue.injects(SimulatedFault.WRITE_UNCONFIRMED, this)) {
      restart();
      return;
    }
    effects.run();
    if (queue.injects(SimulatedFault.ENTITY_UNLOADED, this)) {
      unload();
    } else if (queue.injects(SimulatedFault.NODE_KILLED, this)) {
      queue.within(10, () -> cluster.kill(node));
    }
  }

  protected abstract List<?> eventsOf(B batch);

  private void scheduleWake(Duration delay, Duration backoff) {
    int seenAt = rows.size();
    queue.after(
        delay.plusSeconds(1),
        () -> {
          if (rows.size() == seenAt) {
            sendWake(seenAt);
            scheduleWake(backoff, backoff.multipliedBy(2));
          }
        });
  }

  /** Pings the entity if it is in the wake-up table, as the sweep after a node's failure does. */
  final void sweep() {
    if (due.isPresent()) {
      sendWake(rows.size());
    }
  }

  final void unload() {
    isLoaded = false;
    incarnation++;
  }

  /** Returns an action that puts back what is stored now. */
  final Runnable backUp() {
    return restorer(rows.size(), state, snapshot, snapshotRows, due);
  }

  /** Forgets the entity, as a backup from before its first row does. */
  final void clear() {
    restorer(0, empty, new byte[0], 0, Optional.empty()).run();
  }

  private Runnable restorer(int size, S then, byte[] stored, int storedRows, Optional<Instant> at) {
    return () -> {
      rows.subList(size, rows.size()).clear();
      state = then;
      snapshot = stored;
      snapshotRows = storedRows;
      due = at;
      at.ifPresent(it -> scheduleWake(Duration.between(queue.instant(), it), FIRST_WAKE_BACKOFF));
    };
  }

  private void restart() {
    unload();
    queue.after(RESTART_DELAY, this::load);
  }

  /** Returns an action that does nothing once the current incarnation has ended. */
  protected final Runnable whileLoaded(Runnable action) {
    int current = incarnation;
    return () -> {
      if (incarnation == current) {
        action.run();
      }
    };
  }

  public final int node() {
    return node;
  }
}
