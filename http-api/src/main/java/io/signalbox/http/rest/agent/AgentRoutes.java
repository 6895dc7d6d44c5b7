package io.signalbox.http.rest.agent;

import static io.signalbox.protocol.support.concurrent.Blocking.join;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.chat.ChatMessage;
import io.signalbox.http.chat.ChatSession;
import io.signalbox.http.chat.ChatSessions;
import io.signalbox.http.chat.EndUserView;
import io.signalbox.http.chat.HeldReplyFilter;
import io.signalbox.http.chat.SessionFeed;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.OwnerRule;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.ProblemMapper;
import io.signalbox.http.core.QueryParameters;
import io.signalbox.http.core.ResourceNames;
import io.signalbox.http.core.Urgency;
import io.signalbox.http.runs.AgentSessionClient;
import io.signalbox.http.runs.ChatTarget;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.http.runs.SessionLocator;
import io.signalbox.http.runs.SingleTaskRunner;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.AccessLevel;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.agent.AgentReplyText;
import io.signalbox.protocol.agent.CrewAgent;
import io.signalbox.protocol.agent.SessionView;
import io.signalbox.protocol.run.RunView;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.protocol.support.json.JsonFieldReader;
import io.signalbox.protocol.view.Views;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * The routes that inspect an agent's sessions and send them messages. {@link AgentKind} stores the
 * agents.
 */
