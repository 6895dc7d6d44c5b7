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
 * Answers many questions with one statement: what arrives while a statement is under way makes up
 * the next one. A question that comes alone is answered at once; under load the database sees few
 * statements and few commits (group commit).
 *
 * @param <Q> a question
 * @param <A> its answer
 */
public final class Gather<Q, A> {
  private static final Duration KEEP = Duration.ofSeconds(30);

  private final Connections connections;
  private final Executor threads;
  private final Bounds bounds;
  private final Batch<Q, A> batch;

  // all below under the lock of waiting
  private final Queue<Asked<Q, A>> waiting = new ArrayDeque<>();
  private int lanes;
  private boolean beginning;

  /** Where a connection comes from, in auto-commit mode; it is closed after each batch. */
  @FunctionalInterface
  public interface Connections {
    Connection open() throws SQLException;
  }

  /** Answers all questions of a batch, in their order. */
  @FunctionalInterface
  public interface Batch<Q, A> {
    List<A> answer(Connection connection, List<Q> questions) throws SQLException;
  }

  /**
   * How much at a time.
   *
   * @param lanes statements under way at once
   * @param batch questions in one statement
   * @param held questions waiting; one more fails with {@link RejectedExecutionException}
   */
  public record Bounds(int lanes, int batch, int held) {}

  private record Asked<Q, A>(Q question, CompletableFuture<A> answer) {}

  /**
   * Gathers for one statement.
   *
   * @param threads may block; see {@link #threads}
   */
  public Gather(Connections connections, Executor threads, Bounds bounds, Batch<Q, A> batch) {
    this.connections = connections;
    this.threads = threads;
    this.bounds = bounds;
    this.batch = batch;
  }

  /**
   * As many threads as there are lanes, gone when idle. Platform threads: a virtual one that waits
   * for a socket is woken by way of two others, and every turn of every run waits here.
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
   * The same threads, where many ask at once reached by way of the askers' own queue: what stands
   * in it has asked too by then. So the busier a node is, the fewer and larger its statements are,
   * and one that has time to spare waits for nothing.
   */
  public static Executor behind(Executor askers, Executor threads) {
    return work -> askers.execute(() -> threads.execute(work));
  }

  /** Fails with what the statement failed with. */
  public CompletionStage<A> ask(Q question) {
    CompletableFuture<A> answer = new CompletableFuture<>();
    synchronized (waiting) {
      if (waiting.size() >= bounds.held()) {
        return CompletableFuture.failedStage(
            new RejectedExecutionException(
                "more than " + bounds.held() + " wait for the database"));
      }
      waiting.add(new Asked<>(question, answer));
    }
    begin();
    return answer;
  }

  /** One statement at a time is about to begin: it takes all that has come until it does. */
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
