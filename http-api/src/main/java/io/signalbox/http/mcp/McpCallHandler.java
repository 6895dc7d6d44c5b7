package io.signalbox.http.mcp;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.ProblemMapper;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.http.runs.RunStarter;
import io.signalbox.http.runs.SingleTaskRunner;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.agent.MessageOrigin;
import io.signalbox.protocol.mcp.McpSessionCommand;
import io.signalbox.protocol.mcp.McpSessionCommand.Reply;
import io.signalbox.protocol.run.ApprovalView;
import io.signalbox.protocol.run.RunStatus;
import io.signalbox.protocol.run.RunView;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.pattern.Patterns;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles the MCP requests that reach external systems. Each request becomes a run under the usual
 * rules and is answered on its own stream. The run ID is derived from the session ID, so that
 * messages a server sends during the call reach the right client. Longer than 300 lines because it
 * is one flow: from a request to its run, through any human decisions, to the response.
 */
final class McpCallHandler {
  private static final Logger LOG = LoggerFactory.getLogger(McpCallHandler.class);
  private static final Set<String> METHODS =
      Set.of("tools/call", "prompts/get", "resources/read", "tasks/result");
  private static final Duration POLL_INTERVAL = Duration.ofMillis(250);

  private final ActorSystem<?> system;
  private final McpHttpSettings settings;
  private final Duration callTimeout;
  private final ModuleClients modules;
  private final RunStarter starter;
  private final McpServerSessions sessions;
  private final McpCatalog catalog;
  private final McpApprovalElicitor approvals;
  private final McpTasks tasks;
  private final McpPendingResults pendingResults;

  /** The run to start, and the function that converts its output to the result. */
  record RunPlan(RunStarter.StartRequest startRequest, Function<RunView, JsonNode> result) {}

  /** One request and the stream on which it is answered. */
  private record PendingRequest(
      ApiCall call,
      String session,
      Reply.Begun begun,
      JsonNode id,
      String method,
      JsonNode params,
      long deadline) {
    boolean isStateless() {
      return McpStatelessProtocol.isStatelessVersion(begun.version());
    }

    /**
     * Returns whether the client supports tasks, so that a slow call can become one instead of
     * blocking.
     */
    boolean mayBecomeTask() {
      return isStateless()
          && method.equals("tools/call")
          && McpStatelessProtocol.supportsTasks(begun.capabilities());
    }

    /**
     * Returns whether the client requested a task, which is acknowledged immediately and whose
     * result is fetched later.
     */
    boolean isTaskRequest() {
      return begun.version().equals(McpJsonRpc.TASKS_VERSION) && params.path("task").isObject();
    }
  }

  /** The state of a run, and the approval that its caller can be asked to decide. */
  private record RunProgress(RunView run, Optional<ApprovalView> approval) {}

  McpCallHandler(
      ActorSystem<?> system,
      McpHttpSettings settings,
      Duration callTimeout,
      ModuleClients modules,
      RunStarter starter,
      McpServerSessions sessions,
      McpCatalog catalog,
      McpApprovalElicitor approvals,
      McpTasks tasks) {
    this.system = system;
    this.settings = settings;
    this.callTimeout = callTimeout;
    this.modules = modules;
    this.starter = starter;
    this.sessions = sessions;
    this.catalog = catalog;
    this.approvals = approvals;
    this.tasks = tasks;
    this.pendingResults = new McpPendingResults(modules);
  }

  boolean handles(String method) {
    return METHODS.contains(method);
  }

