package io.signalbox.protocol.trace;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.UUID;

/**
 * Identifies a span within its trace (W3C Trace Context, section 3.2.2).
 *
 * @param trace 32 hexadecimal digits
 * @param span 16 hexadecimal digits
 */
public record SpanId(String trace, String span) {
  /**
   * Derives a span id from a name, so that all nodes compute the same id however long the span
   * lasts.
   */
  public static SpanId named(String trace, String name) {
    long bits =
        UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8)).getMostSignificantBits();
    return new SpanId(trace, HexFormat.of().toHexDigits(bits));
  }
}
