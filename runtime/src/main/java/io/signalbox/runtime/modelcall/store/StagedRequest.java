package io.signalbox.runtime.modelcall.store;

import static com.google.common.base.Preconditions.checkState;

import io.signalbox.runtime.modelcall.store.SplitRequest.RequestBlock;
import io.signalbox.runtime.modelcall.store.SplitRequest.RequestPart;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ToIntFunction;

/**
 * A request in the form that an entry of the call log carries until it is applied. It leaves out
 * the blocks that its thread was known to have.
 *
 * @param parts in the order of {@link RequestPart}
 */
public record StagedRequest(ThreadIdentity identity, boolean kept, UUID digest, List<Part> parts) {

  /**
   * The digests of all blocks of a part, and its last blocks as {@link SegmentCodec} joins them.
   */
  @SuppressWarnings("ArrayRecordComponent") // Parts are never compared.
  record Part(List<UUID> chain, byte[] tail) {}

  static StagedRequest of(
      ThreadIdentity identity, ChainedRequest request, ToIntFunction<RequestPart> storedBlocks) {
    List<Part> parts = new ArrayList<>();
    for (RequestPart part : RequestPart.values()) {
      int from = storedBlocks.applyAsInt(part);
      List<RequestBlock> tail = request.storedBlocks(part, from);
      parts.add(new Part(request.chain(part), SegmentCodec.encodeStaged(tail)));
      if (SegmentCodec.size(tail) > SegmentCodec.MAX_SMALL_BYTES) {
        request.compressed().put(request.chain(part).get(from), parts.getLast().tail());
      }
    }
    return new StagedRequest(identity, request.kept(), request.digest(), parts);
  }

  /** Returns a request that can be stored only as long as its thread has the omitted blocks. */
  ChainedRequest restore() {
    Map<RequestPart, List<UUID>> chains = new EnumMap<>(RequestPart.class);
    for (RequestPart part : RequestPart.values()) {
      chains.put(part, parts.get(part.index()).chain());
    }
    return new ChainedRequest(this::blocks, kept, chains, digest, new ConcurrentHashMap<>());
  }

  private List<RequestBlock> blocks(RequestPart part, int from) {
    Part staged = parts.get(part.index());
    List<RequestBlock> tail = SegmentCodec.decode(staged.tail(), Optional.empty()).orElseThrow();
    int omitted = staged.chain().size() - tail.size();
    checkState(from >= omitted, "The earlier messages of the request have been removed.");
    return tail.subList(from - omitted, tail.size());
  }
}
