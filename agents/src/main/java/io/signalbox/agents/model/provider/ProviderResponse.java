package io.signalbox.agents.model.provider;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.run.Usage;
import java.util.List;
import java.util.Optional;

/**
 * A provider's response, independent of its format.
 *
 * @param refusal the reason for the model's refusal, if it is reported separately from the text
 * @param attached provider-specific data that must be sent back with this response
 */
record ProviderResponse(
    String text,
    Optional<String> refusal,
    List<RequestedToolCall> calls,
    Optional<FinishReason> finish,
    Usage usage,
    Optional<JsonNode> attached,
    JsonNode body) {
  private static final ObjectReader STRICT_READER =
      Json.MAPPER.reader().with(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);

  /** The reason why a model stopped, reported as {@code finishReason}. */
  enum FinishReason {
    STOP,
    LENGTH,
    TOOL_EXECUTION,
    CONTENT_FILTER,
    REFUSAL,
    OTHER
  }

  /** A tool call as the model wrote it. */
  record RequestedToolCall(String id, String tool, JsonNode arguments) {}

  static JsonNode parseJson(String text) throws JsonProcessingException {
    return STRICT_READER.readTree(text);
  }

  static Usage usage(JsonNode in, JsonNode out) {
    return new Usage(1, Math.max(0, in.asLong()), Math.max(0, out.asLong()), 0);
  }

  /** Returns the finish reason in the form of a chat completion. */
  String finishReason() {
    return switch (finish.orElse(FinishReason.OTHER)) {
      case LENGTH -> "length";
      case CONTENT_FILTER, REFUSAL -> "content_filter";
      case STOP, TOOL_EXECUTION, OTHER -> calls.isEmpty() ? "stop" : "tool_calls";
    };
  }

  /**
   * Wraps arguments that are not an object, because servers accept only objects in earlier tool
   * calls.
   */
  static JsonNode asObjectArguments(JsonNode arguments) {
    return arguments.isObject() ? arguments : Json.object().set("unreadable", arguments);
  }

  /**
   * Converts the response to an answer. A truncated or empty response is a failure, but its usage
   * is still charged.
   */
  ModelAnswer toAnswer(String provider, ModelRequest request, ToolNameMapping names) {
    if (refusal.isPresent() || finish.filter(FinishReason.REFUSAL::equals).isPresent()) {
      String reason = refusal.filter(it -> !it.isBlank()).orElse(text);
      return new ModelAnswer.Text(reason, metadata(provider, request).put("declined", true), usage);
    }
    if (finish.filter(FinishReason.LENGTH::equals).isPresent()) {
      return unusable(
          422,
          "%s was cut off before the end of its answer. It may write %d tokens (limits.maxOutputTokens of the agent)."
              .formatted(provider, request.agent().limits().maxOutputTokens()));
    }
    if (finish.filter(FinishReason.CONTENT_FILTER::equals).isPresent()) {
      return unusable(422, provider + " withheld the answer because of its content filter.");
    }
    if (!calls.isEmpty()) {
      List<ModelAnswer.Call> toolCalls =
          calls.stream()
              .map(it -> new ModelAnswer.Call("", names.toolName(it.tool()), it.arguments()))
              .toList();
      return new ModelAnswer.ToolCalls(
          text, toolCalls, metadata(provider, request), usage, attached);
    }
    if (text.isBlank()) {
      return unusable(502, provider + " responded with neither text nor tool calls");
    }
    // A final response is sent back to the model only if it must be repaired to match the output
    // schema.
    Optional<JsonNode> sentBack = request.agent().outputSchema().flatMap(_ -> attached);
    return new ModelAnswer.Text(text, metadata(provider, request), usage, sentBack);
  }

  private ModelAnswer unusable(int status, String reason) {
    return new ModelAnswer.Failed(status, reason, usage);
  }

  private ObjectNode metadata(String provider, ModelRequest request) {
    var metadata = Json.object().put("provider", provider).put("scripted", false);
    metadata.put("model", body.path("model").asText(request.model()));
    request
        .live()
        .map(StreamedOutput::reasoning)
        .filter(it -> !it.isEmpty())
        .ifPresent(it -> metadata.put("thoughts", it));
    finish.ifPresent(reason -> metadata.put("finishReason", reason.name()));
    if (body.path("id").isTextual()) {
      metadata.set("responseId", body.get("id"));
    }
    return metadata;
  }
}
