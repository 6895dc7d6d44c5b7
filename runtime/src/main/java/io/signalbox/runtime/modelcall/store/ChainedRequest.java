package io.signalbox.runtime.modelcall.store;

import io.signalbox.protocol.Sha256;
import io.signalbox.runtime.modelcall.store.SplitRequest.RequestBlock;
import io.signalbox.runtime.modelcall.store.SplitRequest.RequestPart;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;

/**
 * A request with the digest of each block. A block's digest covers its thread, its part and all
 * blocks before it.
 *
 * @param blocks implements {@link #storedBlocks}
 * @param kept false if only fingerprints are stored; such a request shares no block with others
 * @param digest covers the whole request
 * @param compressed the staged segments by id, so that they are not compressed a second time
 */
record ChainedRequest(
    BiFunction<RequestPart, Integer, List<RequestBlock>> blocks,
    boolean kept,
    Map<RequestPart, List<UUID>> chains,
    UUID digest,
    Map<UUID, byte[]> compressed) {
  static ChainedRequest of(UUID thread, SplitRequest request, boolean kept) {
    MessageDigest hash = Sha256.newDigest();
    Map<RequestPart, List<UUID>> chains = new EnumMap<>(RequestPart.class);
    ByteArrayOutputStream ends = new ByteArrayOutputStream();
    for (RequestPart part : RequestPart.values()) {
      byte[] previous =
          ByteBuffer.allocate(hash.getDigestLength())
              .put(ThreadDigests.concatenate(List.of(thread)))
              .put((byte) part.index())
              .put((byte) (kept ? 1 : 0))
              .array();
      List<UUID> chain = new ArrayList<>();
      for (RequestBlock block : request.blocks(part)) {
        hash.update(previous);
        hash.update(block.source(), block.start(), block.length());
        previous = hash.digest();
        chain.add(ThreadDigests.read(previous, 0));
      }
      chains.put(part, chain);
      ends.writeBytes(previous);
    }
    hash.update(ends.toByteArray());
    UUID digest = ThreadDigests.finish(hash);
    return new ChainedRequest(
        (part, from) -> {
          List<RequestBlock> tail = request.blocks(part).subList(from, request.blocks(part).size());
          return kept ? tail : fingerprints(part, tail, digest);
        },
        kept,
        chains,
        digest,
        new ConcurrentHashMap<>());
  }

  List<UUID> chain(RequestPart part) {
    return chains.getOrDefault(part, List.of());
  }

  /** Returns what is stored of a part's blocks from an index on. */
  List<RequestBlock> storedBlocks(RequestPart part, int from) {
    return blocks.apply(part, from);
  }

  /** Returns whether the request is too large for a single row, which would share no block. */
  boolean needsSegments() {
    long bytes = 0;
    for (RequestPart part : RequestPart.values()) {
      bytes += storedBlocks(part, 0).stream().mapToLong(RequestBlock::length).sum();
    }
    return bytes > SegmentCodec.MAX_SMALL_BYTES;
  }

  /** Returns the number of blocks with which a part begins in both requests. */
  int sharedBlocks(RequestPart part, ChainedRequest other) {
    int count = Math.min(chain(part).size(), other.chain(part).size());
    // A digest covers all blocks before it.
    while (count > 0 && !chain(part).get(count - 1).equals(other.chain(part).get(count - 1))) {
      count--;
    }
    return count;
  }

  private static List<RequestBlock> fingerprints(
      RequestPart part, List<RequestBlock> blocks, UUID digest) {
    return blocks.stream()
        .map(it -> part == RequestPart.ENVELOPE ? digest : BlockFingerprint.of(it))
        .map(it -> RequestBlock.of(ThreadDigests.concatenate(List.of(it))))
        .toList();
  }
}
