package io.signalbox.cli;

import java.net.InetSocketAddress;
import java.net.URI;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Chooses the proxy for an HTTPS gateway from the variables HTTPS_PROXY and NO_PROXY. */
final class GatewayProxy {
  private static final Pattern PROXY = Pattern.compile("(?:http://)?([\\w.-]+)(?::(\\d{1,5}))?/?");
  private static final Pattern LOOPBACK = Pattern.compile("localhost|127(\\.\\d+){3}|\\[::1]");

  private GatewayProxy() {}

  /** Returns the proxy to use. Only a plain HTTP proxy without a login is supported. */
  static Optional<InetSocketAddress> find(URI gateway, Map<String, String> environment) {
    String host = String.valueOf(gateway.getHost()).toLowerCase(Locale.ROOT);
    Matcher proxy = PROXY.matcher(variable(environment, "HTTPS_PROXY"));
    if (!"https".equals(gateway.getScheme())
        || !proxy.matches()
        || LOOPBACK.matcher(host).matches()
        || isExempt(host, variable(environment, "NO_PROXY"))) {
      return Optional.empty();
    }
    return Optional.of(proxy.group(2) == null ? 80 : Integer.parseInt(proxy.group(2)))
        .filter(port -> port <= 65_535)
        .map(port -> InetSocketAddress.createUnresolved(proxy.group(1), port));
  }

  private static boolean isExempt(String host, String noProxy) {
    return Arrays.stream(noProxy.toLowerCase(Locale.ROOT).split("[,\\s]+", -1))
        .map(entry -> entry.replaceFirst("^\\*?\\.", "").replaceFirst(":\\d+$", ""))
        .anyMatch(entry -> entry.equals("*") || host.equals(entry) || host.endsWith("." + entry));
  }

  private static String variable(Map<String, String> environment, String name) {
    return environment
        .getOrDefault(name, environment.getOrDefault(name.toLowerCase(Locale.ROOT), ""))
        .strip();
  }
}
