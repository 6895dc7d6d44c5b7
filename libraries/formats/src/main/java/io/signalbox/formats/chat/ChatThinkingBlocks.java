package io.signalbox.formats.chat;

import static io.signalbox.formats.chat.ChatParts.nonEmpty;
import static io.signalbox.formats.chat.ChatParts.string;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.ContentBlock;
import io.signalbox.formats.ReasoningSignature;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.llm.ModelApi;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Converts the message field {@code thinking_blocks}, in which a client carries signed reasoning
 * and native blocks from one turn to the next. The entries are Anthropic's blocks, and a signature
 * of any other issuer is wrapped. If reasoning or text follows other output, entries of the types
 * {@code text} and {@code tool_use} keep the order, which providers verify.
 */
final class ChatThinkingBlocks {
  static final String FIELD = "thinking_blocks";

  static boolean isCarried(ContentBlock block) {
    return block instanceof ContentBlock.Reasoning || block instanceof ContentBlock.Native;
  }

  /** Returns whether the message has none of the entries that only the gateway can read. */
  static boolean hasOnlyThinking(JsonNode message) {
    var entries = message.path(FIELD).valueStream();
    return entries.allMatch(it -> string(it.path("type")).endsWith("thinking"));
  }

  static ArrayNode write(List<ContentBlock> blocks) {
    var later = blocks.stream().dropWhile(ChatThinkingBlocks::isCarried).skip(1);
    boolean keepsOrder = later.anyMatch(it -> isCarried(it) || it instanceof ContentBlock.Text);
    ArrayNode entries = Json.MAPPER.createArrayNode();
    for (ContentBlock block : blocks) {
      if (block instanceof ContentBlock.Reasoning it) {
        entries.add(writeReasoning(it));
      } else if (block instanceof ContentBlock.Native it) {
        entries.add(writeNative(it));
      } else if (keepsOrder && block instanceof ContentBlock.Text it) {
        entries.add(ChatParts.textPart(it.text()));
      } else if (keepsOrder && block instanceof ContentBlock.ToolCall) {
        entries.addObject().put("type", "tool_use");
      }
    }
    return entries;
  }

  static ObjectNode writeReasoning(ContentBlock.Reasoning reasoning) {
    Optional<ReasoningSignature> signature = reasoning.signature();
    if (signature.filter(it -> it.redacted() && it.issuer() == ModelApi.ANTHROPIC).isPresent()) {
      return Json.object().put("type", "redacted_thinking").put("data", signature.get().value());
    }
    ObjectNode entry = Json.object().put("type", "thinking").put("thinking", reasoning.text());
    signature.ifPresent(it -> entry.put("signature", it.toWire(ModelApi.ANTHROPIC)));
    return entry;
  }

  private static JsonNode writeNative(ContentBlock.Native block) {
    return block.api() == ModelApi.ANTHROPIC
        ? block.value().deepCopy()
        : Json.object()
            .put("type", "native")
            .put("api", block.api().id())
            .put("name", block.type())
            .set("value", block.value().deepCopy());
  }

  /**
   * Puts a message's blocks in their original order.
   *
   * @param content the blocks of the message's content, which win over edited copies of its text
   * @param calls each tool call, preceded by its signatures
   */
  static List<ContentBlock> read(
      List<JsonNode> entries, List<ContentBlock> content, List<List<ContentBlock>> calls) {
    boolean usesCopies = !entries.isEmpty() && hasCurrentCopies(entries, content);
    boolean hasCopies = entries.stream().anyMatch(it -> it.has("text"));
    List<ContentBlock> unplaced =
        content.stream().filter(it -> !(usesCopies && it instanceof ContentBlock.Text)).toList();
    Iterator<List<ContentBlock>> remainingCalls = calls.iterator();
    List<ContentBlock> blocks = new ArrayList<>();
    for (JsonNode entry : entries) {
      String type = string(entry.path("type"));
      if (type.equals("text")) {
        blocks.addAll(unplaced);
        unplaced = List.of();
        if (usesCopies) {
          blocks.add(new ContentBlock.Text(string(entry.path("text"))));
        }
      } else if (type.equals("tool_use")) {
        if (!hasCopies) {
          blocks.addAll(unplaced);
          unplaced = List.of();
        }
        blocks.addAll(remainingCalls.hasNext() ? remainingCalls.next() : List.of());
      } else if (!type.isEmpty()) {
        blocks.add(readEntry(type, entry));
      }
    }
    blocks.addAll(unplaced);
    remainingCalls.forEachRemaining(blocks::addAll);
    return blocks;
  }

  private static boolean hasCurrentCopies(List<JsonNode> entries, List<ContentBlock> content) {
    var textEntries = entries.stream().filter(it -> string(it.path("type")).equals("text"));
    String copies = textEntries.map(it -> string(it.path("text"))).collect(Collectors.joining());
    var texts = content.stream().filter(ContentBlock.Text.class::isInstance).toList();
    return texts.equals(List.of(new ContentBlock.Text(copies)));
  }

  private static ContentBlock readEntry(String type, JsonNode entry) {
    Optional<ModelApi> api = ModelApi.parse(string(entry.path("api")));
    if (type.equals("native") && api.isPresent()) {
      return new ContentBlock.Native(api.get(), string(entry.path("name")), entry.path("value"));
    }
    return switch (type) {
      case "thinking" ->
          new ContentBlock.Reasoning(
              string(entry.path("thinking")),
              nonEmpty(entry.path("signature"))
                  .map(it -> ReasoningSignature.fromWire(ModelApi.ANTHROPIC, it)));
      case "redacted_thinking" ->
          new ContentBlock.Reasoning(
              "",
              nonEmpty(entry.path("data"))
                  .map(it -> new ReasoningSignature(ModelApi.ANTHROPIC, it, true)));
      default -> new ContentBlock.Native(ModelApi.ANTHROPIC, type, entry);
    };
  }
}
