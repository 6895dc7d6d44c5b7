package io.signalbox.formats.codec;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.ReasoningSignature;
import io.signalbox.formats.TranslationLosses;
import io.signalbox.formats.anthropic.AlternatingTurns;
import io.signalbox.protocol.JsonDigest;
import io.signalbox.protocol.llm.ModelApi;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Removes reasoning and signatures that a provider refuses, because another deployment issued them
 * or because the conversation before them has changed. All methods are pure.
 */
public final class ReasoningRejections {
  private static final Pattern UNREADABLE =
      Pattern.compile("(?i)\\bsignature|thought.?signature|encrypted.content|thinking.{0,3} block");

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

  /** Google documents this signature for a call that has none. */
  private static final String NO_SIGNATURE = "skip_thought_signature_validator";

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
    // A client that asks Claude for the error wants to find its own edits.
    if (request.at("/thinking/block_binding/prefix_mismatch_behavior").asText().equals("error")) {
      return Optional.empty();
    }
    Predicate<JsonNode> isRefused =
        it -> !it.asText().equals(NO_SIGNATURE) && isSelected.test(JsonDigest.of(it));
    ObjectNode adjusted = request.deepCopy();
    boolean isChanged =
        switch (api) {
          case CHAT -> removeFromChat(adjusted, isRefused);
          case BEDROCK -> removeFromConverse(adjusted, isRefused);
          default -> ClientCodecs.has(api) && removeThroughCodec(api, adjusted, isRefused);
        };
    if (!isChanged) {
      return Optional.empty();
    }
    losses.report("reasoning");
    return Optional.of(adjusted);
  }

  private static boolean removeThroughCodec(
      ModelApi api, ObjectNode request, Predicate<JsonNode> isRefused) {
    JsonNode messages = request.path(api.messagesField());
    boolean isChanged = false;
    for (JsonNode it : messages.valueStream().flatMap(ReasoningRejections::withParts).toList()) {
      String field = FIELDS.getOrDefault(it.path("type").asText(), "");
      boolean isEncrypted = field.equals("encrypted_content");
      boolean isBare = isEncrypted && !it.path(field).isTextual() && it.path("content").isEmpty();
      JsonNode opaque = it.path(isBare ? "id" : field);
      if (opaque.isTextual() && isRefused.test(opaque)) {
        // The codec knows what else has to change when reasoning of another issuer is removed.
        ((ObjectNode) it).put(field, ReasoningSignature.WRAPPED_PREFIX);
        isChanged = true;
      }
    }
    if (isChanged) {
      if (api == ModelApi.RESPONSES) {
        removeDependentIds(messages);
      }
      ClientCodecs.of(api).removeForeignReasoning(request);
    }
    return isChanged;
  }

  /** LiteLLM, OpenRouter and Gemini each keep signatures in a field of their own. */
  private static boolean removeFromChat(ObjectNode request, Predicate<JsonNode> isRefused) {
    boolean isChanged = false;
    for (JsonNode message : request.path("messages")) {
      for (String field : List.of("thinking_blocks", "reasoning_details")) {
        if (!message.path(field).isEmpty() && isRefused.test(message.get(field))) {
          ((ObjectNode) message).remove(field);
          isChanged = true;
        }
      }
      for (JsonNode owner : message.findParents("thought_signature")) {
        if (isRefused.test(owner.get("thought_signature"))) {
          ((ObjectNode) owner).put("thought_signature", NO_SIGNATURE);
          isChanged = true;
        }
      }
    }
    return isChanged;
  }

  private static boolean removeFromConverse(ObjectNode request, Predicate<JsonNode> isRefused) {
    boolean isChanged = false;
    boolean isInToolLoop = false;
    boolean hasThought = false;
    for (JsonNode message : request.path("messages")) {
      if (!(message.get("content") instanceof ArrayNode content)) {
        continue;
      }
      int size = content.size();
      content.removeIf(it -> it.has("reasoningContent") && isRefused.test(it));
      isChanged |= content.size() < size;
      if (content.isEmpty()) {
        content.addObject().put("text", AlternatingTurns.FILLER.text());
      }
      if (message.path("role").asText().equals("user")) {
        isInToolLoop = content.get(0).has("toolResult");
        hasThought &= isInToolLoop;
      } else {
        hasThought |= content.get(0).has("reasoningContent");
      }
    }
    // Thinking with a budget cannot begin in the middle of a loop of tool calls.
    if (isInToolLoop
        && !hasThought
        && request.get("additionalModelRequestFields") instanceof ObjectNode fields
        && fields.at("/thinking/type").asText().equals("enabled")) {
      fields.remove("thinking");
    }
    return isChanged;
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
