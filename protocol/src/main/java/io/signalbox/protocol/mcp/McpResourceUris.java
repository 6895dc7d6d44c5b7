package io.signalbox.protocol.mcp;

import java.util.Optional;

/**
 * Maps the resource URIs of a server with a prefix to those at the gateway, which contain the
 * server's name. The page of an MCP App keeps its scheme, because hosts require it.
 */
public record McpResourceUris(McpServerDefinition server) {
  private static final String APP_SCHEME = "ui://";

  /**
   * Returns {@code crm+file:///a} for {@code file:///a}, and {@code ui://crm+a} for {@code ui://a}.
   */
  public String toGateway(String uri) {
    String kept = keptScheme(uri);
    return server.prefix().isEmpty()
        ? uri
        : kept + server.name() + "+" + uri.substring(kept.length());
  }

  /** Returns the server's own URI, if the given one names this server. */
  public Optional<String> toServer(String uri) {
    String kept = keptScheme(uri);
    String start = kept + server.name() + "+";
    return !server.prefix().isEmpty() && uri.startsWith(start)
        ? Optional.of(kept + uri.substring(start.length()))
        : Optional.empty();
  }

  private static String keptScheme(String uri) {
    return uri.startsWith(APP_SCHEME) ? APP_SCHEME : "";
  }
}
