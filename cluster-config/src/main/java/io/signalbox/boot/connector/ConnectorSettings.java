package io.signalbox.boot.connector;

import com.typesafe.config.Config;
import io.signalbox.http.tls.TlsFiles;
import io.signalbox.protocol.support.settings.SettingsBinder;
import java.net.URI;
import java.time.Duration;
import java.util.List;

/**
 * The connector's settings, from {@code signalbox.connector}. Each key is described in
 * reference.conf.
 */
record ConnectorSettings(
    List<URI> gateways,
    TlsFiles tls,
    List<String> tools,
    int maxConcurrentCalls,
    String proxy,
    Duration maxConnectionAge,
    Duration minBackoff,
    Duration maxBackoff) {
  ConnectorSettings {
    gateways = List.copyOf(gateways);
    tools = List.copyOf(tools);
    boolean isInRange = maxConcurrentCalls > 0 && maxConcurrentCalls <= 10_000;
    require(isInRange, "max-concurrent-calls", "must be from 1 to 10000");
    require(maxConnectionAge.toSeconds() >= 1, "max-connection-age", "must be at least 1s");
    boolean isOrdered = minBackoff.isPositive() && minBackoff.compareTo(maxBackoff) <= 0;
    require(isOrdered, "min-backoff", "must be positive and at most max-backoff");
    require(!gateways.isEmpty(), "gateways", "names no gateway; set one with --gateway URL");
    require(!tools.isEmpty(), "tools", "allows no tool; allow some with --tools NAME,...");
  }

  static ConnectorSettings from(Config config) {

    return new SettingsBinder(config)
        .with(
            "gateways",
            config.getStringList("gateways").stream().map(ConnectorSettings::gateway).toList())
        .with("tls", tls(config))
        .bind(ConnectorSettings.class);
  }

  private static TlsFiles tls(Config config) {
    try {
      return TlsFiles.from(config);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("signalbox.connector." + e.getMessage(), e);
    }
  }

  private static URI gateway(String text) {
    URI uri = uri(text);
    require(
        "wss".equals(uri.getScheme()) && uri.getHost() != null && uri.getRawPath().isEmpty(),
        "gateways",
        "'" + text + "' is not of the form wss://HOST:PORT");
    return uri;
  }

  private static URI uri(String text) {
    try {
      return URI.create(text.strip().replaceAll("/+$", ""));
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException("signalbox.connector.gateways: " + e.getMessage(), e);
    }
  }

  private static void require(boolean condition, String key, String rule) {
    if (!condition) {
      throw new IllegalArgumentException("signalbox.connector." + key + ": " + rule);
    }
  }
}
