package io.signalbox.sandbox;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.List;

/**
 * A request as it is stored in the journal, with its effects.
 *
 * @param body the body as JSON, or as a JSON string if it was not JSON
 */
public record ReceivedRequest(
    long seq,
    String time,
    String service,
    String operation,
    String method,
    String path,
    JsonNode headers,
    JsonNode body,
    int status,
    List<SandboxEffect> effects) {
  public ReceivedRequest {
    effects = List.copyOf(effects);
  }

  ObjectNode toJson() {
    ObjectNode node = SandboxJson.object();
    node.put("seq", seq).put("time", time).put("service", service).put("operation", operation);
    node.put("method", method).put("path", path);
    node.set("headers", headers);
    node.set("body", body);
    node.put("status", status);
    ArrayNode list = node.putArray("effects");
    effects.forEach(
        effect -> list.addObject().put("kind", effect.kind()).set("data", effect.data()));
    return node;
  }

  static ReceivedRequest fromJson(JsonNode node) {
    List<SandboxEffect> effects = new ArrayList<>();
    for (JsonNode effect : node.path("effects")) {
      effects.add(new SandboxEffect(effect.path("kind").asText(), effect.path("data")));
    }
    return new ReceivedRequest(
        node.path("seq").asLong(),
        node.path("time").asText(),
        node.path("service").asText(),
        node.path("operation").asText(),
        node.path("method").asText(),
        node.path("path").asText(),
        node.path("headers"),
        node.path("body"),
        node.path("status").asInt(),
        effects);
  }
}
