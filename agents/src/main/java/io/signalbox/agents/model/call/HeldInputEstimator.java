package io.signalbox.agents.model.call;

import io.signalbox.formats.responses.ResponsesHistory;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.wire.ClientRequest;
import io.signalbox.protocol.thread.ModelCallRecord;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Estimates the input that a provider adds to a request from the earlier responses that it holds.
 * The provider bills that input although the request does not contain it.
 */
final class HeldInputEstimator {
  private HeldInputEstimator() {}

  /**
   * Returns the tokens of the previous response with its whole input, and the output tokens of each
   * call from which the request takes an item.
   *
   * @param find returns the call that the id of a response or an item belongs to
   */
  static long tokens(ClientRequest request, Function<String, Optional<ModelCallRecord>> find) {
    if (request.api() != ModelApi.RESPONSES) {
      return 0;
    }
    String previous = request.body().field("previous_response_id").asText();
    Map<String, Long> tokensByCall = new HashMap<>();
    for (String id : ResponsesHistory.referencedIds(request.body())) {
      find.apply(id)
          .ifPresent(
              call ->
                  tokensByCall.merge(
                      call.id(),
                      call.usage().output() + (id.equals(previous) ? call.usage().input() : 0),
                      Math::max));
    }
    return tokensByCall.values().stream().mapToLong(Long::longValue).sum();
  }
}
