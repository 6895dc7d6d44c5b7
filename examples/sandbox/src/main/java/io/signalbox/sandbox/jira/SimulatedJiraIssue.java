package io.signalbox.sandbox.jira;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.sandbox.SandboxJson;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The current state of an issue.
 *
 * @param created the issue as it was created, with {@code id}, {@code key}, {@code self} and {@code
 *     fields}
 */
record SimulatedJiraIssue(JsonNode created, String status, Map<String, JsonNode> properties) {
  SimulatedJiraIssue {
    properties = Map.copyOf(properties);
  }

  String id() {
    return created.path("id").asText();
  }

  String key() {
    return created.path("key").asText();
  }

  String project() {
    return key().replaceFirst("-[0-9]+$", "");
  }

  String summary() {
    return created.at("/fields/summary").asText();
  }

  List<String> labels() {
    List<String> labels = new ArrayList<>();
    created.at("/fields/labels").forEach(label -> labels.add(label.asText()));
    return labels;
  }

  /** Returns the issue with its current status, in the API's format. */
  ObjectNode toJson() {
    ObjectNode fields = created.path("fields").deepCopy();
    fields.set("status", SimulatedJiraWorkflow.status(status));
    ObjectNode json = SandboxJson.object();
    json.put("expand", "renderedFields,names,schema,operations,editmeta,changelog");
    json.put("id", id()).put("self", created.path("self").asText()).put("key", key());
    json.set("fields", fields);
    return json;
  }
}
