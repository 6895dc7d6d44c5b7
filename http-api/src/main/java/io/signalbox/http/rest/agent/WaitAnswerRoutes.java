package io.signalbox.http.rest.agent;

import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.runs.ChatTarget;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.protocol.support.json.JsonFieldReader;
import java.util.List;
import java.util.Map;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.ResourceNames;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.agent.SessionJournalReader;
import io.signalbox.http.runs.SessionLocator;
import io.signalbox.protocol.agent.WaitAnswer;
import io.signalbox.http.runs.WaitAnswerService;
/** The route at which a session's sender confirms a call or reports a client tool's result. */
public record WaitAnswerRoutes(ModuleClients modules, SessionJournalReader journals) {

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
    if (call.query("owner").isPresent()) {
      throw ProblemException.invalid(
          "Only the sender of a message answers its waits, so the query takes no owner. Name an end user with onBehalfOf.");
    }
    SessionId session =
        new SessionLocator(journals)
            .findOwn(
                call,
                ChatTarget.of(call).agent(),
                ResourceNames.validOrNotFound("session", call.path("session")));
    new WaitAnswerService(modules, journals).answer(call, session, call.path("waitId"), answer);
    return ApiResponse.ok(Map.of("waitId", call.path("waitId")));
  }
}
