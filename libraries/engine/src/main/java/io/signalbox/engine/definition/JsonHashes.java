package io.signalbox.engine.definition;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import io.signalbox.protocol.ExactDecimalNodes;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Sha256;
import java.io.UncheckedIOException;
import java.util.TreeMap;

/** Computes hashes of JSON that do not depend on the order of properties. */
public final class JsonHashes {
  private static final ObjectMapper SORTED =
      Json.MAPPER
          .copy()
          .enable(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS)
          .disable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS);

  private JsonHashes() {}

  public static String of(JsonNode node) {
    try {
      Object plain = SORTED.treeToValue(ExactDecimalNodes.asDoubles(node), Object.class);
      byte[] bytes = SORTED.writeValueAsBytes(plain == null ? new TreeMap<>() : plain);
      return "sha256:" + Sha256.hex(bytes);
    } catch (JsonProcessingException e) {
      throw new UncheckedIOException(e);
    }
  }
}
