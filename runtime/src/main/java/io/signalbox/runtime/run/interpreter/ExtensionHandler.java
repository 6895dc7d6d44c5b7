package io.signalbox.runtime.run.interpreter;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.jq.Expressions;
import io.signalbox.protocol.definition.StepList;
import io.signalbox.protocol.definition.WorkflowExtension;
import io.signalbox.protocol.definition.WorkflowStep;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.runtime.definition.TaskKinds;
import io.signalbox.runtime.run.interpreter.CompositeTaskHandler.Next;
import io.signalbox.runtime.run.state.StepCursor;
import io.signalbox.runtime.run.state.TaskExecution;
import io.signalbox.runtime.run.state.TaskState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Runs the tasks that {@code use.extensions} places around a task. They run inside the extended
 * task's execution, so they share its errors and its timeout. Their output is discarded unless a
 * list ends with {@code exit}, in which case it becomes the task's raw output (see
 * docs/decisions/0008).
 */
final class ExtensionHandler {
  private static final String EXTENSIONS_POINTER = "/use/extensions/";

  private final DecisionContext context;

  ExtensionHandler(DecisionContext context) {
    this.context = context;
  }

  /**
   * Returns the extensions of a task that is about to start. Extensions are not extended
   * themselves.
   */
  List<String> applicableTo(WorkflowStep step, Map<String, JsonNode> variables) {
    if (context.definition.extensions().isEmpty()
        || step.pointer().startsWith(EXTENSIONS_POINTER)) {
      return List.of();
    }
    String kind = TaskKinds.of(step.source());
    Map<String, JsonNode> visible = new HashMap<>(variables);
    if (visible.get("task") instanceof ObjectNode task) {
      visible.put("task", ExpressionVariables.withDefinition(task.deepCopy(), step));
    }
    JsonNode input = visible.getOrDefault("input", step.source());
    return context.definition.extensions().stream()
        .filter(extension -> extension.extendsKind(kind))
        .filter(
            extension ->
                extension.when().map(when -> Expressions.isTrue(when, input, visible)).orElse(true))
        .map(WorkflowExtension::pointer)
        .toList();
  }

  /** Returns whether extension tasks must run after this task, which has its raw output. */
  boolean hasAfterTasks(TaskExecution execution) {
    return !(execution.work() instanceof TaskState.Extending)
        && taskLists(execution, true).findAny().isPresent();
  }

  void advance(TaskExecution execution, TaskState.Extending extending) {
    if (!execution.children().isEmpty()) {
      return;
    }
    StepCursor cursor = extending.cursor();
    Optional<StepList> current =
        taskLists(execution, extending.result().isPresent())
            .filter(list -> list.pointer().equals(cursor.steps()))
            .findFirst();
    Next next =
        current.map(list -> context.composites.next(list, cursor)).orElse(new Next.Done(false));
    switch (next) {
      case Next.Run(WorkflowStep step) -> context.start(execution, step, cursor.value());
      case Next.Stop _ -> context.composites.end(execution, cursor.value());
      case Next.Done(boolean exited) when exited ->
          context.settle(execution, cursor.value(), false, Optional.empty());
      case Next.Done _ -> proceed(execution, extending);
    }
  }

  private void proceed(TaskExecution execution, TaskState.Extending extending) {
    Optional<StepList> following =
        taskLists(execution, extending.result().isPresent())
            .dropWhile(
                list ->
                    !extending.cursor().steps().isEmpty()
                        && !list.pointer().equals(extending.cursor().steps()))
            .skip(extending.cursor().steps().isEmpty() ? 0 : 1)
            .findFirst();
    if (following.isPresent()) {
      context.record(
          new RunEvent.ExtensionStarted(
              execution.id(), execution.task(), following.get().pointer()));
      context.schedule(execution.id());
    } else if (extending.result().isPresent()) {
      context.settle(
          execution, extending.result().get().output(), true, extending.result().get().then());
    } else {
      context.record(new RunEvent.TaskEntered(execution.id(), execution.task()));
      context.schedule(execution.id());
    }
  }

  private Stream<StepList> taskLists(TaskExecution execution, boolean after) {
    List<String> applying = execution.extensions().orElse(List.of());
    return context.definition.extensions().stream()
        .filter(extension -> applying.contains(extension.pointer()))
        .flatMap(extension -> (after ? extension.after() : extension.before()).stream());
  }
}
