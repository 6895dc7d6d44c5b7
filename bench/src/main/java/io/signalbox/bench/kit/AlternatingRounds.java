package io.signalbox.bench.kit;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToDoubleFunction;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;

/**
 * The results of systems that took turns in short rounds. A machine's speed changes from minute to
 * minute, so two systems are compared only within a round, and each round has another order.
 *
 * @param bySystem the results of each system, one for each round
 */
public record AlternatingRounds<R>(Map<String, List<R>> bySystem) {
  /** Measures one system once. Rounds are counted from 1. */
  public interface Trial<R> {
    R measure(String system, int round) throws IOException, InterruptedException;
  }

  /** The median of a figure over the rounds, and its range. */
  public record MedianRange(double median, double min, double max) {
    static MedianRange of(DoubleStream values) {
      double[] sorted = values.sorted().toArray();
      double median = (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
      return new MedianRange(median, sorted[0], sorted[sorted.length - 1]);
    }

    public String describe() {
      return String.format(Locale.ROOT, "%.2f (%.2f to %.2f)", median, min, max);
    }
  }

  /** Measures every system in every round. Each round begins with the next system. */
  public static <R> AlternatingRounds<R> run(List<String> systems, int rounds, Trial<R> trial)
      throws IOException, InterruptedException {
    Map<String, List<R>> results = new LinkedHashMap<>();
    systems.forEach(it -> results.put(it, new ArrayList<>()));
    AlternatingRounds<R> all = new AlternatingRounds<>(results);
    for (int round = 0; round < rounds; round++) {
      for (int turn = 0; turn < systems.size(); turn++) {
        String system = systems.get((round + turn) % systems.size());
        all.of(system).add(trial.measure(system, round + 1));
      }
    }
    return all;
  }

  /** Returns the results of a system, which are empty if it was not measured. */
  public List<R> of(String system) {
    return bySystem.getOrDefault(system, List.of());
  }

  /** Returns the median of a figure of a system that was measured. */
  public double median(String system, ToDoubleFunction<R> figure) {
    return MedianRange.of(of(system).stream().mapToDouble(figure)).median();
  }

  /** Subtracts another system's figure from a system's in each round. Both were measured. */
  public MedianRange difference(String system, String other, ToDoubleFunction<R> figure) {
    return MedianRange.of(
        IntStream.range(0, of(system).size())
            .mapToDouble(
                i ->
                    figure.applyAsDouble(of(system).get(i))
                        - figure.applyAsDouble(of(other).get(i))));
  }

  /**
   * Divides a system's figure by another's in each round. The result is empty if one of them was
   * not measured, or if a divisor is not positive.
   */
  public Optional<MedianRange> ratio(String system, String other, ToDoubleFunction<R> figure) {
    double[] own = of(system).stream().mapToDouble(figure).toArray();
    double[] divisors = of(other).stream().mapToDouble(figure).toArray();
    if (own.length == 0 || DoubleStream.of(divisors).min().orElse(0) <= 0) {
      return Optional.empty();
    }
    return Optional.of(
        MedianRange.of(IntStream.range(0, own.length).mapToDouble(i -> own[i] / divisors[i])));
  }
}
