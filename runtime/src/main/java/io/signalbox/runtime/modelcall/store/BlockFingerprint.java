package io.signalbox.runtime.modelcall.store;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Sha256;
import io.signalbox.runtime.modelcall.store.SplitRequest.RequestBlock;
import java.security.MessageDigest;
import java.util.Map;
import java.util.Set;
import java.util.UUID;

/**
 * Computes a digest of what a block says. It ignores what clients change when they resend a
 * message: cache markers, white space, and whether a text is a string or a list of one text part.
 */
final class BlockFingerprint {
  private static final Set<String> TEXT_TYPES = Set.of("text", "input_text");
  private static final String CACHE_MARKER = "cache_control";

  static UUID of(RequestBlock block) {
    MessageDigest hash = Sha256.newDigest();
    add(hash, block.parse());
    return ThreadDigests.finish(hash);
  }

  private static void add(MessageDigest hash, JsonNode written) {
    JsonNode value = simplify(written);
    hash.update((byte) value.getNodeType().name().charAt(0));
    if (value.isObject()) {
      for (Map.Entry<String, JsonNode> field : value.properties()) {
        if (!isIgnored(field)) {
          ThreadDigests.add(hash, field.getKey());
          add(hash, field.getValue());
        }
      }
    } else if (value.isArray()) {
      value.forEach(it -> add(hash, it));
    } else {
      ThreadDigests.add(hash, value.asText());
    }
    hash.update((byte) 0);
  }

  /** Reduces a text part, a list of one text part and a user's plain message to their text. */
  private static JsonNode simplify(JsonNode value) {
    if (value.isArray() && value.size() == 1 && value.get(0).isObject()) {
      JsonNode only = simplify(value.get(0));
      return only.isTextual() ? only : value;
    }
    if (!value.isObject() || value.propertyStream().filter(it -> !isIgnored(it)).count() != 2) {
      return value;
    }
    if (TEXT_TYPES.contains(value.path("type").asText()) && value.path("text").isTextual()) {
      return value.get("text");
    }
    return value.path("role").asText().equals("user") && value.has("content")
        ? simplify(value.get("content"))
        : value;
  }

  private static boolean isIgnored(Map.Entry<String, JsonNode> field) {
    return field.getKey().equals(CACHE_MARKER)
        || (field.getKey().equals("type") && "message".equals(field.getValue().textValue()));
  }
}
