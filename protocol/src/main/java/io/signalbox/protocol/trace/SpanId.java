package io.signalbox.protocol.trace;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.UUID;

/**
 * A span within its trace (W3C Trace Context, section 3.2.2).
 *
 * @param trace 32 hexadecimal digits
 * @param span 16 of them
 */
public record SpanId(String trace, String span) {
  /**
   * The span of this name in that trace: every node comes to the same id, however long it lasts.
   */
  public static SpanId named(String trace, String name) {
    long bits =
        UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8)).getMostSignificantBits();
    return new SpanId(trace, HexFormat.of().toHexDigits(bits));
  }
}
