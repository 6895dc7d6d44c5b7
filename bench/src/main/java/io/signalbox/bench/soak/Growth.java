package io.signalbox.bench.soak;

import java.util.Arrays;
import java.util.List;
import java.util.function.ToDoubleFunction;

/**
 * The median use of one resource in the first and the last third of a soak test. The resource grows
 * if the last exceeds the first by more than a tolerance, which allows for caches that fill and
 * pools that vary.
 */
record Growth(String what, double first, double last, double tolerance) {
  static Growth of(
      String what, List<Vitals> seen, ToDoubleFunction<Vitals> measure, double tolerance) {
    int third = Math.max(1, seen.size() / 3);
    return new Growth(
        what,
        median(seen.subList(0, third), measure),
        median(seen.subList(seen.size() - third, seen.size()), measure),
        tolerance);
  }

  boolean grows() {
    return last > first + tolerance;
  }

  private static double median(List<Vitals> seen, ToDoubleFunction<Vitals> measure) {
    double[] sorted = seen.stream().mapToDouble(measure).toArray();
    Arrays.sort(sorted);
    return sorted[sorted.length / 2];
  }
}
