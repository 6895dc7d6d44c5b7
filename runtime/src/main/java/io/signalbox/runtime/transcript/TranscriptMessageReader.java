package io.signalbox.runtime.transcript;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.job.ToolResultNormalizer;
import io.signalbox.protocol.local.LocalToolCall;
import io.signalbox.protocol.support.json.UntrustedJson;
import io.signalbox.runtime.transcript.TranscriptPart.AgentText;
import io.signalbox.runtime.transcript.TranscriptPart.Call;
import io.signalbox.runtime.transcript.TranscriptPart.Instructions;
import io.signalbox.runtime.transcript.TranscriptPart.Other;
import io.signalbox.runtime.transcript.TranscriptPart.Result;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reads one message of Chat Completions, Responses, Anthropic or Gemini. Unlike the codecs, it
 * needs no other message and refuses nothing: whatever it does not know becomes untrusted content.
 */
final class TranscriptMessageReader {

  private static final Set<String> TEXT_TYPES = Set.of("text", "input_text", "output_text", "");
  private static final Set<String> REASONING_TYPES =
      Set.of("thinking", "redacted_thinking", "reasoning", "refusal");
  private static final Set<String> CLIENT_CALL_ITEMS =
      Set.of(
          "function_call",
          "custom_tool_call",
          "local_shell_call",
          "shell_call",
          "apply_patch_call",
          "computer_call");

  /** These fields hold encoded files, signatures or labels, and no text that a model reads. */
  private static final Pattern OPAQUE_FIELD =
      Pattern.compile(
          "type|id|role|cache_control|.*(?i:signature|mime_?type|media_type)|encrypted_.*|file_data|image_url|inline_?[dD]ata|input_audio");

  private static final int MAX_LABEL_LENGTH = 64;

  private final List<TranscriptPart> parts = new ArrayList<>();
  private final List<String> texts = new ArrayList<>();

  private TranscriptMessageReader() {}

  /** Reads an element of the conversation. A bare string is a user message. */
  static List<TranscriptPart> readMessage(JsonNode message) {
    TranscriptMessageReader reader = new TranscriptMessageReader();
    reader.read(message);
    return List.copyOf(reader.parts);
  }

  /** Reads the value of the request's field for the system prompt. */
  static List<TranscriptPart> readSystem(JsonNode system) {
    return readMessage(
        Json.object()
            .put("role", "system")
            .set("content", system.has("parts") ? system.get("parts") : system));
  }

  private void read(JsonNode message) {
    String role = message.path("role").asText("").toLowerCase(Locale.ROOT);
    String type = message.path("type").asText("");
    if (role.isEmpty() && !type.isEmpty() && !type.equals("message")) {
      readItem(type, message);
    } else if ((role.equals("tool") || role.equals("function")) && !message.has("parts")) {
      parts.add(
          result(message.path("tool_call_id"), message.path("name"), message.path("content")));
    } else {
      JsonNode content = message.isTextual() ? message : first(message, "content", "parts");
      (content.isArray() ? content.valueStream() : Stream.of(content)).forEach(this::readBlock);
      addTexts(role, message.path("name").asText(""));
      message
          .path("tool_calls")
          .forEach(it -> parts.add(call(it.path("id"), first(it, "function", "custom"))));
      if (message.path("function_call").isObject()) {
        parts.add(call(message.path("id"), message.get("function_call")));
      }
    }
  }

  private void addTexts(String role, String author) {
    String text = String.join("\n", texts);
    if (text.isBlank()) {
      return;
    }
    parts.add(
        switch (role) {
          case "system", "developer" -> new Instructions(text);
          case "assistant", "model" -> new AgentText(text, UserMessageSplitter.isAction(text));
          case "user", "" -> UserMessageSplitter.split(texts, author);
          default -> new Other("a message with the role " + label(role), text);
        });
  }

