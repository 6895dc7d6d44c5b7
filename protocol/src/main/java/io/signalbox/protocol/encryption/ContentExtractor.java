package io.signalbox.protocol.encryption;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.util.BufferRecycler;
import com.fasterxml.jackson.core.util.ByteArrayBuilder;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.io.IOException;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;

/**
 * Extracts the content from a row while the row is written. Each value is replaced with its index
 * in the extracted list. An object that repeats the value before it is stored once.
 */
public final class ContentExtractor {

  private final ByteArrayBuilder bytes;
  private final JsonGenerator out;
  private int count;
  private JsonNode previous = MissingNode.getInstance();

  private ContentExtractor(JsonFactory factory, BufferRecycler buffers) throws IOException {
    bytes = new ByteArrayBuilder(buffers);
    out = factory.createGenerator(bytes);
    out.writeStartArray();
  }

  /** A row and its extracted content, which is absent if the row had none. */
  @SuppressWarnings(
      "ArrayRecordComponent") // The arrays have one reader, which does not modify them.
  public record Split(byte[] row, Optional<byte[]> content) {}

  /** Writes the row without its content. */
  public static Split extract(ObjectMapper mapper, Object row) throws IOException {
    BufferRecycler buffers = mapper.getFactory()._getBufferRecycler();
    try {
      ContentExtractor extractor = new ContentExtractor(mapper.getFactory(), buffers);
      byte[] remainder =
          mapper.writer().withAttribute(ContentExtractor.class, extractor).writeValueAsBytes(row);
      extractor.out.writeEndArray();
      extractor.out.close();
      byte[] content = extractor.bytes.getClearAndRelease();
      return new Split(remainder, extractor.count == 0 ? Optional.empty() : Optional.of(content));
    } finally {
      buffers.releaseToPool();
    }
  }

  /** Returns the extractor for the row being written, if there is one. */
  public static Optional<ContentExtractor> of(SerializerProvider provider) {
    return provider.getAttribute(ContentExtractor.class) instanceof ContentExtractor extractor
        ? Optional.of(extractor)
        : Optional.empty();
  }

  /** Extracts a value and returns the index to write in its place. */
  public int add(JsonNode value, SerializerProvider provider) throws IOException {
    if (!repeats(previous, value)) {
      value.serialize(out, provider);
      previous = value;
      count++;
    }
    return count - 1;
  }

  /**
   * Returns whether an object is the previous one, or a copy that shares its values. A run often
   * passes its input on to a call, and a call's result on to its output. The comparison is shallow,
   * and unlike {@link JsonNode#equals} it respects the order of the fields.
   */
  @SuppressWarnings("ReferenceEquality") // Only a shared value is certain to have the same bytes.
  private static boolean repeats(JsonNode previous, JsonNode value) {
    if (!value.isObject()
        || value.isEmpty()
        || !previous.isObject()
        || previous.size() != value.size()) {
      return false;
    }
    Iterator<Map.Entry<String, JsonNode>> earlier = previous.properties().iterator();
    for (Map.Entry<String, JsonNode> field : value.properties()) {
      Map.Entry<String, JsonNode> other = earlier.next();
      JsonNode it = field.getValue();
      if (!field.getKey().equals(other.getKey())
          || !(it == other.getValue() || (it.isTextual() && it.equals(other.getValue())))) {
        return false;
      }
    }
    return true;
  }
}
