package io.signalbox.agents.model.provider.transport;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.util.JsonRecyclerPools;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;

/** Parses the JSON that providers send. */
public final class ProviderJson {
  /**
   * The response limit bounds a string. The buffers are shared, because a buffer per thread would
   * be allocated for every call.
   */
  private static final ObjectMapper MAPPER =
      new ObjectMapper(
          JsonFactory.builder()
              .streamReadConstraints(
                  StreamReadConstraints.builder()
                      .maxStringLength(Integer.MAX_VALUE)
                      .maxNestingDepth(200)
                      .build())
              .disable(JsonFactory.Feature.CHARSET_DETECTION)
              .recyclerPool(JsonRecyclerPools.sharedConcurrentDequePool())
              .build());

  private static final ObjectReader READER =
      MAPPER.readerFor(JsonNode.class).with(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);

  private ProviderJson() {}

  /** Returns the one JSON value in the range, or a missing node if it holds anything else. */
  public static JsonNode parse(byte[] bytes, int start, int end) {
    try {
      JsonNode value = READER.readValue(bytes, start, end - start);
      return value == null ? MissingNode.getInstance() : value;
    } catch (IOException _) {
      return MissingNode.getInstance();
    }
  }

  /** Returns the one JSON value in the text, or a missing node if it holds anything else. */
  public static JsonNode parse(String text) {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    return parse(bytes, 0, bytes.length);
  }

  /** Returns a parser for a document that is too large for a tree. */
  public static JsonParser parser(byte[] bytes) throws IOException {
    return MAPPER.createParser(bytes);
  }
}
