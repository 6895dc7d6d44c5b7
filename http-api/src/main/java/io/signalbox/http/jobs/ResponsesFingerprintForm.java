package io.signalbox.http.jobs;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.llm.wire.RawJson;
import io.signalbox.protocol.model.ChatFormat;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Gives a translated Responses request the spelling from which earlier releases computed its
 * digest, so that a job that began under one of them still recognizes its requests.
 */
final class ResponsesFingerprintForm {
  private static final Set<String> SYSTEM_ROLES = Set.of("system", "developer");

  private ResponsesFingerprintForm() {}

  /** Changes {@code chat}, which is the translation of {@code original}. */
  static void restore(ObjectNode chat, RawJson original) {
    if (chat.has("max_tokens")) {
      chat.set("max_completion_tokens", chat.remove("max_tokens"));
    }
    Set<JsonNode> notStrict =
        original
            .field("tools")
            .valueStream()
            .filter(it -> it.path("strict").equals(BooleanNode.FALSE))
            .map(it -> it.path("name"))
            .collect(Collectors.toSet());
    for (JsonNode tool : chat.path("tools")) {
      if (tool.get("function") instanceof ObjectNode it && notStrict.contains(it.path("name"))) {
        it.put("strict", false);
      }
    }
    List<JsonNode> leading =
        original.elements("input").stream()
            .map(original::parse)
            .takeWhile(ResponsesFingerprintForm::isSystem)
            .toList();
    if (!leading.isEmpty()) {
      separateSystemMessages(chat, original.field("instructions"), leading);
    }
  }

  /** The translation joins the instructions and the leading system messages into one. */
  private static void separateSystemMessages(
      ObjectNode chat, JsonNode instructions, List<JsonNode> leading) {
    List<JsonNode> rest =
        chat.path("messages").valueStream().dropWhile(ResponsesFingerprintForm::isSystem).toList();
    ArrayNode messages = chat.putArray("messages");
    if (instructions.isTextual()) {
      messages.addObject().put("role", "system").set("content", instructions);
    }
    for (JsonNode it : leading) {
      messages
          .addObject()
          .put("role", it.path("role").asText())
          .put("content", ChatFormat.text(it.path("content")));
    }
    messages.addAll(rest);
  }

  private static boolean isSystem(JsonNode message) {
    return SYSTEM_ROLES.contains(message.path("role").asText());
  }
}
