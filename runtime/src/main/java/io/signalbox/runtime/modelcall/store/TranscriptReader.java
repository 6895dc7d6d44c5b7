package io.signalbox.runtime.modelcall.store;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.Quantity;
import io.signalbox.protocol.llm.TokenUsage;
import io.signalbox.protocol.llm.wire.ClientRequest;
import io.signalbox.protocol.thread.CallLog;
import io.signalbox.protocol.thread.ModelCallRecord;
import io.signalbox.runtime.modelcall.store.SplitRequest.RequestBlock;
import io.signalbox.runtime.modelcall.store.SplitRequest.RequestPart;
import io.signalbox.runtime.storage.PageCursor;
import io.signalbox.runtime.storage.Sql;
import io.signalbox.runtime.storage.SqlConditions;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;

/**
 * Reads one page of a thread's transcript. Each call is compared with the recent call that shares
 * the most messages with it, so that parallel branches and sub-agents do not look like changes.
 */
final class TranscriptReader {
  private static final int RECENT_CALLS = 32;

  /** A page ends with the call that takes its content beyond this size. */
  private static final long MAX_PAGE_BYTES = 8 << 20;

  private final Connection connection;
  private final ThreadContentReader content;
  private final RequestComparer comparer;
  private final CallLog.Pricing pricing;
  private final Deque<StoredCall> recent = new ArrayDeque<>();
  private long bytes;

  private record StoredCall(ModelCallRecord call, RequestHeads request) {}

  private record Predecessor(ModelCallRecord call, RequestComparer.Overlap overlap) {}

  TranscriptReader(Connection connection, ThreadContentReader content, CallLog.Pricing pricing) {
    this.connection = connection;
    this.content = content;
    this.comparer = new RequestComparer(connection, content);
    this.pricing = pricing;
  }

  CallLog.Page read(String tenant, UUID thread, CallLog.PageRequest page) throws SQLException {
    SqlConditions where = new SqlConditions(tenant).and("thread = ?", thread);
    if (page.cursor().isPresent()) {
      PageCursor after = CallLogPages.parseCursor(page.cursor().get());
      where.and("(started_at, id) > (?, ?)", after.at(), after.id());
      var inThread = new SqlConditions(tenant).and("thread = ?", thread);
      SqlConditions before = inThread.and("(started_at, id) <= (?, ?)", after.at(), after.id());
      for (ModelCallRecord call :
          ModelCallRows.newest(connection, before, RECENT_CALLS).reversed()) {
        findRequest(call).ifPresent(it -> remember(call, it));
      }
    }
    List<ModelCallRecord> calls = ModelCallRows.oldest(connection, where, page.limit() + 1);
    List<ObjectNode> items = new ArrayList<>();
    while (items.size() < Math.min(calls.size(), page.limit()) && bytes < MAX_PAGE_BYTES) {
      items.add(describe(calls.get(items.size())));
    }
    return new CallLog.Page(
        items,
        items.size() < calls.size()
            ? Optional.of(CallLogPages.cursorOf(calls.get(items.size() - 1)).encode())
            : Optional.empty());
  }

  private Optional<RequestHeads> findRequest(ModelCallRecord call) throws SQLException {
    Optional<UUID> digest = call.request().flatMap(it -> ThreadDigests.parse(it.digest()));
    return digest.isEmpty() ? Optional.empty() : content.findRequest(digest.get());
  }

  private void remember(ModelCallRecord call, RequestHeads request) {
    recent.addLast(new StoredCall(call, request));
    if (recent.size() > RECENT_CALLS) {
      recent.removeFirst();
    }
  }

