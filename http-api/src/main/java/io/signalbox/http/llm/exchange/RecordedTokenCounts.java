package io.signalbox.http.llm.exchange;

import io.signalbox.http.core.ApiResponse;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.wire.ClientRequest;

/** Answers the token counts of a replay with recorded replies, which must need no provider. */
final class RecordedTokenCounts {
  private static final int BYTES_PER_TOKEN = 4;

  private RecordedTokenCounts() {}

  static ApiResponse estimate(ClientRequest request) {
    String field = request.api() == ModelApi.GEMINI ? "totalTokens" : "input_tokens";
    int tokens = Math.ceilDiv(request.body().bytes().length, BYTES_PER_TOKEN);
    return ApiResponse.ok(Json.object().put(field, tokens))
        .withHeader("Signalbox-Estimated", "true");
  }
}
