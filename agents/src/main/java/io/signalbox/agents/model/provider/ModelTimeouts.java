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
 * @param prefersStream whether a response that is needed as a whole is requested as a stream, so
 *     that {@code response} limits only the wait for each token
 */
public record ModelTimeouts(
    Optional<Duration> response,
    Optional<Duration> firstToken,
    Optional<Duration> betweenTokens,
    Optional<Instant> deadline,
    boolean prefersStream) {
  public static final ModelTimeouts NONE =
      new ModelTimeouts(Optional.empty(), Optional.empty(), Optional.empty(), Optional.empty());

  /** Creates timeouts that leave the choice of a stream to the caller. */
  public ModelTimeouts(
      Optional<Duration> response,
      Optional<Duration> firstToken,
      Optional<Duration> betweenTokens,
      Optional<Instant> deadline) {
    this(response, firstToken, betweenTokens, deadline, false);
  }

  /**
   * Returns the timeouts of an attempt on a route. Without a {@code timeout}, the limit for the
   * first token also covers a call without a stream, but only if another model can take over. The
   * provider is then asked for a stream, which tells a slow model from a silent one.
   */
  public static ModelTimeouts of(ModelRoute route, boolean hasFallback, Instant deadline) {
    Optional<Duration> silence =
        route.firstToken().filter(_ -> hasFallback && route.timeout().isEmpty());
    return new ModelTimeouts(
        route.timeout().or(() -> silence),
        route.firstToken().or(route::timeout),
        route.betweenTokens().or(route::timeout),
        Optional.of(deadline),
        silence.isPresent());
  }
}
