package io.signalbox.agents.session;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.agent.SessionEvent;
import io.signalbox.protocol.agent.SessionEvent.WaitEnded;
import io.signalbox.protocol.agent.SessionEvent.WaitSettled;
import io.signalbox.protocol.agent.SessionEvent.WaitStarted;
import io.signalbox.protocol.agent.SessionWait;
import io.signalbox.protocol.agent.SteeredValue;
import io.signalbox.protocol.run.Outcome;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The waits of one turn's tool calls, read from the turn's events. This class is pure. */
record TurnWaits(AgentExchange exchange) {
  /** Returns the waits that have not ended, oldest first. */
  List<SessionWait> open() {
    Map<String, SessionWait> open = new LinkedHashMap<>();
    for (SessionEvent step : exchange.steps()) {
      if (step instanceof WaitStarted it) {
        open.put(it.held().waitId(), it.held());
      } else if (step instanceof WaitEnded it) {
        open.remove(it.waitId());
      }
    }
    return List.copyOf(open.values());
  }

  List<SessionWait> of(ModelAnswer.Call call) {
    return open().stream().filter(it -> it.callId().equals(call.id())).toList();
  }

  Stream<WaitEnded> ended() {
    return exchange.steps(WaitEnded.class);
  }

  /** Returns the open and the ended waits. */
  Stream<SessionWait> all() {
    return exchange.steps(WaitStarted.class).map(WaitStarted::held);
  }

  boolean wasWithdrawn(SessionWait held) {
    return ended().anyMatch(it -> it.withdrawn() && it.waitId().startsWith(held.subject()));
  }

  /** Returns the outcome of a waiting call that, by the record of actions, was never sent. */
  Optional<Outcome> findWithdrawal(ModelAnswer.Call call) {
    List<String> subjects =
        all()
            .filter(it -> it.callId().equals(call.id()) && it.tool().equals(call.tool()))
            .map(SessionWait::subject)
            .toList();
    return exchange
        .steps(WaitSettled.class)
        .filter(it -> subjects.contains(it.waitId()))
        .map(WaitSettled::outcome)
        .filter(WaitDecider::wasWithdrawn)
        .findFirst();
  }

  /**
   * Returns the answers about steered values that the end of a call reveals. A call that has waited
   * for a confirmation succeeds only after it was confirmed.
   */
  Stream<String> answersIn(SessionEvent event) {
    if (event instanceof SessionEvent.ToolSettled end) {
      // A message to another agent can succeed although that agent's call was declined.
      return answers(
          end.outcome(),
          it ->
              it.callId().equals(end.callId())
                  && exchange.calls().stream()
                      .anyMatch(
                          call -> call.id().equals(it.callId()) && call.tool().equals(it.tool())));
    }
    return event instanceof WaitSettled end
        ? answers(end.outcome(), it -> it.waitId().equals(end.waitId()))
        : Stream.empty();
  }

  private Stream<String> answers(Outcome outcome, Predicate<SessionWait> isOfCall) {
    boolean isDeclined =
        outcome instanceof Outcome.Failed it && it.errorCode() == ErrorCode.CALL_DECLINED;
    return all()
        .filter(it -> (isDeclined || outcome instanceof Outcome.Succeeded) && isOfCall.test(it))
        .flatMap(it -> it.steered().stream().flatMap(JsonNode::valueStream))
        .map(it -> SteeredValue.answer(it.path("id").asText(), !isDeclined));
  }

  /** Returns the version of the newest notice of this run that changed anything. */
  long version(String run) {
    List<WaitStarted> started =
        exchange.steps(WaitStarted.class).filter(it -> it.held().run().equals(run)).toList();
    List<String> ids = started.stream().map(it -> it.held().waitId()).toList();
    return Stream.concat(
            started.stream().map(WaitStarted::version),
            ended().filter(it -> ids.contains(it.waitId())).map(WaitEnded::version))
        .reduce(0L, Math::max);
  }

  /** Returns whether later turns' models withdrew every call of the model's last answer. */
  boolean wereWithdrawnByAgent() {
    List<String> calls = exchange.lastCalls().stream().map(ModelAnswer.Call::id).toList();
    Map<String, Boolean> bySubject = new HashMap<>();
    for (WaitEnded end : ended().filter(it -> calls.contains(it.callId())).toList()) {
      bySubject.put(SessionWait.subjectOf(end.waitId()), end.byAgent());
    }
    return !bySubject.isEmpty()
        && !bySubject.containsValue(false)
        && exchange.pending().isEmpty()
        && exchange.settled().stream()
            .filter(it -> calls.contains(it.call().id()))
            .allMatch(it -> WaitDecider.wasWithdrawn(it.outcome()));
  }
}
