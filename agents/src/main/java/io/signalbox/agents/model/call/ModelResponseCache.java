package io.signalbox.agents.model.call;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.signalbox.agents.model.provider.ProviderResult;
import io.signalbox.agents.model.routing.ModelFallbackRouter;
import io.signalbox.formats.ModelReply;
import io.signalbox.protocol.JsonDigest;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.wire.ClientRequest;
import io.signalbox.protocol.llm.wire.RawJson;
import io.signalbox.protocol.model.ModelRoute;
import io.signalbox.protocol.outage.NodeClock;
import io.signalbox.protocol.quota.ModelCallRules;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Caches responses to identical requests of one owner, for routes that enable caching. Entries are
 * held only in this node's memory.
 */
final class ModelResponseCache {
  private static final int MAX_BYTES = 32 << 20;

  record Key(
      String tenant,
      Owner owner,
      String caller,
      ModelRoute route,
      String model,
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

  /** Returns the key of a request, if its route has a cache. */
  static Optional<Key> keyOf(
      ModelFallbackRouter.RoutingRequest routing,
      ModelCallRules rules,
      Owner owner,
      ClientRequest request) {
    // A pattern's route is made anew for each call, so the key has the stored one.
    ModelRoute route = rules.routes().get(routing.route().name());
    if (route == null || route.cache().isEmpty()) {
      return Optional.empty();
    }
    var digest = JsonDigest.of(request.body().tree().remove(List.of("stream", "stream_options")));
    String tenant = routing.tenant();
    String caller = routing.caller();
    var headers = request.headers();
    return Optional.of(
        new Key(tenant, owner, caller, route, request.model(), request.api(), headers, digest));
  }

  Optional<ObjectNode> find(Key key) {
    return Optional.ofNullable(entries.getIfPresent(key))
        .filter(it -> it.expiresAt().isAfter(NodeClock.now()) && isSameRevision(it, key.route()))
        .map(it -> it.response().tree());
  }

  /** Caches a response, unless a retry might get a better one. */
  void put(Key key, ClientRequest request, ProviderResult.Answered<ObjectNode> answer) {
    if (request.hints().forbidsCaching() || !isComplete(request, answer.reply())) {
      return;
    }
    var whole = answer.remainder().filter(_ -> !request.stream()).map(RawJson::scan);
    RawJson response = whole.orElseGet(() -> RawJson.of(answer.body()));
    entries.put(
        key,
        new Entry(response, NodeClock.now().plus(key.route().cache().orElseThrow()), key.route()));
  }

  private static boolean isComplete(ClientRequest request, ModelReply reply) {
    return switch (reply.finish().reason()) {
      case STOP, TOOL_CALLS -> true;
      // Only the request's own limit would cut off every retry too.
      case LENGTH ->
          new OutputDemand(request).limit().filter(it -> reply.usage().output() >= it).isPresent();
      case ERROR, CONTENT_FILTER, REFUSAL, PAUSED -> false;
    };
  }

  /** An erasure changes the revision of its tenant's catalog, whose routes are then read again. */
  @SuppressWarnings("ReferenceEquality")
  private static boolean isSameRevision(Entry entry, ModelRoute route) {
    return entry.route() == route;
  }
}
