package io.signalbox.runtime.run.interpreter;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.NullNode;
import io.signalbox.jq.ExpressionException;
import io.signalbox.jq.Expressions;
import io.signalbox.protocol.definition.FlowDirective;
import io.signalbox.protocol.definition.StepList;
import io.signalbox.protocol.definition.WorkflowStep;
import io.signalbox.protocol.definition.WorkflowTask;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.runtime.run.state.RunPhase;
import io.signalbox.runtime.run.state.RunState;
import io.signalbox.runtime.run.state.StepCursor;
import io.signalbox.runtime.run.state.TaskExecution;
import io.signalbox.runtime.run.state.TaskState;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** Advances tasks that have subtasks (lists, loops and forks), and ends the workflow. */
final class CompositeTaskHandler {
  private final DecisionContext context;

  CompositeTaskHandler(DecisionContext context) {
    this.context = context;
  }

  void sequence(TaskExecution execution, StepCursor cursor) {
    if (!execution.children().isEmpty()) {
      return;
    }
    StepList steps = stepsOf(execution, cursor);
    switch (next(steps, cursor)) {
      case Next.Run(WorkflowStep step) -> context.start(execution, step, cursor.value());
      case Next.Done _ -> context.complete(execution, cursor.value(), false, Optional.empty());
      case Next.Stop _ -> end(execution, cursor.value());
    }
  }

  /** Advances a list that belongs to a task of another kind by one step. */
  void advanceList(
      TaskExecution execution, StepList steps, StepCursor cursor, Consumer<Boolean> onDone) {
    switch (next(steps, cursor)) {
      case Next.Run(WorkflowStep step) -> context.start(execution, step, cursor.value());
      case Next.Done(boolean exited) -> onDone.accept(exited);
      case Next.Stop _ -> end(execution, cursor.value());
    }
  }

  /** The next move of control in a list. */
  sealed interface Next {
    record Run(WorkflowStep step) implements Next {}

    /** The list is done. {@code exited} is true if it was exited explicitly. */
    record Done(boolean exited) implements Next {}

    record Stop() implements Next {}
  }

  /** Returns the next move in the execution's current list. */
  Next next(TaskExecution execution, StepCursor cursor) {
    return next(stepsOf(execution, cursor), cursor);
  }

