package io.signalbox.runtime.storage;

import io.signalbox.protocol.support.concurrent.BackgroundLoops;
import io.signalbox.protocol.support.concurrent.BackgroundLoops.PacedRound;
import io.signalbox.protocol.support.concurrent.Blocking;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * A query of the {@link ClusterPoller}, which usually looks for the work of one background task. A
 * recent result only lets the task skip a round. Without one, the task goes to the database itself,
 * so a lost message or a failed poll delays work and never loses it. Thread-safe.
 */
public final class PolledQuery {
  /** The query of a task that is always due on the elected node. */
  public static final String ALWAYS = "select 1";

  private static final Duration TAKE_OVER_AFTER = ClusterPoller.INTERVAL.multipliedBy(2);
  private static final Duration MAX_AGE = ClusterPoller.INTERVAL.multipliedBy(4);

  /** A task that is this late has stopped or is stuck, and is left to another node. */
  private static final Duration MAX_TASK_DELAY = Duration.ofSeconds(5);

  /** A committed journal row becomes readable only when all earlier writers have ended. */
  private static final Duration DUE_AFTER_WRITE = Duration.ofSeconds(1);

  private final String key;
  private final String sql;
  private final Duration interval;
  private final BooleanSupplier isElectable;
  private final LongSupplier nanoTime;
  private volatile Optional<Result> latest = Optional.empty();
  private volatile CompletableFuture<Boolean> nextUpdate = new CompletableFuture<>();
  private volatile long usedAt;
  private volatile long writtenAt;
  private volatile long emptyAt;

  /**
   * The result of one poll.
   *
   * @param askedAt the {@link System#nanoTime} at which the poll began
   * @param reporter the poller of the elected node, unless that is this node
   */
  public record Result(
      Optional<String> value, long askedAt, Optional<ActorRef<ClusterPoller.Message>> reporter) {}

  PolledQuery(
      String key,
      String sql,
      Duration interval,
      BooleanSupplier isElectable,
      LongSupplier nanoTime) {
    this.key = key;
    this.sql = sql;
    this.interval = interval;
    this.isElectable = isElectable;
    this.nanoTime = nanoTime;
    this.usedAt = nanoTime.getAsLong();
    this.emptyAt = usedAt;
    this.writtenAt = usedAt - DUE_AFTER_WRITE.toNanos();
  }

  /** Returns the latest result, unless it is outdated. */
  public Optional<Result> recent() {
    usedAt = nanoTime.getAsLong();
    return latest.filter(it -> isWithin(MAX_AGE, it.askedAt()));
  }

  /** Blocks until the next result arrives, and returns nothing after the timeout. */
  public Optional<Result> awaitNext(Duration timeout) {
    usedAt = nanoTime.getAsLong();
    return Blocking.awaitDone(nextUpdate, timeout) ? recent() : Optional.empty();
  }

  /** Returns false only if a recent poll has found nothing. All nodes get the same answer. */
  public boolean mayHaveRows() {
    return recent().map(it -> it.value().isPresent()).orElse(true)
        || isWithin(DUE_AFTER_WRITE, writtenAt);
  }

  /** Returns whether there may be work, and no other node is elected for it. */
  public boolean isDue() {
    return mayHaveRows()
        && recent().flatMap(Result::reporter).isEmpty()
        && isElectable.getAsBoolean();
  }

  /** Returns whether the task is due, or has had work for longer than one round should take. */
  boolean isDueOrBehind() {
    boolean isBehind = mayHaveRows() && !isWithin(interval.plus(TAKE_OVER_AFTER), emptyAt);
    return isDue() || (isBehind && isElectable.getAsBoolean());
  }

  /** Leaves a failed task to another node until it asks again, because the cause may be local. */
  public void giveWay() {
    usedAt = nanoTime.getAsLong() - interval.plus(MAX_TASK_DELAY).toNanos();
  }

  /** Returns a round that is executed only when it {@linkplain #isDue is due}. */
  public PacedRound whenDue(PacedRound round) {
    return when(this::isDue, round);
  }

  /** Returns a round that waits for a condition, which is tested again after each result. */
  public PacedRound when(BooleanSupplier condition, PacedRound round) {
    return () -> {
      CompletableFuture<Boolean> update = nextUpdate;
      if (condition.getAsBoolean()) {
        try {
          return round.run();
        } catch (Exception e) {
          giveWay();
          throw e;
        }
      }
      var _ = Blocking.awaitDone(update, TAKE_OVER_AFTER);
      return Duration.ZERO;
    };
  }

  /**
   * Executes the round whenever it is due, with the query's interval as the shortest pause. While
   * the elected node does not keep up, every node helps, each within its own limits.
   */
  public void repeat(BackgroundLoops loops, String onFailure, BackgroundLoops.Round round) {
    PacedRound paced =
        () -> {
          round.run();
          return interval;
        };
    loops.repeat(interval, interval, onFailure, when(this::isDueOrBehind, paced));
  }

  /** Tells the elected node about new rows, so that they need not wait for the next poll. */
  public void announceRows() {
    recent()
        .flatMap(Result::reporter)
        .ifPresentOrElse(it -> it.tell(new ClusterPoller.RowsWritten(key)), this::expectRows);
  }

  String key() {
    return key;
  }

  String sql() {
    return sql;
  }

  Duration interval() {
    return interval;
  }

  boolean needsPoll() {
    return !isReported() && isWithin(interval.plus(MAX_TASK_DELAY), usedAt);
  }

  synchronized void accept(Result result) {
    // An older node's report may arrive during this node's own poll.
    if (result.reporter().isPresent() || !isReported()) {
      latest = Optional.of(result);
      if (result.value().isEmpty()) {
        emptyAt = result.askedAt();
      }
      wakeTasks();
    }
  }

  synchronized void expectRows() {
    writtenAt = nanoTime.getAsLong();
    wakeTasks();
  }

  private void wakeTasks() {
    CompletableFuture<Boolean> awaited = nextUpdate;
    nextUpdate = new CompletableFuture<>();
    awaited.complete(true);
  }

  private boolean isReported() {
    var recent = latest.filter(it -> isWithin(TAKE_OVER_AFTER, it.askedAt()));
    return recent.flatMap(Result::reporter).isPresent();
  }

  private boolean isWithin(Duration age, long since) {
    return Duration.ofNanos(nanoTime.getAsLong() - since).compareTo(age) < 0;
  }
}
