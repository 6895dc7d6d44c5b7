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
 * Reads OpenAI's chat completions, the form in which the gateway keeps what models are asked and
 * answer.
 */
public final class Chat {
  /** Where a completion has its first message. */
  public static final String MESSAGE = "/choices/0/message";

  /** The longest that one call of a model may take, with all that its route tries. */
  public static final Duration LONGEST = Duration.ofMinutes(10);

  private static final ObjectReader WHOLE =
      Json.MAPPER.reader().with(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);

  private Chat() {}

  /** The words in a message's content, which is a text or a list of parts. */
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

  /** The arguments of a tool call as a value; what is not JSON stays text. */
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

  /** Whether a message holds instructions of the agent's author. */
  public static boolean instructs(JsonNode message) {
    return Set.of("system", "developer").contains(message.path("role").asText());
  }

  /** How many tokens a request lets the model write, if it says so. */
  public static Optional<Integer> limit(JsonNode request) {
    return Stream.of("max_completion_tokens", "max_tokens")
        .map(it -> request.path(it).asInt())
        .filter(it -> it > 0)
        .max(Comparator.naturalOrder());
  }

  /** Whether a request asks for embeddings, and not for words. */
  public static boolean embeds(JsonNode request) {
    return !request.has("messages");
  }

  /** What a caller needs to ask the model or route that it names so. */
  public static String permission(String model) {
    return "model:" + model + ":call";
  }
}
