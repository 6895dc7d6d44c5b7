package io.signalbox.text.pii;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.protocol.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Extracts the texts of a JSON value with their pointers, and builds copies with texts replaced.
 */
public final class JsonTextExtractor {
  /** Matches member names that are plain identifiers and need no inspection. */
  private static final Pattern IDENTIFIER = Pattern.compile("[\\p{L}_$.:-]{0,64}");

  private static final String MEMBER_NAME_PREFIX = "name ";

  /**
   * One extracted text.
   *
   * @param location the JSON pointer of the text; with the prefix {@link #MEMBER_NAME_PREFIX}, it
   *     refers to the member's name
   * @param key the name of the member that holds the text, or of the nearest enclosing member
   */
  public record Text(String location, String key, String text) {
    public String pointer() {
      return location.startsWith(MEMBER_NAME_PREFIX)
          ? location.substring(MEMBER_NAME_PREFIX.length())
          : location;
    }
  }

  /**
   * The extracted texts.
   *
   * @param complete whether all texts fitted within the character limit
   */
  public record Texts(List<Text> all, boolean complete) {}

  private static final class Collector {
    private final List<Text> texts = new ArrayList<>();
    private int remaining;
    private boolean truncated;

    private Collector(int maxCharacters) {
      remaining = maxCharacters;
    }

    private void add(String location, String key, String text) {
      if (text.length() > remaining) {
        truncated = true;
      }
      String included = text.substring(0, Math.min(remaining, text.length()));
      remaining -= included.length();
      if (!included.isEmpty()) {
        texts.add(new Text(location, key, included));
      }
    }

    private void read(JsonNode value, String pointer, String key) {
      if (truncated) {
        return;
      }
      if (value.isTextual()) {
        add(pointer, key, value.textValue());
      } else if (value.isIntegralNumber() && value.asText().length() >= 9) {
        add(pointer, key, value.asText());
      } else if (value.isArray()) {
        for (int i = 0; i < value.size(); i++) {
          read(value.get(i), pointer + "/" + i, key);
        }
      } else {
        for (Map.Entry<String, JsonNode> member : value.properties()) {
          String memberPointer = childPointer(pointer, member.getKey());
          if (!IDENTIFIER.matcher(member.getKey()).matches()) {
            add(MEMBER_NAME_PREFIX + memberPointer, "", member.getKey());
          }
          read(member.getValue(), memberPointer, member.getKey());
        }
      }
    }
  }

  /**
   * Extracts every string, every member name that is not a plain identifier, and every long number,
   * up to the character limit.
   */
  public static Texts extract(JsonNode value, int maxCharacters) {
    Collector reader = new Collector(maxCharacters);
    reader.read(value, "", "");
    return new Texts(reader.texts, !reader.truncated);
  }

  private static String childPointer(String pointer, String name) {
    return pointer + "/" + name.replace("~", "~0").replace("/", "~1");
  }

  /** Returns the text at the location. */
  public static String textAt(JsonNode value, String location) {
    return location.startsWith(MEMBER_NAME_PREFIX)
        ? location.substring(location.lastIndexOf('/') + 1).replace("~1", "/").replace("~0", "~")
        : value.at(location).asText();
  }

  /** Returns a copy in which the texts at the given locations are replaced. */
  public static JsonNode replace(JsonNode value, Map<String, String> texts) {
    return texts.isEmpty() ? value : copy(value, "", texts);
  }

  private static JsonNode copy(JsonNode value, String pointer, Map<String, String> texts) {
    String replacement = texts.get(pointer);
    if (replacement != null) {
      return TextNode.valueOf(replacement);
    }
    if (value.isArray()) {
      ArrayNode array = Json.MAPPER.createArrayNode();
      for (int i = 0; i < value.size(); i++) {
        array.add(copy(value.get(i), pointer + "/" + i, texts));
      }
      return array;
    }
    if (value.isObject()) {
      ObjectNode object = Json.object();
      for (Map.Entry<String, JsonNode> member : value.properties()) {
        String memberPointer = childPointer(pointer, member.getKey());
        String name = texts.getOrDefault(MEMBER_NAME_PREFIX + memberPointer, member.getKey());
        object.set(name, copy(member.getValue(), memberPointer, texts));
      }
      return object;
    }
    return value;
  }
}
