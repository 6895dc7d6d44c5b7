package io.signalbox.engine.run.state;

import io.signalbox.engine.run.state.TaskState.Stage;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.run.ApprovalView;
import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;
import java.util.stream.Stream;

/** Computes the times at which a run or one of its tasks must act without any input. */
public final class DueTimes {

  private DueTimes() {}

  /** Returns the next time at which the run must act without input, if any. */
  public static Optional<Instant> nextDueTime(RunState state) {
    // The timers of an ended run's tasks do not fire, but those of its abandoned calls do.
    if (RunViews.status(state).ended()) {
      return AbandonedCalls.all(state)
          .flatMap(it -> dueTime(it.work()).stream())
          .min(Comparator.naturalOrder());
    }
    return state.phase() instanceof RunPhase.Running
        ? state.index().nextDueTime()
        : Optional.empty();
  }

  /** Returns the time at which the task must act without input, if any. */
  public static Optional<Instant> dueTime(TaskState work) {
    return switch (work) {
      case TaskState.Waiting waiting -> Optional.of(waiting.until());
      case TaskState.Trying trying -> trying.backoff().or(trying::until);
      case TaskState.Calling calling when calling.kind() == CallKind.JOB ->
          Optional.of(calling.leaseUntil());
      case TaskState.Calling calling when calling.kind().durable() ->
          MessageHop.of(calling).until();
      case TaskState.Calling calling ->
          calling.stage() == Stage.ASKING ? Optional.empty() : Optional.of(calling.leaseUntil());
      case TaskState.Approving approving when approving.approval().status().equals("open") ->
          dueTime(approving.approval());
      case TaskState.Held held -> held.until();
      case TaskState.Fresh _,
          TaskState.Sequence _,
          TaskState.Loop _,
          TaskState.Forking _,
          TaskState.Extending _ ->
          Optional.empty();
      case TaskState.Listening _,
          TaskState.Emitting _,
          TaskState.Approving _,
          TaskState.Returned _ ->
          Optional.empty();
      case TaskState.Abandoned it -> dueTime(it.call());
      case TaskState.Consuming _, TaskState.CancellingChild _ -> Optional.empty();
      case TaskState.Mapping _, TaskState.Item _, TaskState.Undoing _, TaskState.Undo _ ->
          Optional.empty();
    };
  }

  private static Optional<Instant> dueTime(ApprovalView approval) {
    var steps = approval.escalate().stream().skip(approval.escalated());
    return Stream.concat(steps.map(ApprovalView.Escalation::at), approval.expires().stream())
        .min(Comparator.naturalOrder());
  }
}
