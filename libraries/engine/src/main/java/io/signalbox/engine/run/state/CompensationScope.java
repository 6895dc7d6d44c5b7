package io.signalbox.engine.run.state;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The tasks that a sequence of compensations undoes: all of them, or those in the body of a try.
 */
public record CompensationScope(RunState state, Optional<TaskExecution> attempt) {
  /** A compensate task in the handler of a try covers the body of that try. */
  public static CompensationScope of(RunState state, TaskExecution undoing) {
    return new CompensationScope(
        state,
        state
            .lineage(undoing)
            .filter(it -> it.work() instanceof TaskState.Trying work && work.handling().isPresent())
            .findFirst());
  }

  /** Returns the most recent of the completed tasks. */
  public Optional<CompensableTask> next() {
    return state.saga().kept().stream().filter(it -> covers(it.task(), it.within())).findFirst();
  }

  /** Returns the tasks that ended early, oldest first. */
  public List<InterruptedTask> interrupted() {
    return state.saga().interrupted().stream()
        .filter(
            it ->
                it.work().tasks().stream()
                    .anyMatch(
                        task -> task.compensable().isPresent() && covers(task.task(), it.within())))
        .toList();
  }

  /**
   * Returns the task that ended early, has succeeded and is the next to be undone. Until then its
   * export must not replace those of later tasks, whose compensations may read them.
   */
  public Optional<InterruptedTask> nextLate() {
    return interrupted().stream()
        .filter(it -> it.work().result().isPresent())
        .max(Comparator.comparingLong(InterruptedTask::id))
        .filter(
            late ->
                state.saga().after(late).stream().noneMatch(it -> covers(it.task(), it.within())));
  }

  private boolean covers(String task, List<Long> within) {
    return attempt.isEmpty()
        || (within.contains(attempt.get().id()) && task.startsWith(attempt.get().task() + "/try/"));
  }

  /** Returns whether all that is active in the run are compensations that wait for a person. */
  static boolean waitsForPeople(RunState state) {
    ExecutionIndex index = state.index();
    return !state.saga().interrupted().isEmpty()
        && index.agents() <= index.blockedToolCalls().size()
        && index.busy()
            == index.runnable().stream()
                .map(state::get)
                .filter(it -> it.work() instanceof TaskState.Undoing && of(state, it).isBlocked())
                .count();
  }

  private boolean isBlocked() {
    List<InterruptedTask> open = interrupted();
    return next().isEmpty()
        && !open.isEmpty()
        && open.stream().allMatch(it -> it.awaitsPerson(state));
  }
}
