package io.signalbox.protocol.support.settings;

import static com.google.common.base.Preconditions.checkArgument;

import java.time.Duration;

/** Refuses an invalid setting of one section, with its full key and its value. */
public record SettingChecks(String section) {
  public void requirePositive(String key, Duration value) {
    require(value.isPositive(), key, "must be positive", value);
  }

  public void requirePositive(String key, int value) {
    require(value >= 1, key, "must be at least 1", value);
  }

  public void requireRange(String key, int value, int min, int max) {
    require(value >= min && value <= max, key, "must be from " + min + " to " + max, value);
  }

  public void requireOrdered(String shortKey, Duration shortest, String key, Duration longest) {
    String rule = "must not be shorter than " + shortKey + ", " + shortest;
    require(longest.compareTo(shortest) >= 0, key, rule, longest);
  }

  private void require(boolean holds, String key, String rule, Object value) {
    checkArgument(holds, "signalbox.runtime.%s.%s %s, but is %s", section, key, rule, value);
  }
}
