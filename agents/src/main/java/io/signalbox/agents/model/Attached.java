package io.signalbox.agents.model;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** Handles the provider-specific fields that are sent back with an agent's earlier messages. */
final class Attached {
  private static final Set<String> OURS =
      Set.of("role", "content", "tool_calls", "id", "type", "function");
  private static final Pattern UNWANTED =
      Pattern.compile(
          "(?i)unsupported|not supported|unknown|unexpected|unrecognized|invalid|extra"
              + "|not permitted|not allowed|forbidden");

  private Attached() {}

  /**
   * Returns the request without the fields that a strict server's error names, even though that
   * server produced them.
   */
  static Optional<ObjectNode> without(ObjectNode request, String words) {
    if (!UNWANTED.matcher(words).find()) {
      return Optional.empty();
    }
    boolean changed = false;
    for (JsonNode message : request.path("messages")) {
      changed |= strip(message, words);
      for (JsonNode call : message.path("tool_calls")) {
        changed |= strip(call, words);
      }
    }
    return changed ? Optional.of(request) : Optional.empty();
  }

  private static boolean strip(JsonNode node, String words) {
    List<String> named =
        node.properties().stream()
            .map(java.util.Map.Entry::getKey)
            .filter(name -> !OURS.contains(name) && words.contains(name))
            .toList();
    ((ObjectNode) node).remove(named);
    return !named.isEmpty();
  }
}
