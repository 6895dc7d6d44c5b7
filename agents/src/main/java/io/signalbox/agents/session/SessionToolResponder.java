package io.signalbox.agents.session;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.agents.session.AgentOutputValidator.Verdict;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Usage;
import io.signalbox.protocol.tool.InternalTools;
import io.signalbox.protocol.tool.ToolRisk;
import java.util.Optional;
import java.util.Set;

/** Answers the tool calls of a model that do not need the run. This class is pure. */
record SessionToolResponder(SessionState state, AgentExchange exchange) {
  /** Returns the outcome of the call, or empty if the run must execute it. */
  Optional<Outcome> answer(ModelAnswer.Call call) {
    if (!call.arguments().isObject()) {
      return refuse("The arguments are not a JSON object.");
    }
    if (ToolCallIds.index(call.id()) > SessionDecider.MAX_PARALLEL_CALLS) {
      return refuse(
          "A response may contain at most "
              + SessionDecider.MAX_PARALLEL_CALLS
              + " calls at once.");
    }
    if (endsTurn(call)
        && exchange.repliesSinceResume().getLast().answer() instanceof ModelAnswer.ToolCalls all
        && all.calls().stream().takeWhile(it -> !it.equals(call)).anyMatch(this::endsTurn)) {
      return refuse("A turn ends with one handoff or finish, and this turn already has one.");
    }
    if (call.tool().equals(InternalTools.PIN)
        && state.history().pinned().size() >= CompactedHistory.MAX_PINNED) {
      return refuse(CompactedHistory.MAX_PINNED + " facts are pinned already, which is the limit.");
    }
    if (call.tool().startsWith(InternalTools.CREW)
        && exchange.offeredTool(call.tool()).filter(InternalTools::isInternal).isPresent()
        && new TurnScheduler(state).interruptedBy(exchange).isPresent()) {
      // The run cancels the crew when the turn ends.
      return Optional.of(
          new Outcome.Unknown("The crew was stopped, and its actions so far were not undone."));
    }
    if (WaitWithdrawals.isCall(exchange, call)) {
      return new WaitWithdrawals(state).result(call);
    }
    Optional<Outcome> repeated = findRepeated(call);
    if (repeated.isPresent()) {
      return repeated;
    }
    return exchange
        .offeredTool(call.tool())
        .filter(it -> Set.of(InternalTools.FINISH, InternalTools.PIN).contains(it.name()))
        .flatMap(
            tool ->
                AgentOutputValidator.validate(
                            Optional.of(tool.parameters()), call.arguments().toString())
                        instanceof Verdict.Invalid invalid
                    ? refuse(String.join("; ", invalid.schemaErrors()))
                    : Optional.of(new Outcome.Succeeded(Json.object(), Usage.NONE)));
  }

  /** A write that an overtaken turn still has to report is not made a second time. */
  private Optional<Outcome> findRepeated(ModelAnswer.Call call) {
    boolean onlyReads =
        !AgentExchange.sendsMessage(call)
            && exchange.received().tools().stream()
                .anyMatch(it -> it.name().equals(call.tool()) && it.risk() == ToolRisk.READ);
    return state.started().stream()
        .filter(turn -> !onlyReads && !turn.key().equals(exchange.key()))
        .flatMap(
            turn ->
                turn.lastCalls().stream()
                    .filter(it -> isSame(it, call) && mayTakeEffect(turn, it))
                    .map(it -> WaitingTurnText.repeated(turn, it)))
        .findFirst();
  }

  private static boolean mayTakeEffect(AgentExchange turn, ModelAnswer.Call call) {
    return turn.pending().contains(call)
        || (turn.waits().hasWaited(call)
            && turn.settled().stream()
                .anyMatch(
                    it -> it.call().equals(call) && !(it.outcome() instanceof Outcome.Failed)));
  }

  private static boolean isSame(ModelAnswer.Call one, ModelAnswer.Call other) {
    return one.tool().equals(other.tool())
        && one.arguments().equals(SessionToolResponder::compare, other.arguments());
  }

  /** A model may write the same amount as 20 and as 20.0. */
  private static int compare(JsonNode one, JsonNode other) {
    boolean isSameAmount =
        one.isNumber()
            && other.isNumber()
            && Double.isFinite(one.doubleValue() - other.doubleValue())
            && one.decimalValue().compareTo(other.decimalValue()) == 0;
    return isSameAmount || one.equals(other) ? 0 : 1;
  }

  private static Optional<Outcome> refuse(String failure) {
    return Optional.of(SessionStepPlanner.failed("validation", 422, failure));
  }

  private boolean endsTurn(ModelAnswer.Call call) {
    return exchange.endsTurn(call.tool());
  }
}
