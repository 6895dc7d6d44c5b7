package io.signalbox.http.rest.agent;

import io.signalbox.http.chat.ChatSessions;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.runs.ChatTarget;
import io.signalbox.protocol.agent.WaitAnswer;
import io.signalbox.protocol.support.json.JsonFieldReader;
import java.util.List;
import java.util.Map;

/** The route at which a session's sender confirms a call or reports a client tool's result. */
public record WaitAnswerRoutes(ChatSessions chats) {

  public List<HttpEndpoint> endpoints() {
    return ChatTarget.forAgentsAndCrews(
        List.of(
            HttpEndpoint.post(
                    "/v1/agents/{name}/sessions/{session}/waits/{waitId}/answer",
                    HttpEndpoint.blocking(this::answer))
                .requiresPermission("agent:{name}:message")
                .forBrowsers()));
  }

  private ApiResponse answer(ApiCall request) {
    JsonFieldReader fields = JsonFieldReader.of(request.json());
    ApiCall call =
        fields
            .text("onBehalfOf")
            .or(() -> request.query("onBehalfOf"))
            .map(request::forEndUser)
            .orElse(request);
    WaitAnswer answer = WaitAnswer.parse(fields);
    chats.open(call, call.path("session")).answer(call.path("waitId"), answer);
    return ApiResponse.ok(Map.of("waitId", call.path("waitId")));
  }
}
