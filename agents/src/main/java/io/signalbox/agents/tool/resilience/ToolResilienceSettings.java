package io.signalbox.agents.tool.resilience;

import static com.google.common.base.Preconditions.checkArgument;

import io.signalbox.protocol.tool.ToolCircuitBreakerConfig;
import java.time.Duration;
import java.util.Optional;

/**
 * The default circuit breaker and bulkhead settings of a tool.
 *
 * @param failures the number of consecutive failures that opens the circuit; 0 disables it
 * @param resetAfter how long an open circuit rejects calls
 * @param maxConcurrentCalls the maximum number of concurrent calls of one tool on a node
 * @param queueTimeout how long a further call waits for a permit
 * @param maxTrackedTools the maximum number of tools tracked on a node
 */
public record ToolResilienceSettings(
    int failures,
    Duration resetAfter,
    int maxConcurrentCalls,
    Duration queueTimeout,
    int maxTrackedTools) {
  public ToolResilienceSettings {
    checkArgument(
        failures >= 0
            && resetAfter.isPositive()
            && maxConcurrentCalls >= 1
            && !queueTimeout.isNegative()
            && maxTrackedTools >= 1,
        "signalbox.agents.tools.circuit-breaker: failures and queue-timeout must not be negative, reset-after"
            + " must be positive, and max-concurrent-calls and max-tracked-tools must be at least 1");
  }

  /** Returns these settings with the tool's own overrides applied. */
  ToolResilienceSettings withOverrides(Optional<ToolCircuitBreakerConfig> overrides) {
    return new ToolResilienceSettings(
        overrides.flatMap(ToolCircuitBreakerConfig::failures).orElse(failures),
        overrides.flatMap(ToolCircuitBreakerConfig::resetAfter).orElse(resetAfter),
        overrides.flatMap(ToolCircuitBreakerConfig::calls).orElse(maxConcurrentCalls),
        overrides.flatMap(ToolCircuitBreakerConfig::patience).orElse(queueTimeout),
        maxTrackedTools);
  }
}
