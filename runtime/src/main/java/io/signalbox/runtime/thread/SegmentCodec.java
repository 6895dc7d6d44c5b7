package io.signalbox.runtime.thread;

import io.signalbox.protocol.encryption.ContentCipher;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import net.jpountz.lz4.LZ4Factory;

/**
 * Compresses blocks with LZ4 and then encrypts them. The first byte of the result says whether the
 * rest is encrypted. The plain text is the total size, then the compressed blocks with their sizes.
 */
final class SegmentCodec {
  private static final LZ4Factory LZ4 = LZ4Factory.safeInstance();
  private static final byte PLAIN = 0;
  private static final byte ENCRYPTED = 1;

  /** The compressor allocates a table of 16 kB, and it saves next to nothing in a short text. */
  private static final int MIN_COMPRESSED_BYTES = 384;

  private SegmentCodec() {}

  static byte[] encode(List<RequestBlock> blocks, Optional<ContentCipher> cipher) {
    int size = blocks.stream().mapToInt(it -> Integer.BYTES + it.length()).sum();
    ByteBuffer joined = ByteBuffer.allocate(size);
    blocks.forEach(it -> joined.putInt(it.length()).put(it.source(), it.start(), it.length()));
    byte[] compressed =
        size < MIN_COMPRESSED_BYTES ? asLiterals(joined.array()) : compress(joined.array());
    byte[] payload = cipher.map(it -> it.encrypt(compressed)).orElse(compressed);
    return ByteBuffer.allocate(1 + payload.length)
        .put(cipher.isPresent() ? ENCRYPTED : PLAIN)
        .put(payload)
        .array();
  }

  private static byte[] compress(byte[] bytes) {
    byte[] buffer =
        new byte[Integer.BYTES + LZ4.fastCompressor().maxCompressedLength(bytes.length)];
    ByteBuffer.wrap(buffer).putInt(bytes.length);
    int length = LZ4.fastCompressor().compress(bytes, 0, bytes.length, buffer, Integer.BYTES);
    return Arrays.copyOf(buffer, Integer.BYTES + length);
  }

  /**
   * Writes an LZ4 block without matches: a length in 4 bits and further bytes, then the content.
   */
  private static byte[] asLiterals(byte[] bytes) {
    int beyondToken = bytes.length - 15;
    int lengthBytes = beyondToken < 0 ? 0 : beyondToken / 255 + 1;
    ByteBuffer out = ByteBuffer.allocate(Integer.BYTES + 1 + lengthBytes + bytes.length);
    out.putInt(bytes.length).put((byte) (Math.min(bytes.length, 15) << 4));
    for (int rest = beyondToken; rest >= 0; rest -= 255) {
      out.put((byte) Math.min(rest, 255));
    }
    return out.put(bytes).array();
  }

  /** Returns the blocks, or nothing if their key has been destroyed. */
  static Optional<List<RequestBlock>> decode(byte[] stored, Optional<ContentCipher> cipher) {
    byte[] payload = Arrays.copyOfRange(stored, 1, stored.length);
    return (stored[0] == PLAIN ? Optional.of(payload) : cipher.map(it -> it.decrypt(payload)))
        .map(SegmentCodec::decompress);
  }

  private static List<RequestBlock> decompress(byte[] compressed) {
    byte[] joined = new byte[ByteBuffer.wrap(compressed).getInt()];
    LZ4.safeDecompressor()
        .decompress(compressed, Integer.BYTES, compressed.length - Integer.BYTES, joined, 0);
    List<RequestBlock> blocks = new ArrayList<>();
    ByteBuffer buffer = ByteBuffer.wrap(joined);
    while (buffer.hasRemaining()) {
      int length = buffer.getInt();
      blocks.add(new RequestBlock(joined, buffer.position(), buffer.position() + length));
      buffer.position(buffer.position() + length);
    }
    return blocks;
  }
}
