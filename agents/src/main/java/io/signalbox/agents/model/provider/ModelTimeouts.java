package io.signalbox.agents.model.provider;

import io.signalbox.protocol.model.ModelRoute;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * The timeouts of one attempt of a model call. Where one is absent, the provider's timeout applies.
 *
 * @param response the time for the whole of a response that is no stream
 * @param firstToken the time for the first token of a stream
 * @param betweenTokens the time for each further token
 * @param deadline the time by which the call must be complete, with all its attempts
 */
public record ModelTimeouts(
    Optional<Duration> response,
    Optional<Duration> firstToken,
    Optional<Duration> betweenTokens,
    Optional<Instant> deadline) {
  public static final ModelTimeouts NONE =
      new ModelTimeouts(Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());

  /**
   * Returns the timeouts of an attempt on a route. Without a stream, the first token arrives with
   * the last one. The limit for it therefore ends an attempt only if another model can take over,
   * so that it never fails a long answer.
   */
  public static ModelTimeouts of(ModelRoute route, boolean hasFallback, Instant deadline) {
    return new ModelTimeouts(
        route.timeout().or(() -> route.firstToken().filter(_ -> hasFallback)),
        route.firstToken().or(route::timeout),
        route.betweenTokens().or(route::timeout),
        Optional.of(deadline));
  }
}