  /** Reads an item of the Responses API that is not a message. */
  private void readItem(String type, JsonNode item) {
    if (CLIENT_CALL_ITEMS.contains(type)) {
      String name = item.path("name").asText(type.substring(0, type.length() - "_call".length()));
      parts.add(new Call(item.path("call_id").asText(""), name, arguments(item)));
    } else if (type.endsWith("_call_output")) {
      parts.add(result(first(item, "call_id", "id"), item.path("name"), item.path("output")));
    } else if (!REASONING_TYPES.contains(type)) {
      parts.add(other(item));
    }
  }

  private void readBlock(JsonNode block) {
    String type = block.path("type").asText("");
    JsonNode call = first(block, "functionCall", "function_call");
    JsonNode response = first(block, "functionResponse", "function_response");
    if (block.isTextual()) {
      texts.add(block.textValue());
    } else if (type.equals("tool_use")) {
      parts.add(call(block.path("id"), block));
    } else if (type.equals("tool_result")) {
      parts.add(result(block.path("tool_use_id"), block.path("name"), block.path("content")));
    } else if (call.isObject()) {
      parts.add(call(call.path("id"), call));
    } else if (response.isObject()) {
      parts.add(result(response.path("id"), response.path("name"), response.path("response")));
    } else if (block.isEmpty()
        || REASONING_TYPES.contains(type)
        || block.path("thought").asBoolean()) {
      return;
    } else if (TEXT_TYPES.contains(type) && block.path("text").isTextual()) {
      texts.add(block.get("text").textValue());
    } else {
      parts.add(other(block));
    }
  }

  private static Call call(JsonNode id, JsonNode call) {
    return new Call(id.asText(""), call.path("name").asText(""), arguments(call));
  }

  private static JsonNode arguments(JsonNode call) {
    JsonNode value = first(call, "arguments", "input", "args", "action", "operation");
    return value.isObject() ? value : LocalToolCall.parse("", "", value.asText("")).arguments();
  }

  private static Result result(JsonNode id, JsonNode name, JsonNode content) {
    boolean isBlocks = content.isArray() && content.valueStream().allMatch(it -> it.has("type"));
    String text =
        content.isContainerNode() && !isBlocks ? content.toString() : readableText(content);
    return new Result(
        id.asText(""), name.asText(""), structured(ToolResultNormalizer.normalize(text)));
  }

  /** The gateway's own agents see the structure of a result, so it is restored. */
  private static JsonNode structured(String text) {
    try {
      return text.startsWith("{") || text.startsWith("[")
          ? UntrustedJson.STRICT_READER.readTree(text)
          : TextNode.valueOf(text);
    } catch (JsonProcessingException _) {
      return TextNode.valueOf(text);
    }
  }

  /** Reads a block that only its API defines. */
  static Other other(JsonNode block) {
    String type = block.path("type").asText("");
    return new Other(
        type.isEmpty() ? "an attachment" : "content of the type " + label(type),
        readableText(block));
  }

  private static String readableText(JsonNode node) {
    if (node.isArray()) {
      return node.valueStream()
          .map(TranscriptMessageReader::readableText)
          .collect(Collectors.joining("\n"));
    }
    if (!node.isObject()) {
      return node.asText("");
    }
    return node.propertyStream()
        .filter(
            it ->
                !OPAQUE_FIELD.matcher(it.getKey()).matches()
                    && !node.path("type").asText().equals("base64"))
        .map(it -> readableText(it.getValue()))
        .collect(Collectors.joining("\n"));
  }

  /** Shortens a name from the transcript for use in the name of a source. */
  static String label(String name) {
    return name.length() <= MAX_LABEL_LENGTH
        ? name
        : name.substring(0, name.offsetByCodePoints(0, MAX_LABEL_LENGTH / 2)) + "...";
  }

  /** Returns the first of the fields that has a value, or a missing node. */
  static JsonNode first(JsonNode object, String... fields) {
    return Stream.of(fields)
        .filter(object::hasNonNull)
        .findFirst()
        .map(object::get)
        .orElse(MissingNode.getInstance());
  }
}
