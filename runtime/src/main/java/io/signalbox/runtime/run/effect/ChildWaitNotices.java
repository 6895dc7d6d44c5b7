package io.signalbox.runtime.run.effect;

import io.signalbox.protocol.RunId;
import io.signalbox.protocol.agent.SessionCommand;
import io.signalbox.protocol.agent.SessionWait;
import io.signalbox.protocol.run.ParentRun;
import io.signalbox.protocol.run.RunStatus;
import io.signalbox.runtime.run.interpreter.agent.SenderTools;
import io.signalbox.runtime.run.state.JobEventApplier;
import io.signalbox.runtime.run.state.RunEffect;
import io.signalbox.runtime.run.state.RunStartInfo;
import io.signalbox.runtime.run.state.RunState;
import io.signalbox.runtime.run.state.RunViews;
import io.signalbox.runtime.run.state.RunWaits;
import io.signalbox.runtime.run.state.TaskExecution;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Derives the notices with which a child run, at any depth, tells the outermost session above it
 * what it holds. All methods are pure.
 */
public final class ChildWaitNotices {
  private ChildWaitNotices() {}

  /** Returns the call of the outermost session that waits for the child of this execution. */
  static Optional<ParentRun.SessionCall> findCaller(
      RunId run, RunState state, TaskExecution execution) {
    return caller(state).or(() -> findOwnCaller(run, state, execution));
  }

  private static Optional<ParentRun.SessionCall> findOwnCaller(
      RunId run, RunState state, TaskExecution call) {
    return call.asked()
        .filter(_ -> !RunWaits.isOneWay(call) && JobEventApplier.delivery(call).isEmpty())
        .map(
            asked ->
                findOwnCaller(run, state, state.get(call.parent()))
                    .orElse(
                        new ParentRun.SessionCall(
                            asked.session(),
                            run.id() + "-" + call.parent(),
                            asked.callId(),
                            SenderTools.canAskSender(state.startInfo()))));
  }

  private static Optional<ParentRun.SessionCall> caller(RunState state) {
    return state.begun().flatMap(RunStartInfo::sessionCall);
  }

  /** Returns a notice if the run's waits have changed. Cancelling the run withdraws them. */
  static Optional<RunEffect> changed(RunId run, RunState before, RunState after) {
    if (caller(after).isEmpty()) {
      return Optional.empty();
    }
    List<SessionWait> earlier = waits(run, before);
    if (earlier.equals(waits(run, after))
        && after.live().values().stream().noneMatch(it -> RunWaits.hasJustEnded(before, it))) {
      return Optional.empty();
    }
    return RunViews.status(after) == RunStatus.CANCELLED
        ? notice(
            run, before, after, earlier.stream().filter(it -> !it.sent()).map(SessionWait::subject))
        : current(run, before, after);
  }

  /** Returns the run's current notice, if a session waits for the run. */
  public static Optional<RunEffect> current(RunId run, RunState state) {
    return current(run, state, state);
  }

  private static Optional<RunEffect> current(RunId run, RunState before, RunState state) {
    return notice(
        run,
        before,
        state,
        state.live().values().stream()
            .filter(it -> it.asked().isPresent())
            .flatMap(it -> RunWaits.withdrawn(run, state, it)));
  }

  private static Optional<RunEffect> notice(
      RunId run, RunState before, RunState state, Stream<String> withdrawn) {
    return caller(state)
        .map(
            to ->
                new RunEffect.SendToSession(
                    to.session(),
                    new SessionCommand.Waiting(
                        to.key(),
                        run.id(),
                        waits(run, state),
                        withdrawn.distinct().toList(),
                        RunWaits.outcomes(run, before, state.live().values().stream()),
                        state.nextSeq())));
  }

  private static List<SessionWait> waits(RunId run, RunState state) {
    return caller(state).filter(_ -> !RunViews.status(state).ended()).stream()
        .flatMap(
            to ->
                state.live().values().stream()
                    .sorted(Comparator.comparingLong(TaskExecution::id))
                    .flatMap(it -> RunWaits.of(run, it).or(() -> RunWaits.ofTask(run, it)).stream())
                    .map(it -> it.under(to.key(), to.callId())))
        .toList();
  }
}
