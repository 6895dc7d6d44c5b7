package io.signalbox.runtime.modelcall.store;

import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.thread.ModelCallRecord;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.modelcall.store.SplitRequest.RequestBlock;
import io.signalbox.runtime.modelcall.store.SplitRequest.RequestPart;
import io.signalbox.runtime.storage.PageCursor;
import io.signalbox.runtime.storage.Sql;
import io.signalbox.runtime.storage.SqlConditions;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import org.slf4j.LoggerFactory;

/**
 * Searches the calls of one thread from oldest to newest, and decrypts each stored message only
 * once. It takes no lock, so content that is removed meanwhile counts as erased.
 */
public final class ThreadSearcher {
  private static final String SEGMENT =
      "select parent, position, content from model_segment where id = ?";

  private final ContentKeyStore keys;
  private final Scope scope;
  private final Function<String, Optional<String>> find;
  private final Map<UUID, Segment> segments = new HashMap<>();
  private Optional<PageCursor> last = Optional.empty();
  private boolean atEnd;
  private long bytes;

  /** The calls to search. {@code to} is exclusive. */
  public record Scope(
      String tenant, String thread, Optional<String> run, Instant from, Instant to) {}

  /** What is stored of a call. */
  public enum Content {
    KEPT,
    METADATA,
    ERASED,
    UNREADABLE
  }

  /**
   * A place that holds the text.
   *
   * @param where {@code toolResult}, {@code message}, {@code system}, {@code tools}, {@code input}
   *     or {@code response}
   */
  public record Match(String where, String excerpt) {}

  /** A call with the first place in it that holds the text. */
  public record SearchedCall(ModelCallRecord call, Content content, Optional<Match> match) {}

  /** A searched segment. {@code matchAt} is the position of its match in the chain. */
  private record Segment(Optional<UUID> parent, int position, int matchAt, Optional<Match> match) {}

  private record SegmentRow(
      Optional<UUID> parent, int position, Optional<List<RequestBlock>> blocks) {}

  /** Creates a searcher whose function returns an excerpt if a JSON text holds what it seeks. */
  public ThreadSearcher(
      ContentKeyStore keys, Scope scope, Function<String, Optional<String>> find) {
    this.keys = keys;
    this.scope = scope;
    this.find = find;
  }

  public boolean isAtEnd() {
    return atEnd;
  }

  public long bytesRead() {
    return bytes;
  }

  /** Searches the next calls, and stops after the first one with a match. */
  public List<SearchedCall> next(Connection connection, int limit) throws SQLException {
    Optional<UUID> id = ThreadDigests.parse(scope.thread());
    if (id.isEmpty()) {
      atEnd = true;
      return List.of();
    }
    Sql.forceCustomPlans(connection);
    SqlConditions where =
        new SqlConditions(scope.tenant())
            .and("thread = ?", id.get())
            .andIf("run = ?", scope.run())
            .and("started_at >= ? and started_at < ?", scope.from(), scope.to());
    last.ifPresent(it -> where.and("(started_at, id) > (?, ?)", it.at(), it.id()));
    List<ModelCallRecord> calls = ModelCallRows.oldest(connection, where, limit);
    var thread = new ThreadVersion(id.get(), 0, keys.of(connection, ThreadVersion.keyId(id.get())));
    List<SearchedCall> searched = new ArrayList<>();
    for (ModelCallRecord call : calls) {
      searched.add(searchReadable(connection, thread, call));
      last = Optional.of(CallLogPages.cursorOf(call));
      if (searched.getLast().match().isPresent()) {
        return searched;
      }
    }
    atEnd = calls.size() < limit;
    return searched;
  }

