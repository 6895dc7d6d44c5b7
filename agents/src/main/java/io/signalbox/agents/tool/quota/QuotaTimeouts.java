package io.signalbox.agents.tool.quota;

import com.typesafe.config.Config;
import java.time.Duration;

/**
 * The timeouts of requests to the quota entity.
 *
 * @param ask the timeout of one request, after which it is repeated
 * @param whole the total time after which a call without a reservation fails unsent
 * @param settling the number of attempts to report how a call ended
 */
public record QuotaTimeouts(Duration ask, Duration whole, int settling) {
  public QuotaTimeouts {
    if (!ask.isPositive() || whole.compareTo(ask) < 0 || settling < 1) {
      throw new IllegalArgumentException(
          "quota: ask must be positive, whole at least as long, settling at least 1");
    }
  }

  /** Reads the {@code quota} section. */
  public static QuotaTimeouts from(Config config) {
    return new QuotaTimeouts(
        config.getDuration("ask"), config.getDuration("whole"), config.getInt("settling"));
  }
}
