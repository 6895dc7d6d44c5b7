package io.signalbox.engine.run.effect;

import io.signalbox.engine.run.interpreter.agent.AgentMessageTree;
import io.signalbox.engine.run.interpreter.agent.SenderTools;
import io.signalbox.engine.run.state.JobEventApplier;
import io.signalbox.engine.run.state.RunEffect;
import io.signalbox.engine.run.state.RunStartInfo;
import io.signalbox.engine.run.state.RunState;
import io.signalbox.engine.run.state.RunViews;
import io.signalbox.engine.run.state.RunWaits;
import io.signalbox.engine.run.state.TaskExecution;
import io.signalbox.engine.run.state.TaskState;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.agent.SessionCommand;
import io.signalbox.protocol.agent.SessionWait;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.run.ParentRun;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunStatus;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Derives the notices that tell sessions which of their calls are held. A notice lists all waits of
 * one message, so a later one makes up for any that was lost. All methods are pure.
 */
public final class WaitNotices {
  private WaitNotices() {}

  /** Returns a notice for each message whose waits the events have changed. */
  static Stream<RunEffect> changed(
      RunId run, List<RunEvent> events, RunState before, RunState after) {
    if (after.index().agents() == 0) {
      return Stream.empty();
    }
    return events.stream()
        .flatMap(it -> affectedCall(it).stream())
        .map(id -> after.live().getOrDefault(id, before.live().get(id)))
        .filter(Objects::nonNull)
        .flatMap(it -> senders(after, it))
        .distinct()
        .filter(
            id ->
                !waits(run, before, id).equals(waits(run, after, id))
                    || delegated(after, id).anyMatch(it -> RunWaits.hasJustEnded(before, it)))
        .flatMap(id -> of(run, before, after, id).stream());
  }

  /** Returns the notices for all messages that wait for this call, directly or indirectly. */
  public static Stream<RunEffect> above(RunId run, RunState state, TaskExecution call) {
    return senders(state, call).flatMap(id -> of(run, state, id).stream());
  }

  /** Returns the current notice for a message, if the execution is one that is not answered. */
  public static Optional<RunEffect> of(RunId run, RunState state, long id) {
    return of(run, state, state, id);
  }

  private static Optional<RunEffect> of(RunId run, RunState before, RunState state, long id) {
    TaskExecution message = state.live().get(id);
    return message != null
            && message.work() instanceof TaskState.Calling call
            && call.kind() == CallKind.AGENT
        ? Optional.of(
            new RunEffect.SendToSession(
                AgentMessageTree.session(run, id, call),
                new SessionCommand.Waiting(
                    call.key(),
                    run.id(),
                    waits(run, state, id),
                    RunWaits.withdrawn(run, state, message).toList(),
                    RunWaits.outcomes(run, before, delegated(state, id)),
                    state.nextSeq())))
        : Optional.empty();
  }

  private static Stream<TaskExecution> delegated(RunState state, long id) {
    return calls(state, id).flatMap(it -> RunWaits.below(state, it));
  }

  /** Leaves out the ended calls that have nothing below them, which are most in a long turn. */
  private static Stream<TaskExecution> calls(RunState state, long id) {
    return Optional.ofNullable(state.live().get(id)).stream()
        .flatMap(it -> it.children().stream())
        .map(state::get)
        .filter(it -> !(it.work() instanceof TaskState.Returned && it.children().isEmpty()))
        .filter(it -> it.asked().isPresent() && !RunWaits.isOneWay(it));
  }

  private static List<SessionWait> waits(RunId run, RunState state, long id) {
    return calls(state, id)
        .flatMap(
            call ->
                RunWaits.within(run, state, call)
                    .map(it -> it.under(run.id() + "-" + id, call.asked().orElseThrow().callId())))
        .toList();
  }

  private static Stream<Long> senders(RunState state, TaskExecution call) {
    return Optional.ofNullable(state.live().get(call.parent()))
        .filter(_ -> call.asked().isPresent())
        .stream()
        .flatMap(sender -> Stream.concat(Stream.of(sender.id()), senders(state, sender)));
  }

  private static Optional<Long> affectedCall(RunEvent event) {
    return Optional.ofNullable(
        switch (event) {
          case RunEvent.ApprovalRequested it -> it.id();
          case RunEvent.ApprovalDecided it -> it.id();
          case RunEvent.ApprovalExpired it -> it.id();
          case RunEvent.CallHeld it -> it.id();
          case RunEvent.CallDispatched it -> it.id();
          case RunEvent.CallUnknown it -> it.id();
          case RunEvent.CallProbed it -> it.id();
          case RunEvent.CallSettled it -> it.id();
          case RunEvent.TaskCancelled it -> it.id();
          default -> null; // Other events neither hold nor release a call.
        });
  }

  // Derives the notices with which a child run, at any depth, tells the outermost session above it
  // what it holds.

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
  static Optional<RunEffect> changedInChild(RunId run, RunState before, RunState after) {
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
        : currentOfChild(run, before, after);
  }

  /** Returns the run's current notice, if a session waits for the run. */
  public static Optional<RunEffect> currentOfChild(RunId run, RunState state) {
    return currentOfChild(run, state, state);
  }

  private static Optional<RunEffect> currentOfChild(RunId run, RunState before, RunState state) {
    var requested = state.live().values().stream().filter(it -> it.asked().isPresent());
    return notice(run, before, state, requested.flatMap(it -> RunWaits.withdrawn(run, state, it)));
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
