package io.signalbox.runtime.definition;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import io.signalbox.protocol.ExactDecimalNodes;
import io.signalbox.protocol.Json;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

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
      return "sha256:" + sha256(CANONICAL.writeValueAsString(ExactDecimalNodes.asDoubles(value)));
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException("The value could not be serialized as JSON.", e);
    }
  }

  /** Returns the hex SHA-256 digest of a text. */
  public static String sha256(String text) {
    try {
      MessageDigest digest = MessageDigest.getInstance("SHA-256");
      return HexFormat.of().formatHex(digest.digest(text.getBytes(StandardCharsets.UTF_8)));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("This JVM does not provide SHA-256.", e);
    }
  }
}
