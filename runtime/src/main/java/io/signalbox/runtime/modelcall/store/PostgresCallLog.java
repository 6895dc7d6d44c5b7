package io.signalbox.runtime.modelcall.store;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.access.Visibility;
import io.signalbox.protocol.encryption.ContentCipher;
import io.signalbox.protocol.journal.UnreadableRows;
import io.signalbox.protocol.llm.wire.ClientRequest;
import io.signalbox.protocol.paging.ListRequest;
import io.signalbox.protocol.thread.CallLog;
import io.signalbox.protocol.thread.ModelCallRecord;
import io.signalbox.protocol.thread.ModelCallReference;
import io.signalbox.protocol.thread.StoredRequest;
import io.signalbox.protocol.thread.UsageQuery;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.modelcall.store.SplitRequest.RequestBlock;
import io.signalbox.runtime.modelcall.store.SplitRequest.RequestPart;
import io.signalbox.runtime.modelcall.taint.UserRequestReader;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.PageCursor;
import io.signalbox.runtime.storage.Sql;
import io.signalbox.runtime.storage.SqlConditions;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/** Reads the tables that {@link PostgresThreadStore} writes. */
public record PostgresCallLog(Database database, ContentKeyStore keys, CallLog.Pricing pricing)
    implements CallLog {
  private static final Page EMPTY = new Page(List.of(), Optional.empty());

  private <T> T read(Database.Work<T> work) {
    return database.callOrRefuse(
        connection -> {
          Sql.forceCustomPlans(connection);
          return work.execute(connection);
        });
  }

  /** Reads after the calls that have ended at any node are in the tables. */
  private <T> T readCurrent(Database.Work<T> work) {
    CallLogBarrier.await(database);
    return read(work);
  }

  @Override
  public Page listCalls(Visibility visibility, CallFilter filter, ListRequest page) {
    return readCurrent(connection -> new CallLister(connection, visibility, page).calls(filter));
  }

  @Override
  public Page listThreads(Visibility visibility, CallFilter filter, PageRequest page) {
    return visibility.includesThreads()
        ? readCurrent(
            connection ->
                new CallLister(connection, visibility, ListRequest.of(page.limit(), page.cursor()))
                    .threads(filter))
        : EMPTY;
  }

  @Override
  public Map<String, String> findPromptsOfCalls(String tenant, List<String> calls) {
    return read(connection -> new PromptPreviewReader(connection, keys, tenant).ofCalls(calls));
  }

  @Override
  public Map<String, String> findPromptsOfThreads(String tenant, List<String> threads) {
    return read(connection -> new PromptPreviewReader(connection, keys, tenant).ofThreads(threads));
  }

  @Override
  public Optional<Transcript> readThread(
      Visibility visibility, String idOrName, String preferredCaller, PageRequest page) {
    if (!visibility.includesThreads()) {
      return Optional.empty();
    }
    return readCurrent(
        connection -> {
          Optional<ThreadRow> found =
              ThreadRow.find(connection, visibility, idOrName, Optional.of(preferredCaller));
          if (found.isEmpty()) {
            return Optional.empty();
          }
          ThreadRow thread = found.get();
          var content = ThreadContentReader.open(connection, keys, thread.id());
          if (content.isEmpty()) {
            return Optional.empty();
          }
          var description = thread.describe(connection, visibility.owners());
          var reader =
              new TranscriptReader(
                  connection, content.get(), pricing.forTenant(visibility.tenant()));
          var turns = reader.read(visibility.tenant(), thread.id(), page);
          return Optional.of(new Transcript(thread.owner(), description, turns));
        });
  }

  @Override
  public Optional<ThreadPosition> seekThread(
      Visibility visibility, String idOrName, String preferredCaller, ThreadStart start) {
    if (!visibility.includesThreads()) {
      return Optional.empty();
    }
    String tenant = visibility.tenant();
    return readCurrent(
        connection -> {
          Optional<ThreadRow> thread =
              ThreadRow.find(connection, visibility, idOrName, Optional.of(preferredCaller));
          return thread.isEmpty()
              ? Optional.empty()
              : Optional.of(new ThreadSeeker(connection, tenant, thread.get().id()).seek(start));
        });
  }

  @Override
  public Page usage(Visibility visibility, UsageQuery query, PageRequest page) {
    return readCurrent(connection -> UsageTotals.query(connection, visibility, query, page));
  }

  @Override
  public Optional<ClientRequest> loadRequestOf(RunId run, StoredRequest reference) {
    Optional<UUID> thread = ThreadDigests.parse(reference.thread());
    Optional<UUID> digest = ThreadDigests.parse(reference.digest());
    if (thread.isEmpty() || digest.isEmpty()) {
      return Optional.empty();
    }
    return read(
        connection -> {
          String sql =
              "select 1 from model_request where thread = ? and digest = ? and run = ? limit 1";
          boolean isOfRun = Sql.exists(connection, sql, thread.get(), digest.get(), run.text());
          Optional<ThreadContentReader> content =
              isOfRun ? ThreadContentReader.open(connection, keys, thread.get()) : Optional.empty();
          return content.isEmpty() ? Optional.empty() : content.get().loadRequest(digest.get());
        });
  }

  @Override
  public Optional<String> findUserRequest(RunId run, StoredRequest reference) {
    return loadRequestOf(run, reference).flatMap(UserRequestReader::read);
  }

  @Override
  public Optional<PastResponse> loadResponseOf(
      RunId run, ModelCallReference.StoredResponse reference) {
    return loadResponse(run, reference, false);
  }

  @Override
  public Optional<PastResponse> loadResponseForReview(
      RunId run, ModelCallReference.StoredResponse reference) {
    return loadResponse(run, reference, true);
  }

  private Optional<PastResponse> loadResponse(
      RunId run, ModelCallReference.StoredResponse reference, boolean includeHeld) {
    SqlConditions where =
        CallInsert.withResponse(run.tenant(), reference.thread(), reference.id())
            .and("run = ?", run.id());
    return read(
        connection -> ThreadContentReader.findResponse(connection, keys, where, includeHeld));
  }

  /**
   * Reads the user's latest words in the requests of calls, for lists. Nothing is stored for this
   * purpose, so a preview is encrypted, retained and erased as the request is.
   */
  private record PromptPreviewReader(Connection connection, ContentKeyStore keys, String tenant) {
    /** Reads only the last segment of each request, and skips one that is too large for a list. */
    private static final String LAST_MESSAGES =
        """
        select c.name, c.thread, r.length - s.position as blocks, s.skipped, s.content from (%%s) c,
          lateral (select lengths[%1$d] as length, heads[cardinality(heads)] as head, lengths, content
            from model_request
            where thread = c.thread and digest = c.request and kept and lengths[%1$d] > 0 limit 1) r,
          lateral (select 0 as position, r.lengths[1] + r.lengths[2] + r.lengths[3] as skipped, r.content
            where r.content is not null
            union all select position, 0, content from model_segment
            where id = r.head and octet_length(content) <= 262144 limit 1) s
        """
            .formatted(RequestPart.MESSAGES.index() + 1);

    private static final String CALLS =
        "select id as name, thread, request from model_call where tenant = ? and id = any (?)";

    private static final String FIRST_CALLS =
        """
        select name, thread, request from (select cast(? as text) as owning) p,
          unnest(cast(? as text[])) name,
          lateral (select thread, request, tenant from model_call
            where thread = cast(name as uuid) order by started_at limit 1) f
        where tenant = owning
        """;

    @SuppressWarnings("ArrayRecordComponent") // Rows are never compared.
    private record Segment(String name, String keyId, int skipped, int blocks, byte[] content) {}

    /** Returns the texts by the ids of those calls that added a message of the user. */
    Map<String, String> ofCalls(List<String> ids) throws SQLException {
      return read(CALLS, ids);
    }

    /** Returns the texts of the threads' first calls, by the ids of the threads. */
    Map<String, String> ofThreads(List<String> ids) throws SQLException {
      return read(FIRST_CALLS, ids);
    }

    private Map<String, String> read(String calls, List<String> ids) throws SQLException {
      Sql.RowMapper<Segment> mapper =
          row ->
              new Segment(
                  row.getString("name"),
                  ThreadVersion.keyId(row.getObject("thread", UUID.class)),
                  row.getInt("skipped"),
                  row.getInt("blocks"),
                  row.getBytes("content"));
      List<Segment> segments =
          Sql.query(connection, LAST_MESSAGES.formatted(calls), mapper, tenant, ids);
      Map<String, ContentCipher> ciphers =
          keys.lookUp(connection, segments.stream().map(Segment::keyId).distinct().toList())
              .ciphers();
      Map<String, String> texts = new HashMap<>();
      for (Segment it : segments) {
        UnreadableRows.read("model_segment", it.name(), () -> findText(it, ciphers))
            .flatMap(text -> text)
            .ifPresent(text -> texts.put(it.name(), text));
      }
      return texts;
    }

    private static Optional<String> findText(Segment segment, Map<String, ContentCipher> ciphers) {
      List<RequestBlock> blocks =
          SegmentCodec.decode(segment.content(), Optional.ofNullable(ciphers.get(segment.keyId())))
              .orElse(List.of());
      var own = blocks.stream().skip(segment.skipped()).limit(segment.blocks());
      return own.toList().reversed().stream()
          .filter(it -> it.role().equals("user"))
          .flatMap(it -> lastText(it.parse()).stream())
          .findFirst();
    }

    /** Coding agents put their own reminders before the user's words, so the last text is taken. */
    private static Optional<String> lastText(JsonNode message) {
      JsonNode content = message.has("parts") ? message.get("parts") : message.path("content");
      return Stream.concat(
              Stream.of(message, content), content.valueStream().map(it -> it.path("text")))
          .filter(it -> it.isTextual() && !it.textValue().isBlank())
          .map(JsonNode::textValue)
          .reduce((_, later) -> later);
    }
  }

  /** Finds positions in the calls of one thread without reading their content. */
  private record ThreadSeeker(Connection connection, String tenant, UUID thread) {
    /** The number of earlier calls with which a page around a call begins. */
    private static final int CONTEXT_CALLS = 3;

    CallLog.ThreadPosition seek(CallLog.ThreadStart start) throws SQLException {
      long wanted =
          switch (start) {
            case CallLog.ThreadStart.Offset(long calls) -> calls;
            case CallLog.ThreadStart.Around(String call) ->
                Math.max(0, countBefore(call) - CONTEXT_CALLS);
          };
      String lastSkipped =
          """
          select started_at, id, count(*) over () from (
            select started_at, id from model_call where tenant = ? and thread = ?
            order by started_at, id limit ?) skipped
          order by started_at desc, id desc limit 1
          """;
      Sql.RowMapper<CallLog.ThreadPosition> mapper =
          row -> {
            var cursor = new PageCursor(Sql.instant(row, "started_at"), row.getString("id"));
            return new CallLog.ThreadPosition(row.getLong("count"), Optional.of(cursor.encode()));
          };
      return Sql.first(connection, lastSkipped, mapper, tenant, thread, wanted)
          .orElse(CallLog.ThreadPosition.FIRST);
    }

    /** Counts the calls before this one, or returns 0 if the thread has no such call. */
    private long countBefore(String id) throws SQLException {
      Optional<ModelCallRecord> call =
          ModelCallRows.findNewest(connection, inThread().and("id = ?", id));
      if (call.isEmpty()) {
        return 0;
      }
      return inThread()
          .and("(started_at, id) < (?, ?)", call.get().result().startedAt(), id)
          .query(
              connection, "select count(*) from model_call where %s", row -> row.getLong("count"))
          .getFirst();
    }

    private SqlConditions inThread() {
      return new SqlConditions(tenant).and("thread = ?", thread);
    }
  }
}
