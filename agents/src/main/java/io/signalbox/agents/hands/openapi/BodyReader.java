package io.signalbox.agents.hands.openapi;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.agents.hands.kit.Setback;
import io.signalbox.agents.hands.openapi.Operation.Body;
import io.signalbox.agents.hands.openapi.Operation.Media;
import io.signalbox.agents.hands.openapi.Refs.At;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Reads the request body definition of an operation. */
record BodyReader(Document document, At operation, SchemaReader schemas) {
  Optional<Body> ofThree() throws Setback {
    if (operation.at("requestBody").node().isMissingNode()) {
      return Optional.empty();
    }
    var body = document.refs().resolve(operation.at("requestBody"));
    var offered = new ArrayList<Media>();
    for (var type : body.at("content").node().properties()) {
      var media = body.at("content").at(type.getKey());
      offered.add(
          new Media(
              type.getKey(),
              media.node().has("schema") ? schemas.add(media.at("schema")) : "",
              fields(media.node().path("encoding"))));
    }
    return Optional.of(body("body", body.node(), offered));
  }

  Body ofTwo(At parameter) {
    var schema = parameter.node().has("schema") ? schemas.add(parameter.at("schema")) : "";
    return body(
        parameter.text("name"),
        parameter.node(),
        document.list(operation.node(), "consumes").stream()
            .map(type -> new Media(type, schema, Map.of()))
            .toList());
  }

  private static Body body(String name, JsonNode node, List<Media> offered) {
    return new Body(
        name,
        Words.says(node, "required"),
        offered.isEmpty() ? List.of(new Media("application/json", "", Map.of())) : offered);
  }

  /** Combines the form fields that OpenAPI 2.0 declares individually into one object. */
  Body form(List<Parameter> fields, boolean files) {
    var consumed =
        document.list(operation.node(), "consumes").stream()
            .filter(Payload::isForm)
            .filter(it -> !files || it.startsWith("multipart/"))
            .findFirst()
            .orElse(files ? "multipart/form-data" : "application/x-www-form-urlencoded");
    var named = fields.stream().collect(Collectors.toMap(Parameter::name, it -> it, (a, _) -> a));
    return new Body(
        "",
        fields.stream().anyMatch(Parameter::required),
        List.of(new Media(consumed, schemas.object(fields), named)));
  }

  /** Returns the encoding of each form field for which the document has an Encoding Object. */
  private static Map<String, Parameter> fields(JsonNode encoding) {
    var fields = new HashMap<String, Parameter>();
    encoding
        .properties()
        .forEach(
            it -> {
              var says = it.getValue();
              var usual = Parameter.plain(it.getKey(), "form");
              boolean styled =
                  says.has("style") || says.has("explode") || says.has("allowReserved");
              var style = says.path("style").asText(usual.style());
              fields.put(
                  it.getKey(),
                  new Parameter(
                      it.getKey(),
                      "form",
                      false,
                      "",
                      style,
                      Words.isYes(says.path("explode"), style.equals("form")),
                      Words.says(says, "allowReserved"),
                      styled ? "" : first(says.path("contentType").asText(""))));
            });
    return fields;
  }

  /** Returns the first media type in the list that is not a range such as {@code image/*}. */
  private static String first(String types) {
    return Arrays.stream(types.split(","))
        .map(String::strip)
        .filter(it -> !it.contains("*"))
        .findFirst()
        .orElse("");
  }
}
