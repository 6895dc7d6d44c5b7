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
final class TaskNews {
  private static final Duration LOOK = Duration.ofSeconds(2);
  private static final JsonNode BRIEF = Json.object().put("historyLength", 0);
  private final Tasks tasks;
  private final boolean toItsEnd;
  private RunView run;
  private JsonNode status = NullNode.getInstance();
  private boolean over;

  /**
   * Follows the task until it ends or, unless {@code toItsEnd} is true, until it requires input.
   */
  TaskNews(Tasks tasks, RunView run, boolean toItsEnd) {
    this.tasks = tasks;
    this.run = run;
    this.toItsEnd = toItsEnd;
  }

  boolean isOver() {
    return over;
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
          .rooms()
          .runs()
          .call(
              tasks.id(run),
              LOOK,
              to -> new RunCommand.Follow(0, Integer.MAX_VALUE, !run.waitingFor().isEmpty(), to));
      run = tasks.get(run.id());
    }
    ObjectNode task = tasks.shown(run, BRIEF);
    over = toItsEnd ? run.status().ended() : !A2a.works(task);
    List<JsonNode> news = new ArrayList<>();
    if (first) {
      ObjectNode begun = task.deepCopy().without("artifacts");
      if (over) {
        begun.putObject("status").put("state", A2a.WORKING);
      }
      status = begun.path("status");
      news.add(Json.object().set("task", begun));
    }
    task.path("artifacts")
        .forEach(
            it ->
                news.add(
                    Json.object()
                        .set(
                            "artifactUpdate", about().put("lastChunk", true).set("artifact", it))));
    if (!status.equals(task.path("status"))) {
      status = task.path("status");
      news.add(Json.object().set("statusUpdate", about().set("status", status)));
    }
    return news;
  }

  private ObjectNode about() {
    return Json.object().put("taskId", run.id()).put("contextId", Tasks.context(run));
  }
}
