package io.signalbox.runtime.modelcall.store;

import io.signalbox.protocol.Sha256;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;

/** Computes 128-bit digests, which are truncated SHA-256 hashes and are stored as {@code uuid}. */
final class ThreadDigests {
  static final int BYTES = 16;

  private static final Pattern TEXT = Pattern.compile("[0-9a-f]{32}");

  /** Returns a digest that differs for any other sequence of texts. */
  static UUID of(String... texts) {
    MessageDigest hash = Sha256.newDigest();
    for (String text : texts) {
      add(hash, text);
    }
    return finish(hash);
  }

  /** Adds a text together with its length, so that the boundaries of texts count. */
  static void add(MessageDigest hash, String text) {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    hash.update(ByteBuffer.allocate(Integer.BYTES).putInt(bytes.length).array());
    hash.update(bytes);
  }

  static UUID finish(MessageDigest hash) {
    return read(hash.digest(), 0);
  }

  /** Returns the digest at an index of concatenated digests. */
  static UUID read(byte[] digests, int index) {
    ByteBuffer buffer = ByteBuffer.wrap(digests, index * BYTES, BYTES);
    return new UUID(buffer.getLong(), buffer.getLong());
  }

  static byte[] concatenate(List<UUID> digests) {
    ByteBuffer buffer = ByteBuffer.allocate(digests.size() * BYTES);
    digests.forEach(
        it -> buffer.putLong(it.getMostSignificantBits()).putLong(it.getLeastSignificantBits()));
    return buffer.array();
  }

  /** Returns the 32 hexadecimal digits that references and the REST API use. */
  static String format(UUID digest) {
    return HexFormat.of().formatHex(concatenate(List.of(digest)));
  }

  static Optional<UUID> parse(String text) {
    return TEXT.matcher(text).matches()
        ? Optional.of(read(HexFormat.of().parseHex(text), 0))
        : Optional.empty();
  }
}
