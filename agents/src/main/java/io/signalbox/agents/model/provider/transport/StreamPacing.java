package io.signalbox.agents.model.provider.transport;

import io.signalbox.protocol.support.concurrent.Blocking;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.apache.pekko.Done;

/**
 * Makes the streams of a busy node wait between their reads. Waking up and writing to the client
 * cost far more than a token does, so such a node passes on several tokens at once. Thread-safe.
 *
 * <p>One thread wakes the streams in small groups. With a timer for each stream, an overloaded node
 * would serve only streams, because Java's scheduler stays with a queue for as long as it has
 * tasks. Now the streams fall behind instead, which makes their reads larger and cheaper, and new
 * calls get their first token.
 */
public final class StreamPacing {
  /** This lets a node's streams wake up about 5 000 times a second in total. */
  private static final Duration DELAY_PER_CALL = Duration.ofNanos(200_000);

  /** With fewer calls, the delay would be too short to collect several tokens. */
  private static final int MIN_CALLS = 100;

  private static final Duration GROUP_INTERVAL = Duration.ofMillis(2);
  private static final int MIN_GROUP_SIZE = 24;

  /** Groups grow with the number of streams, so that this many groups serve them all. */
  private static final int MAX_GROUPS = 24;

  private record Waiter(long dueNanos, CompletableFuture<Done> resumed) {}

  private final Duration maxDelay;
  private final Queue<Waiter> waiters = new ArrayDeque<>();
  private boolean isRunning;

  /**
   * Creates the pacing of one node.
   *
   * @param maxDelay the longest planned wait; zero turns pacing off
   */
  public StreamPacing(Duration maxDelay) {
    this.maxDelay = maxDelay;
  }

  /** Returns the wait for a node with this many calls in flight. */
  Duration delay(int calls) {
    Duration delay = calls < MIN_CALLS ? Duration.ZERO : DELAY_PER_CALL.multipliedBy(calls);
    return delay.compareTo(maxDelay) < 0 ? delay : maxDelay;
  }

  /**
   * Waits for at least the delay.
   *
   * @throws CancellationException if the thread is interrupted
   */
  void pause(Duration delay) {
    CompletableFuture<Done> resumed = new CompletableFuture<>();
    synchronized (this) {
      waiters.add(new Waiter(System.nanoTime() + delay.toNanos(), resumed));
      if (!isRunning) {
        Thread.ofVirtual().name("model-pacing").start(this::resumeWaiters);
        isRunning = true;
      }
    }
    try {
      // A timeout would cost the timer that this class exists to avoid.
      resumed.get();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new CancellationException("The model call was cancelled.");
    } catch (ExecutionException e) {
      throw new IllegalStateException(e); // The future is never completed exceptionally.
    }
  }

  @SuppressWarnings("ThreadPriorityCheck") // The order affects only latency, not correctness.
  private void resumeWaiters() {
    while (keepsRunning()) {
      Blocking.pause(GROUP_INTERVAL);
      List<CompletableFuture<Done>> group = takeDue();
      group.forEach(it -> it.complete(Done.getInstance()));
      // This thread continues behind the group, so the interval begins when the group has run.
      Thread.yield();
    }
  }

  private synchronized boolean keepsRunning() {
    isRunning = !waiters.isEmpty();
    return isRunning;
  }

  private synchronized List<CompletableFuture<Done>> takeDue() {
    long now = System.nanoTime();
    int size = Math.max(MIN_GROUP_SIZE, waiters.size() / MAX_GROUPS);
    List<CompletableFuture<Done>> group = new ArrayList<>();
    while (group.size() < size && !waiters.isEmpty() && now - waiters.element().dueNanos() >= 0) {
      group.add(waiters.remove().resumed());
    }
    return group;
  }
}
