package io.signalbox.agents.model.call;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.signalbox.agents.model.routing.ModelFallbackRouter;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.JsonDigest;
import io.signalbox.protocol.model.ChatFormat;
import io.signalbox.protocol.model.ModelRoute;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Usage;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Supplier;

/**
 * Caches responses to identical requests of one tenant, for routes that enable caching. Entries are
 * held only in this node's memory.
 */
final class ModelResponseCache {
  private static final int MAX_CHARACTERS = 32 << 20;

  private record Key(String tenant, String caller, ModelRoute route, String print) {}

  private record Entry(String response, Instant expiresAt) {}

  private final Cache<Key, Entry> entries =
      CacheBuilder.newBuilder()
          .maximumWeight(MAX_CHARACTERS)
          .expireAfterWrite(Duration.ofDays(1))
          .<Key, Entry>weigher((_, it) -> it.response().length() + 256)
          .build();

  Outcome getOrCall(
      ModelFallbackRouter.RoutingRequest routingRequest,
      ObjectNode request,
      Supplier<Outcome> modelCall) {
    ModelRoute route = routingRequest.route();
    if (route.cache().isEmpty()) {
      return modelCall.get();
    }
    boolean perCaller =
        route.models().stream()
            .flatMap(it -> it.when().stream())
            .anyMatch(it -> !it.callers().isEmpty());
    Key key =
        new Key(
            routingRequest.tenant(),
            perCaller ? routingRequest.caller() : "",
            route,
            JsonDigest.of(
                Json.object()
                    .<ObjectNode>setAll(request)
                    .remove(List.of("stream", "stream_options"))));
    Entry cached = entries.getIfPresent(key);
    if (cached != null && cached.expiresAt().isAfter(Instant.now())) {
      ObjectNode response = (ObjectNode) ChatFormat.arguments(TextNode.valueOf(cached.response()));
      response.putObject("signalbox").put("cached", true);
      return new Outcome.Succeeded(response, Usage.NONE);
    }
    Outcome outcome = modelCall.get();
    if (outcome instanceof Outcome.Succeeded ok) {
      entries.put(key, new Entry(ok.result().toString(), Instant.now().plus(route.cache().get())));
    }
    return outcome;
  }
}
