package io.signalbox.agents.guard;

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
final class JsonTexts {
  private JsonTexts() {}

  /** Matches member names that are plain identifiers and need no inspection. */
  private static final Pattern PLAIN = Pattern.compile("[\\p{L}_$.:-]{0,64}");

  private static final String NAME = "name ";

  /**
   * One extracted text.
   *
   * @param place the JSON pointer of the text; with the prefix {@link #NAME}, it refers to the
   *     member's name
   * @param key the name of the member that holds the text, or of the nearest enclosing member
   */
  record Text(String place, String key, String text) {
    String pointer() {
      return place.startsWith(NAME) ? place.substring(NAME.length()) : place;
    }
  }

  /**
   * The extracted texts.
   *
   * @param whole whether all texts fitted within the character limit
   */
  record Texts(List<Text> all, boolean whole) {}

  private static final class Reader {
    private final List<Text> texts = new ArrayList<>();
    private int left;
    private boolean cut;

    private Reader(int most) {
      left = most;
    }

    private void add(String place, String key, String text) {
      if (text.length() > left) {
        cut = true;
      }
      String seen = text.substring(0, Math.min(left, text.length()));
      left -= seen.length();
      if (!seen.isEmpty()) {
        texts.add(new Text(place, key, seen));
      }
    }

    private void read(JsonNode value, String pointer, String key) {
      if (cut) {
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
          String at = below(pointer, member.getKey());
          if (!PLAIN.matcher(member.getKey()).matches()) {
            add(NAME + at, "", member.getKey());
          }
          read(member.getValue(), at, member.getKey());
        }
      }
    }
  }

  /**
   * Extracts every string, every member name that is not a plain identifier, and every long number,
   * up to the character limit.
   */
  static Texts of(JsonNode value, int most) {
    Reader reader = new Reader(most);
    reader.read(value, "", "");
    return new Texts(reader.texts, !reader.cut);
  }

  private static String below(String pointer, String name) {
    return pointer + "/" + name.replace("~", "~0").replace("/", "~1");
  }

  /** Returns the text at the location. */
  static String at(JsonNode value, String place) {
    return place.startsWith(NAME)
        ? place.substring(place.lastIndexOf('/') + 1).replace("~1", "/").replace("~0", "~")
        : value.at(place).asText();
  }

  /** Returns a copy in which the texts at the given locations are replaced. */
  static JsonNode with(JsonNode value, Map<String, String> texts) {
    return texts.isEmpty() ? value : copy(value, "", texts);
  }

  private static JsonNode copy(JsonNode value, String pointer, Map<String, String> texts) {
    String other = texts.get(pointer);
    if (other != null) {
      return TextNode.valueOf(other);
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
        String at = below(pointer, member.getKey());
        String name = texts.getOrDefault(NAME + at, member.getKey());
        object.set(name, copy(member.getValue(), at, texts));
      }
      return object;
    }
    return value;
  }
}
