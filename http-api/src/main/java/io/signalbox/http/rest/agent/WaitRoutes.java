package io.signalbox.http.rest.agent;

import com.fasterxml.jackson.databind.node.BooleanNode;
import io.signalbox.http.chat.ChatSession;
import io.signalbox.http.chat.ChatSessions;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.OwnerRule;
import io.signalbox.http.core.Urgency;
import io.signalbox.http.runs.ChatTarget;
import io.signalbox.protocol.agent.WaitAnswer;
import io.signalbox.protocol.support.json.JsonFieldReader;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * The routes at which a caller answers or withdraws a waiting call, or stops a turn, in its own
 * session.
 */
public record WaitRoutes(ChatSessions chats) {
  private static final String SESSION_PATH = "/v1/agents/{name}/sessions/{session}";

  public List<HttpEndpoint> endpoints() {
    Urgency whenDeclined = Urgency.when(body -> body.path("confirmed").equals(BooleanNode.FALSE));
    return ChatTarget.forAgentsAndCrews(
        List.of(
            post("/waits/{waitId}/answer", whenDeclined, this::answer),
            post("/waits/{waitId}/withdraw", Urgency.URGENT, this::withdraw),
            post("/interrupt", Urgency.URGENT, this::interrupt)));
  }

  private static HttpEndpoint post(
      String path, Urgency urgency, Function<ApiCall, ApiResponse> handler) {
    return HttpEndpoint.post(SESSION_PATH + path, urgency, handler)
        .requires("agent:{name}:message", OwnerRule.HANDLER)
        .inAnyNamespace()
        .forBrowsers();
  }

  private ApiResponse answer(ApiCall request) {
    JsonFieldReader fields = JsonFieldReader.of(request.json());
    ApiCall call = forEndUser(request, fields);
    WaitAnswer answer = WaitAnswer.parse(fields);
    chats.open(call, call.path("session")).answer(call.path("waitId"), answer);
    return ApiResponse.ok(Map.of("waitId", call.path("waitId")));
  }

  private ApiResponse withdraw(ApiCall request) {
    open(request).withdraw(request.path("waitId"));
    return ApiResponse.ok(Map.of("waitId", request.path("waitId"), "withdrawn", true));
  }

  private ApiResponse interrupt(ApiCall request) {
    open(request).interrupt();
    return ApiResponse.ok(Map.of("session", request.path("session")));
  }

  /** Opens the session for a request whose body may only name the end user. */
  private ChatSession open(ApiCall request) {
    JsonFieldReader fields = JsonFieldReader.of(request.jsonOrEmpty());
    ApiCall call = forEndUser(request, fields);
    fields.validate();
    return chats.open(call, call.path("session"));
  }

  private static ApiCall forEndUser(ApiCall request, JsonFieldReader fields) {
    var endUser = fields.text("onBehalfOf").or(() -> request.query("onBehalfOf"));
    return endUser.map(request::forEndUser).orElse(request);
  }
}
