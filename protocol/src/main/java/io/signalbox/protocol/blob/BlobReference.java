package io.signalbox.protocol.blob;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.JsonSerializable;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.jsontype.TypeSerializer;
import com.fasterxml.jackson.databind.node.POJONode;
import com.fasterxml.jackson.databind.util.TokenBuffer;
import java.io.IOException;
import java.util.Optional;

/**
 * Refers to a large JSON value in the blob table. In a JSON tree it is a special node type, so a
 * definition or client cannot forge one.
 *
 * @param digest the hexadecimal SHA-256 of the value's JSON bytes
 * @param bytes the number of those bytes
 */
public record BlobReference(String digest, long bytes) implements JsonSerializable {
  static final String MARKER_FIELD = "~claim";
  static final String BYTES_FIELD = "bytes";

  /** Returns the node that represents this reference. */
  public JsonNode node() {
    return new POJONode(this);
  }

  /** Returns the reference that the node represents, if any. */
  public static Optional<BlobReference> of(JsonNode node) {
    return node instanceof POJONode pojo && pojo.getPojo() instanceof BlobReference reference
        ? Optional.of(reference)
        : Optional.empty();
  }

  @Override
  public void serialize(JsonGenerator out, SerializerProvider provider) throws IOException {
    if (out instanceof TokenBuffer) {
      // The value is being copied into another tree, where it must remain a reference.
      out.writeEmbeddedObject(node());
      return;
    }
    out.writeStartObject();
    out.writeStringField(MARKER_FIELD, digest);
    out.writeNumberField(BYTES_FIELD, bytes);
    out.writeEndObject();
  }

  @Override
  public void serializeWithType(
      JsonGenerator out, SerializerProvider provider, TypeSerializer types) throws IOException {
    serialize(out, provider);
  }
}
