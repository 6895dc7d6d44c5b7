package io.signalbox.runtime.access.oidc;

import com.typesafe.config.Config;
import io.signalbox.protocol.support.settings.ByteSize;
import io.signalbox.protocol.support.settings.SettingsBinder;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The accepted token issuers and the settings for fetching their keys. Each key is described in
 * tokens.conf.
 */
public record TokenSettings(
    List<OidcIssuer> issuers,
    Duration clockSkew,
    Duration keyCacheTtl,
    Duration refetchInterval,
    Duration outageGracePeriod,
    Duration timeout,
    @ByteSize long maxResponseBytes) {
  private static final Duration MAX_CLOCK_SKEW = Duration.ofMinutes(10);

  public TokenSettings {
    issuers = List.copyOf(issuers);
    Set<String> names = new HashSet<>();
    issuers.forEach(it -> require(names.add(it.name()), it.name() + " is listed twice"));
    require(
        !clockSkew.isNegative() && clockSkew.compareTo(MAX_CLOCK_SKEW) <= 0,
        "clock-skew must be from 0 s to " + MAX_CLOCK_SKEW);
    require(
        refetchInterval.isPositive() && timeout.isPositive(), "every duration must be positive");
    require(
        keyCacheTtl.compareTo(refetchInterval) > 0,
        "key-cache-ttl must be longer than refetch-interval");
    require(!outageGracePeriod.isNegative(), "outage-grace-period must not be negative");
    require(maxResponseBytes >= 1024, "max-response-bytes must be at least 1 KiB");
  }

  /** Reads {@code signalbox.runtime.tokens}. */
  public static TokenSettings from(Config config) {
    var issuers =
        config.getConfigList("issuers").stream()
            .map(it -> OidcIssuer.from(it.withFallback(config.getConfig("issuer"))))
            .toList();
    return new SettingsBinder(config).with("issuers", issuers).bind(TokenSettings.class);
  }

  private static void require(boolean condition, String message) {
    if (!condition) {
      throw new IllegalArgumentException("signalbox.runtime.tokens: " + message);
    }
  }
}
