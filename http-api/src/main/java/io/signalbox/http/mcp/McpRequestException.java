package io.signalbox.http.mcp;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.ProblemMapper;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.support.concurrent.StageFailures;
import java.util.function.Supplier;

/** A failure that is returned to an MCP client as a JSON-RPC error. */
final class McpRequestException extends RuntimeException {
  private final int code;
  private final String uri;
  private final String errorCodeId;

  McpRequestException(int code, String detail) {
    this(code, detail, "", McpJsonRpc.generalCode(code).id());
  }

  private McpRequestException(int code, String detail, String uri, String errorCodeId) {
    super(detail, null, false, false);
    this.code = code;
    this.uri = uri;
    this.errorCodeId = errorCodeId;
  }

  static McpRequestException invalid(String detail) {
    return new McpRequestException(McpJsonRpc.INVALID_PARAMS, detail);
  }

  static McpRequestException methodNotFound(String method) {
    return new McpRequestException(
        McpJsonRpc.METHOD_NOT_FOUND, "There is no method " + method + ".");
  }

  /** Returns the response with the result of blocking work, or with its failure. */
  static JsonNode respond(JsonNode id, Supplier<JsonNode> result) {
    try {
      return McpJsonRpc.result(id, result.get());
    } catch (RuntimeException | StackOverflowError e) {
      return of(e).toRpcError(id);
    }
  }

  static McpRequestException resourceNotFound(String uri) {
    String detail = "There is no resource " + uri;
    return new McpRequestException(
        McpJsonRpc.RESOURCE_NOT_FOUND, detail, uri, ErrorCode.NOT_FOUND.id());
  }

  static McpRequestException connectionRequired(String detail) {
    return new McpRequestException(
        McpJsonRpc.INTERNAL_ERROR, detail, "", ErrorCode.CONNECTION_REQUIRED.id());
  }

  ObjectNode toRpcError(JsonNode id) {
    ObjectNode message = McpJsonRpc.error(id, code, String.valueOf(getMessage()));
    ObjectNode data = message.withObject("/error/data").put("code", errorCodeId);
    if (!uri.isEmpty()) {
      data.put("uri", uri);
    }
    return message;
  }

  static McpRequestException of(Throwable failure) {
    Throwable cause = StageFailures.unwrap(failure);
    if (cause instanceof McpRequestException requestError) {
      return requestError;
    }
    ProblemException problem = ProblemMapper.toProblem(cause);
    boolean isCallersFault = problem.status() == 404 || problem.status() == 422;
    int code = isCallersFault ? McpJsonRpc.INVALID_PARAMS : McpJsonRpc.INTERNAL_ERROR;
    return new McpRequestException(code, problem.detail(), "", problem.errorCodeId());
  }
}
