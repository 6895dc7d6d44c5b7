package io.signalbox.protocol.support.net;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.SocketAddress;
import java.net.URI;
import java.net.http.HttpRequest;
import java.util.List;
import java.util.Optional;

/**
 * Chooses the proxy of every outbound HTTP request once it is the process's default selector. A
 * scheme without a configured proxy keeps the JVM's own choice, such as {@code -Dhttps.proxyHost}.
 */
public final class OutboundProxy extends ProxySelector {
  public static final String AUTHORIZATION = "Proxy-Authorization";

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

  /** Starts a request that carries the login of its proxy, if that needs one. */
  public static HttpRequest.Builder newRequest(URI target) {
    HttpRequest.Builder request = HttpRequest.newBuilder(target);
    serverFor(target)
        .flatMap(ProxyServer::authorization)
        .ifPresent(it -> request.setHeader(AUTHORIZATION, it));
    return request;
  }

  /** Returns the request with the login of its proxy, if that needs one. */
  public static HttpRequest authorize(HttpRequest request) {
    Optional<String> header = serverFor(request.uri()).flatMap(ProxyServer::authorization);
    if (header.isEmpty()) {
      return request;
    }
    return HttpRequest.newBuilder(request, (_, _) -> true)
        .setHeader(AUTHORIZATION, header.get())
        .build();
  }

  /** Returns the configured proxy through which this process reaches the address. */
  public static Optional<ProxyServer> serverFor(URI target) {
    return getDefault() instanceof OutboundProxy installed
        ? installed.find(target)
        : Optional.empty();
  }

  /** Returns whether this process reaches the address through any HTTP proxy. */
  public static boolean isProxied(URI target) {
    ProxySelector selector = getDefault();
    return selector != null
        && selector.select(target).stream().limit(1).anyMatch(it -> it.type() == Proxy.Type.HTTP);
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
