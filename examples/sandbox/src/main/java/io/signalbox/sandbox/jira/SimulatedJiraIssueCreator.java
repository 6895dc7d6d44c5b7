package io.signalbox.sandbox.jira;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.sandbox.SandboxEffect;
import io.signalbox.sandbox.SandboxResponse;
import io.signalbox.sandbox.SandboxRouter.Match;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Creates issues. As in Jira, sending the same request twice creates two issues. */
final class SimulatedJiraIssueCreator {
  private final SimulatedJiraIssueStore issues;

  SimulatedJiraIssueCreator(SimulatedJiraIssueStore issues) {
    this.issues = issues;
  }

  SandboxResponse create(Match match) {
    JsonNode body = match.request().json();
    if (body.isMissingNode()) {
      return SimulatedJiraErrors.message(
          400, "There was an error parsing JSON. Check that your request body is valid.");
    }
    return validate(body.path("fields")).orElseGet(() -> createIssue(match, body));
  }

  private SandboxResponse createIssue(Match match, JsonNode body) {
    JsonNode project = body.at("/fields/project");
    ObjectNode issue = issues.newIssue(project.path("key").asText(), match.request().baseUrl());
    SandboxResponse response = SandboxResponse.json(201, issue.deepCopy());
    issue.put("createdMillis", Instant.now().toEpochMilli()).set("fields", body.path("fields"));
    issue.set("properties", body.path("properties"));
    return response.withEffect(new SandboxEffect(SimulatedJiraIssueStore.CREATED, issue));
  }

  private static Optional<SandboxResponse> validate(JsonNode fields) {
    List<String> required =
        SimulatedJiraProjects.REQUIRED_FIELDS.get(fields.at("/project/key").asText());
    if (required == null) {
      return Optional.of(SimulatedJiraErrors.field("project", "Specify a valid project ID or key"));
    }
    if (!SimulatedJiraProjects.TYPES.contains(fields.at("/issuetype/name").asText())) {
      return Optional.of(SimulatedJiraErrors.field("issuetype", "Specify a valid issue type"));
    }
    if (fields.has("labels")
        && fields.at("/project/key").asText().equals(SimulatedJiraProjects.WITHOUT_LABELS)) {
      return Optional.of(
          SimulatedJiraErrors.field(
              "labels",
              "Field 'labels' cannot be set. It is not on the appropriate screen, or unknown."));
    }
    return validateSummary(fields.path("summary").asText())
        .or(() -> validateLabels(fields.path("labels")))
        .or(() -> validateDescription(fields.path("description")))
        .or(
            () ->
                required.stream()
                    .filter(it -> !fields.hasNonNull(it))
                    .findFirst()
                    .map(it -> SimulatedJiraErrors.field(it, "This field is required.")));
  }

  private static Optional<SandboxResponse> validateSummary(String summary) {
    if (summary.isBlank()) {
      return Optional.of(
          SimulatedJiraErrors.field("summary", "You must specify a summary of the issue."));
    }
    if (summary.contains("\n")) {
      return Optional.of(
          SimulatedJiraErrors.field(
              "summary", "The summary is invalid because it contains newline characters."));
    }
    return summary.length() > 255
        ? Optional.of(SimulatedJiraErrors.field("summary", "Summary can't exceed 255 characters."))
        : Optional.empty();
  }

  private static Optional<SandboxResponse> validateLabels(JsonNode labels) {
    for (JsonNode label : labels) {
      if (label.asText().contains(" ")) {
        return Optional.of(
            SimulatedJiraErrors.field(
                "labels", "The label '" + label.asText() + "' contains spaces which is invalid."));
      }
    }
    return Optional.empty();
  }

  private static Optional<SandboxResponse> validateDescription(JsonNode description) {
    boolean valid = description.isMissingNode() || description.isNull() || isDocument(description);
    return valid
        ? SimulatedJiraErrors.checkContent("description", description)
        : Optional.of(
            SimulatedJiraErrors.field(
                "description",
                "Operation value must be an Atlassian Document (see the Atlassian Document"
                    + " Format)"));
  }

  /** Returns whether the value is in the Atlassian Document Format. */
  static boolean isDocument(JsonNode value) {
    return value.path("type").asText().equals("doc")
        && value.path("version").asInt() == 1
        && value.path("content").isArray();
  }
}
