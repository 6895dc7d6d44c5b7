package io.signalbox.protocol.support.crypto;

import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.UUID;

/** Generates unguessable ids that sort by time. */
public final class TimeOrderedIds {
  private static final SecureRandom RANDOM = new SecureRandom();

  private TimeOrderedIds() {}

  /** Generates a version 7 UUID. */
  public static String generate(long millis) {
    byte[] bytes = new byte[Short.BYTES + Long.BYTES];
    RANDOM.nextBytes(bytes);
    ByteBuffer random = ByteBuffer.wrap(bytes);
    return new UUID(
            (millis << 16) | 0x7000L | (random.getShort() & 0xfffL),
            (random.getLong() & 0x3fffffffffffffffL) | 0x8000000000000000L)
        .toString();
  }
}
