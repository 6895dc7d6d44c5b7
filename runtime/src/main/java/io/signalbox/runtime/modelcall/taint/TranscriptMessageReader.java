package io.signalbox.runtime.modelcall.taint;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.job.ToolResultNormalizer;
import io.signalbox.protocol.local.LocalToolCall;
import io.signalbox.protocol.support.json.UntrustedJson;
import io.signalbox.runtime.modelcall.taint.TranscriptPart.AgentText;
import io.signalbox.runtime.modelcall.taint.TranscriptPart.Call;
import io.signalbox.runtime.modelcall.taint.TranscriptPart.Instructions;
import io.signalbox.runtime.modelcall.taint.TranscriptPart.Other;
import io.signalbox.runtime.modelcall.taint.TranscriptPart.Result;
import io.signalbox.runtime.modelcall.taint.TranscriptPart.UserText;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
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
    JsonNode content = system.has("parts") ? system.get("parts") : system;
    return readMessage(Json.object().put("role", "system").set("content", content));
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
    return text.startsWith("{") || text.startsWith("[")
        ? UntrustedJson.parseStrictly(text).orElseGet(() -> TextNode.valueOf(text))
        : TextNode.valueOf(text);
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
    boolean isEncoded = node.path("type").asText().equals("base64");
    return node.propertyStream()
        .filter(it -> !OPAQUE_FIELD.matcher(it.getKey()).matches() && !isEncoded)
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
    var present = Stream.of(fields).filter(object::hasNonNull).findFirst();
    return present.map(object::get).orElse(MissingNode.getInstance());
  }

  /**
   * Separates what a person typed from what clients and frameworks put into user messages:
   * reminders, observations, summaries and the words of other agents.
   */
  private static final class UserMessageSplitter {

    /** The message that begins like this is written entirely by software. */
    private static final Pattern GENERATED =
        Pattern.compile(
            "(?i)\\s*(?:[#*\\[]{0,3} ?(?:(?:tool|function)[ _](?:call )?(?:results?|outputs?|responses?)"
                + "|observations?|call id|exitcode|execution (?:logs|results?)|code output|for context)"
                + "\\b[^\\n:]{0,80}[:\\]\\n]"
                + "|\\[[^\\]\\n]{1,300}\\] (?:result|said):"
                + "|this session is being continued from|another language model started to solve"
                + "|here is a summary of the conversation|# AGENTS\\.md instructions"
                + "|(?:result of calling|called) the \\w{1,64} tool)");

    /** Everything from such a line on is a scratchpad or the output of another task. */
    private static final Pattern APPENDED =
        Pattern.compile(
            "(?m)^(?:Observation:|Action Input:|This is the context you're working with:)");

    private static final Pattern OPENING_TAG =
        Pattern.compile("<([A-Za-z][\\w-]{0,63})(?:\\s[^<>]{0,500})?>");

    /** Some clients mark the user's own words with these tags. */
    private static final Pattern TASK_TAG = Pattern.compile("\\s*<(task|user_query|user_message)>");

    private static final Pattern INTERRUPTION =
        Pattern.compile(
            "\\[Request interrupted by user[a-z ]{0,20}\\]\\s*|<turn_aborted>[^<]{0,1000}</turn_aborted>\\s*");

    /** A line such as "Action: Cancel the order" is prose, because it names no tool. */
    private static final Pattern ACTION =
        Pattern.compile(
            "(?m)^(?:Action:(?! \\p{L}+ \\p{L})|Action Input:|Calling tools:|Code:\\s*$)|<(?:code|tool_call|tool_use|function_calls)>"
                + "|\"action_input\"\\s*:|</[a-z]{1,20}_[a-z_]{1,40}>\\s*\\z");

    /** Returns whether a reply without tool calls asks its framework to execute something. */
    static boolean isAction(String reply) {
      return ACTION.matcher(reply).find();
    }

    /**
     * Splits the text blocks of one message.
     *
     * @param author the message's {@code name}, or an empty string
     */
    static UserText split(List<String> blocks, String author) {
      List<String> typed = new ArrayList<>();
      List<String> inserted = new ArrayList<>();
      boolean isGenerated = false;
      boolean interrupts = false;
      for (String block : blocks) {
        if (!isGenerated && INTERRUPTION.matcher(block).matches()) {
          interrupts = true;
          continue;
        }
        // A block that ends with its closing tag says nothing about the blocks after it.
        boolean startsGenerated = GENERATED.matcher(block).lookingAt();
        isGenerated |= startsGenerated && !block.stripTrailing().endsWith("</INSTRUCTIONS>");
        if (isGenerated || startsGenerated) {
          inserted.add(block);
        } else {
          typed.add(withoutAppended(withoutTagged(unwrapTask(block), inserted), inserted));
        }
      }
      return new UserText(String.join("\n", typed).strip(), inserted, interrupts, author);
    }

    private static String unwrapTask(String block) {
      Matcher tag = TASK_TAG.matcher(block);
      return tag.lookingAt()
          ? block.substring(tag.end()).replaceFirst("</" + tag.group(1) + ">", "")
          : block;
    }

    /**
     * A block ends at the last closing tag, because the content inside it can forge an earlier one.
     */
    private static String withoutTagged(String block, List<String> inserted) {
      StringBuilder rest = new StringBuilder();
      Matcher tag = OPENING_TAG.matcher(block);
      int position = 0;
      while (position < block.length() && tag.find(position)) {
        String closing = "</" + tag.group(1) + ">";
        int last = block.lastIndexOf(closing);
        int end = last < tag.end() ? block.length() : last + closing.length();
        rest.append(block, position, tag.start()).append(' ');
        inserted.add(block.substring(tag.start(), end));
        position = end;
      }
      return rest.append(block, position, block.length()).toString();
    }

    private static String withoutAppended(String text, List<String> inserted) {
      Matcher appended = APPENDED.matcher(text);
      if (!appended.find()) {
        return text;
      }
      inserted.add(text.substring(appended.start()));
      return text.substring(0, appended.start());
    }
  }
}
