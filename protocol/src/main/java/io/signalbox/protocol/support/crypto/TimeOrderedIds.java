package io.signalbox.protocol.support.crypto;

import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.util.UUID;
import java.util.regex.Pattern;

/** Generates unguessable ids that sort by time. */
public final class TimeOrderedIds {
  private static final SecureRandom RANDOM = new SecureRandom();

  private static final Pattern FORM =
      Pattern.compile("[0-9a-f]{8}-[0-9a-f]{4}-7[0-9a-f]{3}-[0-9a-f]{4}-[0-9a-f]{12}");

  private TimeOrderedIds() {}

  /** Returns whether the text has the form of a generated id. */
  public static boolean matches(String text) {
    return FORM.matcher(text).matches();
  }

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