  /** One damaged row must not end the search of all other threads. */
  private SearchedCall searchReadable(
      Connection connection, ThreadVersion thread, ModelCallRecord call) throws SQLException {
    try {
      return search(connection, thread, call);
    } catch (RuntimeException e) {
      LoggerFactory.getLogger(ThreadSearcher.class)
          .warn("The call {} cannot be searched: {}", call.id(), e.getClass().getName());
      return new SearchedCall(call, Content.UNREADABLE, Optional.empty());
    }
  }

  private SearchedCall search(Connection connection, ThreadVersion thread, ModelCallRecord call)
      throws SQLException {
    ThreadContentReader reader = new ThreadContentReader(connection, thread);
    Optional<UUID> digest = call.request().flatMap(it -> ThreadDigests.parse(it.digest()));
    Optional<RequestHeads> request =
        digest.isEmpty() ? Optional.empty() : reader.findRequest(digest.get());
    Content content =
        request.map(it -> it.kept() ? Content.KEPT : Content.METADATA).orElse(Content.ERASED);
    Optional<Match> match = Optional.empty();
    for (RequestPart part : RequestPart.values()) {
      if (content == Content.KEPT && match.isEmpty()) {
        Optional<RequestHeads.Head> head = request.orElseThrow().head(part);
        Optional<UUID> next = head.map(RequestHeads.Head::segment);
        int end = head.map(RequestHeads.Head::length).orElse(0);
        // The chain is walked backwards, so the last match that is found is the earliest.
        while (next.isPresent() && end > 0) {
          Optional<Segment> segment =
              load(connection, thread, request.orElseThrow(), part, next.get());
          if (segment.isEmpty()) {
            return new SearchedCall(call, Content.ERASED, match);
          }
          match = segment.get().matchAt() < end ? segment.get().match() : match;
          end = Math.min(end, segment.get().position());
          next = segment.get().parent();
        }
      }
    }
    if (match.isEmpty() && call.api() != ModelApi.EMBEDDINGS) {
      match = reader.loadResponse(call).flatMap(this::findIn).map(it -> new Match("response", it));
    }
    return new SearchedCall(call, content, match);
  }

  private Optional<Segment> load(
      Connection connection, ThreadVersion thread, RequestHeads request, RequestPart part, UUID id)
      throws SQLException {
    if (!segments.containsKey(id)) {
      Sql.RowMapper<SegmentRow> mapper =
          row ->
              new SegmentRow(
                  Optional.ofNullable(row.getObject("parent", UUID.class)),
                  row.getInt("position"),
                  SegmentCodec.decode(row.getBytes("content"), thread.cipher()));
      List<SegmentRow> rows =
          request.inline().isPresent()
              ? List.of(
                  new SegmentRow(Optional.empty(), 0, request.inlineBlocks(part, thread.cipher())))
              : Sql.query(connection, SEGMENT, mapper, id);
      for (SegmentRow row : rows) {
        row.blocks().ifPresent(it -> segments.put(id, searchBlocks(row, it, part)));
      }
    }
    return Optional.ofNullable(segments.get(id));
  }

  private Segment searchBlocks(SegmentRow row, List<RequestBlock> blocks, RequestPart part) {
    for (int i = 0; i < blocks.size(); i++) {
      RequestBlock block = blocks.get(i);
      Optional<Match> match = findIn(block).map(it -> new Match(place(part, block), it));
      if (match.isPresent()) {
        return new Segment(row.parent(), row.position(), row.position() + i, match);
      }
    }
    return new Segment(row.parent(), row.position(), Integer.MAX_VALUE, Optional.empty());
  }

  private Optional<String> findIn(RequestBlock block) {
    bytes += block.length();
    return find.apply(
        new String(block.source(), block.start(), block.length(), StandardCharsets.UTF_8));
  }

  private static String place(RequestPart part, RequestBlock block) {
    return switch (part) {
      case ENVELOPE -> "input";
      case TOOLS -> "tools";
      case SYSTEM -> "system";
      case MESSAGES -> ReportedResult.findIn(block.parse()).isEmpty() ? "message" : "toolResult";
    };
  }
}
