package io.signalbox.runtime.modelcall.store;

import io.signalbox.protocol.RunId;
import io.signalbox.protocol.thread.ModelCallRecord;
import io.signalbox.protocol.thread.ThreadStore;
import io.signalbox.runtime.modelcall.store.SplitRequest.RequestPart;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;

/** Rows that are committed together or not at all. They are ready to send. */
@SuppressWarnings("ArrayRecordComponent") // Rows are never compared.
sealed interface ThreadWrite {
  /** Returns the size of the content. */
  long bytes();

  /** The run of a request and the time at which it arrived, which can be long before its write. */
  record Arrival(RunId run, Instant at) {}

  /** A row of {@code model_segment}. */
  record NewSegment(UUID id, Optional<UUID> parent, int position, byte[] digests, byte[] content) {}

  /**
   * A request with the segments that its thread lacks.
   *
   * @param isNew whether the thread is to be created
   */
  record RequestRows(
      ThreadIdentity identity,
      ThreadVersion thread,
      boolean isNew,
      Arrival arrival,
      RequestHeads request,
      List<NewSegment> segments)
      implements ThreadWrite {
    @Override
    public long bytes() {
      return segments.stream().mapToLong(it -> it.content().length).sum()
          + request.inline().map(it -> it.length).orElse(0);
    }

    /** Plans the rows that continue the stored prefix of each part. */
    static RequestRows plan(
        ThreadIdentity identity,
        ThreadVersion thread,
        boolean isNew,
        Arrival arrival,
        ChainedRequest request,
        Function<RequestPart, ThreadCache.StoredPrefix> stored) {
      List<NewSegment> segments = new ArrayList<>();
      Map<RequestPart, RequestHeads.Head> heads = new EnumMap<>(RequestPart.class);
      for (RequestPart part : RequestPart.values()) {
        List<UUID> chain = request.chain(part);
        ThreadCache.StoredPrefix prefix = stored.apply(part);
        int from = prefix.length();
        Optional<UUID> head = prefix.segment();
        if (from < chain.size()) {
          byte[] staged = request.compressed().get(chain.get(from));
          byte[] digests = ThreadDigests.concatenate(chain.subList(from + 1, chain.size()));
          byte[] content =
              staged == null
                  ? SegmentCodec.encode(request.storedBlocks(part, from), thread.cipher())
                  : SegmentCodec.encrypt(staged, thread.cipher());
          segments.add(new NewSegment(chain.get(from), head, from, digests, content));
          head = Optional.of(chain.get(from));
        }
        head.ifPresent(it -> heads.put(part, new RequestHeads.Head(it, chain.size())));
      }
      request.compressed().clear(); // A stream keeps its request for minutes.
      var requestHeads =
          new RequestHeads(request.digest(), request.kept(), heads, Optional.empty());
      return new RequestRows(identity, thread, isNew, arrival, requestHeads, segments);
    }

    /**
     * Plans rows that only nodes with the call log can read. Most threads that begin with a small
     * request never get a second one, so that request is stored in a single row.
     */
    static RequestRows planLogged(
        ThreadIdentity identity, ThreadVersion thread, Arrival arrival, ChainedRequest request) {
      if (!request.needsSegments()) {
        var heads = RequestHeads.inline(request, thread.cipher());
        return new RequestRows(identity, thread, true, arrival, heads, List.of());
      }
      return plan(identity, thread, true, arrival, request, _ -> ThreadCache.StoredPrefix.NONE);
    }
  }

  /** A response body that is encoded for one version of its thread. */
  record EncodedBody(ThreadVersion thread, byte[] content) {}

  /** The attempts of one call, the last of which has the response. */
  record CallRows(
      List<ModelCallRecord> attempts,
      Optional<ThreadStore.Response> response,
      Optional<EncodedBody> body)
      implements ThreadWrite {
    @Override
    public long bytes() {
      return body.map(it -> it.content().length).orElse(0);
    }
  }
}
