package io.signalbox.runtime.definition;

import io.signalbox.jq.Expressions;
import io.signalbox.protocol.definition.WorkflowTask;
import java.time.DateTimeException;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Reads the tasks that contain no other tasks: set, raise, wait and emit. */
final class SimpleTaskReader {
  private static final Set<String> ERROR_PROPERTIES =
      Set.of("type", "status", "title", "detail", "instance");

  private final DefinitionCompilation compilation;

  SimpleTaskReader(DefinitionCompilation compilation) {
    this.compilation = compilation;
  }

  Optional<WorkflowTask> readSet(DefinitionNode task, VariableScope variables) {
    DefinitionNode set = task.at("set");
    boolean template = set.node().isObject() && !set.node().isEmpty();
    boolean expression = set.node().isTextual() && Expressions.isExpression(set.text());
    if (!template && !expression) {
      compilation.validator.addError(
          set, "must be an object with at least one property, or an expression ${ }");
      return Optional.empty();
    }
    return compilation.validator.readTemplate(set, variables).map(WorkflowTask.Set::new);
  }

  Optional<WorkflowTask> readRaise(DefinitionNode task, VariableScope variables) {
    DefinitionNode raise = task.at("raise");
    if (!compilation.validator.requireObject(raise, "'raise'")) {
      return Optional.empty();
    }
    compilation.validator.allowOnly(raise, "'raise'", Set.of("error"));
    if (!raise.at("error").isPresent()) {
      compilation.validator.addError(raise, "'raise' needs 'error'");
      return Optional.empty();
    }
    DefinitionNode error = compilation.components.resolve(raise.at("error"), "errors");
    return error.isPresent() ? readError(error, variables) : Optional.empty();
  }

  /** Reads an error that is inline or declared under {@code use.errors}. */
  Optional<WorkflowTask> readError(DefinitionNode error, VariableScope variables) {
    if (!compilation.validator.requireObject(error, "an error")) {
      return Optional.empty();
    }
    compilation.validator.allowOnly(error, "an error", ERROR_PROPERTIES);
    for (String required : List.of("type", "status")) {
      if (!error.at(required).isPresent()) {
        compilation.validator.addError(error, "an error needs '" + required + "'");
      }
    }
    compilation.validator.checkUri(error.at("type"));
    for (String text : List.of("title", "detail", "instance")) {
      compilation.validator.optionalText(error.at(text));
    }
    DefinitionNode status = error.at("status");
    if (status.isPresent()
        && (!status.node().isInt()
            || status.node().intValue() < 100
            || status.node().intValue() > 599)) {
      compilation.validator.addError(status, "must be a status from 100 to 599");
    }
    return compilation.validator.readTemplate(error, variables).map(WorkflowTask.Raise::new);
  }

  Optional<WorkflowTask> readWait(DefinitionNode task, VariableScope variables) {
    return compilation
        .validator
        .readDuration(task.at("wait"), variables)
        .map(WorkflowTask.Wait::new);
  }

  Optional<WorkflowTask> readEmit(DefinitionNode task, VariableScope variables) {
    DefinitionNode emit = task.at("emit");
    if (!compilation.validator.requireObject(emit, "'emit'")) {
      return Optional.empty();
    }
    compilation.validator.allowOnly(emit, "'emit'", Set.of("event"));
    DefinitionNode event = emit.at("event");
    if (!event.isPresent()) {
      compilation.validator.addError(emit, "'emit' needs 'event'");
      return Optional.empty();
    }
    if (!compilation.validator.requireObject(event, "'event'")) {
      return Optional.empty();
    }
    compilation.validator.allowOnly(event, "'event'", Set.of("with"));
    DefinitionNode with = event.at("with");
    if (!with.isPresent()) {
      compilation.validator.addError(event, "'event' needs 'with'");
      return Optional.empty();
    }
    if (!compilation.validator.requireObject(with, "'with'")) {
      return Optional.empty();
    }
    compilation.validator.requiredText(with, "source", "an event");
    compilation.validator.requiredText(with, "type", "an event");
    compilation.validator.checkUri(with.at("source"));
    compilation.validator.checkUri(with.at("dataschema"));
    compilation
        .validator
        .optionalText(with.at("time"))
        .filter(it -> !Expressions.isExpression(it) && !isTimestamp(it))
        .ifPresent(
            _ ->
                compilation.validator.addError(
                    with.at("time"),
                    "must be a time such as 2026-01-31T12:00:00Z, or an expression ${ }"));
    return compilation.validator.readTemplate(with, variables).map(WorkflowTask.Emit::new);
  }

  private static boolean isTimestamp(String text) {
    try {
      return OffsetDateTime.parse(text).getYear() > 0;
    } catch (DateTimeException e) {
      return false;
    }
  }
}
