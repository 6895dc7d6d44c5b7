package io.signalbox.bench.traffic;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.bench.conversations.RecordedConversation.Call;
import io.signalbox.bench.conversations.RecordedConversation.Domain;
import io.signalbox.bench.conversations.RecordedConversation.Reply;
import io.signalbox.protocol.Json;
import java.util.List;

/** Writes an agent's requests and the stand-in model's replies in one model API. */
public enum AgentWireFormat {
  CHAT("/v1/chat/completions"),
  MESSAGES("/v1/messages");

  /** A stream delivers texts and arguments in pieces of this length. */
  private static final int DELTA_CHARACTERS = 24;

  private final String path;

  AgentWireFormat(String path) {
    this.path = path;
  }

  String path() {
    return path;
  }

  /** Returns the tools as the Chat Completions API takes them. */
  public static ArrayNode chatTools(Domain domain) {
    ArrayNode tools = Json.MAPPER.createArrayNode();
    domain
        .tools()
        .values()
        .forEach(it -> tools.addObject().put("type", "function").set("function", it));
    return tools;
  }

  /** Returns a request up to the place of its first user message. */
  String opening(Domain domain, String model, boolean stream) {
    ObjectNode request =
        Json.object().put("model", model).put("max_tokens", 4_000).put("stream", stream);
    String firstMessage = "";
    if (this == CHAT) {
      request.set("tools", chatTools(domain));
      firstMessage = message("system").put("content", domain.policy()) + ",";
    } else {
      markForCache(addText(request.putArray("system"), domain.policy()));
      for (JsonNode function : domain.tools().values()) {
        ObjectNode tool = function.deepCopy();
        tool.set("input_schema", tool.remove("parameters"));
        request.withArrayProperty("tools").add(tool);
      }
    }
    String fields = request.toString();
    return fields.substring(0, fields.length() - 1) + ",\"messages\":[" + firstMessage;
  }

  ObjectNode user(String text) {
    ObjectNode message = message("user");
    if (this == CHAT) {
      return message.put("content", text);
    }
    addText(message.putArray("content"), text);
    return message;
  }

  /** Returns the reply as a message of the transcript. */
  public ObjectNode assistant(Reply reply) {
    ObjectNode message = message("assistant");
    if (this == CHAT) {
      message.put("content", reply.text().isEmpty() ? null : reply.text());
      for (Call call : reply.calls()) {
        ObjectNode entry = message.withArrayProperty("tool_calls").addObject();
        entry.put("id", call.id()).put("type", "function");
        ObjectNode function = entry.putObject("function").put("name", call.tool());
        function.put("arguments", call.arguments().toString());
      }
      return message;
    }
    ArrayNode blocks = message.putArray("content");
    if (!reply.text().isEmpty()) {
      addText(blocks, reply.text());
    }
    for (Call call : reply.calls()) {
      ObjectNode block = blocks.addObject().put("type", "tool_use").put("id", call.id());
      block.put("name", call.tool()).set("input", call.arguments());
    }
    return message;
  }

  /** Returns the messages with the results of calls. */
  List<ObjectNode> results(List<Call> calls) {
    if (this == CHAT) {
      return calls.stream()
          .map(it -> message("tool").put("tool_call_id", it.id()).put("content", it.result()))
          .toList();
    }
    ObjectNode message = message("user");
    for (Call call : calls) {
      ObjectNode block = message.withArrayProperty("content").addObject();
      block.put("type", "tool_result").put("tool_use_id", call.id()).put("content", call.result());
    }
    return List.of(message);
  }

  /**
   * Returns a message as it is sent while it is the newest. Clients of the Messages API move a
   * cache marker to it, so its bytes differ in the next request.
   */
  ObjectNode asNewest(ObjectNode message) {
    ObjectNode copy = message.deepCopy();
    if (this == MESSAGES) {
      JsonNode blocks = copy.path("content");
      markForCache((ObjectNode) blocks.path(blocks.size() - 1));
    }
    return copy;
  }

  /** Returns the reply as a choice of a chat completion. */
  public static ObjectNode chatChoice(Reply reply) {
    return Json.object()
        .put("index", 0)
        .put("finish_reason", reply.calls().isEmpty() ? "stop" : "tool_calls")
        .set("message", CHAT.assistant(reply));
  }

  /** Returns the reply as the events of a stream of the Messages API. */
  static String messageEvents(Reply reply, String model, int inputTokens) {
    StringBuilder events = new StringBuilder();
    ObjectNode start = message("assistant").put("id", "msg_1").put("type", "message");
    start.put("model", model).putArray("content");
    start.putObject("usage").put("input_tokens", inputTokens).put("output_tokens", 1);
    append(events, event("message_start").set("message", start));
    JsonNode blocks = MESSAGES.assistant(reply).path("content");
    for (int index = 0; index < blocks.size(); index++) {
      appendBlock(events, index, (ObjectNode) blocks.path(index));
    }
    ObjectNode end = event("message_delta");
    end.putObject("delta").put("stop_reason", reply.calls().isEmpty() ? "end_turn" : "tool_use");
    end.putObject("usage").put("output_tokens", 100);
    append(events, end);
    append(events, event("message_stop"));
    return events.toString();
  }

  private static void appendBlock(StringBuilder events, int index, ObjectNode block) {
    boolean isText = block.has("text");
    String content =
        isText
            ? block.replace("text", block.textNode("")).asText()
            : block.replace("input", Json.object()).toString();
    append(events, event("content_block_start").put("index", index).set("content_block", block));
    for (int at = 0; at < content.length(); at += DELTA_CHARACTERS) {
      String piece = content.substring(at, Math.min(content.length(), at + DELTA_CHARACTERS));
      ObjectNode delta =
          isText
              ? event("text_delta").put("text", piece)
              : event("input_json_delta").put("partial_json", piece);
      append(events, event("content_block_delta").put("index", index).set("delta", delta));
    }
    append(events, event("content_block_stop").put("index", index));
  }

  private static void append(StringBuilder events, ObjectNode event) {
    events.append("event: ").append(event.path("type").asText());
    events.append("\ndata: ").append(event).append("\n\n");
  }

  private static ObjectNode event(String type) {
    return Json.object().put("type", type);
  }

  private static ObjectNode message(String role) {
    return Json.object().put("role", role);
  }

  private static ObjectNode addText(ArrayNode blocks, String text) {
    return blocks.addObject().put("type", "text").put("text", text);
  }

  private static void markForCache(ObjectNode block) {
    block.putObject("cache_control").put("type", "ephemeral");
  }
}
