package io.signalbox.http.rest.governance;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.signalbox.protocol.Json;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;

/** The starter policies that ship with the gateway. Each is a YAML resource. */
final class PolicyTemplates {
  private static final List<String> NAMES = List.of("coding-agents");

  /** The response that lists all templates. */
  static final JsonNode LIST = load();

  private PolicyTemplates() {}

  private static JsonNode load() {
    ObjectNode list = Json.object();
    ArrayNode items = list.putArray("items");
    for (String name : NAMES) {
      try (InputStream in = Json.class.getResourceAsStream("/policy-templates/" + name + ".yaml")) {
        items.addObject().put("name", name).setAll((ObjectNode) new YAMLMapper().readTree(in));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    return list;
  }
}
