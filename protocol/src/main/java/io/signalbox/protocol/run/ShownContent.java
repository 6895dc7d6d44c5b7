package io.signalbox.protocol.run;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.JsonSerializable;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.jsontype.TypeSerializer;
import com.fasterxml.jackson.databind.node.POJONode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.blob.JsonSizeEstimator;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Content that an agent's model is shown besides what its run already knows, such as the earlier
 * turns of its session. The run takes it into account when it decides the agent's tool calls.
 *
 * @param sensitive whether it may contain sensitive data
 * @param call for a tool's result, the call that returned it
 * @param trusted for a reply, whether its model had read nothing untrusted
 */
public record ShownContent(
    Kind kind,
    JsonNode value,
    boolean sensitive,
    Optional<Call> call,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean trusted) {
  /** Stands for the reply that requests the call, if that reply is trusted. */
  public static final ShownContent TRUSTED_REQUEST = reply("", false, true);

  /** The size of a line without its values. */
  private static final int LINE_BYTES = 100;

  @JsonCreator
  public ShownContent {}

  public ShownContent(Kind kind, JsonNode value, boolean sensitive, Optional<Call> call) {
    this(kind, value, sensitive, call, false);
  }

  /** Creates a reply of the agent. */
  public static ShownContent reply(String text, boolean sensitive, boolean trusted) {
    return new ShownContent(
        Kind.REPLY, TextNode.valueOf(text), sensitive, Optional.empty(), trusted);
  }

  /** Who wrote the content. */
  public enum Kind {
    /** A request of a trusted author. */
    TASK,
    /** Any other text or data that came with a message. */
    MESSAGE,
    /** The agent's own words, which may repeat anything that it has read. */
    REPLY,
    /** The result of a tool. */
    RESULT,
    /** An answer of the sender about a steered value, which no model sees. Format level 9. */
    ANSWER
  }

  /** A tool call. */
  public record Call(String tool, JsonNode arguments) {}

  /** Creates content that is text. */
  public static ShownContent of(Kind kind, String text, boolean sensitive) {
    return new ShownContent(kind, TextNode.valueOf(text), sensitive, Optional.empty());
  }

  /** Returns a copy with another value. */
  public ShownContent withValue(JsonNode other) {
    return new ShownContent(kind, other, sensitive, call, trusted);
  }

  /**
   * Writes the contents as chunks of JSON lines. All chunks but the last exceed {@code blobLimit},
   * so they travel as blobs, and they stay the same while contents are appended.
   */
  public static List<JsonNode> pack(List<ShownContent> contents, int blobLimit) {
    List<JsonNode> chunks = new ArrayList<>();
    StringBuilder lines = new StringBuilder();
    for (ShownContent content : contents) {
      lines.append(Json.tree(content)).append('\n');
      if (lines.length() > blobLimit) {
        chunks.add(TextNode.valueOf(lines.toString()));
        lines.setLength(0);
      }
    }
    chunks.add(TextNode.valueOf(lines.toString()));
    return chunks;
  }

  /**
   * Returns the contents as one chunk that is written only if it leaves the node, unless they
   * exceed about this size. A run on the same node neither parses them nor needs blobs.
   */
  public static Optional<List<JsonNode>> inline(List<ShownContent> contents, long maxBytes) {
    long left = maxBytes;
    for (ShownContent it : contents) {
      left -= LINE_BYTES + JsonSizeEstimator.estimate(it.value, left);
      left -= it.call.isEmpty() ? 0 : JsonSizeEstimator.estimate(it.call.get().arguments, left);
      if (left < 0) {
        return Optional.empty();
      }
    }
    return Optional.of(List.of(new POJONode(new UnwrittenChunk(List.copyOf(contents)))));
  }

  /** Another node receives it as the text of {@link #pack}. */
  private record UnwrittenChunk(List<ShownContent> contents) implements JsonSerializable {
    @Override
    public void serialize(JsonGenerator out, SerializerProvider provider) throws IOException {
      out.writeString(pack(contents, Integer.MAX_VALUE).getFirst().textValue());
    }

    @Override
    public void serializeWithType(
        JsonGenerator out, SerializerProvider provider, TypeSerializer types) throws IOException {
      serialize(out, provider);
    }
  }

  /** Reads chunks whose blobs are loaded. */
  public static List<ShownContent> unpack(List<JsonNode> chunks) {
    if (chunks.size() == 1
        && chunks.getFirst() instanceof POJONode node
        && node.getPojo() instanceof UnwrittenChunk it) {
      return it.contents;
    }
    List<ShownContent> contents = new ArrayList<>();
    for (String line : chunks.stream().flatMap(it -> it.asText().lines()).toList()) {
      try {
        contents.add(Json.MAPPER.readValue(line, ShownContent.class));
      } catch (JsonProcessingException _) {
        // Content that is nested too deeply or has a newer form still counts as read.
        contents.add(of(Kind.MESSAGE, line, true));
      }
    }
    return contents;
  }
}
