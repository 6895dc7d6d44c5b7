package io.signalbox.protocol.quota;

/**
 * The quantities that budgets count: calls, model tokens, cost in millionths of a dollar, and call
 * duration in milliseconds.
 */
public record QuotaAmounts(long calls, long tokens, long costMicros, long millis) {
  public static final QuotaAmounts NONE = new QuotaAmounts(0, 0, 0, 0);

  public QuotaAmounts plus(QuotaAmounts other) {
    return new QuotaAmounts(
        calls + other.calls,
        tokens + other.tokens,
        costMicros + other.costMicros,
        millis + other.millis);
  }

  public QuotaAmounts minus(QuotaAmounts other) {
    return new QuotaAmounts(
        calls - other.calls,
        tokens - other.tokens,
        costMicros - other.costMicros,
        millis - other.millis);
  }

  /** Returns a copy without negative amounts, which a refund after a correction could cause. */
  public QuotaAmounts atLeastZero() {
    return new QuotaAmounts(
        Math.max(0, calls), Math.max(0, tokens), Math.max(0, costMicros), Math.max(0, millis));
  }
}