  private ObjectNode describe(ModelCallRecord call) throws SQLException {
    ObjectNode item = ModelCallRows.toJson(call);
    Optional<RequestHeads> found = findRequest(call);
    if (found.isEmpty()) {
      return item.put("content", "erased");
    }
    RequestHeads request = found.get();
    item.put("content", request.kept() ? "kept" : "metadata");
    List<Predecessor> shown = new ArrayList<>();
    List<Predecessor> billed = new ArrayList<>();
    for (StoredCall earlier : recent) {
      var it = new Predecessor(earlier.call(), comparer.compare(earlier.request(), request));
      if (earlier.request().kept() || !request.kept()) {
        shown.add(it);
      }
      if (earlier.call().usage().input() > 0 && call.api().isConversation()) {
        billed.add(it);
      }
    }
    addContent(item, call, request, closest(shown));
    closest(billed)
        .flatMap(
            it ->
                PromptCacheMiss.find(it.call(), call, it.overlap(), pricing)
                    .map(miss -> miss.toJson().put("comparedWith", it.call().id())))
        .ifPresent(it -> item.set("cacheMiss", it));
    remember(call, request);
    return item;
  }

  /** Returns the latest of the closest calls. */
  private static Optional<Predecessor> closest(List<Predecessor> calls) {
    var byCloseness = Comparator.comparing(Predecessor::overlap, RequestComparer.Overlap.CLOSENESS);
    return calls.stream()
        .reduce((best, next) -> byCloseness.compare(next, best) >= 0 ? next : best);
  }

  private void addContent(
      ObjectNode item, ModelCallRecord call, RequestHeads request, Optional<Predecessor> earlier)
      throws SQLException {
    Optional<RequestComparer.Overlap> overlap = earlier.map(Predecessor::overlap);
    int shared = overlap.map(RequestComparer.Overlap::sharedMessages).orElse(0);
    earlier.filter(_ -> shared > 0).ifPresent(it -> item.put("continues", it.call().id()));
    item.put("sharedMessages", shared)
        .put("addedMessages", request.length(RequestPart.MESSAGES) - shared);
    if (!request.kept()) {
      return;
    }
    boolean isFirst = shared == 0;
    if (isFirst ? request.length(RequestPart.TOOLS) > 0 : !overlap.orElseThrow().sameTools()) {
      addBlocks(item.putArray("tools"), request, RequestPart.TOOLS, 0);
    }
    if (isFirst ? request.length(RequestPart.SYSTEM) > 0 : !overlap.orElseThrow().sameSystem()) {
      addBlocks(item.putArray("system"), request, RequestPart.SYSTEM, 0);
    }
    addBlocks(item.putArray("messages"), request, RequestPart.MESSAGES, shared);
    if (!call.api().isConversation()) {
      for (ClientRequest it : content.loadRequest(request.digest()).stream().toList()) {
        bytes += it.body().bytes().length;
        item.set(
            "input",
            call.api() == ModelApi.EMBEDDINGS ? it.body().field("input") : it.body().tree());
      }
    }
    for (RequestBlock it : content.loadResponse(call).stream().toList()) {
      bytes += it.length();
      item.set("response", it.parse());
    }
  }

  private void addBlocks(ArrayNode into, RequestHeads request, RequestPart part, int from)
      throws SQLException {
    for (RequestBlock block : content.loadBlocks(request, part, from).orElse(List.of())) {
      bytes += block.length();
      into.add(block.parse());
    }
  }

