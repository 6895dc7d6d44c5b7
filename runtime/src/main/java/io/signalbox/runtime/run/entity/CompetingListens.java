package io.signalbox.runtime.run.entity;

import io.signalbox.engine.run.state.DueTimes;
import io.signalbox.engine.run.state.RunState;
import io.signalbox.engine.run.state.TaskState;
import io.signalbox.protocol.definition.WorkflowDefinition;
import io.signalbox.protocol.definition.WorkflowTask;
import java.time.Duration;
import java.time.Instant;

/** Decides whether a run's listeners wait for branches that may compete for events. It is pure. */
final class CompetingListens {
  /** A listener needs this long to get a kept event before a timeout or a rival's timer fires. */
  private static final Duration DELIVERY_TIME = Duration.ofSeconds(5);

  private CompetingListens() {}

  /** Returns whether several branches of a fork in progress listen, and no timer is due soon. */
  static boolean shouldWait(WorkflowDefinition definition, RunState state, Instant now) {
    return DueTimes.nextDueTime(state).filter(now.plus(DELIVERY_TIME)::isAfter).isEmpty()
        && state.live().values().stream()
            .filter(it -> it.work() instanceof TaskState.Forking)
            .map(it -> it.task() + "/fork/branches/")
            .distinct()
            .anyMatch(branches -> countListeningBranches(definition, branches) > 1);
  }

  private static long countListeningBranches(WorkflowDefinition definition, String prefix) {
    return definition.steps().values().stream()
        .filter(it -> it.task() instanceof WorkflowTask.Listen && it.pointer().startsWith(prefix))
        .map(it -> it.pointer().substring(prefix.length()).split("/", 2)[0])
        .distinct()
        .count();
  }
}
