package io.signalbox.agents.model.provider;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.agents.model.provider.ProviderResponse.FinishReason;
import io.signalbox.agents.model.provider.ProviderResponse.RequestedToolCall;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.agent.AgentDefinition;
import io.signalbox.protocol.job.ModelToolCall;
import io.signalbox.protocol.model.ChatFormat;
import io.signalbox.protocol.run.Usage;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The format of Anthropic's Messages API. Thinking blocks are sent back unchanged and in their
 * original position among the tool calls.
 */
record AnthropicFormat() implements ProviderFormat {
  private static final String VERSION = "2023-06-01";
  private static final Set<String> PLAIN_BLOCK_TYPES = Set.of("text", "tool_use");

  @Override
  public StreamAssembler newStreamAssembler() {
    return new AnthropicStreamAssembler();
  }

  @Override
  public String path(String model) {
    return "/messages";
  }

  @Override
  public Map<String, String> headers(Optional<String> key) {
    return key.map(it -> Map.of("anthropic-version", VERSION, "x-api-key", it))
        .orElse(Map.of("anthropic-version", VERSION));
  }

  @Override
  public ObjectNode requestBody(ObjectNode chat) {
    CanonicalChatFormat.requireSingleChoice(chat);
    ObjectNode body =
        Json.object()
            .put(
                "max_tokens",
                ChatFormat.maxOutputTokens(chat)
                    .orElse(AgentDefinition.Limits.STANDARD.maxOutputTokens()));
    CanonicalChatFormat.copyFields(
        chat, body, "model", "temperature", "top_p", "top_k", "thinking");
    CanonicalChatFormat.stopSequences(chat).ifPresent(it -> body.set("stop_sequences", it));
    List<String> system = new ArrayList<>();
    ArrayNode messages = body.putArray("messages");
    for (JsonNode message : chat.path("messages")) {
      if (ChatFormat.isInstruction(message)) {
        system.add(ChatFormat.text(message.path("content")));
      } else {
        addMessage(messages, message);
      }
    }
    if (chat.at("/response_format/type").asText().startsWith("json")) {
      system.add(
          "Your final reply is one JSON value and nothing around it. "
              + chat.at("/response_format/json_schema/schema"));
    }
    if (!system.isEmpty()) {
      body.put("system", String.join("\n\n", system));
    }
    addTools(chat, body);
    return body.put("stream", false);
  }

  private static void addTools(ObjectNode chat, ObjectNode body) {
    for (JsonNode tool : chat.path("tools")) {
      ObjectNode definition = body.withArrayProperty("tools").addObject();
      CanonicalChatFormat.copyFields(tool.path("function"), definition, "name", "description");
      definition.set(
          "input_schema",
          CanonicalChatFormat.copyObject(tool.at("/function/parameters")).put("type", "object"));
    }
    JsonNode toolChoice = chat.path("tool_choice");
    boolean disableParallel =
        !chat.path("parallel_tool_calls").asBoolean(true) && !toolChoice.asText().equals("none");
    if (body.has("tools") && (chat.hasNonNull("tool_choice") || disableParallel)) {
      ObjectNode choice =
          body.putObject("tool_choice")
              .put(
                  "type",
                  toolChoice.isObject()
                      ? "tool"
                      : toolChoice.asText("auto").replace("required", "any"));
      CanonicalChatFormat.copyFields(toolChoice.path("function"), choice, "name");
      if (disableParallel) {
        choice.put("disable_parallel_tool_use", true);
      }
    }
  }

  /** Adds a message. All tool results for one response must be in a single message. */
  private static void addMessage(ArrayNode messages, JsonNode message) {
    String sourceRole = message.path("role").asText();
    String role = sourceRole.equals("assistant") ? sourceRole : "user";
    JsonNode last = messages.path(messages.size() - 1);
    ArrayNode content =
        last.path("role").asText().equals(role)
            ? (ArrayNode) last.get("content")
            : messages.addObject().put("role", role).putArray("content");
    switch (sourceRole) {
      case "assistant" -> addAssistantContent(content, message);
      case "tool" ->
          content
              .addObject()
              .put("type", "tool_result")
              .put("tool_use_id", sanitizeId(message.path("tool_call_id").asText()))
              .put("content", ChatFormat.text(message.path("content")))
              .put(
                  CanonicalChatFormat.IS_ERROR,
                  message.path(CanonicalChatFormat.IS_ERROR).asBoolean());
      default ->
          CanonicalChatFormat.contentParts(message).forEach(it -> content.add(toContentBlock(it)));
    }
  }

