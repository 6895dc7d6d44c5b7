package io.signalbox.protocol.mcp;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.google.common.collect.Comparators;
import io.signalbox.protocol.tool.ToolDefinition;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Predicate;

/** Reads the parts of a server's offer that decide which clients can use a tool. It is pure. */
public final class McpToolMetadata {
  /** The client extension for MCP Apps. */
  public static final String APPS = "io.modelcontextprotocol/ui";

  /** The field of an offer that names, by tool, the capabilities that a client needs. */
  public static final String NEEDS = "needs";

  /** The field of an offer that has, by tool, the digests of its forms for capable clients. */
  public static final String VARIANTS = "variants";

  /** The field of a tool's config that marks it as meant only for the page of an MCP App. */
  public static final String APP_ONLY = "appOnly";

  /** The field of an offer that names the administrator under whose account it was listed. */
  public static final String LISTED_BY = "listedBy";

  private static final int MAX_TIMEOUTS = 10;
  private static final Duration MAX_DURATION = Duration.ofHours(1);

  private McpToolMetadata() {}

  /** Returns how long a call may take. An MCP server's progress restarts the tool's timeout. */
  public static Duration maxDuration(ToolDefinition tool) {
    if (!tool.kind().equals("mcp")) {
      return tool.timeout();
    }
    Duration extended = Comparators.min(tool.timeout().multipliedBy(MAX_TIMEOUTS), MAX_DURATION);
    return Comparators.max(tool.timeout(), extended);
  }

  /** Returns the current {@code _meta} of a tool or prompt. No model reads it, so it has no pin. */
  public static JsonNode find(JsonNode offer, String kind, String name) {
    var named = offer.path(kind).valueStream().filter(it -> it.path("name").asText().equals(name));
    return named.findFirst().orElse(MissingNode.getInstance()).path("_meta");
  }

  /** Returns whether a tool with this {@code _meta} must not be offered to a model. */
  public static boolean isAppOnly(JsonNode metadata) {
    JsonNode visibility = metadata.path("ui").path("visibility");
    return visibility.isArray()
        && visibility.valueStream().noneMatch(it -> it.asText().equals("model"));
  }

  /** Returns whether a client with these capabilities can use the tool. */
  public static boolean suits(JsonNode offer, String tool, JsonNode capabilities) {
    Predicate<String> declared =
        it -> capabilities.has(it) || capabilities.path("extensions").has(it);
    return offer.path(NEEDS).path(tool).valueStream().map(JsonNode::asText).allMatch(declared)
        && (declared.test(APPS) || !isAppOnly(find(offer, "tools", tool)));
  }

  /** Returns the server of a tool of kind mcp. */
  public static Optional<String> serverOf(ToolDefinition tool) {
    return tool.kind().equals("mcp")
        ? Optional.of(tool.config().path("server").asText())
        : Optional.empty();
  }
}
