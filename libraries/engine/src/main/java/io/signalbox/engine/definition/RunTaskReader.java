package io.signalbox.engine.definition;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.definition.WorkflowTask;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Reads a {@code run} task: a child workflow or, if the operator allows it, a process. */
final class RunTaskReader {
  private static final List<String> KINDS = List.of("workflow", "shell", "script", "container");
  private static final List<String> RETURNS = List.of("stdout", "stderr", "code", "all", "none");

  private final DefinitionValidator validator;
  private final ProcessTaskReader processes;

  RunTaskReader(DefinitionCompilation compilation) {

    this.validator = compilation.validator;
    this.processes = new ProcessTaskReader(compilation, validator);
  }

  Optional<WorkflowTask> read(DefinitionNode task, VariableScope variables) {
    DefinitionNode run = task.at("run");
    if (!validator.requireObject(run, "'run'")) {
      return Optional.empty();
    }
    Set<String> allowed = new TreeSet<>(KINDS);
    allowed.addAll(List.of("await", "return"));
    validator.allowOnly(run, "'run'", allowed);
    List<String> kinds = KINDS.stream().filter(run.node()::has).toList();
    if (kinds.size() != 1) {
      return validator.reject(run, "'run' needs exactly one of " + String.join(", ", KINDS));
    }
    DefinitionNode await = run.at("await");
    validator.checkBoolean(await);
    DefinitionNode returns = run.at("return");
    if (returns.isPresent() && !RETURNS.contains(returns.text())) {
      validator.addError(returns, "must be one of " + String.join(", ", RETURNS));
    }
    ObjectNode with = Json.object();
    with.put("await", await.node().asBoolean(true));
    with.put("return", returns.isPresent() ? returns.text() : "stdout");
    return kinds.getFirst().equals("workflow")
        ? readWorkflow(run, with, variables)
        : processes.read(kinds.getFirst(), run.at(kinds.getFirst()), with, variables);
  }

  private Optional<WorkflowTask> readWorkflow(
      DefinitionNode run, ObjectNode with, VariableScope variables) {
    DefinitionNode workflow = run.at("workflow");
    if (!validator.requireObject(
        workflow, "'workflow'", Set.of("namespace", "name", "version", "input"))) {
      return Optional.empty();
    }
    if (!Set.of("stdout", "none").contains(with.path("return").asText())) {
      validator.addError(
          run.at("return"), "a workflow returns only its output; use stdout or none");
    }
    for (String required : List.of("namespace", "name", "version")) {
      validator.requiredText(workflow, required, "'workflow'");
      validator.readTemplate(workflow.at(required), variables);
      with.set(required, workflow.at(required).node());
    }
    Optional<JsonNode> input = validator.readTemplate(workflow.at("input"), variables);
    input.ifPresent(it -> with.set("input", it));
    return Optional.of(new WorkflowTask.Call(CallKind.WORKFLOW, with));
  }
}
