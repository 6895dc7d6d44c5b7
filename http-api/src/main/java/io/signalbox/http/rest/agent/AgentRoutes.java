package io.signalbox.http.rest.agent;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.QueryParameters;
import io.signalbox.http.core.ResourceNames;
import io.signalbox.http.rest.support.NamedResourceHandler;
import io.signalbox.http.runs.AgentSessionClient;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.http.runs.SessionLocator;
import io.signalbox.http.runs.SingleTaskRunner;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.AccessLevel;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.agent.AgentReplyText;
import io.signalbox.protocol.agent.Attachment;
import io.signalbox.protocol.agent.SessionView;
import io.signalbox.protocol.run.RunView;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.protocol.support.json.JsonFieldReader;
import io.signalbox.protocol.view.ViewQuery;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * The routes that inspect an agent's sessions and send them messages. {@link AgentKind} stores the
 * agents.
 */
public record AgentRoutes(
    ModuleClients modules,
    AgentSessionClient sessions,
    SessionLocator locator,
    SingleTaskRunner taskRunner) {
  public List<HttpEndpoint> endpoints() {
    return List.of(
        HttpEndpoint.get("/v1/agents/{name}/sessions", this::listSessions).ownWithoutPermission(),
        HttpEndpoint.get(
                "/v1/agents/{name}/sessions/{session}", HttpEndpoint.blocking(this::getSession))
            .ownWithoutPermission(),
        HttpEndpoint.post("/v1/agents/{name}/sessions/{session}/messages", this::sendMessage)
            .requiresPermission("agent:{name}:message"));
  }

  private CompletionStage<ApiResponse> listSessions(ApiCall call) {
    String agent = ResourceNames.validOrNotFound("agent", call.path("name"));
    Optional<Owner> owner = SessionLocator.findNamedOwner(call);
    boolean withReplays =
        QueryParameters.choice(call, "replays", List.of("true", "false"))
            .equals(Optional.of("true"));
    int limit = QueryParameters.limit(call);
    return modules
        .views()
        .ask(
            ViewQuery.Reply.Sessions.class,
            replyTo ->
                new ViewQuery.ListSessions(
                    call.tenant(),
                    SessionLocator.visibility(call),
                    agent,
                    owner,
                    withReplays,
                    limit,
                    QueryParameters.cursor(call),
                    replyTo))
        .thenApply(ApiResponse::ok);
  }

  private ApiResponse getSession(ApiCall call) {
    String agent = ResourceNames.validOrNotFound("agent", call.path("name"));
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
    String agent = ResourceNames.validOrNotFound("agent", call.path("name"));
    String session = ResourceNames.requireValid("session", call.path("session"));
    Optional<JsonNode> data = fields.any("data");
    Optional<JsonNode> attachments = fields.any(Attachment.FIELD);
    attachments
        .flatMap(Attachment::findMessageError)
        .ifPresent(it -> fields.addError(Attachment.FIELD, it));
    List<Attachment> files = attachments.map(Attachment::listOf).orElse(List.of());
    String content =
        files.isEmpty() && data.filter(it -> !it.isEmpty()).isEmpty()
            ? fields.requiredText("content")
            : fields.text("content").orElse("");
    fields.validate();
    ObjectNode input = Json.object().put("agent", agent).put("message", content);
    input.put("session", session);
    input.set("data", data.orElseGet(Json::object));
    attachments.ifPresent(it -> input.set(Attachment.FIELD, it));
    return new NamedResourceHandler(modules, "agent")
        .find(call, agent)
        .thenCompose(
            _ -> taskRunner.run(call, "ask-agent", input, run -> replyResponse(run, session)));
  }

  private static ApiResponse replyResponse(RunView run, String session) {
    ObjectNode body = Json.object();
    body.set("reply", AgentReplyText.joined(run.output().orElseGet(Json::object)));
    return ApiResponse.ok(body.put("session", session).put("run", run.id()));
  }
}
