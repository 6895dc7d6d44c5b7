package io.signalbox.formats.chat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.protocol.Json;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Merges the deltas of one object, such as a message or a tool call. Strings are concatenated,
 * lists are extended and objects are merged, in time that is linear in their size.
 */
final class ChatDeltaMerger {
  /** The string fields that servers repeat instead of continuing them. */
  private static final Set<String> REPEATED =
      Set.of("role", "id", "type", "format", "channel", "signature", "thought_signature");

  /** The types of the list elements that servers send in pieces. */
  private static final Set<String> CONTINUED =
      Set.of("text", "thinking", "reasoning.text", "reasoning.summary");

  private sealed interface Value {}

  private record Fixed(JsonNode node) implements Value {}

  private record Text(StringBuilder text) implements Value {}

  private record Nested(ChatDeltaMerger merger) implements Value {}

  private record Elements(List<Value> values) implements Value {}

  private final Map<String, Value> fields = new LinkedHashMap<>();

  void merge(JsonNode delta) {
    for (Map.Entry<String, JsonNode> field : delta.properties()) {
      merge(field.getKey(), field.getValue());
    }
  }

  void merge(String name, JsonNode value) {
    Value previous = fields.get(name);
    if (previous == null || (previous instanceof Fixed it && it.node().isNull())) {
      fields.put(name, start(value));
    } else if (value.isTextual()) {
      mergeText(name, previous, value);
    } else if (value.isArray()) {
      Elements list = previous instanceof Elements it ? it : new Elements(new ArrayList<>());
      if (previous instanceof Text it && !it.text().isEmpty()) {
        list.values().add(start(ChatParts.textPart(it.text().toString())));
      }
      fields.put(name, list);
      for (int i = 0; i < value.size(); i++) {
        extend(list, value.get(i), i == 0);
      }
    } else if (value.isObject() && previous instanceof Nested it) {
      it.merger().merge(value);
    } else if (!value.isNull()) {
      fields.put(name, start(value));
    }
  }

  private void mergeText(String name, Value previous, JsonNode value) {
    String text = value.textValue();
    if (text.isEmpty()) {
      return;
    }
    if (previous instanceof Text it && !REPEATED.contains(name)) {
      // Some servers repeat a function's name in every delta, and others send it in pieces.
      if (!name.equals("name") || !text.contentEquals(it.text())) {
        it.text().append(text);
      }
    } else if (previous instanceof Elements it) {
      extend(it, ChatParts.textPart(text), true);
    } else {
      fields.put(name, start(value));
    }
  }

  private static void extend(Elements list, JsonNode element, boolean mayContinue) {
    if (mayContinue
        && !list.values().isEmpty()
        && list.values().getLast() instanceof Nested last
        && last.merger().isContinuedBy(element)) {
      last.merger().merge(element);
    } else {
      list.values().add(start(element));
    }
  }

  private boolean isContinuedBy(JsonNode element) {
    String type = ChatParts.string(element.path("type"));
    return CONTINUED.contains(type)
        && type.equals(string("type"))
        && !(fields.get("signature") instanceof Text it && !it.text().isEmpty())
        && (!(fields.get("index") instanceof Fixed index)
            || !element.has("index")
            || index.node().equals(element.get("index")));
  }

  private static Value start(JsonNode value) {
    if (value.isTextual()) {
      return new Text(new StringBuilder(value.textValue()));
    }
    if (value.isArray()) {
      List<Value> values = new ArrayList<>();
      value.forEach(it -> values.add(start(it)));
      return new Elements(values);
    }
    if (!value.isObject()) {
      return new Fixed(value);
    }
    ChatDeltaMerger merger = new ChatDeltaMerger();
    merger.merge(value);
    return new Nested(merger);
  }

  /** Returns a short string field, or an empty string. */
  String string(String name) {
    return fields.get(name) instanceof Text it ? it.text().toString() : "";
  }

  /** Returns whether a nested field is an object or text that ends like one, without copying it. */
  boolean mayEndObject(String owner, String name) {
    Value value = fields.get(owner) instanceof Nested it ? it.merger().fields.get(name) : null;
    return value instanceof Nested
        || (value instanceof Text(StringBuilder text) && text.indexOf("}", text.length() - 2) >= 0);
  }

  ObjectNode build() {
    ObjectNode object = Json.object();
    fields.forEach((name, value) -> object.set(name, build(value)));
    return object;
  }

  private static JsonNode build(Value value) {
    return switch (value) {
      case Fixed it -> it.node();
      case Text it -> TextNode.valueOf(it.text().toString());
      case Nested it -> it.merger().build();
      case Elements it -> {
        ArrayNode array = Json.MAPPER.createArrayNode();
        it.values().forEach(element -> array.add(build(element)));
        yield array;
      }
    };
  }
}
