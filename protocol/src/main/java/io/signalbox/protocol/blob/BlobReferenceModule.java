package io.signalbox.protocol.blob;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.deser.std.JsonNodeDeserializer;
import com.fasterxml.jackson.databind.deser.std.StdDeserializer;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.ser.std.StdSerializer;
import com.google.common.collect.Iterators;
import io.signalbox.protocol.encryption.ContentExtractor;
import io.signalbox.protocol.encryption.ContentRestorer;
import java.io.IOException;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/**
 * A Jackson module that preserves blob references in the journal, in snapshots and between nodes.
 * It also lets JSON values be stored separately from the row that contains them.
 */
public final class BlobReferenceModule extends SimpleModule {
  private static final JsonDeserializer<? extends JsonNode> PLAIN =
      JsonNodeDeserializer.getDeserializer(JsonNode.class);

  public BlobReferenceModule() {
    super("signalbox-claims");
    addSerializer(JsonNode.class, new NodeSerializer());
    addDeserializer(JsonNode.class, new NodeDeserializer());
  }

  private static final class NodeSerializer extends StdSerializer<JsonNode> {
    NodeSerializer() {
      super(JsonNode.class);
    }

    @Override
    public void serialize(JsonNode node, JsonGenerator out, SerializerProvider provider)
        throws IOException {
      Optional<ContentExtractor> collector = ContentExtractor.of(provider);
      if (collector.isPresent()) {
        out.writeNumber(collector.get().add(BlobReferenceCodec.escape(node), provider));
      } else {
        BlobReferenceCodec.escape(node).serialize(out, provider);
      }
    }
  }

  private static final class NodeDeserializer extends StdDeserializer<JsonNode> {
    NodeDeserializer() {
      super(JsonNode.class);
    }

    @Override
    public JsonNode deserialize(JsonParser parser, DeserializationContext context)
        throws IOException {
      Optional<ContentRestorer> source = ContentRestorer.of(context);
      return BlobReferenceCodec.decode(
          source.isPresent()
              ? source.get().valueAt(parser.getIntValue())
              : PLAIN.deserialize(parser, context));
    }

    @Override
    public JsonNode getNullValue(DeserializationContext context) throws JsonMappingException {
      return PLAIN.getNullValue(context);
    }

    @Override
    public Object getAbsentValue(DeserializationContext context) throws JsonMappingException {
      return PLAIN.getAbsentValue(context);
    }
  }

  /**
   * Encodes blob references for storage and transport as {@code {"~claim": DIGEST, "bytes": N}}. A
   * user's key that resembles the marker is escaped with one more {@code ~}, so it cannot be
   * mistaken for a reference.
   */
  private static final class BlobReferenceCodec {
    private static final Pattern DIGEST = Pattern.compile("[0-9a-f]{64}");

    /** Escapes keys that resemble the marker. Returns the same tree if there are none. */
    static JsonNode escape(JsonNode node) {
      return renameKeys(
          BlobExternalizer.mapChildren(node, BlobReferenceCodec::escape), key -> "~" + key, 1);
    }

    /**
     * Turns encoded references into reference nodes and unescapes keys that resemble the marker.
     */
    static JsonNode decode(JsonNode node) {
      if (isReference(node)) {
        String digest = node.get(BlobReference.MARKER_FIELD).textValue();
        return new BlobReference(digest, node.get(BlobReference.BYTES_FIELD).longValue()).node();
      }
      return renameKeys(
          BlobExternalizer.mapChildren(node, BlobReferenceCodec::decode),
          key -> key.substring(1),
          2);
    }

    /**
     * Renames the node's own keys that resemble the marker.
     *
     * @param minTildes the minimum number of leading tildes of such a key
     */
    private static JsonNode renameKeys(JsonNode node, UnaryOperator<String> rename, int minTildes) {
      if (!node.isObject()
          || !Iterators.any(node.fieldNames(), it -> resemblesMarker(it, minTildes))) {
        return node;
      }
      ObjectNode changed = JsonNodeFactory.instance.objectNode();
      for (var field : node.properties()) {
        String key = field.getKey();
        String renamed = resemblesMarker(key, minTildes) ? rename.apply(key) : key;
        changed.set(renamed, field.getValue());
      }
      return changed;
    }

    private static boolean resemblesMarker(String key, int minTildes) {
      if (key.isEmpty() || key.charAt(0) != '~') {
        return false;
      }
      int at = 0;
      while (at < key.length() && key.charAt(at) == '~') {
        at++;
      }
      return at >= minTildes && key.substring(at).equals(BlobReference.MARKER_FIELD.substring(1));
    }

    private static boolean isReference(JsonNode node) {
      return node.size() == 2
          && node.path(BlobReference.MARKER_FIELD).isTextual()
          && node.path(BlobReference.BYTES_FIELD).isIntegralNumber()
          && DIGEST.matcher(node.get(BlobReference.MARKER_FIELD).textValue()).matches();
    }
  }
}
