package io.signalbox.http.mcp;

import static java.util.Locale.ROOT;

import io.signalbox.http.wire.Answer;
import java.net.URI;
import java.util.Optional;
import java.util.Set;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpRequest;

/**
 * Checks the Host and Origin headers of MCP requests to prevent DNS rebinding attacks from web
 * pages, and derives the public URLs of {@code /mcp}.
 *
 * @param host the address that the gateway listens on
 */
public record McpDoors(String host, McpHttpSettings settings) {
  private static final Set<String> LOCAL = Set.of("localhost", "127.0.0.1", "[::1]");

  /** Returns the reason for rejecting the request, if there is one. */
  public Optional<String> refusal(HttpRequest request) {
    String called = name(header(request, "Host").orElse(""));
    if (!isKnown(called)) {
      return Optional.of(
          "The host name '" + called + "' is not allowed. Add it to signalbox.http.mcp.hosts.");
    }
    return header(request, "Origin")
        .filter(origin -> !mayCall(origin, called))
        .map(
            origin ->
                "The origin " + origin + " is not allowed. Add it to signalbox.http.mcp.origins.");
  }

  private boolean isKnown(String called) {
    if (LOCAL.contains(host) || host.equals("::1")) {
      return LOCAL.contains(called) || settings.hosts().contains(called);
    }
    // On a non-loopback address, the host name is checked only if allowed names are configured.
    return settings.hosts().isEmpty() || called.equals(host) || settings.hosts().contains(called);
  }

  private boolean mayCall(String origin, String called) {
    if (settings.origins().contains(origin)) {
      return true;
    }
    try {
      URI uri = URI.create(origin);
      return uri.getRawAuthority() != null && name(uri.getRawAuthority()).equals(called);
    } catch (IllegalArgumentException _) {
      return false;
    }
  }

  /** Returns the URL of {@code /mcp} as the client sees it. */
  public String resource(HttpRequest request) {
    return settings
        .resource()
        .orElseGet(
            () ->
                header(request, "X-Forwarded-Proto").filter("https"::equals).orElse("http")
                    + "://"
                    + header(request, "Host").orElse(host)
                    + "/mcp");
  }

  /** Returns the URL of the metadata that names the authorization servers. */
  public String metadata(HttpRequest request) {
    URI resource = URI.create(resource(request));
    return resource.getScheme()
        + "://"
        + resource.getRawAuthority()
        + "/.well-known/oauth-protected-resource"
        + resource.getRawPath();
  }

  /**
   * Adds the metadata URL to a 401 response, so that the client can obtain a credential (RFC 9728).
   */
  public Answer.Document around(HttpRequest request, Answer.Document answer) {
    String scheme = answer.headers().getOrDefault("WWW-Authenticate", "");
    return answer.status() == 401
            && request.getUri().path().equals("/mcp")
            && scheme.startsWith("Bearer")
        ? answer.withHeader(
            "WWW-Authenticate", scheme + ", resource_metadata=\"" + metadata(request) + "\"")
        : answer;
  }

  private static Optional<String> header(HttpRequest request, String name) {
    return request.getHeader(name).map(HttpHeader::value);
  }

  /** Returns the authority in lower case without its port. */
  private static String name(String authority) {
    return authority.replaceFirst(":\\d*$", "").toLowerCase(ROOT);
  }
}
