package io.signalbox.http.rest.run;

import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.QueryParameters;
import io.signalbox.http.rest.support.FeedFollower;
import io.signalbox.http.runs.AgentSessionClient;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.http.runs.RunIds;
import io.signalbox.protocol.conversation.ConversationStore;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Serves the words of all members of a crew's run, and of its nested crews, as one stream. */
public record CrewStreamRoutes(
    ModuleClients modules,
    ConversationStore conversations,
    AgentSessionClient sessions,
    FeedFollower follower) {
  public List<HttpEndpoint> endpoints() {
    return List.of(HttpEndpoint.get("/v1/runs/{id}/words", this::follow));
  }

  private CompletionStage<ApiResponse> follow(ApiCall call) {
    var run = RunIds.fromPathOrNotFound(call);
    int limit = QueryParameters.limit(call);
    return modules
        .runs()
        .get(run)
        .thenCompose(
            it -> {
              boolean isOwn = it.ownerOrAdministrators().principal().equals(call.caller().id());
              var stream =
                  new CrewStream(
                      new FollowedRun(modules, run, it.workflow(), ""),
                      conversations,
                      call,
                      new PartialReplyReader(sessions, call, isOwn),
                      isOwn);
              return follower.respond(call, cursor -> stream.poll(cursor, limit));
            });
  }
}
