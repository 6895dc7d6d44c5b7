package io.signalbox.runtime.modelcall.store;

import io.signalbox.protocol.calllog.CallStart;
import io.signalbox.protocol.thread.StoredRequest;
import io.signalbox.runtime.modelcall.store.ThreadWrite.Arrival;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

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

  /**
   * Returns the part of the request that its thread lacks, as far as this node knows.
   *
   * @param earlier a request of the thread that is not stored yet, but will be before this one
   */
  public StagedRequest stage(Optional<PendingRequest> earlier) {
    ThreadCache cache = threads.cache();
    Optional<ThreadVersion> thread = cache.find(identity.id());
    // A node that recovers an opening request may plan a new thread, for which it needs all blocks.
    Optional<ChainedRequest> before =
        earlier
            .map(it -> it.request)
            .filter(it -> !identity.isOpening() && it.kept() && it.needsSegments());
    return StagedRequest.of(
        identity,
        request,
        part ->
            Math.max(
                thread.map(it -> cache.findPrefix(it, request.chain(part)).length()).orElse(0),
                before.map(it -> request.sharedBlocks(part, it)).orElse(0)));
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
}
