package io.signalbox.agents.model;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * How long a model may keep its asker waiting, besides its provider's own timeout.
 *
 * @param until when the answer must be whole
 */
public record Pace(
    Optional<Duration> firstToken, Optional<Duration> betweenTokens, Optional<Instant> until) {
  public static final Pace ANY = new Pace(Optional.empty(), Optional.empty(), Optional.empty());

  boolean needsStream() {
    return firstToken.isPresent() || betweenTokens.isPresent();
  }
}
