package io.signalbox.sandbox.jira;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.sandbox.SandboxCredential;
import io.signalbox.sandbox.SandboxJson;
import io.signalbox.sandbox.SandboxResponse;
import io.signalbox.sandbox.SandboxRouter.Match;
import java.util.List;
import java.util.Map;

/** The projects of the simulated Jira, with their issue types and create screens. */
final class SimulatedJiraProjects {
  static final List<String> TYPES = List.of("Task", "Bug");

  /** The project whose create screen has no labels. */
  static final String WITHOUT_LABELS = "OPS";

  /** The fields that each project requires besides the project, the type and the summary. */
  static final Map<String, List<String>> REQUIRED_FIELDS =
      Map.of("COMP", List.of(), "SEC", List.of("duedate"), WITHOUT_LABELS, List.of());

  private SimulatedJiraProjects() {}

  static SandboxResponse listStatuses(Match match) {
    String project = match.pathParameter("project");
    if (!REQUIRED_FIELDS.containsKey(project)) {
      return noSuchProject(project);
    }
    ArrayNode types = SandboxJson.array();
    for (String type : TYPES) {
      ObjectNode entry =
          types.addObject().put("id", "1000" + TYPES.indexOf(type)).put("name", type);
      ArrayNode statuses = entry.putArray("statuses");
      SimulatedJiraWorkflow.transitionsJson()
          .path("transitions")
          .forEach(it -> statuses.add(it.path("to")));
    }
    return SandboxResponse.json(200, types);
  }

  static SandboxResponse listCreateFields(Match match) {
    String project = match.pathParameter("project");
    if (!REQUIRED_FIELDS.containsKey(project)) {
      return noSuchProject(project);
    }
    ObjectNode body = SandboxJson.object();
    ArrayNode fields = body.putArray("fields");
    for (List<String> names :
        List.of(List.of("project", "issuetype", "summary"), REQUIRED_FIELDS.get(project))) {
      names.forEach(
          it ->
              fields
                  .addObject()
                  .put("fieldId", it)
                  .put("required", true)
                  .put("hasDefaultValue", false));
    }
    return SandboxResponse.json(200, body.put("total", fields.size()));
  }

  static SandboxResponse listPermissions(Match match, SandboxCredential credential) {
    String names = match.request().parameter("permissions").orElse("");
    if (names.isEmpty()) {
      return SimulatedJiraErrors.message(400, "The 'permissions' query parameter is required.");
    }
    ObjectNode body = SandboxJson.object();
    for (String name : names.split(",", -1)) {
      body.withObjectProperty("permissions")
          .putObject(name)
          .put("key", name)
          .put("havePermission", credential.allows(name));
    }
    return SandboxResponse.json(200, body);
  }

  private static SandboxResponse noSuchProject(String key) {
    return SimulatedJiraErrors.message(404, "No project could be found with key '" + key + "'.");
  }
}
