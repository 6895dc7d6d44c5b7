package io.signalbox.protocol.journal;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.signalbox.protocol.Sha256;
import io.signalbox.protocol.blob.StorageJson;
import io.signalbox.protocol.encryption.ContentCipher;
import io.signalbox.protocol.encryption.ContentExtractor;
import io.signalbox.protocol.encryption.ContentRestorer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * An event batch together with its exact stored bytes. The next batch carries the hash of these
 * bytes, so a verifier needs only the stored rows. If a {@link ContentCipher} encrypts the content,
 * the hash covers the ciphertext and stays valid after the key is destroyed (decision 21).
 */
public final class JournalRow<T> {
  private final @Nullable T batch;
  private final @Nullable Throwable failure;
  private final byte[] bytes;
  private final int size;
  private final boolean contentMissing;

  /** It is computed on first use. A race only computes it twice. */
  private @Nullable String digest;

  private JournalRow(T batch, byte[] bytes, boolean contentMissing) {
    this(batch, null, bytes, bytes.length, contentMissing);
  }

  private JournalRow(
      @Nullable T batch,
      @Nullable Throwable failure,
      byte[] bytes,
      int size,
      boolean contentMissing) {
    this.failure = failure;
    this.batch = batch;
    this.bytes = bytes;
    this.size = size;
    this.contentMissing = contentMissing;
  }

  /** Creates an unencrypted row for a batch. */
  public static <T> JournalRow<T> of(T batch) {
    try {
      return new JournalRow<>(batch, StorageJson.MAPPER.writeValueAsBytes(batch), false);
    } catch (JsonProcessingException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Creates a row whose content is encrypted if a cipher is given. */
  public static <T> JournalRow<T> of(T batch, Optional<ContentCipher> cipher) {
    return cipher.isEmpty() ? of(batch) : encrypted(batch, cipher.get(), UnaryOperator.identity());
  }

  /** Creates an encrypted row with compressed content, which needs journal format 6. */
  public static <T> JournalRow<T> compressed(T batch, ContentCipher cipher) {
    return encrypted(batch, cipher, EncryptedRowFormat::compress);
  }

  private static <T> JournalRow<T> encrypted(
      T batch, ContentCipher cipher, UnaryOperator<byte[]> encoder) {
    try {
      ContentExtractor.Split split = ContentExtractor.extract(StorageJson.MAPPER, batch);
      if (split.content().isEmpty()) {
        return new JournalRow<>(batch, split.row(), false);
      }
      byte[] content = split.content().get();
      byte[] bytes =
          EncryptedRowFormat.appendCiphertext(split.row(), cipher.encrypt(encoder.apply(content)));
      int size = Math.max(bytes.length, split.row().length + content.length);
      return new JournalRow<>(batch, null, bytes, size, false);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Reads a stored row without a key. Encrypted content appears as erased. */
  public static <T> JournalRow<T> read(byte[] bytes, Class<T> type) {
    return read(bytes, type, Optional.empty());
  }

  /** Reads a stored row with its content. An unencrypted row needs no cipher. */
  public static <T> JournalRow<T> read(
      byte[] bytes, Class<T> type, Optional<ContentCipher> cipher) {
    try {
      Optional<byte[]> ciphertext = EncryptedRowFormat.ciphertext(bytes);
      if (ciphertext.isEmpty()) {
        return new JournalRow<>(StorageJson.MAPPER.readValue(bytes, type), bytes.clone(), false);
      }
      var content =
          cipher.map(it -> it.decrypt(ciphertext.get())).map(EncryptedRowFormat::decompress);
      T restored = ContentRestorer.restore(StorageJson.MAPPER, bytes, content, type);
      return new JournalRow<>(restored, bytes.clone(), cipher.isEmpty());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Reads a row for an entity that is recovering. A failure is deferred until {@link #batch} is
   * called, so that the entity can tell it from a failure of the database.
   */
  static JournalRow<?> recover(byte[] bytes, Supplier<JournalRow<?>> reader) {
    try {
      return reader.get();
    } catch (RuntimeException | StackOverflowError e) {
      return new JournalRow<Object>(null, e, bytes.clone(), bytes.length, false);
    }
  }

  /** Returns whether the stored bytes could be parsed. */
  public boolean isReadable() {
    return batch != null;
  }

  /** Returns whether the content of these stored bytes needs a key. */
  public static boolean isEncrypted(byte[] bytes) {
    return EncryptedRowFormat.ciphertext(bytes).isPresent();
  }

  /** Returns whether the batch lacks content because the row was read without its key. */
  public boolean encrypted() {
    return contentMissing;
  }

  /** Returns the row with its content decrypted. */
  public JournalRow<T> decrypted(Class<T> type, ContentCipher cipher) {
    return read(bytes, type, Optional.of(cipher));
  }

  public T batch() {
    if (batch == null) {
      throw new IllegalStateException("The stored row cannot be parsed.", failure);
    }
    return batch;
  }

  public byte[] bytes() {
    return bytes.clone();
  }

  /** Returns whether the row has exactly these stored bytes. */
  public boolean hasBytes(byte[] stored) {
    return Arrays.equals(bytes, stored);
  }

  /** Returns the number of stored bytes. A new row counts at least its uncompressed size. */
  public int size() {
    return size;
  }

  /**
   * Returns the hexadecimal SHA-256 of the stored bytes, which the next batch carries as {@code
   * previous}.
   */
  public String digest() {
    String known = digest;
    if (known == null) {
      known = Sha256.hex(bytes);
      digest = known;
    }
    return known;
  }

  /**
   * Stores encrypted content in the last field of a row, {@code "sealed"}. Only the row's own last
   * field can directly precede the end of the text, so no other field can be mistaken for it.
   */
  private static final class EncryptedRowFormat {
    private static final byte[] FIELD = ",\"sealed\":\"".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] END = "\"}".getBytes(StandardCharsets.US_ASCII);

    /** Deflate and LZ4 both spend most of a shorter row's time on their tables. */
    private static final int MIN_COMPRESSED_BYTES = 1024;

    /** Longer content would hold up its entity's thread. */
    private static final int MAX_COMPRESSED_BYTES = 256 << 10;

    /**
     * Readers limit their memory by the stored size. Beyond this many bytes, content is therefore
     * padded so that it shrinks to no less than a third.
     */
    private static final int UNPADDED_BYTES = 8 << 10;

    /**
     * Compresses content before it is encrypted, because the database cannot do so afterwards. A
     * text that several events of the row repeat, such as a reply, is thereby stored once.
     */
    static byte[] compress(byte[] content) {
      if (content.length < MIN_COMPRESSED_BYTES || content.length > MAX_COMPRESSED_BYTES) {
        return content;
      }
      byte[] compressed = DictionaryCompressor.compress(content);
      int length = Math.max(compressed.length, (content.length - UNPADDED_BYTES) / 3);
      return length < content.length ? Arrays.copyOf(compressed, length) : content;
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
}
