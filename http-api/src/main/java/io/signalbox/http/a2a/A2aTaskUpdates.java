package io.signalbox.http.a2a;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.a2a.A2a;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.run.RunView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Follows one task, returning first the task and then each change. Methods block, and only one
 * thread may use an instance at a time.
 */
final class A2aTaskUpdates {
  private static final Duration POLL_TIMEOUT = Duration.ofSeconds(2);
  private static final JsonNode WITHOUT_HISTORY = Json.object().put("historyLength", 0);
  private final A2aTasks tasks;
  private final boolean untilTerminal;
  private RunView run;
  private JsonNode status = NullNode.getInstance();
  private boolean finished;

  /**
   * Follows the task until it ends or, unless {@code untilTerminal} is true, until it requires
   * input.
   */
  A2aTaskUpdates(A2aTasks tasks, RunView run, boolean untilTerminal) {
    this.tasks = tasks;
    this.run = run;
    this.untilTerminal = untilTerminal;
  }

  boolean isFinished() {
    return finished;
  }

  RunView run() {
    return run;
  }

  /**
   * Returns the next updates as {@code StreamResponse} objects. The list is empty if nothing
   * happened for a while.
   */
  List<JsonNode> next() {
    boolean first = status.isNull();
    if (!first) {
      tasks
          .modules()
          .runs()
          .askCall(
              tasks.id(run),
              POLL_TIMEOUT,
              replyTo ->
                  new RunCommand.Follow(
                      0, Integer.MAX_VALUE, !run.waitingFor().isEmpty(), replyTo));
      run = tasks.get(run.id());
    }
    ObjectNode task = tasks.toTask(run, WITHOUT_HISTORY);
    finished = untilTerminal ? run.status().ended() : !A2a.isInProgress(task);
    List<JsonNode> updates = new ArrayList<>();
    if (first) {
      ObjectNode initial = task.deepCopy().without("artifacts");
      if (finished) {
        initial.putObject("status").put("state", A2a.WORKING);
      }
      status = initial.path("status");
      updates.add(Json.object().set("task", initial));
    }
    task.path("artifacts")
        .forEach(
            it ->
                updates.add(
                    Json.object()
                        .set(
                            "artifactUpdate",
                            newUpdate().put("lastChunk", true).set("artifact", it))));
    if (!status.equals(task.path("status"))) {
      status = task.path("status");
      updates.add(Json.object().set("statusUpdate", newUpdate().set("status", status)));
    }
    return updates;
  }

  private ObjectNode newUpdate() {
    return Json.object().put("taskId", run.id()).put("contextId", A2aTasks.context(run));
  }
}
