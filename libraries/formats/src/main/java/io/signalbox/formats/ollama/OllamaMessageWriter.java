package io.signalbox.formats.ollama;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.formats.CacheMarker;
import io.signalbox.formats.ContentBlock;
import io.signalbox.formats.ContentBlock.MediaSource;
import io.signalbox.formats.Prompt;
import io.signalbox.formats.TranslationLosses;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.model.ChatFormat;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;

/** Writes the conversation of a request to Ollama, which takes only text and inline images. */
final class OllamaMessageWriter {
  private final TranslationLosses losses;
  private final ArrayNode messages = Json.MAPPER.createArrayNode();

  /** Ollama identifies a result by the name of its tool. */
  private final Map<String, String> toolNamesByCallId = new HashMap<>();

  private OllamaMessageWriter(TranslationLosses losses) {
    this.losses = losses;
  }

  static ArrayNode write(Prompt prompt, TranslationLosses losses) {
    OllamaMessageWriter writer = new OllamaMessageWriter(losses);
    if (!prompt.system().isEmpty()) {
      writer.add("system", prompt.system());
    }
    prompt
        .turns()
        .forEach(it -> writer.add(it.role().name().toLowerCase(Locale.ROOT), it.blocks()));
    return writer.messages;
  }

  private void add(String role, List<? extends ContentBlock> blocks) {
    ObjectNode message = message(role, blocks);
    if (blocks.isEmpty() || !blocks.stream().allMatch(ContentBlock.ToolResult.class::isInstance)) {
      messages.add(message);
    }
  }

  /** Adds the tool results among the blocks, and returns the message of the other blocks. */
  private ObjectNode message(String role, List<? extends ContentBlock> blocks) {
    boolean isReply = role.equals("assistant");
    ObjectNode message = Json.object().put("role", role);
    StringBuilder thinking = new StringBuilder();
    StringJoiner text = new StringJoiner(isReply ? "" : "\n\n");
    for (ContentBlock block : blocks) {
      switch (block) {
        case ContentBlock.Text it -> {
          text.add(it.text());
          report(it.cache());
        }
        case ContentBlock.Refusal it -> text.add(it.text());
        case ContentBlock.Media it -> addMedia(it, message, text);
        case ContentBlock.ToolCall it -> addCall(it, message);
        case ContentBlock.ToolResult it -> addResult(it);
        case ContentBlock.Reasoning it -> {
          it.signature().ifPresent(_ -> losses.report("reasoning.signature"));
          thinking.append(it.text());
        }
        case ContentBlock.Native it when isReply -> losses.report("content." + it.type());
        case ContentBlock.Native it -> throw refusal("content of type '" + it.type() + "'");
      }
    }
    if (!thinking.isEmpty()) {
      message.put("thinking", thinking.toString());
    }
    return message.put("content", text.toString());
  }

  private void addMedia(ContentBlock.Media media, ObjectNode message, StringJoiner text) {
    report(media.cache());
    if (!(media.source() instanceof MediaSource.Inline(String base64))) {
      throw refusal("the address or id of a file");
    }
    if (media.isImage()) {
      message.withArrayProperty("images").add(base64);
    } else if (media.mediaType().startsWith("text/")) {
      try {
        text.add(new String(Base64.getMimeDecoder().decode(base64), StandardCharsets.UTF_8));
      } catch (IllegalArgumentException _) {
        throw RefusalException.invalid("The data of a text file is not valid Base64.");
      }
    } else {
      throw refusal("a file of type " + media.mediaType());
    }
  }

  private void addCall(ContentBlock.ToolCall call, ObjectNode message) {
    report(call.cache());
    toolNamesByCallId.put(call.id(), call.name());
    JsonNode arguments = ChatFormat.arguments(TextNode.valueOf(call.arguments()));
    message
        .withArrayProperty("tool_calls")
        .addObject()
        .put("id", call.id())
        .putObject("function")
        .put("name", call.name())
        .set(
            "arguments",
            arguments.isObject() ? arguments : Json.object().set("unreadable", arguments));
  }

  private void addResult(ContentBlock.ToolResult result) {
    report(result.cache());
    if (result.failed()) {
      losses.report("is_error");
    }
    ObjectNode message = message("tool", result.content()).put("tool_call_id", result.callId());
    Optional.ofNullable(toolNamesByCallId.get(result.callId()))
        .ifPresent(it -> message.put("tool_name", it));
    messages.add(message);
  }

  private void report(Optional<CacheMarker> cache) {
    cache.ifPresent(_ -> losses.report("cache_control"));
  }

  private static RefusalException refusal(String content) {
    return RefusalException.invalid(
        "Ollama does not accept " + content + ". Send only text, and images as data: addresses.");
  }
}
