package io.signalbox.runtime.run.notification;

import static com.google.common.base.Preconditions.checkArgument;

import com.typesafe.config.Config;
import io.signalbox.protocol.support.settings.SettingsBinder;
import java.net.URI;
import java.time.Duration;

/** The settings of approval notifications. Each key is described in reference.conf. */
public record NotifySettings(
    String publicUrl,
    String linkKey,
    Duration linkLifetime,
    Duration pollInterval,
    int maxConcurrent,
    Duration lease,
    Duration minBackoff,
    Duration maxBackoff,
    int attempts,
    Duration keep,
    int maxPreviewCharacters) {
  public NotifySettings {
    URI uri = URI.create(publicUrl);
    require(
        uri.getHost() != null && uri.getScheme() != null && uri.getScheme().startsWith("http"),
        "public-url must be an http or https address");
    require(
        linkKey.isEmpty() || linkKey.length() >= 32, "link-key must have at least 32 characters");
    for (Duration duration :
        new Duration[] {linkLifetime, pollInterval, lease, minBackoff, maxBackoff, keep}) {
      require(duration.isPositive(), "every duration must be positive");
    }
    require(maxConcurrent > 0 && attempts > 0, "max-concurrent and attempts must be 1 or more");
    require(
        maxPreviewCharacters >= 100 && maxPreviewCharacters <= 2500,
        "max-preview-characters must be from 100 to 2500");
    require(minBackoff.compareTo(maxBackoff) <= 0, "min-backoff must not exceed max-backoff");
  }

  /** Reads {@code signalbox.runtime.notifications}. */
  public static NotifySettings from(Config config) {
    return new SettingsBinder(config)
        .with("publicUrl", config.getString("public-url").replaceAll("/+$", ""))
        .bind(NotifySettings.class);
  }

  private static void require(boolean condition, String message) {
    checkArgument(condition, "signalbox.runtime.notifications: %s", message);
  }

  /** Omits the link key. */
  @Override
  public String toString() {
    return "NotifySettings[" + publicUrl + "]";
  }
}
