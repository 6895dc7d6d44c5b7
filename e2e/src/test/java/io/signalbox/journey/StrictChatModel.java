package io.signalbox.journey;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A stand-in for a model behind OpenAI's Chat Completions API. It refuses the requests that OpenAI
 * refuses, and it knows nothing but what a request shows it.
 */
final class StrictChatModel {
  private static final Pattern FACT = Pattern.compile("FACT-\\d+");
  private static final Pattern DATA_URL = Pattern.compile("data:[\\w/]+;base64,[\\w+/=]++");

  private StrictChatModel() {}

  /** Returns the error for a request that is malformed or longer than the context. */
  static Optional<RecordingService.Said> findRefusal(JsonNode request, int contextTokens) {
    int tokens = DATA_URL.matcher(request.path("messages").toString()).replaceAll("").length() / 4;
    if (tokens > contextTokens) {
      return Optional.of(
          error(
              "context_length_exceeded",
              "This model's maximum context length is %d tokens. However, your messages resulted in %d tokens."
                  .formatted(contextTokens, tokens)));
    }
    return findMessageError(request.path("messages"))
        .or(() -> findToolError(request))
        .or(() -> findFormatError(request.at("/response_format/json_schema")))
        .map(it -> error("invalid_request_error", it));
  }

  static RecordingService.Said error(String code, String message) {
    ObjectNode body = Json.object();
    body.putObject("error")
        .put("message", message)
        .put("type", "invalid_request_error")
        .put("code", code);
    return RecordingService.Said.json(400, body.toString());
  }

  private static Optional<String> findMessageError(JsonNode messages) {
    Set<String> open = new HashSet<>();
    Set<String> seen = new HashSet<>();
    for (JsonNode message : messages) {
      boolean isResult = message.path("role").asText().equals("tool");
      if (isResult && !open.remove(message.path("tool_call_id").asText())) {
        return Optional.of("A message with the role tool must answer a preceding call.");
      }
      if (isResult && !message.findValues("image_url").isEmpty()) {
        return Optional.of("Only a user's message may hold an image.");
      }
      if (!isResult && !open.isEmpty()) {
        return Optional.of("These calls have no result: " + open);
      }
      for (JsonNode call : message.path("tool_calls")) {
        open.add(call.path("id").asText());
        if (!seen.add(call.path("id").asText())) {
          return Optional.of("The ids of calls must be unique: " + call.path("id"));
        }
      }
    }
    return Optional.of("These calls have no result: " + open).filter(_ -> !open.isEmpty());
  }

  private static Optional<String> findToolError(JsonNode request) {
    if (request.has("tool_choice") && request.path("tools").isEmpty()) {
      return Optional.of("tool_choice is only allowed when tools are specified.");
    }
    return request
        .path("tools")
        .valueStream()
        .map(it -> it.path("function"))
        .filter(
            it ->
                !it.path("name").asText().matches("[\\w-]{1,64}")
                    || !it.at("/parameters/type").asText().equals("object"))
        .map(it -> "Invalid schema for function " + it.path("name"))
        .findFirst();
  }

  private static Optional<String> findFormatError(JsonNode format) {
    JsonNode schema = format.path("schema");
    boolean isValid =
        schema.path("type").asText().equals("object")
            && (!format.path("strict").asBoolean() || isClosed(schema));
    return Optional.of("Invalid schema for response_format.")
        .filter(_ -> format.isObject() && !isValid);
  }

  private static boolean isClosed(JsonNode schema) {
    return (!schema.path("type").asText().equals("object")
            || (!schema.path("additionalProperties").asBoolean(true)
                && schema.path("required").size() == schema.path("properties").size()))
        && schema.path("properties").valueStream().allMatch(StrictChatModel::isClosed);
  }

  /** Returns the codes of the form {@code FACT-1} that the request shows, in order of value. */
  static String facts(JsonNode request) {
    return FACT.matcher(request.path("messages").toString())
        .results()
        .map(MatchResult::group)
        .distinct()
        .sorted()
        .collect(Collectors.joining(" "));
  }

  static JsonNode lastMessage(JsonNode request) {
    return request.path("messages").path(request.path("messages").size() - 1);
  }
}
