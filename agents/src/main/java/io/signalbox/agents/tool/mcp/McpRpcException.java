package io.signalbox.agents.tool.mcp;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Json;

/** A JSON-RPC error, from a server or for one. */
final class McpRpcException extends RuntimeException {
  static final int INTERNAL_ERROR = -32603;
  static final int METHOD_NOT_FOUND = -32601;

  private final transient JsonNode error;

  McpRpcException(JsonNode error) {
    super(error.path("message").asText(), null, false, false);
    this.error = error;
  }

  McpRpcException(int code, String message) {
    this(Json.object().put("code", code).put("message", message));
  }

  JsonNode error() {
    return error;
  }
}
