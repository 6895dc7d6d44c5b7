package io.signalbox.http.admission;

/**
 * The number of requests that may start per second. The rate is unlimited while the node keeps up.
 * Otherwise it decreases while work queues up inside the node and increases while none does
 * (additive increase, multiplicative decrease, driven by the standing delay as in CoDel, RFC 8289).
 * Requests that cannot start wait in admission queues, where waiting is cheapest and can be made
 * fair.
 *
 * <p>If tenants' demand is uneven, the rate follows the CPU load instead, up to a bound below 1, so
 * that the requests of a light tenant find a free CPU.
 *
 * @param perSecond the rate, which is infinite while all requests are admitted
 * @param calmWindows the number of consecutive windows in which no request had to wait
 */
record AdmissionRate(double perSecond, int calmWindows) {
  static final AdmissionRate UNLIMITED = new AdmissionRate(Double.POSITIVE_INFINITY, 0);

  private static final double DECREASE_FACTOR = 0.85;
  private static final double INCREASE_FACTOR = 1.04;
  private static final double INCREASE_STEP = 1;
  private static final int CALM_WINDOWS_TO_RESET = 50;

  /**
   * The measurements of one window.
   *
   * @param delayed whether work inside the node waited longer than the target for a sustained time
   * @param load the CPU load, where 1 is the allowed maximum, or 0 if the load is not considered
   * @param admittedPerSecond the number of requests admitted per second
   * @param waiting whether any request is waiting for admission
   */
  record Window(boolean delayed, double load, double admittedPerSecond, boolean waiting) {}

  boolean isUnlimited() {
    return Double.isInfinite(perSecond);
  }

  AdmissionRate adjust(Window window, double minRate) {
    double factor =
        window.delayed()
            ? DECREASE_FACTOR
            : Math.clamp(1 / window.load(), DECREASE_FACTOR, INCREASE_FACTOR);
    if (factor < 1) {
      return new AdmissionRate(
          Math.max(minRate, (isUnlimited() ? window.admittedPerSecond() : perSecond) * factor), 0);
    }
    if (isUnlimited()) {
      return this;
    }
    if (window.waiting()) {
      return new AdmissionRate(perSecond * factor + INCREASE_STEP, 0);
    }
    return calmWindows + 1 >= CALM_WINDOWS_TO_RESET
        ? UNLIMITED
        : new AdmissionRate(perSecond, calmWindows + 1);
  }
}
