package io.signalbox.protocol;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.util.JsonRecyclerPools;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import com.fasterxml.jackson.module.paramnames.ParameterNamesModule;
import java.util.function.Function;

/**
 * The shared JSON configuration: camelCase names, RFC 3339 times, ISO 8601 durations, and omitted
 * fields instead of nulls.
 */
public final class Json {
  // By default each virtual thread would allocate its own buffers and keep them while it lives.
  public static final ObjectMapper MAPPER =
      JsonMapper.builder(
              JsonFactory.builder()
                  .recyclerPool(JsonRecyclerPools.sharedConcurrentDequePool())
                  .build())
          .addModules(
              new Jdk8Module(), new JavaTimeModule(), new ParameterNamesModule(), new JsonModule())
          .disable(
              SerializationFeature.WRITE_DATES_AS_TIMESTAMPS,
              SerializationFeature.WRITE_DURATIONS_AS_TIMESTAMPS)
          .disable(
              DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES,
              DeserializationFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
          .enable(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS)
          .defaultPropertyInclusion(
              JsonInclude.Value.construct(
                  JsonInclude.Include.NON_ABSENT, JsonInclude.Include.ALWAYS))
          .build();

  private Json() {}

  public static ObjectNode object() {
    return JsonNodeFactory.instance.objectNode();
  }

  /** Converts a record or collection to a JSON tree. */
  public static JsonNode tree(Object value) {
    return MAPPER.valueToTree(value);
  }

  /** Converts a JSON tree to a record. This is the inverse of {@link #tree}. */
  public static <T> T fromTree(JsonNode tree, Class<T> type) {
    return MAPPER.convertValue(tree, type);
  }

  /** Returns whether two values are equal, however their numbers are represented. */
  public static boolean isSameValue(JsonNode one, JsonNode other) {
    return one.equals(
        (a, b) ->
            a.isNumber() && b.isNumber()
                ? a.decimalValue().compareTo(b.decimalValue())
                : Boolean.compare(true, a.equals(b)),
        other);
  }

  /** Returns a copy of the value with the function applied to each string. */
  public static JsonNode mapTexts(JsonNode value, Function<TextNode, JsonNode> mapper) {
    if (value.isObject()) {
      ObjectNode copy = object();
      value.forEachEntry((name, it) -> copy.set(name, mapTexts(it, mapper)));
      return copy;
    }
    if (value.isArray()) {
      var copy = MAPPER.createArrayNode();
      value.forEach(it -> copy.add(mapTexts(it, mapper)));
      return copy;
    }
    return value instanceof TextNode text ? mapper.apply(text) : value;
  }

  /** Returns 0 for equal scalars, where 1 equals 1.0. Pass it to {@code JsonNode.equals}. */
  public static int compareScalars(JsonNode one, JsonNode other) {
    if (one.isNumber() && other.isNumber()) {
      return one.decimalValue().compareTo(other.decimalValue());
    }
    return one.equals(other) ? 0 : 1;
  }
}
