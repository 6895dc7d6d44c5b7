package io.signalbox.bench.kit;

import java.util.Arrays;

/** Records latencies in nanoseconds. It is not thread-safe. */
public final class LatencyRecorder {
  private long[] samples = new long[1024];
  private int count;

  public void add(long nanos) {
    if (count == samples.length) {
      samples = Arrays.copyOf(samples, count * 2);
    }
    samples[count++] = nanos;
  }

  public void addAll(LatencyRecorder other) {
    for (int i = 0; i < other.count; i++) {
      add(other.samples[i]);
    }
  }

  public int count() {
    return count;
  }

  /** Returns the nearest-rank quantile in milliseconds, or 0 if there are no samples. */
  public double quantileMillis(double quantile) {
    if (count == 0) {
      return 0;
    }
    long[] sorted = Arrays.copyOf(samples, count);
    Arrays.sort(sorted);
    int rank = (int) Math.ceil(quantile * count) - 1;
    return sorted[Math.clamp(rank, 0, count - 1)] / 1e6;
  }
}