  /**
   * Input tokens that an earlier call had sent, but that the provider did not read from its cache.
   *
   * @param message for {@link Cause#MESSAGE}, the number of the first changed message, from 1
   * @param costMicros what the call cost beyond a cache hit; absent if the model has no price
   */
  private record PromptCacheMiss(
      Cause cause, Optional<Integer> message, long tokens, Optional<Long> costMicros) {
    /** Providers cache in steps of up to this many tokens. */
    private static final int CACHE_STEP = 128;

    /** Providers cache no shorter prompt. */
    private static final int MIN_CACHED_TOKENS = 1024;

    /** The first thing that differs from the earlier call, in the order in which caches match. */
    enum Cause {
      MODEL,
      TOOLS,
      SYSTEM,
      MESSAGE,
      /** Nothing changed, and the earlier call had used the cache. */
      EXPIRED,
      /** Nothing changed, and neither call shows that the cache was in use. */
      UNCACHED
    }

    /** Explains a call by the earlier call that it continues, if it missed the cache. */
    static Optional<PromptCacheMiss> find(
        ModelCallRecord earlier,
        ModelCallRecord call,
        RequestComparer.Overlap overlap,
        CallLog.Pricing pricing) {
      TokenUsage before = earlier.usage();
      TokenUsage usage = call.usage();
      // A provider that reports its cache writes has cached nothing beyond them.
      long cacheable =
          before.cacheWrite() > 0 ? before.cachedInput() + before.cacheWrite() : before.input();
      long expected = Math.min(cacheable, usage.input());
      long missed = expected - usage.cachedInput();
      Cause cause = cause(earlier, call, overlap);
      boolean isMiss =
          switch (cause) {
            case MODEL, TOOLS, SYSTEM, MESSAGE -> usage.cachedInput() == 0 || missed > CACHE_STEP;
            case EXPIRED ->
                usage.cachedInput() < before.cachedInput() + before.cacheWrite()
                    && missed > expected / 2;
            case UNCACHED -> usage.cachedInput() == 0 && expected >= MIN_CACHED_TOKENS;
          };
      if (missed <= 0 || !isMiss || !overlap.isRelated()) {
        return Optional.empty();
      }
      // The quantities name the model that gave the price, unless it is the requested one.
      var largest = usage.details().stream().max(Comparator.comparingDouble(Quantity::count));
      Optional<String> answering = largest.flatMap(Quantity::model);
      TokenUsage withHit =
          new TokenUsage(
              usage.input(),
              expected,
              usage.cacheWrite() - missed,
              usage.cacheWriteLong() - missed,
              usage.output(),
              usage.reasoning(),
              usage.options(),
              List.of(),
              answering);
      var message = Optional.of(overlap.sharedMessages() + 1).filter(_ -> cause == Cause.MESSAGE);
      var cost =
          pricing.costMicros(call.model(), usage.withDetails(List.of()).withModel(answering));
      var extraCost =
          cost.flatMap(
              paid ->
                  pricing.costMicros(call.model(), withHit).map(hit -> Math.max(0, paid - hit)));
      return Optional.of(new PromptCacheMiss(cause, message, missed, extraCost));
    }

    private static Cause cause(
        ModelCallRecord earlier, ModelCallRecord call, RequestComparer.Overlap overlap) {
      if (!earlier.model().equals(call.model())) {
        return Cause.MODEL;
      }
      if (!overlap.sameTools()) {
        return Cause.TOOLS;
      }
      if (!overlap.sameSystem()) {
        return Cause.SYSTEM;
      }
      if (overlap.rewrites()) {
        return Cause.MESSAGE;
      }
      return earlier.usage().uncachedInput() < earlier.usage().input()
          ? Cause.EXPIRED
          : Cause.UNCACHED;
    }

    ObjectNode toJson() {
      ObjectNode json = Json.object().put("cause", cause.name().toLowerCase(Locale.ROOT));
      message.ifPresent(it -> json.put("message", it));
      json.put("tokens", tokens);
      costMicros.ifPresent(it -> json.put("costMicros", it));
      return json;
    }
  }

  /**
   * Compares the stored requests of one thread. Blocks that two requests share are recognized by
   * their segments, so only the content at which they part is loaded.
   */
  private static final class RequestComparer {
    private static final String ANCESTORS =
        """
        with recursive chain as (
          select id, parent, position from model_segment where id = ?
          union all select s.id, s.parent, s.position from chain c
          join model_segment s on s.id = c.parent)
        select id, parent, position from chain limit ?
        """;

    private final Connection connection;
    private final ThreadContentReader content;
    private final Map<UUID, SegmentLink> links = new HashMap<>();
    private final Map<UUID, List<UUID>> fingerprints = new HashMap<>();

    private record SegmentLink(UUID id, Optional<UUID> parent, int position) {}

    RequestComparer(Connection connection, ThreadContentReader content) {
      this.connection = connection;
      this.content = content;
    }

    /** How a request continues an earlier one. */
    record Overlap(boolean sameTools, boolean sameSystem, int sharedMessages, boolean rewrites) {
      /** Orders earlier requests by how well they explain a request. */
      static final Comparator<Overlap> CLOSENESS =
          Comparator.comparingInt(Overlap::sharedMessages)
              .thenComparing(Overlap::sameTools)
              .thenComparing(Overlap::sameSystem)
              .thenComparing(it -> !it.rewrites());

