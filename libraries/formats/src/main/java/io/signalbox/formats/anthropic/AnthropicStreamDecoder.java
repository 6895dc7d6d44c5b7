package io.signalbox.formats.anthropic;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.ContentBlock;
import io.signalbox.formats.wire.StreamDecoder;
import io.signalbox.protocol.Json;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Assembles a message from its stream events, including blocks and fields that it does not know.
 */
final class AnthropicStreamDecoder implements StreamDecoder {
  private static final Set<String> HOSTED_CALLS = Set.of("server_tool_use", "mcp_tool_use");
  private static final Set<String> DELTA_ENVELOPE = Set.of("type", "delta", "usage");

  private final ObjectNode message = Json.object();
  private final List<Block> blocks = new ArrayList<>();
  private final Map<Integer, Block> byIndex = new HashMap<>();
  private Optional<JsonNode> error = Optional.empty();
  private boolean complete;

  @Override
  public Release accept(String type, JsonNode data, Listener listener) {
    int index = data.path("index").asInt();
    return switch (data.path("type").asText(type)) {
      case "message_start" -> start(data.path("message"), listener);
      case "content_block_start" -> open(index, data.path("content_block"), listener).release();
      case "content_block_delta" -> append(index, data.path("delta"), listener);
      case "content_block_stop" -> close(index, data.path("incomplete").asBoolean(), listener);
      case "message_delta" -> update(data);
      case "message_stop" -> {
        complete = true;
        yield Release.AFTER_JOURNAL;
      }
      default -> {
        if (type.equals("error")
            || data.path("type").asText().equals("error")
            || data.hasNonNull("error")) {
          error = Optional.of(data);
          yield Release.NEVER;
        }
        yield Release.NOW;
      }
    };
  }

  /** A new kind of call counts too, because the client might execute it. */
  static boolean isClientCall(String blockType) {
    return blockType.endsWith("tool_use") && !HOSTED_CALLS.contains(blockType);
  }

  /** A call that the provider's code execution makes arrives whole, in the first event. */
  private Release start(JsonNode started, Listener listener) {
    started.properties().forEach(it -> message.set(it.getKey(), it.getValue().deepCopy()));
    Release release = started.hasNonNull("stop_reason") ? Release.AFTER_JOURNAL : Release.NOW;
    for (JsonNode block : started.path("content")) {
      int index = blocks.size();
      open(index, block, listener);
      if (close(index, false, listener) == Release.AFTER_JOURNAL) {
        release = Release.AFTER_JOURNAL;
      }
    }
    return release;
  }

  private Block open(int index, JsonNode start, Listener listener) {
    Block block = new Block(start instanceof ObjectNode it ? it.deepCopy() : Json.object());
    blocks.add(block);
    byIndex.put(index, block);
    block.announce(start, listener);
    return block;
  }

  private Release append(int index, JsonNode delta, Listener listener) {
    Block block = byIndex.get(index);
    if (block == null) {
      String type =
          delta.has("text") ? "text" : delta.has("partial_json") ? "tool_use" : "thinking";
      block = open(index, AnthropicBlockWriter.typed(type), listener);
    }
    block.append(delta);
    block.announce(delta, listener);
    return block.release();
  }

  private Release close(int index, boolean incomplete, Listener listener) {
    Block block = byIndex.get(index);
    if (block == null) {
      return Release.NOW;
    }
    block.incomplete = incomplete;
    if (!incomplete
        && block.type.endsWith("thinking")
        && AnthropicProviderCodec.decodeBlock(block.toJson(), "")
            instanceof ContentBlock.Reasoning reasoning) {
      listener.onReasoningEnd(reasoning);
    }
    return block.release();
  }

  private Release update(JsonNode event) {
    event.path("delta").properties().forEach(it -> merge(message, it));
    event.properties().stream()
        .filter(it -> !DELTA_ENVELOPE.contains(it.getKey()))
        .forEach(it -> merge(message, it));
    if (event.path("usage").isObject()) {
      ObjectNode usage =
          message.get("usage") instanceof ObjectNode it ? it : message.putObject("usage");
      event.path("usage").properties().forEach(it -> merge(usage, it));
    }
    return Release.AFTER_JOURNAL;
  }

  /** A null in a later event means that the earlier value stands. */
  private static void merge(ObjectNode target, Map.Entry<String, JsonNode> field) {
    if (!field.getValue().isNull() || !target.has(field.getKey())) {
      target.set(field.getKey(), field.getValue().deepCopy());
    }
  }

  @Override
  public boolean isComplete() {
    return complete;
  }

  @Override
  public Optional<JsonNode> error() {
    return error;
  }

  @Override
  public ObjectNode body() {
    ObjectNode body = message.deepCopy();
    if (!complete && !body.has("stop_reason")) {
      body.putNull("stop_reason");
    }
    ArrayNode content = body.putArray("content");
    for (Block block : blocks) {
      if (!block.incomplete) {
        content.add(block.toJson());
        if (block.type.equals("fallback") && block.fields.at("/to/model").isTextual()) {
          body.set("model", block.fields.at("/to/model"));
        }
      } else if (block == blocks.getLast()) {
        body.putArray("incomplete_content").add(block.toIncomplete());
      }
    }
    return body;
  }

  /** One content block, whose text fields grow with each delta. */
  private static final class Block {
    private final ObjectNode fields;
    private final String type;
    private final Map<String, StringBuilder> texts = new LinkedHashMap<>();
    private boolean incomplete;

    Block(ObjectNode fields) {
      this.fields = fields;
      type = fields.path("type").asText();
    }

    Release release() {
      return isClientCall(type) ? Release.AFTER_JOURNAL : Release.NOW;
    }

    void announce(JsonNode piece, Listener listener) {
      String text = piece.path(type).asText("");
      if (type.equals("text") && !text.isEmpty()) {
        listener.onText(text);
      } else if (type.equals("thinking") && !text.isEmpty()) {
        listener.onReasoning(text);
      }
    }

    void append(JsonNode delta) {
      for (Map.Entry<String, JsonNode> field : delta.properties()) {
        String name = field.getKey();
        JsonNode value = field.getValue();
        if (name.equals("citation")) {
          (fields.get("citations") instanceof ArrayNode it ? it : fields.putArray("citations"))
              .add(value);
        } else if (!value.isTextual()) {
          merge(fields, field);
        } else if (!name.equals("type")) {
          texts
              .computeIfAbsent(name, _ -> new StringBuilder(fields.path(name).asText("")))
              .append(value.textValue());
        }
      }
    }

    private ObjectNode withTexts() {
      ObjectNode block = fields.deepCopy();
      texts.forEach((name, text) -> block.put(name, text.toString()));
      return block;
    }

    ObjectNode toJson() {
      ObjectNode block = withTexts();
      JsonNode arguments = block.remove("partial_json");
      if (arguments != null && !arguments.asText("").isBlank()) {
        block.set("input", ToolInputs.parse(arguments.asText()));
      }
      return block;
    }

    ObjectNode toIncomplete() {
      ObjectNode block = withTexts().put("type", "incomplete_" + type);
      if (block.has("id")) {
        block.set("tool_use_id", block.remove("id"));
        block.put("partial_json", block.path("partial_json").asText("")).remove("input");
      }
      return block;
    }
  }
}
