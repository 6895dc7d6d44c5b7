package io.signalbox.agents.door;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.signalbox.agents.route.Routing;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Prints;
import io.signalbox.protocol.model.Chat;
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
final class ReplyCache {
  private static final int MOST_CHARACTERS = 32 << 20;

  private record Key(String tenant, String caller, ModelRoute route, String print) {}

  private record Entry(String reply, Instant until) {}

  private final Cache<Key, Entry> entries =
      CacheBuilder.newBuilder()
          .maximumWeight(MOST_CHARACTERS)
          .expireAfterWrite(Duration.ofDays(1))
          .<Key, Entry>weigher((_, it) -> it.reply().length() + 256)
          .build();

  Outcome around(Routing.Trip trip, ObjectNode request, Supplier<Outcome> ask) {
    ModelRoute route = trip.route();
    if (route.cache().isEmpty()) {
      return ask.get();
    }
    boolean personal =
        route.models().stream()
            .flatMap(it -> it.when().stream())
            .anyMatch(it -> !it.callers().isEmpty());
    Key key =
        new Key(
            trip.tenant(),
            personal ? trip.caller() : "",
            route,
            Prints.of(
                Json.object()
                    .<ObjectNode>setAll(request)
                    .remove(List.of("stream", "stream_options"))));
    Entry kept = entries.getIfPresent(key);
    if (kept != null && kept.until().isAfter(Instant.now())) {
      ObjectNode reply = (ObjectNode) Chat.arguments(TextNode.valueOf(kept.reply()));
      reply.putObject("signalbox").put("cached", true);
      return new Outcome.Succeeded(reply, Usage.NONE);
    }
    Outcome outcome = ask.get();
    if (outcome instanceof Outcome.Succeeded ok) {
      entries.put(key, new Entry(ok.result().toString(), Instant.now().plus(route.cache().get())));
    }
    return outcome;
  }
}
