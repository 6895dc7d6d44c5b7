package io.signalbox.boot.config;

import com.typesafe.config.Config;
import io.signalbox.protocol.support.net.ProxyBypassList;
import io.signalbox.protocol.support.net.ProxyServer;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The proxies and certificate authorities of outbound requests, from {@code signalbox.outbound}.
 */
public record OutboundSettings(
    Optional<ProxyServer> httpsProxy,
    Optional<ProxyServer> httpProxy,
    ProxyBypassList noProxy,
    Optional<Path> caFile) {
  private static final String PREFIX = "signalbox.outbound.";

  public static OutboundSettings from(Config config) {
    return new OutboundSettings(
        proxy(config, "https-proxy"),
        proxy(config, "http-proxy"),
        ProxyBypassList.parse(config.getString(PREFIX + "no-proxy"), PREFIX + "no-proxy"),
        text(config, "ca-file").map(Path::of));
  }

  private static Optional<ProxyServer> proxy(Config config, String name) {
    return text(config, name).map(it -> ProxyServer.parse(it, PREFIX + name));
  }

  private static Optional<String> text(Config config, String name) {
    return Optional.of(config.getString(PREFIX + name).strip()).filter(it -> !it.isEmpty());
  }
}
