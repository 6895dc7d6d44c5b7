package io.signalbox.cli.resource;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.cli.CliJson;

/** The kind and the name of a resource. */
public record KindAndName(String kind, String name) {
  /** Reads the fields {@code kind} and {@code name}. */
  public static KindAndName of(JsonNode fields) {
    return new KindAndName(fields.path("kind").asText(), fields.path("name").asText());
  }

  /** Returns the document that a resource file holds. */
  public ObjectNode toDocument(JsonNode spec) {
    return CliJson.object().put("kind", kind).put("name", name).set("spec", spec);
  }

  @Override
  public String toString() {
    return kind + " " + name;
  }
}
