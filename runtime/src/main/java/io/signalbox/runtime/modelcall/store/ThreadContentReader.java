package io.signalbox.runtime.modelcall.store;

import io.signalbox.protocol.llm.wire.ClientRequest;
import io.signalbox.protocol.thread.CallLog;
import io.signalbox.protocol.thread.ModelCallRecord;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.modelcall.store.SplitRequest.RequestBlock;
import io.signalbox.runtime.modelcall.store.SplitRequest.RequestPart;
import io.signalbox.runtime.storage.Sql;
import io.signalbox.runtime.storage.SqlConditions;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/** Reads the content of one thread. It is valid within the transaction that opened it. */
record ThreadContentReader(Connection connection, ThreadVersion thread) {
  private static final String FIND_PREFIX =
      """
      select c.n - 1 as candidate, s.digests from unnest(cast(? as uuid[])) with ordinality c (id, n)
      join model_segment s on s.id = c.id order by c.n desc limit 1
      """;
  private static final String READ_CHAIN =
      """
      with recursive chain as (
        select id, parent, position from model_segment where id = ?
        union all select s.id, s.parent, s.position from chain c
        join model_segment s on s.id = c.parent where c.position > ?)
      select c.position, (select content from model_segment s where s.id = c.id)
      from chain c order by c.position desc
      """;

  /** Opens a thread, which cannot lose content until the transaction ends. */
  static Optional<ThreadContentReader> open(Connection connection, ContentKeyStore keys, UUID id)
      throws SQLException {
    Sql.forceCustomPlans(connection);
    return ThreadVersion.lock(connection, keys, id, "share")
        .map(it -> new ThreadContentReader(connection, it));
  }

  /** Finds the longest stored prefix of a chain, and adds its last segment to the cache. */
  ThreadCache.StoredPrefix findPrefix(List<UUID> chain, ThreadCache cache) throws SQLException {
    ThreadCache.StoredPrefix known = cache.findPrefix(thread, chain);
    if (known.length() == chain.size()) {
      return known;
    }
    List<ThreadCache.StoredPrefix> found =
        Sql.query(
            connection,
            FIND_PREFIX,
            row -> {
              int index = known.length() + row.getInt("candidate");
              byte[] digests = row.getBytes("digests");
              cache.putSegment(thread, chain.get(index), digests);
              return ThreadCache.StoredPrefix.match(chain, index, digests);
            },
            ColumnArrays.literal(chain.stream().skip(known.length())));
    return found.isEmpty() ? known : found.getFirst();
  }

  Optional<RequestHeads> findRequest(UUID digest) throws SQLException {
    String sql =
        "select digest, kept, lengths, heads, content from model_request"
            + " where thread = ? and digest = ? limit 1";
    return Sql.first(connection, sql, RequestHeads::read, thread.id(), digest);
  }

  /** Loads a request, unless its content was not kept or has been removed. */
  Optional<ClientRequest> loadRequest(UUID digest) throws SQLException {
    Optional<RequestHeads> request = findRequest(digest).filter(RequestHeads::kept);
    if (request.isEmpty()) {
      return Optional.empty();
    }
    Map<RequestPart, List<RequestBlock>> parts = new EnumMap<>(RequestPart.class);
    for (RequestPart part : RequestPart.values()) {
      Optional<List<RequestBlock>> blocks = loadBlocks(request.get(), part, 0);
      if (blocks.isEmpty()) {
        return Optional.empty();
      }
      parts.put(part, blocks.get());
    }
    SplitRequest split = new SplitRequest(parts);
    if (!ChainedRequest.of(thread.id(), split, true).digest().equals(digest)) {
      throw new IllegalStateException(
          "The stored request " + ThreadDigests.format(digest) + " does not match its digest.");
    }
    return Optional.of(split.join());
  }

  /** Loads a part's blocks from an index on, or nothing if their key has been destroyed. */
  Optional<List<RequestBlock>> loadBlocks(RequestHeads request, RequestPart part, int from)
      throws SQLException {
    int end = request.length(part);
    if (from >= end) {
      return Optional.of(List.of());
    }
    if (request.inline().isPresent()) {
      return request.inlineBlocks(part, thread.cipher()).map(it -> it.subList(from, it.size()));
    }
    Deque<RequestBlock> blocks = new ArrayDeque<>();
    for (Map.Entry<Integer, byte[]> segment :
        Sql.query(
            connection,
            READ_CHAIN,
            row -> Map.entry(row.getInt("position"), row.getBytes("content")),
            request.head(part).orElseThrow().segment(),
            from)) {
      Optional<List<RequestBlock>> decoded =
          SegmentCodec.decode(segment.getValue(), thread.cipher());
      if (decoded.isEmpty()) {
        return Optional.empty();
      }
      int position = segment.getKey();
      for (; end > Math.max(position, from); end--) {
        blocks.addFirst(decoded.get().get(end - 1 - position));
      }
    }
    return Optional.of(List.copyOf(blocks));
  }

  /** Loads all blocks of one segment, or nothing if their key has been destroyed. */
  Optional<List<RequestBlock>> loadSegment(UUID id) throws SQLException {
    return decodeFirst("select content from model_segment where id = ?", id);
  }

  /**
   * Loads the response body of one of the thread's calls, if it has one that no guardrail holds.
   */
  Optional<RequestBlock> loadResponse(ModelCallRecord call) throws SQLException {
    return loadResponse(call, false);
  }

  private Optional<RequestBlock> loadResponse(ModelCallRecord call, boolean includeHeld)
      throws SQLException {
    String sql =
        "select response as content from model_call"
            + " where id = ? and tenant = ? and response is not null"
            + (includeHeld ? "" : " and response_held is null");
    return decodeFirst(sql, call.id(), call.origin().tenant()).map(List::getFirst);
  }

  private Optional<List<RequestBlock>> decodeFirst(String query, Object... parameters)
      throws SQLException {
    return Sql.first(connection, query, row -> row.getBytes("content"), parameters)
        .flatMap(it -> SegmentCodec.decode(it, thread.cipher()));
  }

  /** Loads the response body of the newest call that meets the conditions. */
  static Optional<CallLog.PastResponse> findResponse(
      Connection connection, ContentKeyStore keys, SqlConditions where, boolean includeHeld)
      throws SQLException {
    Optional<ModelCallRecord> call = ModelCallRows.findNewest(connection, where);
    Optional<UUID> thread =
        call.flatMap(ModelCallRecord::request).flatMap(it -> ThreadDigests.parse(it.thread()));
    Optional<ThreadContentReader> reader =
        thread.isEmpty() ? Optional.empty() : open(connection, keys, thread.get());
    if (reader.isEmpty()) {
      return Optional.empty();
    }
    var response = reader.get().loadResponse(call.orElseThrow(), includeHeld);
    return response.map(it -> new CallLog.PastResponse(call.orElseThrow(), it.parse()));
  }
}
