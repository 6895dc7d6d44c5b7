package io.signalbox.http.connector;

import static com.google.common.base.Preconditions.checkArgument;

import com.typesafe.config.Config;
import io.signalbox.http.tls.TlsFiles;
import io.signalbox.protocol.support.settings.ByteSize;
import io.signalbox.protocol.support.settings.SettingsBinder;
import java.util.Optional;

/**
 * The settings of the connector listener. reference.conf describes each key.
 *
 * @param connectionsPerConnector the maximum number of connections of one connector
 * @param maxConcurrentCalls the maximum number of concurrent calls on one connection
 * @param frameLimit the maximum length of one message, in characters
 * @param framesLimit the maximum number of characters buffered for all connections together
 */
public record ConnectorEndpointSettings(
    String host,
    int port,
    TlsFiles tls,
    int connections,
    int connectionsPerConnector,
    int maxConcurrentCalls,
    @ByteSize long frameLimit,
    @ByteSize long framesLimit) {

  public ConnectorEndpointSettings {
    require(port >= 0 && port <= 65_535, "port must be from 0 to 65535");
    require(
        connections > 0 && connectionsPerConnector > 0 && maxConcurrentCalls > 0,
        "connections, connections-per-connector and max-concurrent-calls must be positive");
    require(frameLimit >= 65_536, "frame-limit must be at least 64k");
    require(framesLimit >= frameLimit, "frames-limit must be at least frame-limit");
  }

  /** Reads {@code signalbox.http.connectors}. Returns empty if the listener is disabled. */
  public static Optional<ConnectorEndpointSettings> from(Config config) {
    SettingsBinder.requireKnownKeys(config, "signalbox.http.connectors");
    if (!config.getBoolean("enabled")) {
      return Optional.empty();
    }
    try {
      var binder = new SettingsBinder(config).with("tls", TlsFiles.from(config));
      return Optional.of(binder.bind(ConnectorEndpointSettings.class));
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("signalbox.http.connectors: " + e.getMessage(), e);
    }
  }

  private static void require(boolean condition, String message) {
    checkArgument(condition, message);
  }
}
