package io.signalbox.http.mcp;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.wire.Problem;
import io.signalbox.http.wire.Problems;
import io.signalbox.protocol.ErrorCode;
import java.util.concurrent.CompletionException;

/** A failure that is returned to an MCP client as a JSON-RPC error. */
final class McpFault extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final int code;
  private final String uri;
  private final String errorCodeId;

  McpFault(int code, String detail) {
    this(code, detail, "", Rpc.generalCode(code).id());
  }

  private McpFault(int code, String detail, String uri, String errorCodeId) {
    super(detail, null, false, false);
    this.code = code;
    this.uri = uri;
    this.errorCodeId = errorCodeId;
  }

  static McpFault noResource(String uri) {
    return new McpFault(
        Rpc.RESOURCE_NOT_FOUND, "There is no resource " + uri, uri, ErrorCode.NOT_FOUND.id());
  }

  ObjectNode message(JsonNode id) {
    ObjectNode message = Rpc.error(id, code, String.valueOf(getMessage()));
    ObjectNode data = message.withObject("/error/data").put("code", errorCodeId);
    if (!uri.isEmpty()) {
      data.put("uri", uri);
    }
    return message;
  }

  /** Returns whether the failure was caused by the request instead of by an internal error. */
  static boolean is(Throwable failure) {
    return cause(failure) instanceof McpFault;
  }

  private static Throwable cause(Throwable failure) {
    return failure instanceof CompletionException && failure.getCause() != null
        ? failure.getCause()
        : failure;
  }

  static McpFault of(Throwable failure) {
    Throwable cause = cause(failure);
    if (cause instanceof McpFault fault) {
      return fault;
    }
    Problem problem = Problems.of(cause);
    return new McpFault(
        problem.status() == 404 || problem.status() == 422 ? Rpc.INVALID_PARAMS : Rpc.INTERNAL,
        problem.detail(),
        "",
        problem.errorCodeId());
  }
}
