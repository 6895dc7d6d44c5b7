package io.signalbox.agents.session;

import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.agent.AgentDefinition;
import io.signalbox.protocol.agent.SessionEvent;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Usage;
import java.math.BigDecimal;
import java.util.Optional;

/** Checks a turn in progress against its agent's limits. This class is pure. */
record TurnLimits(AgentExchange exchange) {
  /** Returns a failure if one of the agent's limits forbids another model call. */
  Optional<Outcome> exceededLimit() {
    long calls = exchange.countedReplies().count();
    return calls >= exchange.received().agent().limits().modelCalls()
        ? Optional.of(limitFailure(calls + " model calls (limits.modelCalls)"))
        : exceededSpending();
  }

  Optional<Outcome> exceededSpending() {
    AgentDefinition.Limits limits = exchange.received().agent().limits();
    Usage used =
        exchange.repliesSinceResume().stream()
            .map(SessionEvent::consumedUsage)
            .reduce(Usage.NONE, Usage::plus);
    return limits
        .tokens()
        .filter(it -> used.inputTokens() + used.outputTokens() >= it)
        .map(it -> it + " tokens (limits.tokens)")
        .or(
            () ->
                limits
                    .money()
                    .filter(it -> BigDecimal.valueOf(used.costMicros(), 6).compareTo(it) >= 0)
                    .map(it -> it + " dollars (limits.money)"))
        .map(TurnLimits::limitFailure);
  }

  private static Outcome limitFailure(String limit) {
    return SessionStepPlanner.failed(
            "runtime",
            500,
            "The agent gave no final reply within " + limit + ", which is its limit for a message.")
        .withCode(ErrorCode.LIMIT_EXCEEDED);
  }

  boolean hasRepairLeft() {
    return exchange.textReplyCount() <= exchange.received().agent().limits().repairs().orElse(1);
  }

  /** Names the limit that prevents another repair. */
  String limitOnRepairs() {
    if (!hasRepairLeft()) {
      return "limits.repairs";
    }
    return exceededSpending().isPresent() ? "limits.tokens or limits.money" : "limits.modelCalls";
  }
}
