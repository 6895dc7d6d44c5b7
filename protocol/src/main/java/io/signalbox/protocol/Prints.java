package io.signalbox.protocol;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Map;

/** Computes digests of JSON values that depend on neither member order nor number formatting. */
public final class Prints {
  private static final int BYTES = 16;

  private Prints() {}

  /** Returns the first 32 hexadecimal digits of the value's SHA-256 digest. */
  public static String of(JsonNode value) {
    StringBuilder text = new StringBuilder();
    write(value, text);
    try {
      return HexFormat.of()
          .formatHex(
              MessageDigest.getInstance("SHA-256")
                  .digest(text.toString().getBytes(StandardCharsets.UTF_8)),
              0,
              BYTES);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("SHA-256 is not available in this Java runtime.", e);
    }
  }

  private static void write(JsonNode value, StringBuilder to) {
    if (value.isObject()) {
      to.append('{');
      value
          .propertyStream()
          .sorted(Map.Entry.comparingByKey())
          .forEach(it -> write(it.getValue(), text(it.getKey(), to)));
      to.append('}');
    } else if (value.isArray()) {
      to.append('[');
      value.forEach(it -> write(it, to));
      to.append(']');
    } else if (value.isTextual()) {
      text(value.textValue(), to);
    } else {
      boolean finite = value.isNumber() && Double.isFinite(value.doubleValue());
      to.append(finite ? value.decimalValue().stripTrailingZeros() : value.asText()).append(';');
    }
  }

  private static StringBuilder text(String text, StringBuilder to) {
    return to.append('"').append(text.length()).append(':').append(text);
  }
}
