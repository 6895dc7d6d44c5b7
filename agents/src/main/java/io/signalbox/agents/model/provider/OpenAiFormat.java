package io.signalbox.agents.model.provider;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.agents.model.provider.ProviderResponse.FinishReason;
import io.signalbox.agents.model.provider.ProviderResponse.RequestedToolCall;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.JsonDigest;
import io.signalbox.protocol.model.ChatFormat;
import io.signalbox.protocol.run.Usage;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * OpenAI's chat completions format, which many other providers implement with extensions. Fields
 * that a server adds to a message are sent back with it, because some servers require them.
 */
record OpenAiFormat(Dialect dialect) implements ProviderFormat {
  /** The provider's variant of the format. */
  enum Dialect {
    OPENAI,
    AZURE,
    /** Azure's dated API versions, which have the deployment name in the path. */
    AZURE_DATED,
    GEMINI,
    MISTRAL,
    OTHER
  }

  private static final String OLD_LIMIT = "max_tokens";
  private static final String NEW_LIMIT = "max_completion_tokens";

  /** The message fields that are not kept as provider-specific data to send back. */
  private static final List<String> NOT_SENT_BACK =
      List.of("role", "tool_calls", "refusal", "annotations", "audio", "function_call");

  /** Returns whether the host serves OpenAI's own models. Newer ones reject {@code max_tokens}. */
  static boolean isOpenAi(String host) {
    return host.equals("openai.com") || host.endsWith(".openai.com");
  }

  /** Infers the dialect from the host. */
  static OpenAiFormat forHost(String host) {
    boolean azure = Stream.of(".azure.com", ".azure.us", ".azure.cn").anyMatch(host::endsWith);
    return new OpenAiFormat(
        isOpenAi(host) ? Dialect.OPENAI : azure ? Dialect.AZURE : Dialect.OTHER);
  }

  private boolean isAzure() {
    return dialect == Dialect.AZURE || dialect == Dialect.AZURE_DATED;
  }

  @Override
  public StreamAssembler newStreamAssembler() {
    return new OpenAiStreamAssembler();
  }

  @Override
  public String path(String model) {
    return deployment(model) + "/chat/completions";
  }

  @Override
  public Optional<String> embeddingsPath(String model) {
    return Optional.of(deployment(model) + "/embeddings");
  }

  private String deployment(String model) {
    return dialect == Dialect.AZURE_DATED
        ? "/deployments/" + ProviderSettings.encodeSegment(model)
        : "";
  }

  @Override
  public Map<String, String> headers(Optional<String> key) {
    return key.map(
            it ->
                isAzure()
                    ? Map.of("Authorization", "Bearer " + it, "api-key", it)
                    : Map.of("Authorization", "Bearer " + it))
        .orElse(Map.of());
  }

  @Override
  public ObjectNode requestBody(ObjectNode chat) {
    boolean isOpenAiModel = dialect == Dialect.OPENAI || isAzure();
    Optional<Integer> limit = ChatFormat.maxOutputTokens(chat);
    chat.remove(List.of(OLD_LIMIT, NEW_LIMIT, "stream_options"));
    limit.ifPresent(it -> chat.put(isOpenAiModel ? NEW_LIMIT : OLD_LIMIT, it));
    for (JsonNode it : chat.path("messages")) {
      if (it instanceof ObjectNode message) {
        message.remove(List.of(CanonicalChatFormat.THINKING_BLOCKS, CanonicalChatFormat.IS_ERROR));
        if (!isOpenAiModel && ChatFormat.isInstruction(message)) {
          message.put("role", "system");
        }
        // Gemini rejects a tool call without a signature, and documents this value for calls that
        // other models made.
        if (dialect == Dialect.GEMINI
            && message.at("/tool_calls/0") instanceof ObjectNode call
            && !call.has("extra_content")) {
          call.putObject("extra_content")
              .putObject("google")
              .put("thought_signature", "skip_thought_signature_validator");
        }
      }
    }
    return (dialect == Dialect.MISTRAL ? adaptForMistral(chat) : chat).put("stream", false);
  }

  /** Mistral rejects unknown fields, and call ids that are not nine letters and digits. */
  private static ObjectNode adaptForMistral(ObjectNode chat) {
    Optional.ofNullable(chat.remove("seed")).ifPresent(it -> chat.set("random_seed", it));
    for (JsonNode message : chat.path("messages")) {
      shortenId(message, "tool_call_id");
      message.path("tool_calls").forEach(it -> shortenId(it, "id"));
    }
    return chat.remove(List.of("user", "store", "service_tier"));
  }

