package io.signalbox.boot.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * The settings of the server process.
 *
 * @param adminKey if absent, a key is generated and saved in the data folder
 */
public record BootSettings(
    Path data,
    Optional<String> adminKey,
    DatabaseSettings database,
    ClusterSettings cluster,
    LogSettings log,
    Duration shutdownDelay,
    Duration stopTimeout) {
  private static final int MIN_KEY_LENGTH = 20;

  public BootSettings {
    SettingCheck.require(
        adminKey.isEmpty() || adminKey.get().length() >= MIN_KEY_LENGTH,
        "signalbox.admin-key",
        "must have at least " + MIN_KEY_LENGTH + " characters");
  }

  public static BootSettings from(Config config) throws InvalidConfigurationException {
    try {
      Config own = config.getConfig("signalbox");
      return new BootSettings(
          Path.of(own.getString("data")),
          Optional.of(own.getString("admin-key")).filter(key -> !key.isBlank()),
          DatabaseSettings.from(own.getConfig("database")),
          ClusterSettings.from(own.getConfig("cluster")),
          LogSettings.from(own.getConfig("log")),
          own.getDuration("shutdown-delay"),
          own.getDuration("stop-timeout"));
    } catch (ConfigException e) {
      throw new InvalidConfigurationException(String.valueOf(e.getMessage()));
    }
  }

  @Override
  public String toString() {
    return "BootSettings[data=" + data + "]"; // The key must never be printed.
  }
}
