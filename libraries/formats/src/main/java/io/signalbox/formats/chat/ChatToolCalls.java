package io.signalbox.formats.chat;

import static io.signalbox.formats.chat.ChatParts.string;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.ContentBlock;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.JsonDigest;
import io.signalbox.protocol.model.ChatFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/** Converts the tool calls of chat messages. A custom tool is a function of one string. */
final class ChatToolCalls {
  /** The only argument of the function that stands for a custom tool. */
  static final String CUSTOM_INPUT = "input";

  static ContentBlock.ToolCall read(JsonNode call, String id) {
    if (call.path("custom") instanceof ObjectNode custom && isNamed(custom)) {
      ObjectNode arguments = Json.object().put(CUSTOM_INPUT, string(custom.path("input")));
      return new ContentBlock.ToolCall(
          id, string(custom.path("name")), arguments.toString(), ChatParts.readCache(call));
    }
    JsonNode function = call.path("function");
    return new ContentBlock.ToolCall(
        id, string(function.path("name")), arguments(function), ChatParts.readCache(call));
  }

  /** Some servers write every field of the API, and leave the name of an unused one empty. */
  static boolean isNamed(JsonNode function) {
    return !string(function.path("name")).isEmpty();
  }

  /** Returns the arguments as text. Some servers send an object, and some nothing for none. */
  static String arguments(JsonNode function) {
    JsonNode arguments = function.path("arguments");
    String text = arguments.isTextual() ? arguments.textValue() : arguments.toString();
    return text.isBlank() || text.equals("null") ? "{}" : text;
  }

  /**
   * Returns an id for each call of a message. A missing or repeated id is replaced by one that
   * depends only on the seed and the position, so that every reader of a response gets the same.
   */
  static List<String> ids(List<JsonNode> calls, Supplier<JsonNode> seed) {
    String digest = "";
    Set<String> ids = new LinkedHashSet<>();
    for (JsonNode call : calls) {
      String id = call.path("id").asText("");
      for (int n = ids.size(); id.isEmpty() || id.equals("null") || ids.contains(id); n++) {
        digest = digest.isEmpty() ? JsonDigest.of(seed.get()).substring(0, 22) : digest;
        id = "call_" + digest + n;
      }
      ids.add(id);
    }
    return List.copyOf(ids);
  }

  static ObjectNode write(ContentBlock.ToolCall call) {
    ObjectNode written = Json.object().put("id", call.id()).put("type", "function");
    String arguments = call.arguments().isBlank() ? "{}" : call.arguments();
    written.putObject("function").put("name", call.name()).put("arguments", arguments);
    return ChatParts.writeCache(written, call.cache());
  }

  /** Turns a written function call into the call of a custom tool, in place. */
  static void toCustom(ObjectNode call) {
    JsonNode function = call.remove("function");
    JsonNode input = ChatFormat.arguments(function.path("arguments")).path(CUSTOM_INPUT);
    var custom =
        call.put("type", "custom").putObject("custom").put("name", string(function.path("name")));
    custom.set("input", input.isTextual() ? input : function.path("arguments"));
  }
}
