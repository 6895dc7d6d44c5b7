package io.signalbox.protocol.account;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Sha256;
import io.signalbox.protocol.connection.UpstreamAccess;
import io.signalbox.protocol.mcp.McpTransportConfig;
import io.signalbox.protocol.tool.ToolDefinition;
import java.util.Optional;

/**
 * An MCP server, an OpenAPI service or an HTTP tool that is called under each owner's own account.
 *
 * @param kind the kind of its tools
 * @param url the server's address, the service's base URL or the tool's origin
 * @param tls the secret of the client certificate
 */
public record ConnectionTarget(
    String name, String kind, String url, UserAuthentication authentication, Optional<String> tls) {

  /** Returns the target of a tool, unless all callers share its credential. */
  public static Optional<ConnectionTarget> of(ToolDefinition tool) {
    return of(tool.name(), tool.kind(), tool.config());
  }

  /** Returns the target of the tool with this name, kind and config. */
  public static Optional<ConnectionTarget> of(String tool, String kind, JsonNode config) {
    JsonNode source = kind.equals("mcp") ? config.path("reach") : config;
    String name =
        switch (kind) {
          case "mcp" -> config.path("server").asText();
          case "openapi" -> config.path("service").asText();
          default -> tool;
        };
    return UserAuthentication.of(source.path("authentication"))
        .map(it -> of(name, kind, source, it));
  }

  private static ConnectionTarget of(
      String name, String kind, JsonNode source, UserAuthentication user) {
    String url = source.path(kind.equals("openapi") ? "baseUrl" : "url").asText();
    String address = kind.equals("mcp") || kind.equals("openapi") ? url : originOf(url);
    var tls = UpstreamAccess.of(source).certificateSecret();
    return new ConnectionTarget(name, kind, address, user, tls);
  }

  /** Returns the target of an MCP server. */
  public static Optional<ConnectionTarget> of(String server, McpTransportConfig reach) {
    return reach instanceof McpTransportConfig.Http http
        ? http.authentication()
            .flatMap(UserAuthentication::of)
            .map(it -> of(server, "mcp", Json.tree(http), it))
        : Optional.empty();
  }

  /** Returns the origin of an address whose path may have placeholders. */
  public static String originOf(String url) {
    return url.replaceFirst("(?s)(://[^/?#]*).*", "$1");
  }

  @JsonIgnore
  public boolean isMcpServer() {
    return kind.equals("mcp");
  }

  /** Returns whether a principal must connect before its first call. */
  public boolean needsConnection() {
    return authentication.method() != UserAuthentication.Method.ASSERTION;
  }

  /**
   * Returns a digest of the places that get a connection's tokens. A change needs a new consent.
   */
  public String binding() {
    String audience = authentication.audience().orElse("");
    String provider = authentication.provider().map(ConnectionTarget::describe).orElse("");
    return Sha256.hexOfLines(
        url, authentication.method().text(), audience, describe(authentication.server()), provider);
  }

  private static String describe(IssuerSettings it) {
    return it.issuer().orElse("") + " " + it.endpoints().getOrDefault("token_endpoint", "");
  }
}
