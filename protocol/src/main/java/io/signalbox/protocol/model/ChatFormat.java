package io.signalbox.protocol.model;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.support.json.UntrustedJson;
import java.time.Duration;
import java.util.Comparator;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reads OpenAI's chat completion format, in which the gateway stores model requests and responses.
 */
public final class ChatFormat {
  /** The JSON pointer to the first message of a completion. */
  public static final String MESSAGE_POINTER = "/choices/0/message";

  /** The maximum duration of a model call, including all retries and fallbacks of its route. */
  public static final Duration MAX_CALL_DURATION = Duration.ofMinutes(90);

  private ChatFormat() {}

  /** Returns the text of a message's content, which is a string or a list of parts. */
  public static String text(JsonNode content) {
    if (content.isTextual()) {
      return content.textValue();
    }
    var parts = content.valueStream().map(it -> it.isTextual() ? it : it.path("text"));
    return parts.filter(JsonNode::isTextual).map(JsonNode::textValue).collect(Collectors.joining());
  }

  /** Parses the arguments of a tool call. Invalid JSON is returned as text. */
  public static JsonNode arguments(JsonNode raw) {
    if (raw.isMissingNode() || raw.isNull() || (raw.isTextual() && raw.textValue().isBlank())) {
      return Json.object();
    }
    JsonNode parsed =
        raw.isTextual() ? UntrustedJson.parseStrictly(raw.textValue()).orElse(raw) : raw;
    return parsed.isNull() ? Json.object() : parsed;
  }

  /** Returns whether a message holds instructions from the agent's author. */
  public static boolean isInstruction(JsonNode message) {
    return Set.of("system", "developer").contains(message.path("role").asText());
  }

  /** Returns the request's output token limit, if it sets one. */
  public static Optional<Integer> maxOutputTokens(JsonNode request) {
    var limits =
        Stream.of("max_completion_tokens", "max_tokens").map(it -> request.path(it).asInt());
    return limits.filter(it -> it > 0).max(Comparator.naturalOrder());
  }

  /** Returns whether a request asks for embeddings and not for a completion. */
  public static boolean isEmbeddingRequest(JsonNode request) {
    return !request.has("messages");
  }
}
