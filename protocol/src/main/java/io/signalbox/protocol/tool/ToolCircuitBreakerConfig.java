package io.signalbox.protocol.tool;

import java.time.Duration;
import java.util.Optional;

/**
 * The circuit breaker and bulkhead of a tool on each node. Absent values use the configured
 * defaults.
 *
 * @param failures the number of consecutive failures that open the circuit; 0 disables it
 * @param resetAfter how long the circuit stays open before one trial call
 * @param calls the maximum number of concurrent calls
 * @param patience how long a further call waits for a permit
 */
public record ToolCircuitBreakerConfig(
    Optional<Integer> failures,
    Optional<Duration> resetAfter,
    Optional<Integer> calls,
    Optional<Duration> patience) {}
