package io.signalbox.engine.definition;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.engine.definition.StepListReader.TaskContext;
import io.signalbox.protocol.definition.StepList;
import io.signalbox.protocol.definition.TaskMetadata;
import io.signalbox.protocol.definition.WorkflowTask;
import io.signalbox.protocol.definition.WorkflowTask.OnFailure;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Reads Signalbox's additions at the DSL's extension points: the functions {@code map} and {@code
 * compensate}, and the {@code metadata.signalbox} of any task.
 */
final class DslAdditionsReader {
  /** The variable that describes the task that a compensation undoes. */
  static final String COMPENSATED = "compensated";

  private static final Set<String> FUNCTIONS = Set.of("map", "compensate");
  private static final List<String> FAILURE_POLICIES = List.of("fail", "collect", "skip");

  private final DefinitionCompilation compilation;
  private final DefinitionValidator validator;
  private boolean compensating;

  DslAdditionsReader(DefinitionCompilation compilation) {
    this.compilation = compilation;
    this.validator = compilation.validator;
  }

  /** Returns whether the task calls one of these functions. */
  boolean supports(DefinitionNode task) {
    return FUNCTIONS.contains(task.at("call").text());
  }

  Optional<WorkflowTask> readCall(DefinitionNode task, TaskContext context) {
    return task.at("call").text().equals("map") ? readMap(task, context) : readCompensate(task);
  }

  private Optional<WorkflowTask> readCompensate(DefinitionNode task) {
    DefinitionNode with = task.at("with");
    if (with.isPresent() && validator.requireObject(with, "'with'")) {
      validator.allowOnly(with, "a call of compensate", Set.of());
    }
    if (compensating) {
      validator.addError(task.at("call"), "a compensation cannot start other compensations");
    }
    return Optional.of(new WorkflowTask.Compensate());
  }

  // -- map ---------------------------------------------------------------------------------------

  private Optional<WorkflowTask> readMap(DefinitionNode task, TaskContext context) {
    DefinitionNode with = task.at("with");
    if (!with.isPresent() || !validator.requireObject(with, "'with'")) {
      return validator.reject(
          task, "a call of map needs 'with' containing the items ('in') and the tasks ('do')");
    }
    Set<String> fields = Set.of("in", "each", "at", "concurrency", "onFailure", "tolerate", "do");
    validator.allowOnly(with, "a call of map", fields);
    String each = compilation.flowTasks.readVariableName(with.at("each"), "item");
    String at = compilation.flowTasks.readVariableName(with.at("at"), "index");
    if (each.equals(at)) {
      validator.addError(with.at("at"), "'each' and 'at' must name different variables");
    }
    validator.requiredText(with, "in", "a call of map");
    String items = validator.readExpression(with.at("in"), context.names()).orElse("");
    Optional<Integer> concurrency = validator.optionalInteger(with.at("concurrency"), 1);
    OnFailure policy = readOnFailure(with.at("onFailure"));
    Optional<Double> tolerate = readTolerate(with.at("tolerate"), policy);
    if (!with.at("do").isPresent()) {
      return validator.reject(with, "a call of map needs 'do', the tasks for each item");
    }
    VariableScope names = context.names().plus(each).plus(at);
    StepList body = compilation.stepLists.readSequence(with.at("do"), names, context.depth() + 1);
    return Optional.of(
        new WorkflowTask.Mapping(each, at, items, concurrency, policy, tolerate, body));
  }

  private OnFailure readOnFailure(DefinitionNode location) {
    String text = validator.optionalText(location).orElse("fail");
    if (!FAILURE_POLICIES.contains(text)) {
      validator.addError(location, "must be fail, collect or skip");
      return OnFailure.FAIL;
    }
    return OnFailure.valueOf(text.toUpperCase(Locale.ROOT));
  }

  private Optional<Double> readTolerate(DefinitionNode location, OnFailure policy) {
    if (!location.isPresent()) {
      return Optional.empty();
    }
    JsonNode node = location.node();
    boolean count = node.isInt() && node.intValue() >= 1;
    boolean fraction =
        node.isFloatingPointNumber() && node.doubleValue() > 0 && node.doubleValue() < 1;
    if (!count && !fraction) {
      validator.addError(location, "must be a fraction between 0 and 1, or a number of items");
    } else if (policy == OnFailure.FAIL) {
      validator.addError(
          location, "requires onFailure: collect or skip, because 'fail' tolerates no failures");
    }
    return Optional.of(node.doubleValue());
  }

  // -- metadata ----------------------------------------------------------------------------------

  TaskMetadata readMetadata(DefinitionNode task, TaskContext context) {
    DefinitionNode signalbox = task.at("metadata").at("signalbox");
    Set<String> fields = Set.of("compensate", "labels", "onUnknownOutcome");
    if (!signalbox.isPresent() || !validator.requireObject(signalbox, "'signalbox'", fields)) {
      return TaskMetadata.EMPTY;
    }
    Optional<StepList> compensation = readCompensation(signalbox.at("compensate"), context);
    return new TaskMetadata(compensation, readLabels(signalbox.at("labels"), context.names()));
  }

  private Optional<StepList> readCompensation(DefinitionNode location, TaskContext context) {
    if (!location.isPresent()) {
      return Optional.empty();
    }
    if (compensating) {
      return validator.reject(location, "a compensation cannot have a compensation of its own");
    }
    compensating = true;
    VariableScope variables = context.names().plus(COMPENSATED);
    StepList steps = compilation.stepLists.readSequence(location, variables, context.depth() + 1);
    compensating = false;
    return Optional.of(steps);
  }

  private Map<String, JsonNode> readLabels(DefinitionNode location, VariableScope names) {
    Map<String, JsonNode> labels = new LinkedHashMap<>();
    if (location.isPresent() && validator.requireObject(location, "'labels'")) {
      JsonNode template = validator.readTemplate(location, names.plus("output")).orElseThrow();
      for (var label : template.properties()) {
        String name = label.getKey();
        if (name.isBlank()) {
          validator.addError(location, "a label needs a name");
        }
        if (label.getValue().isContainerNode()) {
          validator.addError(location.at(name), "must be a string, a number or an expression ${ }");
        }
        labels.put(name, label.getValue());
      }
    }
    return labels;
  }
}
