package io.signalbox.agents.session;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.conversation.ChoiceMatcher;
import io.signalbox.protocol.support.json.UntrustedJson;
import java.util.Optional;

/**
 * Reads a crew's vote, choice of speaker or assignment from a reply that does not spell it as the
 * schema does. Only schemas with the title {@code crew-choice} are read this way. It is pure.
 */
final class ChoiceReplyReader {
  private static final String TITLE = "crew-choice";

  private ChoiceReplyReader() {}

  /** Returns the value that the reply means. The caller must still validate it. */
  static Optional<JsonNode> read(JsonNode schema, String text) {
    if (!schema.path("title").asText().equals(TITLE)) {
      return Optional.empty();
    }
    Optional<JsonNode> object = parseObject(text);
    if (object.isPresent()) {
      correctChoices(schema, object.get());
      return object;
    }
    String field = schema.at("/required/0").asText();
    return match(schema.path("properties").path(field), text)
        .map(it -> Json.object().put(field, it));
  }

  private static Optional<JsonNode> parseObject(String text) {
    int start = text.indexOf('{', Math.max(0, text.lastIndexOf("</think>")));
    int end = text.lastIndexOf('}');
    try {
      return start < 0 || end < start
          ? Optional.empty()
          : Optional.of(UntrustedJson.STRICT_READER.readTree(text.substring(start, end + 1)));
    } catch (JsonProcessingException _) {
      return Optional.empty();
    }
  }

  private static void correctChoices(JsonNode schema, JsonNode value) {
    if (value.isArray() && schema.has("items")) {
      value.forEach(it -> correctChoices(schema.get("items"), it));
    } else if (value instanceof ObjectNode object) {
      schema
          .path("properties")
          .forEachEntry(
              (name, property) -> {
                match(property, object.path(name).asText()).ifPresent(it -> object.put(name, it));
                correctChoices(property, object.path(name));
              });
    }
  }

  private static Optional<String> match(JsonNode property, String text) {
    return ChoiceMatcher.match(
        text, property.path("enum").valueStream().map(JsonNode::asText).toList());
  }
}
