package io.signalbox.runtime.run.interpreter;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.IntNode;
import io.signalbox.jq.Expressions;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.definition.FlowDirective;
import io.signalbox.protocol.definition.WorkflowDefinition;
import io.signalbox.protocol.definition.WorkflowStep;
import io.signalbox.protocol.definition.WorkflowTask;
import io.signalbox.runtime.catalog.TenantRules;
import io.signalbox.runtime.run.state.RunState;
import io.signalbox.runtime.run.state.StepCursor;
import io.signalbox.runtime.run.state.TaskEventApplier;
import io.signalbox.runtime.run.state.TaskExecution;
import io.signalbox.runtime.run.state.TaskState;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/** Evaluates where a definition sends control in a given state, without recording any event. */
final class ControlFlowEvaluator {
  private final RunId run;
  private final WorkflowDefinition definition;

  ControlFlowEvaluator(RunId run, WorkflowDefinition definition) {
    this.run = run;
    this.definition = definition;
  }

  /** Returns the next move in the execution's current task list. */
  CompositeTaskHandler.Next next(RunState state, TaskExecution execution) {
    StepCursor cursor =
        execution
            .work()
            .stepCursor()
            .orElseThrow(() -> new IllegalStateException("The task execution has no task list."));
    DecisionContext context =
        new DecisionContext(
            run,
            definition,
            new TenantRules(0, Map.of(), Map.of()),
            RunInterpreter.Bounds.STANDARD,
            _ -> true,
            state,
            Instant.EPOCH,
            () -> false);
    return context.composites.next(execution, cursor);
  }

  static String text(CompositeTaskHandler.Next next) {
    return switch (next) {
      case CompositeTaskHandler.Next.Run(WorkflowStep step) -> "next comes " + step.pointer();
      case CompositeTaskHandler.Next.Done _ -> "the list of tasks is over";
      case CompositeTaskHandler.Next.Stop _ -> "the workflow ends";
    };
  }

  /** Returns whether the task's {@code if} holds at the parent's current position. */
  boolean conditionHolds(RunState state, TaskExecution parent, WorkflowStep step) {
    JsonNode raw = TaskEventApplier.nextInput(parent);
    Map<String, JsonNode> variables = ExpressionVariables.inside(run, definition, state, parent);
    variables.put("input", raw);
    return step.when().map(when -> Expressions.isTrue(when, raw, variables)).orElse(true);
  }

  /** Whether the loop's {@code while} holds for the item at this index. */
  boolean loopContinues(RunState state, TaskExecution execution, WorkflowTask.For loop, int index) {
    TaskState.Loop work = (TaskState.Loop) execution.work();
    Map<String, JsonNode> variables = ExpressionVariables.of(run, definition, state, execution);
    variables.put(loop.each(), work.items().path(index));
    variables.put(loop.at(), IntNode.valueOf(index));
    return loop.whilst()
        .map(condition -> Expressions.isTrue(condition, work.cursor().value(), variables))
        .orElse(true);
  }

  /** Returns the directive that the switch selects for this execution. */
  Optional<FlowDirective> choose(
      RunState state, TaskExecution execution, WorkflowTask.Switch choice) {
    return selectCase(
        choice, execution.input(), ExpressionVariables.of(run, definition, state, execution));
  }

  /**
   * Returns the directive of the first case whose condition holds. The default case applies only if
   * no condition holds, wherever it is listed.
   */
  static Optional<FlowDirective> selectCase(
      WorkflowTask.Switch task, JsonNode input, Map<String, JsonNode> variables) {
    return task.cases().stream()
        .filter(
            option ->
                option
                    .when()
                    .filter(when -> Expressions.isTrue(when, input, variables))
                    .isPresent())
        .findFirst()
        .or(() -> task.cases().stream().filter(option -> option.when().isEmpty()).findFirst())
        .map(WorkflowTask.Case::then);
  }
}
