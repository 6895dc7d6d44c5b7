package io.signalbox.protocol.support.concurrent;

import com.google.common.base.Throwables;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.RefusalException;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Runs long computations on half of the processors. It uses platform threads, because a computing
 * virtual thread keeps its carrier from all requests. Computations take short turns, tenant by
 * tenant, so a short one does not wait for the end of a long one. At its deadline, a computation
 * fails at once, and its thread stops at the next {@link YieldPoint}.
 */
public final class ComputePool {
  /** The number of computations that the shared pool runs at a time. */
  public static final int SIZE = Math.max(1, Runtime.getRuntime().availableProcessors() / 2);

  /** The pool of this process. */
  public static final ComputePool SHARED = new ComputePool(SIZE, 1_024);

  /** Stands for the tenant of a computation whose caller does not know it. */
  public static final String ANY_TENANT = "";

  /** The time limit of a computation that has no setting for it. */
  public static final Duration TIMEOUT = Duration.ofSeconds(30);

  private static final long TURN_NANOS = Duration.ofMillis(2).toNanos();
  private static final long OVERRUN_MILLIS = 250;

  private final Executor threads =
      Executors.newCachedThreadPool(
          Thread.ofPlatform().daemon().name("signalbox-compute-", 0).factory());
  private final FairConcurrencyLimiter turns;

  /** Lets a few steps without a yield point, such as loading a model, go on beside the turns. */
  private final Semaphore overruns;

  /** A computation, which should pass a {@link YieldPoint} every few milliseconds. */
  @FunctionalInterface
  public interface Work<T, E extends Exception> {
    T compute() throws E;
  }

  ComputePool(int size, int maxQueuedPerTenant) {
    this.turns = new FairConcurrencyLimiter(size, maxQueuedPerTenant);
    this.overruns = new Semaphore(size);
  }

  /**
   * Starts the work. Cancelling the result stops it. The result fails with a {@link
   * TimeoutException} at the deadline, or earlier if the tenant's queue is full.
   */
  public <T> CompletableFuture<T> submit(String tenant, Duration timeout, Work<T, ?> work) {
    Computation<T> computation = new Computation<>(tenant, timeout);
    var _ = computation.requestTurn().thenRunAsync(() -> computation.run(work), threads);
    return computation.result;
  }

  /** Runs the work and waits for it. Within a computation, the work becomes a part of that one. */
  @SuppressWarnings("unchecked") // The work throws no other checked exception.
  public <T, E extends Exception> T call(String tenant, Duration timeout, Work<T, E> work)
      throws E, TimeoutException {
    if (YieldPoint.CURRENT.isBound()) {
      YieldPoint.pass();
      return work.compute();
    }
    CompletableFuture<T> result = submit(tenant, timeout, work);
    try {
      return result.get();
    } catch (InterruptedException _) {
      result.cancel(false);
      Thread.currentThread().interrupt();
      throw new CancellationException("The computation was interrupted.");
    } catch (ExecutionException _) {
      Throwable cause = result.exceptionNow();
      Throwables.throwIfUnchecked(cause);
      Throwables.throwIfInstanceOf(cause, TimeoutException.class);
      throw (E) cause;
    }
  }

  /** Like {@link #call}, but turns a timeout into a refusal that asks the caller to retry. */
  public <T, E extends Exception> T callOrRefuse(String tenant, Duration timeout, Work<T, E> work)
      throws E {
    try {
      return call(tenant, timeout, work);
    } catch (TimeoutException _) {
      throw RefusalException.busy(
              "This node could not process the content within %d s. Retry later, or use less content."
                  .formatted(timeout.toSeconds()))
          .withCode(ErrorCode.OVERLOADED);
    }
  }

  /** One computation. Only its own thread uses the mutable fields. */
  private final class Computation<T> implements YieldPoint.TurnHolder {
    private final String tenant;
    private final CompletableFuture<T> result;
    private CompletableFuture<Boolean> turnEnded = CompletableFuture.completedFuture(true);
    private long turnBeganAt;

    Computation(String tenant, Duration timeout) {
      this.tenant = tenant;
      this.result =
          new CompletableFuture<T>()
              .orTimeout(TimeUnit.NANOSECONDS.convert(timeout), TimeUnit.NANOSECONDS);
    }

    /** The stage is cancelled if the queue is full. Otherwise the caller must begin its turn. */
    CompletableFuture<Boolean> requestTurn() {
      CompletableFuture<Boolean> granted = new CompletableFuture<>();
      switch (turns.acquire(tenant, () -> granted.complete(true))) {
        case GRANTED -> granted.complete(true);
        case QUEUED -> {} // The end of another turn grants this one.
        case REJECTED -> {
          result.completeExceptionally(new TimeoutException("Too many computations are queued."));
          granted.cancel(false);
        }
      }
      return granted;
    }

    void run(Work<T, ?> work) {
      beginTurn();
      try {
        requireTurn();
        T value = ScopedValue.where(YieldPoint.CURRENT, this).call(work::compute);
        endTurn();
        result.complete(value);
      } catch (Throwable e) { // An Error also goes to the caller, which rethrows it.
        endTurn();
        result.completeExceptionally(e);
      }
    }

    private void beginTurn() {
      CompletableFuture<Boolean> ended = new CompletableFuture<>();
      var timed = ended.copy().completeOnTimeout(false, OVERRUN_MILLIS, TimeUnit.MILLISECONDS);
      var _ =
          timed.thenAccept(
              inTime -> {
                if (!inTime && overruns.tryAcquire()) {
                  turns.release().ifPresent(Runnable::run);
                  var _ = ended.thenRun(overruns::release);
                } else {
                  var _ = ended.thenRun(() -> turns.release().ifPresent(Runnable::run));
                }
              });
      turnEnded = ended;
      turnBeganAt = System.nanoTime();
    }

    @Override
    @SuppressWarnings("ThreadPriorityCheck")
    public void requireTurn() {
      if (!result.isDone()
          && (turnEnded.isDone() || System.nanoTime() - turnBeganAt > TURN_NANOS)) {
        endTurn();
        // A request's thread may be waiting for this very processor.
        Thread.yield();
        requestTurn().join();
        beginTurn();
      }
      if (result.isDone()) {
        throw new CancellationException("The result of the computation is no longer awaited.");
      }
    }

    @Override
    public void endTurn() {
      turnEnded.complete(true);
    }
  }
}
