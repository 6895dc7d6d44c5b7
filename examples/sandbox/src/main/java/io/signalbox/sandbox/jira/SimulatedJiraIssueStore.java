package io.signalbox.sandbox.jira;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.sandbox.SandboxEffect;
import io.signalbox.sandbox.SandboxJournal;
import io.signalbox.sandbox.SandboxJson;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reconstructs the issues from the effects in the journal. */
final class SimulatedJiraIssueStore {
  static final String CREATED = "jira.issue";
  static final String PROPERTY = "jira.property";
  static final String TRANSITION = "jira.transition";

  private final SandboxJournal journal;

  SimulatedJiraIssueStore(SandboxJournal journal) {
    this.journal = journal;
  }

  /** Returns all issues, newest first. */
  List<SimulatedJiraIssue> findAll() {
    return journal.effects(CREATED).stream()
        .map(created -> currentState(created.data()))
        .toList()
        .reversed();
  }

  Optional<SimulatedJiraIssue> find(String idOrKey) {
    return findAll().stream()
        .filter(issue -> issue.id().equals(idOrKey) || issue.key().equalsIgnoreCase(idOrKey))
        .findFirst();
  }

  ObjectNode newIssue(String project, String base) {
    int number = journal.effects(CREATED).size() + 1;
    String id = Integer.toString(10000 + number);
    return SandboxJson.object()
        .put("id", id)
        .put("key", project + "-" + number)
        .put("self", base + "/rest/api/3/issue/" + id);
  }

  SandboxEffect propertyEffect(SimulatedJiraIssue issue, String key, JsonNode value) {
    ObjectNode data = SandboxJson.object().put("issue", issue.key()).put("key", key);
    data.set("value", value);
    return new SandboxEffect(PROPERTY, data);
  }

  private SimulatedJiraIssue currentState(JsonNode created) {
    String key = created.path("key").asText();
    Map<String, JsonNode> properties = new HashMap<>();
    for (JsonNode property : created.path("properties")) {
      properties.put(property.path("key").asText(), property.path("value"));
    }
    journal.effects(PROPERTY).stream()
        .filter(effect -> effect.has("issue", key))
        .forEach(
            effect ->
                properties.put(effect.data().path("key").asText(), effect.data().path("value")));
    String status =
        journal.effects(TRANSITION).stream()
            .filter(effect -> effect.has("issue", key))
            .reduce((_, later) -> later)
            .map(effect -> effect.data().path("to").asText())
            .orElse(SimulatedJiraWorkflow.INITIAL_STATUS);
    return new SimulatedJiraIssue(created, status, properties);
  }
}
