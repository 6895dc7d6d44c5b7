package io.signalbox.protocol;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.HexFormat;
import java.util.Map;

/** Computes digests of JSON values that depend on neither member order nor number formatting. */
public final class JsonDigest {
  private static final int BYTES = 16;

  private JsonDigest() {}

  /** Returns the first 32 hexadecimal digits of the value's SHA-256 digest. */
  public static String of(JsonNode value) {
    StringBuilder text = new StringBuilder();
    write(value, text);
    return HexFormat.of().formatHex(Sha256.of(text.toString()), 0, BYTES);
  }

  private static void write(JsonNode value, StringBuilder out) {
    if (value.isObject()) {
      out.append('{');
      var sorted = value.propertyStream().sorted(Map.Entry.comparingByKey());
      sorted.forEach(it -> write(it.getValue(), writeString(it.getKey(), out)));
      out.append('}');
    } else if (value.isArray()) {
      out.append('[');
      value.forEach(it -> write(it, out));
      out.append(']');
    } else if (value.isTextual()) {
      writeString(value.textValue(), out);
    } else {
      boolean finite = value.isNumber() && Double.isFinite(value.doubleValue());
      out.append(finite ? value.decimalValue().stripTrailingZeros() : value.asText()).append(';');
    }
  }

  private static StringBuilder writeString(String text, StringBuilder out) {
    return out.append('"').append(text.length()).append(':').append(text);
  }
}
