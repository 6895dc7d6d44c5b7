package io.signalbox.runtime.access;

import com.typesafe.config.Config;
import java.time.Duration;

/**
 * The lifetime of console sessions.
 *
 * @param idleTimeout the time without activity after which a session ends
 * @param maxLifetime the maximum lifetime
 */
public record ConsoleSessionSettings(Duration idleTimeout, Duration maxLifetime) {
  private static final Duration MIN_IDLE = Duration.ofMinutes(1);

  public ConsoleSessionSettings {
    if (idleTimeout.compareTo(MIN_IDLE) < 0 || maxLifetime.compareTo(idleTimeout) < 0) {
      throw new IllegalArgumentException(
          "signalbox.runtime.sessions: idle-timeout must be at least 1m, and max-lifetime no shorter than idle-timeout");
    }
  }

  /** Reads {@code signalbox.runtime.sessions}. */
  public static ConsoleSessionSettings from(Config config) {
    return new ConsoleSessionSettings(
        config.getDuration("idle-timeout"), config.getDuration("max-lifetime"));
  }
}
