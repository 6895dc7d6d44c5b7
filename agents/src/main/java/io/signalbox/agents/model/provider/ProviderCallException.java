package io.signalbox.agents.model.provider;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.llm.TokenUsage;
import io.signalbox.protocol.llm.wire.ProviderFailure;
import io.signalbox.protocol.run.Usage;
import java.util.Optional;
import java.util.Set;

/** Ends a call to a provider with a failure. Its usage has no cost yet. */
final class ProviderCallException extends Exception {
  private final transient ModelAnswer.Failed failure;
  private final transient Optional<ProviderFailure> details;
  private final transient Optional<TokenUsage> tokens;
  private final boolean brokenOff;

  /**
   * Creates the exception.
   *
   * @param tokens the tokens that the provider may bill
   */
  ProviderCallException(
      ModelAnswer.Failed failure, Optional<ProviderFailure> details, Optional<TokenUsage> tokens) {
    this(failure, details, tokens, false);
  }

  private ProviderCallException(
      ModelAnswer.Failed failure,
      Optional<ProviderFailure> details,
      Optional<TokenUsage> tokens,
      boolean brokenOff) {
    super(failure.detail(), null, false, false);
    this.failure = failure;
    this.details = details;
    this.tokens = tokens;
    this.brokenOff = brokenOff;
  }

  /** Creates a failure that costs nothing. */
  ProviderCallException(ModelAnswer.Failed failure) {
    this(failure, Optional.empty(), Optional.empty());
  }

  /** Creates a failure that the provider may bill. */
  ProviderCallException(ModelAnswer.Failed failure, TokenUsage tokens) {
    this(failure, Optional.empty(), Optional.of(tokens));
  }

  /** Creates the failure for a response that was damaged or lost on its way. */
  static ProviderCallException brokenOff(ModelAnswer.Failed failure, Optional<TokenUsage> tokens) {
    return new ProviderCallException(failure, Optional.empty(), tokens, true);
  }

  /** Returns whether the call was cancelled, timed out or broke off before its final usage. */
  boolean isUnfinished() {
    return brokenOff || failure.status() == ProviderConnection.CANCELLED || failure.status() == 504;
  }

  boolean isBrokenOff() {
    return brokenOff;
  }

  /** Returns the error's code in OpenAI's terms, if it has one. */
  Optional<String> providerCode() {
    return details.flatMap(ProviderFailure::code);
  }

  /** Returns all that the provider said, which names the fields that it refused. */
  String errorText() {
    return details.flatMap(ProviderFailure::body).map(JsonNode::toString).orElse(failure.detail());
  }

  ModelAnswer.Failed failure() {
    return failure;
  }

  /** Returns the failure with the usage that is billed for it. */
  static ModelAnswer.Failed billed(ModelAnswer.Failed it, Optional<Usage> usage) {
    return new ModelAnswer.Failed(
        it.status(), it.detail(), it.retryAfter(), it.limited(), usage, it.code());
  }

  Optional<ProviderFailure> details() {
    return details;
  }

  Optional<TokenUsage> tokens() {
    return tokens;
  }

  /** Returns whether the provider refused the request with one of these statuses. */
  boolean isRejection(Set<Integer> statuses) {
    return tokens.isEmpty() && details.filter(it -> statuses.contains(it.status())).isPresent();
  }
}
