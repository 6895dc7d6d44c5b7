package io.signalbox.formats.chat;

import static io.signalbox.formats.chat.ChatParts.elements;
import static io.signalbox.formats.chat.ChatParts.string;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.formats.CacheMarker;
import io.signalbox.formats.ContentBlock;
import io.signalbox.formats.Prompt;
import io.signalbox.formats.TranslationLosses;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.llm.ModelApi;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;

/** Reads the messages of a client's request into the neutral model. */
final class ChatRequestReader {
  private static final Set<String> MESSAGE_FIELDS =
      Set.of("role", "content", ChatParts.CACHE_CONTROL);
  private static final Set<String> RESULT_FIELDS =
      Set.of("role", "content", ChatParts.CACHE_CONTROL, "tool_call_id", "name", "is_error");
  private static final Set<String> ASSISTANT_FIELDS =
      Set.of(
          "role",
          "content",
          "tool_calls",
          "function_call",
          "refusal",
          "images",
          "attachments",
          "reasoning",
          "reasoning_details",
          ChatParts.CACHE_CONTROL,
          ChatThinkingBlocks.FIELD,
          ChatServerFields.REASONING_CONTENT,
          ChatServerFields.EXTRA_CONTENT);

  private final TranslationLosses losses;
  private final List<ContentBlock.Text> system = new ArrayList<>();
  private final List<Prompt.Turn> turns = new ArrayList<>();
  private final List<ContentBlock> results = new ArrayList<>();

  /** The ids of the last assistant message's calls that have no result yet. */
  private final SequencedSet<String> openCalls = new LinkedHashSet<>();

  private final Set<String> answeredCalls = new HashSet<>();

  private ChatRequestReader(TranslationLosses losses) {
    this.losses = losses;
  }

  static Prompt read(JsonNode request, TranslationLosses losses) {
    List<JsonNode> messages = elements(request.path("messages"));
    if (messages.isEmpty()) {
      throw RefusalException.invalid("'messages' must be a list of messages, each with a role.");
    }
    ChatRequestReader reader = new ChatRequestReader(losses);
    for (int i = 0; i < messages.size(); i++) {
      reader.add(messages.get(i), "messages[" + i + "]");
    }
    reader.endResults();
    Prompt.Tools tools = ChatToolsReader.read(request, losses);
    return new Prompt(reader.system, reader.turns, tools, ChatOptionsReader.read(request, losses));
  }

  private void add(JsonNode message, String path) {
    JsonNode content = message.path("content");
    if (!content.isTextual() && !content.isArray() && !ChatParts.isUnset(content)) {
      throw RefusalException.invalid("'" + path + ".content' must be a string or a list of parts.");
    }
    switch (string(message.path("role"))) {
      case "system", "developer" -> addInstructions(content(message, path), path);
      case "user" -> addTurn(Prompt.Role.USER, content(message, path));
      case "assistant" -> addAssistant(message, path);
      case "tool", "function" -> addResult(message, path);
      default ->
          throw RefusalException.invalid(
              "'" + path + ".role' must be system, developer, user, assistant, tool or function.");
    }
  }

  private List<ContentBlock> content(JsonNode message, String path) {
    reportUnknown(message, MESSAGE_FIELDS);
    return checked(ChatParts.read(message.path("content")), message, path);
  }

  private void reportUnknown(JsonNode message, Set<String> known) {
    message.properties().stream()
        .filter(it -> !known.contains(it.getKey()) && !ChatParts.isUnset(it.getValue()))
        .filter(it -> !it.getValue().equals(BooleanNode.FALSE))
        .forEach(it -> losses.report("messages." + it.getKey()));
  }

  /** Refuses malformed parts, and moves the message's cache marker to its last block. */
  private static List<ContentBlock> checked(
      List<ContentBlock> blocks, JsonNode message, String path) {
    for (ContentBlock block : blocks) {
      if (block instanceof ContentBlock.Native it
          && it.api() == ModelApi.CHAT
          && (it.type().equals("text") || ChatParts.MEDIA_TYPES.contains(it.type()))) {
        throw RefusalException.invalid(
            "'%s.content' has a part of type '%s' without its data.".formatted(path, it.type()));
      }
    }
    return ChatParts.markLast(blocks, ChatParts.readCache(message));
  }

  private void addInstructions(List<ContentBlock> blocks, String path) {
    if (!blocks.stream().allMatch(ContentBlock.Text.class::isInstance)) {
      throw RefusalException.invalid(
          "'" + path + ".content' may hold only text. Move other parts to a user message.");
    }
    if (turns.isEmpty() && results.isEmpty()) {
      blocks.forEach(it -> system.add((ContentBlock.Text) it));
    } else {
      addTurn(Prompt.Role.SYSTEM, blocks);
    }
  }

  private void addAssistant(JsonNode message, String path) {
    reportUnknown(message, ASSISTANT_FIELDS);
    List<ContentBlock> blocks =
        ChatAssistantMessages.read(
            ChatParts.copy(message).retain(ASSISTANT_FIELDS), () -> TextNode.valueOf(path));
    openCalls.clear();
    answeredCalls.clear();
    for (ContentBlock block : blocks) {
      if (block instanceof ContentBlock.ToolCall call) {
        if (call.name().isEmpty()) {
          throw RefusalException.invalid("'" + path + ".tool_calls' has a call without a name.");
        }
        openCalls.add(call.id());
      }
    }
    addTurn(Prompt.Role.ASSISTANT, checked(blocks, message, path));
  }

  private void addResult(JsonNode message, String path) {
    reportUnknown(message, RESULT_FIELDS);
    List<ContentBlock> content = checked(ChatParts.read(message.path("content")), message, path);
    Optional<CacheMarker> cache =
        content.stream().flatMap(it -> ChatParts.cacheOf(it).stream()).reduce((_, last) -> last);
    results.add(
        new ContentBlock.ToolResult(
            callId(message, path),
            content.stream().map(it -> ChatParts.withCache(it, Optional.empty())).toList(),
            message.path("is_error").asBoolean(),
            cache.or(() -> ChatParts.readCache(message))));
  }

  /** A legacy result has no id, and a repeated id was replaced, so both answer the next call. */
  private String callId(JsonNode result, String path) {
    String id = result.path("tool_call_id").asText("");
    boolean isRepeated = !answeredCalls.add(id);
    if ((id.isEmpty() || id.equals("null") || isRepeated) && !openCalls.isEmpty()) {
      return openCalls.removeFirst();
    }
    if (id.isEmpty()) {
      throw RefusalException.invalid(
          "'" + path + "' answers no tool call. Set 'tool_call_id' to the id of the call.");
    }
    openCalls.remove(id);
    return id;
  }

  private void addTurn(Prompt.Role role, List<ContentBlock> blocks) {
    endResults();
    turns.add(new Prompt.Turn(role, blocks));
  }

  private void endResults() {
    if (!results.isEmpty()) {
      turns.add(new Prompt.Turn(Prompt.Role.USER, results));
      results.clear();
    }
  }
}
