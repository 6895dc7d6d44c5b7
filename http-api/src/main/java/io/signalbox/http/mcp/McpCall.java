package io.signalbox.http.mcp;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.access.Caller;
import io.signalbox.protocol.access.OwnedNames;
import io.signalbox.protocol.mcp.McpPins;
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

  RunId ownRun() {
    return runId(begun.run());
  }

  /** Returns the tool's name, or else the method. */
  String target() {
    return isToolCall() ? params.path("name").asText() : method;
  }

  /** Returns the digest that equal requests share. It is stored, so it must not change. */
  String key() {
    ObjectNode identity = Json.object().put("by", OwnedNames.key(call.caller().owner()));
    identity.put("for", call.caller().onBehalfOf().map(Caller.Behalf::id).orElse(""));
    identity.put("tool", params.path("name").asText());
    JsonNode arguments = params.path("arguments");
    identity.set("arguments", arguments.isObject() ? arguments : Json.object());
    if (!isToolCall()) {
      // Only the name of a tool has been made independent of the address.
      identity.put(method, params.path("uri").asText()).set("address", Json.tree(call.path()));
    }
    return McpPins.digest(identity);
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
