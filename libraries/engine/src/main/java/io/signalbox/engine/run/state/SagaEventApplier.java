package io.signalbox.engine.run.state;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunView.FailedCompensation;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/** Applies compensation events to the run state. All methods are pure and total. */
public final class SagaEventApplier {
  /** The JSON pointer of a compensation, relative to its task. */
  public static final String COMPENSATE_POINTER = "/metadata/signalbox/compensate";

  private SagaEventApplier() {}

  static RunState onFaulted(RunState state, RunEvent.TaskFaulted event) {
    return event
        .compensable()
        .map(it -> register(state, state.get(event.id()), it.output(), it.variables()))
        .orElse(state);
  }

  /** Registers a completed task for compensation. */
  static RunState register(
      RunState state, TaskExecution execution, JsonNode output, JsonNode variables) {
    List<Long> within = state.lineage(execution).skip(1).map(TaskExecution::id).toList();
    var task =
        new CompensableTask(
            execution.id(), execution.task(), execution.input(), output, variables, within);
    return state.with(state.saga().register(task));
  }

  /**
   * Starts compensating the run. Only running compensations remain, and they move under the root.
   */
  static RunState begin(RunState state, RunEvent.RunCompensating event) {
    TaskExecution root = state.get(RunState.ROOT);
    TaskExecution undoing =
        TaskExecution.create(
                RunState.ROOT,
                0,
                "",
                root.input(),
                root.startedAt(),
                Optional.empty(),
                Optional.empty(),
                new TaskState.Undoing(0, 0))
            .withRepair(root.repair())
            .withHistory(root.history());
    PMap<Long, TaskExecution> live = HashTreePMap.empty();
    for (TaskExecution execution : state.live().values()) {
      if (execution.work() instanceof TaskState.Undo) {
        undoing = undoing.withChild(execution.id());
        live =
            live.plus(
                execution.id(),
                execution.relocated(RunState.ROOT, execution.deadline(), execution.work()));
        for (long descendant : state.descendants(execution.id())) {
          live = live.plus(descendant, state.get(descendant));
        }
      } else if (execution.work() instanceof TaskState.Leaving) {
        live = live.plus(execution.id(), execution);
      }
    }
    return state
        .withPhase(new RunPhase.Running())
        .withExecutions(live.plus(RunState.ROOT, undoing))
        .with(
            state.saga().withCause(new SagaState.Cause(event.error(), event.by(), event.reason())));
  }

  static RunState start(RunState state, RunEvent.CompensationStarted event, Instant at) {
    CompensableTask entry =
        state.saga().kept().stream()
            .filter(kept -> kept.id() == event.of())
            .findFirst()
            .orElseThrow(
                () ->
                    new IllegalStateException(
                        "No compensation is registered for task execution " + event.of() + "."));
    TaskExecution undo =
        TaskExecution.create(
            event.id(),
            event.parent(),
            event.task(),
            entry.output(),
            at,
            Optional.empty(),
            Optional.empty(),
            new TaskState.Undo(entry, StepCursor.start(event.task(), entry.output())));
    return state.add(undo).with(state.saga().unregister(entry));
  }

  static RunState complete(RunState state, long id) {
    return addCounts(state, state.get(id).parent(), 1, 0)
        .without(id)
        .with(state.saga().withCompleted());
  }

  static RunState fail(RunState state, RunEvent.CompensationFaulted event) {
    TaskExecution execution = state.live().get(event.id());
    RunState next =
        execution == null ? state : addCounts(state, execution.parent(), 0, 1).without(event.id());
    return next.with(state.saga().withFailure(new FailedCompensation(event.task(), event.error())));
  }

  private static RunState addCounts(RunState state, long parent, int completed, int failed) {
    TaskExecution execution = state.live().get(parent);
    return execution != null && execution.work() instanceof TaskState.Undoing work
        ? state.put(
            execution.with(
                new TaskState.Undoing(work.completed() + completed, work.failed() + failed)))
        : state;
  }
}
