package io.signalbox.agents.model;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.protocol.Json;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Fills {@code {{message}}}, {@code {{data}}} and {@code {{data.some.path.0}}} in a script. A
 * string that consists of one placeholder becomes the value itself and keeps its type.
 */
public record Placeholders(JsonNode values) {
  private static final Pattern PLACE = Pattern.compile("\\{\\{\\s*([\\w.\\-]+)\\s*}}");

  /**
   * Fills the placeholders in instructions from the message's data. All other text is unchanged.
   */
  public static String over(JsonNode data, String text) {
    Placeholders places = new Placeholders(Json.object().set("data", data));
    return PLACE
        .matcher(text)
        .replaceAll(
            place -> {
              JsonNode value = places.find(place.group(1));
              return Matcher.quoteReplacement(value.isMissingNode() ? place.group() : text(value));
            });
  }

  /** Thrown for a placeholder that has no value. */
  static final class Missing extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final String path;

    Missing(String path) {
      super(path);
      this.path = path;
    }

    String what() {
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
    Matcher places = PLACE.matcher(text);
    if (places.matches()) {
      return value(places.group(1));
    }
    return TextNode.valueOf(
        places.replaceAll(place -> Matcher.quoteReplacement(text(value(place.group(1))))));
  }

  private static String text(JsonNode value) {
    return value.isTextual() ? value.textValue() : value.toString();
  }

  private JsonNode value(String path) {
    JsonNode found = find(path);
    if (found.isMissingNode()) {
      throw new Missing(path);
    }
    return found;
  }

  private JsonNode find(String path) {
    JsonNode value = values;
    for (String part : path.split("\\.", -1)) {
      value =
          value.isArray() && part.matches("\\d{1,9}")
              ? value.path(Integer.parseInt(part))
              : value.path(part);
    }

    return value;
  }
}
