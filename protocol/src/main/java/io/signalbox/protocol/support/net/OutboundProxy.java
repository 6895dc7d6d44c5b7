package io.signalbox.protocol.support.net;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.SocketAddress;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the proxy of every outbound HTTP request once it is the process's default selector. A
 * scheme without a configured proxy keeps the JVM's own choice, such as {@code -Dhttps.proxyHost}.
 */
public final class OutboundProxy extends ProxySelector {

  private final Optional<ProxyServer> https;
  private final Optional<ProxyServer> http;
  private final ProxyBypassList bypassed;
  private final ProxySelector platform;

  public OutboundProxy(
      Optional<ProxyServer> https,
      Optional<ProxyServer> http,
      ProxyBypassList bypassed,
      ProxySelector platform) {
    this.https = https;
    this.http = http;
    this.bypassed = bypassed;
    this.platform = platform;
  }

  /** Returns the HTTP proxy through which this process reaches the address. */
  public static Optional<ProxyServer> serverFor(URI target) {
    return serverFor(getDefault(), target);
  }

  static Optional<ProxyServer> serverFor(@Nullable ProxySelector selector, URI target) {
    if (selector instanceof OutboundProxy own && own.configured(target).isPresent()) {
      return own.find(target);
    }
    List<Proxy> routes = selector == null ? List.of() : selector.select(target);
    if (routes.isEmpty() || routes.getFirst().type() != Proxy.Type.HTTP) {
      return Optional.empty();
    }
    var address = (InetSocketAddress) routes.getFirst().address();
    return Optional.of(
        new ProxyServer(address.getHostString(), address.getPort(), Optional.empty()));
  }

  @Override
  public List<Proxy> select(URI target) {
    if (configured(target).isEmpty()) {
      return platform.select(target);
    }
    var address = find(target).map(it -> InetSocketAddress.createUnresolved(it.host(), it.port()));
    return List.of(address.map(it -> new Proxy(Proxy.Type.HTTP, it)).orElse(Proxy.NO_PROXY));
  }

  @Override
  public void connectFailed(URI target, SocketAddress address, IOException failure) {
    platform.connectFailed(target, address, failure);
  }

  private Optional<ProxyServer> find(URI target) {
    return configured(target).filter(_ -> target.getHost() != null && !bypassed.contains(target));
  }

  private Optional<ProxyServer> configured(URI target) {
    if ("https".equalsIgnoreCase(target.getScheme())) {
      return https;
    }
    return "http".equalsIgnoreCase(target.getScheme()) ? http : Optional.empty();
  }
}
