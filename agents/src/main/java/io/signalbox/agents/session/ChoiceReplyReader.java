package io.signalbox.agents.session;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.text.conversation.ChoiceMatcher;
import io.signalbox.text.conversation.MemberMatcher;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Reads a crew's vote, choice of speaker or assignment from a reply that does not spell it as the
 * schema does. Only schemas with the title {@code crew-choice} are read this way. It is pure, and
 * the caller must still validate what it returns.
 *
 * @param instructions the agent's instructions, which list the members if it leads a crew
 */
record ChoiceReplyReader(JsonNode schema, String instructions) {
  private static final String TITLE = "crew-choice";

  /** The fields that name a member. Other choices are votes, which are read more strictly. */
  private static final Set<String> MEMBER_FIELDS = Set.of("next", "to");

  static boolean isChoice(JsonNode schema) {
    return schema.path("title").asText().equals(TITLE);
  }

  /** Returns the value that a reply without a JSON object means. */
  Optional<JsonNode> readProse(String text) {
    String field = schema.at("/required/0").asText();
    return isChoice(schema)
        ? match(field, schema.path("properties").path(field), text)
            .map(it -> Json.object().put(field, it))
        : Optional.empty();
  }

  /** Returns the value with its choices spelled as in the schema. */
  JsonNode correct(JsonNode value) {
    if (!isChoice(schema)) {
      return value;
    }
    JsonNode copy = value.deepCopy();
    correctChoices(schema, copy);
    return copy;
  }

  private void correctChoices(JsonNode part, JsonNode value) {
    if (value.isArray() && part.has("items")) {
      // A longer list is invalid anyway.
      value
          .valueStream()
          .limit(part.path("maxItems").asInt(Integer.MAX_VALUE))
          .forEach(it -> correctChoices(part.get("items"), it));
    } else if (value instanceof ObjectNode object) {
      part.path("properties")
          .forEachEntry(
              (name, property) -> {
                match(name, property, object.path(name).asText())
                    .ifPresent(it -> object.put(name, it));
                correctChoices(property, object.path(name));
              });
    }
  }

  private Optional<String> match(String field, JsonNode property, String text) {
    List<String> options = property.path("enum").valueStream().map(JsonNode::asText).toList();
    return MEMBER_FIELDS.contains(field)
        ? new MemberMatcher(options, instructions).match(text)
        : ChoiceMatcher.match(text, options);
  }
}
