package io.signalbox.agents.model;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Refusing;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Pure functions on chat completions, the internal format to and from which every provider's format
 * is translated.
 */
final class Chats {
  /** The message field that holds Anthropic's content blocks, which must be sent back unchanged. */
  static final String BLOCKS = "thinking_blocks";

  static final String THOUGHTS = "reasoning_content";

  /** The field of a tool message that marks it as a failure. */
  static final String FAILED = "is_error";

  private static final String BASE64 = ";base64,";

  private Chats() {}

  /** Builds the chat request for one of the gateway's own agents. */
  static ObjectNode of(ModelRequest request, ToolNames names) {
    ObjectNode chat = Json.object().put("model", request.model());
    ArrayNode messages = chat.putArray("messages");
    messages.addObject().put("role", "system").put("content", request.system());
    request.lines().forEach(line -> messages.add(message(line, names)));
    for (var tool : request.tools()) {
      chat.withArrayProperty("tools")
          .addObject()
          .put("type", "function")
          .putObject("function")
          .put("name", names.wire(tool.name()))
          .put("description", tool.description())
          .set("parameters", ToolSchema.of(tool.parameters()));
    }
    return chat.put("max_tokens", request.agent().limits().maxOutputTokens());
  }

  private static ObjectNode message(Line line, ToolNames names) {
    return switch (line) {
      case Line.User user -> Json.object().put("role", "user").put("content", user.text());
      case Line.Agent agent ->
          said(
              agent.text(),
              agent.calls().stream()
                  .map(it -> new Reply.Wanted(it.id(), names.wire(it.tool()), it.arguments()))
                  .toList(),
              agent.attached().orElseGet(Json::object));
      case Line.Tool tool ->
          Json.object()
              .put("role", "tool")
              .put("tool_call_id", tool.callId())
              .put("content", tool.text())
              .put(FAILED, tool.failed());
    };
  }

  private static ObjectNode said(String text, List<Reply.Wanted> wanted, JsonNode attached) {
    ObjectNode message =
        Json.object().put("role", "assistant").put("content", text.isBlank() ? null : text);
    if (attached.isObject()) {
      message.setAll(object(attached));
    } else {
      message.set(attached.isArray() ? BLOCKS : THOUGHTS, attached);
    }
    message.remove("tool_calls");
    for (Reply.Wanted it : wanted) {
      ArrayNode calls = message.withArrayProperty("tool_calls");
      ObjectNode call =
          object(attached.path("tool_calls").path(calls.size()))
              .put("id", it.id())
              .put("type", "function");
      calls.add(
          call.<JsonNode>set(
              "function",
              object(call.path("function"))
                  .put("name", it.tool())
                  .put("arguments", Reply.shown(it.arguments()).toString())));
    }
    return message;
  }

  /** Returns a copy of the node, or an empty object if the node is not an object. */
  static ObjectNode object(JsonNode node) {
    return node instanceof ObjectNode object ? object.deepCopy() : Json.object();
  }

  static ObjectNode completion(Reply reply) {
    ObjectNode message =
        said(reply.text(), reply.calls(), reply.attached().orElseGet(Json::object));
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
  static List<JsonNode> parts(JsonNode message) {
    JsonNode content = message.path("content");
    return content.isArray()
        ? content.valueStream().toList()
        : List.of(Json.object().put("type", "text").put("text", content.asText("")));
  }

  /** The content of a {@code data:} URL. */
  record Inline(String mediaType, String base64) {}

  static Optional<Inline> inline(String address) {
    int cut = address.startsWith("data:") ? address.indexOf(BASE64) : -1;
    return cut < 0
        ? Optional.empty()
        : Optional.of(
            new Inline(
                address.substring("data:".length(), cut),
                address.substring(cut + BASE64.length())));
  }

  static void copy(JsonNode from, ObjectNode to, String... names) {
    Stream.of(names).filter(from::hasNonNull).forEach(it -> to.set(it, from.get(it)));
  }

  /** Returns the stop sequences as a list. */
  static Optional<JsonNode> stops(JsonNode chat) {
    return Optional.of(chat.path("stop"))
        .map(it -> it.isTextual() ? Json.tree(List.of(it)) : it)
        .filter(it -> !it.isEmpty());
  }

  static void oneChoice(JsonNode chat) {
    if (chat.path("n").asInt(1) > 1) {
      throw Refusing.invalid("it returns only one choice; leave n out");
    }
  }
}
