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
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;

/**
 * Asks servers what they offer to a caller's own account. Without a connection or a prompt answer,
 * the common offer applies, so the caller's first call can ask for consent.
 */
record McpAccountOffers(ActorSystem<?> system, ActorRef<McpDirectRequest> servers) {
  private static final Duration TOOLS_TIMEOUT = Duration.ofSeconds(3);
  private static final Duration RESOURCES_TIMEOUT = Duration.ofSeconds(15);

  /** Returns the canonical names of the accepted tools that the caller's accounts lack. */
  CompletionStage<Set<String>> findWithheld(McpCatalogView view) {
    return view.visibleServers().stream()
        .map(
            it ->
                ask(it, view.caller().owner(), McpDirectRequest.OFFERED, TOOLS_TIMEOUT)
                    .thenApply(own -> own.map(items -> missingFrom(items, it)).orElse(Set.of())))
        .reduce(
            CompletableFuture.completedStage(Set.of()), (a, b) -> a.thenCombine(b, Sets::union));
  }

  /** Returns the answers to a method that lists resources, by the name of the server. */
  CompletionStage<Map<String, JsonNode>> listResources(McpCatalogView view, String method) {
    Map<String, JsonNode> lists = new ConcurrentHashMap<>();
    return CompletableFuture.allOf(
            view.offers().serversWithResources().stream()
                .map(
                    it ->
                        ask(it, view.caller().owner(), method, RESOURCES_TIMEOUT)
                            .thenAccept(
                                own -> own.ifPresent(items -> lists.put(it.server().name(), items)))
                            .toCompletableFuture())
                .toArray(CompletableFuture<?>[]::new))
        .thenApply(_ -> lists);
  }

  private CompletionStage<Optional<JsonNode>> ask(
      McpServerStatus status, Owner owner, String method, Duration timeout) {
    if (ConnectionTarget.of(status.server().name(), status.server().reach()).isEmpty()) {
      return CompletableFuture.completedStage(Optional.empty());
    }
    return AskPattern.<McpDirectRequest, McpDirectRequest.Answer>ask(
            servers,
            to ->
                new McpDirectRequest(
                    status.tenant(),
                    status.server(),
                    owner,
                    Optional.empty(),
                    method,
                    Json.object(),
                    timeout,
                    to),
            timeout,
            system.scheduler())
        .handle(
            (answer, _) ->
                answer instanceof McpDirectRequest.Answer.Result(JsonNode own)
                    ? Optional.of(own)
                    : Optional.empty());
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
