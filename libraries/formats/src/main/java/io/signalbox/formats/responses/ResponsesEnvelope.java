package io.signalbox.formats.responses;

import static io.signalbox.formats.responses.ResponsesJson.quote;
import static io.signalbox.formats.responses.ResponsesJson.shallowCopy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.ContentBlock;
import io.signalbox.formats.ModelReply;
import io.signalbox.formats.wire.ResponseIdentity;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.llm.TokenUsage;
import java.util.List;

/** Builds the parts of a response that surround its output: identity, echoes, status and usage. */
final class ResponsesEnvelope {
  private static final List<String> ECHOED =
      List.of(
          "model",
          "instructions",
          "tools",
          "tool_choice",
          "parallel_tool_calls",
          "temperature",
          "top_p",
          "max_output_tokens",
          "metadata",
          "text",
          "reasoning",
          "prompt_cache_key",
          "store");

  /** Returns the fields of a request that its response repeats. */
  static ObjectNode echoes(JsonNode request) {
    ObjectNode echoes = Json.object();
    ECHOED.stream().filter(request::hasNonNull).forEach(it -> echoes.set(it, request.get(it)));
    return echoes;
  }

  static String id(ResponseIdentity identity) {
    return "resp_" + identity.id();
  }

  /** Returns a response that has no output yet. */
  static ObjectNode inProgress(ResponseIdentity identity, ObjectNode echoes) {
    ObjectNode response =
        Json.object()
            .put("id", id(identity))
            .put("object", "response")
            .put("created_at", identity.createdAt().getEpochSecond())
            .put("status", "in_progress")
            .put("model", identity.model())
            .put("parallel_tool_calls", true)
            .put("tool_choice", "auto")
            .putNull("error")
            .putNull("incomplete_details");
    response.putArray("tools");
    response.putArray("output");
    return response.setAll(echoes);
  }

  /** Returns a copy of the response with the reply's status and usage. */
  static ObjectNode finished(ObjectNode inProgress, ModelReply reply) {
    ObjectNode response = shallowCopy(inProgress).set("usage", usage(reply.usage()));
    return switch (reply.finish().reason()) {
      case STOP, TOOL_CALLS -> response.put("status", "completed");
      case REFUSAL ->
          reply.blocksOf(ContentBlock.Refusal.class).findAny().isPresent()
              ? response.put("status", "completed")
              : incomplete(response, "content_filter");
      case LENGTH -> incomplete(response, "max_output_tokens");
      case CONTENT_FILTER -> incomplete(response, "content_filter");
      case PAUSED -> incomplete(response, "max_messages");
      case ERROR -> {
        String message =
            "The model stopped with the reason %s, so its output may be incomplete. Send the request again."
                .formatted(quote(reply.finish().providerReason()));
        ObjectNode error = Json.object().put("code", "server_error").put("message", message);
        yield response.put("status", "failed").set("error", error);
      }
    };
  }

  private static ObjectNode incomplete(ObjectNode response, String reason) {
    return response
        .put("status", "incomplete")
        .set("incomplete_details", Json.object().put("reason", reason));
  }

  private static ObjectNode usage(TokenUsage tokens) {
    ObjectNode usage =
        Json.object()
            .put("input_tokens", tokens.input())
            .put("output_tokens", tokens.output())
            .put("total_tokens", tokens.input() + tokens.output());
    var inputDetails =
        usage.putObject("input_tokens_details").put("cached_tokens", tokens.cachedInput());
    inputDetails.put("cache_write_tokens", tokens.cacheWrite());
    usage.putObject("output_tokens_details").put("reasoning_tokens", tokens.reasoning());
    return usage;
  }
}
