package io.signalbox.http.mcp;

import static java.util.Locale.ROOT;

import io.signalbox.http.core.PathPrefix;
import java.net.URI;
import java.util.Optional;
import java.util.Set;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpRequest;

/**
 * Checks the Host and Origin headers of MCP requests to prevent DNS rebinding attacks from web
 * pages, and derives the public URL of {@code /mcp}.
 *
 * @param host the address that the gateway listens on
 */
public record McpOriginPolicy(String host, McpHttpSettings settings) {
  private static final Set<String> LOOPBACK_NAMES = Set.of("localhost", "127.0.0.1", "[::1]");

  /** Returns the reason for rejecting the request, if there is one. */
  public Optional<String> refusal(HttpRequest request) {
    String requestedHost = hostName(header(request, "Host").orElse(""));
    if (!isAllowedHost(requestedHost)) {
      return Optional.of(
          "The host name '"
              + requestedHost
              + "' is not allowed. Add it to signalbox.http.mcp.hosts.");
    }
    return header(request, "Origin")
        .filter(origin -> !isAllowedOrigin(origin, requestedHost))
        .map(
            origin ->
                "The origin " + origin + " is not allowed. Add it to signalbox.http.mcp.origins.");
  }

  private boolean isAllowedHost(String requestedHost) {
    if (settings.publicHost().filter(requestedHost::equals).isPresent()) {
      return true;
    }
    if (LOOPBACK_NAMES.contains(host) || host.equals("::1")) {
      return LOOPBACK_NAMES.contains(requestedHost) || settings.hosts().contains(requestedHost);
    }
    // On a non-loopback address, the host name is checked only if allowed names are configured.
    return settings.hosts().isEmpty()
        || requestedHost.equals(host)
        || settings.hosts().contains(requestedHost);
  }

  private boolean isAllowedOrigin(String origin, String requestedHost) {
    if (settings.origins().contains(origin)) {
      return true;
    }
    try {
      URI uri = URI.create(origin);
      return uri.getRawAuthority() != null && hostName(uri.getRawAuthority()).equals(requestedHost);
    } catch (IllegalArgumentException _) {
      return false;
    }
  }

  /** Returns the URL of {@code /mcp} as the client sees it. */
  public String resourceUrl(HttpRequest request) {
    boolean isSecure =
        header(request, "X-Forwarded-Proto").equals(Optional.of("https"))
            || request.getUri().getScheme().equals("https");
    String origin = (isSecure ? "https://" : "http://") + header(request, "Host").orElse(host);
    return settings.resource().orElseGet(() -> origin + PathPrefix.of(request) + "/mcp");
  }

  private static Optional<String> header(HttpRequest request, String name) {
    return request.getHeader(name).map(HttpHeader::value);
  }

  /** Returns the authority in lower case without its port. */
  private static String hostName(String authority) {
    return authority.replaceFirst(":\\d*$", "").toLowerCase(ROOT);
  }
}
