package io.signalbox.http.mcp;

import static io.signalbox.protocol.support.concurrent.Blocking.join;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.ProblemMapper;
import io.signalbox.http.runs.RunEntityClient;
import io.signalbox.http.runs.RunStarter;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.account.ConsentWait;
import io.signalbox.protocol.mcp.McpRequestMeta;
import io.signalbox.protocol.mcp.McpSessionCommand;
import io.signalbox.protocol.mcp.McpSessionCommand.Reply;
import io.signalbox.protocol.outage.NodeClock;
import io.signalbox.protocol.run.ApprovalView;
import io.signalbox.protocol.run.RunStatus;
import io.signalbox.protocol.run.RunView;
import io.signalbox.protocol.support.concurrent.Blocking;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles the MCP requests that reach external systems. Each request becomes a run under the usual
 * rules and is answered on its own stream. The run ID is derived from the session ID, so that
 * messages a server sends during the call reach the right client. A virtual thread serves each
 * request.
 */
record McpCallHandler(
    McpHttpSettings settings,
    Duration callTimeout,
    RunEntityClient runs,
    RunStarter starter,
    McpServerSessions sessions,
    McpCatalog catalog,
    McpApprovalElicitor approvals,
    McpConsentElicitor consents,
    McpTasks tasks,
    McpServerResponses serverResponses,
    McpPendingResults pendingResults) {
  private static final Logger LOG = LoggerFactory.getLogger(McpCallHandler.class);
  static final Set<String> METHODS =
      Set.of("tools/call", "prompts/get", "resources/read", "tasks/result");
  private static final String UNKNOWN_STATE =
      "This requestState is unknown. Send the request again without it.";
  private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

  CompletionStage<ApiResponse> begin(
      ApiCall call, String session, JsonNode id, String method, JsonNode params) {
    McpServerSessions.ResponseStream stream = sessions.newStream();
    Optional<JsonNode> progress =
        Optional.of(params.at("/_meta/progressToken")).filter(it -> !it.isMissingNode());
    long deadline = System.nanoTime() + settings.maxRequestDuration().toNanos();
    Optional<JsonNode> identity = Optional.of(McpStatelessProtocol.identifyingParams(params));
    return sessions
        .ask(
            call,
            session,
            to ->
                new McpSessionCommand.Begin(
                    call.caller(), id, progress, identity, findMeta(params), stream.sink(), to))
        .thenCompose(
            reply ->
                switch (reply) {
                  case Reply.Begun begun ->
                      serve(
                          new McpCall(call, session, begun, id, method, params, deadline), stream);
                  case Reply.Busy(String reason) -> {
                    sessions.discard(stream);
                    yield McpResponse.error(429, id, McpJsonRpc.INTERNAL_ERROR, reason);
                  }
                  case Reply.Gone _, Reply.There _ -> sessions.sessionNotFound(stream);
                });
  }

  /** The caller of an agent or a workflow has no say in the calls that it makes. */
  private static Optional<JsonNode> findMeta(JsonNode params) {
    boolean isIndirect = McpCatalog.isIndirect(params.path("name").asText());
    return Optional.ofNullable(params.get("_meta"))
        .map(it -> isIndirect ? McpRequestMeta.traceOnly(it) : it);
  }

  private CompletionStage<ApiResponse> serve(
      McpCall request, McpServerSessions.ResponseStream stream) {
    Thread.ofVirtual()
        .uncaughtExceptionHandler(
            (_, e) -> LOG.error("The response for run {} was lost.", request.begun().run(), e))
        .start(() -> finish(request, stream.abandoned()));
    return request.isStateless()
        ? sessions.statelessResponse(stream)
        : CompletableFuture.completedStage(sessions.resumableResponse(stream));
  }

  private void finish(McpCall request, CompletableFuture<Boolean> abandoned) {
    Runnable markIfGone =
        () -> {
          if (request.isToolCall() && abandoned.getNow(false)) {
            markGone(request.call(), request.begun().run());
          }
        };
    var _ = abandoned.thenRunAsync(markIfGone, Thread::startVirtualThread);
    JsonNode message;
    try {
      message = execute(request);
    } catch (RuntimeException | StackOverflowError e) {
      message = McpRequestException.of(e).toRpcError(request.id());
    }
    markIfGone.run(); // The run may have made its call after the client left.
    if (request.isStateless()) {
      message = McpStatelessProtocol.adaptResponse(message, request.method());
    }
    sessions
        .entity(request.call().tenant(), request.session())
        .tell(new McpSessionCommand.Finish(request.begun().run(), message));
  }

  private JsonNode execute(McpCall request) {
    if (request.awaitsTask()) {
      RunView task = tasks.find(request.call(), request.params().path("taskId").asText());
      return McpRunProgress.withRelatedTask(follow(request, task), task);
    }
    boolean isResumed = request.isStateless() && request.params().has("requestState");
    if (isResumed && request.isToolCall()) {
      return follow(request, findResumedRun(request));
    }
    Optional<RunView> earlier = findEarlierRun(request);
    // A resumed request may have bypassed admission control, so it must not start a run.
    if (isResumed && earlier.isEmpty()) {
      throw McpRequestException.invalid(UNKNOWN_STATE);
    }
    return earlier
        .map(run -> McpPendingResults.noteIfStale(follow(request, run), run, NodeClock.now()))
        .orElseGet(() -> start(request));
  }

  private McpRunPlanner.RunPlan plan(McpCall request) {
    JsonNode meta = McpRequestMeta.forServer(request.params().path("_meta"));
    return new McpRunPlanner(catalog, request.call(), request.begun().run(), meta)
        .plan(request.method(), request.params());
  }

  private JsonNode start(McpCall request) {
    ApiCall call = request.call();
    RunId id = request.runId(request.begun().run());
    McpRunPlanner.RunPlan plan = plan(request);
    Optional<String> unreported =
        request.isTaskRequest() ? Optional.empty() : pendingResults.takeUnreported(request);
    if (unreported.isPresent()) {
      return McpJsonRpc.result(
          request.id(),
          McpResults.failureWithCode(unreported.get(), ErrorCode.ACTION_UNREPORTED.id()));
    }
    if (request.isTaskRequest()) {
      RunView run = join(starter.start(call, plan.startRequest()));
      return McpJsonRpc.result(
          request.id(), Json.object().set("task", McpTasks.toTask(run, false)));
    }
    if (request.isStateless()) {
      // No client knows this ID yet, so the run need not look for a journal.
      var _ = runs.newRunId(() -> id, false);
    }
    join(starter.startUnlessFrozen(call, plan.startRequest()));
    if (!request.mayBecomeTask()) {
      return respond(request, awaitProgress(request, id), plan.result());
    }
    RunView run = join(runs.awaitSettled(id, settings.taskAfter()));
    if (ConsentWait.of(run).isPresent()) {
      return respond(request, new McpRunProgress(run, Optional.empty()), plan.result());
    }
    return run.status().ended()
        ? respond(request, loadResult(id, run), plan.result())
        : McpJsonRpc.result(request.id(), McpTasks.toStatelessTask(run).put("resultType", "task"));
  }

  /** Finds the run of the same call, if its caller was asked to come back for the result. */
  private Optional<RunView> findEarlierRun(McpCall request) {
    if (request.isTaskRequest()
        || (request.isToolCall()
            && !join(catalog.view(request.call()))
                .addressCovers(request.params().path("name").asText()))) {
      return Optional.empty();
    }
    Optional<String> pending = pendingResults.find(request);
    if (pending.isEmpty()) {
      return Optional.empty();
    }
    return join(ProblemException.emptyIfNotFound(runs.get(request.runId(pending.get()))))
        .filter(it -> it.status() != RunStatus.CANCELLED && !McpConsentElicitor.hasGivenUp(it))
        // Prompts and resources are no tasks, and reading one again does no harm.
        .filter(
            it ->
                request.isToolCall()
                    ? McpTasks.isOwnedBy(request.call(), it)
                    : !McpPendingResults.isStale(it, NodeClock.now()));
  }

  /** Returns the run that asked for the input which a repeated call carries. */
  private RunView findResumedRun(McpCall request) {
    RunView task = tasks.find(request.call(), request.params().path("requestState").asText());
    RunView run = join(runs.loadBlobs(request.runId(task.id()), task));
    if (!McpResults.matchesCall(run, request.params())) {
      throw McpRequestException.invalid("This requestState belongs to another request.");
    }
    return run;
  }

  /** Answers from a run that an earlier request started, after submitting any decision for it. */
  private JsonNode follow(McpCall request, RunView run) {
    Function<RunView, JsonNode> result =
        request.expectsToolResult() ? McpResults.converterFor(run) : plan(request).result();
    if (request.isStateless() && request.params().has("requestState")) {
      JsonNode responses = request.params().path("inputResponses");
      findApproval(request, run)
          .ifPresent(it -> approvals.submitDecision(request.call(), it, responses.path(it.id())));
    }
    consents.onRepeated(request, run);
    McpRunProgress progress = awaitProgress(request, request.runId(run.id()));
    return respond(request, progress, result);
  }

  /** Builds the response, and records whether the call's result still has to be delivered. */
  private JsonNode respond(
      McpCall request, McpRunProgress progress, Function<RunView, JsonNode> result) {
    JsonNode response =
        consents
            .respond(request, progress.run())
            .orElseGet(
                () ->
                    serverResponses.complete(
                        request, progress.run(), progress.toResponse(request, result)));
    String run = progress.run().id();
    boolean ended = progress.run().status().ended();
    if (!ended && !request.awaitsTask()) {
      pendingResults.markPending(request, progress.run());
    } else if (progress.run().status() == RunStatus.CANCELLED) {
      pendingResults.rememberIfIndirect(request.call(), progress.run());
    } else if (ended && !run.equals(request.begun().run())) {
      pendingResults.markDelivered(request, run);
    }
    return response;
  }

  /**
   * Waits until the run ends or needs a person. The client's user is asked once for each approval
   * that they may decide.
   */
  private McpRunProgress awaitProgress(McpCall request, RunId id) {
    Set<String> elicited = new HashSet<>();
    while (true) {
      RunView run = join(runs.awaitSettled(id, callTimeout));
      if (run.status().ended()) {
        return loadResult(id, run);
      }
      if (System.nanoTime() > request.deadline()) {
        pendingResults.markGone(request.call(), id.id());
        throw new McpRequestException(
            McpJsonRpc.INTERNAL_ERROR,
            "The request timed out. Run " + id.id() + " continues in the background.");
      }
      Optional<ApprovalView> approval =
          findApproval(request, run).filter(it -> !elicited.contains(it.id()));
      McpRunProgress progress = new McpRunProgress(run, approval);
      if (approval.isPresent() && !request.isStateless()) {
        elicited.add(approval.get().id());
        elicit(request, approval.get());
      } else if ((progress.needsPerson() || ConsentWait.of(run).isPresent())
          && !request.awaitsTask()) {
        return progress;
      } else {
        Blocking.pause(POLL_INTERVAL);
      }
    }
  }

  /** Asks for the decision on the request's own stream. A rejected one counts as no decision. */
  private void elicit(McpCall request, ApprovalView approval) {
    Duration timeout = settings.approvalTimeout();
    Optional<String> stream = Optional.of(request.begun().run());
    JsonNode form = McpApprovalElicitor.elicitationParams(approval);
    var session = sessions.entity(request.call().tenant(), request.session());
    CompletionStage<McpSessionCommand.ClientReply> reply =
        session.ask(
            to -> new McpSessionCommand.Ask(stream, "elicitation/create", form, timeout, to),
            timeout.plusSeconds(5));
    JsonNode decision = join(reply).result().orElseGet(Json::object);
    try {
      approvals.submitDecision(request.call(), approval, decision);
    } catch (ProblemException | RefusalException e) {
      if (ProblemMapper.toProblem(e).status() >= 500) {
        throw e;
      }
    }
  }

  private McpRunProgress loadResult(RunId id, RunView run) {
    return new McpRunProgress(join(runs.loadBlobs(id, run)), Optional.empty());
  }

  private Optional<ApprovalView> findApproval(McpCall request, RunView run) {
    return approvals.findDecidableApproval(request.call(), request.begun().capabilities(), run);
  }

  /** Resumes a request of the stateless revision that required input from its client. */
  CompletionStage<ApiResponse> resume(ApiCall call, JsonNode id, JsonNode params) {
    String state = params.path("requestState").asText();
    String run = state.replaceFirst("~\\d+$", "");
    McpServerSessions.ResponseStream stream = sessions.newStream();
    int dot = run.indexOf('.');
    return sessions
        .ask(
            call,
            dot < 0 ? "" : run.substring(0, dot),
            replyTo ->
                new McpSessionCommand.Resume(
                    call.caller(),
                    run,
                    state,
                    id,
                    McpStatelessProtocol.identifyingParams(params),
                    params.path("inputResponses"),
                    stream.sink(),
                    replyTo))
        .thenCompose(
            reply -> {
              if (reply instanceof Reply.Begun) {
                return sessions.statelessResponse(stream);
              }
              sessions.discard(stream);
              return McpResponse.error(400, id, McpJsonRpc.INVALID_PARAMS, UNKNOWN_STATE);
            });
  }

  /** Cancels the run of a request. The client ignores a response that is already on its way. */
  CompletionStage<?> cancel(ApiCall call, String run) {
    RunId id = new RunId(call.tenant(), run);
    return runs.cancel(id, call.caller().id(), "The MCP client cancelled its request.")
        .handleAsync(
            (_, failure) -> {
              markGone(call, run);
              if (failure != null
                  && !ProblemException.hasStatus(404, failure)
                  && !ProblemException.hasStatus(409, failure)) {
                throw new CompletionException(failure);
              }
              return run;
            },
            Thread::startVirtualThread);
  }

  private void markGone(ApiCall call, String run) {
    try {
      pendingResults.markGone(call, run);
    } catch (ProblemException | RefusalException e) {
      LOG.warn("Could not note that the client of run {} has gone: {}", run, e.getMessage());
    }
  }
}
