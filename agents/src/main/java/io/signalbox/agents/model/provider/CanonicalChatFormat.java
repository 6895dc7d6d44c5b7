package io.signalbox.agents.model.provider;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RefusalException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Pure functions on chat completions, the internal format to and from which every provider's format
 * is translated.
 */
final class CanonicalChatFormat {
  /** The message field that holds Anthropic's content blocks, which must be sent back unchanged. */
  static final String THINKING_BLOCKS = "thinking_blocks";

  static final String REASONING_CONTENT = "reasoning_content";

  /** The field of a tool message that marks it as a failure. */
  static final String IS_ERROR = "is_error";

  private static final String BASE64 = ";base64,";

  private CanonicalChatFormat() {}

  /** Builds the chat request for one of the gateway's own agents. */
  static ObjectNode toRequest(ModelRequest request, ToolNameMapping names) {
    ObjectNode chat = Json.object().put("model", request.model());
    ArrayNode messages = chat.putArray("messages");
    messages.addObject().put("role", "system").put("content", request.system());
    request.messages().forEach(line -> messages.add(message(line, names)));
    for (var tool : request.tools()) {
      chat.withArrayProperty("tools")
          .addObject()
          .put("type", "function")
          .putObject("function")
          .put("name", names.wireName(tool.name()))
          .put("description", tool.description())
          .set("parameters", ProviderToolSchema.of(tool.parameters()));
    }
    return chat.put("max_tokens", request.agent().limits().maxOutputTokens());
  }

  private static ObjectNode message(PromptMessage line, ToolNameMapping names) {
    return switch (line) {
      case PromptMessage.User user -> Json.object().put("role", "user").put("content", user.text());
      case PromptMessage.Agent agent ->
          assistantMessage(
              agent.text(),
              agent.calls().stream()
                  .map(
                      it ->
                          new ProviderResponse.RequestedToolCall(
                              it.id(), names.wireName(it.tool()), it.arguments()))
                  .toList(),
              agent.attached().orElseGet(Json::object));
      case PromptMessage.Tool tool ->
          Json.object()
              .put("role", "tool")
              .put("tool_call_id", tool.callId())
              .put("content", tool.text())
              .put(IS_ERROR, tool.failed());
    };
  }

  private static ObjectNode assistantMessage(
      String text, List<ProviderResponse.RequestedToolCall> toolCalls, JsonNode attached) {
    ObjectNode message =
        Json.object().put("role", "assistant").put("content", text.isBlank() ? null : text);
    if (attached.isObject()) {
      message.setAll(copyObject(attached));
    } else {
      message.set(attached.isArray() ? THINKING_BLOCKS : REASONING_CONTENT, attached);
    }
    message.remove("tool_calls");
    for (ProviderResponse.RequestedToolCall it : toolCalls) {
      ArrayNode calls = message.withArrayProperty("tool_calls");
      ObjectNode call =
          copyObject(attached.path("tool_calls").path(calls.size()))
              .put("id", it.id())
              .put("type", "function");
      calls.add(
          call.<JsonNode>set(
              "function",
              copyObject(call.path("function"))
                  .put("name", it.tool())
                  .put(
                      "arguments", ProviderResponse.asObjectArguments(it.arguments()).toString())));
    }
    return message;
  }

  /** Returns a copy of the node, or an empty object if the node is not an object. */
  static ObjectNode copyObject(JsonNode node) {
    return node instanceof ObjectNode object ? object.deepCopy() : Json.object();
  }

  static ObjectNode toCompletion(ProviderResponse reply) {
    ObjectNode message =
        assistantMessage(reply.text(), reply.calls(), reply.attached().orElseGet(Json::object));
    reply.refusal().ifPresent(it -> message.put("refusal", it));
    ObjectNode completion = Json.object();
    completion
        .putArray("choices")
        .addObject()
        .put("finish_reason", reply.finishReason())
        .set("message", message);
    return completion;
  }

  /** Returns a message's content as a list of parts. */
  static List<JsonNode> contentParts(JsonNode message) {
    JsonNode content = message.path("content");
    return content.isArray()
        ? content.valueStream().toList()
        : List.of(Json.object().put("type", "text").put("text", content.asText("")));
  }

  /** The content of a {@code data:} URL. */
  record DataUrl(String mediaType, String base64) {}

  static Optional<DataUrl> parseDataUrl(String address) {
    int markerIndex = address.startsWith("data:") ? address.indexOf(BASE64) : -1;
    return markerIndex < 0
        ? Optional.empty()
        : Optional.of(
            new DataUrl(
                address.substring("data:".length(), markerIndex),
                address.substring(markerIndex + BASE64.length())));
  }

  static void copyFields(JsonNode from, ObjectNode to, String... names) {
    Stream.of(names).filter(from::hasNonNull).forEach(it -> to.set(it, from.get(it)));
  }

  /** Returns the stop sequences as a list. */
  static Optional<JsonNode> stopSequences(JsonNode chat) {
    return Optional.of(chat.path("stop"))
        .map(it -> it.isTextual() ? Json.tree(List.of(it)) : it)
        .filter(it -> !it.isEmpty());
  }

  static void requireSingleChoice(JsonNode chat) {
    if (chat.path("n").asInt(1) > 1) {
      throw RefusalException.invalid("it returns only one choice; leave n out");
    }
  }
}
