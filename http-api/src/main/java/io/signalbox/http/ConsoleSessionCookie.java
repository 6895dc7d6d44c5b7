package io.signalbox.http;

import io.signalbox.http.core.PathPrefix;
import java.net.URI;
import java.util.Arrays;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.StreamSupport;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpRequest;

/**
 * The session cookie that a browser sends instead of an API key. Scripts cannot read it, and other
 * sites cannot send it.
 *
 * @param site the gateway's public URL, if one is configured
 */
record ConsoleSessionCookie(Optional<String> site) {
  private static final String NAME = "signalbox-session";
  private static final Pattern PORT = Pattern.compile(":(\\d+)$");

  /** Returns the session token of the request. */
  static Optional<String> read(HttpRequest request) {
    return read(request, name(request));
  }

  /** Returns the value of the named cookie. An empty value counts as absent. */
  static Optional<String> read(HttpRequest request, String name) {
    return StreamSupport.stream(request.getHeaders().spliterator(), false)
        .filter(it -> it.is("cookie"))
        .map(HttpHeader::value)
        .flatMap(cookies -> Arrays.stream(cookies.split(";", -1)))
        .map(String::strip)
        .filter(it -> it.startsWith(name + "="))
        .map(it -> it.substring(name.length() + 1))
        .filter(it -> !it.isEmpty())
        .findFirst();
  }

  /** Returns the Set-Cookie value that keeps the session until the browser is closed. */
  String setCookieValue(HttpRequest request, String session) {
    String prefix = PathPrefix.of(request);
    String path = prefix.isEmpty() ? "/" : prefix;
    String attributes = "; Path=" + path + "; HttpOnly; SameSite=Strict" + secureAttribute(request);
    return name(request) + "=" + session + attributes;
  }

  /** Returns the Set-Cookie value that deletes the session cookie. */
  String clearCookieValue(HttpRequest request) {
    return setCookieValue(request, "") + "; Max-Age=0";
  }

  String secureAttribute(HttpRequest request) {
    return isSecure(request) ? "; Secure" : "";
  }

  /** Returns the gateway's URL as it is registered with an OIDC issuer. */
  String publicUrl(HttpRequest request) {
    String prefix = PathPrefix.of(request);
    return site.filter(it -> it.startsWith("https:"))
        .map(it -> URI.create(it).getRawPath().isEmpty() ? it + prefix : it)
        .orElseGet(() -> (isSecure(request) ? "https://" : "http://") + host(request) + prefix);
  }

  /** Returns whether the browser uses TLS, either to this server or to a proxy in front of it. */
  boolean isSecure(HttpRequest request) {
    return site.filter(it -> it.startsWith("https:")).isPresent()
        || request.getUri().getScheme().equals("https")
        || request
            .getHeader("X-Forwarded-Proto")
            .filter(it -> it.value().equalsIgnoreCase("https"))
            .isPresent();
  }

  /**
   * Includes the port in the cookie name, because gateways on different ports of one host share
   * their cookies.
   */
  private static String name(HttpRequest request) {
    Matcher port = PORT.matcher(host(request));
    return port.find() ? NAME + "-" + port.group(1) : NAME;
  }

  /** Returns the host and port that the browser addressed. */
  static String host(HttpRequest request) {
    return request.getHeader("Host").map(HttpHeader::value).orElse("");
  }
}
