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

  private SegmentCodec() {}

  static byte[] encode(List<RequestBlock> blocks, Optional<ContentCipher> cipher) {
    int size = blocks.stream().mapToInt(it -> Integer.BYTES + it.length()).sum();
    ByteBuffer joined = ByteBuffer.allocate(size);
    blocks.forEach(it -> joined.putInt(it.length()).put(it.source(), it.start(), it.length()));
    byte[] buffer = new byte[Integer.BYTES + LZ4.fastCompressor().maxCompressedLength(size)];
    ByteBuffer.wrap(buffer).putInt(size);
    int length = LZ4.fastCompressor().compress(joined.array(), 0, size, buffer, Integer.BYTES);
    byte[] compressed = Arrays.copyOf(buffer, Integer.BYTES + length);
    byte[] payload = cipher.map(it -> it.encrypt(compressed)).orElse(compressed);
    return ByteBuffer.allocate(1 + payload.length)
        .put(cipher.isPresent() ? ENCRYPTED : PLAIN)
        .put(payload)
        .array();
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
