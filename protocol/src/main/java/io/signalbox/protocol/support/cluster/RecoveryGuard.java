package io.signalbox.protocol.support.cluster;

import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.Stored;
import io.signalbox.protocol.journal.JournalRow;
import io.signalbox.protocol.support.cluster.UnreadableEntityReporter.Failure;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.persistence.typed.SnapshotAdapter;

/**
 * Keeps an event-sourced entity from continuing with a state that lacks a part of its journal.
 *
 * <p>An entity whose recovery has missed a row recovers again, as {@link ReplayOrder} describes. If
 * a row is missing from the journal, or a row or snapshot cannot be read or applied, the entity is
 * set aside: it must refuse commands with {@link #refusal} instead of using its state. A database
 * failure is not caught here, so it still restarts the entity. Not thread-safe.
 *
 * @param <T> the entity's event batch
 */
public final class RecoveryGuard<T extends Stored> {

  /** A set-aside entity stops after this time, so that a later request finds repaired rows. */
  private static final Duration RELOAD_DELAY = Duration.ofMinutes(1);

  private static final Duration SNAPSHOT_RELOAD_DELAY = Duration.ofSeconds(2);

  /**
   * Describes how an entity's batches relate to the rows before them.
   *
   * @param isFirst whether the batch was decided on an empty state, and can therefore be only row 1
   * @param discardsHistory whether the state after the batch is independent of earlier rows
   * @param explainsGap whether earlier rows may have been removed, although they are not discarded
   */
  public record BatchRules<T>(
      Predicate<T> isFirst, Predicate<T> discardsHistory, Predicate<T> explainsGap) {}

  /** A loaded snapshot with the number of its last row, which Pekko does not pass to entities. */
  public record LoadedSnapshot(long row, Object snapshot) {}

  /** Replaces a snapshot that must not be stored, such as that of a set-aside entity. */
  public record WithheldSnapshot() {}

  private final ActorSystem system;
  private final String persistenceId;
  private final LongSupplier rowNumber;
  private final BatchRules<T> rules;
  private final ReplayOrder order = new ReplayOrder();
  private Optional<Failure> failure = Optional.empty();
  private Optional<JournalRow<T>> lastRow = Optional.empty();
  private long lastRowNumber;

  /**
   * Creates the guard of one entity.
   *
   * @param rowNumber returns Pekko's last sequence number of the entity
   */
  public RecoveryGuard(
      ActorSystem system, String persistenceId, LongSupplier rowNumber, BatchRules<T> rules) {
    this.system = system;
    this.persistenceId = persistenceId;
    this.rowNumber = rowNumber;
    this.rules = rules;
  }

  /** Returns the state after a row, or the unchanged state once a stored row has failed. */
  public <S> S apply(S state, JournalRow<T> row, Supplier<S> next) {
    if (order.isRecovered()) {
      order.onWrite();
      return skips(row) ? state : next.get();
    }
    long number = rowNumber.getAsLong();
    if (!order.accept(number, matches(row, rules.discardsHistory().or(rules.explainsGap())))) {
      return state;
    }
    lastRow = Optional.of(row);
    lastRowNumber = number;
    if (skips(row)) {
      return state;
    }
    if (number > 1 && matches(row, rules.isFirst().and(rules.discardsHistory().negate()))) {
      setAside(
          "row %d of its journal was written after an incomplete recovery and ignores the earlier rows"
              .formatted(number));
      return state;
    }
    try {
      return next.get();
    } catch (RuntimeException | StackOverflowError e) {
      String reason = "row %d of its journal cannot be read".formatted(number);
      failure = Optional.of(new Failure(reason, false, e));
      return state;
    }
  }

  /** After a failure, every row is skipped until one discards the history. */
  private boolean skips(JournalRow<T> row) {
    failure = failure.filter(_ -> !matches(row, rules.discardsHistory()));
    return failure.isPresent();
  }

  private boolean matches(JournalRow<T> row, Predicate<T> rule) {
    return row.isReadable() && rule.test(row.batch());
  }

  private void setAside(String reason) {
    failure = Optional.of(new Failure(reason, false, new IllegalStateException(reason)));
  }

  /** Returns the entity's snapshot adapter, which yields the empty state for unreadable data. */
  public <S> SnapshotAdapter<S> snapshots(
      S empty, Function<S, Object> write, Function<Object, S> read) {
    return new SnapshotAdapter<>() {
      @Override
      public Object toJournal(S state) {
        // Pekko takes a snapshot after a long replay, even if the entity has skipped its rows.
        return failure.isPresent() ? new WithheldSnapshot() : write.apply(state);
      }

      @Override
      public S fromJournal(Object from) {
        LoadedSnapshot loaded = (LoadedSnapshot) from;
        order.onSnapshot(loaded.row());
        try {
          return read.apply(loaded.snapshot());
        } catch (RuntimeException | StackOverflowError e) {
          failure = Optional.of(new Failure("its snapshot cannot be read", true, e));
          return empty;
        }
      }
    };
  }

