package io.signalbox.runtime.thread;

import io.signalbox.protocol.Sha256;
import io.signalbox.protocol.calllog.CallStart;
import io.signalbox.protocol.thread.StoredRequest;
import io.signalbox.runtime.thread.SplitRequest.RequestBlock;
import io.signalbox.runtime.thread.SplitRequest.RequestPart;
import io.signalbox.runtime.thread.ThreadWrite.Arrival;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;

/** A request whose thread is known, and which is stored at most once. */
public final class PendingRequest {
  private final PostgresThreadStore threads;
  private final Arrival arrival;
  private final ThreadIdentity identity;
  private final ChainedRequest request;
  private final boolean isLogged;
  private Optional<CompletableFuture<?>> write = Optional.empty();

  PendingRequest(
      PostgresThreadStore threads,
      Arrival arrival,
      ThreadIdentity identity,
      ChainedRequest request,
      boolean isLogged) {
    this.threads = threads;
    this.arrival = arrival;
    this.identity = identity;
    this.request = request;
    this.isLogged = isLogged;
  }

  /** Restores the request of an entry that was read from the database. */
  public static PendingRequest restore(
      PostgresThreadStore threads, CallStart start, StagedRequest staged) {
    return new PendingRequest(
        threads, new Arrival(start.run(), start.at()), staged.identity(), staged.restore(), true);
  }

  public StoredRequest reference() {
    return new StoredRequest(
        ThreadDigests.format(identity.id()), ThreadDigests.format(request.digest()));
  }

  /** Returns the part of the request that its thread lacks, as far as this node knows. */
  public StagedRequest stage() {
    ThreadCache cache = threads.cache();
    Optional<ThreadVersion> thread = cache.find(identity.id());
    return StagedRequest.of(
        identity,
        request,
        part -> thread.map(it -> cache.findPrefix(it, request.chain(part)).length()).orElse(0));
  }

  /** Stores the request in its thread, unless that has succeeded or is in progress. */
  public synchronized CompletionStage<?> store() {
    if (write.filter(it -> !it.isCompletedExceptionally()).isEmpty()) {
      // A failure to plan the write must fail the stage too.
      write =
          Optional.of(
              CompletableFuture.completedFuture(request)
                  .thenCompose(it -> threads.write(identity, arrival, it, isLogged)));
    }
    return write.orElseThrow();
  }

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
            List<RequestBlock> tail =
                request.blocks(part).subList(from, request.blocks(part).size());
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

    private static List<RequestBlock> fingerprints(
        RequestPart part, List<RequestBlock> blocks, UUID digest) {
      return blocks.stream()
          .map(it -> part == RequestPart.ENVELOPE ? digest : BlockFingerprint.of(it))
          .map(it -> RequestBlock.of(ThreadDigests.concatenate(List.of(it))))
          .toList();
    }
  }
}
