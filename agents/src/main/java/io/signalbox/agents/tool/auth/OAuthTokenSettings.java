package io.signalbox.agents.tool.auth;

import com.typesafe.config.Config;
import java.time.Duration;

/**
 * The size and lifetimes of the OAuth token cache.
 *
 * @param most the maximum number of tokens on this node; the least recently used is evicted first
 * @param margin how long before its expiry a token is renewed
 * @param unstated the assumed lifetime of a token without an expiry
 * @param discovery how long an issuer's metadata is cached
 */
public record OAuthTokenSettings(int most, Duration margin, Duration unstated, Duration discovery) {
  public OAuthTokenSettings {
    if (most < 1) {
      throw new IllegalArgumentException("tokens.most must be at least 1");
    }
    if (margin.isNegative() || unstated.isNegative() || discovery.isNegative()) {
      throw new IllegalArgumentException("Token durations must not be negative.");
    }
  }

  /** Reads the {@code tokens} section. */
  public static OAuthTokenSettings from(Config config) {
    return new OAuthTokenSettings(
        config.getInt("most"),
        config.getDuration("margin"),
        config.getDuration("unstated"),
        config.getDuration("discovery"));
  }
}
