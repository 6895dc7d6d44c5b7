package io.signalbox.runtime.run.entity;

import java.security.SecureRandom;
import java.util.HexFormat;

/**
 * Generates the tags of secret markers. The interpreter is pure, so it receives randomness as data.
 */
final class SecretTagGenerator {
  private static final SecureRandom RANDOM = new SecureRandom();

  private SecretTagGenerator() {}

  /** Returns 16 unguessable hex digits. */
  static String generate() {
    byte[] bytes = new byte[8];
    RANDOM.nextBytes(bytes);
    return HexFormat.of().formatHex(bytes);
  }
}
