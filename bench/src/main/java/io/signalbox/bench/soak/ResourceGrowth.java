package io.signalbox.bench.soak;

import java.util.Arrays;
import java.util.List;
import java.util.function.ToDoubleFunction;

/**
 * The median use of one resource in the first and the last third of a soak test. The resource grows
 * if the last exceeds the first by more than a tolerance, which allows for caches that fill and
 * pools that vary.
 */
record ResourceGrowth(String resource, double first, double last, double tolerance) {
  static ResourceGrowth of(
      String resource,
      List<ResourceUsage> samples,
      ToDoubleFunction<ResourceUsage> measure,
      double tolerance) {
    int third = Math.max(1, samples.size() / 3);
    return new ResourceGrowth(
        resource,
        median(samples.subList(0, third), measure),
        median(samples.subList(samples.size() - third, samples.size()), measure),
        tolerance);
  }

  boolean grows() {
    return last > first + tolerance;
  }

  private static double median(
      List<ResourceUsage> samples, ToDoubleFunction<ResourceUsage> measure) {
    double[] sorted = samples.stream().mapToDouble(measure).toArray();
    Arrays.sort(sorted);
    return sorted[sorted.length / 2];
  }
}
