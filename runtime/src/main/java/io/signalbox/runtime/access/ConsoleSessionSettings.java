package io.signalbox.runtime.access;

import static com.google.common.base.Preconditions.checkArgument;

import java.time.Duration;

/**
 * The lifetime of console sessions, and of the sign-ins of MCP clients.
 *
 * @param idleTimeout the time without activity after which a session ends
 * @param maxLifetime the maximum lifetime
 */
public record ConsoleSessionSettings(
    Duration idleTimeout,
    Duration maxLifetime,
    Duration clientTokenLifetime,
    Duration clientMaxLifetime) {
  private static final Duration MIN_IDLE = Duration.ofMinutes(1);

  public ConsoleSessionSettings {
    checkArgument(
        idleTimeout.compareTo(MIN_IDLE) >= 0 && maxLifetime.compareTo(idleTimeout) >= 0,
        "signalbox.runtime.sessions: idle-timeout must be at least 1m, and max-lifetime no shorter than idle-timeout");
    checkArgument(
        clientTokenLifetime.toSeconds() >= 1
            && clientMaxLifetime.compareTo(clientTokenLifetime) >= 0,
        "signalbox.runtime.sessions: client-token-lifetime must be at least 1s, and client-max-lifetime no shorter than that");
  }
}
