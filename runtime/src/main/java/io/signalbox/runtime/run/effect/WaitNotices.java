package io.signalbox.runtime.run.effect;

import io.signalbox.protocol.RunId;
import io.signalbox.protocol.agent.SessionCommand;
import io.signalbox.protocol.agent.SessionWait;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.runtime.run.interpreter.agent.AgentMessageTree;
import io.signalbox.runtime.run.state.RunEffect;
import io.signalbox.runtime.run.state.RunState;
import io.signalbox.runtime.run.state.RunWaits;
import io.signalbox.runtime.run.state.TaskExecution;
import io.signalbox.runtime.run.state.TaskState;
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

  private static Stream<TaskExecution> calls(RunState state, long id) {
    return Optional.ofNullable(state.live().get(id)).stream()
        .flatMap(it -> it.children().stream())
        .map(state::get)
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
}
