package io.signalbox.http.rest.apply;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.signalbox.protocol.Json;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.stream.Stream;

/** Derives the JSON Schema of resource files from the request bodies in the OpenAPI document. */
final class ResourceFileSchema {
  private static final String COMPONENTS = "#/components/schemas/";
  private static final String DEFINITIONS = "#/$defs/";

  private final JsonNode openApi;
  private final ObjectNode definitions = Json.object();

  private ResourceFileSchema(JsonNode openApi) {
    this.openApi = openApi;
  }

  static ObjectNode of(List<KindAdapter> kinds) {
    try (InputStream in =
        ResourceFileSchema.class.getResourceAsStream("/io/signalbox/http/openapi.yaml")) {
      return new ResourceFileSchema(new YAMLMapper().readTree(in)).build(kinds);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private ObjectNode build(List<KindAdapter> kinds) {
    ObjectNode schema =
        Json.object()
            .put("$schema", "https://json-schema.org/draft/2020-12/schema")
            .put("title", "Signalbox resource")
            .put("type", "object")
            .put("additionalProperties", false);
    schema.putArray("required").add("kind").add("name").add("spec");
    ObjectNode properties = schema.putObject("properties");
    ArrayNode names = properties.putObject("kind").putArray("enum");
    properties.putObject("name").put("type", "string");
    properties.putObject("spec").put("type", "object");
    properties.putObject("$schema").put("type", "string");
    ArrayNode cases = schema.putArray("allOf");
    for (KindAdapter adapter : kinds) {
      String kind = adapter.description().kind();
      names.add(kind);
      ObjectNode rule = cases.addObject();
      rule.withObject("/if/properties/kind").put("const", kind);
      rule.withObject("/then/properties/spec").put("$ref", DEFINITIONS + kind);
      definitions.set(kind, copy(specSchema(adapter)));
    }
    return schema.set("$defs", definitions);
  }

  private JsonNode specSchema(KindAdapter adapter) {
    if (adapter instanceof SecretKindAdapter) {
      return openApi.at("/components/schemas/SecretSource");
    }
    String path = adapter.description().path();
    JsonNode paths = openApi.path("paths");
    JsonNode byName = paths.path(path + "/{name}").path("put");
    return Stream.of(byName, paths.path(path).path("put"), paths.path(path).path("post"))
        .map(it -> it.at("/requestBody/content/application~1json/schema"))
        .filter(JsonNode::isObject)
        .findFirst()
        .map(it -> it.has("$ref") ? openApi.at(it.path("$ref").asText().substring(1)) : it)
        .orElseGet(Json::object);
  }

  /** Copies a schema, and adds the components that it refers to to the definitions. */
  private JsonNode copy(JsonNode schema) {
    JsonNode copy = schema.deepCopy();
    for (JsonNode parent : copy.findParents("$ref")) {
      String reference = parent.path("$ref").asText();
      if (reference.startsWith(COMPONENTS)) {
        String name = reference.substring(COMPONENTS.length());
        ((ObjectNode) parent).put("$ref", DEFINITIONS + name);
        if (!definitions.has(name)) {
          definitions.putObject(name); // A schema may refer to itself.
          definitions.set(name, copy(openApi.at(reference.substring(1))));
        }
      }
    }
    return copy;
  }
}
