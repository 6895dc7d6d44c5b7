package io.signalbox.formats.codec;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.ReasoningSignature;
import io.signalbox.formats.TranslationLosses;
import io.signalbox.protocol.JsonDigest;
import io.signalbox.protocol.llm.ModelApi;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Removes the reasoning and signatures that another deployment issued. A provider refuses them, so
 * a conversation could otherwise never move. All methods are pure.
 */
public final class ReasoningRejections {
  private static final Pattern UNREADABLE =
      Pattern.compile(
          "(?i)invalid_encrypted_content|encrypted content.{0,120}could not be"
              + "|invalid\\W+(signature|data)\\W+in\\W+(redacted_)?thinking"
              + "|(corrupted|invalid) thought.signature|thought.signature is not valid");

  private static final Pattern MISSING =
      Pattern.compile("(?i)item with id \\W?rs_\\S+ not found|item was created under a different");

  /** The field that holds the opaque value, by the type of its item or block. */
  private static final Map<String, String> FIELDS =
      Map.of(
          "reasoning",
          "encrypted_content",
          "thinking",
          "signature",
          "redacted_thinking",
          "data",
          "",
          "thoughtSignature");

  private ReasoningRejections() {}

  /** Returns whether the error says that the provider cannot read earlier reasoning. */
  public static boolean isUnreadable(String errorText) {
    return UNREADABLE.matcher(errorText).find();
  }

  /**
   * Returns whether the error says that another deployment stored reasoning that has only an id.
   */
  public static boolean isMissing(String errorText) {
    return MISSING.matcher(errorText).find();
  }

  /**
   * Returns a copy without the selected reasoning, or nothing if the request has none.
   *
   * @param isSelected gets the digest of each opaque value
   */
  public static Optional<ObjectNode> remove(
      ModelApi api, ObjectNode request, Predicate<String> isSelected, TranslationLosses losses) {
    if (!ClientCodecs.has(api)) {
      return Optional.empty();
    }
    ObjectNode adjusted = request.deepCopy();
    JsonNode messages = adjusted.path(api.messagesField());
    boolean isChanged = false;
    for (JsonNode it : messages.valueStream().flatMap(ReasoningRejections::withParts).toList()) {
      String field = FIELDS.getOrDefault(it.path("type").asText(), "");
      boolean isEncrypted = field.equals("encrypted_content");
      boolean isBare = isEncrypted && !it.path(field).isTextual() && it.path("content").isEmpty();
      JsonNode opaque = it.path(isBare ? "id" : field);
      if (opaque.isTextual() && isSelected.test(JsonDigest.of(opaque))) {
        // The codec knows what else has to change when reasoning of another issuer is removed.
        ((ObjectNode) it).put(field, ReasoningSignature.WRAPPED_PREFIX);
        isChanged = true;
      }
    }
    if (!isChanged) {
      return Optional.empty();
    }
    if (api == ModelApi.RESPONSES) {
      removeDependentIds(messages);
    }
    ClientCodecs.of(api).removeForeignReasoning(adjusted);
    losses.report("reasoning");
    return Optional.of(adjusted);
  }

  private static Stream<JsonNode> withParts(JsonNode message) {
    return Stream.concat(
        Stream.of(message),
        Stream.of("content", "parts").flatMap(it -> message.path(it).valueStream()));
  }

  /** OpenAI requires the reasoning that preceded each item whose id it gets. */
  private static void removeDependentIds(JsonNode items) {
    boolean lacksReasoning = false;
    for (JsonNode it : items) {
      if (it.path("type").asText().equals("reasoning")) {
        lacksReasoning =
            it.path("encrypted_content").asText().equals(ReasoningSignature.WRAPPED_PREFIX);
      } else if (lacksReasoning
          && it instanceof ObjectNode item
          && (it.has("call_id") || it.has("role"))) {
        item.remove("id");
      }
    }
  }
}