  CompletionStage<ApiResponse> begin(
      ApiCall call, String session, JsonNode id, String method, JsonNode params) {
    McpServerSessions.ResponseStream stream = sessions.newStream();
    Optional<JsonNode> progress =
        Optional.of(params.at("/_meta/progressToken")).filter(it -> !it.isMissingNode());
    return sessions
        .ask(
            call,
            session,
            replyTo ->
                new McpSessionCommand.Begin(
                    call.caller(),
                    id,
                    progress,
                    Optional.of(McpStatelessProtocol.identifyingParams(params)),
                    stream.sink(),
                    replyTo))
        .thenCompose(
            reply ->
                switch (reply) {
                  case Reply.Begun begun -> {
                    execute(
                        new PendingRequest(call, session, begun, id, method, params, deadline()));
                    yield McpStatelessProtocol.isStatelessVersion(begun.version())
                        ? sessions.statelessResponse(stream)
                        : CompletableFuture.completedStage(sessions.resumableResponse(stream));
                  }
                  case Reply.Busy(String reason) -> {
                    sessions.discard(stream);
                    yield McpResponse.error(429, id, McpJsonRpc.INTERNAL_ERROR, reason);
                  }
                  case Reply.Gone _, Reply.There _ -> sessions.sessionNotFound(stream);
                });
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
              return McpResponse.error(
                  400,
                  id,
                  McpJsonRpc.INVALID_PARAMS,
                  "This requestState is unknown. Send the request again without it.");
            });
  }

  private void execute(PendingRequest it) {
    var _ =
        respond(it)
            .exceptionally(failure -> McpRequestException.of(failure).toRpcError(it.id()))
            .thenApply(
                message ->
                    it.isStateless()
                        ? McpStatelessProtocol.adaptResponse(message, it.method())
                        : message)
            .whenComplete(
                (message, failure) -> {
                  if (failure != null) {
                    LOG.error("The response for run {} was lost.", it.begun().run(), failure);
                  } else {
                    sessions
                        .entity(it.call().tenant(), it.session())
                        .tell(new McpSessionCommand.Finish(it.begun().run(), message));
                  }
                });
  }

  private CompletionStage<JsonNode> respond(PendingRequest it) {
    if (it.method().equals("tasks/result")) {
      return tasks
          .find(it.call(), it.params().path("taskId").asText())
          .thenCompose(task -> awaitProgress(it, task.id(), true, Set.of()))
          .thenCompose(
              progress ->
                  respondAndTrack(
                          it, "tools/call", McpResults.converterFor(progress.run()), progress)
                      .thenApply(message -> withRelatedTask(message, progress.run())));
    }
    if (it.isStateless() && it.params().has("requestState")) {
      return continueWithInput(it);
    }
    return it.method().equals("tools/call") && !it.isTaskRequest()
        ? pendingResults
            .find(it.call(), it.params())
            .thenCompose(run -> run.isPresent() ? resumeEarlierRun(it, run.get()) : startRun(it))
        : startRun(it);
  }

  /** Handles a repeated call whose caller was asked to come back for the result. */
  private CompletionStage<JsonNode> resumeEarlierRun(PendingRequest it, String run) {
    return tasks
        .find(it.call(), run)
        .thenApply(Optional::of)
        .exceptionallyCompose(
            failure ->
                McpRequestException.isRequestError(failure)
                    ? CompletableFuture.completedStage(Optional.empty())
                    : CompletableFuture.failedStage(failure))
        .thenCompose(
            previous ->
                previous
                        .filter(previousRun -> previousRun.status() != RunStatus.CANCELLED)
                        .isEmpty()
                    ? pendingResults.markDelivered(it.call(), run).thenCompose(_ -> startRun(it))
                    : awaitProgress(it, run, false, Set.of())
                        .thenCompose(
                            progress ->
                                respondAndTrack(
                                    it,
                                    it.method(),
                                    McpResults.converterFor(progress.run()),
                                    progress)));
  }

  /** Builds the response, and records whether the call's result still has to be delivered. */
  private CompletionStage<JsonNode> respondAndTrack(
      PendingRequest it, String method, Function<RunView, JsonNode> result, RunProgress progress) {
    RunView run = progress.run();
    JsonNode message = toResponse(it, method, result, progress);
    if (!method.equals("tools/call")) {
      return CompletableFuture.completedStage(message);
    }
    boolean call = it.method().equals("tools/call");
    CompletionStage<?> tracked =
        run.status().ended()
            ? run.id().equals(it.begun().run())
                ? CompletableFuture.completedStage(true)
                : pendingResults.markDelivered(it.call(), run.id())
            : call
                ? pendingResults.markPending(it.call(), it.params(), run.id())
                : CompletableFuture.completedStage(true);
    return tracked.thenApply(_ -> message);
  }

  private CompletionStage<JsonNode> startRun(PendingRequest it) {
    String run = it.begun().run();
    return plan(it.call(), run, it.method(), it.params())
        .thenCompose(
            runPlan ->
                (it.isTaskRequest()
                        ? starter.start(it.call(), runPlan.startRequest())
                        : starter.startUnlessFrozen(it.call(), runPlan.startRequest()))
                    .thenCompose(
                        started ->
                            it.isTaskRequest()
                                ? CompletableFuture.completedStage(taskCreated(it, started))
                                : it.mayBecomeTask()
                                    ? resultOrTask(it, run, runPlan)
                                    : awaitProgress(it, run, false, Set.of())
                                        .thenCompose(
                                            progress ->
                                                respondAndTrack(
                                                    it, it.method(), runPlan.result(), progress))));
  }

  /** Returns the result if the run ends soon, and otherwise the task that the call has become. */
  private CompletionStage<JsonNode> resultOrTask(PendingRequest it, String run, RunPlan runPlan) {
    RunId id = new RunId(it.call().tenant(), run);
    return modules
        .runs()
        .awaitSettled(id, settings.taskAfter())
        .thenCompose(
            view ->
                view.status().ended()
                    ? modules
                        .runs()
                        .loadBlobs(id, view)
                        .thenApply(
                            resolved ->
                                toResponse(
                                    it,
                                    it.method(),
                                    runPlan.result(),
                                    new RunProgress(resolved, Optional.empty())))
                    : CompletableFuture.completedStage(
                        McpJsonRpc.result(it.id(), McpStatelessTasks.created(view))));
  }

  private static JsonNode taskCreated(PendingRequest it, RunView run) {
    ObjectNode result = Json.object();
    result.set("task", McpTasks.toTask(run, false));
    return McpJsonRpc.result(it.id(), result);
  }

  /** Handles a repeated request that carries the decision its call was waiting for. */
  private CompletionStage<JsonNode> continueWithInput(PendingRequest it) {
    return tasks
        .find(it.call(), it.params().path("requestState").asText())
        .thenCompose(run -> modules.runs().loadBlobs(new RunId(it.call().tenant(), run.id()), run))
        .thenCompose(
            run -> {
              if (!McpResults.matchesCall(run, it.params())) {
                throw new McpRequestException(
                    McpJsonRpc.INVALID_PARAMS, "This requestState belongs to another request.");
              }
              return approvals
                  .findDecidableApproval(it.call(), it.begun().capabilities(), run)
                  .thenCompose(
                      approval ->
                          approval.isEmpty()
                              ? CompletableFuture.completedStage(false)
                              : approvals.submitDecision(
                                  it.call(),
                                  approval.get(),
                                  it.params().path("inputResponses").path(approval.get().id())))
                  .thenCompose(_ -> awaitProgress(it, run.id(), false, Set.of()))
                  .thenCompose(
                      progress ->
                          respondAndTrack(
                              it, it.method(), McpResults.converterFor(progress.run()), progress));
            });
  }

  /** Cancels the run of a request that the client has cancelled. */
  CompletionStage<Optional<RunView>> cancel(ApiCall call, String run) {
    return modules
        .runs()
        .cancel(
            new RunId(call.tenant(), run),
            call.caller().id(),
            "The MCP client cancelled its request.")
        .thenApply(Optional::of)
        .exceptionallyCompose(
            failure ->
                ProblemException.hasStatus(404, failure)
                    ? CompletableFuture.completedStage(Optional.empty())
                    : CompletableFuture.failedStage(failure));
  }

  private CompletionStage<RunPlan> plan(ApiCall call, String run, String method, JsonNode params) {
    return switch (method) {
      case "prompts/get" ->
          catalog
              .offers(call)
              .thenApply(
                  offers -> planPrompt(run, params, offers.prompt(params.path("name").asText())));
      case "resources/read" ->
          catalog
              .offers(call)
              .thenApply(
                  offers ->
                      planResource(run, params, offers.resource(params.path("uri").asText())));
      default ->
          planTool(
              catalog,
              call,
              run,
              params.path("name").asText(),
              params.path("arguments").isObject() ? params.path("arguments") : Json.object());
    };
  }

  private static RunPlan planPrompt(
      String run, JsonNode params, Optional<McpFederatedOffers.Found> found) {
    McpFederatedOffers.Found it =
        found.orElseThrow(
            () ->
                new McpRequestException(
                    McpJsonRpc.INVALID_PARAMS,
                    "There is no prompt " + params.path("name").asText() + "."));
    ObjectNode arguments = Json.object().put("name", it.serverSideName());
    if (params.path("arguments").isObject()) {
      arguments.set("arguments", params.path("arguments"));
    }
    return new RunPlan(
        callTool(run, it.serverStatus().server().name() + ".get-prompt", arguments, Map.of()),
        view -> view.output().orElseGet(Json::object));
  }

  private static RunPlan planResource(
      String run, JsonNode params, Optional<McpFederatedOffers.Found> found) {
    String uri = params.path("uri").asText();
    McpFederatedOffers.Found it =
        found.orElseThrow(() -> McpRequestException.resourceNotFound(uri));
    return new RunPlan(
        callTool(
            run,
            it.serverStatus().server().name() + ".read-resource",
            Json.object().put("uri", it.serverSideName()),
            Map.of()),
        view ->
            McpResults.withGatewayUris(it.serverStatus(), view.output().orElseGet(Json::object)));
  }

  static CompletionStage<RunPlan> planTool(
      McpCatalog catalog, ApiCall call, String run, String name, JsonNode arguments) {
    if (!McpVisibility.of(call).isVisible(name)) {
      return CompletableFuture.failedStage(unknownTool(name));
    }
    return catalog
        .tool(call, name)
        .thenApply(
            tool -> {
              boolean raw = tool.body().path("kind").asText().equals("mcp");
              return new RunPlan(
                  callTool(run, name, arguments, McpTasks.labels(call, name, raw)),
                  raw ? view -> view.output().orElseGet(Json::object) : McpResults::structured);
            })
        .exceptionallyCompose(
            failure ->
                ProblemException.hasStatus(404, failure)
                    ? planAgentOrWorkflow(call, run, name, arguments)
                    : CompletableFuture.failedStage(failure));
  }

  /** Plans a call to an agent or workflow, which are also exposed as tools. */
  private static CompletionStage<RunPlan> planAgentOrWorkflow(
      ApiCall call, String run, String name, JsonNode arguments) {
    Map<String, String> labels = McpTasks.labels(call, name, false);
    if (name.startsWith(McpCatalog.AGENT_PREFIX)) {
      String agent = name.substring(McpCatalog.AGENT_PREFIX.length());
      ObjectNode input = McpAgentArguments.message(arguments).put("agent", agent);
      input.put("session", arguments.path("session").asText(run));
      input.set("data", Json.object());
      return CompletableFuture.completedStage(
          new RunPlan(builtin("ask-agent", run, input, labels), McpResults::structured));
    }
    String qualifiedName = name.startsWith(McpCatalog.WORKFLOW_PREFIX) ? name.substring(9) : "";
    int dot = qualifiedName.indexOf('.');
    if (dot < 1) {
      return CompletableFuture.failedStage(unknownTool(name));
    }
    return CompletableFuture.completedStage(
        new RunPlan(
            new RunStarter.StartRequest(
                qualifiedName.substring(0, dot),
                qualifiedName.substring(dot + 1),
                Optional.empty(),
                arguments,
                labels,
                Optional.of(run),
                false),
            McpResults::structured));
  }

  /**
   * Returns the same error for a tool that does not exist and for one that the caller may not see.
   */
  private static McpRequestException unknownTool(String name) {
    return new McpRequestException(McpJsonRpc.INVALID_PARAMS, "Unknown tool: " + name);
  }

  private static RunStarter.StartRequest callTool(
      String run, String tool, JsonNode arguments, Map<String, String> labels) {
    ObjectNode input = Json.object().put("tool", tool);
    input.set("arguments", arguments);
    return builtin("call-tool", run, input, labels);
  }

  private static RunStarter.StartRequest builtin(
      String workflow, String run, JsonNode input, Map<String, String> labels) {
    return new RunStarter.StartRequest(
        MessageOrigin.SYSTEM_NAMESPACE,
        workflow,
        Optional.empty(),
        input,
        labels,
        Optional.of(run),
        true);
  }

  private static JsonNode toResponse(
      PendingRequest it, String method, Function<RunView, JsonNode> result, RunProgress progress) {
    RunView view = progress.run();
    return switch (view.status()) {
      case COMPLETED -> McpJsonRpc.result(it.id(), result.apply(view));
      case PENDING, RUNNING, WAITING, SUSPENDED -> unfinishedResponse(it, method, progress);
      case FAULTED, CANCELLED -> {
        ProblemException problem = SingleTaskRunner.toProblem(view);
        yield method.equals("tools/call")
            ? McpJsonRpc.result(
                it.id(), McpResults.failureWithCode(problem.detail(), problem.errorCodeId()))
            : McpRequestException.of(problem).toRpcError(it.id());
      }
    };
  }

  /**
   * Responds for a run that is waiting for a person and continues without its client. The response
   * says what the run is waiting for and how to get the result.
   */
  private static JsonNode unfinishedResponse(
      PendingRequest it, String method, RunProgress progress) {
    RunView view = progress.run();
    if (progress.approval().isPresent()) {
      return McpJsonRpc.result(
          it.id(),
          McpStatelessProtocol.inputRequired(
              view.id(),
              progress.approval().get().id(),
              "elicitation/create",
              McpApprovalElicitor.elicitationParams(progress.approval().get())));
    }
    String cause =
        McpApprovalElicitor.pendingApprovalId(view)
            .map(id -> "it is waiting for approval " + id)
            .orElse(
                isFrozen(view)
                    ? "it is waiting for the end of a freeze"
                    : "a person must resolve the outcome of one of its calls");
    String text =
        ("Not done yet: %s. The call is run %s and continues in the background. To get its result,"
                + " fetch the task with this ID or make the same call again.")
            .formatted(cause, view.id());
    if (!method.equals("tools/call")) {
      return new McpRequestException(McpJsonRpc.INTERNAL_ERROR, text).toRpcError(it.id());
    }
    return withRelatedTask(McpJsonRpc.result(it.id(), McpResults.failure(text)), view);
  }

  private static JsonNode withRelatedTask(JsonNode message, RunView run) {
    if (message.path("result") instanceof ObjectNode result) {
      result
          .withObjectProperty("_meta")
          .putObject("io.modelcontextprotocol/related-task")
          .put("taskId", run.id());
    }
    return message;
  }

  private static boolean isFrozen(RunView run) {
    return run.waitingFor().stream().anyMatch(it -> it.kind().equals("freeze"));
  }

  private long deadline() {
    return System.nanoTime() + settings.maxRequestDuration().toNanos();
  }

  /**
   * Waits until the run ends or is waiting for a person, and returns an ended run with all its
   * values loaded. The client's user is asked for any approval that they may decide.
   *
   * @param waitForHumans whether to keep waiting while the run waits for a person
   * @param elicitedIds the approvals that the client has already been asked to decide
   */
  private CompletionStage<RunProgress> awaitProgress(
      PendingRequest it, String run, boolean waitForHumans, Set<String> elicitedIds) {
    RunId id = new RunId(it.call().tenant(), run);
    return modules
        .runs()
        .awaitSettled(id, callTimeout)
        .thenCompose(
            view -> {
              if (view.status().ended()) {
                return modules
                    .runs()
                    .loadBlobs(id, view)
                    .thenApply(resolved -> new RunProgress(resolved, Optional.empty()));
              }
              if (System.nanoTime() > it.deadline()) {
                return CompletableFuture.failedStage(
                    new McpRequestException(
                        McpJsonRpc.INTERNAL_ERROR,
                        "The request timed out. Run " + run + " continues in the background."));
              }
              return approvals
                  .findDecidableApproval(it.call(), it.begun().capabilities(), view)
                  .thenApply(
                      approval ->
                          approval.filter(candidate -> !elicitedIds.contains(candidate.id())))
                  .thenCompose(
                      approval -> elicitOrWait(it, view, approval, waitForHumans, elicitedIds));
            });
  }

  private CompletionStage<RunProgress> elicitOrWait(
      PendingRequest it,
      RunView view,
      Optional<ApprovalView> approval,
      boolean waitForHumans,
      Set<String> elicitedIds) {
    if (approval.isPresent() && !it.isStateless()) {
      Set<String> updatedIds = new HashSet<>(elicitedIds);
      updatedIds.add(approval.get().id());
      return elicitApproval(it, approval.get())
          .thenCompose(_ -> awaitProgress(it, view.id(), waitForHumans, Set.copyOf(updatedIds)));
    }
    boolean needsHuman =
        view.status() == RunStatus.WAITING
            && view.waitingFor().stream()
                .anyMatch(wait -> wait.kind().equals("approval") || wait.kind().equals("outcome"));
    return (needsHuman || isFrozen(view)) && !waitForHumans
        ? CompletableFuture.completedStage(new RunProgress(view, approval))
        : Patterns.after(
            POLL_INTERVAL, system, () -> awaitProgress(it, view.id(), waitForHumans, elicitedIds));
  }

  /**
   * Asks for the decision on the request's own stream. A rejected submission counts as no decision.
   */
  private CompletionStage<Boolean> elicitApproval(PendingRequest it, ApprovalView approval) {
    Duration timeout = settings.approvalTimeout();
    return sessions
        .entity(it.call().tenant(), it.session())
        .<McpSessionCommand.ClientReply>ask(
            replyTo ->
                new McpSessionCommand.Ask(
                    Optional.of(it.begun().run()),
                    "elicitation/create",
                    McpApprovalElicitor.elicitationParams(approval),
                    timeout,
                    replyTo),
            timeout.plusSeconds(5))
        .thenCompose(
            reply ->
                approvals.submitDecision(
                    it.call(), approval, reply.result().orElseGet(Json::object)))
        .exceptionallyCompose(
            failure ->
                ProblemMapper.toProblem(failure).status() < 500
                    ? CompletableFuture.completedStage(false)
                    : CompletableFuture.failedStage(failure));
  }
}
