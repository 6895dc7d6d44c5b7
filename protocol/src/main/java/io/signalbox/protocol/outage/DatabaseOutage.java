package io.signalbox.protocol.outage;

import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.protocol.support.concurrent.StageFailures;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;

/**
 * Tells every part of a node whether the database is away, and lets model requests wait for it. Its
 * {@link OutageDetector} supplies the facts. Thread-safe.
 */
public final class DatabaseOutage implements Extension {
  private static final Duration RETRY_INTERVAL = Duration.ofMillis(200);

  /** The least time between two waiting requests that go on. A busy node takes longer by itself. */
  private static final Duration TURN = Duration.ofMillis(5);

  private static final ExtensionId<DatabaseOutage> ID =
      new ExtensionId<>() {
        @Override
        public DatabaseOutage createExtension(ActorSystem<?> system) {
          return new DatabaseOutage(
              OutageSettings.from(system.settings().config()),
              System::nanoTime,
              RunningTime.SOURCE);
        }
      };

  private final OutageSettings settings;
  private final LongSupplier nanoTime;
  private final Semaphore turn = new Semaphore(1, true);
  private final OutageDetector detector;

  public DatabaseOutage(OutageSettings settings, LongSupplier nanoTime) {
    this(settings, nanoTime, nanoTime);
  }

  private DatabaseOutage(OutageSettings settings, LongSupplier nanoTime, LongSupplier runningTime) {
    this.settings = settings;
    this.nanoTime = nanoTime;
    this.detector = new OutageDetector(nanoTime, runningTime);
  }

  public static DatabaseOutage of(ActorSystem<?> system) {
    return ID.apply(system);
  }

  public OutageSettings settings() {
    return settings;
  }

  public OutageDetector detector() {
    return detector;
  }

  /** Returns how long the database has been away, or nothing if it accepts writes. */
  public Optional<Duration> duration() {
    return detector.outage().map(OutageDetector.Outage::duration);
  }

  public boolean isAway() {
    return duration().isPresent();
  }

  /** Returns whether the database is away, and not yet for longer than calls may continue. */
  public boolean allowsContinuing() {
    return duration().filter(it -> it.compareTo(settings.continueFor()) < 0).isPresent();
  }

  /**
   * Repeats a step while it is refused for want of the database, up to the longest wait. The step
   * must be safe to repeat. This method blocks.
   */
  public <T> T retry(Supplier<T> step) {
    long deadline = nanoTime.getAsLong() + settings.maxWait().toNanos();
    while (true) {
      try {
        return step.get();
      } catch (RefusalException e) {
        if (!isUnavailable(e) || nanoTime.getAsLong() - deadline >= 0) {
          throw e;
        }
      }
      Blocking.pause(RETRY_INTERVAL);
      if (!isAway()) {
        awaitTurn();
      }
    }
  }

  /** If all waiting requests went on at once, the node would have to refuse the new ones. */
  private void awaitTurn() {
    turn.acquireUninterruptibly();
    try {
      Blocking.pause(TURN);
    } finally {
      turn.release();
    }
  }

  /**
   * Returns the result of a step that a call can do without, or nothing as soon as the database is
   * away. The step must have a timeout of its own. This method blocks.
   */
  public <T> Optional<T> unlessAway(Supplier<CompletionStage<T>> step) {
    if (isAway()) {
      return Optional.empty();
    }
    CompletableFuture<T> result = step.get().toCompletableFuture();
    while (!Blocking.awaitDone(result, RETRY_INTERVAL)) {
      if (isAway()) {
        return Optional.empty();
      }
    }
    return result.state() == Future.State.FAILED
            && (isUnavailable(result.exceptionNow())
                || result.exceptionNow() instanceof SQLException)
        ? Optional.empty()
        : Optional.of(Blocking.join(result));
  }

  /** Returns whether a failure is the refusal of a step that needed the database. */
  public static boolean isUnavailable(Throwable failure) {
    return StageFailures.unwrap(failure) instanceof RefusalException it
        && it.refusal().code().equals(ErrorCode.DATABASE_UNAVAILABLE.asField());
  }

  /** Returns the refusal of a step that needs the database while it is away. */
  public static RefusalException unavailable() {
    return RefusalException.busy(
            "The database is unreachable or does not accept writes. Retry later.")
        .withCode(ErrorCode.DATABASE_UNAVAILABLE);
  }
}
