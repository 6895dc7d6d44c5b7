package io.signalbox.bench.fairness;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;

/**
 * The ratio between a latency quantile with and without the flood. Its 95% confidence interval is
 * bootstrapped over whole windows, because the calls of one window are correlated.
 */
record LatencyRatio(double baselineMs, double floodedMs, double ratio, double from, double to) {
  private static final int SAMPLES = 2000;

  /** Times taken, in nanoseconds, of windows without and with the flood. */
  static LatencyRatio at(
      double quantile, List<List<Long>> baseline, List<List<Long>> flooded, long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    double[] ratios = new double[SAMPLES];
    for (int i = 0; i < SAMPLES; i++) {
      ratios[i] =
          millis(quantile, draw(flooded, random)) / millis(quantile, draw(baseline, random));
    }
    Arrays.sort(ratios);
    double without = millis(quantile, baseline);
    double with = millis(quantile, flooded);
    return new LatencyRatio(
        without,
        with,
        with / without,
        ratios[(int) (SAMPLES * 0.025)],
        ratios[(int) (SAMPLES * 0.975)]);
  }

  private static List<List<Long>> draw(List<List<Long>> windows, SplittableRandom random) {
    List<List<Long>> drawn = new ArrayList<>(windows.size());
    for (int i = 0; i < windows.size(); i++) {
      drawn.add(windows.get(random.nextInt(windows.size())));
    }
    return drawn;
  }

  private static double millis(double quantile, List<List<Long>> windows) {
    long[] sorted =
        windows.stream().flatMap(List::stream).mapToLong(Long::longValue).sorted().toArray();
    int rank = (int) Math.ceil(quantile * sorted.length) - 1;
    return sorted[Math.clamp(rank, 0, sorted.length - 1)] / 1e6;
  }
}
