package io.signalbox.http.hooks;

import com.google.common.primitives.Bytes;
import io.signalbox.protocol.Sha256;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.HexFormat;

/**
 * Verifies webhook signatures over the raw body in constant time. A missing signature never
 * matches.
 */
public final class WebhookSignatures {
  private static final Duration TIMESTAMP_TOLERANCE = Duration.ofMinutes(5);

  private WebhookSignatures() {}

  /** Verifies a GitHub signature, which is {@code sha256=} followed by the hex HMAC of the body. */
  public static boolean verifyGitHub(String secret, byte[] body, String signature) {
    return constantTimeEquals("sha256=" + hex(Sha256.hmac(utf8(secret), body)), signature);
  }

  /**
   * Verifies a recent Slack signature, which is {@code v0=} followed by the hex HMAC of {@code
   * v0:TIMESTAMP:BODY}.
   */
  public static boolean verifySlack(
      String secret, byte[] body, String timestamp, String signature, Instant now) {
    byte[] signed = concat("v0:" + timestamp + ":", body);
    return isRecent(timestamp, now)
        && constantTimeEquals("v0=" + hex(Sha256.hmac(utf8(secret), signed)), signature);
  }

  /**
   * Verifies that any of the Standard Webhooks signatures ({@code v1,BASE64}) signs {@code
   * ID.TIMESTAMP.BODY}.
   */
  public static boolean verifyStandard(
      String secret, byte[] body, String id, String timestamp, String signatures, Instant now) {
    byte[] key = standardKey(secret);
    byte[] signed = concat(id + "." + timestamp + ".", body);
    String expected = "v1," + Base64.getEncoder().encodeToString(Sha256.hmac(key, signed));
    boolean found = false;
    for (String signature : signatures.split(" ", -1)) {
      found |= constantTimeEquals(expected, signature);
    }
    return found && !id.isEmpty() && isRecent(timestamp, now);
  }

  /** Returns whether signatures can be verified with the secret. */
  static boolean isUsable(String secret) {
    try {
      return !secret.isBlank() && standardKey(secret).length > 0;
    } catch (IllegalArgumentException _) {
      return false;
    }
  }

  private static byte[] standardKey(String secret) {
    boolean isEncoded = secret.startsWith("whsec_");
    return isEncoded
        ? Base64.getDecoder().decode(secret.substring("whsec_".length()))
        : utf8(secret);
  }

  /** Returns whether the timestamp is within five minutes of now. An invalid timestamp is not. */
  static boolean isRecent(String timestamp, Instant now) {
    try {
      Instant sent = Instant.ofEpochSecond(Long.parseLong(timestamp));
      return Duration.between(sent, now).abs().compareTo(TIMESTAMP_TOLERANCE) <= 0;
    } catch (NumberFormatException | DateTimeException | ArithmeticException _) {
      return false;
    }
  }

  private static boolean constantTimeEquals(String expected, String actual) {
    return MessageDigest.isEqual(utf8(expected), utf8(actual));
  }

  private static byte[] concat(String prefix, byte[] body) {
    return Bytes.concat(utf8(prefix), body);
  }

  private static String hex(byte[] bytes) {
    return HexFormat.of().formatHex(bytes);
  }

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
