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

  private static final int MIN_COMPRESSED_BYTES = 256;

  /** Readers limit their memory by the stored size, so a row must not hide much content. */
  private static final int MAX_COMPRESSED_BYTES = 8 << 10;

  private EncryptedRowFormat() {}

  /** Compresses content before it is encrypted, because the database cannot do so afterwards. */
  static byte[] compress(byte[] content) {
    if (content.length < MIN_COMPRESSED_BYTES || content.length > MAX_COMPRESSED_BYTES) {
      return content;
    }
    byte[] compressed = DictionaryCompressor.compress(content);
    return compressed.length < content.length ? compressed : content;
  }

  /** Plain content is a JSON array, whereas compressed content begins with a zero byte. */
  static byte[] decompress(byte[] content) {
    return content[0] == 0 ? DictionaryCompressor.decompress(content) : content;
  }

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
