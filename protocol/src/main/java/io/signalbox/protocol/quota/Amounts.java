package io.signalbox.protocol.quota;

/**
 * The quantities that budgets count: calls, model tokens, cost in millionths of a dollar, and call
 * duration in milliseconds.
 */
public record Amounts(long calls, long tokens, long costMicros, long millis) {
  public static final Amounts NONE = new Amounts(0, 0, 0, 0);

  public Amounts plus(Amounts other) {
    return new Amounts(
        calls + other.calls,
        tokens + other.tokens,
        costMicros + other.costMicros,
        millis + other.millis);
  }

  public Amounts minus(Amounts other) {
    return new Amounts(
        calls - other.calls,
        tokens - other.tokens,
        costMicros - other.costMicros,
        millis - other.millis);
  }
}