  Next next(StepList steps, StepCursor cursor) {
    if (cursor.current().isEmpty()) {
      return steps.list().isEmpty() ? new Next.Done(false) : new Next.Run(steps.list().getFirst());
    }
    String current = cursor.current().get();
    WorkflowStep currentStep = context.step(current);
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

  void loop(TaskExecution execution, TaskState.Loop work) {
    if (!execution.children().isEmpty()) {
      return;
    }
    WorkflowTask.For task = (WorkflowTask.For) context.step(execution.task()).task();
    StepCursor cursor = work.cursor();
    Next next = work.index() < 0 ? new Next.Done(false) : next(task.body(), cursor);
    switch (next) {
      case Next.Run(WorkflowStep step) -> context.start(execution, step, cursor.value());
      case Next.Stop _ -> end(execution, cursor.value());
      case Next.Done(boolean exited) when exited ->
          context.complete(execution, cursor.value(), false, Optional.empty());
      case Next.Done _ -> iterate(execution, work, task);
    }
  }

  private void iterate(TaskExecution execution, TaskState.Loop work, WorkflowTask.For task) {
    int index = work.index() + 1;
    JsonNode value = work.cursor().value();
    if (index >= work.items().size()) {
      context.complete(execution, value, false, Optional.empty());
      return;
    }
    try {
      if (task.whilst().isPresent()) {
        Map<String, JsonNode> variables =
            ExpressionVariables.of(context.run, context.definition, context.state(), execution);
        variables.put(task.each(), work.items().path(index));
        variables.put(task.at(), JsonNodeFactory.instance.numberNode(index));
        if (!Expressions.isTrue(task.whilst().get(), value, variables)) {
          context.complete(execution, value, false, Optional.empty());
          return;
        }
      }
      context.record(new RunEvent.IterationStarted(execution.id(), execution.task(), index));
      context.schedule(execution.id());
    } catch (ExpressionException e) {
      context.faults.raise(
          execution, context.toWorkflowError(e, execution.task()), Optional.empty());
    }
  }

  /**
   * Advances a fork. It only scans all branches while some have not started; afterwards the cost is
   * independent of their number.
   */
  void fork(TaskExecution execution, TaskState.Forking work) {
    WorkflowTask.Fork task = (WorkflowTask.Fork) context.step(execution.task()).task();
    if (task.compete() && !work.results().isEmpty()) {
      String winner = work.first().orElseGet(() -> work.results().keySet().iterator().next());
      context.cancelBelow(execution.id(), "another branch was first");
      context.complete(
          context.state().get(execution.id()), result(work, winner), false, Optional.empty());
    } else if (work.results().size() + execution.children().size() < task.branches().size()) {
      startBranches(execution, work, task.branches());
    } else if (execution.children().isEmpty()) {
      ArrayNode outputs = JsonNodeFactory.instance.arrayNode();
      task.branches().forEach(branch -> outputs.add(result(work, branch.pointer())));
      context.complete(execution, outputs, false, Optional.empty());
    }
  }

  private static JsonNode result(TaskState.Forking work, String branch) {
    return work.results().getOrDefault(branch, NullNode.getInstance());
  }

  private void startBranches(
      TaskExecution execution, TaskState.Forking work, List<WorkflowStep> branches) {
    Set<String> started = new HashSet<>(work.results().keySet());
    execution.children().forEach(id -> started.add(context.state().get(id).task()));
    for (WorkflowStep branch : branches) {
      if (started.contains(branch.pointer())) {
        continue;
      }
      if (context.isBatchFull()) {
        context.schedule(execution.id());
        return;
      }
      if (!context.state().live().containsKey(execution.id())
          || !(context.state().phase() instanceof RunPhase.Running)) {
        return;
      }
      context.start(context.state().get(execution.id()), branch, execution.input());
    }
  }

  /**
   * Handles {@code end}, which finishes the workflow with this value, or the enclosing
   * compensation.
   */
  void end(TaskExecution execution, JsonNode value) {
    TaskExecution compensation = context.compensations.enclosingCompensation(execution);
    if (compensation != null) {
      context.cancelBelow(compensation.id(), "the compensation ended");
      context.compensations.complete(compensation);
      return;
    }
    context.cancelBelow(RunState.ROOT, "the workflow ended");
    finish(value);
  }

  void finish(JsonNode value) {
    try {
      Map<String, JsonNode> variables =
          ExpressionVariables.of(
              context.run, context.definition, context.state(), context.state().get(RunState.ROOT));
      variables.put("output", value);
      JsonNode output =
          context
              .definition
              .outputAs()
              .map(as -> context.transform(as, value, variables))
              .orElse(value);
      context.validateSchema("", "output", output);
      context.record(new RunEvent.RunCompleted(output));
    } catch (ExpressionException e) {
      context.faults.faultRun(context.toWorkflowError(e, "/output/as"));
    } catch (IllegalArgumentException e) {
      context.faults.faultRun(context.toWorkflowError(e, "/output/schema"));
    }
  }

  private StepList stepsOf(TaskExecution execution, StepCursor cursor) {
    if (execution.id() == RunState.ROOT) {
      return context.definition.root();
    }
    if (execution.work() instanceof TaskState.Undo compensation) {
      return context
          .step(compensation.entry().task())
          .beyond()
          .compensation()
          .orElseThrow(() -> new IllegalStateException("The task declares no compensation."));
    }
    String task =
        execution.work() instanceof TaskState.Item
            ? context.state().get(execution.parent()).task()
            : execution.task();
    return stepsOf(context.step(task).task(), execution, cursor);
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
          WorkflowTask.Wait _ ->
          throw new IllegalStateException(execution.task() + " has no list of steps");
      case WorkflowTask.Emit _,
          WorkflowTask.Listen _,
          WorkflowTask.Call _,
          WorkflowTask.Compensate _ ->
          throw new IllegalStateException(execution.task() + " has no list of steps");
    };
  }
}
