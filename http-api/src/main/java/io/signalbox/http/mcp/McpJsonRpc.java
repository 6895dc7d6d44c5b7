package io.signalbox.http.mcp;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.support.platform.BuildInfo;
import java.util.List;

/** JSON-RPC error codes and message builders, and the MCP revisions with sessions. */
public final class McpJsonRpc {
  public static final int PARSE_ERROR = -32700;
  public static final int INVALID_REQUEST = -32600;
  public static final int METHOD_NOT_FOUND = -32601;
  public static final int INVALID_PARAMS = -32602;
  public static final int INTERNAL_ERROR = -32603;
  public static final int RESOURCE_NOT_FOUND = -32002;

  /** The revisions with sessions, newest first. */
  public static final List<String> VERSIONS = List.of("2025-11-25", "2025-06-18", "2025-03-26");

  /** The revision whose streams start with a resumable event ID and may be closed early. */
  private static final String POLLING_VERSION = "2025-11-25";

  /** The revision that has tasks. */
  public static final String TASKS_VERSION = "2025-11-25";

  private McpJsonRpc() {}

  public static boolean supportsPolling(String version) {
    return version.equals(POLLING_VERSION);
  }

  /** Returns the gateway's server information. */
  public static ObjectNode serverInfo() {
    return Json.object()
        .put("name", "signalbox")
        .put("title", "Signalbox")
        .put("version", BuildInfo.VERSION);
  }

  /** Returns the requested revision if it is supported, and otherwise the newest one. */
  public static String negotiateVersion(String requested) {
    return VERSIONS.contains(requested) ? requested : VERSIONS.getFirst();
  }

  public static ObjectNode result(JsonNode id, JsonNode result) {
    ObjectNode message = message();
    message.set("id", id);
    message.set("result", result);
    return message;
  }

  /** Returns the general code of the gateway for a JSON-RPC error number. */
  public static ErrorCode generalCode(int number) {
    return switch (number) {
      case PARSE_ERROR, INVALID_REQUEST -> ErrorCode.MALFORMED_REQUEST;
      case METHOD_NOT_FOUND -> ErrorCode.METHOD_NOT_ALLOWED;
      case INVALID_PARAMS -> ErrorCode.INVALID_REQUEST;
      case INTERNAL_ERROR -> ErrorCode.INTERNAL_ERROR;
      case RESOURCE_NOT_FOUND -> ErrorCode.NOT_FOUND;
      default -> ErrorCode.UNSUPPORTED_PROTOCOL;
    };
  }

  public static ObjectNode error(JsonNode id, int code, String detail) {
    ObjectNode message = message();
    message.set("id", id.isMissingNode() ? NullNode.getInstance() : id);
    ObjectNode data =
        message.putObject("error").put("code", code).put("message", detail).putObject("data");
    data.put("code", generalCode(code).id());
    return message;
  }

  public static ObjectNode notification(String method, JsonNode params) {
    ObjectNode message = message().put("method", method);
    message.set("params", params);
    return message;
  }

  public static ObjectNode request(String id, String method, JsonNode params) {
    ObjectNode message = message().put("id", id).put("method", method);
    message.set("params", params);
    return message;
  }

  private static ObjectNode message() {
    return Json.object().put("jsonrpc", "2.0");
  }
}
