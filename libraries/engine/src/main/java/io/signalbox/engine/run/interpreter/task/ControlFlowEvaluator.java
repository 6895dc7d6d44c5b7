package io.signalbox.engine.run.interpreter.task;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.IntNode;
import io.signalbox.engine.run.interpreter.decision.ExpressionVariables;
import io.signalbox.engine.run.state.RunState;
import io.signalbox.engine.run.state.StepCursor;
import io.signalbox.engine.run.state.TaskEventApplier;
import io.signalbox.engine.run.state.TaskExecution;
import io.signalbox.engine.run.state.TaskState;
import io.signalbox.jq.Expressions;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.definition.FlowDirective;
import io.signalbox.protocol.definition.StepList;
import io.signalbox.protocol.definition.WorkflowDefinition;
import io.signalbox.protocol.definition.WorkflowStep;
import io.signalbox.protocol.definition.WorkflowTask;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Evaluates where a definition sends control in a given state, without recording any event. */
public record ControlFlowEvaluator(RunId run, WorkflowDefinition definition) {
  /** The next move of control in a list. */
  public sealed interface Next {
    record Run(WorkflowStep step) implements Next {}

    /** The list is done. {@code exited} is true if it was exited explicitly. */
    record Done(boolean exited) implements Next {}

    record Stop() implements Next {}
  }

  /** Returns the next move in the execution's current task list. */
  public Next next(RunState state, TaskExecution execution) {
    StepCursor cursor =
        execution
            .work()
            .stepCursor()
            .orElseThrow(() -> new IllegalStateException("The task execution has no task list."));
    return next(stepsOf(state, execution, cursor), cursor);
  }

  public static String text(Next next) {
    return switch (next) {
      case Next.Run(WorkflowStep step) -> "next comes " + step.pointer();
      case Next.Done _ -> "the list of tasks is over";
      case Next.Stop _ -> "the workflow ends";
    };
  }

  /** Returns whether the task's {@code if} holds at the parent's current position. */
  public boolean conditionHolds(RunState state, TaskExecution parent, WorkflowStep step) {
    JsonNode raw = TaskEventApplier.nextInput(parent);
    Map<String, JsonNode> variables =
        new ExpressionVariables(run, definition, state).inside(parent);
    variables.put("input", raw);
    return step.when().map(when -> Expressions.isTrue(when, raw, variables)).orElse(true);
  }

  /** Whether the loop's {@code while} holds for the item at this index. */
  public boolean loopContinues(
      RunState state, TaskExecution execution, WorkflowTask.For loop, int index) {
    TaskState.Loop work = (TaskState.Loop) execution.work();
    Map<String, JsonNode> variables = new ExpressionVariables(run, definition, state).of(execution);
    variables.put(loop.each(), work.items().path(index));
    variables.put(loop.at(), IntNode.valueOf(index));
    return loop.whilst()
        .map(condition -> Expressions.isTrue(condition, work.cursor().value(), variables))
        .orElse(true);
  }

  /** Returns the directive that the switch selects for this execution. */
  public Optional<FlowDirective> choose(
      RunState state, TaskExecution execution, WorkflowTask.Switch choice) {
    return selectCase(
        choice, execution.input(), new ExpressionVariables(run, definition, state).of(execution));
  }

  /**
   * Returns the directive of the first case whose condition holds. The default case applies only if
   * no condition holds, wherever it is listed.
   */
  public static Optional<FlowDirective> selectCase(
      WorkflowTask.Switch task, JsonNode input, Map<String, JsonNode> variables) {
    for (WorkflowTask.Case option : task.cases()) {
      if (option.when().isPresent() && Expressions.isTrue(option.when().get(), input, variables)) {
        return Optional.of(option.then());
      }
    }
    return task.cases().stream()
        .filter(it -> it.when().isEmpty())
        .findFirst()
        .map(WorkflowTask.Case::then);
  }

  public Next next(StepList steps, StepCursor cursor) {
    if (cursor.current().isEmpty()) {
      return steps.list().isEmpty() ? new Next.Done(false) : new Next.Run(steps.list().getFirst());
    }
    String current = cursor.current().get();
    WorkflowStep currentStep = definition.requireStep(current);
    if (!cursor.settled()) {
      return new Next.Run(currentStep);
    }
    return switch (cursor.then().orElse(currentStep.then())) {
      case FlowDirective.Continue _ ->
          steps.after(current).<Next>map(Next.Run::new).orElse(new Next.Done(false));
      case FlowDirective.Exit _ -> new Next.Done(true);
      case FlowDirective.End _ -> new Next.Stop();
      case FlowDirective.Goto(String task) ->
          steps.findByName(task).<Next>map(Next.Run::new).orElse(new Next.Done(true));
    };
  }

  StepList stepsOf(RunState state, TaskExecution execution, StepCursor cursor) {
    if (execution.id() == RunState.ROOT) {
      return definition.root();
    }
    if (execution.work() instanceof TaskState.Undo compensation) {
      return definition
          .requireStep(compensation.entry().task())
          .beyond()
          .compensation()
          .orElseThrow(() -> new IllegalStateException("The task declares no compensation."));
    }
    String task =
        execution.work() instanceof TaskState.Item
            ? state.get(execution.parent()).task()
            : execution.task();
    return stepsOf(definition.requireStep(task).task(), execution, cursor);
  }

  private static StepList stepsOf(
      WorkflowTask composite, TaskExecution execution, StepCursor cursor) {
    return switch (composite) {
      case WorkflowTask.Do task -> task.body();
      case WorkflowTask.Mapping task -> task.body();
      case WorkflowTask.For task -> task.body();
      case WorkflowTask.Try task when cursor.steps().equals(task.body().pointer()) -> task.body();
      case WorkflowTask.Try task ->
          task.caught().handler().orElseGet(() -> new StepList(cursor.steps(), List.of()));
      case WorkflowTask.Fork _,
          WorkflowTask.Set _,
          WorkflowTask.Switch _,
          WorkflowTask.Raise _,
          WorkflowTask.Wait _,
          WorkflowTask.Emit _,
          WorkflowTask.Listen _,
          WorkflowTask.Call _,
          WorkflowTask.Compensate _ ->
          throw new IllegalStateException(execution.task() + " has no list of steps");
    };
  }
}
