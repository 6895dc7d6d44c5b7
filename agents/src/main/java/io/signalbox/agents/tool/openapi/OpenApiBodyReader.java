package io.signalbox.agents.tool.openapi;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.agents.tool.openapi.OpenApiOperation.BodyDefinition;
import io.signalbox.agents.tool.openapi.OpenApiOperation.BodyFormat;
import io.signalbox.agents.tool.openapi.OpenApiRefResolver.LocatedNode;
import io.signalbox.agents.tool.support.CallException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Reads the request body definition of an operation. */
record OpenApiBodyReader(
    OpenApiDocument document, LocatedNode operation, OpenApiSchemaReader schemas) {
  Optional<BodyDefinition> readVersion3() throws CallException {
    if (operation.at("requestBody").node().isMissingNode()) {
      return Optional.empty();
    }
    var body = document.refs().resolve(operation.at("requestBody"));
    var mediaTypes = new ArrayList<BodyFormat>();
    for (var type : body.at("content").node().properties()) {
      var media = body.at("content").at(type.getKey());
      mediaTypes.add(
          new BodyFormat(
              type.getKey(),
              media.node().has("schema") ? schemas.add(media.at("schema")) : "",
              fieldEncodings(media.node().path("encoding"))));
    }
    return Optional.of(body("body", body.node(), mediaTypes));
  }

  BodyDefinition readVersion2(LocatedNode parameter) {
    var schema = parameter.node().has("schema") ? schemas.add(parameter.at("schema")) : "";
    var declared = document.inheritedList(operation.node(), "consumes");
    // A model needs the body's schema even if the document names no media type.
    var types =
        declared.isEmpty() && schemas.keepsDescriptions() ? List.of("application/json") : declared;
    return body(
        parameter.text("name"),
        parameter.node(),
        types.stream().map(type -> new BodyFormat(type, schema, Map.of())).toList());
  }

  private static BodyDefinition body(String name, JsonNode node, List<BodyFormat> mediaTypes) {
    return new BodyDefinition(
        name,
        YamlScalars.flag(node, "required"),
        mediaTypes.isEmpty()
            ? List.of(new BodyFormat("application/json", "", Map.of()))
            : mediaTypes);
  }

  /** Combines the form fields that OpenAPI 2.0 declares individually into one object. */
  BodyDefinition readForm(List<OpenApiParameter> fields, boolean hasFiles) {
    var consumed =
        document.inheritedList(operation.node(), "consumes").stream()
            .filter(OpenApiPayload::isForm)
            .filter(it -> !hasFiles || it.startsWith("multipart/"))
            .findFirst()
            .orElse(hasFiles ? "multipart/form-data" : "application/x-www-form-urlencoded");
    var fieldsByName =
        fields.stream().collect(Collectors.toMap(OpenApiParameter::name, it -> it, (a, _) -> a));
    return new BodyDefinition(
        "",
        fields.stream().anyMatch(OpenApiParameter::required),
        List.of(new BodyFormat(consumed, schemas.addObject(fields), fieldsByName)));
  }

  /** Returns the encoding of each form field for which the document has an Encoding Object. */
  private static Map<String, OpenApiParameter> fieldEncodings(JsonNode encoding) {
    var fields = new HashMap<String, OpenApiParameter>();
    encoding
        .properties()
        .forEach(
            it -> {
              var fieldEncoding = it.getValue();
              var defaults = OpenApiParameter.withDefaults(it.getKey(), "form");
              boolean styled =
                  fieldEncoding.has("style")
                      || fieldEncoding.has("explode")
                      || fieldEncoding.has("allowReserved");
              var style = fieldEncoding.path("style").asText(defaults.style());
              fields.put(
                  it.getKey(),
                  new OpenApiParameter(
                      it.getKey(),
                      "form",
                      false,
                      "",
                      style,
                      YamlScalars.toBoolean(fieldEncoding.path("explode"), style.equals("form")),
                      YamlScalars.flag(fieldEncoding, "allowReserved"),
                      styled
                          ? ""
                          : firstConcreteType(fieldEncoding.path("contentType").asText(""))));
            });
    return fields;
  }

  /** Returns the first media type in the list that is not a range such as {@code image/*}. */
  private static String firstConcreteType(String types) {
    return Arrays.stream(types.split(","))
        .map(String::strip)
        .filter(it -> !it.contains("*"))
        .findFirst()
        .orElse("");
  }
}
