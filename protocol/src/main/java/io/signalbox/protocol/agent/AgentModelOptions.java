package io.signalbox.protocol.agent;

import java.math.BigDecimal;
import java.util.List;
import java.util.Optional;

/**
 * The options that an agent sends to its model. An absent option leaves the provider's default in
 * force.
 *
 * @param reasoningEffort one of {@link #EFFORTS}
 * @param reasoningTokens the budget for reasoning, for providers that take one
 * @param promptCaching whether the provider is asked to cache the prompt, which it is by default
 * @param separateReasoning whether a leading {@code <think>} block is taken out of the text, which
 *     it is by default
 */
public record AgentModelOptions(
    Optional<String> reasoningEffort,
    Optional<Integer> reasoningTokens,
    Optional<BigDecimal> temperature,
    Optional<BigDecimal> topP,
    Optional<Boolean> promptCaching,
    Optional<Boolean> separateReasoning) {
  public static final List<String> EFFORTS =
      List.of("none", "minimal", "low", "medium", "high", "xhigh", "max");

  public static final AgentModelOptions NONE =
      new AgentModelOptions(
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Optional.empty());
}
