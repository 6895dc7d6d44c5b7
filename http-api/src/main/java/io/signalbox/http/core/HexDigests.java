package io.signalbox.http.core;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;

/** Computes SHA-256 digests in hexadecimal. */
public final class HexDigests {
  private HexDigests() {}

  public static String sha256(byte[] bytes) {
    try {
      return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("SHA-256 is not available in this JVM.", e);
    }
  }

  /** Hashes several strings, none of which may contain a line break. */
  public static String sha256(String... texts) {
    return sha256(String.join("\n", texts).getBytes(StandardCharsets.UTF_8));
  }
}
