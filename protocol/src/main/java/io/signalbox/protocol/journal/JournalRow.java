package io.signalbox.protocol.journal;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.signalbox.protocol.Stored;
import io.signalbox.protocol.blob.KeptJson;
import io.signalbox.protocol.seal.Given;
import io.signalbox.protocol.seal.Seal;
import io.signalbox.protocol.seal.Taken;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;

/**
 * An event batch together with its exact stored bytes. The next batch carries the hash of these
 * bytes, so a verifier needs only the stored rows. If a {@link Seal} encrypts the content, the hash
 * covers the ciphertext and stays valid after the key is destroyed (decision 21).
 */
public final class JournalRow<T extends Stored> {
  private final T turn;
  private final byte[] bytes;
  private final boolean closed;

  private JournalRow(T turn, byte[] bytes, boolean closed) {
    this.turn = turn;
    this.bytes = bytes;
    this.closed = closed;
  }

  /** Creates an unencrypted row for a batch. */
  public static <T extends Stored> JournalRow<T> of(T turn) {
    try {
      return new JournalRow<>(turn, KeptJson.MAPPER.writeValueAsBytes(turn), false);
    } catch (JsonProcessingException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Creates a row whose content is encrypted if a cipher is given. */
  public static <T extends Stored> JournalRow<T> of(T turn, Optional<Seal> seal) {
    return seal.isEmpty() ? of(turn) : closed(turn, seal.get());
  }

  private static <T extends Stored> JournalRow<T> closed(T turn, Seal seal) {
    try {
      Taken.Split split = Taken.out(KeptJson.MAPPER, turn);
      return new JournalRow<>(
          turn,
          split
              .content()
              .map(content -> SealedRow.join(split.row(), seal.close(content)))
              .orElse(split.row()),
          false);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Reads a stored row without a key. Encrypted content appears as erased. */
  public static <T extends Stored> JournalRow<T> read(byte[] bytes, Class<T> type) {
    return read(bytes, type, Optional.empty());
  }

  /** Reads a stored row with its content. An unencrypted row needs no cipher. */
  public static <T extends Stored> JournalRow<T> read(
      byte[] bytes, Class<T> type, Optional<Seal> seal) {
    try {
      Optional<byte[]> box = SealedRow.box(bytes);
      return new JournalRow<>(
          box.isEmpty()
              ? KeptJson.MAPPER.readValue(bytes, type)
              : Given.into(KeptJson.MAPPER, bytes, seal.map(it -> it.open(box.get())), type),
          bytes.clone(),
          box.isPresent() && seal.isEmpty());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns whether the content of these stored bytes needs a key. */
  public static boolean isClosed(byte[] bytes) {
    return SealedRow.box(bytes).isPresent();
  }

  /** Returns whether the batch lacks content because the row was read without its key. */
  public boolean closed() {
    return closed;
  }

  /** Returns the row with its content decrypted. */
  JournalRow<T> opened(Class<T> type, Seal seal) {
    return read(bytes, type, Optional.of(seal));
  }

  public T turn() {
    return turn;
  }

  public byte[] bytes() {
    return bytes.clone();
  }

  /** Returns whether the row has exactly these stored bytes. */
  public boolean holds(byte[] stored) {
    return Arrays.equals(bytes, stored);
  }

  /** Returns the number of stored bytes. */
  public int size() {
    return bytes.length;
  }

  /**
   * Returns the hexadecimal SHA-256 of the stored bytes, which the next batch carries as {@code
   * previous}.
   */
  public String digest() {
    try {
      return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("SHA-256 is not available in this Java runtime.", e);
    }
  }
}
