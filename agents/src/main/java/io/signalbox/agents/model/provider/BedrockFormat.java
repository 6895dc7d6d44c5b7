package io.signalbox.agents.model.provider;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RefusalException;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The format of Amazon Bedrock's Converse API, which has the turns and blocks of Anthropic's
 * Messages API under other names. Responses are never streamed.
 */
record BedrockFormat() implements ProviderFormat {
  @Override
  public String path(String model) {
    return "/model/" + ProviderSettings.encodeSegment(model) + "/converse";
  }

  @Override
  public Map<String, String> headers(Optional<String> key) {
    return key.map(it -> Map.of("Authorization", "Bearer " + it)).orElse(Map.of());
  }

  @Override
  public boolean supportsStreaming() {
    return false;
  }

  /** Returns an assembler that never receives a chunk, because no request is streamed. */
  @Override
  public StreamAssembler newStreamAssembler() {
    return new OpenAiStreamAssembler();
  }

  @Override
  public ObjectNode requestBody(ObjectNode chat) {
    ObjectNode anthropic = new AnthropicFormat().requestBody(chat);
    ObjectNode body = Json.object();
    ObjectNode inference = body.putObject("inferenceConfig");
    Map.of(
            "max_tokens",
            "maxTokens",
            "temperature",
            "temperature",
            "top_p",
            "topP",
            "stop_sequences",
            "stopSequences")
        .forEach(
            (from, to) ->
                Optional.ofNullable(anthropic.get(from)).ifPresent(it -> inference.set(to, it)));
    if (anthropic.has("system")) {
      body.putArray("system").addObject().set("text", anthropic.get("system"));
    }
    for (JsonNode message : anthropic.path("messages")) {
      ArrayNode content =
          body.withArrayProperty("messages")
              .addObject()
              .put("role", message.path("role").asText())
              .putArray("content");
      message.path("content").forEach(it -> addBlock(content, it));
    }
    for (JsonNode tool : anthropic.path("tools")) {
      ObjectNode spec =
          body.withArray("/toolConfig/tools")
              .addObject()
              .putObject("toolSpec")
              .put("name", tool.path("name").asText());
      if (!tool.path("description").asText().isBlank()) {
        CanonicalChatFormat.copyFields(tool, spec, "description");
      }
      spec.putObject("inputSchema").set("json", tool.get("input_schema"));
    }
    String choice = anthropic.at("/tool_choice/type").asText();
    if (choice.equals("any") || choice.equals("tool")) {
      CanonicalChatFormat.copyFields(
          anthropic.path("tool_choice"),
          body.withObject("/toolConfig/toolChoice/" + choice),
          "name");
    }
    return body;
  }

  private static void addBlock(ArrayNode content, JsonNode block) {
    switch (block.path("type").asText()) {
      case "text" -> CanonicalChatFormat.copyFields(block, content.addObject(), "text");
      case "tool_use" ->
          CanonicalChatFormat.copyFields(
              block,
              content.addObject().putObject("toolUse").put("toolUseId", block.path("id").asText()),
              "name",
              "input");
      case "tool_result" ->
          content
              .addObject()
              .putObject("toolResult")
              .put("toolUseId", block.path("tool_use_id").asText())
              .putArray("content")
              .addObject()
              .set("text", block.get("content"));
      case "thinking" ->
          CanonicalChatFormat.copyFields(
              block,
              content
                  .addObject()
                  .withObject("/reasoningContent/reasoningText")
                  .put("text", block.path("thinking").asText()),
              "signature");
      case "redacted_thinking" ->
          content
              .addObject()
              .putObject("reasoningContent")
              .set("redactedContent", block.get("data"));
      default -> {
        String type = block.at("/source/media_type").asText();
        if (!type.startsWith("image/")) {
          throw RefusalException.invalid("it accepts only text, and images as data: addresses");
        }
        content
            .addObject()
            .putObject("image")
            .put("format", type.substring("image/".length()))
            .putObject("source")
            .set("bytes", block.at("/source/data"));
      }
    }
  }

  @Override
  public ProviderResponse parseResponse(JsonNode body) {
    ObjectNode anthropic = Json.object().put("stop_reason", body.path("stopReason").textValue());
    ArrayNode content = anthropic.putArray("content");
    for (JsonNode block : body.at("/output/message/content")) {
      JsonNode reasoning = block.at("/reasoningContent/reasoningText");
      if (block.has("text")) {
        content.add(CanonicalChatFormat.copyObject(block).put("type", "text"));
      } else if (block.has("toolUse")) {
        content.add(
            CanonicalChatFormat.copyObject(block.get("toolUse"))
                .put("type", "tool_use")
                .put("id", block.at("/toolUse/toolUseId").asText()));
      } else if (reasoning.has("signature")) {
        CanonicalChatFormat.copyFields(
            reasoning,
            content
                .addObject()
                .put("type", "thinking")
                .put("thinking", reasoning.path("text").asText()),
            "signature");
      } else if (block.path("reasoningContent").has("redactedContent")) {
        content
            .addObject()
            .put("type", "redacted_thinking")
            .set("data", block.at("/reasoningContent/redactedContent"));
      }
    }
    JsonNode usage = body.path("usage");
    anthropic
        .putObject("usage")
        .put("output_tokens", usage.path("outputTokens").asLong())
        .put(
            "input_tokens",
            Stream.of("inputTokens", "cacheReadInputTokens", "cacheWriteInputTokens")
                .mapToLong(it -> usage.path(it).asLong())
                .sum());
    return new AnthropicFormat().parseResponse(anthropic);
  }
}
