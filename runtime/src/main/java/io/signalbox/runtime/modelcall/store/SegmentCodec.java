package io.signalbox.runtime.modelcall.store;

import io.signalbox.protocol.encryption.ContentCipher;
import io.signalbox.protocol.journal.DictionaryCompressor;
import io.signalbox.runtime.modelcall.store.SplitRequest.RequestBlock;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import net.jpountz.lz4.LZ4Factory;

/**
 * Compresses blocks and then encrypts them. The first byte of the result says whether the rest is
 * encrypted, and whether it uses Deflate instead of LZ4. The plain text is the total size, then the
 * compressed blocks with their sizes.
 */
final class SegmentCodec {
  private static final LZ4Factory LZ4 = LZ4Factory.safeInstance();
  private static final byte ENCRYPTED = 1;
  private static final byte DEFLATED = 2;

  /** Deflate would add noticeable time to a call with more content. */
  static final int MAX_SMALL_BYTES = 4096;

  /** The compressor allocates a table of 16 kB, and it saves next to nothing in a short text. */
  private static final int MIN_COMPRESSED_BYTES = 384;

  /** Encodes blocks in the form that every version reads. */
  static byte[] encode(List<RequestBlock> blocks, Optional<ContentCipher> cipher) {
    byte[] joined = join(blocks);
    return seal(
        0, joined.length < MIN_COMPRESSED_BYTES ? asLiterals(joined) : compress(joined), cipher);
  }

  /** Encodes blocks that are kept only for a moment, so that small ones need no compression. */
  static byte[] encodeStaged(List<RequestBlock> blocks) {
    return size(blocks) <= MAX_SMALL_BYTES
        ? seal(0, asLiterals(join(blocks)), Optional.empty())
        : encode(blocks, Optional.empty());
  }

  /** Encrypts blocks that were compressed without a cipher, as {@link #encode} would have. */
  static byte[] encrypt(byte[] encoded, Optional<ContentCipher> cipher) {
    return seal(0, Arrays.copyOfRange(encoded, 1, encoded.length), cipher);
  }

  /** Encodes small content more tightly, in a form that only nodes with the call log read. */
  static byte[] encodeCompact(List<RequestBlock> blocks, Optional<ContentCipher> cipher) {
    return size(blocks) <= MAX_SMALL_BYTES
        ? seal(DEFLATED, DictionaryCompressor.compress(join(blocks)), cipher)
        : encode(blocks, cipher);
  }

  static int size(List<RequestBlock> blocks) {
    return blocks.stream().mapToInt(it -> Integer.BYTES + it.length()).sum();
  }

  private static byte[] join(List<RequestBlock> blocks) {
    ByteBuffer joined = ByteBuffer.allocate(size(blocks));
    blocks.forEach(it -> joined.putInt(it.length()).put(it.source(), it.start(), it.length()));
    return joined.array();
  }

  private static byte[] seal(int flags, byte[] compressed, Optional<ContentCipher> cipher) {
    byte[] payload = cipher.map(it -> it.encrypt(compressed)).orElse(compressed);
    byte header = (byte) (cipher.isPresent() ? flags | ENCRYPTED : flags);
    return ByteBuffer.allocate(1 + payload.length).put(header).put(payload).array();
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
    boolean isPlain = (stored[0] & ENCRYPTED) == 0;
    return (isPlain ? Optional.of(payload) : cipher.map(it -> it.decrypt(payload)))
        .map(
            it ->
                (stored[0] & DEFLATED) == 0 ? decompress(it) : DictionaryCompressor.decompress(it))
        .map(SegmentCodec::split);
  }

  private static byte[] decompress(byte[] compressed) {
    byte[] joined = new byte[ByteBuffer.wrap(compressed).getInt()];
    LZ4.safeDecompressor()
        .decompress(compressed, Integer.BYTES, compressed.length - Integer.BYTES, joined, 0);
    return joined;
  }

  private static List<RequestBlock> split(byte[] joined) {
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
