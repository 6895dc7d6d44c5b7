package io.signalbox.protocol.connection;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Writes origins in the one form in which those of secrets are stored and compared. */
public final class SecretOrigins {
  private static final Map<String, Integer> DEFAULT_PORTS =
      Map.of("http", 80, "https", 443, "smtp", 587);

  private SecretOrigins() {}

  /** Returns the origin, unless the text is more or less than a scheme, a host and a port. */
  public static Optional<String> parse(String text) {
    try {
      URI uri = new URI(text);
      boolean isOrigin =
          uri.getHost() != null
              && DEFAULT_PORTS.containsKey(lowerCase(uri.getScheme()))
              && uri.getRawUserInfo() == null
              && uri.getRawQuery() == null
              && uri.getRawFragment() == null
              && (uri.getRawPath().isEmpty() || uri.getRawPath().equals("/"));
      return isOrigin ? Optional.of(of(uri)) : Optional.empty();
    } catch (URISyntaxException _) {
      return Optional.empty();
    }
  }

  /** Returns the address of an upstream, unless it is not an http or https address with a host. */
  public static Optional<URI> parseUrl(String text) {
    try {
      return Optional.of(new URI(text))
          .filter(it -> it.getHost() != null && text.matches("https?:.*"));
    } catch (URISyntaxException _) {
      return Optional.empty();
    }
  }

  /** Returns whether the text is such an address, and has no user name or password. */
  public static boolean isUrlWithoutLogin(String text) {
    return parseUrl(text).filter(it -> it.getRawUserInfo() == null).isPresent();
  }

  /** Returns the origin of an address, without a default port. */
  public static String of(URI address) {
    return of(lowerCase(address.getScheme()), lowerCase(address.getHost()), address.getPort());
  }

  /** Returns an origin. A negative port stands for the default one. */
  public static String of(String scheme, String host, int port) {
    boolean hasDefaultPort = port < 0 || port == DEFAULT_PORTS.getOrDefault(scheme, -1);
    return scheme + "://" + lowerCase(host) + (hasDefaultPort ? "" : ":" + port);
  }

  private static String lowerCase(@Nullable String text) {
    return text == null ? "" : text.toLowerCase(Locale.ROOT);
  }
}
