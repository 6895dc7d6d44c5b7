package io.signalbox.agents.model.provider.transport;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Optional;
import java.util.stream.Stream;

/** The error that a provider reports. Every provider has its own error format. */
public record ProviderError(int status, String message) {
  private static final int MAX_LENGTH = 400;
  private static final int BAD_GATEWAY = 502;

  /** Returns the error inside a response with status 200, if there is one. */
  public static Optional<ProviderError> findIn(JsonNode body) {
    return locate(body)
        .map(
            it ->
                new ProviderError(
                    status(it), toExcerpt(extractMessage(it).orElseGet(it::toString))));
  }

  /** Returns the part of a response that describes an error, if there is one. */
  public static Optional<JsonNode> locate(JsonNode body) {
    JsonNode error = (body.isArray() ? body.path(0) : body).path("error");
    return Optional.of(describesError(error) ? error : body.path("choices").path(0).path("error"))
        .filter(ProviderError::describesError);
  }

  private static boolean describesError(JsonNode value) {
    return value.isTextual() ? !value.textValue().isBlank() : value.isObject() && !value.isEmpty();
  }

  /** Returns whether the model had started generating, in which case a retry is charged again. */
  public boolean generationStarted() {
    return status != 429 && status != 503 && status != 529;
  }

  private static int status(JsonNode error) {
    String type = error.path("type").asText() + error.path("code").asText();
    if (type.contains("overloaded")) {
      return 529;
    }
    if (type.contains("rate_limit")
        || type.contains("throttling")
        || type.contains("too_many_requests")
        || type.contains("insufficient_quota")) {
      return 429;
    }
    if (type.contains("context_length_exceeded")
        || type.contains("invalid_prompt")
        || type.contains("validationException")) {
      return 400;
    }
    if (type.contains("serviceUnavailable")) {
      return 503;
    }
    var codes = Stream.of("code", "status", "status_code").map(name -> error.path(name).asInt());
    return codes.filter(code -> code >= 400 && code < 600).findFirst().orElse(BAD_GATEWAY);
  }

  /** Extracts the message from the body of an error response. */
  public static String extractMessage(String body) {
    // A body that is not JSON is probably an HTML page from a proxy in front of the provider.
    return toExcerpt(extractMessage(ProviderJson.parse(body)).orElse(body));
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
        Stream.of("error", "message", "Message", "detail", "msg", "errors")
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
        text.substring(0, Math.min(text.length(), 20 * MAX_LENGTH))
            .replaceAll("(?s)<(style|script)\\b.*?</\\1>", " ")
            .replaceAll("<[a-zA-Z/!][^<>]{0,500}>", " ")
            .replaceAll("\\s+", " ")
            .strip();
    return plain.substring(0, Math.min(plain.length(), MAX_LENGTH));
  }
}
