package io.signalbox.sandbox.jira;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.sandbox.SandboxJson;
import io.signalbox.sandbox.SandboxResponse;

/** Builds error responses in Jira's format, with general messages or errors by field. */
final class SimulatedJiraErrors {
  private SimulatedJiraErrors() {}

  static SandboxResponse message(int status, String message) {
    ObjectNode body = SandboxJson.object();
    body.putArray("errorMessages").add(message);
    body.putObject("errors");
    return SandboxResponse.json(status, body);
  }

  static SandboxResponse field(String field, String message) {
    ObjectNode body = SandboxJson.object();
    body.putArray("errorMessages");
    body.putObject("errors").put(field, message);
    return SandboxResponse.json(400, body);
  }

  static SandboxResponse noSuchIssue() {
    return message(404, "Issue does not exist or you do not have permission to see it.");
  }
}
