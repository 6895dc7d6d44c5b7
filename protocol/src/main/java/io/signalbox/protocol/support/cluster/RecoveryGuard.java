package io.signalbox.protocol.support.cluster;

import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.Stored;
import io.signalbox.protocol.journal.JournalRow;
import io.signalbox.protocol.support.cluster.UnreadableEntityReporter.Failure;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.pekko.actor.ActorSystem;

/**
 * Lets an entity finish its recovery although a stored row or snapshot cannot be read or applied.
 * The entity is then set aside: it must refuse commands with {@link #refusal} instead of using its
 * state. A database failure is not caught here, so it still restarts the entity. Not thread-safe.
 *
 * @param <T> the entity's event batch
 */
public final class RecoveryGuard<T extends Stored> {

  /** A set-aside entity stops after this time, so that a later request finds repaired rows. */
  private static final Duration RELOAD_DELAY = Duration.ofMinutes(1);

  private static final Duration SNAPSHOT_RELOAD_DELAY = Duration.ofSeconds(2);

  private final ActorSystem system;
  private final String persistenceId;
  private final LongSupplier rowNumber;
  private final Predicate<T> discardsHistory;
  private Optional<Failure> failure = Optional.empty();
  private Optional<JournalRow<T>> lastRow = Optional.empty();

  /**
   * Creates the guard of one entity.
   *
   * @param rowNumber returns the number of the row that is being applied
   * @param discardsHistory tests whether the state after a batch is independent of earlier rows
   */
  public RecoveryGuard(
      ActorSystem system,
      String persistenceId,
      LongSupplier rowNumber,
      Predicate<T> discardsHistory) {
    this.system = system;
    this.persistenceId = persistenceId;
    this.rowNumber = rowNumber;
    this.discardsHistory = discardsHistory;
  }

  /** Returns the state after a row, or the unchanged state once a stored row has failed. */
  public <S> S apply(S state, JournalRow<T> row, Supplier<S> next) {
    if (failure.isPresent()) {
      lastRow = Optional.of(row);
      if (!row.isReadable() || !discardsHistory.test(row.batch())) {
        return state;
      }
      failure = Optional.empty();
    }
    if (!row.isRecovered()) {
      return next.get();
    }
    try {
      return next.get();
    } catch (RuntimeException | StackOverflowError e) {
      String reason = "row %d of its journal cannot be read".formatted(rowNumber.getAsLong());
      failure = Optional.of(new Failure(reason, false, e));
      lastRow = Optional.of(row);
      return state;
    }
  }

  /** Returns the state in a snapshot, or the given empty state if the snapshot is unreadable. */
  public <S> S restore(S empty, Supplier<S> snapshot) {
    try {
      return snapshot.get();
    } catch (RuntimeException | StackOverflowError e) {
      failure = Optional.of(new Failure("its snapshot cannot be read", true, e));
      return empty;
    }
  }

  /** Reports the result of the recovery. If it failed, the action is run later on any thread. */
  public void onRecovered(Runnable passivate) {
    UnreadableEntityReporter.of(system).report(persistenceId, failure);
    failure.ifPresent(
        it ->
            system
                .scheduler()
                .scheduleOnce(
                    it.isSnapshot() ? SNAPSHOT_RELOAD_DELAY : RELOAD_DELAY,
                    passivate,
                    system.dispatcher()));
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
}
