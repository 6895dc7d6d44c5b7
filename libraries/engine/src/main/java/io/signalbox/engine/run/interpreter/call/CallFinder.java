package io.signalbox.engine.run.interpreter.call;

import io.signalbox.engine.run.state.RunState;
import io.signalbox.engine.run.state.TaskExecution;
import io.signalbox.engine.run.state.TaskState;
import java.util.Optional;

/** Finds the task execution that an answer belongs to. All methods are pure. */
public final class CallFinder {
  private CallFinder() {}

  /**
   * Finds the task execution of a key. Keys have the form {@code RUN-NUMBER}, except that another
   * execution may have adopted the call.
   */
  public static Optional<TaskExecution> find(RunState state, String key) {
    int dash = key.lastIndexOf('-');
    try {
      TaskExecution execution = state.live().get(Long.parseLong(key, dash + 1, key.length(), 10));
      Optional<TaskExecution> numbered = Optional.ofNullable(execution);
      return numbered
          .filter(it -> key(it).equals(Optional.of(key)))
          .or(() -> findAdopted(state, key))
          .or(() -> numbered.filter(it -> key(it).isEmpty()));
    } catch (NumberFormatException e) {
      return Optional.empty();
    }
  }

  private static Optional<TaskExecution> findAdopted(RunState state, String key) {
    return state.live().values().stream()
        .filter(execution -> key(execution).equals(Optional.of(key)))
        .findFirst();
  }

  private static Optional<String> key(TaskExecution execution) {
    if (execution.work() instanceof TaskState.Calling call) {
      return Optional.of(call.key());
    }
    if (execution.work() instanceof TaskState.Held held) {
      return Optional.of(held.key());
    }
    return execution.work() instanceof TaskState.CancellingChild leaving
        ? Optional.of(leaving.key())
        : Optional.empty();
  }
}
