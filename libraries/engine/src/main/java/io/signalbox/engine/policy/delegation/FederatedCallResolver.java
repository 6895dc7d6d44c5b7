package io.signalbox.engine.policy.delegation;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.tool.ToolDefinition;
import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;

/** Resolves a workflow's {@code call: mcp} to one of the tenant's tools. All methods are pure. */
public final class FederatedCallResolver {
  private FederatedCallResolver() {}

  /** A tool and its arguments. */
  public record ResolvedCall(String tool, JsonNode arguments) {}

  /** Returns whether a tool call is written in the {@code call: mcp} form. */
  public static boolean isFederated(JsonNode with) {
    return with.has("transport");
  }

  /**
   * Resolves the call. The result is empty if no federated server uses that transport and offers
   * that name.
   */
  public static Optional<ResolvedCall> resolve(Collection<ToolDefinition> tools, JsonNode with) {
    JsonNode parameters = with.path("parameters");
    String method = with.path("method").asText();
    String operation =
        switch (method) {
          case "prompts/get" -> "get-prompt";
          case "resources/read" -> "read-resource";
          default -> "";
        };
    boolean tool = operation.isEmpty();
    JsonNode arguments = tool ? parameters.path("arguments") : parameters;
    return tools.stream()
        .filter(it -> it.kind().equals("mcp"))
        .filter(it -> matchesTransport(it.config().path("reach"), with.path("transport")))
        .filter(it -> it.config().path("does").asText().equals(operation))
        .filter(
            it ->
                !tool || it.config().path("tool").asText().equals(parameters.path("name").asText()))
        .min(Comparator.comparing(ToolDefinition::name))
        .map(it -> new ResolvedCall(it.name(), arguments.isObject() ? arguments : Json.object()));
  }

  private static boolean matchesTransport(JsonNode connection, JsonNode transport) {
    JsonNode stdio = transport.path("stdio");
    if (stdio.isObject()) {
      JsonNode arguments = stdio.path("arguments");
      return connection.path("command").asText().equals(stdio.path("command").asText())
          && (arguments.isArray() ? arguments : Json.object().putArray("none"))
              .equals(connection.path("args"));
    }
    JsonNode endpoint = transport.at("/http/endpoint");
    String uri = endpoint.isObject() ? endpoint.path("uri").asText() : endpoint.asText();
    return connection.path("url").isTextual() && connection.path("url").asText().equals(uri);
  }
}
