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
import com.fasterxml.jackson.databind.ser.std.StdSerializer;
import io.signalbox.protocol.encryption.ContentExtractor;
import io.signalbox.protocol.encryption.ContentRestorer;
import java.io.IOException;
import java.util.Optional;

/**
 * A Jackson module that preserves blob references in the journal, in snapshots and between nodes.
 * It also lets JSON values be stored separately from the row that contains them.
 */
public final class BlobReferenceModule extends SimpleModule {
  private static final long serialVersionUID = 1L;
  private static final JsonDeserializer<? extends JsonNode> PLAIN =
      JsonNodeDeserializer.getDeserializer(JsonNode.class);

  public BlobReferenceModule() {
    super("signalbox-claims");
    addSerializer(JsonNode.class, new NodeSerializer());
    addDeserializer(JsonNode.class, new NodeDeserializer());
  }

  private static final class NodeSerializer extends StdSerializer<JsonNode> {
    private static final long serialVersionUID = 1L;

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
    private static final long serialVersionUID = 1L;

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
}