      /** Returns false for another conversation in the same thread, such as a sub-agent's. */
      boolean isRelated() {
        return sharedMessages > 0 || (sameTools && sameSystem);
      }
    }

    Overlap compare(RequestHeads earlier, RequestHeads later) throws SQLException {
      int shared = sharedBlocks(earlier, later, RequestPart.MESSAGES);
      return new Overlap(
          isSame(earlier, later, RequestPart.TOOLS),
          isSame(earlier, later, RequestPart.SYSTEM),
          shared,
          shared < earlier.length(RequestPart.MESSAGES)
              && shared < later.length(RequestPart.MESSAGES));
    }

    private boolean isSame(RequestHeads one, RequestHeads other, RequestPart part)
        throws SQLException {
      return one.length(part) == other.length(part)
          && sharedBlocks(one, other, part) == one.length(part);
    }

    /** Counts the leading blocks that say the same. A moved cache marker is no difference. */
    private int sharedBlocks(RequestHeads one, RequestHeads other, RequestPart part)
        throws SQLException {
      ChainWalk first = new ChainWalk(one, part);
      ChainWalk second = new ChainWalk(other, part);
      while (!first.segment.equals(second.segment)) {
        (first.position() >= second.position() ? first : second).toParent();
      }
      int shared = Math.min(first.end, second.end);
      while (shared < Math.min(one.length(part), other.length(part))
          && fingerprint(first.segmentOf(shared), shared, one.kept())
              .equals(fingerprint(second.segmentOf(shared), shared, other.kept()))) {
        shared++;
      }
      return shared;
    }

    /** Walks a chain from its last segment towards its first. */
    private final class ChainWalk {
      private final NavigableMap<Integer, SegmentLink> visited = new TreeMap<>();
      private Optional<SegmentLink> segment = Optional.empty();

      /** The number of the chain's blocks up to the end of its share of the current segment. */
      private int end;

      ChainWalk(RequestHeads request, RequestPart part) throws SQLException {
        Optional<UUID> head = request.head(part).map(RequestHeads.Head::segment);
        if (request.inline().isPresent() && head.isPresent() && !links.containsKey(head.get())) {
          links.put(head.get(), new SegmentLink(head.get(), Optional.empty(), 0));
          fingerprints.put(
              head.get(), fingerprintsOf(content.loadBlocks(request, part, 0), request.kept()));
        }
        moveTo(head, request.length(part));
      }

      int position() {
        return segment.map(SegmentLink::position).orElse(-1);
      }

      void toParent() throws SQLException {
        moveTo(segment.flatMap(SegmentLink::parent), position());
      }

      private void moveTo(Optional<UUID> id, int blocks) throws SQLException {
        if (id.isPresent() && !links.containsKey(id.get())) {
          // The further a walk has gone, the more ancestors it will probably need.
          Sql.query(connection, ANCESTORS, RequestComparer::readLink, id.get(), visited.size() + 1)
              .forEach(it -> links.put(it.id(), it));
        }
        segment = id.map(links::get);
        segment.ifPresent(it -> visited.put(it.position(), it));
        end = blocks;
      }

      SegmentLink segmentOf(int block) {
        return Objects.requireNonNull(visited.floorEntry(block)).getValue();
      }
    }

    private static SegmentLink readLink(ResultSet row) throws SQLException {
      var parent = Optional.ofNullable(row.getObject("parent", UUID.class));
      return new SegmentLink(row.getObject("id", UUID.class), parent, row.getInt("position"));
    }

    private static List<UUID> fingerprintsOf(Optional<List<RequestBlock>> blocks, boolean kept) {
      return blocks.orElse(List.of()).stream()
          .map(it -> kept ? BlockFingerprint.of(it) : it.asDigest())
          .toList();
    }

    /** A block whose key has been destroyed equals only itself. */
    private UUID fingerprint(SegmentLink segment, int index, boolean kept) throws SQLException {
      List<UUID> known = fingerprints.get(segment.id());
      if (known == null) {
        known = fingerprintsOf(content.loadSegment(segment.id()), kept);
        fingerprints.put(segment.id(), known);
      }
      return known.isEmpty() ? segment.id() : known.get(index - segment.position());
    }
  }
}
