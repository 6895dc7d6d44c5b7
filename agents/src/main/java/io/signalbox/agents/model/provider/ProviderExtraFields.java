package io.signalbox.agents.model.provider;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/** Handles the provider-specific fields that are sent back with an agent's earlier messages. */
final class ProviderExtraFields {
  private static final Set<String> STANDARD_FIELDS =
      Set.of("role", "content", "tool_calls", "id", "type", "function");
  private static final Pattern REJECTION_PATTERN =
      Pattern.compile(
          "(?i)unsupported|not supported|unknown|unexpected|unrecognized|invalid|extra"
              + "|not permitted|not allowed|forbidden");

  private ProviderExtraFields() {}

  /**
   * Returns the request without the fields that a strict server's error names, even though that
   * server produced them.
   */
  static Optional<ObjectNode> removeRejected(ObjectNode request, String errorText) {
    if (!REJECTION_PATTERN.matcher(errorText).find()) {
      return Optional.empty();
    }
    boolean changed = false;
    for (JsonNode message : request.path("messages")) {
      changed |= strip(message, errorText);
      for (JsonNode call : message.path("tool_calls")) {
        changed |= strip(call, errorText);
      }
    }
    return changed ? Optional.of(request) : Optional.empty();
  }

  private static boolean strip(JsonNode node, String errorText) {
    List<String> rejected =
        node.properties().stream()
            .map(java.util.Map.Entry::getKey)
            .filter(name -> !STANDARD_FIELDS.contains(name) && errorText.contains(name))
            .toList();
    ((ObjectNode) node).remove(rejected);
    return !rejected.isEmpty();
  }
}
