package io.signalbox.protocol.encryption;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.deser.std.StdScalarDeserializer;
import com.fasterxml.jackson.databind.node.TextNode;
import com.fasterxml.jackson.databind.ser.std.StdScalarSerializer;
import java.io.IOException;
import java.util.Optional;

/** Serializes and deserializes strings that are marked as {@link ErasableContent}. */
final class ContentTextCodec {
  static final class Serializer extends StdScalarSerializer<String> {
    Serializer() {
      super(String.class);
    }

    @Override
    public void serialize(String text, JsonGenerator out, SerializerProvider provider)
        throws IOException {
      Optional<ContentExtractor> collector = ContentExtractor.of(provider);
      if (collector.isPresent()) {
        out.writeNumber(collector.get().add(TextNode.valueOf(text), provider));
      } else {
        out.writeString(text);
      }
    }
  }

  static final class Deserializer extends StdScalarDeserializer<String> {
    Deserializer() {
      super(String.class);
    }

    @Override
    public String deserialize(JsonParser parser, DeserializationContext context)
        throws IOException {
      Optional<ContentRestorer> source = ContentRestorer.of(context);
      return source.isPresent()
          ? source.get().valueAt(parser.getIntValue()).asText()
          : parser.getValueAsString("");
    }
  }
}
