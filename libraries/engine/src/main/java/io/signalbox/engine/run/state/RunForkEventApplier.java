package io.signalbox.engine.run.state;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunView.ForkedFrom;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.pcollections.PMap;

/**
 * Applies the event that turns a copied run into an independent fork. All methods are pure and
 * total.
 */
final class RunForkEventApplier {
  /**
   * Forks the state. Earlier compensations stay with the source run, and a paused or faulted run
   * continues. Deadlines and timers have as much time left as they had at the copied batch.
   */
  static RunState fork(RunState state, RunEvent.RunForked event, Instant at) {
    Duration delay = event.since().map(since -> Duration.between(since, at)).orElse(Duration.ZERO);
    RunStartInfo startInfo = state.startInfo();
    RunState next =
        state
            .withPhase(new RunPhase.Running())
            .with(
                new RunStartInfo(
                    event.workflow(),
                    event.digest(),
                    event.input().orElse(startInfo.input()),
                    startInfo.labels(),
                    event.by(),
                    startInfo.at(),
                    startInfo.deadline().map(deadline -> deadline.plus(delay)),
                    Optional.empty(), // A fork has no parent.
                    startInfo.secretTag(),
                    Optional.of(new ForkedFrom(event.run(), event.atSeq())),
                    event.caller(),
                    Optional.empty(),
                    startInfo.spoken(),
                    startInfo.ancestorNamespaces(),
                    startInfo.replay(),
                    startInfo.servers(),
                    startInfo.received(),
                    Optional.empty(),
                    startInfo.edits(),
                    startInfo.safeguards().map(it -> it.inFork(event.value().isPresent())),
                    Optional.empty(),
                    Optional.of(RestoreState.ofFork(state, at))))
            .with(SagaState.EMPTY)
            .withExecutions(shift(state.live(), delay));
    RunState withInput = event.value().map(value -> withRootInput(next, value)).orElse(next);
    return event.context().map(withInput::with).orElse(withInput);
  }

  private static PMap<Long, TaskExecution> shift(PMap<Long, TaskExecution> live, Duration delay) {
    PMap<Long, TaskExecution> moved = live;
    for (TaskExecution execution : live.values()) {
      if (execution.work() instanceof TaskState.Leaving) {
        moved = moved.minus(execution.id()); // It belongs to the source run.
        continue;
      }
      Optional<Instant> deadline = execution.deadline().map(it -> it.plus(delay));
      TaskState work = shift(execution.work(), delay);
      moved = moved.plus(execution.id(), execution.relocated(execution.parent(), deadline, work));
    }
    return moved;
  }

  private static TaskState shift(TaskState work, Duration delay) {
    if (work instanceof TaskState.Waiting waiting) {
      return new TaskState.Waiting(waiting.until().plus(delay));
    }
    return work instanceof TaskState.Trying waiting
        ? new TaskState.Trying(
            waiting.retries(),
            waiting.backoff().map(at -> at.plus(delay)),
            waiting.handling(),
            waiting.since().plus(delay),
            waiting.cursor(),
            waiting.until().map(at -> at.plus(delay)))
        : work;
  }

  /** Replaces the input of the run's first task. */
  private static RunState withRootInput(RunState state, JsonNode value) {
    TaskExecution root = state.get(RunState.ROOT);
    return state.put(root.withInput(value, new TaskState.Sequence(StepCursor.start("/do", value))));
  }
}
