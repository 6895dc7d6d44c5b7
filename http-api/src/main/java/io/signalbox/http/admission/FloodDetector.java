package io.signalbox.http.admission;

/**
 * Decides when model calls arrive so much faster than they are served that waiting is of no use. A
 * waiting call holds its connection, so its client opens more, which adds to the load. This class
 * is not thread-safe.
 */
final class FloodDetector {
  private static final double DECAY_FACTOR = 0.8;

  private final double minCalls;
  private final long timeoutNanos;

  /** The recent model calls less the other recent requests. */
  private double modelCallLead;

  private long waitingSinceNanos;
  private long refusingUntilNanos;

  FloodDetector(AdmissionSettings settings, long nowNanos) {
    this.minCalls = settings.minRate();
    this.timeoutNanos = settings.modelQueueTimeout().toNanos();
    this.waitingSinceNanos = nowNanos;
    this.refusingUntilNanos = nowNanos;
  }

  void recordRequest(boolean isModelCall) {
    modelCallLead += isModelCall ? 1 : -1;
  }

  void recordEmptyQueues(long nowNanos) {
    waitingSinceNanos = nowNanos;
  }

  void decay() {
    modelCallLead *= DECAY_FACTOR;
  }

  boolean servesMostlyModelCalls() {
    return modelCallLead >= 1;
  }

  /** A flood lasts while it causes refusals, even if the queues clear for a moment. */
  boolean isRefusing(long nowNanos) {
    return refusingUntilNanos - nowNanos > 0;
  }

  /** Decides whether to refuse a call whose team already has a long queue. */
  boolean refuses(long nowNanos, boolean hasBacklog) {
    boolean isFlood =
        modelCallLead > minCalls
            && (hasBacklog || isRefusing(nowNanos) || nowNanos - waitingSinceNanos > timeoutNanos);
    if (isFlood) {
      refusingUntilNanos = nowNanos + timeoutNanos;
    }
    return isFlood;
  }
}
