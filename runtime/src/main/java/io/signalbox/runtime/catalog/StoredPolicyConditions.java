package io.signalbox.runtime.catalog;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.engine.policy.condition.CompiledPolicy;

/**
 * Stores conditions that read {@code shell} or {@code edit} in a field that earlier versions
 * ignore. Those versions cannot compile such a condition, and would freeze the whole tenant. They
 * see the strictest reading instead: a restriction always applies, and a permission never does.
 */
final class StoredPolicyConditions {
  private static final String FIELD = "whenWithViews";

  static JsonNode toStored(String kind, JsonNode body) {
    if (!kind.equals("policy")) {
      return body;
    }
    JsonNode stored = body.deepCopy();
    for (JsonNode node : stored.path("rules")) {
      if (node instanceof ObjectNode rule
          && rule.path("when").isTextual()
          && CompiledPolicy.readsCallViews(rule.path("when").asText())) {
        rule.set(FIELD, rule.path("when"));
        rule.put("when", rule.path("effect").asText().equals("allow") ? "false" : "true");
      }
    }
    return stored;
  }

  /** Restores the conditions in a body that was just read. */
  static JsonNode fromStored(String kind, JsonNode body) {
    if (kind.equals("policy")) {
      for (JsonNode node : body.path("rules")) {
        if (node instanceof ObjectNode rule && rule.has(FIELD)) {
          rule.set("when", rule.remove(FIELD));
        }
      }
    }
    return body;
  }
}
