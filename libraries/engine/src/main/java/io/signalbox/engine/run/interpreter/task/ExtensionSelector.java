package io.signalbox.engine.run.interpreter.task;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.engine.definition.TaskKinds;
import io.signalbox.engine.run.interpreter.decision.ExpressionVariables;
import io.signalbox.engine.run.state.TaskExecution;
import io.signalbox.engine.run.state.TaskState;
import io.signalbox.jq.Expressions;
import io.signalbox.protocol.definition.StepList;
import io.signalbox.protocol.definition.WorkflowDefinition;
import io.signalbox.protocol.definition.WorkflowExtension;
import io.signalbox.protocol.definition.WorkflowStep;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Selects the extensions of a task and their task lists. All methods are pure. */
final class ExtensionSelector {

  private static final String EXTENSIONS_POINTER = "/use/extensions/";

  /**
   * Returns the extensions of a task that is about to start. Extensions are not extended
   * themselves.
   */
  static List<String> applicableTo(
      WorkflowDefinition definition, WorkflowStep step, Map<String, JsonNode> variables) {
    if (definition.extensions().isEmpty() || step.pointer().startsWith(EXTENSIONS_POINTER)) {
      return List.of();
    }
    String kind = TaskKinds.of(step.source());
    Map<String, JsonNode> visible = new HashMap<>(variables);
    if (visible.get("task") instanceof ObjectNode task) {
      visible.put("task", ExpressionVariables.withDefinition(task.deepCopy(), step));
    }
    JsonNode input = visible.getOrDefault("input", step.source());
    return definition.extensions().stream()
        .filter(it -> it.extendsKind(kind))
        .filter(it -> it.when().map(when -> Expressions.isTrue(when, input, visible)).orElse(true))
        .map(WorkflowExtension::pointer)
        .toList();
  }

  /** Returns whether extension tasks must run after this task, which has its raw output. */
  static boolean hasAfterTasks(WorkflowDefinition definition, TaskExecution execution) {
    return execution.extensions().isPresent()
        && !(execution.work() instanceof TaskState.Extending)
        && taskLists(definition, execution, true).findAny().isPresent();
  }

  static Stream<StepList> taskLists(
      WorkflowDefinition definition, TaskExecution execution, boolean after) {
    List<String> applying = execution.extensions().orElse(List.of());
    return definition.extensions().stream()
        .filter(extension -> applying.contains(extension.pointer()))
        .flatMap(extension -> (after ? extension.after() : extension.before()).stream());
  }
}
