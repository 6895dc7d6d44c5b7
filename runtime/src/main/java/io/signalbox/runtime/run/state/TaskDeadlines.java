package io.signalbox.runtime.run.state;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.pcollections.PMap;

/**
 * Adjusts the deadlines of a run that continues after a pause or a fault. Timers and approvals wait
 * for a wall-clock time, so they are not moved.
 */
public final class TaskDeadlines {
  private TaskDeadlines() {}

  /** Shifts the deadlines so that each has as much time left as when the run paused. */
  static RunState shift(RunState state, Optional<Instant> since, Instant at) {
    if (since.isEmpty()) {
      return state;
    }
    Duration paused = Duration.between(since.get(), at);
    return mapExecutions(
        state,
        execution ->
            execution.relocated(
                execution.parent(),
                execution.deadline().map(it -> it.plus(paused)),
                execution.work() instanceof TaskState.Trying work
                    ? work.withTimes(
                        work.since().plus(paused), work.until().map(it -> it.plus(paused)))
                    : execution.work()));
  }

  /** Replaces the deadlines. The total retry time of each try restarts as well. */
  static RunState replace(RunState state, Map<Long, Instant> deadlines, Instant at) {
    return mapExecutions(
        state,
        execution ->
            execution.relocated(
                execution.parent(),
                Optional.ofNullable(deadlines.get(execution.id())),
                execution.work() instanceof TaskState.Trying work
                    ? work.withTimes(at, Optional.empty())
                    : execution.work()));
  }

  private static RunState mapExecutions(RunState state, UnaryOperator<TaskExecution> change) {
    PMap<Long, TaskExecution> live = state.live();
    for (TaskExecution execution : state.live().values()) {
      live = live.plus(execution.id(), change.apply(execution));
    }
    return state.withExecutions(live);
  }
}