public record AgentRoutes(
    ModuleClients modules,
    AgentSessionClient sessions,
    SessionLocator locator,
    SingleTaskRunner taskRunner,
    ChatSessions chats) {
  public List<HttpEndpoint> endpoints() {
    String messages = "/v1/agents/{name}/sessions/{session}/messages";
    return ChatTarget.forAgentsAndCrews(
        List.of(
            HttpEndpoint.get("/v1/agents/{name}/sessions", this::listSessions)
                .ownOr("agent:read", OwnerRule.HANDLER)
                .inAnyNamespace()
                .forBrowsers(),
            HttpEndpoint.get("/v1/agents/{name}/sessions/{session}", this::getSession)
                .ownOr("agent:read", OwnerRule.HANDLER)
                .inAnyNamespace(),
            HttpEndpoint.postAsync(messages, Urgency.ORDINARY, this::sendMessage)
                .requires("agent:{name}:message", OwnerRule.HANDLER)
                .inAnyNamespace()
                .forBrowsers()));
  }

  private ApiResponse listSessions(ApiCall call) {
    String agent = ChatTarget.of(call).agent();
    Optional<Owner> owner = SessionLocator.findNamedOwner(call);
    boolean withReplays = QueryParameters.flag(call, "replays");
    int limit = QueryParameters.limit(call);
    var filter =
        new Views.SessionFilter(
            call.tenant(), SessionLocator.visibility(call), agent, owner, withReplays);
    var page = join(modules.views().listSessions(filter, limit, QueryParameters.cursor(call)));
    return ApiResponse.ok(call.browser().isPresent() ? withoutOwners(page) : page);
  }

  /** The owner and the cursor name the application's principal, so a page gets neither. */
  private static JsonNode withoutOwners(Views.Sessions page) {
    JsonNode items = Json.tree(page.items());
    items.forEach(it -> ((ObjectNode) it).retain("session", "lastAt"));
    return Json.object().set("items", items);
  }

  private ApiResponse getSession(ApiCall call) {
    String agent = ChatTarget.of(call).agent();
    String session = ResourceNames.validOrNotFound("session", call.path("session"));
    SessionView view =
        Blocking.await(sessions.get(locator.require(call, agent, session, AccessLevel.READ)));
    if (view.transcript().isEmpty() && view.status().equals("idle")) {
      throw SessionLocator.missing();
    }
    ObjectNode json =
        (ObjectNode) Json.tree(HeldReplyFilter.of(modules, call.tenant()).apply(view));
    return ApiResponse.ok(json.put("session", session));
  }

  private CompletionStage<ApiResponse> sendMessage(ApiCall request) {
    JsonFieldReader fields = JsonFieldReader.of(request.json());
    if (request.query("owner").isPresent() || request.query("onBehalfOf").isPresent()) {
      throw ProblemException.invalid(
          "A message goes to the caller's own session, so it takes neither owner nor onBehalfOf in its query. Name an end user with onBehalfOf in the body.");
    }
    ApiCall call = fields.text("onBehalfOf").map(request::forEndUser).orElse(request);
    ChatTarget target = ChatTarget.of(call);
    String session = ResourceNames.requireValid("session", call.path("session"));
    boolean isAsync = QueryParameters.flag(call, "async");
    ChatMessage message = ChatMessage.parse(fields);
    if (isAsync) {
      return Blocking.runOnVirtualThread(
          () -> acceptedResponse(call, chats.inOrder(call, session, it -> it.send(message))));
    }
    Function<RunView, ApiResponse> onReply = run -> replyResponse(run, session);
    CompletionStage<ApiResponse> response;
    if (CrewAgent.isCrew(target.agent())) {
      var ended = Blocking.runOnVirtualThread(() -> chats.awaitCrew(call, session, message));
      response = taskRunner.respond(call, ended, onReply);
    } else if (message.messageId().isPresent()) {
      response =
          Blocking.runOnVirtualThread(() -> chats.inOrder(call, session, it -> it.start(message)))
              .thenCompose(it -> awaitReply(call, it, onReply));
    } else {
      CompletionStage<ObjectNode> prepared =
          target
              .require(modules, call)
              .thenApply(_ -> message.toInput(call, target.agent(), session));
      response = prepared.thenCompose(input -> taskRunner.run(call, "ask-agent", input, onReply));
    }
    return call.browser().isPresent()
        ? response
            .thenApply(it -> forEndUser(it, session))
            .exceptionally(AgentRoutes::failForEndUser)
        : response;
  }

  private CompletionStage<ApiResponse> awaitReply(
      ApiCall call, ChatSession.Started started, Function<RunView, ApiResponse> onReply) {
    CompletionStage<ApiResponse> reply = taskRunner.await(call, started.run(), onReply);
    return started.repeatsFailure() ? reply.exceptionally(AgentRoutes::failAsRepeated) : reply;
  }

  private static ApiResponse failAsRepeated(Throwable failure) {
    ProblemException problem = ProblemMapper.toProblem(failure);
    String note =
        " (The first message with this messageId failed, and it was not tried again. Retry its run, or use a new messageId, which may repeat its tool calls.)";
    throw problem.restated(problem.status(), problem.detail() + note);
  }

  private static ApiResponse acceptedResponse(ApiCall call, SessionFeed.TurnStart turn) {
    ObjectNode body =
        Json.object().put("key", turn.key()).put("cursor", turn.cursor()).put("status", "running");
    if (call.browser().isEmpty()) {
      body.put("run", turn.run().id()).putArray("waitingFor");
    }
    return ApiResponse.accepted(body);
  }

  private static ApiResponse replyResponse(RunView run, String session) {
    ObjectNode body = Json.object();
    body.set("reply", AgentReplyText.joined(run.output().orElseGet(Json::object)));
    return ApiResponse.ok(body.put("session", session).put("run", run.id()));
  }

  /** A mistake in the request itself names no run, and keeps its explanation. */
  private static ApiResponse failForEndUser(Throwable failure) {
    ProblemException problem = ProblemMapper.toProblem(failure);
    boolean isOfRun = problem.toResponse("").objectBody().filter(it -> it.has("run")).isPresent();
    throw isOfRun ? EndUserView.problem(problem) : problem;
  }

  private static ApiResponse forEndUser(ApiResponse response, String session) {
    ObjectNode body = Json.object().put("session", session);
    var reply = response.objectBody().map(it -> it.get("reply"));
    return reply
        .map(it -> ApiResponse.ok(body.set("reply", EndUserView.reply(it))))
        .orElseGet(() -> ApiResponse.accepted(body.put("status", "waiting")));
  }
}
