package io.signalbox.agents.model.provider;

import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.agents.model.provider.transport.ProviderJson;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.llm.wire.RawJson;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

/**
 * A provider's embeddings, kept as bytes because a tree of millions of numbers would take many
 * times their memory. Only an item that must be changed is parsed, one at a time.
 */
final class EmbeddingsResponse {
  private final byte[] bytes;
  private final ObjectNode envelope = Json.object();
  private final List<Item> items = new ArrayList<>();

  /**
   * An element of {@code data}.
   *
   * @param vector the first token of its embedding
   * @param complete whether it has {@code index} and {@code object}
   */
  private record Item(int start, int end, JsonToken vector, boolean complete) {
    boolean fits(boolean base64) {
      return complete && vector == (base64 ? JsonToken.VALUE_STRING : JsonToken.START_ARRAY);
    }
  }

  private EmbeddingsResponse(byte[] bytes) {
    this.bytes = bytes;
  }

  /** Scans a response, unless it is not one JSON object. */
  static Optional<EmbeddingsResponse> parse(byte[] bytes) {
    EmbeddingsResponse response = new EmbeddingsResponse(bytes);
    try (JsonParser parser = ProviderJson.parser(bytes)) {
      if (parser.nextToken() != JsonToken.START_OBJECT) {
        return Optional.empty();
      }
      while (parser.nextToken() == JsonToken.FIELD_NAME) {
        String name = parser.currentName();
        if (parser.nextToken() == JsonToken.START_ARRAY && name.equals("data")) {
          while (parser.nextToken() != JsonToken.END_ARRAY) {
            response.items.add(scanItem(parser));
          }
        } else {
          response.envelope.set(name, parser.readValueAsTree());
        }
      }
      return parser.nextToken() == null ? Optional.of(response) : Optional.empty();
    } catch (IOException _) {
      return Optional.empty();
    }
  }

  private static Item scanItem(JsonParser parser) throws IOException {
    if (parser.currentToken() != JsonToken.START_OBJECT) {
      throw new JsonParseException(parser, "An embedding must be an object.");
    }
    int start = (int) parser.currentTokenLocation().getByteOffset();
    JsonToken vector = JsonToken.VALUE_NULL;
    boolean hasIndex = false;
    boolean hasObject = false;
    while (parser.nextToken() == JsonToken.FIELD_NAME) {
      String name = parser.currentName();
      JsonToken value = parser.nextToken();
      vector = name.equals("embedding") ? value : vector;
      hasIndex |= name.equals("index") && value == JsonToken.VALUE_NUMBER_INT;
      hasObject |= name.equals("object");
      parser.skipChildren();
    }
    return new Item(
        start,
        (int) parser.currentTokenLocation().getByteOffset() + 1,
        vector,
        hasIndex && hasObject);
  }

  /** Returns a copy of all fields except {@code data}. */
  ObjectNode envelope() {
    return envelope.deepCopy();
  }

  int count() {
    return items.size();
  }

  /**
   * Returns the response with these other fields and with its vectors in the client's format. These
   * are the provider's bytes if nothing changes. The result is empty if an item has no vector.
   */
  Optional<byte[]> write(ObjectNode fields, boolean base64) {
    if (fields.equals(envelope) && items.stream().allMatch(it -> it.fits(base64))) {
      return Optional.of(bytes);
    }
    List<ByteBuffer> parts = new ArrayList<>();
    byte[] head = RawJson.serialize(fields.deepCopy().without("data"));
    parts.add(ByteBuffer.wrap(head, 0, head.length - 1));
    parts.add(ascii(",\"data\":["));
    for (int i = 0; i < items.size(); i++) {
      Item item = items.get(i);
      Optional<ByteBuffer> written =
          item.fits(base64)
              ? Optional.of(ByteBuffer.wrap(bytes, item.start(), item.end() - item.start()))
              : rewrite(item, i, base64).map(ByteBuffer::wrap);
      if (written.isEmpty()) {
        return Optional.empty();
      }
      parts.add(ascii(i == 0 ? "" : ","));
      parts.add(written.get());
    }
    parts.add(ascii("]}"));
    ByteBuffer all =
        ByteBuffer.allocate(
            parts.stream().mapToInt(ByteBuffer::remaining).reduce(0, Math::addExact));
    parts.forEach(all::put);
    return Optional.of(all.array());
  }

  private Optional<byte[]> rewrite(Item item, int position, boolean base64) {
    if (!(ProviderJson.parse(bytes, item.start(), item.end()) instanceof ObjectNode object)) {
      return Optional.empty();
    }
    object.put("object", "embedding").put("index", object.path("index").asInt(position));
    JsonNode vector = object.path("embedding");
    if (base64 && vector.isArray() && vector.valueStream().allMatch(JsonNode::isNumber)) {
      ByteBuffer packed =
          ByteBuffer.allocate(Float.BYTES * vector.size()).order(ByteOrder.LITTLE_ENDIAN);
      vector.forEach(it -> packed.putFloat(it.floatValue()));
      object.put("embedding", Base64.getEncoder().encodeToString(packed.array()));
    } else if (!base64 && vector.isTextual()) {
      try {
        ByteBuffer packed =
            ByteBuffer.wrap(Base64.getDecoder().decode(vector.textValue()))
                .order(ByteOrder.LITTLE_ENDIAN);
        ArrayNode numbers = object.putArray("embedding");
        while (packed.remaining() >= Float.BYTES) {
          numbers.add(packed.getFloat());
        }
      } catch (IllegalArgumentException _) {
        return Optional.empty();
      }
    } else if (!(base64 ? vector.isTextual() : vector.isArray())) {
      return Optional.empty();
    }
    return Optional.of(RawJson.serialize(object));
  }

  private static ByteBuffer ascii(String text) {
    return ByteBuffer.wrap(text.getBytes(StandardCharsets.US_ASCII));
  }
}
