package io.signalbox.agents.tool.mcp.stdio;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.modelcontextprotocol.json.McpJsonMapper;
import io.modelcontextprotocol.spec.McpSchema.JSONRPCMessage;
import io.modelcontextprotocol.spec.McpSchema.JSONRPCNotification;
import io.modelcontextprotocol.spec.McpSchema.JSONRPCRequest;
import io.modelcontextprotocol.spec.McpSchema.JSONRPCResponse;
import io.signalbox.protocol.support.json.UntrustedJson;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Parses the JSON-RPC messages in a line of process output. The line may also be a banner or a log
 * entry.
 */
record StdioMessageParser(McpJsonMapper mapper) {
  /** Returns the messages in the line, or an empty list if it has none. */
  List<JSONRPCMessage> parse(String line) {
    int start = line.indexOf('{');
    int batch = line.indexOf('[');
    if (start < 0) {
      return List.of();
    }
    List<JSONRPCMessage> messages = new ArrayList<>();
    // A prompt or a colour code may precede the message on its line.
    for (int from : batch >= 0 && batch < start ? new int[] {batch, start} : new int[] {start}) {
      try {
        JsonNode tree = UntrustedJson.READER.readTree(line.substring(from));
        for (JsonNode element : tree.isArray() ? tree : List.of(tree)) {
          messages.add(toMessage(element));
        }
        return messages;
      } catch (IOException | IllegalArgumentException e) {
        messages.clear();
      }
    }
    return messages;
  }

  private JSONRPCMessage toMessage(JsonNode tree) {
    if (!tree.has("jsonrpc")) {
      throw new IllegalArgumentException("The value is not a JSON-RPC message.");
    }
    if (tree.has("method")) {
      return tree.has("id")
          ? mapper.convertValue(tree, JSONRPCRequest.class)
          : mapper.convertValue(tree, JSONRPCNotification.class);
    }
    if (tree instanceof ObjectNode response && response.path("result").isNull()) {
      response.putObject("result"); // The SDK rejects a response without a result.
    }
    return mapper.convertValue(tree, JSONRPCResponse.class);
  }
}
