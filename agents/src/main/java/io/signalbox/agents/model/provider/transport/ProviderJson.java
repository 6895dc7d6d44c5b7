package io.signalbox.agents.model.provider.transport;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.util.JsonRecyclerPools;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.signalbox.protocol.support.json.UntrustedJson;
import java.io.IOException;
import java.nio.charset.StandardCharsets;

/** Parses the JSON that providers send. */
public final class ProviderJson {
  /**
   * The response limit bounds a string. The buffers are shared, because a buffer per thread would
   * be allocated for every call.
   */
  private static final ObjectMapper MAPPER = newMapper(Integer.MAX_VALUE);

  /** Log probabilities make a response much larger than other JSON. */
  private static final int MAX_TREE_TOKENS = 2 * UntrustedJson.MAX_TOKENS;

  private static final ObjectReader READER =
      newMapper(MAX_TREE_TOKENS)
          .readerFor(JsonNode.class)
          .with(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);

  private ProviderJson() {}

  private static ObjectMapper newMapper(int maxTokens) {
    return new ObjectMapper(
        JsonFactory.builder()
            .streamReadConstraints(UntrustedJson.limits(200, maxTokens, Integer.MAX_VALUE))
            .disable(JsonFactory.Feature.CHARSET_DETECTION)
            .recyclerPool(JsonRecyclerPools.sharedConcurrentDequePool())
            .build());
  }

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
