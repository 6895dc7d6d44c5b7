package io.signalbox.runtime.storage;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Serves many requests with one statement. Requests that arrive while a statement is running form
 * the next batch. A lone request runs immediately, and under load the database sees few statements
 * and commits (group commit).
 *
 * @param <Q> the request type
 * @param <A> the result type
 */
public final class StatementBatcher<Q, A> {
  private static final Duration THREAD_KEEP_ALIVE = Duration.ofSeconds(30);

  private final Connections connections;
  private final Executor threads;
  private final Limits limits;
  private final Batch<Q, A> batch;

  private volatile boolean wasLastBatchShared;

  // The fields below are guarded by the lock on the queue.
  private final Queue<Pending<Q, A>> waiting = new ArrayDeque<>();
  private int lanes;
  private boolean starting;

  /** Supplies a connection in auto-commit mode, which is closed after each batch. */
  @FunctionalInterface
  public interface Connections {
    Connection open() throws SQLException;
  }

  /** Executes a batch and returns one result per request, in order. */
  @FunctionalInterface
  public interface Batch<Q, A> {
    List<A> execute(Connection connection, List<Q> requests) throws SQLException;
  }

  /**
   * The limits of a batcher.
   *
   * @param lanes the number of concurrent statements
   * @param batch the number of requests per statement
   * @param maxQueued the number of queued requests; further ones fail with {@link
   *     RejectedExecutionException}
   */
  public record Limits(int lanes, int batch, int maxQueued) {}

  private record Pending<Q, A>(Q request, CompletableFuture<A> result) {}

  /**
   * Creates a batcher for one statement.
   *
   * @param threads threads that may block; see {@link #threads}
   */
  public StatementBatcher(
      Connections connections, Executor threads, Limits limits, Batch<Q, A> batch) {
    this.connections = connections;
    this.threads = threads;
    this.limits = limits;
    this.batch = batch;
  }

  /**
   * Creates one thread per lane, which ends when idle. They are platform threads, because waking a
   * virtual thread from a socket takes two further thread switches, and every event batch of every
   * run waits here.
   */
  public static Executor threads(String name, int lanes) {
    long keepAlive = THREAD_KEEP_ALIVE.toSeconds();
    BlockingQueue<Runnable> queue = new LinkedBlockingQueue<>(lanes);
    var factory = Thread.ofPlatform().daemon().name("signalbox-" + name + "-", 1).factory();
    var threads = new ThreadPoolExecutor(lanes, lanes, keepAlive, TimeUnit.SECONDS, queue, factory);
    threads.allowCoreThreadTimeOut(true);
    return threads;
  }

  /**
   * Starts batches through the callers' own queue, so that the callers already in that queue join
   * the batch. A busier node thus sends fewer and larger statements, and an idle node adds no
   * delay.
   */
  public static Executor viaQueueOf(Executor callers, Executor threads) {
    return work -> callers.execute(() -> threads.execute(work));
  }

  /** Submits a request. The stage fails if the statement fails. */
  public CompletionStage<A> submit(Q request) {
    CompletableFuture<A> result = new CompletableFuture<>();
    synchronized (waiting) {
      if (waiting.size() >= limits.maxQueued()) {
        return CompletableFuture.failedStage(
            new RejectedExecutionException(
                "More than " + limits.maxQueued() + " requests are waiting for the database."));
      }
      waiting.add(new Pending<>(request, result));
    }
    tryStartBatch();
    return result;
  }

  /** Only one batch is starting at a time. It takes all requests that arrive until it runs. */
  private void tryStartBatch() {
    synchronized (waiting) {
      if (starting || waiting.isEmpty() || lanes == limits.lanes()) {
        return;
      }
      starting = true;
      lanes++;
    }
    // A dispatcher takes a task from another thread only after its own. Under load, this detour
    // therefore lets the batch grow for as long as the callers have other work.
    threads.execute(wasLastBatchShared ? () -> threads.execute(this::runBatch) : this::runBatch);
  }

  private void runBatch() {
    List<Pending<Q, A>> taken = new ArrayList<>();
    synchronized (waiting) {
      while (taken.size() < limits.batch() && !waiting.isEmpty()) {
        taken.add(waiting.remove());
      }
      wasLastBatchShared = taken.size() > 1;
      starting = false;
    }
    tryStartBatch();
    try {
      answer(taken);
    } finally {
      synchronized (waiting) {
        lanes--;
      }
      tryStartBatch();
    }
  }

  private void answer(List<Pending<Q, A>> pending) {
    List<A> results;
    try (Connection connection = connections.open()) {
      results = batch.execute(connection, pending.stream().map(Pending::request).toList());
    } catch (SQLException | RuntimeException e) {
      pending.forEach(a -> a.result().completeExceptionally(e));
      return;
    }
    for (int i = 0; i < pending.size(); i++) {
      pending.get(i).result().complete(results.get(i));
    }
  }
}
