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
 * @param calm the number of consecutive windows in which no request had to wait
 */
record Rate(double perSecond, int calm) {
  static final Rate OPEN = new Rate(Double.POSITIVE_INFINITY, 0);

  private static final double CUT = 0.85;
  private static final double GROWTH = 1.04;
  private static final double STEP = 1;
  private static final int CALM = 50;

  /**
   * The measurements of one window.
   *
   * @param late whether work inside the node waited longer than the target for a sustained time
   * @param load the CPU load, where 1 is the allowed maximum, or 0 if the load is not considered
   * @param begun the number of requests admitted per second
   * @param waiting whether any request is waiting for admission
   */
  record Window(boolean late, double load, double begun, boolean waiting) {}

  boolean isOpen() {
    return Double.isInfinite(perSecond);
  }

  Rate after(Window window, double least) {
    double change = window.late() ? CUT : Math.clamp(1 / window.load(), CUT, GROWTH);
    if (change < 1) {
      return new Rate(Math.max(least, (isOpen() ? window.begun() : perSecond) * change), 0);
    }
    if (isOpen()) {
      return this;
    }
    if (window.waiting()) {
      return new Rate(perSecond * change + STEP, 0);
    }
    return calm + 1 >= CALM ? OPEN : new Rate(perSecond, calm + 1);
  }
}
