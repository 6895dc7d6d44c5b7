package io.signalbox.runtime.run.interpreter.task;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.NullNode;
import io.signalbox.jq.ExpressionException;
import io.signalbox.jq.Expressions;
import io.signalbox.protocol.definition.StepList;
import io.signalbox.protocol.definition.WorkflowStep;
import io.signalbox.protocol.definition.WorkflowTask;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.runtime.run.interpreter.decision.DecisionContext;
import io.signalbox.runtime.run.interpreter.task.ControlFlowEvaluator.Next;
import io.signalbox.runtime.run.state.RunPhase;
import io.signalbox.runtime.run.state.StepCursor;
import io.signalbox.runtime.run.state.TaskExecution;
import io.signalbox.runtime.run.state.TaskState;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/** Advances tasks that have subtasks: lists, loops and forks. */
public record CompositeTaskHandler(
    DecisionContext context,
    ControlFlowEvaluator controlFlow,
    TaskCanceller canceller,
    TaskCompleter completer,
    TaskStarter starter) {
  public void sequence(TaskExecution execution, StepCursor cursor) {
    if (!execution.children().isEmpty()) {
      return;
    }
    StepList steps = controlFlow.stepsOf(context.state(), execution, cursor);
    switch (controlFlow.next(steps, cursor)) {
      case Next.Run(WorkflowStep step) -> starter.start(execution, step, cursor.value());
      case Next.Done _ -> completer.complete(execution, cursor.value());
      case Next.Stop _ -> completer.end(execution, cursor.value());
    }
  }

  /** Advances a list that belongs to a task of another kind by one step. */
  void advanceList(
      TaskExecution execution, StepList steps, StepCursor cursor, Consumer<Boolean> onDone) {
    switch (controlFlow.next(steps, cursor)) {
      case Next.Run(WorkflowStep step) -> starter.start(execution, step, cursor.value());
      case Next.Done(boolean exited) -> onDone.accept(exited);
      case Next.Stop _ -> completer.end(execution, cursor.value());
    }
  }

  public void loop(TaskExecution execution, TaskState.Loop work) {
    if (!execution.children().isEmpty()) {
      return;
    }
    WorkflowTask.For task = (WorkflowTask.For) context.step(execution.task()).task();
    StepCursor cursor = work.cursor();
    Next next = work.index() < 0 ? new Next.Done(false) : controlFlow.next(task.body(), cursor);
    switch (next) {
      case Next.Run(WorkflowStep step) -> starter.start(execution, step, cursor.value());
      case Next.Stop _ -> completer.end(execution, cursor.value());
      case Next.Done(boolean exited) when exited -> completer.complete(execution, cursor.value());
      case Next.Done _ -> iterate(execution, work, task);
    }
  }

  private void iterate(TaskExecution execution, TaskState.Loop work, WorkflowTask.For task) {
    int index = work.index() + 1;
    JsonNode value = work.cursor().value();
    if (index >= work.items().size()) {
      completer.complete(execution, value);
      return;
    }
    try {
      if (task.whilst().isPresent()) {
        Map<String, JsonNode> variables = context.variables(execution);
        variables.put(task.each(), work.items().path(index));
        variables.put(task.at(), JsonNodeFactory.instance.numberNode(index));
        if (!Expressions.isTrue(task.whilst().get(), value, variables)) {
          completer.complete(execution, value);
          return;
        }
      }
      context.record(new RunEvent.IterationStarted(execution.id(), execution.task(), index));
      context.schedule(execution.id());
    } catch (ExpressionException e) {
      completer.fail(execution, e);
    }
  }

  /**
   * Advances a fork. It only scans all branches while some have not started; afterwards the cost is
   * independent of their number.
   */
  public void fork(TaskExecution execution, TaskState.Forking work) {
    WorkflowTask.Fork task = (WorkflowTask.Fork) context.step(execution.task()).task();
    if (task.compete() && !work.results().isEmpty()) {
      String winner = work.first().orElseGet(() -> work.results().keySet().iterator().next());
      canceller.cancelBelow(execution.id(), "another branch was first");
      completer.complete(context.state().get(execution.id()), result(work, winner));
    } else if (work.results().size() + execution.children().size() < task.branches().size()) {
      startBranches(execution, work, task.branches());
    } else if (execution.children().isEmpty()) {
      ArrayNode outputs = JsonNodeFactory.instance.arrayNode();
      task.branches().forEach(branch -> outputs.add(result(work, branch.pointer())));
      completer.complete(execution, outputs);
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
      starter.start(context.state().get(execution.id()), branch, execution.input());
    }
  }
}
