package io.signalbox.http.runs;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.ProblemException;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.LegacyErrorPhrases;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.run.RunView;
import io.signalbox.protocol.run.WorkflowError;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Executes tool calls and agent messages as hidden runs of built-in single-task workflows. It waits
 * for the run and returns its result as a direct response.
 */
public record SingleTaskRunner(ModuleClients modules, RunStarter starter, Duration timeout) {
  private static final Duration DEFAULT_RETRY_AFTER = Duration.ofSeconds(10);
  private static final Set<ErrorCode> CONFLICTS =
      Set.of(
          ErrorCode.CONFLICT,
          ErrorCode.SESSION_BUSY,
          ErrorCode.INTERRUPTED,
          ErrorCode.ACTION_UNREPORTED);

  /**
   * Starts the run and waits for it. {@code onCompleted} builds the response for a completed run.
   */
  public CompletionStage<ApiResponse> run(
      ApiCall call, String workflow, JsonNode input, Function<RunView, ApiResponse> onCompleted) {
    RunStarter.StartRequest request = RunStarter.StartRequest.builtin(workflow, input);
    return respond(call, starter.start(call, request, Optional.of(timeout)), onCompleted);
  }

  /** Waits for a run that has been started, and responds as {@link #run} does. */
  public CompletionStage<ApiResponse> await(
      ApiCall call, RunId run, Function<RunView, ApiResponse> onCompleted) {
    return respond(call, starter.awaitSettled(call, run, timeout), onCompleted);
  }

  /** Responds for a run for which the caller waits itself. */
  public CompletionStage<ApiResponse> respond(
      ApiCall call, CompletionStage<RunView> settled, Function<RunView, ApiResponse> onCompleted) {
    return settled
        .thenCompose(run -> modules.runs().loadBlobs(new RunId(call.tenant(), run.id()), run))
        .thenApply(
            run ->
                switch (run.status()) {
                  case COMPLETED -> onCompleted.apply(run);
                  case FAULTED, CANCELLED -> throw toProblem(run);
                  case PENDING, RUNNING, WAITING, SUSPENDED -> pendingResponse(run);
                });
  }

  private static ApiResponse pendingResponse(RunView run) {
    ObjectNode body = Json.object().put("run", run.id()).put("status", run.status().text());
    body.set("waitingFor", Json.tree(run.waitingFor()));
    run.awaited("approval").findFirst().ifPresent(id -> body.put("approvalId", id));
    return ApiResponse.accepted(body).withHeader("Location", "/v1/runs/" + run.id());
  }

  public static ProblemException toProblem(RunView run) {
    var failure = run.error().map(error -> problemFor(error).withCode(error.errorCode()));
    ProblemException problem =
        failure.orElseGet(
            () ->
                ProblemException.conflict(
                        "The call was cancelled. If it had been sent, it may have taken effect, and the history of run %s records its outcome."
                            .formatted(run.id()))
                    .withCode(ErrorCode.RUN_CANCELLED));
    return problem.withMember("run", TextNode.valueOf(run.id()));
  }

  /**
   * Maps a workflow error to a problem. The gateway's own refusals keep their status and name the
   * rule, and an external failure becomes a 502. The policy engine's refusals are recognized by
   * their title.
   */
  private static ProblemException problemFor(WorkflowError error) {
    String kind = error.type().substring(error.type().lastIndexOf('/') + 1);
    String detail = error.title() + error.detail().map(text -> ": " + text).orElse("");
    if (error.status() == 429) {
      return limited(error, detail);
    }
    if (error.status() == 403
        && (error.rule().isPresent()
            || LegacyErrorPhrases.isRefusal(error.code(), error.title()))) {
      return ProblemException.of(403, "not-allowed", detail)
          .withMember("rule", TextNode.valueOf(error.rule().orElse("tool-approvers")));
    }
    if (error.errorCode() == ErrorCode.CONTEXT_LENGTH_EXCEEDED) {
      // Clients retry a 502, which cannot help here. The title would blame the connection.
      return ProblemException.invalid(error.detail().orElse(detail));
    }
    if (kind.equals("runtime") && CONFLICTS.contains(error.errorCode())) {
      return ProblemException.conflict(error.detail().orElse(detail));
    }
    if (kind.equals("validation")) {
      return error.status() == 404
          ? ProblemException.notFound(detail)
          : ProblemException.invalid(detail);
    }
    return ProblemException.of(502, "bad-gateway", detail);
  }

  /** A limit of the gateway that states no delay never resets, so a retry would not help. */
  private static ProblemException limited(WorkflowError error, String detail) {
    ProblemException problem = ProblemException.of(429, "limited", detail);
    if (error.rule().isEmpty()) {
      return problem.retryAfter(error.retryAfter().orElse(DEFAULT_RETRY_AFTER));
    }
    ProblemException timed = error.retryAfter().map(problem::retryAfter).orElse(problem);
    return timed.withMember("rule", TextNode.valueOf(error.rule().get()));
  }
}
