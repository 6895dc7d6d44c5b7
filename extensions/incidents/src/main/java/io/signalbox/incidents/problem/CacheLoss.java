package io.signalbox.incidents.problem;

import java.util.Optional;

/**
 * The loss of hits in the provider's prompt cache that explains why calls cost more.
 *
 * @param usualPercent the share of input tokens that came from the cache before the problem
 * @param currentPercent that share in the affected calls
 */
record CacheLoss(long usualPercent, long currentPercent) {
  /** The tokens of an average call. The input includes the cached tokens. */
  record Tokens(double input, double cached, double output) {
    private double atFullPrice() {
      return input - cached + output;
    }

    private long cachedPercent() {
      return Math.round(100 * cached / input);
    }
  }

  /**
   * Returns the loss if half of the hits are gone, and they are at least half of the additional
   * tokens at the full price. A share that falls only because prompts grow is no loss.
   */
  static Optional<CacheLoss> between(Tokens usual, Tokens current) {
    double lost = Math.min(usual.cached(), current.input()) - current.cached();
    double added = current.atFullPrice() - usual.atFullPrice();
    return added > 0 && lost >= added / 2 && lost >= usual.cached() / 2
        ? Optional.of(new CacheLoss(usual.cachedPercent(), current.cachedPercent()))
        : Optional.empty();
  }
}
