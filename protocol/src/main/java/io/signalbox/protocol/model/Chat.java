package io.signalbox.protocol.model;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectReader;
import io.signalbox.protocol.Json;
import java.time.Duration;
import java.util.Comparator;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reads OpenAI's chat completion format, in which the gateway stores model requests and responses.
 */
public final class Chat {
  /** The JSON pointer to the first message of a completion. */
  public static final String MESSAGE = "/choices/0/message";

  /** The maximum duration of a model call, including all retries and fallbacks of its route. */
  public static final Duration LONGEST = Duration.ofMinutes(10);

  private static final ObjectReader WHOLE =
      Json.MAPPER.reader().with(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);

  private Chat() {}

  /** Returns the text of a message's content, which is a string or a list of parts. */
  public static String text(JsonNode content) {
    return content.isTextual()
        ? content.textValue()
        : content
            .valueStream()
            .map(it -> it.isTextual() ? it : it.path("text"))
            .filter(JsonNode::isTextual)
            .map(JsonNode::textValue)
            .collect(Collectors.joining());
  }

  /** Parses the arguments of a tool call. Invalid JSON is returned as text. */
  public static JsonNode arguments(JsonNode given) {
    if (given.isMissingNode()
        || given.isNull()
        || (given.isTextual() && given.textValue().isBlank())) {
      return Json.object();
    }
    try {
      JsonNode read = given.isTextual() ? WHOLE.readTree(given.textValue()) : given;
      return read.isNull() ? Json.object() : read;
    } catch (JsonProcessingException _) {
      return given;
    }
  }

  /** Returns whether a message holds instructions from the agent's author. */
  public static boolean instructs(JsonNode message) {
    return Set.of("system", "developer").contains(message.path("role").asText());
  }

  /** Returns the request's output token limit, if it sets one. */
  public static Optional<Integer> limit(JsonNode request) {
    return Stream.of("max_completion_tokens", "max_tokens")
        .map(it -> request.path(it).asInt())
        .filter(it -> it > 0)
        .max(Comparator.naturalOrder());
  }

  /** Returns whether a request asks for embeddings and not for a completion. */
  public static boolean embeds(JsonNode request) {
    return !request.has("messages");
  }

  /** Returns the permission that is required to call the named model or route. */
  public static String permission(String model) {
    return "model:" + model + ":call";
  }
}
