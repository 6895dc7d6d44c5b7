package io.signalbox.engine.definition;

import io.signalbox.jq.Expressions;
import io.signalbox.protocol.definition.WorkflowTask;
import java.time.DateTimeException;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Reads the tasks that contain no other tasks: set, raise, wait and emit. */
record SimpleTaskReader(DefinitionCompilation compilation, DefinitionValidator validator) {
  private static final Set<String> ERROR_PROPERTIES =
      Set.of("type", "status", "title", "detail", "instance");

  Optional<WorkflowTask> readSet(DefinitionNode task, VariableScope variables) {
    DefinitionNode set = task.at("set");
    boolean template = set.node().isObject() && !set.node().isEmpty();
    if (!template && !set.isExpression()) {
      return validator.reject(
          set, "must be an object with at least one property, or an expression ${ }");
    }
    return validator.readTemplate(set, variables).map(WorkflowTask.Set::new);
  }

  Optional<WorkflowTask> readRaise(DefinitionNode task, VariableScope variables) {
    DefinitionNode raise = task.at("raise");
    if (!validator.requireObject(raise, "'raise'", Set.of("error"))) {
      return Optional.empty();
    }
    if (!raise.at("error").isPresent()) {
      return validator.reject(raise, "'raise' needs 'error'");
    }
    DefinitionNode error = compilation.components.resolve(raise.at("error"), "errors");
    return error.isPresent() ? readError(error, variables) : Optional.empty();
  }

  /** Reads an error that is inline or declared under {@code use.errors}. */
  Optional<WorkflowTask> readError(DefinitionNode error, VariableScope variables) {
    if (!validator.requireObject(error, "an error", ERROR_PROPERTIES)) {
      return Optional.empty();
    }
    for (String required : List.of("type", "status")) {
      if (!error.at(required).isPresent()) {
        validator.addError(error, "an error needs '" + required + "'");
      }
    }
    validator.checkUri(error.at("type"));
    for (String text : List.of("title", "detail", "instance")) {
      validator.optionalText(error.at(text));
    }
    DefinitionNode status = error.at("status");
    int code = status.node().intValue();
    if (status.isPresent() && (!status.node().isInt() || code < 100 || code > 599)) {
      validator.addError(status, "must be a status from 100 to 599");
    }
    return validator.readTemplate(error, variables).map(WorkflowTask.Raise::new);
  }

  Optional<WorkflowTask> readWait(DefinitionNode task, VariableScope variables) {
    return validator.readDuration(task.at("wait"), variables).map(WorkflowTask.Wait::new);
  }

  Optional<WorkflowTask> readEmit(DefinitionNode task, VariableScope variables) {
    DefinitionNode emit = task.at("emit");
    if (!validator.requireObject(emit, "'emit'", Set.of("event"))) {
      return Optional.empty();
    }
    DefinitionNode event = emit.at("event");
    if (!event.isPresent()) {
      return validator.reject(emit, "'emit' needs 'event'");
    }
    if (!validator.requireObject(event, "'event'", Set.of("with"))) {
      return Optional.empty();
    }
    DefinitionNode with = event.at("with");
    if (!with.isPresent()) {
      return validator.reject(event, "'event' needs 'with'");
    }
    if (!validator.requireObject(with, "'with'")) {
      return Optional.empty();
    }
    validator.requiredText(with, "source", "an event");
    validator.requiredText(with, "type", "an event");
    validator.checkUri(with.at("source"));
    validator.checkUri(with.at("dataschema"));
    DefinitionNode time = with.at("time");
    var literalTime = validator.optionalText(time).filter(it -> !Expressions.isExpression(it));
    if (literalTime.isPresent() && !isTimestamp(literalTime.get())) {
      validator.addError(
          time, "must be a time such as 2026-01-31T12:00:00Z, or an expression ${ }");
    }
    return validator.readTemplate(with, variables).map(WorkflowTask.Emit::new);
  }

  private static boolean isTimestamp(String text) {
    try {
      return OffsetDateTime.parse(text).getYear() > 0;
    } catch (DateTimeException e) {
      return false;
    }
  }
}
