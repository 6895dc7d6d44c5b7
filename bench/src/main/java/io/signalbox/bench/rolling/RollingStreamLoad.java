package io.signalbox.bench.rolling;

import io.signalbox.bench.kit.BenchCluster;
import io.signalbox.bench.kit.ProgressLog;
import io.signalbox.bench.traffic.CallTally;
import io.signalbox.bench.traffic.ChatHistory;
import io.signalbox.bench.traffic.ChatTrafficClient;
import io.signalbox.bench.traffic.ProseGenerator;
import io.signalbox.bench.traffic.TokenPace;
import io.signalbox.boot.postgres.RetryPause;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/**
 * Keeps model streams open on a cluster. Every second caller makes its calls in jobs, which usually
 * run on another node than the one that it is connected to. A call that is refused before its first
 * token is sent to the next node, as a load balancer would do. A stream that has begun is never
 * retried, so it is broken unless all of it arrives.
 */
final class RollingStreamLoad implements AutoCloseable {
  private static final int HISTORY_BYTES = 10_000;
  private static final Duration RETRY_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration RETRY_PAUSE = Duration.ofMillis(200);
  private static final int MAX_LOGGED_FAILURES = 10;

  /** What became of a request. */
  enum StreamOutcome {
    COMPLETED,
    BROKEN,
    /** No node began the stream. */
    UNANSWERED,
    /** A node did not begin the stream, and the call was sent again. */
    RETRIED
  }

  private record OutcomeKey(boolean inJob, StreamOutcome outcome) {}

  private final BenchCluster cluster;
  private final String headers;
  private final TokenPace pace;
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final Map<OutcomeKey, Integer> outcomes = new ConcurrentHashMap<>();
  private final Map<CallTally, BenchCluster.Node> attempts = new ConcurrentHashMap<>();
  private final AtomicInteger loggedFailures = new AtomicInteger();
  private volatile boolean stopped;

  /** Starts the callers, spread evenly over the time {@code ramp}. */
  RollingStreamLoad(
      BenchCluster cluster, String headers, TokenPace pace, int callers, Duration ramp) {
    this.cluster = cluster;
    this.headers = headers;
    this.pace = pace;
    for (int i = 0; i < callers; i++) {
      int caller = i;
      threads.execute(
          () -> {
            try {
              RetryPause.of(ramp.multipliedBy(caller).dividedBy(callers));
              loop(caller);
            } catch (InterruptedIOException _) {
              // Only close interrupts a caller, and the caller has counted its stream by then.
            }
          });
    }
  }

  private void loop(int caller) throws InterruptedIOException {
    ProseGenerator prose = new ProseGenerator(caller);
    boolean inJob = caller % 2 == 1;
    for (int turn = 0; !stopped; turn++) {
      String path = inJob ? "/jobs/stream-" + caller + "-" + turn : "";
      ChatHistory history = ChatHistory.generate(prose, HISTORY_BYTES);
      long deadline = System.nanoTime() + RETRY_TIMEOUT.toNanos();
      StreamOutcome outcome = StreamOutcome.RETRIED;
      for (int attempt = 0; outcome == StreamOutcome.RETRIED; attempt++) {
        List<BenchCluster.Node> nodes = cluster.running();
        outcome =
            send(nodes.get((caller + turn + attempt) % nodes.size()), path, history, deadline);
        outcomes.merge(new OutcomeKey(inJob, outcome), 1, Integer::sum);
        if (outcome != StreamOutcome.COMPLETED) {
          RetryPause.of(RETRY_PAUSE);
        }
      }
    }
  }

  private StreamOutcome send(
      BenchCluster.Node node, String path, ChatHistory history, long deadline) {
    URI address = URI.create(node.startServer().address() + path);
    CallTally tally = new CallTally();
    attempts.put(tally, node);
    try (ChatTrafficClient client =
        new ChatTrafficClient(new ChatTrafficClient.Target(address, headers), tally)) {
      if (client.stream(history, pace, System.nanoTime())) {
        return StreamOutcome.COMPLETED;
      }
    } catch (IOException e) {
      ProgressLog.print("A connection to " + address + " could not be closed: " + e);
    } finally {
      attempts.remove(tally);
    }
    boolean begun = tally.totals().peakOpen() > 0;
    if (!begun && System.nanoTime() < deadline && !Thread.currentThread().isInterrupted()) {
      return StreamOutcome.RETRIED;
    }
    if (loggedFailures.incrementAndGet() <= MAX_LOGGED_FAILURES) {
      ProgressLog.print(
          "A stream from node %d%s failed: %s"
              .formatted(node.index(), path, tally.totals().failures().keySet()));
    }
    return begun ? StreamOutcome.BROKEN : StreamOutcome.UNANSWERED;
  }

  /** Returns the number of streams that the node is delivering now. */
  long openStreams(BenchCluster.Node node) {
    return attempts.entrySet().stream()
        .filter(it -> it.getValue().equals(node) && it.getKey().totals().peakOpen() > 0)
        .count();
  }

  /** Returns whether there were streams in jobs and outside them, and all of them arrived. */
  boolean allCompleted() {
    return Stream.of(false, true)
        .allMatch(
            inJob ->
                count(inJob, StreamOutcome.COMPLETED) > 0
                    && count(inJob, StreamOutcome.BROKEN) == 0
                    && count(inJob, StreamOutcome.UNANSWERED) == 0);
  }

  int count(boolean inJob, StreamOutcome outcome) {
    return outcomes.getOrDefault(new OutcomeKey(inJob, outcome), 0);
  }

  /** Starts no further stream and waits for the open ones, which break if they take too long. */
  @Override
  public void close() {
    stopped = true;
    threads.shutdown();
    try {
      threads.awaitTermination(pace.total().plus(RETRY_TIMEOUT).toSeconds(), TimeUnit.SECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
    threads.shutdownNow();
    threads.close();
  }
}
