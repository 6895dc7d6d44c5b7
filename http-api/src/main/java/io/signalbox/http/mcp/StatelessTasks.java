package io.signalbox.http.mcp;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.runs.OneTask;
import io.signalbox.http.runs.Rooms;
import io.signalbox.http.wire.Call;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.run.ApprovalView;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.run.RunView;
import io.signalbox.protocol.run.WorkflowError;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Implements the tasks of revision 2026-07-28 (extension {@code io.modelcontextprotocol/tasks}).
 * The gateway turns a call into a task if it is slow or is waiting for a person. As in {@link
 * McpTasks}, the task is the call's run.
 */
final class StatelessTasks {
  private static final Set<String> METHODS = Set.of("tasks/get", "tasks/update", "tasks/cancel");

  private final Rooms rooms;
  private final McpTasks tasks;
  private final McpApprovals approvals;

  StatelessTasks(Rooms rooms, McpTasks tasks, McpApprovals approvals) {
    this.rooms = rooms;
    this.tasks = tasks;
    this.approvals = approvals;
  }

  static boolean takes(String method) {
    return METHODS.contains(method);
  }

  /** Builds the response to a call whose run is still active. */
  static ObjectNode created(RunView run) {
    return shown(run, status(run)).put("resultType", "task");
  }

  CompletionStage<JsonNode> answer(Call call, String method, JsonNode params) {
    return tasks
        .find(call, params.path("taskId").asText())
        .thenCompose(
            run ->
                switch (method) {
                  case "tasks/update" -> update(call, run, params.path("inputResponses"));
                  case "tasks/cancel" -> cancel(call, run);
                  default -> get(call, run, Modern.capabilities(params));
                });
  }

  private CompletionStage<JsonNode> get(Call call, RunView run, JsonNode capabilities) {
    if (run.status().ended()) {
      return rooms
          .runs()
          .whole(new RunId(call.tenant(), run.id()), run)
          .thenApply(StatelessTasks::ended);
    }
    return approvals
        .askable(call, capabilities, run)
        .thenApply(ask -> ask.map(it -> asking(run, it)).orElseGet(() -> shown(run, status(run))));
  }

  private static ObjectNode asking(RunView run, ApprovalView ask) {
    ObjectNode task = shown(run, "input_required");
    ObjectNode question = Json.object().put("method", "elicitation/create");
    question.set("params", McpApprovals.form(ask));
    task.putObject("inputRequests").set(ask.id(), question);
    return task;
  }

  /** Converts an ended run. A failed tool call has a result, whereas a protocol error has none. */
  private static ObjectNode ended(RunView run) {
    ObjectNode task = shown(run, status(run));
    switch (run.status()) {
      case COMPLETED -> task.set("result", McpResults.of(run).apply(run));
      case FAULTED -> {
        String why = OneTask.failed(run).detail();
        String errorCodeId = OneTask.failed(run).errorCodeId();
        if (broken(run)) {
          task.putObject("error")
              .put("code", Rpc.INTERNAL)
              .put("message", why)
              .putObject("data")
              .put("code", errorCodeId);
        } else {
          task.set("result", McpResults.failureWithCode(why, errorCodeId));
        }
      }
      case CANCELLED, PENDING, RUNNING, WAITING, SUSPENDED -> {}
    }
    return task;
  }

  /** Returns whether a federated server responded with a protocol error. */
  private static boolean broken(RunView run) {
    Optional<WorkflowError> error = run.error();
    return McpTasks.isRaw(run.labels())
        && error.filter(it -> it.status() == 502 && it.type().endsWith("/runtime")).isPresent();
  }

  private static String status(RunView run) {
    return switch (run.status()) {
      case PENDING, RUNNING, WAITING, SUSPENDED -> "working";
      case COMPLETED -> "completed";
      case FAULTED -> broken(run) ? "failed" : "completed";
      case CANCELLED -> "cancelled";
    };
  }

  private static ObjectNode shown(RunView run, String status) {
    ObjectNode task =
        Json.object()
            .put("taskId", run.id())
            .put("status", status)
            .put("createdAt", run.startedAt().toString())
            .put("lastUpdatedAt", run.endedAt().orElse(run.startedAt()).toString())
            .putNull(
                "ttlMs") // A task has no TTL of its own, because the retention settings determine
                         // how long runs are kept.
            .put("pollIntervalMs", McpTasks.POLL);
    McpApprovals.of(run).ifPresent(id -> task.put("statusMessage", "waiting for approval " + id));
    return task;
  }

  /** Applies the response to the pending input request. Responses to other requests are ignored. */
  private CompletionStage<JsonNode> update(Call call, RunView run, JsonNode responses) {
    CompletionStage<?> decided =
        approvals
            .askable(call, Json.object().set("elicitation", Json.object()), run)
            .thenCompose(
                ask ->
                    ask.filter(it -> responses.has(it.id()))
                        .map(it -> approvals.decided(call, it, responses.path(it.id())))
                        .orElseGet(() -> CompletableFuture.completedStage(false)));
    return decided.thenApply(_ -> Json.object());
  }

  private CompletionStage<JsonNode> cancel(Call call, RunView run) {
    if (run.status().ended()) {
      return CompletableFuture.completedStage(Json.object());
    }
    return rooms
        .runs()
        .ask(
            new RunId(call.tenant(), run.id()),
            to ->
                new RunCommand.Control(
                    RunCommand.Verb.CANCEL,
                    call.by().id(),
                    Optional.of("The MCP client cancelled its task."),
                    Optional.empty(),
                    to))
        .thenApply(_ -> Json.object());
  }
}
