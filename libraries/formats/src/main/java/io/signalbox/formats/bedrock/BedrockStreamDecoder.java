package io.signalbox.formats.bedrock;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.wire.StreamDecoder;
import io.signalbox.protocol.Json;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Assembles a Converse response from the events of ConverseStream. */
final class BedrockStreamDecoder implements StreamDecoder {
  /** Bedrock pads each event with this field to hide its length. */
  private static final String PADDING = "p";

  private final ObjectNode fields = Json.object();
  private final List<BedrockStreamedBlock> blocks = new ArrayList<>();
  private final Map<Integer, BedrockStreamedBlock> open = new HashMap<>();
  private Optional<JsonNode> error = Optional.empty();
  private boolean complete;

  @Override
  public Release accept(String type, JsonNode data, Listener listener) {
    int index = data.path("contentBlockIndex").asInt();
    return switch (type) {
      case "contentBlockStart" -> {
        close(index, listener);
        yield add(index, data.path("start"), listener);
      }
      case "contentBlockDelta" -> add(index, data.path("delta"), listener);
      case "contentBlockStop" -> close(index, listener);
      case "messageStop", "metadata" -> {
        complete |= type.equals("messageStop");
        data.properties().forEach(it -> fields.set(it.getKey(), it.getValue()));
        fields.remove(PADDING);
        yield Release.AFTER_JOURNAL;
      }
      default -> {
        if (!type.endsWith("Exception") && !type.equals(AwsEventStreamReader.ERROR)) {
          yield Release.NOW;
        }
        ObjectNode reported = Json.object().put("type", type);
        data.properties().forEach(it -> reported.set(it.getKey(), it.getValue()));
        error = Optional.of(reported.without(PADDING));
        yield Release.NEVER;
      }
    };
  }

  /** Text and reasoning have no start event, and some models use one index for both. */
  private Release add(int index, JsonNode piece, Listener listener) {
    Release release = Release.NOW;
    for (Map.Entry<String, JsonNode> field : piece.properties()) {
      String kind = field.getKey().equals("citation") ? "text" : field.getKey();
      BedrockStreamedBlock block = open.get(index);
      if (block == null || !block.kind().equals(kind)) {
        close(index, listener);
        block = new BedrockStreamedBlock(kind);
        blocks.add(block);
        open.put(index, block);
      }
      block.add(field.getKey(), field.getValue(), listener);
      release = block.release();
    }
    return release;
  }

  private Release close(int index, Listener listener) {
    BedrockStreamedBlock block = open.remove(index);
    if (block == null) {
      return Release.NOW;
    }
    if (block.kind().equals("reasoningContent")) {
      listener.onReasoningEnd(
          BedrockProviderCodec.decodeReasoning(block.toJson().path(block.kind())));
    }
    return block.release();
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
    ObjectNode body = fields.deepCopy();
    ArrayNode content =
        body.putObject("output").putObject("message").put("role", "assistant").putArray("content");
    blocks.forEach(it -> content.add(it.toJson()));
    return body;
  }
}
