package io.signalbox.agents.hands.jira;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.cache.CacheBuilder;
import java.util.Map;

/**
 * Remembers the source and target status of the transitions that this node recently attempted, by
 * call key.
 */
final class Moves {
  private static final int KEPT = 1_000;

  private record Move(String from, String to) {}

  private final Map<String, Move> tried =
      CacheBuilder.newBuilder().maximumSize(KEPT).<String, Move>build().asMap();

  void begin(String call, JsonNode from, JsonNode to) {
    tried.put(call, new Move(id(from), id(to)));
  }

  /** Returns whether the call's transition leads to this status. */
  boolean led(String call, JsonNode status) {
    Move move = tried.get(call);
    return move != null && move.to().equals(id(status));
  }

  /** Returns whether the issue still has the status that it had when the call began. */
  boolean began(String call, JsonNode status) {
    Move move = tried.get(call);
    return move != null && move.from().equals(id(status));
  }

  private static String id(JsonNode status) {
    return status.path("id").asText(status.path("name").asText());
  }
}
