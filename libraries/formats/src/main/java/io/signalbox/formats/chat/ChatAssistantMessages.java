package io.signalbox.formats.chat;

import static io.signalbox.formats.chat.ChatParts.elements;
import static io.signalbox.formats.chat.ChatParts.string;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.ContentBlock;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.llm.ModelApi;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Converts an assistant's message, in the form that clients receive and send back. */
public final class ChatAssistantMessages {
  /**
   * Reads a message and never throws.
   *
   * @param seed determines the ids of the tool calls that have none
   */
  static List<ContentBlock> read(JsonNode message, Supplier<JsonNode> seed) {
    List<ContentBlock> content = new ArrayList<>(ChatServerFields.readThoughtSignature(message));
    Stream.of("content", "images", "attachments")
        .flatMap(it -> ChatParts.read(message.path(it)).stream())
        .filter(it -> !(it instanceof ContentBlock.Text text && text.text().isEmpty()))
        .filter(it -> !(it instanceof ContentBlock.Native part && part.value().has("thinking")))
        .forEach(content::add);
    if (!string(message.path("refusal")).isBlank()) {
      content.add(new ContentBlock.Refusal(string(message.path("refusal"))));
    }
    List<JsonNode> entries = elements(message.path(ChatThinkingBlocks.FIELD));
    List<ContentBlock> blocks = new ArrayList<>();
    if (entries.stream().allMatch(it -> string(it.path("thinking")).isEmpty())) {
      blocks.addAll(ChatServerFields.readReasoning(message));
    }
    blocks.addAll(ChatThinkingBlocks.read(entries, content, readCalls(message, seed)));
    return blocks;
  }

  private static List<List<ContentBlock>> readCalls(JsonNode message, Supplier<JsonNode> seed) {
    List<JsonNode> calls = calls(message);
    if (calls.isEmpty() && ChatToolCalls.isNamed(message.path("function_call"))) {
      calls = List.of(Json.object().<JsonNode>set("function", message.get("function_call")));
    }
    Iterator<String> ids = ChatToolCalls.ids(calls, seed).iterator();
    List<List<ContentBlock>> groups = new ArrayList<>();
    for (JsonNode call : calls) {
      List<ContentBlock> group = new ArrayList<>(ChatServerFields.readCallSignatures(call));
      group.add(ChatToolCalls.read(call, ids.next()));
      groups.add(group);
    }
    return groups;
  }

  static List<JsonNode> calls(JsonNode message) {
    return elements(message.path("tool_calls")).stream().filter(JsonNode::isObject).toList();
  }

  /** Writes a message from which {@link #read} gets the signatures back in their places. */
  public static ObjectNode write(List<ContentBlock> blocks) {
    ObjectNode message = Json.object().put("role", "assistant").putNull("content");
    Map<String, StringBuilder> texts = new LinkedHashMap<>();
    List<ContentBlock> ordered = new ArrayList<>();
    boolean hasOutput = false;
    for (ContentBlock block : blocks) {
      switch (block) {
        case ContentBlock.Text it -> append(texts, "content", it.text());
        case ContentBlock.Refusal it -> append(texts, "refusal", it.text());
        case ContentBlock.Reasoning it ->
            append(texts, ChatServerFields.REASONING_CONTENT, it.text());
        case ContentBlock.ToolCall it -> {
          ObjectNode call = ChatToolCalls.write(it);
          moveThoughtSignature(ordered, call);
          message.withArrayProperty("tool_calls").add(call);
        }
        case ContentBlock.Media it ->
            message
                .withArrayProperty(it.isImage() ? "images" : "attachments")
                .add(ChatParts.writePart(it));
        case ContentBlock.ToolResult it ->
            message.withArrayProperty("attachments").add(ChatParts.writePart(it));
        case ContentBlock.Native _ -> {}
      }
      if (block instanceof ContentBlock.Text && !hasOutput) {
        moveThoughtSignature(ordered, message);
      }
      hasOutput |= !(block instanceof ContentBlock.Reasoning);
      ordered.add(block);
    }
    texts.forEach((name, text) -> message.put(name, text.toString()));
    if (ordered.stream().anyMatch(ChatAssistantMessages::needsThinkingBlocks)) {
      message.set(ChatThinkingBlocks.FIELD, ChatThinkingBlocks.write(ordered));
    }
    return message;
  }

  private static void append(Map<String, StringBuilder> texts, String field, String text) {
    if (!text.isEmpty()) {
      texts.computeIfAbsent(field, _ -> new StringBuilder()).append(text);
    }
  }

  /** Gemini's signature belongs to the block that follows it, where Gemini's clients expect it. */
  private static void moveThoughtSignature(List<ContentBlock> earlier, ObjectNode owner) {
    if (!earlier.isEmpty()
        && earlier.getLast() instanceof ContentBlock.Reasoning(String text, var signature)
        && text.isEmpty()
        && signature.filter(it -> it.issuer() == ModelApi.GEMINI && !it.redacted()).isPresent()) {
      ChatServerFields.writeThoughtSignature(owner, signature.get().value());
      earlier.removeLast();
    }
  }

  private static boolean needsThinkingBlocks(ContentBlock block) {
    return block instanceof ContentBlock.Native
        || (block instanceof ContentBlock.Reasoning it && it.signature().isPresent());
  }
}
