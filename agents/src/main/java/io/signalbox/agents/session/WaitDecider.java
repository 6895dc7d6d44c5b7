package io.signalbox.agents.session;

import io.signalbox.agents.session.SessionDecider.Decision;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.agent.SessionCommand;
import io.signalbox.protocol.agent.SessionEvent;
import io.signalbox.protocol.agent.SessionWait;
import io.signalbox.protocol.run.Outcome;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Decides when the waits of a session begin and end, and stops turns. This class is pure. */
record WaitDecider(SessionState state) {
  /** Journals the difference between a run's notice and the waits that the session knows. */
  Decision onNotice(SessionCommand.Waiting notice, Instant at) {
    return state
        .open(notice.key())
        .filter(it -> notice.version() >= it.waits().version(notice.run()))
        .map(it -> decide(it, notice, at))
        .orElse(Decision.NOTHING);
  }

  private Decision decide(AgentExchange turn, SessionCommand.Waiting notice, Instant at) {
    SessionEvent[] changes =
        Stream.concat(changes(turn, notice), outcomes(turn, notice)).toArray(SessionEvent[]::new);
    return changes.length == 0 ? Decision.NOTHING : SessionDecider.advance(state, at, changes);
  }

  private Stream<SessionEvent> changes(AgentExchange turn, SessionCommand.Waiting notice) {
    List<String> pending = turn.pending().stream().map(ModelAnswer.Call::id).toList();
    List<SessionWait> known =
        turn.waits().open().stream().filter(it -> it.run().equals(notice.run())).toList();
    return Stream.concat(
        without(known, notice.waits())
            .map(it -> end(it, notice.version(), notice.withdrawn().contains(it.subject()))),
        without(notice.waits(), known)
            .filter(it -> pending.contains(it.callId()))
            .map(it -> new SessionEvent.WaitStarted(it, notice.version())));
  }

  /** The sender has seen the calls that it answered, so it must learn how they ended. */
  private static Stream<SessionEvent> outcomes(AgentExchange turn, SessionCommand.Waiting notice) {
    List<String> known =
        turn.steps(SessionEvent.WaitSettled.class).map(SessionEvent.WaitSettled::waitId).toList();

    List<SessionEvent> events = new ArrayList<>();
    for (var held : turn.waits().all().toList()) {
      var outcome = notice.outcomes().get(held.subject());
      if (outcome != null && held.kind().isForSender() && !known.contains(held.waitId())) {
        events.add(
            new SessionEvent.WaitSettled(held.key(), held.waitId(), outcome, Optional.empty()));
      }
    }
    return events.stream();
  }

  private static Stream<SessionWait> without(List<SessionWait> waits, List<SessionWait> others) {
    return waits.stream()
        .filter(it -> others.stream().noneMatch(other -> other.waitId().equals(it.waitId())));
  }

  /** Returns the ends of the waits that the event outdates, whose notice may have been lost. */
  List<SessionEvent> endsBefore(SessionEvent event) {
    if (event instanceof SessionEvent.ToolSettled settled) {
      boolean withdrawn = wasWithdrawn(settled.outcome());
      return endAll(event.key(), withdrawn)
          .filter(it -> it.callId().equals(settled.callId()))
          .<SessionEvent>map(it -> it)
          .toList();
    }
    return event instanceof SessionEvent.Replied || event instanceof SessionEvent.Abandoned
        ? List.copyOf(endAll(event.key(), false).toList())
        : List.of();
  }

  private Stream<SessionEvent.WaitEnded> endAll(String key, boolean withdrawn) {
    return state.open(key).map(AgentExchange::waits).stream()
        .flatMap(
            waits -> waits.open().stream().map(it -> end(it, waits.version(it.run()), withdrawn)));
  }

  private SessionEvent.WaitEnded end(SessionWait held, long version, boolean withdrawn) {
    boolean byAgent = withdrawn && new WaitWithdrawals(state).isRequestedByModel(held);
    return new SessionEvent.WaitEnded(
        held.key(), held.callId(), held.waitId(), version, withdrawn, byAgent);
  }

  static boolean wasWithdrawn(Outcome outcome) {
    return outcome instanceof Outcome.Failed it && it.errorCode() == ErrorCode.CALL_WITHDRAWN;
  }

  Optional<Refusal> findInterruptRefusal() {
    return Optional.of(
            new Refusal.NotFound("There is no such session.").withCode(ErrorCode.SESSION_NOT_FOUND))
        .filter(_ -> state.digest().isEmpty())
        .map(Refusal.class::cast);
  }

  /** Stops the turn that is working. */
  Decision interrupt(String by, Instant at) {
    return state
        .active()
        .filter(it -> it.steps(SessionEvent.Interrupted.class).findAny().isEmpty())
        .map(it -> new SessionEvent.Interrupted(it.key(), by, false))
        .map(event -> SessionDecider.advance(state, at, event))
        .orElse(Decision.NOTHING);
  }
}
