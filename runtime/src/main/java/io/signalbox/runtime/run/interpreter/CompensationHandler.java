package io.signalbox.runtime.run.interpreter;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.definition.WorkflowStep;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.WorkflowError;
import io.signalbox.runtime.run.state.CompensableTask;
import io.signalbox.runtime.run.state.RunState;
import io.signalbox.runtime.run.state.SagaEventApplier;
import io.signalbox.runtime.run.state.SagaState;
import io.signalbox.runtime.run.state.TaskExecution;
import io.signalbox.runtime.run.state.TaskState;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Runs compensations one at a time, in reverse order of completion. A compensation that fails
 * permanently is recorded, and the others continue (decision 10).
 */
final class CompensationHandler {
  private final DecisionContext context;

  CompensationHandler(DecisionContext context) {
    this.context = context;
  }

  // Registering compensations

  /** Fails if the run cannot register another compensation. */
  void requireCapacity(WorkflowStep step) {
    int max = context.bounds.beyond().compensations();
    if (step.beyond().compensation().isPresent() && context.state().saga().kept().size() >= max) {
      throw new IllegalArgumentException(
          "The run already has %d tasks to undo, which is the limit".formatted(max)
              + " (signalbox.runtime.runs.extensions.compensations).");
    }
  }

  /** Returns the variables that the task's compensation will need; empty if it declares none. */
  Optional<JsonNode> compensable(WorkflowStep step, TaskExecution execution) {
    if (step.beyond().compensation().isEmpty()) {
      return Optional.empty();
    }
    Map<String, JsonNode> variables = new HashMap<>();
    ExpressionVariables.bind(context.definition, context.state(), execution, variables);
    ObjectNode bound = Json.object();
    variables.forEach(bound::set);
    return Optional.of(bound);
  }

  /** Binds the variables of a compensation. */
  static void bind(CompensableTask entry, Map<String, JsonNode> variables) {
    entry
        .variables()
        .properties()
        .forEach(variable -> variables.putIfAbsent(variable.getKey(), variable.getValue()));
    ObjectNode compensated = Json.object().put("task", entry.task());
    compensated.set("input", entry.input());
    compensated.set("output", entry.output());
    variables.putIfAbsent("compensated", compensated);
  }

  // Compensating the whole run

  /** Returns whether the run must compensate before it ends, or has a compensation in progress. */
  boolean isRequired() {
    RunState state = context.state();
    return state.saga().cause().isEmpty()
        && (!state.saga().kept().isEmpty()
            || state.live().values().stream()
                .anyMatch(execution -> execution.work() instanceof TaskState.Undo));
  }

  void fault(WorkflowError error) {
    begin(
        new RunEvent.RunCompensating(Optional.of(error), Optional.empty(), Optional.empty()),
        "the run faulted");
  }

  void cancel(String by, Optional<String> reason) {
    begin(
        new RunEvent.RunCompensating(Optional.empty(), Optional.of(by), reason),
        "the run was cancelled");
  }

  /** Cancels everything except compensations that are already in progress. */
  private void begin(RunEvent.RunCompensating event, String reason) {
    List<TaskExecution> cancelled =
        context.state().live().values().stream()
            .filter(
                execution ->
                    execution.id() != RunState.ROOT
                        && !(execution.work() instanceof TaskState.Leaving))
            .filter(execution -> enclosingCompensation(execution) == null)
            .sorted(Comparator.comparingLong(TaskExecution::id).reversed())
            .toList();
    List<TaskExecution> enclosing =
        cancelled.stream().filter(execution -> !containsNoCompensation(execution)).toList();
    cancelled.stream()
        .filter(this::containsNoCompensation)
        .forEach(execution -> context.cancel(execution, reason));
    context.record(event);
    enclosing.forEach(execution -> context.cancel(execution, reason));
    context.schedule(RunState.ROOT);
  }

  /** A task that encloses a running compensation is only cancelled after that has been detached. */
  private boolean containsNoCompensation(TaskExecution execution) {
    return context.state().descendants(execution.id()).stream()
        .noneMatch(id -> context.state().get(id).work() instanceof TaskState.Undo);
  }

  /** Returns the compensation that is or encloses the task execution. */
  @Nullable TaskExecution enclosingCompensation(TaskExecution execution) {
    for (TaskExecution current = execution;
        current != null;
        current = context.state().live().get(current.parent())) {
      if (current.work() instanceof TaskState.Undo) {
        return current;
      }
    }
    return null;
  }

  // Running compensations in order

  void advance(TaskExecution execution, TaskState.Undoing work) {
    if (!execution.children().isEmpty()) {
      return;
    }
    Optional<CompensableTask> next =
        context.state().saga().kept().stream().filter(scopeOf(execution)::covers).findFirst();
    if (next.isPresent()) {
      CompensableTask entry = next.get();
      long id = context.nextSeq();
      context.record(
          new RunEvent.CompensationStarted(
              id, execution.id(), entry.task() + SagaEventApplier.COMPENSATE_POINTER, entry.id()));
      context.schedule(id);
    } else if (execution.id() == RunState.ROOT) {
      endRun();
    } else {
      context.complete(
          execution,
          Json.object().put("completed", work.completed()).put("failed", work.failed()),
          false,
          Optional.empty());
    }
  }

  /** The tasks to compensate: all of them, or those in the body of a try. */
  private record CompensationScope(Optional<TaskExecution> attempt) {
    boolean covers(CompensableTask entry) {
      return attempt
          .map(
              attempt ->
                  entry.within().contains(attempt.id())
                      && entry.task().startsWith(attempt.task() + "/try/"))
          .orElse(true);
    }
  }

  /** A compensate task in the handler of a try covers the body of that try. */
  private CompensationScope scopeOf(TaskExecution execution) {
    for (TaskExecution current = execution;
        current != null;
        current = context.state().live().get(current.parent())) {
      if (current.work() instanceof TaskState.Trying trying && trying.handling().isPresent()) {
        return new CompensationScope(Optional.of(current));
      }
    }
    return new CompensationScope(Optional.empty());
  }

  /** Completes a compensation after its last task. */
  void complete(TaskExecution execution) {
    context.record(new RunEvent.CompensationCompleted(execution.id(), execution.task()));
    context.schedule(execution.parent());
  }

  void fail(TaskExecution execution, WorkflowError error) {
    context.cancelBelow(execution.id(), "the compensation failed");
    context.record(new RunEvent.CompensationFaulted(execution.id(), execution.task(), error));
    context.schedule(execution.parent());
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
      context.record(
          new RunEvent.RunFaulted(
              WorkflowError.standard(
                      "runtime",
                      500,
                      "Compensation failed",
                      "%s cancelled the run, but %d of its compensations failed; the first: %s"
                          .formatted(
                              cause.by().orElse("unknown"),
                              saga.failures().size(),
                              first.error().detail().orElse(first.error().title())),
                      first.task())
                  .withCode(ErrorCode.COMPENSATION_FAILED)));
    }
  }
}
