package io.signalbox.runtime.storage;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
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
public final class Gather<Q, A> {
  private static final Duration KEEP = Duration.ofSeconds(30);

  private final Connections connections;
  private final Executor threads;
  private final Bounds bounds;
  private final Batch<Q, A> batch;

  // The fields below are guarded by the lock on the queue.
  private final Queue<Asked<Q, A>> waiting = new ArrayDeque<>();
  private int lanes;
  private boolean beginning;

  /** Supplies a connection in auto-commit mode, which is closed after each batch. */
  @FunctionalInterface
  public interface Connections {
    Connection open() throws SQLException;
  }

  /** Executes a batch and returns one result per request, in order. */
  @FunctionalInterface
  public interface Batch<Q, A> {
    List<A> answer(Connection connection, List<Q> questions) throws SQLException;
  }

  /**
   * The limits of a batcher.
   *
   * @param lanes the number of concurrent statements
   * @param batch the number of requests per statement
   * @param held the number of queued requests; further ones fail with {@link
   *     RejectedExecutionException}
   */
  public record Bounds(int lanes, int batch, int held) {}

  private record Asked<Q, A>(Q question, CompletableFuture<A> answer) {}

  /**
   * Creates a batcher for one statement.
   *
   * @param threads threads that may block; see {@link #threads}
   */
  public Gather(Connections connections, Executor threads, Bounds bounds, Batch<Q, A> batch) {
    this.connections = connections;
    this.threads = threads;
    this.bounds = bounds;
    this.batch = batch;
  }

  /**
   * Creates one thread per lane, which ends when idle. They are platform threads, because waking a
   * virtual thread from a socket takes two further thread switches, and every event batch of every
   * run waits here.
   */
  public static Executor threads(String name, int lanes) {
    ThreadPoolExecutor threads =
        new ThreadPoolExecutor(
            lanes,
            lanes,
            KEEP.toSeconds(),
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(lanes),
            Thread.ofPlatform().daemon().name("signalbox-" + name + "-", 1).factory());
    threads.allowCoreThreadTimeOut(true);
    return threads;
  }

  /**
   * Starts batches through the callers' own queue, so that the callers already in that queue join
   * the batch. A busier node thus sends fewer and larger statements, and an idle node adds no
   * delay.
   */
  public static Executor behind(Executor askers, Executor threads) {
    return work -> askers.execute(() -> threads.execute(work));
  }

  /** Submits a request. The stage fails if the statement fails. */
  public CompletionStage<A> ask(Q question) {
    CompletableFuture<A> answer = new CompletableFuture<>();
    synchronized (waiting) {
      if (waiting.size() >= bounds.held()) {
        return CompletableFuture.failedStage(
            new RejectedExecutionException(
                "More than " + bounds.held() + " requests are waiting for the database."));
      }
      waiting.add(new Asked<>(question, answer));
    }
    begin();
    return answer;
  }

  /** Only one batch is starting at a time. It takes all requests that arrive until it runs. */
  private void begin() {
    synchronized (waiting) {
      if (beginning || waiting.isEmpty() || lanes == bounds.lanes()) {
        return;
      }
      beginning = true;
      lanes++;
    }
    threads.execute(this::work);
  }

  private void work() {
    List<Asked<Q, A>> taken = new ArrayList<>();
    synchronized (waiting) {
      while (taken.size() < bounds.batch() && !waiting.isEmpty()) {
        taken.add(waiting.remove());
      }
      beginning = false;
    }
    begin();
    try {
      answer(taken);
    } finally {
      synchronized (waiting) {
        lanes--;
      }
      begin();
    }
  }

  private void answer(List<Asked<Q, A>> asked) {
    List<A> answers;
    try (Connection connection = connections.open()) {
      answers = batch.answer(connection, asked.stream().map(Asked::question).toList());
    } catch (SQLException | RuntimeException e) {
      asked.forEach(a -> a.answer().completeExceptionally(e));
      return;
    }
    for (int i = 0; i < asked.size(); i++) {
      asked.get(i).answer().complete(answers.get(i));
    }
  }
}
