package io.signalbox.http.rest.approval;

import static io.signalbox.http.rest.approval.ApprovalLinkPage.escapeHtml;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.run.ApprovalText;
import io.signalbox.protocol.run.ApprovalView;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The input fields for the data of an approval task. A field that is sent back as it was shown
 * keeps its exact value. The run validates the result.
 *
 * @param submitted the form as the browser sent it, which is empty when the page is first shown
 */
record ApprovalLinkForm(ApprovalView approval, Map<String, String> submitted) {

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

  /** Returns everything about the request that the fields do not show. */
  String describeRest() {
    ObjectNode rest = data();
    fields().stream()
        .filter(it -> !ApprovalText.hasInvisible(toText(it.value())))
        .forEach(it -> rest.remove(it.name()));
    return fields().isEmpty() ? ApprovalText.of(approval) : ApprovalText.ofTask(approval, rest);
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

  String toHtml() {
    StringBuilder html = new StringBuilder();
    for (Field field : fields()) {
      String label = field.schema().path("title").asText(ApprovalText.label(field.name()));
      String hint = field.schema().path("description").asText();
      html.append(
          "<p><label>%s<br>%s</label><br><small>%s</small></p>"
              .formatted(escapeHtml(label), control(field), escapeHtml(hint)));
    }
    return html.toString();
  }

  private String control(Field field) {
    String text = textOf(field);
    if (field.options().isEmpty()) {
      long rows = Math.clamp(text.lines().count() + text.length() / 70, 1, 20);
      // A browser drops the first line break of a text area.
      return "<textarea name=\"%s\" rows=\"%s\">\n%s</textarea>"
          .formatted(escapeHtml(field.id()), rows, escapeHtml(text));
    }
    return Stream.concat(Stream.of(text), field.options().stream().map(ApprovalLinkForm::toText))
        .distinct()
        .map(it -> "<option value=\"%1$s\">%1$s</option>".formatted(escapeHtml(it)))
        .collect(
            Collectors.joining(
                "", "<select name=\"" + escapeHtml(field.id()) + "\">", "</select>"));
  }

  private String textOf(Field field) {
    return submitted.getOrDefault(field.id(), toText(field.value())).replace("\r\n", "\n");
  }

  private static String toText(JsonNode value) {
    return (value.isContainerNode() ? value.toPrettyString() : value.asText(""))
        .replaceAll("\r\n?", "\n");
  }
}
