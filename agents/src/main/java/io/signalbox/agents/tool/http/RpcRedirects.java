package io.signalbox.agents.tool.http;

import java.net.URI;
import java.net.http.HttpHeaders;
import java.util.Optional;

/**
 * Decides which redirects the MCP and A2A clients follow. They stay within the origin, so
 * credentials and egress rules are unaffected. They send a POST again only after 307 or 308, which
 * state that it was not executed. All methods are pure.
 */
public final class RpcRedirects {
  private RpcRedirects() {}

  /** Returns the address that a response redirects to, if it is a redirect with a valid one. */
  public static Optional<URI> location(URI from, int status, HttpHeaders headers) {
    try {
      var location = headers.firstValue("Location").filter(_ -> status / 100 == 3);
      return location.map(from::resolve).filter(it -> it.getHost() != null);
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  /** Returns where to send the same request again, or empty if the redirect is not followed. */
  public static Optional<URI> target(String method, URI from, int status, URI location) {
    if (status != 307 && status != 308 && !(method.equals("GET") && status <= 303)) {
      return Optional.empty();
    }
    if (RedirectFollower.sameOrigin(from, location)) {
      return Optional.of(location);
    }
    // A server behind a proxy that ends TLS adds or removes a slash, but names the scheme http.
    boolean onlySlashDiffers =
        from.getRawAuthority().equalsIgnoreCase(location.getRawAuthority())
            && (location.getRawPath().equals(from.getRawPath() + "/")
                || from.getRawPath().equals(location.getRawPath() + "/"));
    return from.getScheme().equals("https")
            && location.getScheme().equals("http")
            && onlySlashDiffers
        ? Optional.of(URI.create("https" + location.toString().substring("http".length())))
        : Optional.empty();
  }

  /**
   * Explains a redirect that was not followed. The query and user info are left out, because they
   * may contain secrets.
   */
  public static String describe(URI location) {
    String port = location.getPort() < 0 ? "" : ":" + location.getPort();
    return ("it redirects to %s://%s%s%s. Only a few redirects within the same origin are followed,"
            + " and for a POST only 307 and 308. If that address is right, configure it.")
        .formatted(location.getScheme(), location.getHost(), port, location.getRawPath());
  }
}
