package io.signalbox.engine.run.interpreter.task;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.NullNode;
import io.signalbox.engine.run.interpreter.decision.DecisionContext;
import io.signalbox.engine.run.interpreter.task.ControlFlowEvaluator.Next;
import io.signalbox.engine.run.state.CompensableTask;
import io.signalbox.engine.run.state.CompensationScope;
import io.signalbox.engine.run.state.InterruptedTask;
import io.signalbox.engine.run.state.MapEventApplier;
import io.signalbox.engine.run.state.RunPhase;
import io.signalbox.engine.run.state.RunState;
import io.signalbox.engine.run.state.SagaEventApplier;
import io.signalbox.engine.run.state.SagaState;
import io.signalbox.engine.run.state.StepCursor;
import io.signalbox.engine.run.state.TaskExecution;
import io.signalbox.engine.run.state.TaskState;
import io.signalbox.jq.ExpressionException;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.definition.StepList;
import io.signalbox.protocol.definition.WorkflowStep;
import io.signalbox.protocol.definition.WorkflowTask;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.WorkflowError;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** Advances tasks that have subtasks: lists, loops, forks, maps, extensions and compensations. */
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
    advanceList(execution, steps, cursor, _ -> completer.complete(execution, cursor.value()));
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
      if (task.whilst().isPresent()
          && !controlFlow.loopContinues(context.state(), execution, task, index)) {
        completer.complete(execution, value);
        return;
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

  // Advances a map. The next item starts as soon as one finishes, up to the concurrency limit
  // (call: map, decision 10).

  public void advance(TaskExecution execution, TaskState.Mapping work) {
    int total = work.items().size();
    if (work.outputs().size() + work.failed() == total) {
      completer.complete(execution, MapEventApplier.output(work), true, Optional.empty());
      return;
    }
    WorkflowTask.Mapping task = task(execution);
    int allowed =
        Math.min(
            task.concurrency().orElse(context.bounds().beyond().mapConcurrency()),
            context.bounds().beyond().maxConcurrency());
    int running = execution.children().size();
    if (running > 0 && !CrewFailureRules.waitingFailures(context.state()).isEmpty()) {
      return; // A crew that is about to fault starts no further turn.
    }
    for (int index = work.next(); index < total && running < allowed; index++, running++) {
      long id = context.nextSeq();
      context.record(new RunEvent.ItemStarted(id, execution.id(), task.body().pointer(), index));
      context.schedule(id);
    }
  }

  private WorkflowTask.Mapping task(TaskExecution map) {
    return (WorkflowTask.Mapping) context.step(map.task()).task();
  }

  // Runs the tasks that use.extensions places around a task. They run inside the extended
  // task's execution, so they share its errors and its timeout. Their output is discarded unless a
  // list ends with exit, in which case it becomes the task's raw output (see
  // docs/decisions/0008).

  public void advance(TaskExecution execution, TaskState.Extending extending) {
    if (!execution.children().isEmpty()) {
      return;
    }
    StepCursor cursor = extending.cursor();
    Optional<StepList> current =
        ExtensionSelector.taskLists(context.definition(), execution, extending.result().isPresent())
            .filter(list -> list.pointer().equals(cursor.steps()))
            .findFirst();
    Next next = current.map(list -> controlFlow.next(list, cursor)).orElse(new Next.Done(false));
    switch (next) {
      case Next.Run(WorkflowStep step) -> starter.start(execution, step, cursor.value());
      case Next.Stop _ -> completer.end(execution, cursor.value());
      case Next.Done(boolean exited) when exited ->
          completer.settle(execution, cursor.value(), false, Optional.empty());
      case Next.Done _ -> proceed(execution, extending);
    }
  }

  private void proceed(TaskExecution execution, TaskState.Extending extending) {
    String current = extending.cursor().steps();
    Optional<StepList> following =
        ExtensionSelector.taskLists(context.definition(), execution, extending.result().isPresent())
            .dropWhile(list -> !current.isEmpty() && !list.pointer().equals(current))
            .skip(current.isEmpty() ? 0 : 1)
            .findFirst();
    if (following.isPresent()) {
      context.record(
          new RunEvent.ExtensionStarted(
              execution.id(), execution.task(), following.get().pointer()));
      context.schedule(execution.id());
    } else if (extending.result().isPresent()) {
      completer.settle(
          execution, extending.result().get().output(), true, extending.result().get().then());
    } else {
      context.record(new RunEvent.TaskEntered(execution.id(), execution.task()));
      context.schedule(execution.id());
    }
  }

  // Runs compensations one at a time, in reverse order of completion. If one fails permanently,
  // the others continue (decision 10).

  public void advance(TaskExecution execution, TaskState.Undoing work) {
    if (!execution.children().isEmpty()) {
      return;
    }
    var scope = CompensationScope.of(context.state(), execution);
    Optional<InterruptedTask> late = scope.nextLate();
    Optional<CompensableTask> next = scope.next();
    boolean hasWork = late.isPresent() || next.isPresent();
    // The order depends on the writes in flight. A person may take too long to wait for.
    if (scope.interrupted().stream()
        .filter(it -> it.work().result().isEmpty())
        .anyMatch(it -> !hasWork || !it.awaitsPerson(context.state()))) {
      return;
    }
    if (late.isPresent()) {
      completer.completeLate(execution, late.get().work());
      context.schedule(execution.id());
    } else if (next.isPresent()) {
      CompensableTask entry = next.get();
      long id = context.nextSeq();
      context.record(
          new RunEvent.CompensationStarted(
              id, execution.id(), entry.task() + SagaEventApplier.COMPENSATE_POINTER, entry.id()));
      context.schedule(id);
    } else if (execution.id() == RunState.ROOT) {
      endRun();
    } else {
      completer.complete(
          execution, Json.object().put("completed", work.completed()).put("failed", work.failed()));
    }
  }

  /** Ends the run as originally intended, once nothing is left to compensate. */
  private void endRun() {
    SagaState saga = context.state().saga();
    SagaState.Cause cause =
        saga.cause()
            .orElseThrow(
                () -> new IllegalStateException("The run compensated without a recorded cause."));
    if (cause.error().isPresent()) {
      context.record(new RunEvent.RunFaulted(cause.error().get()));
    } else if (saga.failures().isEmpty()) {
      context.record(new RunEvent.RunCancelled(cause.by().orElse("unknown"), cause.reason()));
    } else {
      // A run whose compensation failed is faulted and not cancelled, so that a person notices it.
      var first = saga.failures().getFirst();
      String reason = first.error().detail().orElse(first.error().title());
      String detail =
          "%s cancelled the run, but %d of its compensations failed; the first: %s"
              .formatted(cause.by().orElse("unknown"), saga.failures().size(), reason);
      var error =
          WorkflowError.standard("runtime", 500, "Compensation failed", detail, first.task());
      context.record(new RunEvent.RunFaulted(error.withCode(ErrorCode.COMPENSATION_FAILED)));
    }
  }
}
