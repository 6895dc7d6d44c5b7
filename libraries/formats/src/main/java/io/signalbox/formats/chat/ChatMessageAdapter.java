package io.signalbox.formats.chat;

import static io.signalbox.formats.chat.ChatParts.elements;
import static io.signalbox.formats.chat.ChatParts.nonEmpty;
import static io.signalbox.formats.chat.ChatParts.string;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.TranslationLosses;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.JsonDigest;
import io.signalbox.protocol.llm.wire.RawJson;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Changes the messages and tools of a request into the form that a dialect accepts. */
record ChatMessageAdapter(
    ChatDialect dialect,
    boolean keepsDeveloperRole,
    boolean keepsExtensions,
    TranslationLosses losses) {
  private static final String CACHE_CONTROL_NAME = "\"cache_control\"";
  private static final Pattern MISTRAL_ID = Pattern.compile("[A-Za-z0-9]{9}");

  /** Gemini refuses a call without a signature, and documents this value for foreign calls. */
  private static final String NO_SIGNATURE = "skip_thought_signature_validator";

  /**
   * Creates an adapter for one request.
   *
   * @param keepsExtensions whether to keep files in tool results, and the fields that routers pass
   *     on to Anthropic
   */
  RawJson adapt(RawJson request) {
    RawJson result = request;
    if (request.elements("messages").stream().anyMatch(it -> needsChange(request, it))) {
      result = result.with("messages", adaptAll(request.field("messages")));
    }
    if (dialect != ChatDialect.COMPATIBLE
        && request.elements("tools").stream()
            .anyMatch(it -> source(request, it).contains(CACHE_CONTROL_NAME))) {
      JsonNode tools = request.field("tools");
      result = removeCacheMarkers(tools, losses) ? result.with("tools", tools) : result;
    }
    return result;
  }

  /** Returns the bytes as a string that can be searched for ASCII without being decoded. */
  private static String source(RawJson request, RawJson.Span span) {
    return new String(request.bytes(), span.start(), span.length(), StandardCharsets.ISO_8859_1);
  }

  private boolean needsChange(RawJson request, RawJson.Span span) {
    if (!mayNeedChange(source(request, span))) {
      return false;
    }
    ArrayNode message = Json.MAPPER.createArrayNode().add(request.parse(span));
    return !adaptAll(message.deepCopy()).equals(message);
  }

  /** A quoted name inside a string has escaped quotes, so text never matches. */
  private boolean mayNeedChange(String message) {
    return message.contains("thinking_blocks\"")
        || message.contains("is_error\"")
        || (message.contains("\"tool\"")
            && ChatParts.MEDIA_TYPES.stream().anyMatch(it -> message.contains('"' + it + '"')))
        || (dialect != ChatDialect.COMPATIBLE && message.contains(CACHE_CONTROL_NAME))
        || (!keepsDeveloperRole && message.contains("developer\""))
        || (dialect == ChatDialect.GEMINI && message.contains("tool_calls\""))
        || (dialect == ChatDialect.MISTRAL
            && Stream.of(
                    "\"tool_call", "\"reasoning_content\"", "\"extra_content\"", "\"file_data\"")
                .anyMatch(message::contains));
  }

  /** Returns the adapted list. It changes the given messages. */
  ArrayNode adaptAll(JsonNode messages) {
    if (dialect != ChatDialect.COMPATIBLE) {
      removeCacheMarkers(messages, losses);
    }
    ArrayNode adapted = Json.MAPPER.createArrayNode();
    List<JsonNode> moved = new ArrayList<>();
    for (JsonNode it : messages) {
      boolean isResult = role(it).equals("tool");
      if (!isResult) {
        addMoved(adapted, moved);
      }
      if (it instanceof ObjectNode message) {
        adaptMessage(message);
        moved.addAll(isResult && !keepsExtensions ? takeMedia(message) : List.of());
      }
      add(adapted, it);
    }
    addMoved(adapted, moved);
    return adapted;
  }

  private static String role(JsonNode message) {
    return string(message.path("role"));
  }

  private void add(ArrayNode messages, JsonNode message) {
    // Mistral refuses a user message that directly follows a tool result.
    if (dialect == ChatDialect.MISTRAL
        && role(message).equals("user")
        && role(messages.path(messages.size() - 1)).equals("tool")) {
      messages.addObject().put("role", "assistant").put("content", "OK");
    }
    messages.add(message);
  }

  private void addMoved(ArrayNode messages, List<JsonNode> moved) {
    if (!moved.isEmpty()) {
      ObjectNode message = Json.object().put("role", "user");
      message.putArray("content").addAll(moved);
      add(messages, message);
      moved.clear();
    }
  }

  /** A tool message takes only text, so its files move to a user message after all results. */
  private static List<JsonNode> takeMedia(ObjectNode result) {
    JsonNode content = result.path("content");
    List<JsonNode> media = new ArrayList<>();
    List<String> texts = new ArrayList<>();
    for (JsonNode part : elements(content)) {
      if (part.isTextual() || part.has("text")) {
        texts.add(string(part.isTextual() ? part : part.path("text")));
      } else {
        media.add(part);
      }
    }
    if (!media.isEmpty()) {
      texts.add("The files of this result are in the next user message.");
      result.put("content", String.join("\n", texts));
      String heading =
          "These files are the result of tool call " + string(result.path("tool_call_id")) + ":";
      media.addFirst(ChatParts.textPart(heading));
    }
    return media;
  }

  private void adaptMessage(ObjectNode message) {
    if (!keepsExtensions || !ChatThinkingBlocks.hasOnlyThinking(message)) {
      removeField(message, ChatThinkingBlocks.FIELD, losses);
    }
    if (!keepsExtensions) {
      removeField(message, "is_error", losses);
    }
    if (!keepsDeveloperRole && role(message).equals("developer")) {
      message.put("role", "system");
    }
    if (dialect == ChatDialect.GEMINI
        && message.path("tool_calls").path(0) instanceof ObjectNode call
        && !call.hasNonNull(ChatServerFields.EXTRA_CONTENT)) {
      ChatServerFields.writeThoughtSignature(call, NO_SIGNATURE);
    }
    if (dialect == ChatDialect.MISTRAL) {
      adaptForMistral(message);
    }
  }

  /** Mistral refuses unknown fields, and call ids that are not nine letters and digits. */
  private void adaptForMistral(ObjectNode message) {
    shortenId(message, "tool_call_id");
    removeField(message, ChatServerFields.EXTRA_CONTENT, losses);
    for (JsonNode call : ChatAssistantMessages.calls(message)) {
      shortenId((ObjectNode) call, "id");
      removeField(call, ChatServerFields.EXTRA_CONTENT, losses);
    }
    for (JsonNode it : elements(message.path("content"))) {
      if (it instanceof ObjectNode part && part.path("file").has("file_data")) {
        JsonNode file = part.remove("file");
        part.put("type", "document_url").set("document_url", file.get("file_data"));
        nonEmpty(file.path("filename")).ifPresent(name -> part.put("document_name", name));
      }
    }
    String thoughts = string(message.path(ChatServerFields.REASONING_CONTENT));
    message.remove(ChatServerFields.REASONING_CONTENT);
    if (!thoughts.isEmpty()) {
      ChatServerFields.prependThinkingPart(message, thoughts, Json.object());
    }
  }

  private static void shortenId(ObjectNode owner, String name) {
    if (owner.hasNonNull(name) && !MISTRAL_ID.matcher(owner.get(name).asText()).matches()) {
      owner.put(name, JsonDigest.of(owner.get(name)).substring(0, 9));
    }
  }

  /** Removes the markers of messages or tools, and returns whether there were any. */
  static boolean removeCacheMarkers(JsonNode owners, TranslationLosses losses) {
    boolean removed = false;
    for (JsonNode owner : elements(owners)) {
      removed |= removeField(owner, ChatParts.CACHE_CONTROL, losses);
      removed |= removeField(owner.path("function"), ChatParts.CACHE_CONTROL, losses);
      removed |= removeCacheMarkers(owner.path("content"), losses);
      removed |= removeCacheMarkers(owner.path("tool_calls"), losses);
    }
    return removed;
  }

  /** Removes a field, reports it unless it asked for nothing, and returns whether it was there. */
  static boolean removeField(JsonNode owner, String name, TranslationLosses losses) {
    if (!(owner instanceof ObjectNode object) || !object.has(name)) {
      return false;
    }
    JsonNode value = object.remove(name);
    if (!ChatParts.isUnset(value) && !value.equals(BooleanNode.FALSE)) {
      losses.report(name);
    }
    return true;
  }
}
