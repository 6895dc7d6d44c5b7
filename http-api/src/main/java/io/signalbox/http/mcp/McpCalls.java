package io.signalbox.http.mcp;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.runs.OneTask;
import io.signalbox.http.runs.Reach;
import io.signalbox.http.runs.Rooms;
import io.signalbox.http.runs.Starter;
import io.signalbox.http.wire.Answer;
import io.signalbox.http.wire.Call;
import io.signalbox.http.wire.Problem;
import io.signalbox.http.wire.Problems;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.agent.Origin;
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
final class McpCalls {
  private static final Logger LOG = LoggerFactory.getLogger(McpCalls.class);
  private static final Set<String> METHODS =
      Set.of("tools/call", "prompts/get", "resources/read", "tasks/result");
  private static final Duration PACE = Duration.ofMillis(250);

  private final ActorSystem<?> system;
  private final McpHttpSettings settings;
  private final Duration callPatience;
  private final Rooms rooms;
  private final Starter starter;
  private final McpSessions sessions;
  private final McpCatalog catalog;
  private final McpApprovals approvals;
  private final McpTasks tasks;
  private final McpOwed owed;

  /** The run to start, and the function that converts its output to the result. */
  record Work(Starter.Wanted wanted, Function<RunView, JsonNode> result) {}

  /** One request and the stream on which it is answered. */
  private record Asked(
      Call call,
      String session,
      Reply.Begun begun,
      JsonNode id,
      String method,
      JsonNode params,
      long deadline) {
    boolean modern() {
      return Modern.is(begun.version());
    }

    /**
     * Returns whether the client supports tasks, so that a slow call can become one instead of
     * blocking.
     */
    boolean mayBecomeTask() {
      return modern() && method.equals("tools/call") && Modern.knowsTasks(begun.capabilities());
    }

    /**
     * Returns whether the client requested a task, which is acknowledged immediately and whose
     * result is fetched later.
     */
    boolean asTask() {
      return begun.version().equals(Rpc.TASKS) && params.path("task").isObject();
    }
  }

  /** The state of a run, and the approval that its caller can be asked to decide. */
  private record Stand(RunView run, Optional<ApprovalView> ask) {}

  McpCalls(
      ActorSystem<?> system,
      McpHttpSettings settings,
      Duration callPatience,
      Rooms rooms,
      Starter starter,
      McpSessions sessions,
      McpCatalog catalog,
      McpApprovals approvals,
      McpTasks tasks) {
    this.system = system;
    this.settings = settings;
    this.callPatience = callPatience;
    this.rooms = rooms;
    this.starter = starter;
    this.sessions = sessions;
    this.catalog = catalog;
    this.approvals = approvals;
    this.tasks = tasks;
    this.owed = new McpOwed(rooms);
  }

  boolean takes(String method) {
    return METHODS.contains(method);
  }

  CompletionStage<Answer> begin(
      Call call, String session, JsonNode id, String method, JsonNode params) {
    McpSessions.Stream stream = sessions.stream();
    Optional<JsonNode> progress =
        Optional.of(params.at("/_meta/progressToken")).filter(it -> !it.isMissingNode());
    return sessions
        .ask(
            call,
            session,
            to ->
                new McpSessionCommand.Begin(
                    call.by(),
                    id,
                    progress,
                    Optional.of(Modern.essence(params)),
                    stream.sink(),
                    to))
        .thenCompose(
            reply ->
                switch (reply) {
                  case Reply.Begun begun -> {
                    carryOut(new Asked(call, session, begun, id, method, params, deadline()));
                    yield Modern.is(begun.version())
                        ? sessions.direct(stream)
                        : CompletableFuture.completedStage(sessions.events(stream));
                  }
                  case Reply.Busy(String why) -> {
                    sessions.drop(stream);
                    yield McpAnswers.error(429, id, Rpc.INTERNAL, why);
                  }
                  case Reply.Gone _, Reply.There _ -> sessions.gone(stream);
                });
  }

