package io.signalbox.runtime.expression;

import com.google.common.io.BaseEncoding;
import java.io.ByteArrayOutputStream;
import java.util.Optional;

/** Base32 as defined in RFC 4648, which the JDK does not provide. */
final class Base32 {
  private static final String DIGITS = "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567";

  private Base32() {}

  static String write(byte[] bytes) {
    return BaseEncoding.base32().encode(bytes);
  }

  /** Returns the decoded bytes, or empty if the text is not valid Base32. */
  static Optional<byte[]> read(String text) {
    // Guava's decoder is stricter: it rejects incomplete groups and text after the padding.
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    int held = 0;
    int bits = 0;
    for (int i = 0; i < text.length() && text.charAt(i) != '='; i++) {
      int digit = DIGITS.indexOf(text.charAt(i));
      if (digit < 0) {
        return Optional.empty();
      }
      held = (held << 5 | digit) & 0xffff;
      bits += 5;
      if (bits >= 8) {
        bits -= 8;
        bytes.write(held >> bits);
      }
    }
    return Optional.of(bytes.toByteArray());
  }
}
