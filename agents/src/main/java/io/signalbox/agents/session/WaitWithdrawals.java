package io.signalbox.agents.session;

import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.agent.SessionCommand.Heeded;
import io.signalbox.protocol.agent.SessionEvent.WaitEnded;
import io.signalbox.protocol.agent.SessionWait;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.tool.InternalTools;
import io.signalbox.protocol.tool.ToolDefinition;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Answers the requests of callers and of the model to withdraw a waiting call. Only the run
 * decides, so an answer exists once the session has journalled the end of the wait. This class is
 * pure.
 */
record WaitWithdrawals(SessionState state) {
  private static final Refusal TOO_LATE =
      new Refusal.Conflict(
              "It is too late to withdraw the call. It was decided or sent in the meantime, and may have taken effect.")
          .withCode(ErrorCode.WAIT_ENDED);

  /** Returns the answer to a request, or empty while the call waits. */
  Optional<Heeded> answer(String waitId) {
    Optional<SessionWait> open = findOpen(waitId);
    if (open.isPresent()) {
      return open.filter(SessionWait::sent).map(_ -> new Heeded(Optional.of(TOO_LATE)));
    }
    List<WaitEnded> ends =
        Stream.concat(
                state.answered().stream().flatMap(it -> it.waits().stream().flatMap(List::stream)),
                state.open().stream().flatMap(it -> it.waits().ended()))
            .filter(it -> SessionWait.subjectOf(it.waitId()).equals(SessionWait.subjectOf(waitId)))
            .toList();
    Refusal refusal =
        ends.isEmpty() ? new Refusal.NotFound("This session has no wait with this id.") : TOO_LATE;
    return Optional.of(
        new Heeded(
            Optional.of(refusal).filter(_ -> ends.stream().noneMatch(WaitEnded::withdrawn))));
  }

  /** Returns the request to the run, if the call still waits and was not sent. */
  Optional<SessionEffect> request(String waitId, String by) {
    return findOpen(waitId)
        .filter(it -> !it.sent())
        .map(
            it -> new SessionEffect.Withdraw(new RunId(state.id().tenant(), it.run()), waitId, by));
  }

  private Optional<SessionWait> findOpen(String waitId) {
    return state.waits().stream()
        .filter(it -> it.subject().equals(SessionWait.subjectOf(waitId)))
        .findFirst();
  }

  /**
   * Returns the turn's tools. The tool for withdrawing comes last and has no variable part, and it
   * stays for as long as another turn is open, so that the cached prompt changes seldom.
   */
  List<ToolDefinition> tools(AgentExchange turn) {
    boolean isOffered =
        hasTool(turn)
            && (state.started().stream().anyMatch(it -> !it.key().equals(turn.key()))
                || turn.calls().stream().anyMatch(it -> isCall(turn, it)));
    return Stream.concat(
            turn.received().tools().stream(),
            InternalTools.find(InternalTools.WITHDRAW).filter(_ -> isOffered).stream())
        .toList();
  }

  /** Returns the result of the model's request, or empty while the call waits. */
  Optional<Outcome> result(ModelAnswer.Call call) {
    Outcome withdrawn = new Outcome.Succeeded(Json.object().put("withdrawn", true), Usage.NONE);
    return answer(waitId(call))
        .map(it -> it.refused().map(WaitWithdrawals::toFailure).orElse(withdrawn));
  }

  private static Outcome toFailure(Refusal it) {
    ErrorCode code = it.code().flatMap(ErrorCode::parse).orElseThrow();
    return SessionStepPlanner.conflict(code, it.detail());
  }

  boolean isRequestedByModel(SessionWait held) {
    return state.started().stream()
        .flatMap(turn -> turn.pending().stream().filter(it -> isCall(turn, it)))
        .anyMatch(it -> SessionWait.subjectOf(waitId(it)).equals(held.subject()));
  }

  static boolean isCall(AgentExchange turn, ModelAnswer.Call call) {
    return call.tool().equals(InternalTools.WITHDRAW) && hasTool(turn);
  }

  static String waitId(ModelAnswer.Call call) {
    return call.arguments().path("waitId").asText();
  }

  /** A tenant's tool with the same name takes precedence. */
  private static boolean hasTool(AgentExchange turn) {
    return !turn.isRemote()
        && turn.received().tools().stream()
            .noneMatch(it -> it.name().equals(InternalTools.WITHDRAW));
  }
}