  /** Resumes a request of the stateless revision that required input from its client. */
  CompletionStage<Answer> resume(Call call, JsonNode id, JsonNode params) {
    String state = params.path("requestState").asText();
    String run = state.replaceFirst("~\\d+$", "");
    McpSessions.Stream stream = sessions.stream();
    int dot = run.indexOf('.');
    return sessions
        .ask(
            call,
            dot < 0 ? "" : run.substring(0, dot),
            to ->
                new McpSessionCommand.Resume(
                    call.by(),
                    run,
                    state,
                    id,
                    Modern.essence(params),
                    params.path("inputResponses"),
                    stream.sink(),
                    to))
        .thenCompose(
            reply -> {
              if (reply instanceof Reply.Begun) {
                return sessions.direct(stream);
              }
              sessions.drop(stream);
              return McpAnswers.error(
                  400,
                  id,
                  Rpc.INVALID_PARAMS,
                  "This requestState is unknown. Send the request again without it.");
            });
  }

  private void carryOut(Asked it) {
    var _ =
        respond(it)
            .exceptionally(failure -> McpFault.of(failure).message(it.id()))
            .thenApply(message -> it.modern() ? Modern.dressed(message, it.method()) : message)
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

  private CompletionStage<JsonNode> respond(Asked it) {
    if (it.method().equals("tasks/result")) {
      return tasks
          .find(it.call(), it.params().path("taskId").asText())
          .thenCompose(task -> standing(it, task.id(), true, Set.of()))
          .thenCompose(
              stand ->
                  told(it, "tools/call", McpResults.of(stand.run()), stand)
                      .thenApply(message -> related(message, stand.run())));
    }
    if (it.modern() && it.params().has("requestState")) {
      return again(it);
    }
    return it.method().equals("tools/call") && !it.asTask()
        ? owed.find(it.call(), it.params())
            .thenCompose(run -> run.isPresent() ? earlier(it, run.get()) : anew(it))
        : anew(it);
  }

  /** Handles a repeated call whose caller was asked to come back for the result. */
  private CompletionStage<JsonNode> earlier(Asked it, String run) {
    return tasks
        .find(it.call(), run)
        .thenApply(Optional::of)
        .exceptionallyCompose(
            failure ->
                McpFault.is(failure)
                    ? CompletableFuture.completedStage(Optional.empty())
                    : CompletableFuture.failedStage(failure))
        .thenCompose(
            before ->
                before.filter(b -> b.status() != RunStatus.CANCELLED).isEmpty()
                    ? owed.pay(it.call(), run).thenCompose(_ -> anew(it))
                    : standing(it, run, false, Set.of())
                        .thenCompose(
                            stand -> told(it, it.method(), McpResults.of(stand.run()), stand)));
  }

  /** Builds the response, and records whether the call's result still has to be delivered. */
  private CompletionStage<JsonNode> told(
      Asked it, String method, Function<RunView, JsonNode> result, Stand stand) {
    RunView run = stand.run();
    JsonNode message = message(it, method, result, stand);
    if (!method.equals("tools/call")) {
      return CompletableFuture.completedStage(message);
    }
    boolean call = it.method().equals("tools/call");
    CompletionStage<?> kept =
        run.status().ended()
            ? run.id().equals(it.begun().run())
                ? CompletableFuture.completedStage(true)
                : owed.pay(it.call(), run.id())
            : call
                ? owed.owe(it.call(), it.params(), run.id())
                : CompletableFuture.completedStage(true);
    return kept.thenApply(_ -> message);
  }

  private CompletionStage<JsonNode> anew(Asked it) {
    String run = it.begun().run();
    return work(it.call(), run, it.method(), it.params())
        .thenCompose(
            work ->
                starter
                    .start(it.call(), work.wanted())
                    .thenCompose(
                        started ->
                            it.asTask()
                                ? CompletableFuture.completedStage(created(it, started))
                                : it.mayBecomeTask()
                                    ? soon(it, run, work)
                                    : standing(it, run, false, Set.of())
                                        .thenCompose(
                                            s -> told(it, it.method(), work.result(), s))));
  }

  /** Returns the result if the run ends soon, and otherwise the task that the call has become. */
  private CompletionStage<JsonNode> soon(Asked it, String run, Work work) {
    RunId id = new RunId(it.call().tenant(), run);
    return rooms
        .runs()
        .settled(id, settings.taskAfter())
        .thenCompose(
            view ->
                view.status().ended()
                    ? rooms
                        .runs()
                        .whole(id, view)
                        .thenApply(
                            all ->
                                message(
                                    it,
                                    it.method(),
                                    work.result(),
                                    new Stand(all, Optional.empty())))
                    : CompletableFuture.completedStage(
                        Rpc.result(it.id(), StatelessTasks.created(view))));
  }

  private static JsonNode created(Asked it, RunView run) {
    ObjectNode result = Json.object();
    result.set("task", McpTasks.shown(run, false));
    return Rpc.result(it.id(), result);
  }

  /** Handles a repeated request that carries the decision its call was waiting for. */
  private CompletionStage<JsonNode> again(Asked it) {
    return tasks
        .find(it.call(), it.params().path("requestState").asText())
        .thenCompose(run -> rooms.runs().whole(new RunId(it.call().tenant(), run.id()), run))
        .thenCompose(
            run -> {
              if (!McpResults.isOf(run, it.params())) {
                throw new McpFault(
                    Rpc.INVALID_PARAMS, "This requestState belongs to another request.");
              }
              return approvals
                  .askable(it.call(), it.begun().capabilities(), run)
                  .thenCompose(
                      ask ->
                          ask.isEmpty()
                              ? CompletableFuture.completedStage(false)
                              : approvals.decided(
                                  it.call(),
                                  ask.get(),
                                  it.params().path("inputResponses").path(ask.get().id())))
                  .thenCompose(_ -> standing(it, run.id(), false, Set.of()))
                  .thenCompose(stand -> told(it, it.method(), McpResults.of(stand.run()), stand));
            });
  }

  /** Cancels the run of a request that the client has cancelled. */
  CompletionStage<Optional<RunView>> cancel(Call call, String run) {
    return rooms
        .runs()
        .cancel(
            new RunId(call.tenant(), run), call.by().id(), "The MCP client cancelled its request.")
        .thenApply(Optional::of)
        .exceptionallyCompose(
            failure ->
                Problem.is(404, failure)
                    ? CompletableFuture.completedStage(Optional.empty())
                    : CompletableFuture.failedStage(failure));
  }

  private CompletionStage<Work> work(Call call, String run, String method, JsonNode params) {
    return switch (method) {
      case "prompts/get" ->
          catalog
              .offers(call)
              .thenApply(
                  offers -> prompt(run, params, offers.prompt(params.path("name").asText())));
      case "resources/read" ->
          catalog
              .offers(call)
              .thenApply(
                  offers -> resource(run, params, offers.resource(params.path("uri").asText())));
      default ->
          tool(
              catalog,
              call,
              run,
              params.path("name").asText(),
              params.path("arguments").isObject() ? params.path("arguments") : Json.object());
    };
  }

  private static Work prompt(String run, JsonNode params, Optional<McpOffers.Found> found) {
    McpOffers.Found it =
        found.orElseThrow(
            () ->
                new McpFault(
                    Rpc.INVALID_PARAMS,
                    "There is no prompt " + params.path("name").asText() + "."));
    ObjectNode arguments = Json.object().put("name", it.own());
    if (params.path("arguments").isObject()) {
      arguments.set("arguments", params.path("arguments"));
    }
    return new Work(
        callTool(run, it.standing().server().name() + ".get-prompt", arguments, Map.of()),
        view -> view.output().orElseGet(Json::object));
  }

  private static Work resource(String run, JsonNode params, Optional<McpOffers.Found> found) {
    String uri = params.path("uri").asText();
    McpOffers.Found it = found.orElseThrow(() -> McpFault.noResource(uri));
    return new Work(
        callTool(
            run,
            it.standing().server().name() + ".read-resource",
            Json.object().put("uri", it.own()),
            Map.of()),
        view -> McpResults.outside(it.standing(), view.output().orElseGet(Json::object)));
  }

  static CompletionStage<Work> tool(
      McpCatalog catalog, Call call, String run, String name, JsonNode arguments) {
    if (!McpSight.of(call).sees(name)) {
      return CompletableFuture.failedStage(unknown(name));
    }
    return catalog
        .tool(call, name)
        .thenApply(
            tool -> {
              boolean raw = tool.body().path("kind").asText().equals("mcp");
              return new Work(
                  callTool(run, name, arguments, McpTasks.labels(call, name, raw)),
                  raw ? view -> view.output().orElseGet(Json::object) : McpResults::structured);
            })
        .exceptionallyCompose(
            failure ->
                Problem.is(404, failure)
                    ? other(call, run, name, arguments)
                    : CompletableFuture.failedStage(failure));
  }

  /** Plans a call to an agent or workflow, which are also exposed as tools. */
  private static CompletionStage<Work> other(
      Call call, String run, String name, JsonNode arguments) {
    Map<String, String> labels = McpTasks.labels(call, name, false);
    if (name.startsWith(McpCatalog.AGENT)) {
      String agent = name.substring(McpCatalog.AGENT.length());
      ObjectNode input = Json.object().put("agent", agent);
      input.put("message", arguments.path("message").asText());
      input.put("session", Reach.session(call, agent, arguments.path("session").asText(run)));
      input.set("data", Json.object());
      return CompletableFuture.completedStage(
          new Work(builtin("ask-agent", run, input, labels), McpResults::structured));
    }
    String rest = name.startsWith(McpCatalog.WORKFLOW) ? name.substring(9) : "";
    int dot = rest.indexOf('.');
    if (dot < 1) {
      return CompletableFuture.failedStage(unknown(name));
    }
    return CompletableFuture.completedStage(
        new Work(
            new Starter.Wanted(
                rest.substring(0, dot),
                rest.substring(dot + 1),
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
  private static McpFault unknown(String name) {
    return new McpFault(Rpc.INVALID_PARAMS, "Unknown tool: " + name);
  }

  private static Starter.Wanted callTool(
      String run, String tool, JsonNode arguments, Map<String, String> labels) {
    ObjectNode input = Json.object().put("tool", tool);
    input.set("arguments", arguments);
    return builtin("call-tool", run, input, labels);
  }

  private static Starter.Wanted builtin(
      String workflow, String run, JsonNode input, Map<String, String> labels) {
    return new Starter.Wanted(
        Origin.DIRECT, workflow, Optional.empty(), input, labels, Optional.of(run), true);
  }

  private static JsonNode message(
      Asked it, String method, Function<RunView, JsonNode> result, Stand stand) {
    RunView view = stand.run();
    return switch (view.status()) {
      case COMPLETED -> Rpc.result(it.id(), result.apply(view));
      case PENDING, RUNNING, WAITING, SUSPENDED -> unfinished(it, method, stand);
      case FAULTED, CANCELLED -> {
        Problem problem = OneTask.failed(view);
        yield method.equals("tools/call")
            ? Rpc.result(
                it.id(), McpResults.failureWithCode(problem.detail(), problem.errorCodeId()))
            : McpFault.of(problem).message(it.id());
      }
    };
  }

  /**
   * Responds for a run that is waiting for a person and continues without its client. The response
   * says what the run is waiting for and how to get the result.
   */
  private static JsonNode unfinished(Asked it, String method, Stand stand) {
    RunView view = stand.run();
    if (stand.ask().isPresent()) {
      return Rpc.result(
          it.id(),
          Modern.inputRequired(
              view.id(),
              stand.ask().get().id(),
              "elicitation/create",
              McpApprovals.form(stand.ask().get())));
    }
    String what =
        McpApprovals.of(view)
            .map(id -> "it is waiting for approval " + id)
            .orElse("a person must resolve the outcome of one of its calls");
    String told =
        ("Not done yet: %s. The call is run %s and continues in the background. To get its result,"
             + " fetch the task with this ID or make the same call again.")
            .formatted(what, view.id());
    if (!method.equals("tools/call")) {
      return new McpFault(Rpc.INTERNAL, told).message(it.id());
    }
    return related(Rpc.result(it.id(), McpResults.failure(told)), view);
  }

  private static JsonNode related(JsonNode message, RunView run) {
    if (message.path("result") instanceof ObjectNode result) {
      result
          .withObjectProperty("_meta")
          .putObject("io.modelcontextprotocol/related-task")
          .put("taskId", run.id());
    }
    return message;
  }

  private long deadline() {
    return System.nanoTime() + settings.longest().toNanos();
  }

  /**
   * Waits until the run ends or is waiting for a person, and returns an ended run with all its
   * values loaded. The client's user is asked for any approval that they may decide.
   *
   * @param patient whether to keep waiting while the run waits for a person
   * @param asked the approvals that the client has already been asked to decide
   */
  private CompletionStage<Stand> standing(
      Asked it, String run, boolean patient, Set<String> asked) {
    RunId id = new RunId(it.call().tenant(), run);
    return rooms
        .runs()
        .settled(id, callPatience)
        .thenCompose(
            view -> {
              if (view.status().ended()) {
                return rooms
                    .runs()
                    .whole(id, view)
                    .thenApply(all -> new Stand(all, Optional.empty()));
              }
              if (System.nanoTime() > it.deadline()) {
                return CompletableFuture.failedStage(
                    new McpFault(
                        Rpc.INTERNAL,
                        "The request timed out. Run " + run + " continues in the background."));
              }
              return approvals
                  .askable(it.call(), it.begun().capabilities(), view)
                  .thenApply(ask -> ask.filter(a -> !asked.contains(a.id())))
                  .thenCompose(ask -> asking(it, view, ask, patient, asked));
            });
  }

  private CompletionStage<Stand> asking(
      Asked it, RunView view, Optional<ApprovalView> ask, boolean patient, Set<String> asked) {
    if (ask.isPresent() && !it.modern()) {
      Set<String> more = new HashSet<>(asked);
      more.add(ask.get().id());
      return elicited(it, ask.get())
          .thenCompose(_ -> standing(it, view.id(), patient, Set.copyOf(more)));
    }
    boolean people =
        view.status() == RunStatus.WAITING
            && view.waitingFor().stream()
                .anyMatch(w -> w.kind().equals("approval") || w.kind().equals("outcome"));
    return people && !patient
        ? CompletableFuture.completedStage(new Stand(view, ask))
        : Patterns.after(PACE, system, () -> standing(it, view.id(), patient, asked));
  }

  /**
   * Asks for the decision on the request's own stream. A rejected submission counts as no decision.
   */
  private CompletionStage<Boolean> elicited(Asked it, ApprovalView approval) {
    Duration patience = settings.decision();
    return sessions
        .entity(it.call().tenant(), it.session())
        .<McpSessionCommand.ClientReply>ask(
            to ->
                new McpSessionCommand.Ask(
                    Optional.of(it.begun().run()),
                    "elicitation/create",
                    McpApprovals.form(approval),
                    patience,
                    to),
            patience.plusSeconds(5))
        .thenCompose(
            reply -> approvals.decided(it.call(), approval, reply.result().orElseGet(Json::object)))
        .exceptionallyCompose(
            failure ->
                Problems.of(failure).status() < 500
                    ? CompletableFuture.completedStage(false)
                    : CompletableFuture.failedStage(failure));
  }
}
