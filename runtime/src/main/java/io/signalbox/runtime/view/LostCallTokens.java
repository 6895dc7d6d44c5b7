package io.signalbox.runtime.view;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.blob.BlobReference;
import io.signalbox.protocol.thread.LostCallPricer;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** The tokens that a lost model call is assumed to have consumed. */
record LostCallTokens(long input, long output) {
  private static final int BYTES_PER_TOKEN = 4;
  private static final List<String> OUTPUT_LIMITS =
      List.of(
          "/max_tokens",
          "/max_completion_tokens",
          "/max_output_tokens",
          "/generationConfig/maxOutputTokens",
          "/inferenceConfig/maxTokens",
          "/options/num_predict");

  /** Estimates a request in any API. A missing request counts only its output. */
  static LostCallTokens of(JsonNode request) {
    long output =
        OUTPUT_LIMITS.stream()
            .mapToLong(it -> request.at(it).asLong())
            .filter(it -> it > 0)
            .reduce(LostCallPricer.LIKELY_OUTPUT_TOKENS, Math::min);
    return new LostCallTokens(Math.ceilDiv(bytes(request), BYTES_PER_TOKEN), output);
  }

  LostCallTokens withInputOfAtLeast(long tokens) {
    return new LostCallTokens(Math.max(input, tokens), output);
  }

  private static long bytes(JsonNode node) {
    long bytes =
        BlobReference.of(node)
            .map(BlobReference::bytes)
            .orElseGet(() -> (long) node.asText().getBytes(StandardCharsets.UTF_8).length);
    for (JsonNode child : node) {
      bytes += bytes(child);
    }
    return bytes;
  }
}
