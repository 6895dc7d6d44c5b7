package io.signalbox.protocol.quota;

import java.util.function.LongBinaryOperator;

/**
 * A part of everything that a budget can limit.
 *
 * @param permits the calls in flight
 * @param starts the calls that begin under a rate limit, which a failure does not refund
 */
public record QuotaCapacity(QuotaAmounts amounts, long permits, long starts) {
  public static final QuotaCapacity NONE = new QuotaCapacity(QuotaAmounts.NONE, 0, 0);

  public QuotaCapacity plus(QuotaCapacity other) {
    return combine(other, Long::sum);
  }

  /** Subtracts each quantity, down to zero. */
  public QuotaCapacity without(QuotaCapacity other) {
    return combine(other, (a, b) -> Math.max(0, a - b));
  }

  public QuotaCapacity min(QuotaCapacity other) {
    return combine(other, Math::min);
  }

  public QuotaCapacity max(QuotaCapacity other) {
    return combine(other, Math::max);
  }

  public QuotaCapacity dividedBy(int divisor) {
    return combine(this, (a, _) -> a / divisor);
  }

  /** Returns whether no quantity is smaller than the other's. */
  public boolean covers(QuotaCapacity other) {
    return other.without(this).equals(NONE);
  }

  private QuotaCapacity combine(QuotaCapacity other, LongBinaryOperator operator) {
    return new QuotaCapacity(
        new QuotaAmounts(
            operator.applyAsLong(amounts.calls(), other.amounts.calls()),
            operator.applyAsLong(amounts.tokens(), other.amounts.tokens()),
            operator.applyAsLong(amounts.costMicros(), other.amounts.costMicros()),
            operator.applyAsLong(amounts.millis(), other.amounts.millis())),
        operator.applyAsLong(permits, other.permits),
        operator.applyAsLong(starts, other.starts));
  }
}
