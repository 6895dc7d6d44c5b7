package io.signalbox.runtime.catalog;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.Streams;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.ValidationError;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.definition.WorkflowDefinition;
import io.signalbox.protocol.definition.WorkflowStep;
import io.signalbox.protocol.definition.WorkflowTask;
import io.signalbox.runtime.definition.RejectionRule;
import io.signalbox.runtime.definition.RetriedWrites;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Finds the parts of a valid workflow that are unlikely to do what their author wants. */
final class DefinitionLinter {
  /** Returns the warnings that checking, deploying and reading the workflow report. */
  static List<ValidationError> findWarnings(WorkflowDefinition definition, TenantRules rules) {
    var retried = RetriedWrites.findWarnings(definition, rules::tool).stream();
    var approvals =
        definition.steps().values().stream()
            .sorted(Comparator.comparing(WorkflowStep::pointer))
            .flatMap(it -> checkApproval(it, rules).stream());
    return Streams.concat(RejectionRule.findWarnings(definition).stream(), retried, approvals)
        .toList();
  }

  private static List<ValidationError> checkApproval(WorkflowStep step, TenantRules rules) {
    if (!(step.task() instanceof WorkflowTask.Call(CallKind kind, JsonNode with))
        || kind != CallKind.TOOL) {
      return List.of();
    }
    List<ValidationError> warnings = new ArrayList<>();
    String at = step.pointer() + "/with";
    JsonNode arguments = with.path("arguments");
    JsonNode approval = with.path("approval");
    JsonNode declared =
        rules
            .tool(with.path("tool").asText())
            .map(it -> it.parameters().path("properties"))
            .orElseGet(Json::object);
    if (arguments.path("approval").has("approvers") && !declared.has("approval")) {
      warnings.add(
          new ValidationError(
              at + "/arguments/approval",
              "This is sent as an argument and asks nobody. Put approval beside arguments."));
    }
    for (JsonNode name : approval.path("editable")) {
      if ((arguments.isObject() || !declared.isEmpty())
          && !name.asText().startsWith("${")
          && !arguments.has(name.asText())
          && !declared.has(name.asText())) {
        warnings.add(
            new ValidationError(
                at + "/approval/editable",
                "The call has no argument %s. Check its spelling.".formatted(name)));
      }
    }
    JsonNode approvers = approval.path("approvers");
    if (approvers.isArray()
        && approvers.size() < approval.path("quorum").asInt()
        && approvers.valueStream().allMatch(it -> it.asText().startsWith("user:"))
        && !approval.has("escalate")) {
      warnings.add(
          new ValidationError(
              at + "/approval/quorum",
              "The quorum exceeds the number of approvers. Lower it or name more."));
    }
    return warnings;
  }
}
