package io.signalbox.agents.model.pipeline;

import io.signalbox.agents.model.provider.ProviderResult;
import io.signalbox.agents.model.routing.ModelFallbackRouter.Attempt;
import io.signalbox.agents.model.routing.ModelFallbackRouter.RoutingRequest;
import io.signalbox.agents.model.routing.RoutedResult;
import io.signalbox.protocol.access.Caller;
import io.signalbox.protocol.agent.MessageOrigin;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.freeze.Freeze;
import io.signalbox.protocol.quota.LimitExceeded;
import io.signalbox.protocol.quota.OnLimit;
import io.signalbox.protocol.quota.TenantLimits;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import kamon.trace.Span;

/**
 * A model call in its caller's format, which {@link ModelPipeline} takes through its steps. An
 * instance serves one call on one thread, and its methods may block.
 *
 * @param <T> the form of a model's response
 * @param <R> what the caller gets
 */
public interface ModelCall<T, R> {

  ModelCaller caller();

  /**
   * Authorizes and inspects the request. Returns the result if no model is to be asked, because the
   * call is refused, or a recording or a cache answers it.
   */
  default Optional<R> admit() {
    return Optional.empty();
  }

  /**
   * Returns the freeze that stops an admitted call. It is asked again after every delay, such as a
   * queue or a failed attempt.
   */
  default Optional<Freeze> findFreeze(TenantLimits limits) {
    return Optional.empty();
  }

  /** Returns the failure of a call whose client has lost access during such a delay. */
  default Optional<ModelAnswer.Failed> findRevocation() {
    return Optional.empty();
  }

  /** Returns a freeze of the agent, or of the caller or a namespace of the origin. */
  static Optional<Freeze> findFreeze(
      TenantLimits limits, String agent, Optional<MessageOrigin> origin) {
    Optional<Caller> caller = origin.map(it -> Caller.named(it.startedBy()).withOwner(it.owner()));
    Stream<Freeze> ofNamespaces =
        origin.stream()
            .flatMap(it -> it.namespaces().stream())
            .flatMap(it -> limits.findFreeze(Freeze.NAMESPACE, it).stream());
    return limits
        .findFreeze(Freeze.AGENT, agent)
        .or(() -> caller.flatMap(limits::findFreeze))
        .or(ofNamespaces::findFirst);
  }

  /** Returns the failure on which a run or a session waits for the freeze to be lifted. */
  static ModelAnswer.Failed frozenFailure(Freeze it) {
    String detail = it.scope() + " is frozen: " + it.reason();
    var limit = new LimitExceeded(it.rule(), OnLimit.WAIT);
    return new ModelAnswer.Failed(
        503, detail, Optional.of(Duration.ofMillis(500)), Optional.of(limit));
  }

  /** Returns the models to try for an admitted call. */
  RoutingRequest route();

  /** Returns whether the call only counts tokens, which is neither charged nor recorded. */
  default boolean isFree() {
    return false;
  }

  /** Returns the output limits, largest first, to impose if a budget cannot cover the request. */
  default List<Integer> lowerLimits(Attempt attempt) {
    return List.of();
  }

  /** Returns the size of the prompt, or zero if it is not known before it is sent. */
  default long promptBytes() {
    return 0;
  }

  /** Returns what to reserve, given one of the {@link #lowerLimits} or none. */
  AttemptDemand demand(Attempt attempt, Optional<Integer> limit);

  /**
   * Takes the response headers that state the call's cost and what its budgets have left. Each map
   * replaces the one before it.
   */
  default void announce(Map<String, String> headers) {}

  /** Sends the request, with the limit for which the budgets are reserved. */
  ProviderResult<T> send(Attempt attempt, Optional<Integer> limit);

  /** Returns the model under which the attempt is recorded. */
  default String recordedModel(Attempt attempt, ProviderResult<T> result) {
    return attempt.target().model();
  }

  /** Returns whether a definition or a price names the model, so that it is not a client's typo. */
  default boolean isConfigured(Attempt attempt) {
    return true;
  }

  /** Adds the attributes that only the caller knows to an attempt's span. */
  default void describe(Span span, Attempt attempt) {}

  /** Adds the prompt and the reply to an attempt's span, once the guardrails have decided. */
  default void addContent(Span span, ProviderResult<T> result) {}

  /** Returns the result that decides whether the route's next model is tried. */
  default ProviderResult<T> review(Attempt attempt, ProviderResult<T> result) {
    return result;
  }

  /** Returns whether no further model may be tried, for example because the caller has left. */
  default boolean isFinal() {
    return Thread.currentThread().isInterrupted();
  }

  /** Turns the attempts into what the caller gets. */
  R release(RoutedResult<T> result);
}
