package io.signalbox.agents.session;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.agent.SharedAgentServices;
import io.signalbox.protocol.memory.MemoryScope;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.tool.InternalTools;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Removes deleted and expired memories from the search results of earlier turns. A turn without any
 * stays the same, so that the cached prefix remains valid. Blobs must have been loaded. It blocks,
 * so call it on a virtual thread.
 */
record DeletedMemoryFilter(SharedAgentServices services) {
  private record Key(String scope, long id) {}

  /** Returns the turns that the exchange may show. A replay keeps the results of its recording. */
  List<RememberedTurn> apply(AgentExchange exchange, List<RememberedTurn> turns) {
    Map<String, Set<Long>> ids = new HashMap<>();
    List<JsonNode> items = new ArrayList<>();
    turns.forEach(it -> it.work().ifPresent(work -> collectItems(work, items)));
    for (JsonNode hit : items.stream().filter(DeletedMemoryFilter::isHit).toList()) {
      var ofScope = ids.computeIfAbsent(hit.path("scope").asText(), _ -> new HashSet<>());
      ofScope.add(hit.path("id").asLong());
      hit.path("contradicts").forEach(it -> ofScope.add(it.path("id").asLong()));
    }
    if (ids.isEmpty() || ReplaySessionGuard.replayOf(exchange.received().origin()).isPresent()) {
      return turns;
    }
    String tenant = exchange.received().run().tenant();
    Map<Key, JsonNode> times = new HashMap<>();
    for (var scope : ids.entrySet()) {
      var found =
          services.memories().find(new MemoryScope(tenant, scope.getKey()), scope.getValue());
      found.forEach(it -> times.put(new Key(scope.getKey(), it.id()), Json.tree(it.note().at())));
    }
    return turns.stream().map(it -> it.mapWork(work -> filter(work, times))).toList();
  }

  private static void collectItems(TurnRecord turn, List<JsonNode> items) {
    turn.input().recalled().ifPresent(it -> it.path("items").forEach(items::add));
    for (RecordedCall call : turn.calls().toList()) {
      if (isSearch(call) && call.outcome() instanceof Outcome.Succeeded ok) {
        ok.result().path("items").forEach(items::add);
      }
    }
  }

  private static boolean isSearch(RecordedCall call) {
    return call.tool().equals(InternalTools.SEARCH);
  }

  /** A tenant's own tool may have the name of the search, and return something else. */
  private static boolean isHit(JsonNode item) {
    return MemoryScope.isValidName(item.path("scope").asText())
        && item.has("id")
        && item.has("trust");
  }

  private static TurnRecord filter(TurnRecord turn, Map<Key, JsonNode> times) {
    return turn.withMemories(turn.input().recalled().map(it -> filter(it, times)))
        .withRounds(turn.rounds().stream().map(round -> round.mapCalls(it -> filter(it, times))));
  }

  private static RecordedCall filter(RecordedCall call, Map<Key, JsonNode> times) {
    if (!isSearch(call) || !(call.outcome() instanceof Outcome.Succeeded ok)) {
      return call;
    }
    var filtered = new Outcome.Succeeded(filter(ok.result(), times), ok.usage(), ok.note());
    return call.withOutcome(filtered);
  }

  private static JsonNode filter(JsonNode result, Map<Key, JsonNode> times) {
    if (!(result.deepCopy() instanceof ObjectNode copy
        && copy.get("items") instanceof ArrayNode hits)) {
      return result;
    }
    int count = hits.size();
    // A scope that was deleted uses its ids again, so the time must match too.
    hits.removeIf(it -> isHit(it) && !it.path("at").equals(times.get(keyOf(it, it))));
    for (JsonNode hit : hits) {
      if (isHit(hit) && hit.get("contradicts") instanceof ArrayNode others) {
        others.removeIf(it -> !times.containsKey(keyOf(hit, it)));
      }
    }
    return hits.size() == count ? copy : copy.put("deletedSince", count - hits.size());
  }

  private static Key keyOf(JsonNode hit, JsonNode memory) {
    return new Key(hit.path("scope").asText(), memory.path("id").asLong());
  }
}