  private static void shortenId(JsonNode parent, String name) {
    if (parent instanceof ObjectNode it
        && it.has(name)
        && !it.get(name).asText().matches("[A-Za-z0-9]{9}")) {
      it.put(name, JsonDigest.of(it.get(name)).substring(0, 9));
    }
  }

  /**
   * Keeps every field of the response and converts values to the types that OpenAI clients expect.
   */
  @Override
  public ObjectNode toCompletion(ProviderResponse reply) {
    ObjectNode completion = CanonicalChatFormat.copyObject(reply.body());
    if (completion.at(ChatFormat.MESSAGE_POINTER) instanceof ObjectNode message) {
      completion.withObject("/choices/0").put("finish_reason", reply.finishReason());
      message.put("role", "assistant").put("content", reply.text().isEmpty() ? null : reply.text());
      for (JsonNode call : message.path("tool_calls")) {
        if (call.path("function") instanceof ObjectNode function
            && function.path("arguments").asText("").isBlank()) {
          function.put("arguments", ChatFormat.arguments(function.path("arguments")).toString());
        }
      }
    }
    return completion;
  }

  @Override
  public ProviderResponse parseResponse(JsonNode body) {
    JsonNode choice = body.path("choices").path(0);
    JsonNode message = choice.path("message");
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
        ChatFormat.text(message.path("content")),
        RefusalExtractor.refusal(message),
        calls,
        finishReason(choice.path("finish_reason")),
        usage(body.path("usage")),
        extraFields(message),
        body);
  }

  private static Optional<FinishReason> finishReason(JsonNode reason) {
    return Optional.of(reason)
        .filter(JsonNode::isTextual)
        .map(
            it ->
                switch (it.textValue().toLowerCase(Locale.ROOT)) {
                  case "stop", "end_turn", "eos" -> FinishReason.STOP;
                  case "length", "max_tokens", "model_length" -> FinishReason.LENGTH;
                  case "tool_calls", "function_call" -> FinishReason.TOOL_EXECUTION;
                  case "content_filter", "safety", "recitation" -> FinishReason.CONTENT_FILTER;
                  case "refusal" -> FinishReason.REFUSAL;
                  default -> FinishReason.OTHER;
                });
  }

  /** Some providers count reasoning tokens only in the total. */
  private static Usage usage(JsonNode usage) {
    Usage reported =
        ProviderResponse.usage(usage.path("prompt_tokens"), usage.path("completion_tokens"));
    long out =
        Math.max(
            reported.outputTokens(), usage.path("total_tokens").asLong() - reported.inputTokens());
    return new Usage(1, reported.inputTokens(), out, 0);
  }

  private static Optional<JsonNode> extraFields(JsonNode message) {
    ObjectNode extra = CanonicalChatFormat.copyObject(message);
    if (!extra.path("content").isArray()) {
      extra.remove("content");
    }
    extra.remove(NOT_SENT_BACK);
    extra.properties().removeIf(field -> field.getValue().isNull());
    ArrayNode calls = Json.MAPPER.createArrayNode();
    for (JsonNode call : message.path("tool_calls")) {
      ObjectNode extraCallFields =
          CanonicalChatFormat.copyObject(call).remove(List.of("id", "type", "index"));
      ObjectNode function =
          CanonicalChatFormat.copyObject(call.path("function"))
              .remove(List.of("name", "arguments"));
      extraCallFields.set("function", function);
      calls.add(function.isEmpty() ? extraCallFields.without("function") : extraCallFields);
    }
    for (JsonNode call : calls) {
      if (!call.isEmpty()) {
        extra.set("tool_calls", calls);
      }
    }
    return extra.isEmpty() ? Optional.empty() : Optional.of(extra);
  }

  @Override
  public Optional<ObjectNode> adjustRejectedRequest(ObjectNode rejected, String errorText) {
    ObjectNode adjusted = rejected.deepCopy();
    if (errorText.contains("stream_options") && adjusted.remove("stream_options") != null) {
      return Optional.of(adjusted);
    }
    boolean usesOldLimit = rejected.has(OLD_LIMIT);
    if (errorText.contains(NEW_LIMIT) && ChatFormat.maxOutputTokens(rejected).isPresent()) {
      JsonNode maxTokens = adjusted.remove(usesOldLimit ? OLD_LIMIT : NEW_LIMIT);
      return Optional.of(adjusted.set(usesOldLimit ? NEW_LIMIT : OLD_LIMIT, maxTokens));
    }
    return ProviderExtraFields.removeRejected(adjusted, errorText);
  }

  @Override
  public ObjectNode enableStreaming(ObjectNode body) {
    if (dialect != Dialect.MISTRAL) {
      body.putObject("stream_options").put("include_usage", true);
    }
    return body.put("stream", true);
  }
}
