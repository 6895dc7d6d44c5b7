package io.signalbox.runtime.run.entity;

import io.signalbox.engine.run.state.RunState;
import io.signalbox.engine.run.state.TaskState;
import io.signalbox.protocol.definition.WorkflowDefinition;
import io.signalbox.protocol.definition.WorkflowTask;

/** Finds out whether a run's tasks can compete for its events. It is pure. */
final class CompetingListens {
  private CompetingListens() {}

  /** Returns whether a fork is in progress that contains more than one listen task. */
  static boolean arePossible(WorkflowDefinition definition, RunState state) {
    return state.live().values().stream()
        .filter(it -> it.work() instanceof TaskState.Forking)
        .map(it -> it.task() + "/")
        .distinct()
        .anyMatch(fork -> countListens(definition, fork) > 1);
  }

  private static long countListens(WorkflowDefinition definition, String prefix) {
    return definition.steps().values().stream()
        .filter(it -> it.task() instanceof WorkflowTask.Listen && it.pointer().startsWith(prefix))
        .count();
  }
}
