package io.signalbox.protocol.thread;

import java.util.Optional;

/** Estimates the cost of a lost model call for which no budget has recorded an estimate. */
@FunctionalInterface
public interface LostCallPricer {
  /** The output that is assumed of a call whose request allows more. */
  long LIKELY_OUTPUT_TOKENS = 1000;

  /**
   * Returns what these tokens cost at the call's model, or at the first model of its route. It is
   * empty if that model has no price. It may block, and throws a {@code RefusalException} if the
   * tenant's prices are unavailable.
   */
  Optional<Long> findCostMicros(ModelCallRecord call, long inputTokens, long outputTokens);
}
