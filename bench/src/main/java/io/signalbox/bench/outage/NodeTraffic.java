package io.signalbox.bench.outage;

import io.signalbox.bench.kit.BenchCluster;
import io.signalbox.bench.traffic.CallTally;
import io.signalbox.bench.traffic.ChatHistory;
import io.signalbox.bench.traffic.ChatTrafficClient;
import io.signalbox.bench.traffic.ProseGenerator;
import io.signalbox.bench.traffic.TokenPace;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** Sends model calls to one node at a fixed rate and never retries. Every second call streams. */
final class NodeTraffic implements AutoCloseable {
  static final TokenPace PACE = new TokenPace(Duration.ofMillis(100), 10, Duration.ofMillis(50));
  private static final int REQUEST_BYTES = 1_000;

  private final CallTally tally = new CallTally();
  private final AtomicLong longestStallNanos = new AtomicLong();
  private final ProseGenerator prose = new ProseGenerator(System.nanoTime());
  private final ScheduledExecutorService ticker = Executors.newSingleThreadScheduledExecutor();
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final ChatTrafficClient client;
  private long started;

  NodeTraffic(BenchCluster.Node node, String headers, int rate) {
    client =
        new ChatTrafficClient(
            new ChatTrafficClient.Target(node.startServer().address(), headers), tally);
    var _ = ticker.scheduleAtFixedRate(this::startCall, 0, 1_000_000 / rate, TimeUnit.MICROSECONDS);
  }

  private void startCall() {
    ChatHistory history = ChatHistory.generate(prose, REQUEST_BYTES);
    boolean streams = started++ % 2 == 1;
    long due = System.nanoTime();
    threads.execute(
        () -> {
          var _ = streams ? client.stream(history, PACE, due) : client.call(history, due);
          long stall = System.nanoTime() - due - (streams ? PACE.total().toNanos() : 0);
          longestStallNanos.accumulateAndGet(stall, Math::max);
        });
  }

  /** Starts no further call, as a load balancer does when it has noticed a failure. */
  void stop() {
    ticker.close();
  }

  CallTally.Totals totals() {
    return tally.totals();
  }

  /** Returns the most time that a call took beyond that of the model. */
  Duration longestStall() {
    return Duration.ofNanos(longestStallNanos.get());
  }

  /** Waits for the open calls. */
  @Override
  public void close() throws IOException {
    stop();
    threads.close();
    client.close();
  }
}
