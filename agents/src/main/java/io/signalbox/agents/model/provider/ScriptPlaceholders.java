package io.signalbox.agents.model.provider;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.agent.AgentDefinition;
import io.signalbox.protocol.support.schema.ExpansionBudget;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Fills {@code {{message}}}, {@code {{data}}} and {@code {{data.some.path.0}}} in a script. A
 * string that consists of one placeholder becomes the value itself and keeps its type.
 */
public record ScriptPlaceholders(JsonNode values, ExpansionBudget budget) {
  private static final Pattern PLACEHOLDER = AgentDefinition.PLACEHOLDER;

  ScriptPlaceholders(JsonNode values) {
    this(values, new ExpansionBudget("The agent's placeholders", 64));
  }

  /**
   * Fills the placeholders in instructions from the message's data. All other text is unchanged.
   */
  public static String fillInstructions(JsonNode data, String text) {
    if (!occurIn(text)) {
      return text;
    }
    ScriptPlaceholders placeholders = new ScriptPlaceholders(Json.object().set("data", data));
    return PLACEHOLDER
        .matcher(text)
        .replaceAll(
            match -> {
              JsonNode value = placeholders.find(match.group(1));
              return Matcher.quoteReplacement(value.isMissingNode() ? match.group() : text(value));
            });
  }

  /** Returns whether the text may have a placeholder. */
  public static boolean occurIn(String text) {
    return text.contains("{{");
  }

  /** Thrown for a placeholder that has no value. */
  static final class MissingPlaceholderException extends RuntimeException {
    private final String path;

    MissingPlaceholderException(String path) {
      super(path);
      this.path = path;
    }

    String describe() {
      return "The script's placeholder {{" + path + "}} has no value in the message's data.";
    }
  }

  JsonNode fill(JsonNode template) {
    return switch (template) {
      case TextNode text -> fill(text.textValue());
      case ArrayNode array -> {
        ArrayNode filled = Json.MAPPER.createArrayNode();
        array.forEach(item -> filled.add(fill(item)));
        yield filled;
      }
      case ObjectNode object -> {
        ObjectNode filled = Json.object();
        object.properties().forEach(e -> filled.set(e.getKey(), fill(e.getValue())));
        yield filled;
      }
      default -> template;
    };
  }

  private JsonNode fill(String text) {
    Matcher placeholders = PLACEHOLDER.matcher(text);
    if (placeholders.matches()) {
      return value(placeholders.group(1));
    }
    return TextNode.valueOf(
        placeholders.replaceAll(match -> Matcher.quoteReplacement(text(value(match.group(1))))));
  }

  private static String text(JsonNode value) {
    return value.isTextual() ? value.textValue() : value.toString();
  }

  private JsonNode value(String path) {
    JsonNode found = find(path);
    if (found.isMissingNode()) {
      throw new MissingPlaceholderException(path);
    }
    return found;
  }

  private JsonNode find(String path) {
    JsonNode value = values;
    for (String part : path.split("\\.", -1)) {
      boolean isIndex = value.isArray() && part.matches("\\d{1,9}");
      value = isIndex ? value.path(Integer.parseInt(part)) : value.path(part);
    }
    return budget.charged(value);
  }
}
