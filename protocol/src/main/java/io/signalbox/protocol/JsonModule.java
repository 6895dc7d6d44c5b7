package io.signalbox.protocol;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.deser.BeanDeserializerModifier;
import com.fasterxml.jackson.databind.deser.std.StdDeserializer;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.type.ReferenceType;
import java.io.IOException;
import java.time.Instant;
import java.util.Optional;

/**
 * Preserves the difference between an absent JSON value and JSON {@code null}, both in storage and
 * between nodes. Without this module, an absent {@code Optional<JsonNode>} is read back as a
 * present null. The module also preserves all digits of numbers in such values, and writes
 * unordered sets in one order.
 */
public final class JsonModule extends SimpleModule {
  public JsonModule() {
    super("signalbox");
    UnorderedSetSerializer.ALL.forEach(this::addSerializer);
  }

  @Override
  public void setupModule(SetupContext context) {
    super.setupModule(context);
    ObjectMapper mapper = context.getOwner();
    mapper.setDefaultPropertyInclusion(
        JsonInclude.Value.construct(JsonInclude.Include.NON_ABSENT, JsonInclude.Include.ALWAYS));
    mapper.setNodeFactory(ExactDecimalNodes.EXACT);
    mapper.setConfig(
        mapper
            .getDeserializationConfig()
            .with(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
            .without(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES));
    context.addBeanDeserializerModifier(new DeserializerOverrides());
  }

  private static final class DeserializerOverrides extends BeanDeserializerModifier {
    @Override
    public JsonDeserializer<?> modifyDeserializer(
        DeserializationConfig config, BeanDescription description, JsonDeserializer<?> delegate) {
      return description.getBeanClass() == Instant.class
          ? new FastInstantDeserializer(delegate)
          : delegate;
    }

    @Override
    public JsonDeserializer<?> modifyReferenceDeserializer(
        DeserializationConfig config,
        ReferenceType type,
        BeanDescription description,
        JsonDeserializer<?> deserializer) {
      boolean isOptionalNode =
          type.hasRawClass(Optional.class) && type.getReferencedType().hasRawClass(JsonNode.class);
      return isOptionalNode ? new OptionalNodeDeserializer() : deserializer;
    }
  }

  private static final class OptionalNodeDeserializer extends StdDeserializer<Optional<JsonNode>> {
    OptionalNodeDeserializer() {
      super(Optional.class);
    }

    @Override
    public Optional<JsonNode> deserialize(JsonParser parser, DeserializationContext context)
        throws IOException, JacksonException {
      return Optional.of(context.readTree(parser));
    }

    @Override
    public Optional<JsonNode> getNullValue(DeserializationContext context) {
      return Optional.of(NullNode.getInstance());
    }

    @Override
    public Optional<JsonNode> getAbsentValue(DeserializationContext context) {
      return Optional.empty();
    }
  }
}
