package io.signalbox.http.mcp;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.mcp.McpAccountPin;
import io.signalbox.protocol.mcp.McpDirectRequest;
import io.signalbox.protocol.mcp.McpServerStatus;
import io.signalbox.protocol.mcp.McpToolMetadata;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * Asks servers what they offer to a caller's own account. Without a connection or a prompt answer,
 * the common offer applies, so the caller's first call can ask for consent.
 */
public record McpAccountOffers(McpDirectRequest.Sender servers, ModuleClients modules) {
  private static final Duration TOOLS_TIMEOUT = Duration.ofSeconds(3);
  private static final Duration RESOURCES_TIMEOUT = Duration.ofSeconds(15);

  /** Submits the items of a new connection for review, in the background. */
  public void review(McpServerStatus status, Owner owner) {
    var _ = personalize(status, owner);
  }

  /** Returns the view in which the selected servers have the items of the caller's accounts. */
  CompletionStage<McpCatalogView> personalize(
      McpCatalogView view, Predicate<McpServerStatus> isSelected) {
    Map<String, McpServerStatus> own = new ConcurrentHashMap<>();
    CompletionStage<?> all = CompletableFuture.completedStage(own);
    for (McpServerStatus it : view.visibleServers()) {
      if (isSelected.test(it) && it.hasAccounts()) {
        var asked = personalize(it, view.caller().owner());
        all = all.thenAcceptBoth(asked, (_, status) -> own.put(it.server().name(), status));
      }
    }
    return all.thenApply(_ -> view.withServers(own));
  }

  /** Keeps the items that the account has in an accepted form, and reports its other items. */
  private CompletionStage<McpServerStatus> personalize(McpServerStatus status, Owner owner) {
    return ask(status, owner, McpDirectRequest.OFFERED, TOOLS_TIMEOUT)
        .thenCompose(
            own -> {
              Map<String, JsonNode> unaccepted = new HashMap<>();
              own.ifPresent(it -> it.forEachEntry(unaccepted::put));
              unaccepted.entrySet().removeIf(it -> status.accepts(it.getKey(), it.getValue()));
              McpServerStatus result = status.withItems(itemsFor(own, status), status.changes());
              return unaccepted.isEmpty()
                  ? CompletableFuture.completedStage(result)
                  : modules
                      .catalog()
                      .mcpServers()
                      .recordAccountOffer(
                          status.tenant(), status.server().name(), owner.principal(), unaccepted)
                      .handle((_, _) -> result); // The next listing or call reports them again.
            });
  }

  /** Returns the answers to a method that lists resources, by the name of the server. */
  CompletionStage<Map<String, JsonNode>> listResources(McpCatalogView view, String method) {
    Map<String, JsonNode> lists = new ConcurrentHashMap<>();
    CompletionStage<?> all = CompletableFuture.completedStage(lists);
    for (McpServerStatus it : view.offers().serversWithResources()) {
      String name = it.server().name();
      var asked = ask(it, view.caller().owner(), method, RESOURCES_TIMEOUT);
      all = all.thenAcceptBoth(asked, (_, own) -> own.ifPresent(items -> lists.put(name, items)));
    }
    return all.thenApply(_ -> lists);
  }

  private CompletionStage<Optional<JsonNode>> ask(
      McpServerStatus status, Owner owner, String method, Duration timeout) {
    if (!status.hasAccounts()) {
      return CompletableFuture.completedStage(Optional.empty());
    }
    String tenant = status.tenant();
    var request =
        new McpDirectRequest(
            tenant, status.server(), owner, Optional.empty(), method, Json.object(), timeout);
    return servers
        .send(request, timeout)
        .handle(
            (answer, _) ->
                answer instanceof McpDirectRequest.Answer.Result(JsonNode own)
                    ? Optional.of(own)
                    : Optional.empty());
  }

  /** The account was asked without capabilities, so tools that need one cannot be judged. */
  private static Optional<JsonNode> itemsFor(Optional<JsonNode> own, McpServerStatus status) {
    JsonNode offer = status.offered().orElseGet(Json::object);
    ObjectNode items = Json.object();
    for (var shared : status.accepted().orElseGet(Json::object).properties()) {
      String key = shared.getKey();
      JsonNode item = own.map(it -> it.get(key)).orElse(null);
      if (item != null && McpAccountPin.accepts(offer, key, item)) {
        items.set(key, item);
      } else if (item != null
          ? status.accepts(key, item)
          : own.isPresent()
              ? offer.path(McpToolMetadata.NEEDS).has(shared.getValue().path("name").asText())
              : McpAccountPin.find(offer, key).filter(McpAccountPin::isExtra).isEmpty()) {
        items.set(key, shared.getValue());
      }
    }
    return Optional.of(items);
  }
}
