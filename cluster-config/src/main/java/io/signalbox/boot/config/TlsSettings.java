package io.signalbox.boot.config;

import com.typesafe.config.Config;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/** The PEM files for mutual TLS between nodes, from {@code signalbox.cluster.tls}. */
public record TlsSettings(Path certificate, Path key, Path authority, Duration reloadInterval) {
  public TlsSettings {
    requireReadable("certificate", certificate);
    requireReadable("key", key);
    requireReadable("authority", authority);
    SettingCheck.require(
        reloadInterval.toMillis() >= 100,
        "signalbox.cluster.tls.reload-interval",
        "must be at least 100ms");
  }

  private static void requireReadable(String name, Path file) {
    SettingCheck.require(
        Files.isReadable(file) && !Files.isDirectory(file),
        "signalbox.cluster.tls." + name,
        "'" + file + "' cannot be read; certificate, key and authority must all be set");
  }

  static Optional<TlsSettings> from(Config config) {
    String certificate = config.getString("certificate");
    String key = config.getString("key");
    String authority = config.getString("authority");
    if (certificate.isEmpty() && key.isEmpty() && authority.isEmpty()) {
      return Optional.empty();
    }
    Duration reload = config.getDuration("reload-interval");
    return Optional.of(
        new TlsSettings(Path.of(certificate), Path.of(key), Path.of(authority), reload));
  }
}
