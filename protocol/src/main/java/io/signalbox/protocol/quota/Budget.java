package io.signalbox.protocol.quota;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Limits the consumption of the calls in one scope of a tenant. Every limit that is set applies.
 *
 * @param scope the values by dimension that a call must all match; {@link #EACH} gives each value
 *     its own budget, and an empty map matches every call of the tenant
 * @param calls the tool calls, other external calls and model calls per period
 * @param tokens the input and output tokens per period
 * @param costMicros the cost per period, in millionths of a dollar
 * @param time the total call duration per period
 * @param period the interval after which counting restarts; if absent, it never does
 * @param rate the rate limit
 * @param concurrency the maximum number of calls in flight
 */
public record Budget(
    String name,
    Map<String, String> scope,
    Optional<Long> calls,
    Optional<Long> tokens,
    Optional<Long> costMicros,
    Optional<Duration> time,
    Optional<Duration> period,
    Optional<Rate> rate,
    Optional<Integer> concurrency,
    OnLimit onLimit) {
  public static final String EACH = "*";
  public static final String NAMESPACE = "namespace";
  public static final String KEY = "key";
  public static final String AGENT = "agent";
  public static final String TOOL = "tool";
  public static final String MODEL = "model";
  public static final String RUN = "run";

  /** The levels of the budget tree below the tenant, from the top. */
  public static final List<String> DIMENSIONS = List.of(NAMESPACE, KEY, AGENT, TOOL, MODEL, RUN);

  public Budget {
    scope = Map.copyOf(scope);
  }

  /**
   * A rate limit that spreads calls evenly over an interval.
   *
   * @param burst the number of calls allowed at once
   */
  public record Rate(int calls, Duration per, int burst) {
    /** Returns the interval between two calls, in nanoseconds. */
    public long intervalNanos() {
      return Math.max(1, per.toNanos() / calls);
    }
  }

  /** Returns whether a call with this path counts against the budget. */
  public boolean covers(Map<String, String> path) {
    return scope.entrySet().stream()
        .allMatch(
            it -> {
              String value = path.get(it.getKey());
              return value != null && (it.getValue().equals(EACH) || it.getValue().equals(value));
            });
  }
}
