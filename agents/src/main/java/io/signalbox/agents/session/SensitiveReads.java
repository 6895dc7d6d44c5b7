package io.signalbox.agents.session;

import io.signalbox.protocol.agent.AgentReplyText;
import io.signalbox.protocol.agent.CrewAgent;
import io.signalbox.protocol.tool.InternalTools;
import java.util.function.Predicate;

/** Finds out whether a turn has read sensitive data. All methods are pure. */
final class SensitiveReads {

  /** Returns whether the agent, or another one that has answered it, has read sensitive data. */
  static boolean occurredIn(AgentExchange exchange) {
    boolean isCrew = CrewAgent.isCrew(exchange.received().agent().name());
    return calledSensitiveTool(exchange)
        || exchange.settled().stream()
            .filter(it -> AgentExchange.sendsMessage(it.call()) || isCrew)
            .flatMap(AgentExchange.Settled::result)
            .anyMatch(it -> it.has(AgentReplyText.SENSITIVE));
  }

  /** Returns whether the agent has called a sensitive tool in this or an earlier attempt. */
  private static boolean calledSensitiveTool(AgentExchange exchange) {
    Predicate<String> wasCalled =
        name ->
            exchange.calls().stream().anyMatch(it -> name.equals(it.tool()))
                || (name.equals(InternalTools.SEARCH) && exchange.recalled().isPresent())
                || exchange.earlierCalls().stream().anyMatch(it -> name.equals(it.tool()));
    return exchange.received().tools().stream()
        .anyMatch(tool -> tool.trust().sensitive() && wasCalled.test(tool.name()));
  }
}
