package io.signalbox.evaluation;

import java.util.Optional;

/** A share of successes with its 95% Wilson score interval. */
record PassRate(double rate, double low, double high) {
  private static final double Z = 1.959964;

  /** Returns nothing if there were no trials. */
  static Optional<PassRate> of(int passed, int trials) {
    if (trials == 0) {
      return Optional.empty();
    }
    double rate = (double) passed / trials;
    double weight = Z * Z / trials;
    double centre = (rate + weight / 2) / (1 + weight);
    double margin =
        Z * Math.sqrt(rate * (1 - rate) / trials + weight / (4.0 * trials)) / (1 + weight);
    return Optional.of(new PassRate(round(rate), round(centre - margin), round(centre + margin)));
  }

  private static double round(double share) {
    return Math.round(share * 1e4) / 1e4;
  }
}
