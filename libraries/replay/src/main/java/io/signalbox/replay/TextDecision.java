package io.signalbox.replay;

import java.time.Instant;
import java.util.Optional;

/**
 * The decision of a person or a judge on one {@link TextDifference}.
 *
 * @param by the principal that decided, or that asked the judge
 * @param judge the model that decided; absent if a person did
 */
public record TextDecision(
    ReplayVerdict verdict,
    String by,
    Optional<String> judge,
    Instant at,
    Optional<String> reason) {}
