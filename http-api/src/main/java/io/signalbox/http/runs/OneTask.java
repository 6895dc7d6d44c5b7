package io.signalbox.http.runs;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.http.wire.Answer;
import io.signalbox.http.wire.Call;
import io.signalbox.http.wire.Problem;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.LegacyErrorPhrases;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.run.RunView;
import io.signalbox.protocol.run.WorkflowError;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Executes tool calls and agent messages as hidden runs of built-in single-task workflows. It waits
 * for the run and returns its result as a direct response.
 */
public final class OneTask {
  private static final Duration LIMITED = Duration.ofSeconds(10);

  private final Rooms rooms;
  private final Starter starter;
  private final Duration patience;

  public OneTask(Rooms rooms, Starter starter, Duration patience) {
    this.rooms = rooms;
    this.starter = starter;
    this.patience = patience;
  }

  /** Starts the run and waits for it. {@code done} builds the response for a completed run. */
  public CompletionStage<Answer> run(
      Call call, String workflow, JsonNode input, Function<RunView, Answer> done) {
    return starter
        .start(call, Starter.Wanted.builtin(workflow, input), Optional.of(patience))
        .thenCompose(run -> rooms.runs().whole(new RunId(call.tenant(), run.id()), run))
        .thenApply(
            run ->
                switch (run.status()) {
                  case COMPLETED -> done.apply(run);
                  case FAULTED, CANCELLED -> throw failed(run);
                  case PENDING, RUNNING, WAITING, SUSPENDED -> pending(run);
                });
  }

  private static Answer pending(RunView run) {
    ObjectNode body = Json.object().put("run", run.id()).put("status", run.status().text());
    body.set("waitingFor", Json.tree(run.waitingFor()));
    run.waitingFor().stream()
        .filter(it -> it.kind().equals("approval"))
        .flatMap(it -> it.id().stream())
        .findFirst()
        .ifPresent(id -> body.put("approvalId", id));
    return Answer.accepted(body).withHeader("Location", "/v1/runs/" + run.id());
  }

  public static Problem failed(RunView run) {
    Problem problem =
        run.error()
            .map(error -> problem(error).withCode(error.errorCode()))
            .orElseGet(
                () ->
                    Problem.conflict("The call was cancelled before it completed.")
                        .withCode(ErrorCode.RUN_CANCELLED));
    return problem.with("run", TextNode.valueOf(run.id()));
  }

  /**
   * Maps a workflow error to a problem. The gateway's own refusals keep their status and name the
   * rule, and an external failure becomes a 502. The policy engine's refusals are recognized by
   * their title.
   */
  private static Problem problem(WorkflowError error) {
    String kind = error.type().substring(error.type().lastIndexOf('/') + 1);
    String detail = error.title() + error.detail().map(more -> ": " + more).orElse("");
    if (error.status() == 429) {
      return Problem.of(429, "limited", "Limited", detail)
          .retryAfter(error.retryAfter().orElse(LIMITED));
    }
    if (error.status() == 403
        && (error.rule().isPresent()
            || LegacyErrorPhrases.isRefusal(error.code(), error.title()))) {
      return Problem.of(403, "not-allowed", "Not permitted", detail)
          .with("rule", TextNode.valueOf(error.rule().orElse("tool-approvers")));
    }
    if (kind.equals("validation")) {
      return error.status() == 404 ? Problem.notFound(detail) : Problem.invalid(detail);
    }
    return Problem.of(502, "bad-gateway", "The call failed", detail);
  }
}
