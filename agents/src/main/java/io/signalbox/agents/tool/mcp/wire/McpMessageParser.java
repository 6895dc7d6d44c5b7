package io.signalbox.agents.tool.mcp.wire;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.signalbox.protocol.support.json.UntrustedJson;
import java.util.List;
import java.util.stream.Stream;

/** Finds the JSON-RPC messages in a server's output, which may also be a banner or a log entry. */
public final class McpMessageParser {
  private McpMessageParser() {}

  /** Returns the messages in the text, or an empty list if it has none. */
  public static List<JsonNode> parse(String text) {
    // A prompt or a colour code may precede the message on its line.
    int start = text.indexOf('{');
    int batch = text.indexOf('[');
    List<JsonNode> messages = batch >= 0 && batch < start ? parseFrom(text, batch) : List.of();
    return messages.isEmpty() && start >= 0 ? parseFrom(text, start) : messages;
  }

  private static List<JsonNode> parseFrom(String text, int start) {
    JsonNode tree = UntrustedJson.parse(text.substring(start)).orElse(MissingNode.getInstance());
    Stream<JsonNode> messages = tree.isArray() ? tree.valueStream() : Stream.of(tree);
    return messages.filter(it -> it.has("jsonrpc")).toList();
  }
}
