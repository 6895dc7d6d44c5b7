package io.signalbox.agents.model.provider;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.ModelReply;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.llm.TokenUsage;
import io.signalbox.protocol.llm.wire.ProviderFailure;
import io.signalbox.protocol.run.Usage;
import java.util.Map;
import java.util.Optional;

/**
 * The result of one attempt with one model.
 *
 * @param <T> the form in which the caller gets a response
 */
public sealed interface ProviderResult<T> {

  /** Returns what the attempt consumed, if the provider may bill it. */
  Optional<Consumption> consumption();

  ProviderContact contact();

  /** Returns the response headers for the client. */
  default Map<String, String> headers() {
    return contact().headers();
  }

  /** Returns the failure, unless the model answered. */
  default Optional<ModelAnswer.Failed> findFailure() {
    return this instanceof Failed<T> it ? Optional.of(it.failure()) : Optional.empty();
  }

  /** Returns the HTTP status of the attempt. */
  default int status() {
    return this instanceof Failed<T> it ? it.failure().status() : 200;
  }

  /** Returns the same attempt with another ending. What it consumed is still charged. */
  default Failed<T> failedWith(ModelAnswer.Failed failure) {
    Optional<ProviderFailure> details =
        this instanceof Failed<T> it ? it.details() : Optional.empty();
    return new Failed<>(failure, details, consumption(), contact());
  }

  /** Returns the result of an attempt that reached no provider. */
  static <T> Failed<T> unsent(ModelAnswer.Failed failure) {
    return new Failed<>(failure, ProviderContact.NONE);
  }

  /**
   * The tokens and cost of an attempt. They are estimated if the provider reported none.
   *
   * @param costMicros absent if the model has no price
   * @param estimated whether the cost rests on an assumed price or on assumed tokens
   */
  record Consumption(TokenUsage tokens, Optional<Long> costMicros, boolean estimated) {
    public static final Consumption NONE = new Consumption(TokenUsage.NONE, Optional.of(0L));

    /** Creates a consumption whose cost, if it has one, is no estimate. */
    public Consumption(TokenUsage tokens, Optional<Long> costMicros) {
      this(tokens, costMicros, false);
    }

    /** Returns the same amounts, with the cost marked as an estimate if there is one. */
    public Consumption asEstimate() {
      return new Consumption(tokens, costMicros, costMicros.isPresent());
    }

    /** Adds the marks of a missing or an estimated price to a response's metadata. */
    public void annotate(ObjectNode metadata) {
      if (costMicros.isEmpty()) {
        metadata.put("priced", false);
      }
      if (estimated) {
        metadata.put("estimated", true);
      }
    }

    /** Returns the form that runs and budgets count. */
    public Usage toUsage() {
      return new Usage(1, tokens.input(), tokens.output(), costMicros.orElse(0L));
    }
  }

  /**
   * The model answered.
   *
   * @param body the whole response in the caller's form
   * @param reply the response in the neutral model; it has no blocks for embeddings
   * @param remainder the bytes that the client has yet to get: the held events of a stream, or the
   *     provider's own bytes of a whole response; absent if they are to be made from {@code body},
   *     which is possible only if nothing was sent live
   * @param passthrough whether the provider spoke the client's API
   */
  record Answered<T>(
      T body,
      ModelReply reply,
      Optional<byte[]> remainder,
      boolean passthrough,
      Consumption consumed,
      ProviderContact contact)
      implements ProviderResult<T> {

    /** Creates a response that the gateway has read or written itself. */
    public Answered(T body, ModelReply reply, Consumption consumed, ProviderContact contact) {
      this(body, reply, Optional.empty(), false, consumed, contact);
    }

    /** Returns a copy with another body, or other bytes for it. */
    public Answered<T> withBody(T other, Optional<byte[]> bytes) {
      return new Answered<>(other, reply, bytes, passthrough, consumed, contact);
    }

    @Override
    public Optional<Consumption> consumption() {
      return Optional.of(consumed);
    }
  }

  /**
   * The attempt failed. If its thread was interrupted, the status is 499 and the thread's interrupt
   * status is set.
   *
   * @param failure it has the usage too, unless a session is to retry the call
   * @param details absent if the failure is not a provider's error response
   */
  record Failed<T>(
      ModelAnswer.Failed failure,
      Optional<ProviderFailure> details,
      Optional<Consumption> consumption,
      ProviderContact contact)
      implements ProviderResult<T> {

    /** Returns whether the request did not fit the model's context. */
    public boolean overflowed() {
      return failure.overflowed()
          || details
              .flatMap(ProviderFailure::code)
              .equals(ErrorCode.CONTEXT_LENGTH_EXCEEDED.asField());
    }

    /** Returns the same failure with a better estimate of what it consumed. */
    public Failed<T> withConsumption(Consumption consumed) {
      ModelAnswer.Failed charged =
          ProviderCallException.billed(failure, failure.drew().map(_ -> consumed.toUsage()));
      return new Failed<>(charged, details, Optional.of(consumed), contact);
    }

    /** Creates a failure that costs nothing. */
    public Failed(ModelAnswer.Failed failure, ProviderContact contact) {
      this(failure, Optional.empty(), Optional.empty(), contact);
    }
  }
}
