package io.signalbox.sandbox.jira;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.sandbox.SandboxJson;
import java.util.List;
import java.util.Optional;

/** Jira's simplified workflow, with three states that are each reachable from every state. */
final class SimulatedJiraWorkflow {
  /** A transition to the state of the same name. */
  record Transition(String id, String to, String category) {}

  static final String INITIAL_STATUS = "To Do";

  private static final List<Transition> TRANSITIONS =
      List.of(
          new Transition("11", INITIAL_STATUS, "new"),
          new Transition("21", "In Progress", "indeterminate"),
          new Transition("31", "Done", "done"));

  private SimulatedJiraWorkflow() {}

  static Optional<Transition> transition(String id) {
    return TRANSITIONS.stream().filter(transition -> transition.id().equals(id)).findFirst();
  }

  static ObjectNode status(String name) {
    ObjectNode status = SandboxJson.object().put("name", name);
    TRANSITIONS.stream()
        .filter(transition -> transition.to().equals(name))
        .forEach(
            transition -> {
              status.put("id", "100" + transition.id());
              status.putObject("statusCategory").put("key", transition.category());
            });
    return status;
  }

  static ObjectNode transitionsJson() {
    ObjectNode body = SandboxJson.object().put("expand", "transitions");
    ArrayNode list = body.putArray("transitions");
    for (Transition transition : TRANSITIONS) {
      ObjectNode entry = list.addObject().put("id", transition.id()).put("name", transition.to());
      entry.set("to", status(transition.to()));
      entry.put("hasScreen", false).put("isGlobal", true).put("isAvailable", true);
    }
    return body;
  }
}
