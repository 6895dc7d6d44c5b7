package io.signalbox.http.rest.governance;

import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.ResourceNames;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.http.runs.RunIds;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.audit.AuditArchive;
import io.signalbox.protocol.audit.DeletionRequest;
import io.signalbox.protocol.conversation.ConversationId;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** The routes that delete an agent session or a conversation. */
public record JournalDeletionRoutes(ModuleClients modules, AuditArchive archive) {

  public List<HttpEndpoint> endpoints() {
    return List.of(
        HttpEndpoint.delete("/v1/agents/{name}/sessions/{session}", this::deleteSession).admin(),
        HttpEndpoint.delete("/v1/runs/{id}/conversations/{conversation}", this::deleteConversation)
            .admin());
  }

  /** The query parameter {@code owner} selects the private session of that principal. */
  private CompletionStage<ApiResponse> deleteSession(ApiCall call) {
    String name = ResourceNames.requireValid("session", call.path("session"));
    SessionId session =
        new SessionId(
            call.tenant(),
            ResourceNames.requireValid("agent", call.path("name")),
            call.query("owner").map(it -> SessionId.privateName(name, it)).orElse(name));
    return archive
        .delete(new DeletionRequest.OfSession(session, call.caller().id(), reason(call)))
        .thenApply(_ -> ApiResponse.noContent());
  }

  private CompletionStage<ApiResponse> deleteConversation(ApiCall call) {
    ConversationId id =
        new ConversationId(
            RunIds.fromPathOrInvalid(call),
            ResourceNames.requireValid("conversation", call.path("conversation")));
    return modules
        .runs()
        .get(id.run())
        .thenCompose(
            run -> {
              if (!run.status().ended()) {
                throw ProblemException.conflict(
                        "Run " + run.id() + " has not ended. Cancel it or wait for its end first.")
                    .withCode(ErrorCode.RUN_STATE_CONFLICT);
              }
              return archive.delete(
                  new DeletionRequest.OfConversation(id, call.caller().id(), reason(call)));
            })
        .thenApply(_ -> ApiResponse.noContent());
  }

  private static String reason(ApiCall call) {
    return call.query("reason").orElse("");
  }
}
