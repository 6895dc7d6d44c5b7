package io.signalbox.protocol.support.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.core.util.JsonRecyclerPools;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.deser.std.JsonNodeDeserializer;
import com.fasterxml.jackson.databind.module.SimpleModule;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.JsonModule;
import java.io.IOException;
import java.util.Optional;

/**
 * Parses JSON from callers, models and tools. Its depth and size are limited while it is read, so a
 * small document can exhaust neither the stack nor the heap. Stored data is read with {@link Json}
 * instead, because earlier versions accepted more.
 */
public final class UntrustedJson {
  /** Workflow values may have 500 levels, and a request wraps its value in a few more. */
  public static final int MAX_DEPTH = 512;

  /** Each name, scalar and bracket is one token. */
  public static final int MAX_TOKENS = 2_000_000;

  public static final StreamReadConstraints LIMITS =
      limits(MAX_DEPTH, MAX_TOKENS, StreamReadConstraints.DEFAULT_MAX_STRING_LEN);

  /** Reads the first value of a document, and keeps all digits of its numbers. */
  public static final ObjectReader READER =
      new ObjectMapper(
              JsonFactory.builder()
                  .streamReadConstraints(LIMITS)
                  .recyclerPool(JsonRecyclerPools.sharedConcurrentDequePool())
                  .build())
          .registerModule(new JsonModule())
          .registerModule(
              new SimpleModule("untrusted").addDeserializer(JsonNode.class, new TreeDeserializer()))
          .reader();

  /** Reads a document that must consist of one value. */
  public static final ObjectReader STRICT_READER =
      READER.with(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);

  private UntrustedJson() {}

  /** Jackson throws an unchecked exception for an exponent that overflows, unlike other errors. */
  private static final class TreeDeserializer extends JsonNodeDeserializer {
    @Override
    public JsonNode deserialize(JsonParser parser, DeserializationContext context)
        throws IOException {
      try {
        return super.deserialize(parser, context);
      } catch (NumberFormatException e) {
        throw new JsonParseException(parser, "The exponent of a number is too large", e);
      }
    }
  }

  /** Returns the first value of a text, or nothing if it is malformed. */
  public static Optional<JsonNode> parse(String text) {
    return parse(READER, text);
  }

  /** Returns the value of a text, or nothing if it is malformed or followed by more text. */
  public static Optional<JsonNode> parseStrictly(String text) {
    return parse(STRICT_READER, text);
  }

  private static Optional<JsonNode> parse(ObjectReader reader, String text) {
    try {
      return Optional.of(reader.readTree(text));
    } catch (JsonProcessingException _) {
      return Optional.empty();
    }
  }

  /** Returns parser limits for an entrance whose documents differ from the usual ones. */
  public static StreamReadConstraints limits(int depth, int tokens, int stringLength) {
    return StreamReadConstraints.builder()
        .maxNestingDepth(depth)
        .maxTokenCount(tokens)
        .maxStringLength(stringLength)
        .build();
  }

  /** Returns why a document was refused, without the parser's class names. */
  public static String describe(JsonProcessingException failure) {
    String message = String.valueOf(failure.getOriginalMessage());
    return failure instanceof StreamConstraintsException
        ? message.replaceFirst(", from `[^`]*`", "")
        : message;
  }

  /** Returns whether the value has something below this number of levels. */
  public static boolean isDeeperThan(JsonNode value, int levels) {
    for (JsonNode child : value) {
      if (levels == 0 || isDeeperThan(child, levels - 1)) {
        return true;
      }
    }
    return false;
  }

  /**
   * Estimates the number of nodes in a JSON object or array without parsing it. Any other document
   * has none.
   */
  public static int estimateNodes(byte[] json) {
    int nodes = 0;
    for (int i = 0; i < json.length; i++) {
      byte next = json[i];
      if (next == '{' || next == '[' || (nodes > 0 && (next == ',' || next == ':'))) {
        nodes++;
      } else if (nodes == 0 && next > ' ') {
        return 0;
      } else if (next == '"') {
        i = closingQuote(json, i + 1);
      }
    }
    return nodes;
  }

  private static int closingQuote(byte[] json, int start) {
    int i = start;
    while (i < json.length && json[i] != '"') {
      i += json[i] == '\\' ? 2 : 1;
    }
    return i;
  }
}
