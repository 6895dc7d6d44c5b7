package io.signalbox.protocol.mcp;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The connection settings of an MCP server. They refer to secrets by name and never contain them.
 */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "transport")
@JsonSubTypes({
  @JsonSubTypes.Type(name = "http", value = McpTransportConfig.Http.class),
  @JsonSubTypes.Type(name = "stdio", value = McpTransportConfig.Stdio.class),
})
public sealed interface McpTransportConfig {
  /** Returns the secrets that the server receives, each as {@code NAME} or {@code NAME.FIELD}. */
  default List<String> secretReferences() {
    return switch (this) {
      case Stdio it -> List.copyOf(it.secrets().values());
      case Http it ->
          Stream.concat(
                  it.secrets().values().stream(),
                  Stream.concat(it.authentication().stream(), it.tls().stream())
                      .flatMap(options -> options.findValues("use").stream())
                      .filter(JsonNode::isTextual)
                      .map(JsonNode::textValue))
              .toList();
    };
  }

  /**
   * The Streamable HTTP transport.
   *
   * @param secrets maps header names to secret names
   * @param authentication a policy in the DSL's format, such as {@code {bearer: {use: SECRET}}} or
   *     {@code {oauth2: {...}}}
   * @param tls names the secret of a client certificate
   */
  record Http(
      String url,
      Map<String, String> headers,
      Map<String, String> secrets,
      Optional<JsonNode> authentication,
      Optional<JsonNode> tls)
      implements McpTransportConfig {
    public Http {
      headers = Map.copyOf(headers);
      secrets = Map.copyOf(secrets);
    }
  }

  /**
   * A child process of the gateway that communicates over standard input and output.
   *
   * @param secrets maps environment variables to secret names
   */
  record Stdio(
      String command, List<String> args, Map<String, String> env, Map<String, String> secrets)
      implements McpTransportConfig {
    public Stdio {
      args = List.copyOf(args);
      env = Map.copyOf(env);
      secrets = Map.copyOf(secrets);
    }
  }
}
