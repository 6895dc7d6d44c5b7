package io.signalbox.engine.run.state;

import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunView;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.run.WorkflowError;
import io.signalbox.protocol.tool.InternalTools;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Applies child run events to the run state. All methods are pure and total. */
public final class ChildRunEventApplier {
  /** The {@code settledBy} value of a call that a child run settled by ending. */
  public static final String SETTLED_BY_CHILD = "child";

  private ChildRunEventApplier() {}

  /** Records the child's run id and workflow version in the call. */
  static RunState pinned(RunState state, RunEvent.ChildPinned event) {
    TaskExecution execution = state.live().get(event.id());
    // The arguments of an erased run are a placeholder instead of an object.
    if (execution == null
        || !(execution.work() instanceof TaskState.Calling work)
        || !work.arguments().isObject()) {
      return state;
    }
    TaskState.Calling call = work.withArguments(ChildRunCall.pinned(work.arguments(), event));
    RunState next = state.put(execution.with(call));
    // A crew that an agent or a job calls is kept with the other calls of that agent or job.
    return (event.hasAgents() || AttemptHistory.mayRestart(state, execution))
            && execution.asked().isEmpty()
            && awaitedChild(call).isPresent()
        ? ReplacedChildRuns.onPinned(next, execution, event)
        : next;
  }

  /**
   * Removes a task execution and its descendants. Awaited child runs stay until they are cancelled.
   */
  static RunState abandon(RunState state, long id) {
    TaskExecution abandoned = state.live().get(id);
    if (abandoned == null || abandoned.work() instanceof TaskState.Leaving) {
      return state;
    }
    List<Long> subtree = new ArrayList<>(state.descendants(id));
    subtree.add(id);
    RunState rest = state.without(id);
    for (long member : subtree) {
      Optional<TaskExecution> leaving = leaving(state.get(member));
      rest = leaving.isPresent() ? rest.put(leaving.get()) : rest;
      rest = AttemptHistory.retain(state, state.get(member), rest);
    }
    return rest;
  }

  /** Keeps a faulted child, so that a retry can continue it. An agent continues only a crew. */
  static RunState retainFailed(
      RunState state, TaskExecution execution, TaskState.Calling call, Outcome outcome) {
    return outcome instanceof Outcome.Failed it
            && it.error().isPresent()
            && awaitedChild(call).isPresent()
            && (it.continuable() || execution.asked().isEmpty())
        ? AttemptHistory.of(state)
            .plus(CallRecord.of(state, execution, true, outcome, Optional.of(call)))
            .storeIn(state)
        : state;
  }

  /** Returns the executions that outlive the end of the run. */
  static List<TaskExecution> leaving(Map<Long, TaskExecution> live) {
    return live.values().stream().flatMap(execution -> leaving(execution).stream()).toList();
  }

  private static Optional<TaskExecution> leaving(TaskExecution execution) {
    if (execution.work() instanceof TaskState.Leaving) {
      return Optional.of(execution);
    }
    return execution.work() instanceof TaskState.Calling work
        ? awaitedChild(work).map(child -> leaving(execution, cancelling(work, child)))
        : Optional.empty();
  }

  /** Returns the state of a task that has abandoned this child. */
  public static TaskState.CancellingChild cancelling(TaskState.Calling work, String child) {
    ChildRunCall call = ChildRunCall.read(work.arguments());
    return new TaskState.CancellingChild(
        work.key(),
        child,
        new TaskState.CancellingChild.Pinned(call.workflow(), call.digest()),
        Optional.of(work.attempt()).filter(_ -> ChildRunCall.continuesChild(work)));
  }

  /** Returns whether messages to or from a child run may have to be resent. */
  static boolean involvesChildRun(TaskState work) {
    return work instanceof TaskState.CancellingChild || awaitedChild(work).isPresent();
  }

  /** Returns the child run that the task waits for, once it is pinned. */
  public static Optional<String> awaitedChild(TaskState work) {
    return work instanceof TaskState.Calling calling && calling.kind() == CallKind.WORKFLOW
        ? ChildRunCall.read(calling.arguments()).awaitedRun()
        : Optional.empty();
  }

  private static TaskExecution leaving(TaskExecution execution, TaskState.Leaving work) {
    return TaskExecution.create(
        execution.id(),
        0,
        execution.task(),
        execution.input(),
        execution.startedAt(),
        Optional.empty(),
        Optional.empty(),
        work);
  }

  /** Returns the outcome of a run for the task that awaits it; empty until the run has ended. */
  public static Optional<Outcome> outcome(RunView run) {
    return ending(run).map(it -> it.withEdits(run.edits()));
  }

  private static Optional<Outcome> ending(RunView run) {
    return switch (run.status()) {
      case COMPLETED ->
          Optional.of(new Outcome.Succeeded(run.output().orElse(Json.object()), Usage.NONE));
      case FAULTED -> {
        String detail =
            run.error().flatMap(WorkflowError::detail).orElse("run " + run.id() + " faulted");
        int status = run.error().map(WorkflowError::status).orElse(500);
        var failure = new Outcome.Failed("runtime", status, detail, Optional.empty(), run.error());
        // A crew whose result was not accepted has nothing left to continue.
        boolean unfinishedCrew =
            run.workflow().namespace().equals(InternalTools.CREWS)
                && run.error().filter(it -> !it.instance().endsWith("/giveUp")).isPresent();
        yield Optional.of(unfinishedCrew ? failure.asContinuable() : failure);
      }
      case CANCELLED ->
          Optional.of(
              new Outcome.Failed(
                      "runtime", 500, "run " + run.id() + " was cancelled", Optional.empty())
                  .withCode(ErrorCode.RUN_CANCELLED));
      case PENDING, RUNNING, WAITING, SUSPENDED -> Optional.empty();
    };
  }
}
