package io.signalbox.agents.tool.support;

import io.signalbox.protocol.Sha256;
import io.signalbox.protocol.run.Perform;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/**
 * The marker that a call leaves in the remote system, so that a probe can determine whether the
 * call took effect.
 *
 * @param text the call key, made unique across tenants and limited to characters that every system
 *     stores unchanged
 */
public record IdempotencyMarker(String text) {
  private static final String LOCAL_TENANT = "default";
  private static final int LABEL_LENGTH = 80;

  public static IdempotencyMarker of(Perform request) {
    var tenant = request.run().tenant();
    var unique =
        tenant.equals(LOCAL_TENANT)
            ? request.idempotencyKey()
            : request.idempotencyKey() + "@" + tenant;
    return new IdempotencyMarker(percentEncode(unique));
  }

  /** Returns the marker as a comment, which is invisible in rendered HTML or Markdown. */
  public String asComment() {
    return "<!-- signalbox:" + text + " -->";
  }

  /**
   * Returns the marker as a label for systems that search by label. It has no spaces and a bounded
   * length, and a digest keeps it unique.
   */
  public String asLabel() {
    var safe = text.replaceAll("[^A-Za-z0-9._-]", "-");
    String label = safe.substring(0, Math.min(safe.length(), LABEL_LENGTH));
    return "signalbox-" + label + "-" + Sha256.hex(text).substring(0, 12);
  }

  /** Percent-encodes every character that could end a comment or be escaped in transit. */
  private static String percentEncode(String key) {
    var encoded = new StringBuilder();
    for (byte octet : key.getBytes(StandardCharsets.UTF_8)) {
      char c = (char) (octet & 0xff);
      if (isUnreserved(c)) {
        encoded.append(c);
      } else {
        encoded.append('%').append(HexFormat.of().withUpperCase().toHexDigits(octet));
      }
    }
    return encoded.toString();
  }

  private static boolean isUnreserved(char c) {
    return (c >= 'a' && c <= 'z')
        || (c >= 'A' && c <= 'Z')
        || (c >= '0' && c <= '9')
        || "-._|:@/".indexOf(c) >= 0;
  }
}
