package io.signalbox.protocol.seal;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.deser.std.StdScalarDeserializer;
import com.fasterxml.jackson.databind.node.TextNode;
import com.fasterxml.jackson.databind.ser.std.StdScalarSerializer;
import java.io.IOException;
import java.util.Optional;

/** Serializes and deserializes strings that are marked as {@link Content}. */
final class ContentText {
  private ContentText() {}

  static final class Writing extends StdScalarSerializer<String> {
    private static final long serialVersionUID = 1L;

    Writing() {
      super(String.class);
    }

    @Override
    public void serialize(String text, JsonGenerator out, SerializerProvider provider)
        throws IOException {
      Optional<Taken> taken = Taken.of(provider);
      if (taken.isPresent()) {
        out.writeNumber(taken.get().add(TextNode.valueOf(text), provider));
      } else {
        out.writeString(text);
      }
    }
  }

  static final class Reading extends StdScalarDeserializer<String> {
    private static final long serialVersionUID = 1L;

    Reading() {
      super(String.class);
    }

    @Override
    public String deserialize(JsonParser parser, DeserializationContext context)
        throws IOException {
      Optional<Given> given = Given.of(context);
      return given.isPresent()
          ? given.get().at(parser.getIntValue()).asText()
          : parser.getValueAsString("");
    }
  }
}