  private static ObjectNode toContentBlock(JsonNode part) {
    return switch (part.path("type").asText()) {
      case "text" -> textBlock(part.path("text").asText());
      case "image_url" -> sourceBlock("image", part.at("/image_url/url").asText());
      case "file" -> sourceBlock("document", part.at("/file/file_data").asText());
      default ->
          throw RefusalException.invalid("it does not accept content of type " + part.path("type"));
    };
  }

  private static ObjectNode sourceBlock(String type, String address) {
    return Json.object()
        .put("type", type)
        .set(
            "source",
            CanonicalChatFormat.parseDataUrl(address)
                .map(
                    it ->
                        Json.object()
                            .put("type", "base64")
                            .put("media_type", it.mediaType())
                            .put("data", it.base64()))
                .orElseGet(() -> Json.object().put("type", "url").put("url", address)));
  }

  private static ObjectNode textBlock(String text) {
    return Json.object().put("type", "text").put("text", text.isBlank() ? "-" : text);
  }

  private static void addAssistantContent(ArrayNode content, JsonNode message) {
    Iterator<ModelToolCall> calls = ModelToolCall.fromMessage(message).iterator();
    String text = ChatFormat.text(message.path("content"));
    if (message.path(CanonicalChatFormat.THINKING_BLOCKS).isEmpty()
        && (!text.isBlank() || !calls.hasNext())) {
      content.add(textBlock(text));
    }
    for (JsonNode block : message.path(CanonicalChatFormat.THINKING_BLOCKS)) {
      if (!block.path("type").asText().equals("tool_use")) {
        content.add(block);
      } else if (calls.hasNext()) {
        content.add(toolUseBlock(calls.next()));
      }
    }
    calls.forEachRemaining(call -> content.add(toolUseBlock(call)));
  }

  private static ObjectNode toolUseBlock(ModelToolCall call) {
    return Json.object()
        .put("type", "tool_use")
        .put("id", sanitizeId(call.id()))
        .put("name", call.name())
        .set("input", ProviderResponse.asObjectArguments(call.arguments()));
  }

  /** Another model of the route may have made the call, with an id that Anthropic rejects. */
  private static String sanitizeId(String id) {
    return id.replaceAll("[^A-Za-z0-9_-]", "_");
  }

  @Override
  public ProviderResponse parseResponse(JsonNode body) {
    List<RequestedToolCall> calls = new ArrayList<>();
    ArrayNode blocks = Json.MAPPER.createArrayNode();
    boolean hasOtherBlocks = false;
    for (JsonNode block : body.path("content")) {
      String type = block.path("type").asText();
      hasOtherBlocks |= !PLAIN_BLOCK_TYPES.contains(type);
      if (type.equals("tool_use")) {
        calls.add(
            new RequestedToolCall(
                block.path("id").asText(),
                block.path("name").asText(),
                ChatFormat.arguments(block.path("input"))));
        blocks.addObject().put("type", type);
      } else if (!type.equals("text") || !block.path("text").asText().isBlank()) {
        blocks.add(block);
      }
    }
    return new ProviderResponse(
        ChatFormat.text(body.path("content")),
        Optional.of(body.at("/stop_details/explanation"))
            .filter(JsonNode::isTextual)
            .map(JsonNode::textValue),
        calls,
        finishReason(body.path("stop_reason")),
        usage(body.path("usage")),
        hasOtherBlocks ? Optional.of(blocks) : Optional.empty(),
        body);
  }

  private static Optional<FinishReason> finishReason(JsonNode reason) {
    return Optional.of(reason)
        .filter(JsonNode::isTextual)
        .map(
            it ->
                switch (it.textValue()) {
                  case "end_turn", "stop_sequence" -> FinishReason.STOP;
                  case "tool_use" -> FinishReason.TOOL_EXECUTION;
                  case "max_tokens", "model_context_window_exceeded", "pause_turn" ->
                      FinishReason.LENGTH;
                  case "refusal" -> FinishReason.REFUSAL;
                  // Bedrock uses these stop reasons.
                  case "content_filtered", "guardrail_intervened" -> FinishReason.CONTENT_FILTER;

                  default -> FinishReason.OTHER;
                });
  }

  /**
   * Anthropic reports the tokens read from and written to the prompt cache separately, so they are
   * added to the input.
   */
  private static Usage usage(JsonNode usage) {
    Usage reported =
        ProviderResponse.usage(usage.path("input_tokens"), usage.path("output_tokens"));
    long cached =
        usage.path("cache_creation_input_tokens").asLong()
            + usage.path("cache_read_input_tokens").asLong();
    return new Usage(1, reported.inputTokens() + cached, reported.outputTokens(), 0);
  }
}
