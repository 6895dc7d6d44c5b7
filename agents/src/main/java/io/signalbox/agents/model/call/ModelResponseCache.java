package io.signalbox.agents.model.call;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.signalbox.agents.model.routing.ModelFallbackRouter;
import io.signalbox.formats.codec.ClientResponses;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.JsonDigest;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.wire.ClientRequest;
import io.signalbox.protocol.llm.wire.RawJson;
import io.signalbox.protocol.model.ModelRoute;
import io.signalbox.protocol.run.Usage;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Caches responses to identical requests of one owner, for routes that enable caching. Entries are
 * held only in this node's memory.
 */
final class ModelResponseCache {
  private static final int MAX_BYTES = 32 << 20;

  private record Key(
      String tenant,
      Owner owner,
      String caller,
      ModelRoute route,
      ModelApi api,
      Map<String, String> headers,
      String digest) {}

  private record Entry(RawJson response, Instant expiresAt, ModelRoute route) {}

  private final Cache<Key, Entry> entries =
      CacheBuilder.newBuilder()
          .maximumWeight(MAX_BYTES)
          .expireAfterWrite(Duration.ofDays(1))
          .<Key, Entry>weigher((_, it) -> it.response().bytes().length + 256)
          .build();

  ModelCallResult getOrCall(
      ModelFallbackRouter.RoutingRequest routing,
      Owner owner,
      ClientRequest request,
      Supplier<ModelCallResult> modelCall) {
    ModelRoute route = routing.route();
    if (route.cache().isEmpty()) {
      return modelCall.get();
    }
    Key key =
        new Key(
            routing.tenant(),
            owner,
            routing.caller(),
            route,
            request.api(),
            request.headers(),
            JsonDigest.of(request.body().tree().remove(List.of("stream", "stream_options"))));
    Entry cached = entries.getIfPresent(key);
    if (cached != null
        && cached.expiresAt().isAfter(Instant.now())
        && isSameRevision(cached, route)) {
      ObjectNode body = cached.response().tree();
      return new ModelCallResult.Answered(
          body,
          ClientResponses.decode(request.api(), body),
          Optional.empty(),
          Map.of(),
          Json.object().put("cached", true),
          Usage.NONE);
    }
    ModelCallResult result = modelCall.get();
    if (result instanceof ModelCallResult.Answered it) {
      RawJson response =
          it.remainder()
              .filter(_ -> !request.stream())
              .map(RawJson::scan)
              .orElseGet(() -> RawJson.of(it.body()));
      entries.put(key, new Entry(response, Instant.now().plus(route.cache().get()), route));
    }
    return result;
  }

  /** An erasure changes the revision of its tenant's catalog, whose routes are then read again. */
  @SuppressWarnings("ReferenceEquality")
  private static boolean isSameRevision(Entry entry, ModelRoute route) {
    return entry.route() == route;
  }
}
