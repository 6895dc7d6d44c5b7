package io.signalbox.agents.model.provider;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.ModelReply;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.llm.TokenUsage;
import io.signalbox.protocol.llm.wire.ProviderFailure;
import io.signalbox.protocol.run.Usage;
import java.util.Map;
import java.util.Optional;

/** The result of a {@link ProviderCall}. */
public sealed interface ProviderResult {
  /** Returns what the attempt consumed, if the provider may bill it. */
  Optional<Consumption> consumption();

  /**
   * Returns the response headers for the client: the provider's request id and rate limits, and
   * {@code Signalbox-Dropped} if a translation left something out.
   */
  Map<String, String> headers();

  /**
   * The tokens and cost of an attempt. They are estimated if the provider reported none.
   *
   * @param costMicros absent if the model has no price
   */
  record Consumption(TokenUsage tokens, Optional<Long> costMicros) {
    /** Returns the form that runs and budgets count. */
    public Usage toUsage() {
      return new Usage(1, tokens.input(), tokens.output(), costMicros.orElse(0L));
    }
  }

  /**
   * The model answered.
   *
   * @param body the whole response in the client's API
   * @param reply the response in the neutral model; it has no blocks for embeddings
   * @param remainder the bytes that the client has yet to get: the held events of a stream, or the
   *     provider's own bytes of a whole response; absent if they are to be made from {@code body},
   *     which is possible only if nothing was sent live
   * @param passthrough whether the provider spoke the client's API
   */
  record Answered(
      ObjectNode body,
      ModelReply reply,
      Optional<byte[]> remainder,
      boolean passthrough,
      Consumption consumed,
      Map<String, String> headers)
      implements ProviderResult {
    @Override
    public Optional<Consumption> consumption() {
      return Optional.of(consumed);
    }
  }

  /**
   * The attempt failed. If its thread was interrupted, the status is 499 and the thread's interrupt
   * status is set.
   *
   * @param failure its usage equals {@code consumption}
   * @param details absent if the failure is not a provider's error response
   */
  record Failed(
      ModelAnswer.Failed failure,
      Optional<ProviderFailure> details,
      Optional<Consumption> consumption,
      Map<String, String> headers)
      implements ProviderResult {}
}
