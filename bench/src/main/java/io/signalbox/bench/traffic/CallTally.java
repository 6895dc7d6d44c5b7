package io.signalbox.bench.traffic;

import io.signalbox.bench.kit.LatencyRecorder;
import java.util.Map;
import java.util.TreeMap;

/** Collects the latencies and failures of the calls of one workload. It is thread-safe. */
public final class CallTally {
  private static final int MAX_REASONS = 5;

  private final LatencyRecorder latencies = new LatencyRecorder();
  private final Map<String, Integer> failures = new TreeMap<>();
  private int open;
  private int peakOpen;
  private int refused;

  /**
   * The outcome of a workload. Latency is the time to the first token or to the whole answer.
   *
   * @param failures the number of calls for each reason
   * @param peakOpen the most streams that had delivered a token and had not yet ended
   * @param refused the failures that were answered with {@code Retry-After}
   */
  public record Totals(
      int answered,
      Map<String, Integer> failures,
      double p50Ms,
      double p99Ms,
      double maxMs,
      int peakOpen,
      int refused) {
    public int failed() {
      return failures.values().stream().mapToInt(Integer::intValue).sum();
    }
  }

  synchronized void addAnswer(long latencyNanos) {
    latencies.add(latencyNanos);
  }

  synchronized void addFailure(String reason) {
    boolean listed = failures.containsKey(reason) || failures.size() < MAX_REASONS;
    failures.merge(listed ? reason : "other reasons", 1, Integer::sum);
  }

  synchronized void addRefusal() {
    refused++;
  }

  synchronized void addOpenStreams(int change) {
    open += change;
    peakOpen = Math.max(peakOpen, open);
  }

  public synchronized Totals totals() {
    return new Totals(
        latencies.count(),
        new TreeMap<>(failures),
        latencies.quantileMillis(0.5),
        latencies.quantileMillis(0.99),
        latencies.quantileMillis(1),
        peakOpen,
        refused);
  }
}
