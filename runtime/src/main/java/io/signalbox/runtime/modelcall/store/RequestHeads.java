package io.signalbox.runtime.modelcall.store;

import io.signalbox.protocol.encryption.ContentCipher;
import io.signalbox.runtime.modelcall.store.SplitRequest.RequestBlock;
import io.signalbox.runtime.modelcall.store.SplitRequest.RequestPart;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * A stored request: where each of its parts ends.
 *
 * @param kept false if its segments hold only fingerprints
 * @param heads the parts that are not empty, in their order
 * @param inline the encoded blocks of all parts, if the request's own row holds them. Each part
 *     then counts as one segment, which has no row and is not shared.
 */
record RequestHeads(
    UUID digest, boolean kept, Map<RequestPart, Head> heads, Optional<byte[]> inline) {
  /** The last segment of a chain, and the number of blocks in the chain. */
  record Head(UUID segment, int length) {}

  static RequestHeads inline(ChainedRequest request, Optional<ContentCipher> cipher) {
    Map<RequestPart, Head> heads = new EnumMap<>(RequestPart.class);
    List<RequestBlock> blocks = new ArrayList<>();
    for (RequestPart part : RequestPart.values()) {
      if (!request.chain(part).isEmpty()) {
        heads.put(
            part, new Head(inlineSegment(request.digest(), part), request.chain(part).size()));
        blocks.addAll(request.storedBlocks(part, 0));
      }
    }
    var inline = Optional.of(SegmentCodec.encodeCompact(blocks, cipher));
    return new RequestHeads(request.digest(), request.kept(), heads, inline);
  }

  private static UUID inlineSegment(UUID digest, RequestPart part) {
    return new UUID(
        digest.getMostSignificantBits(), digest.getLeastSignificantBits() ^ part.index());
  }

  /** Reads the columns digest, kept, lengths, heads and content of {@code model_request}. */
  static RequestHeads read(ResultSet row) throws SQLException {
    UUID digest = row.getObject("digest", UUID.class);
    Optional<byte[]> inline = Optional.ofNullable(row.getBytes("content"));
    Integer[] lengths = (Integer[]) row.getArray("lengths").getArray();
    UUID[] segments = (UUID[]) row.getArray("heads").getArray();
    Map<RequestPart, Head> heads = new EnumMap<>(RequestPart.class);
    for (RequestPart part : RequestPart.values()) {
      if (lengths[part.index()] > 0) {
        UUID segment = inline.isPresent() ? inlineSegment(digest, part) : segments[heads.size()];
        heads.put(part, new Head(segment, lengths[part.index()]));
      }
    }
    return new RequestHeads(digest, row.getBoolean("kept"), heads, inline);
  }

  /** Returns a part's blocks, unless they are in segments or their key has been destroyed. */
  Optional<List<RequestBlock>> inlineBlocks(RequestPart part, Optional<ContentCipher> cipher) {
    return inline
        .flatMap(it -> SegmentCodec.decode(it, cipher))
        .map(
            blocks -> {
              int start =
                  Stream.of(RequestPart.values()).limit(part.index()).mapToInt(this::length).sum();
              return blocks.subList(start, start + length(part));
            });
  }

  Optional<Head> head(RequestPart part) {
    return Optional.ofNullable(heads.get(part));
  }

  int length(RequestPart part) {
    return head(part).map(Head::length).orElse(0);
  }

  String lengthsLiteral() {
    return ColumnArrays.literal(Stream.of(RequestPart.values()).map(this::length));
  }

  String headsLiteral() {
    return inline.isPresent()
        ? "{}"
        : ColumnArrays.literal(heads.values().stream().map(Head::segment));
  }
}
