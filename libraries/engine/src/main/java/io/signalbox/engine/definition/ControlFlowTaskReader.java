package io.signalbox.engine.definition;

import io.signalbox.engine.definition.StepListReader.TaskContext;
import io.signalbox.protocol.definition.FlowDirective;
import io.signalbox.protocol.definition.WorkflowTask;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Reads the tasks that contain other tasks or choose between them. */
record ControlFlowTaskReader(DefinitionCompilation compilation, DefinitionValidator validator) {

  WorkflowTask readDo(DefinitionNode task, TaskContext context) {
    return new WorkflowTask.Do(
        compilation.stepLists.readSequence(task.at("do"), context.names(), context.depth() + 1));
  }

  Optional<WorkflowTask> readFor(DefinitionNode task, TaskContext context) {
    DefinitionNode loop = task.at("for");
    if (!validator.requireObject(loop, "'for'", Set.of("each", "in", "at"))) {
      return Optional.empty();
    }
    String each = readVariableName(loop.at("each"), "item");
    String at = readVariableName(loop.at("at"), "index");
    if (each.equals(at)) {
      validator.addError(loop.at("at"), "'each' and 'at' must name different variables");
    }
    validator.requiredText(loop, "in", "'for'");
    String items = validator.readExpression(loop.at("in"), context.names()).orElse("");
    VariableScope variables = context.names().plus(each).plus(at);
    Optional<String> whileCondition = validator.readExpression(task.at("while"), variables);
    if (!task.at("do").isPresent()) {
      return validator.reject(task, "a 'for' task needs 'do'");
    }
    var body = compilation.stepLists.readSequence(task.at("do"), variables, context.depth() + 1);
    return Optional.of(new WorkflowTask.For(each, at, items, whileCondition, body));
  }

  Optional<WorkflowTask> readFork(DefinitionNode task, TaskContext context) {
    DefinitionNode fork = task.at("fork");
    if (!validator.requireObject(fork, "'fork'", Set.of("branches", "compete"))) {
      return Optional.empty();
    }
    DefinitionNode compete = fork.at("compete");
    validator.checkBoolean(compete);
    if (!fork.at("branches").isPresent()) {
      return validator.reject(fork, "'fork' needs 'branches'");
    }
    var branches =
        compilation.stepLists.readBranches(
            fork.at("branches"), context.names(), context.depth() + 1);
    return Optional.of(new WorkflowTask.Fork(compete.node().asBoolean(false), branches));
  }

  Optional<WorkflowTask> readTry(DefinitionNode task, TaskContext context) {
    var body =
        compilation.stepLists.readSequence(task.at("try"), context.names(), context.depth() + 1);
    if (!task.at("catch").isPresent()) {
      return validator.reject(task, "a 'try' task needs 'catch'");
    }
    var clause = compilation.catches.read(task.at("catch"), context);
    return clause.map(catchClause -> new WorkflowTask.Try(body, catchClause));
  }

  Optional<WorkflowTask> readSwitch(DefinitionNode task, TaskContext context) {
    DefinitionNode switchNode = task.at("switch");
    if (!switchNode.node().isArray() || switchNode.node().isEmpty()) {
      return validator.reject(
          switchNode, "must be a list of named cases, such as [{red: {when: ..., then: ...}}]");
    }
    List<WorkflowTask.Case> cases = new ArrayList<>();
    for (int i = 0; i < switchNode.node().size(); i++) {
      DefinitionNode item = switchNode.at(i);
      if (!item.node().isObject() || item.node().size() != 1) {
        validator.addError(item, "must be an object with one key, the case's name");
        continue;
      }
      String name = item.node().fieldNames().next();
      readCase(item.at(name), name, context).ifPresent(cases::add);
    }
    long defaults = cases.stream().filter(it -> it.when().isEmpty()).count();
    if (defaults > 1) {
      validator.addError(
          switchNode, "more than one case has no 'when'; only the first could ever be chosen");
    }
    return Optional.of(new WorkflowTask.Switch(cases));
  }

  private Optional<WorkflowTask.Case> readCase(
      DefinitionNode location, String name, TaskContext context) {
    if (!validator.requireObject(location, "a case", Set.of("when", "then"))) {
      return Optional.empty();
    }
    Optional<String> when = validator.readExpression(location.at("when"), context.names());
    validator.requiredText(location, "then", "a case");
    FlowDirective then =
        compilation.stepReader.readFlowDirective(location.at("then"), context.siblings());
    return Optional.of(new WorkflowTask.Case(name, when, then));
  }

  /** Reads the name of a variable, which is written without {@code $}. */
  String readVariableName(DefinitionNode location, String defaultName) {
    String name = validator.optionalText(location).orElse(defaultName);
    if (!name.matches("[A-Za-z_][A-Za-z0-9_]{0,62}")) {
      validator.addError(
          location, "must be a variable name: letters, digits and _ only, written without $");
      return defaultName;
    }
    if (VariableScope.RESERVED.contains(name)) {
      validator.addError(location, "$" + name + " is a reserved variable; choose another name");
    }
    return name;
  }
}
