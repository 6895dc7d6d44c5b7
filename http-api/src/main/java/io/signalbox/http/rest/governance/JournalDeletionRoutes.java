package io.signalbox.http.rest.governance;

import static io.signalbox.protocol.support.concurrent.Blocking.join;

import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.OwnerRule;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.ResourceNames;
import io.signalbox.http.core.Urgency;
import io.signalbox.http.runs.ChatTarget;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.http.runs.RunIds;
import io.signalbox.http.runs.SessionLocator;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.SessionId;
import io.signalbox.protocol.access.AccessLevel;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.audit.AuditArchive;
import io.signalbox.protocol.audit.DeletionRequest;
import io.signalbox.protocol.conversation.ConversationId;
import io.signalbox.protocol.run.RunView;
import io.signalbox.protocol.support.concurrent.Blocking;
import java.util.List;
import java.util.stream.Stream;

/** The routes that delete an agent session or a conversation. */
public record JournalDeletionRoutes(
    ModuleClients modules, SessionLocator sessions, AuditArchive archive) {

  private static final String DELETE_PERMISSION = "admin:agent:write";

  public List<HttpEndpoint> endpoints() {
    HttpEndpoint session =
        HttpEndpoint.delete(
                "/v1/agents/{name}/sessions/{session}", Urgency.ORDINARY, this::deleteSession)
            .ownOr(DELETE_PERMISSION, OwnerRule.HANDLER);
    String path = "/v1/runs/{id}/conversations/{conversation}";
    var deletion = HttpEndpoint.delete(path, Urgency.ORDINARY, this::deleteConversation);
    HttpEndpoint conversation = deletion.requires("admin:run:write", OwnerRule.RUN_CONTROL);
    return Stream.concat(
            ChatTarget.forAgentsAndCrews(List.of(session)).stream(), Stream.of(conversation))
        .toList();
  }

  /** An end user's session needs no permission, nor does an own one while teams are separated. */
  private ApiResponse deleteSession(ApiCall call) {
    if (call.isLimitedToOwn()
        && !call.caller().membership().separated()
        && SessionLocator.findNamedOwner(call).flatMap(Owner::endUser).isEmpty()) {
      throw ProblemException.notPermitted(call.permission());
    }
    ResourceNames.requireValid("agent", call.path("name"));
    String agent = ChatTarget.of(call).agent();
    String name = ResourceNames.requireValid("session", call.path("session"));
    SessionId session = sessions.require(call, agent, name, AccessLevel.CONTROL);
    var request = new DeletionRequest.OfSession(session, call.caller().id(), reason(call));
    return Blocking.await(archive.delete(request).thenApply(_ -> ApiResponse.noContent()));
  }

  private ApiResponse deleteConversation(ApiCall call) {
    var runId = RunIds.fromPathOrInvalid(call);
    String name = ResourceNames.requireValid("conversation", call.path("conversation"));
    var id = new ConversationId(runId, name);
    RunView run = join(modules.runs().get(id.run()));
    if (!run.status().ended()) {
      String message = "Run " + run.id() + " has not ended. Cancel it or wait for its end first.";
      throw ProblemException.conflict(message).withCode(ErrorCode.RUN_STATE_CONFLICT);
    }
    join(archive.delete(new DeletionRequest.OfConversation(id, call.caller().id(), reason(call))));
    return ApiResponse.noContent();
  }

  private static String reason(ApiCall call) {
    return call.query("reason").orElse("");
  }
}
