package io.signalbox.agents.model.pipeline;

import java.time.Duration;
import java.util.Optional;

/**
 * The most that one attempt can consume.
 *
 * @param time a longer attempt is charged in full afterwards
 * @param fixedCostMicros the cost to reserve, if it does not follow from the model's price
 */
public record AttemptDemand(
    long inputTokens, long outputTokens, Duration time, Optional<Long> fixedCostMicros) {}
