package io.signalbox.agents.session;

import io.signalbox.protocol.agent.AgentDefinition;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * What an overflow has shown about a model's context. It expires, because the context behind one
 * model name can grow. If it has not grown, the session only learns the limit again.
 *
 * @param at the time of the overflow; absent if an earlier version stored the limit
 * @param window the size of the agent's window at that time
 */
record LearnedLimit(String model, int tokens, Optional<Instant> at, Optional<Integer> window) {
  static final Duration LIFETIME = Duration.ofHours(1);

  /** Returns whether the limit still applies to a message that arrives now. */
  boolean holds(AgentDefinition agent, Instant now) {
    return at.filter(it -> now.isBefore(it.plus(LIFETIME))).isPresent()
        && window.equals(Optional.of(ContextWindow.tokens(agent)));
  }
}
