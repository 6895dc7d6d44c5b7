package io.signalbox.agents.model;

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
 * What a provider answered, in whatever form it came.
 *
 * @param refusal why the model declines, where it says so apart from its text
 * @param attached what it wants back with this answer
 */
record Reply(
    String text,
    Optional<String> refusal,
    List<Wanted> calls,
    Optional<Finish> finish,
    Usage usage,
    Optional<JsonNode> attached,
    JsonNode about) {
  private static final ObjectReader WHOLE =
      Json.MAPPER.reader().with(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);

  /** Why a model stopped; told as {@code finishReason}. */
  enum Finish {
    STOP,
    LENGTH,
    TOOL_EXECUTION,
    CONTENT_FILTER,
    REFUSAL,
    OTHER
  }

  /** A call as the model wrote it. */
  record Wanted(String id, String tool, JsonNode arguments) {}

  static JsonNode json(String text) throws JsonProcessingException {
    return WHOLE.readTree(text);
  }

  static Usage usage(JsonNode in, JsonNode out) {
    return new Usage(1, Math.max(0, in.asLong()), Math.max(0, out.asLong()), 0);
  }

  /** Why it stopped, as a chat completion says it. */
  String finishReason() {
    return switch (finish.orElse(Finish.OTHER)) {
      case LENGTH -> "length";
      case CONTENT_FILTER, REFUSAL -> "content_filter";
      case STOP, TOOL_EXECUTION, OTHER -> calls.isEmpty() ? "stop" : "tool_calls";
    };
  }

  /** As the model is shown what it wrote: servers take nothing but objects there. */
  static JsonNode shown(JsonNode arguments) {
    return arguments.isObject() ? arguments : Json.object().set("unreadable", arguments);
  }

  /** An answer that was cut off, or says nothing, is none; it is paid all the same. */
  ModelAnswer answer(String provider, ModelRequest request, ToolNames names) {
    if (refusal.isPresent() || finish.filter(Finish.REFUSAL::equals).isPresent()) {
      String why = refusal.filter(it -> !it.isBlank()).orElse(text);
      return new ModelAnswer.Text(why, metadata(provider, request).put("declined", true), usage);
    }
    if (finish.filter(Finish.LENGTH::equals).isPresent()) {
      return unusable(
          422,
          "%s was cut off before the end of its answer: it may write %d tokens (limits.maxOutputTokens of the agent)"
              .formatted(provider, request.agent().limits().maxOutputTokens()));
    }
    if (finish.filter(Finish.CONTENT_FILTER::equals).isPresent()) {
      return unusable(422, provider + " held back the answer: its content filter stopped it");
    }
    if (!calls.isEmpty()) {
      List<ModelAnswer.Call> wanted =
          calls.stream()
              .map(it -> new ModelAnswer.Call("", names.name(it.tool()), it.arguments()))
              .toList();
      return new ModelAnswer.ToolCalls(text, wanted, metadata(provider, request), usage, attached);
    }
    if (text.isBlank()) {
      return unusable(502, provider + " answered neither with text nor with tool calls");
    }
    // final words go back only to have them repaired
    Optional<JsonNode> back = request.agent().outputSchema().flatMap(_ -> attached);
    return new ModelAnswer.Text(text, metadata(provider, request), usage, back);
  }

  private ModelAnswer unusable(int status, String why) {
    return new ModelAnswer.Failed(status, why, usage);
  }

  private ObjectNode metadata(String provider, ModelRequest request) {
    var metadata = Json.object().put("provider", provider).put("scripted", false);
    metadata.put("model", about.path("model").asText(request.model()));
    request
        .live()
        .map(Utterance::thoughts)
        .filter(it -> !it.isEmpty())
        .ifPresent(it -> metadata.put("thoughts", it));
    finish.ifPresent(reason -> metadata.put("finishReason", reason.name()));
    if (about.path("id").isTextual()) {
      metadata.set("responseId", about.get("id"));
    }
    return metadata;
  }
}
