package io.signalbox.runtime.run.state;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.definition.WorkflowStep;
import io.signalbox.runtime.expression.ExpressionException;
import io.signalbox.runtime.run.interpreter.DecisionContext;
import io.signalbox.runtime.run.interpreter.ExpressionVariables;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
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

  /** Returns the deadlines with which a faulted run continues, counted from now. */
  public static Map<Long, Instant> restartedDeadlines(DecisionContext context) {
    Map<Long, Instant> deadlines = new HashMap<>();
    for (TaskExecution execution : context.state().live().values()) {
      timeoutOf(context, execution)
          .ifPresent(timeout -> deadlines.put(execution.id(), context.now.plus(timeout)));
    }
    return deadlines;
  }

  private static Optional<Duration> timeoutOf(DecisionContext context, TaskExecution execution) {
    Optional<JsonNode> declared =
        execution.id() == RunState.ROOT
            ? context.definition.timeout()
            : Optional.ofNullable(context.definition.steps().get(execution.task()))
                .flatMap(WorkflowStep::timeout);
    try {
      return declared.map(
          it ->
              context.duration(
                  it,
                  execution.input(),
                  ExpressionVariables.of(
                      context.run, context.definition, context.state(), execution)));
    } catch (ExpressionException | IllegalArgumentException e) {
      return execution
          .deadline()
          .map(
              at ->
                  Duration.between(
                      execution.startedAt(), at)); // Fall back to the previous duration.
    }
  }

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
