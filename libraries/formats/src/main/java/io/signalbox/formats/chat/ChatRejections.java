package io.signalbox.formats.chat;

import static io.signalbox.formats.RejectionText.isRejection;
import static io.signalbox.formats.RejectionText.names;
import static io.signalbox.formats.RejectionText.nearestEffort;
import static io.signalbox.formats.chat.ChatParts.elements;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.TranslationLosses;
import io.signalbox.protocol.model.ChatFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Adjusts a request of which a server rejected only the form, so that it can be sent again. A
 * rejected request is not charged. The methods leave their arguments unchanged.
 */
public final class ChatRejections {
  private static final Set<String> STANDARD_FIELDS =
      Set.of("role", "content", "tool_calls", "tool_call_id", "id", "type", "function", "custom");
  private static final Pattern THINKING_PARTS = Pattern.compile("(?i)reasoning input|ThinkChunk");

  private static final Pattern MISSING_REASONING =
      Pattern.compile(
          "(?i)reasoning_content\\W.{0,40}(passed back|is missing|is required)|missing\\W+reasoning_content");
  private static final Pattern LONG_ID =
      Pattern.compile("(?i)(\\.id|tool_call_id)\\W+string too long");
  private static final Pattern LATE_SYSTEM =
      Pattern.compile("(?i)system (message|prompt|role).{0,40}(beginning|first)");
  private static final String EFFORT = "reasoning_effort";

  /** The options that a client of another API may set although the model does not have them. */
  private static final List<String> DISPENSABLE_OPTIONS =
      List.of(
          EFFORT,
          "temperature",
          "top_p",
          "top_k",
          "stop",
          "seed",
          "user",
          "store",
          "metadata",
          "verbosity",
          "service_tier",
          "safety_identifier",
          "prompt_cache_key",
          "prompt_cache_retention",
          "parallel_tool_calls",
          ChatParts.CACHE_CONTROL);

  private ChatRejections() {}

  /**
   * Returns the request without {@code stream_options}, with the other name for the output limit,
   * with {@code system} for the role {@code developer}, with shorter ids of tool calls, or without
   * the message fields that the error names, even if that server produced them.
   */
  public static Optional<ObjectNode> adjustRejectedRequest(
      ObjectNode rejected, String errorText, TranslationLosses losses) {
    ObjectNode adjusted = rejected.deepCopy();
    if (errorText.contains("stream_options") && adjusted.remove("stream_options") != null) {
      return Optional.of(adjusted);
    }
    Optional<Integer> limit = ChatFormat.maxOutputTokens(rejected);
    if (errorText.contains(ChatOptionsReader.NEW_LIMIT) && limit.isPresent()) {
      boolean usedOldName = rejected.hasNonNull(ChatOptionsReader.OLD_LIMIT);
      String otherName = usedOldName ? ChatOptionsReader.NEW_LIMIT : ChatOptionsReader.OLD_LIMIT;
      return Optional.of(adjusted.remove(ChatOptionsReader.LIMITS).put(otherName, limit.get()));
    }
    if (LONG_ID.matcher(errorText).find()) {
      shortenIds(adjusted.path("messages"));
      return Optional.of(adjusted).filter(it -> !it.equals(rejected));
    }
    if (!isRejection(errorText)) {
      return Optional.empty();
    }
    for (JsonNode message : elements(adjusted.path("messages"))) {
      removeNamed(message, errorText, losses);
      if (ChatParts.string(message.path("role")).equals("developer")
          && names(errorText, "developer")) {
        ((ObjectNode) message).put("role", "system");
      }
      elements(message.path("tool_calls")).forEach(it -> removeNamed(it, errorText, losses));
      if (message.path("content") instanceof ArrayNode parts
          && !ChatParts.thoughts(parts).isEmpty()
          && THINKING_PARTS.matcher(errorText).find()) {
        ((ObjectNode) message).put("content", ChatParts.text(parts));
        losses.report("reasoning");
      }
    }
    if (errorText.contains(ChatParts.CACHE_CONTROL)) {
      ChatMessageAdapter.removeCacheMarkers(adjusted.path("messages"), losses);
      ChatMessageAdapter.removeCacheMarkers(adjusted.path("tools"), losses);
    }
    return Optional.of(adjusted).filter(it -> !it.equals(rejected));
  }

  /**
   * Adjusts a request that was translated or routed. It also leaves out the options that the error
   * names, such as a reasoning effort for a model that does not reason, because the client cannot
   * know the model.
   */
  public static Optional<ObjectNode> adjustRejectedTranslation(
      ObjectNode rejected, String errorText, TranslationLosses losses) {
    if (MISSING_REASONING.matcher(errorText).find()) {
      return Optional.of(withReasoning(rejected)).filter(it -> !it.equals(rejected));
    }
    if (LATE_SYSTEM.matcher(errorText).find()) {
      return Optional.of(withOneSystemMessage(rejected)).filter(it -> !it.equals(rejected));
    }
    ObjectNode adjusted =
        adjustRejectedRequest(rejected, errorText, losses).orElseGet(rejected::deepCopy);
    if (isRejection(errorText)) {
      DISPENSABLE_OPTIONS.stream()
          .filter(it -> names(errorText, it))
          .forEach(it -> ChatMessageAdapter.removeField(adjusted, it, losses));
    }
    if (rejected.has(EFFORT) && !adjusted.has(EFFORT)) {
      nearestEffort(rejected.get(EFFORT).asText(), errorText)
          .ifPresent(it -> adjusted.put(EFFORT, it));
    }
    return Optional.of(adjusted).filter(it -> !it.equals(rejected));
  }

  private static void shortenIds(JsonNode messages) {
    for (JsonNode message : elements(messages)) {
      shortenId(message, "tool_call_id");
      elements(message.path("tool_calls")).forEach(it -> shortenId(it, "id"));
    }
  }

  private static void shortenId(JsonNode owner, String name) {
    if (owner instanceof ObjectNode object && object.path(name).isTextual()) {
      object.put(name, ChatContentFilter.shortId(object.get(name).textValue()));
    }
  }

  /**
   * Some templates take a system message only in the first place. Later ones become user messages
   * where they are, which keeps the cached prefix intact.
   */
  private static ObjectNode withOneSystemMessage(ObjectNode rejected) {
    ObjectNode adjusted = rejected.deepCopy();
    elements(adjusted.path("messages")).stream()
        .skip(1)
        .filter(it -> Set.of("system", "developer").contains(ChatParts.string(it.path("role"))))
        .forEach(it -> ((ObjectNode) it).put("role", "user"));
    return adjusted;
  }

  /** Some servers require a reasoning text with earlier replies, also those of another model. */
  private static ObjectNode withReasoning(ObjectNode rejected) {
    ObjectNode adjusted = rejected.deepCopy();
    for (JsonNode it : elements(adjusted.path("messages"))) {
      if (it instanceof ObjectNode message
          && ChatParts.string(it.path("role")).equals("assistant")
          && ChatParts.string(it.path(ChatServerFields.REASONING_CONTENT)).isEmpty()) {
        message.put(ChatServerFields.REASONING_CONTENT, "(left out)");
      }
    }
    return adjusted;
  }

  private static void removeNamed(JsonNode owner, String errorText, TranslationLosses losses) {
    owner.properties().stream()
        .map(Map.Entry::getKey)
        .filter(it -> !STANDARD_FIELDS.contains(it) && names(errorText, it))
        .toList()
        .forEach(it -> ChatMessageAdapter.removeField(owner, it, losses));
  }
}
