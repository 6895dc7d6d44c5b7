package io.signalbox.protocol.trace;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;

/**
 * Identifies a span within its trace (W3C Trace Context, section 3.2.2).
 *
 * @param trace 32 hexadecimal digits
 * @param span 16 hexadecimal digits
 */
public record SpanId(String trace, String span) {
  /** The name of the HTTP header, and of the entry in MCP's {@code _meta}. */
  public static final String HEADER = "traceparent";

  private static final Pattern FORMAT =
      Pattern.compile("[0-9a-f]{2}-(?!0{32})([0-9a-f]{32})-(?!0{16})([0-9a-f]{16})-[0-9a-f]{2}");

  /** Returns the span that a valid value of the header names. */
  public static Optional<SpanId> parse(String header) {
    var parts = FORMAT.matcher(header);
    return parts.matches()
        ? Optional.of(new SpanId(parts.group(1), parts.group(2)))
        : Optional.empty();
  }

  public String toHeader() {
    return "00-" + trace + "-" + span + "-01";
  }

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
