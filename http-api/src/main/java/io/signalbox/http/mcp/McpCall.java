package io.signalbox.http.mcp;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.mcp.McpSessionCommand.Reply;

/** One request and the stream on which it is answered. */
record McpCall(
    ApiCall call,
    String session,
    Reply.Begun begun,
    JsonNode id,
    String method,
    JsonNode params,
    long deadline) {
  RunId runId(String run) {
    return new RunId(call.tenant(), run);
  }

  boolean isToolCall() {
    return method.equals("tools/call");
  }

  /** Returns whether the response carries a tool's result, as that for a task also does. */
  boolean expectsToolResult() {
    return isToolCall() || awaitsTask();
  }

  /** Returns whether the client waits for the end of a task, even while a person must act. */
  boolean awaitsTask() {
    return method.equals("tasks/result");
  }

  boolean isStateless() {
    return McpStatelessProtocol.isStatelessVersion(begun.version());
  }

  /**
   * Returns whether the client supports tasks, so that a slow call can become one instead of
   * blocking.
   */
  boolean mayBecomeTask() {
    return isStateless()
        && isToolCall()
        && McpStatelessProtocol.supportsTasks(begun.capabilities());
  }

  /**
   * Returns whether the client requested a task, which is acknowledged immediately and whose result
   * is fetched later.
   */
  boolean isTaskRequest() {
    return begun.version().equals(McpJsonRpc.TASKS_VERSION) && params.path("task").isObject();
  }
}
