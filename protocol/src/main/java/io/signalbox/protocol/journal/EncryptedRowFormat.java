package io.signalbox.protocol.journal;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;

/**
 * Stores encrypted content in the last field of a row, {@code "sealed"}. Only the row's own last
 * field can directly precede the end of the text, so no other field can be mistaken for it.
 */
final class EncryptedRowFormat {
  private static final byte[] FIELD = ",\"sealed\":\"".getBytes(StandardCharsets.US_ASCII);
  private static final byte[] END = "\"}".getBytes(StandardCharsets.US_ASCII);

  private EncryptedRowFormat() {}

  static byte[] appendCiphertext(byte[] row, byte[] ciphertext) {
    byte[] text = Base64.getEncoder().encode(ciphertext);
    int prefixLength = row.length - 1; // This excludes the closing brace.
    byte[] joined = Arrays.copyOf(row, prefixLength + FIELD.length + text.length + END.length);
    System.arraycopy(FIELD, 0, joined, prefixLength, FIELD.length);
    System.arraycopy(text, 0, joined, prefixLength + FIELD.length, text.length);
    System.arraycopy(END, 0, joined, joined.length - END.length, END.length);
    return joined;
  }

  /** Returns the row's encrypted content, if it has any. */
  static Optional<byte[]> ciphertext(byte[] row) {
    int end = row.length - END.length;
    if (end <= 0 || row[end] != '"' || row[end + 1] != '}') {
      return Optional.empty();
    }
    int begin = end;
    while (begin > 0 && row[begin - 1] != '"') {
      begin--;
    }
    int field = begin - FIELD.length;
    return field > 0 && Arrays.equals(row, field, begin, FIELD, 0, FIELD.length)
        ? Optional.of(Base64.getDecoder().decode(Arrays.copyOfRange(row, begin, end)))
        : Optional.empty();
  }
}
