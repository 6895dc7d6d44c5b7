package io.signalbox.runtime.run.state;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.run.RunEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Applies child run events to the run state. All methods are pure and total. */
public final class ChildRunEventApplier {
  private ChildRunEventApplier() {}

  /** Records the child's run id and workflow version in the call. */
  static RunState pinned(RunState state, RunEvent.ChildPinned event) {
    TaskExecution execution = state.live().get(event.id());
    if (execution == null || !(execution.work() instanceof TaskState.Calling work)) {
      return state;
    }
    ObjectNode arguments = work.arguments().deepCopy();
    arguments.put("run", event.run());
    arguments.put("version", event.workflow().version());
    arguments.put("digest", event.digest());
    return state.put(execution.with(work.withArguments(arguments)));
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
    }
    return UnsettledCall.retain(state, subtree.reversed().stream().map(state::get).toList(), rest);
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
        ? awaitedChild(work)
            .map(child -> leaving(execution, new TaskState.Leaving(work.key(), child)))
        : Optional.empty();
  }

  /** Returns whether messages to or from a child run may have to be resent. */
  static boolean involvesChildRun(TaskState work) {
    return work instanceof TaskState.Leaving || awaitedChild(work).isPresent();
  }

  /** Returns the child run that the task waits for, once it is pinned. */
  public static Optional<String> awaitedChild(TaskState work) {
    return work instanceof TaskState.Calling w
            && w.kind() == CallKind.WORKFLOW
            && w.arguments().path("await").asBoolean(true)
            && w.arguments().has("run")
        ? Optional.of(w.arguments().path("run").asText())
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
}
