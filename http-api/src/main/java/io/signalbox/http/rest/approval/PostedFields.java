package io.signalbox.http.rest.approval;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.run.ApprovalView;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Reads the {@code data.NAME} fields that a client posts to an approval link. A field that is sent
 * back unchanged keeps its exact value. The run validates the result.
 */
record PostedFields(ApprovalView approval, Map<String, String> submitted) {

  static final String PREFIX = "data.";

  /** One editable property of the schema, with its current value. */
  private record Field(String name, JsonNode schema, JsonNode value) {
    String id() {
      return PREFIX + name;
    }

    List<JsonNode> options() {
      return schema.path("type").asText().equals("boolean")
          ? List.of(BooleanNode.TRUE, BooleanNode.FALSE)
          : schema.path("enum").valueStream().toList();
    }

    boolean isText() {
      return schema.has("type")
          ? schema.get("type").toString().contains("string")
          : value.isTextual() || toText(value).isEmpty();
    }

    JsonNode parse(String text) {
      Optional<JsonNode> option =
          options().stream().filter(it -> toText(it).equals(text)).findFirst();
      if (option.isPresent() || isText()) {
        return option.orElse(TextNode.valueOf(text));
      }
      try {
        return Json.MAPPER.reader(DeserializationFeature.FAIL_ON_TRAILING_TOKENS).readTree(text);
      } catch (JsonProcessingException | NumberFormatException _) {
        return TextNode.valueOf(text); // The schema's error then names the expected type.
      }
    }
  }

  private List<Field> fields() {
    JsonNode data = data();
    return approval.termsOrDefault().schema().stream()
        .flatMap(it -> it.path("properties").propertyStream())
        .filter(it -> !it.getValue().path("readOnly").asBoolean())
        .map(it -> new Field(it.getKey(), it.getValue(), data.path(it.getKey())))
        .toList();
  }

  private ObjectNode data() {
    return approval.arguments().orElse(null) instanceof ObjectNode it
        ? it.deepCopy()
        : Json.object();
  }

  /** Returns the data with the submitted changes, if there are any. An emptied field is removed. */
  Optional<JsonNode> edited() {
    ObjectNode data = data();
    for (Field field : fields()) {
      String text = textOf(field);
      if (!text.equals(toText(field.value()))) {
        data.set(field.name(), text.isEmpty() ? MissingNode.getInstance() : field.parse(text));
      }
    }
    return Optional.<JsonNode>of(data.removeIf(JsonNode::isMissingNode))
        .filter(it -> !it.equals(data()));
  }

  private String textOf(Field field) {
    return submitted.getOrDefault(field.id(), toText(field.value())).replace("\r\n", "\n");
  }

  private static String toText(JsonNode value) {
    return (value.isContainerNode() ? value.toPrettyString() : value.asText(""))
        .replaceAll("\r\n?", "\n");
  }
}
