package io.signalbox.engine.definition;

import io.signalbox.protocol.definition.StepList;
import io.signalbox.protocol.definition.WorkflowStep;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Reads lists of named tasks, and enforces the limits on their size and nesting. */
record StepListReader(DefinitionCompilation compilation, DefinitionValidator validator) {
  private static final Set<String> DIRECTIVES = Set.of("continue", "exit", "end");

  /**
   * The context of a task: its variables, its nesting depth and the tasks that its {@code then} may
   * jump to.
   */
  record TaskContext(VariableScope names, int depth, Set<String> siblings) {
    TaskContext {
      siblings = Set.copyOf(siblings);
    }
  }

  StepList readSequence(DefinitionNode location, VariableScope names, int depth) {
    return new StepList(location.pointer(), readSteps(location, names, depth, true));
  }

  Optional<StepList> readIfPresent(DefinitionNode list, VariableScope names, int depth) {
    return list.isPresent() ? Optional.of(readSequence(list, names, depth)) : Optional.empty();
  }

  /** Reads the branches of a fork, which cannot jump to each other. */
  List<WorkflowStep> readBranches(DefinitionNode location, VariableScope names, int depth) {
    return readSteps(location, names, depth, false);
  }

  private List<WorkflowStep> readSteps(
      DefinitionNode location, VariableScope names, int depth, boolean sequence) {
    if (!location.node().isArray()) {
      validator.addError(location, "must be a list of named tasks, such as [{greet: {set: ...}}]");
      return List.of();
    }
    if (location.node().isEmpty()) {
      validator.addError(location, "needs at least one task");
      return List.of();
    }
    if (depth > compilation.limits.nesting()) {
      validator.addError(location, "tasks are nested deeper than " + compilation.limits.nesting());
      return List.of();
    }
    if (!sequence && location.node().size() > compilation.limits.branches()) {
      validator.addError(
          location, "the fork has more than " + compilation.limits.branches() + " branches");
      return List.of();
    }
    compilation.taskCount += location.node().size();
    if (compilation.taskCount > compilation.limits.tasks()) {
      validator.addError(
          "/do", "the definition has more than " + compilation.limits.tasks() + " tasks");
      return List.of();
    }
    TaskContext context = new TaskContext(names, depth, sequence ? namesOf(location) : Set.of());
    List<WorkflowStep> steps = new ArrayList<>();
    Set<String> seen = new LinkedHashSet<>();
    for (int i = 0; i < location.node().size(); i++) {
      DefinitionNode item = location.at(i);
      if (!item.node().isObject() || item.node().size() != 1) {
        validator.addError(
            item, "must be an object with one key, the task's name, such as {greet: {set: ...}}");
        continue;
      }
      String name = item.node().fieldNames().next();
      DefinitionNode task = item.at(name);
      if (checkName(task, name, seen)) {
        compilation.stepReader.read(task, name, context).ifPresent(steps::add);
      }
    }
    return steps;
  }

  private boolean checkName(DefinitionNode task, String name, Set<String> seen) {
    if (name.isBlank() || name.length() > 200) {
      validator.addError(task, "a task's name must have 1 to 200 characters");
      return false;
    }
    if (DIRECTIVES.contains(name)) {
      validator.addError(
          task, "a task cannot be named '" + name + "': 'then' reads it as a directive");
      return false;
    }
    if (!seen.add(name)) {
      validator.addError(task, "there is another task '" + name + "' in this list; rename one");
      return false;
    }
    return true;
  }

  private static Set<String> namesOf(DefinitionNode list) {
    Set<String> names = new LinkedHashSet<>();
    list.node().forEach(item -> item.fieldNames().forEachRemaining(names::add));
    return names;
  }
}
