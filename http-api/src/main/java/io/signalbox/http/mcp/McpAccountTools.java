package io.signalbox.http.mcp;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.Sets;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.account.ConnectionTarget;
import io.signalbox.protocol.mcp.McpDirectRequest;
import io.signalbox.protocol.mcp.McpServerStatus;
import io.signalbox.protocol.mcp.McpToolMetadata;
import io.signalbox.protocol.mcp.McpToolNames;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;

/**
 * Finds the accepted tools that a server does not offer to a caller's own account. Without a
 * connection or a prompt answer it finds none, so the caller's first call can ask for consent.
 */
record McpAccountTools(ActorSystem<?> system, ActorRef<McpDirectRequest> servers) {
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  /** Asks all servers with personal accounts at once, and returns canonical names. */
  CompletionStage<Set<String>> findWithheld(McpCatalogView view) {
    return view.visibleServers().stream()
        .filter(it -> ConnectionTarget.of(it.server().name(), it.server().reach()).isPresent())
        .map(it -> findWithheld(it, view.caller().owner()))
        .reduce(
            CompletableFuture.completedStage(Set.of()), (a, b) -> a.thenCombine(b, Sets::union));
  }

  private CompletionStage<Set<String>> findWithheld(McpServerStatus status, Owner owner) {
    return AskPattern.<McpDirectRequest, McpDirectRequest.Answer>ask(
            servers,
            to ->
                new McpDirectRequest(
                    status.tenant(),
                    status.server(),
                    owner,
                    Optional.empty(),
                    McpDirectRequest.OFFERED,
                    Json.object(),
                    TIMEOUT,
                    to),
            TIMEOUT,
            system.scheduler())
        .handle(
            (answer, _) ->
                answer instanceof McpDirectRequest.Answer.Result(JsonNode own)
                    ? missingFrom(own, status)
                    : Set.of());
  }

  /** The account was asked without capabilities, so tools that need one cannot be judged. */
  private static Set<String> missingFrom(JsonNode own, McpServerStatus status) {
    JsonNode offer = status.offered().orElseGet(Json::object);
    return offer
        .path("tools")
        .valueStream()
        .map(it -> it.path("name").asText())
        .filter(it -> !own.has("tools/" + it) && !offer.path(McpToolMetadata.NEEDS).has(it))
        .map(it -> McpToolNames.of(status.server(), it))
        .collect(Collectors.toSet());
  }
}
