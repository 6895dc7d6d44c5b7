package io.signalbox.bench.traffic;

import io.signalbox.bench.kit.BenchHttpConnection;
import java.io.IOException;
import java.net.URI;
import java.util.Locale;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Checks a node's readiness twice a second on a new connection, as an orchestrator would. */
public final class HealthProbe implements AutoCloseable {
  private final CallTally tally = new CallTally();

  /** A slow check delays no later one, because each has a thread of its own. */
  private final ScheduledExecutorService threads =
      Executors.newScheduledThreadPool(200, Thread.ofVirtual().factory());

  public HealthProbe(URI node) {
    var _ =
        threads.scheduleAtFixedRate(
            () -> threads.execute(() -> check(node)), 0, 500, TimeUnit.MILLISECONDS);
  }

  private void check(URI node) {
    long begin = System.nanoTime();
    try (var connection = BenchHttpConnection.open(node, "")) {
      int status = connection.get("/health/ready").status();
      if (status == 200) {
        tally.addAnswer(System.nanoTime() - begin);
      } else {
        tally.addFailure("status " + status);
      }
    } catch (IOException e) {
      tally.addFailure(String.valueOf(e.getMessage()));
    }
  }

  /** Waits for the checks in progress, and describes all of them. */
  public String finish() {
    close();
    CallTally.Totals checks = tally.totals();
    return String.format(
        Locale.ROOT,
        "%d health checks passed and %d failed, with a p50 of %.0f ms and a p99 of %.0f ms.",
        checks.answered(),
        checks.failed(),
        checks.p50Ms(),
        checks.p99Ms());
  }

  @Override
  public void close() {
    threads.close();
  }
}
