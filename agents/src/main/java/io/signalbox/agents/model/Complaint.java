package io.signalbox.agents.model;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import java.util.Optional;
import java.util.stream.Stream;

/** The error that a provider reports. Every provider has its own error format. */
record Complaint(int status, String words) {
  private static final int LONGEST = 400;
  private static final int BROKEN = 502;

  /** Returns the error inside a response with status 200, if there is one. */
  static Optional<Complaint> within(JsonNode body) {
    JsonNode error = body.isArray() ? body.path(0).path("error") : body.path("error");
    JsonNode choice = body.at("/choices/0/error");
    return Stream.of(error, choice)
        .filter(it -> it.isTextual() ? !it.textValue().isBlank() : it.isObject() && !it.isEmpty())
        .findFirst()
        .map(it -> new Complaint(status(it), shortened(words(it).orElseGet(it::toString))));
  }

  /** Returns whether the model had started generating, in which case a retry is charged again. */
  boolean begun() {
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
        .orElse(BROKEN);
  }

  /** Extracts the message from the body of an error response. */
  static String words(String body) {
    try {
      JsonNode json = Reply.json(body);
      return shortened(words(json).orElse(body));
    } catch (JsonProcessingException e) {
      // The body is probably an HTML page from a proxy in front of the provider.
      return shortened(body.substring(0, Math.min(body.length(), 20 * LONGEST)));
    }
  }

  private static Optional<String> words(JsonNode json) {
    if (json.isTextual()) {
      return Optional.of(json.textValue()).filter(it -> !it.isBlank());
    }
    if (json.isArray()) {
      return json.isEmpty() ? Optional.empty() : words(json.get(0));
    }
    if (!json.isObject()) {
      return Optional.empty();
    }
    Optional<String> said =
        Stream.of("error", "message", "detail", "msg", "errors")
            .flatMap(name -> words(json.path(name)).stream())
            .findFirst();
    // A provider that only forwards requests puts the upstream provider's error here.
    Optional<String> behind = words(json.path("metadata").path("raw"));
    return said.map(it -> behind.map(more -> it + ": " + more).orElse(it)).or(() -> behind);
  }

  private static String shortened(String text) {
    String plain =
        text.replaceAll("(?s)<(style|script)\\b.*?</\\1>", " ")
            .replaceAll("<[a-zA-Z/!][^<>]{0,500}>", " ")
            .replaceAll("\\s+", " ")
            .strip();
    return plain.substring(0, Math.min(plain.length(), LONGEST));
  }
}
