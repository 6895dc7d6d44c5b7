package io.signalbox.protocol;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Computes SHA-256 digests and HMACs. Text is hashed as UTF-8, and hexadecimal digits are in lower
 * case. Many results are stored, so they must never change.
 */
public final class Sha256 {
  /** Copying a digest is much cheaper than looking up its provider. This one is never updated. */
  private static final MessageDigest EMPTY = lookUpDigest();

  private Sha256() {}

  /** Returns an empty digest for input that arrives in parts. */
  public static MessageDigest newDigest() {
    try {
      return (MessageDigest) EMPTY.clone();
    } catch (CloneNotSupportedException _) {
      return lookUpDigest();
    }
  }

  private static MessageDigest lookUpDigest() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("SHA-256 is not available in this Java runtime.", e);
    }
  }

  public static byte[] of(String text) {
    return newDigest().digest(text.getBytes(StandardCharsets.UTF_8));
  }

  public static String hex(byte[] bytes) {
    return HexFormat.of().formatHex(newDigest().digest(bytes));
  }

  public static String hex(String text) {
    return HexFormat.of().formatHex(of(text));
  }

  /** Hashes several texts, none of which may contain a line break. */
  public static String hexOfLines(String... texts) {
    return hex(String.join("\n", texts));
  }

  /** Returns the HMAC of a message. Throws {@link IllegalArgumentException} if the key is empty. */
  public static byte[] hmac(byte[] key, byte[] message) {
    try {
      Mac mac = Mac.getInstance("HmacSHA256");
      mac.init(new SecretKeySpec(key, "HmacSHA256"));
      return mac.doFinal(message);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("HmacSHA256 is not available in this Java runtime.", e);
    }
  }
}
