package io.signalbox.a2a.server;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.ProblemMapper;
import io.signalbox.http.mcp.McpJsonRpc;
import io.signalbox.protocol.ErrorCode;

/** An Agent2Agent protocol error (sections 5.4 and 9.5). */
final class A2aException extends RuntimeException {
  /** The error kinds. The constant's name is sent as the reason in the error details. */
  enum Kind {
    JSON_PARSE(-32700),
    INVALID_REQUEST(-32600),
    METHOD_NOT_FOUND(-32601),
    INVALID_PARAMS(-32602),
    INTERNAL(-32603),
    TASK_NOT_FOUND(-32001),
    TASK_NOT_CANCELABLE(-32002),
    UNSUPPORTED_OPERATION(-32004),
    CONTENT_TYPE_NOT_SUPPORTED(-32005),
    VERSION_NOT_SUPPORTED(-32009);
    private final int code;

    Kind(int code) {
      this.code = code;
    }

    ErrorCode errorCode() {
      return switch (this) {
        case TASK_NOT_FOUND -> ErrorCode.RUN_NOT_FOUND;
        case TASK_NOT_CANCELABLE -> ErrorCode.RUN_STATE_CONFLICT;
        case CONTENT_TYPE_NOT_SUPPORTED -> ErrorCode.UNSUPPORTED_MEDIA_TYPE;
        case UNSUPPORTED_OPERATION, VERSION_NOT_SUPPORTED -> ErrorCode.UNSUPPORTED_PROTOCOL;
        case JSON_PARSE, INVALID_REQUEST, METHOD_NOT_FOUND, INVALID_PARAMS, INTERNAL ->
            McpJsonRpc.generalCode(code);
      };
    }

    A2aException withMessage(String reason) {
      return new A2aException(this, reason);
    }
  }

  private final Kind kind;

  private A2aException(Kind kind, String reason) {
    super(reason, null, false, false);
    this.kind = kind;
  }

  static A2aException invalid(String reason) {
    return Kind.INVALID_PARAMS.withMessage(reason);
  }

  static ObjectNode toRpcError(JsonNode id, RuntimeException failure) {
    if (!(failure instanceof A2aException a2aError)) {
      ProblemException problem = ProblemMapper.toProblem(failure);
      Kind kind = problem.status() < 500 ? Kind.INVALID_PARAMS : Kind.INTERNAL;
      ObjectNode response = toRpcError(id, kind.withMessage(problem.detail()));
      response.withObject("/error/data/0/metadata").put("code", problem.errorCodeId());
      return response;
    }
    ObjectNode message =
        McpJsonRpc.error(id, a2aError.kind.code, String.valueOf(a2aError.getMessage()));
    ObjectNode info = message.withObjectProperty("error").putArray("data").addObject();
    info.put("@type", "type.googleapis.com/google.rpc.ErrorInfo")
        .put("reason", a2aError.kind.name())
        .put("domain", "a2a-protocol.org")
        .putObject("metadata")
        .put("code", a2aError.kind.errorCode().id());
    return message;
  }
}
