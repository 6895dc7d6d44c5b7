package io.signalbox.agents.model.provider;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.ContentBlock;
import io.signalbox.formats.chat.ChatAssistantMessages;
import io.signalbox.formats.chat.ChatCompletions;
import io.signalbox.formats.wire.ResponseIdentity;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.model.ChatFormat;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Converts the data that a provider wants back with an agent's earlier reply, such as reasoning and
 * its signatures. It is stored as the further fields of an assistant's message in the Chat
 * Completions API. Sessions of earlier versions may also hold an array of Anthropic's blocks, or
 * the text of Ollama's reasoning. All methods are pure.
 */
final class AgentAttachments {
  /** The message fields that are not kept. */
  private static final List<String> NOT_SENT_BACK =
      List.of(
          "role",
          "tool_calls",
          "refusal",
          "annotations",
          "audio",
          "function_call",
          "images",
          "attachments");

  private static final ResponseIdentity UNUSED = new ResponseIdentity("", "", Instant.EPOCH);

  /** Returns what the response holds besides its text and its tool calls. */
  static Optional<JsonNode> extract(ReceivedResponse response) {
    boolean isChat = response.api() == ModelApi.CHAT;
    JsonNode completion = isChat ? response.body() : ChatCompletions.of(UNUSED, response.reply());
    JsonNode message = completion.at(ChatFormat.MESSAGE_POINTER);
    ObjectNode fields = copy(message).remove(NOT_SENT_BACK);
    if (!fields.path("content").isArray()) {
      fields.remove("content");
    }
    fields.properties().removeIf(it -> it.getValue().isNull());
    ArrayNode calls = Json.MAPPER.createArrayNode();
    for (JsonNode call : message.path("tool_calls")) {
      ObjectNode callFields = copy(call).remove(List.of("id", "type", "index", "function"));
      ObjectNode function = copy(call.path("function")).remove(List.of("name", "arguments"));
      calls.add(function.isEmpty() ? callFields : callFields.set("function", function));
    }
    if (!calls.valueStream().allMatch(JsonNode::isEmpty)) {
      fields.set("tool_calls", calls);
    }
    return fields.isEmpty() ? Optional.empty() : Optional.of(fields);
  }

  /** Returns the blocks of an earlier reply, with the attached data in its original places. */
  static List<ContentBlock> restore(PromptMessage.Agent reply, ToolNameMapping names) {
    List<ContentBlock> blocks = new ArrayList<>();
    if (!reply.text().isBlank()) {
      blocks.add(new ContentBlock.Text(reply.text()));
    }
    for (ModelAnswer.Call it : reply.calls()) {
      String name = names.wireName(it.tool());
      String arguments = asObject(it.arguments()).toString();
      blocks.add(new ContentBlock.ToolCall(it.id(), name, arguments, Optional.empty()));
    }
    return reply.attached().map(it -> attach(blocks, it)).orElse(blocks);
  }

  private static List<ContentBlock> attach(List<ContentBlock> blocks, JsonNode attached) {
    ObjectNode message = ChatAssistantMessages.write(blocks);
    JsonNode written = message.path("tool_calls");
    if (attached.isObject()) {
      message.setAll(copy(attached));
    } else {
      message.set(attached.isArray() ? "thinking_blocks" : "reasoning_content", attached);
    }
    ArrayNode calls = message.putArray("tool_calls");
    for (JsonNode it : written) {
      ObjectNode call = copy(attached.path("tool_calls").path(calls.size()));
      JsonNode function = copy(call.path("function")).setAll(copy(it.path("function")));
      calls.add(call.<ObjectNode>setAll(copy(it)).<JsonNode>set("function", function));
    }
    return ChatCompletions.blocks(message);
  }

  /** Servers accept only objects as the arguments of earlier tool calls. */
  private static JsonNode asObject(JsonNode arguments) {
    return arguments.isObject() ? arguments : Json.object().set("unreadable", arguments);
  }

  private static ObjectNode copy(JsonNode node) {
    return node instanceof ObjectNode object ? object.deepCopy() : Json.object();
  }
}
