package io.signalbox.agents.model.provider;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import java.util.Optional;
import java.util.stream.Stream;

/** The error that a provider reports. Every provider has its own error format. */
record ProviderError(int status, String extractMessage) {
  private static final int MAX_LENGTH = 400;
  private static final int BAD_GATEWAY = 502;

  /** Returns the error inside a response with status 200, if there is one. */
  static Optional<ProviderError> findIn(JsonNode body) {
    JsonNode error = body.isArray() ? body.path(0).path("error") : body.path("error");
    JsonNode choice = body.at("/choices/0/error");
    return Stream.of(error, choice)
        .filter(it -> it.isTextual() ? !it.textValue().isBlank() : it.isObject() && !it.isEmpty())
        .findFirst()
        .map(
            it ->
                new ProviderError(
                    status(it), toExcerpt(extractMessage(it).orElseGet(it::toString))));
  }

  /** Returns whether the model had started generating, in which case a retry is charged again. */
  boolean generationStarted() {
    return status != 429 && status != 503 && status != 529;
  }

  private static int status(JsonNode error) {
    String type = error.path("type").asText() + error.path("code").asText();
    if (type.contains("overloaded")) {
      return 529;
    }
    if (type.contains("rate_limit")) {
      return 429;
    }
    return Stream.of("code", "status", "status_code")
        .map(name -> error.path(name).asInt())
        .filter(code -> code >= 400 && code < 600)
        .findFirst()
        .orElse(BAD_GATEWAY);
  }

  /** Extracts the message from the body of an error response. */
  static String extractMessage(String body) {
    try {
      JsonNode json = ProviderResponse.parseJson(body);
      return toExcerpt(extractMessage(json).orElse(body));
    } catch (JsonProcessingException e) {
      // The body is probably an HTML page from a proxy in front of the provider.
      return toExcerpt(body.substring(0, Math.min(body.length(), 20 * MAX_LENGTH)));
    }
  }

  private static Optional<String> extractMessage(JsonNode json) {
    if (json.isTextual()) {
      return Optional.of(json.textValue()).filter(it -> !it.isBlank());
    }
    if (json.isArray()) {
      return json.isEmpty() ? Optional.empty() : extractMessage(json.get(0));
    }
    if (!json.isObject()) {
      return Optional.empty();
    }
    Optional<String> message =
        Stream.of("error", "message", "detail", "msg", "errors")
            .flatMap(name -> extractMessage(json.path(name)).stream())
            .findFirst();
    // A provider that only forwards requests puts the upstream provider's error here.
    Optional<String> upstream = extractMessage(json.path("metadata").path("raw"));
    return message
        .map(it -> upstream.map(upstreamMessage -> it + ": " + upstreamMessage).orElse(it))
        .or(() -> upstream);
  }

  private static String toExcerpt(String text) {
    String plain =
        text.replaceAll("(?s)<(style|script)\\b.*?</\\1>", " ")
            .replaceAll("<[a-zA-Z/!][^<>]{0,500}>", " ")
            .replaceAll("\\s+", " ")
            .strip();
    return plain.substring(0, Math.min(plain.length(), MAX_LENGTH));
  }
}
