package io.signalbox.boot.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import io.signalbox.protocol.support.settings.SettingsBinder;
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
    WarmUpSettings warmUp,
    Duration shutdownDelay,
    Duration stopTimeout) {
  private static final int MIN_KEY_LENGTH = 20;

  /** The settings of the warm-up, from {@code signalbox.warm-up}. */
  public record WarmUpSettings(boolean enabled, Duration timeLimit) {
    public WarmUpSettings {
      SettingCheck.require(
          timeLimit.toSeconds() >= 1, "signalbox.warm-up.time-limit", "must be at least 1s");
    }
  }

  public BootSettings {
    SettingCheck.require(
        adminKey.isEmpty() || adminKey.get().length() >= MIN_KEY_LENGTH,
        "signalbox.admin-key",
        "must have at least " + MIN_KEY_LENGTH + " characters");
  }

  public static BootSettings from(Config config) throws InvalidConfigurationException {
    try {
      Config own = config.getConfig("signalbox");
      long messageSize = own.getBytes("cluster.max-message-size");
      boolean isSizeInRange = messageSize >= 256 << 10 && messageSize <= 1 << 30;
      SettingCheck.require(
          isSizeInRange, "signalbox.cluster.max-message-size", "must be 256 KiB to 1 GiB");
      return new SettingsBinder(own)
          .with("database", DatabaseSettings.from(own.getConfig("database")))
          .with("cluster", ClusterSettings.from(own.getConfig("cluster")))
          .bind(BootSettings.class);
    } catch (ConfigException e) {
      throw new InvalidConfigurationException(String.valueOf(e.getMessage()));
    }
  }

  @Override
  public String toString() {
    return "BootSettings[data=" + data + "]"; // The key must never be printed.
  }
}
