package io.signalbox.agents.model.provider;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.agents.model.provider.ProviderResponse.FinishReason;
import io.signalbox.agents.model.provider.ProviderResponse.RequestedToolCall;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.agent.AgentDefinition;
import io.signalbox.protocol.job.ModelToolCall;
import io.signalbox.protocol.model.ChatFormat;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The format of Ollama's chat API. By default Ollama has a context of a few thousand tokens and
 * silently drops the oldest messages beyond it. Each request therefore states the context size it
 * needs and disables truncation.
 */
record OllamaFormat() implements ProviderFormat {
  private static final int MIN_CONTEXT_SIZE = 8192;
  private static final int MAX_CONTEXT_SIZE = 262_144;

  @Override
  public StreamAssembler newStreamAssembler() {
    return new OllamaStreamAssembler();
  }

  @Override
  public String path(String model) {
    return "/api/chat";
  }

  @Override
  public Optional<String> embeddingsPath(String model) {
    return Optional.of("/v1/embeddings");
  }

  @Override
  public Map<String, String> headers(Optional<String> key) {
    return key.map(it -> Map.of("Authorization", "Bearer " + it)).orElse(Map.of());
  }

  @Override
  public ObjectNode requestBody(ObjectNode chat) {
    CanonicalChatFormat.requireSingleChoice(chat);
    ObjectNode body = Json.object();
    CanonicalChatFormat.copyFields(chat, body, "model", "tools");
    if (chat.path("tool_choice").asText().equals("none")) {
      body.remove("tools");
    }
    Map<String, String> tools = new HashMap<>();
    chat.path("messages").forEach(it -> body.withArrayProperty("messages").add(message(it, tools)));
    if (chat.at("/response_format/type").asText().startsWith("json")) {
      JsonNode schema = chat.at("/response_format/json_schema/schema");
      body.set("format", schema.isObject() ? schema : TextNode.valueOf("json"));
    }
    int maxTokens =
        ChatFormat.maxOutputTokens(chat).orElse(AgentDefinition.Limits.STANDARD.maxOutputTokens());
    ObjectNode options =
        Json.object().put("num_predict", maxTokens).put("num_ctx", contextSize(chat, maxTokens));
    CanonicalChatFormat.copyFields(
        chat, options, "temperature", "top_p", "seed", "frequency_penalty", "presence_penalty");
    CanonicalChatFormat.stopSequences(chat).ifPresent(it -> options.set("stop", it));
    return body.put("stream", false).put("truncate", false).set("options", options);
  }

  /**
   * Grows the context size in steps, because Ollama reloads the model whenever the size changes.
   */
  private static int contextSize(ObjectNode chat, int maxTokens) {
    long needed = PromptProfile.of(chat).bytes() / 2 + maxTokens;
    int size = MIN_CONTEXT_SIZE;
    while (size < needed && size < MAX_CONTEXT_SIZE) {
      size *= 2;
    }
    return size;
  }

  /** Ollama identifies a tool result by the tool's name, which {@code tools} holds by call id. */
  private static ObjectNode message(JsonNode source, Map<String, String> tools) {
    ObjectNode message =
        Json.object()
            .put("role", ChatFormat.isInstruction(source) ? "system" : source.path("role").asText())
            .put("content", ChatFormat.text(source.path("content")));
    CanonicalChatFormat.contentParts(source).stream()
        .filter(it -> !it.has("text"))
        .forEach(
            it ->
                message
                    .withArrayProperty("images")
                    .add(
                        CanonicalChatFormat.parseDataUrl(it.at("/image_url/url").asText())
                            .orElseThrow(
                                () ->
                                    RefusalException.invalid(
                                        "it accepts only text, and images as data: addresses"))
                            .base64()));
    Optional.ofNullable(source.get(CanonicalChatFormat.REASONING_CONTENT))
        .ifPresent(it -> message.set("thinking", it));
    for (ModelToolCall call : ModelToolCall.fromMessage(source)) {
      tools.put(call.id(), call.name());
      message
          .withArrayProperty("tool_calls")
          .addObject()
          .put("id", call.id())
          .putObject("function")
          .put("name", call.name())
          .set("arguments", ProviderResponse.asObjectArguments(call.arguments()));
    }
    CanonicalChatFormat.copyFields(source, message, "tool_call_id");
    Optional.ofNullable(tools.get(source.path("tool_call_id").asText()))
        .ifPresent(it -> message.put("tool_name", it));
    return message;
  }

  @Override
  public ProviderResponse parseResponse(JsonNode body) {
    JsonNode message = body.path("message");
    List<RequestedToolCall> calls = new ArrayList<>();
    for (JsonNode call : message.path("tool_calls")) {
      JsonNode function = call.path("function");
      calls.add(
          new RequestedToolCall(
              call.path("id").asText(),
              function.path("name").asText(),
              ChatFormat.arguments(function.path("arguments"))));
    }
    return new ProviderResponse(
        message.path("content").asText(),
        Optional.empty(),
        calls,
        finishReason(body.path("done_reason")),
        ProviderResponse.usage(body.path("prompt_eval_count"), body.path("eval_count")),
        Optional.of(message.path("thinking")).filter(it -> !it.asText().isBlank()),
        body);
  }

  private static Optional<FinishReason> finishReason(JsonNode reason) {
    return Optional.of(reason)
        .filter(JsonNode::isTextual)
        .map(
            it ->
                switch (it.textValue()) {
                  case "stop" -> FinishReason.STOP;
                  case "length" -> FinishReason.LENGTH;
                  default -> FinishReason.OTHER;
                });
  }
}
