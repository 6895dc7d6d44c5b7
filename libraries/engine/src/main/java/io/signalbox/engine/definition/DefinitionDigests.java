package io.signalbox.engine.definition;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import io.signalbox.protocol.ExactDecimalNodes;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Sha256;

/**
 * Computes content digests. Equal JSON has the same digest regardless of formatting and key order.
 */
public final class DefinitionDigests {
  private static final ObjectWriter CANONICAL =
      Json.MAPPER.writer().with(JsonNodeFeature.WRITE_PROPERTIES_SORTED);

  private DefinitionDigests() {}

  /** Returns {@code sha256:} followed by the hex digest of the value's canonical JSON. */
  public static String of(JsonNode value) {
    try {
      return "sha256:"
          + Sha256.hex(CANONICAL.writeValueAsString(ExactDecimalNodes.asDoubles(value)));
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException("The value could not be serialized as JSON.", e);
    }
  }
}