  /** Forgets the current recovery. The entity calls it when it receives {@code PreRestart}. */
  public void onRestart() {
    order.onRestart();
    failure = Optional.empty();
    lastRow = Optional.empty();
  }

  /**
   * Checks and reports the recovery. The entity calls it first when it receives {@code
   * RecoveryCompleted}.
   *
   * @param passivate is run later, on any thread, if the entity is set aside
   * @throws IllegalStateException if the recovery is incomplete, so that Pekko repeats it and keeps
   *     the waiting commands
   */
  public void onRecovered(Runnable passivate) {
    long highest = rowNumber.getAsLong();
    order.complete(highest).ifPresent(this::setAside);

    lastRow = lastRow.filter(_ -> failure.isPresent() && lastRowNumber == highest);
    UnreadableEntityReporter.of(system).report(persistenceId, failure);
    if (failure.isPresent()) {
      Duration delay = failure.get().isSnapshot() ? SNAPSHOT_RELOAD_DELAY : RELOAD_DELAY;
      system.scheduler().scheduleOnce(delay, passivate, system.dispatcher());
    }
  }

  /** Reports that a row that discards the history has been stored. */
  public void onHistoryDiscarded() {
    UnreadableEntityReporter.of(system).report(persistenceId, Optional.empty());
  }

  /** Returns the reply to every request while the entity is set aside. */
  public Optional<Refusal> refusal() {
    return failure.map(it -> UnreadableEntityReporter.refusal(persistenceId, it.reason()));
  }

  /**
   * Returns the digest that a row must carry to follow the journal of a set-aside entity. It is
   * absent while the journal has not been tried.
   */
  public Optional<String> head() {
    return failure.filter(it -> !it.isSnapshot()).flatMap(_ -> lastRow).map(JournalRow::digest);
  }

  /**
   * Checks that a recovery has applied each row, in order, up to the highest. Not thread-safe.
   *
   * <p>Pekko does not check this. A restart keeps the actor's address, and the messages of a replay
   * do not name the recovery that requested them. The rows and the end of a replay that timed out
   * can therefore reach any phase of a later recovery, which drops some of them and accepts the
   * others. Such a gap disappears when the entity recovers again, whereas a gap in the journal
   * repeats.
   */
  private static final class ReplayOrder {

    /** A gap that this many consecutive recoveries find is in the journal itself. */
    private static final int CONFIRMATIONS = 3;

    /** An entity may continue behind an explained gap, because its rows were removed on purpose. */
    private record Gap(String reason, boolean explained) {}

    private long applied;
    private Optional<Gap> gap = Optional.empty();
    private boolean recovered;

    // These fields describe the actor's earlier recoveries and writes.
    private long highestKnown;
    private boolean replayAbandoned;
    private Optional<Gap> previousGap = Optional.empty();
    private int repeats;

    boolean isRecovered() {
      return recovered;
    }

    void onSnapshot(long row) {
      applied = row;
    }

    void onWrite() {
      highestKnown++;
    }

    /** Records a replayed row, and returns false if it has been applied already. */
    boolean accept(long row, boolean explainsGap) {
      if (row <= applied) {
        return false;
      }
      if (row > applied + 1) {
        gap = Optional.of(new Gap(lacks(applied + 1, row - 1), false));
      }
      if (explainsGap) {
        gap = gap.map(it -> new Gap(it.reason(), true));
      }
      applied = row;
      return true;
    }

    /**
     * Ends a recovery, and describes the rows that the journal lacks without an explanation.
     *
     * @throws IllegalStateException if the entity must recover again
     */
    Optional<String> complete(long highest) {
      if (applied != highest) {
        gap = Optional.of(new Gap(lacks(applied + 1, highest), false));
      } else if (highest < highestKnown && gap.isEmpty()) {
        // Either a write has failed, or this is the end of a replay from before that write.
        gap = Optional.of(new Gap(lacks(highest + 1, highestKnown), true));
      }
      repeats = gap.equals(previousGap) ? repeats + 1 : 1;
      previousGap = gap;
      if (gap.isPresent()
          && (replayAbandoned || !gap.get().explained())
          && repeats < CONFIRMATIONS) {
        throw new IllegalStateException(
            "The entity recovers again, because " + gap.get().reason() + ".");
      }
      previousGap = Optional.empty();
      highestKnown = highest;
      applied = 0;
      recovered = true;
      return gap.filter(it -> !it.explained()).map(Gap::reason);
    }

    /** Forgets the recovery that a restart ends. */
    void onRestart() {
      replayAbandoned |= !recovered;
      applied = 0;
      gap = Optional.empty();
      recovered = false;
    }

    private static String lacks(long first, long last) {
      return first < last
          ? "the replay of its journal lacks the rows %d to %d".formatted(first, last)
          : "the replay of its journal lacks row " + first;
    }
  }
}
