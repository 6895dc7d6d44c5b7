package io.signalbox.protocol.support.net;

import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * An HTTP proxy. Its string form omits the login.
 *
 * @param login the user and password, separated by a colon
 */
public record ProxyServer(String host, int port, Optional<String> login) {
  /**
   * Parses {@code http://[USER:PASSWORD@]HOST[:PORT]}. The scheme may be omitted.
   *
   * @param setting the name under which errors are reported
   */
  public static ProxyServer parse(String text, String setting) {
    String problem =
        setting
            + ": must be http://HOST:PORT or http://USER:PASSWORD@HOST:PORT, with special characters %-encoded";
    URI uri;
    try {
      uri = new URI(text.contains("://") ? text : "http://" + text);
    } catch (URISyntaxException _) {
      // The cause is left out, because its message quotes the password.
      throw new IllegalArgumentException(problem);
    }
    if (!"http".equalsIgnoreCase(uri.getScheme())
        || uri.getHost() == null
        || uri.getPort() > 65_535) {
      throw new IllegalArgumentException(problem);
    }
    return new ProxyServer(
        uri.getHost(),
        uri.getPort() < 0 ? 80 : uri.getPort(),
        Optional.ofNullable(uri.getUserInfo()).map(it -> it.contains(":") ? it : it + ":"));
  }

  /** Like {@link #parse}, for a setting that may be blank. */
  public static Optional<ProxyServer> parseIfSet(String text, String setting) {
    return text.isBlank() ? Optional.empty() : Optional.of(parse(text.strip(), setting));
  }

  /** Returns the text, or warns and returns a blank if it is meant for others, such as SOCKS. */
  public static String keepUsable(String text, String setting, Consumer<String> warnings) {
    try {
      return parseIfSet(text, setting).isPresent() ? text : "";
    } catch (IllegalArgumentException e) {
      warnings.accept(e.getMessage() + ". It is ignored, so connections are direct.");
      return "";
    }
  }

  /** Returns the address with its login. */
  String url() {
    String user = login.map(it -> URLEncoder.encode(it, StandardCharsets.UTF_8) + "@").orElse("");
    return "http://" + user.replace("+", "%20").replaceFirst("%3A", ":") + this;
  }

  /** Returns the value of {@code Proxy-Authorization}, if the proxy needs a login. */
  public Optional<String> authorization() {
    return login.map(
        it -> "Basic " + Base64.getEncoder().encodeToString(it.getBytes(StandardCharsets.UTF_8)));
  }

  @Override
  public String toString() {
    return host + ":" + port;
  }
}
