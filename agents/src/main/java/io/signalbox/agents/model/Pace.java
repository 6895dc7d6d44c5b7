package io.signalbox.agents.model;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * The timeouts of a model call that apply in addition to the provider's own timeout.
 *
 * @param until the time by which the response must be complete
 */
public record Pace(
    Optional<Duration> firstToken, Optional<Duration> betweenTokens, Optional<Instant> until) {
  public static final Pace ANY = new Pace(Optional.empty(), Optional.empty(), Optional.empty());

  boolean needsStream() {
    return firstToken.isPresent() || betweenTokens.isPresent();
  }
}
