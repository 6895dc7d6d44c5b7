package io.signalbox.protocol.run;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import java.util.List;
import java.util.Optional;

/**
 * A call that a workflow's task makes without a tool: an HTTP, OpenAPI or A2A request, or a
 * process. Policies name it {@code call:http} or {@code run:shell}, which no tool can be named.
 */
public record TaskCall(CallKind kind, String target, OnUnknownOutcome onUnknownOutcome) {

  /** The field of an approval's details that holds the call. */
  public static final String FIELD = "taskCall";

  /** The names of all such calls. */
  public static final List<String> NAMES =
      List.of(
          "call:http",
          "call:openapi",
          "call:a2a",
          "run:shell",
          "run:container",
          "run:script:python",
          "run:script:js");

  /** Returns whether a name or a pattern is meant for such calls. A bare wildcard is not. */
  public static boolean isName(String name) {
    return name.startsWith("call:") || name.startsWith("run:");
  }

  /** Returns the call that an approval of this name and with these details is about, if any. */
  public static Optional<TaskCall> find(Optional<String> name, JsonNode details) {
    return name.filter(it -> isName(it) && details.has(FIELD))
        .map(_ -> Json.fromTree(details.get(FIELD), TaskCall.class));
  }

  /** Returns the call, if calls of this kind have no tool. */
  public static Optional<TaskCall> of(RunEvent.CallDispatched call) {
    return switch (call.kind()) {
      case HTTP, OPENAPI, A2A, PROCESS ->
          Optional.of(new TaskCall(call.kind(), call.target(), call.onUnknownOutcome()));
      case TOOL, AGENT, WORKFLOW, APPROVAL, MODEL, JOB -> Optional.empty();
    };
  }

  /** Returns the name by which rules select the call. */
  public String name() {
    return kind == CallKind.PROCESS ? "run:" + target : "call:" + kind.text();
  }
}
