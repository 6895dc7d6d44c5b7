package io.signalbox.runtime.audit;

import static com.google.common.base.Preconditions.checkArgument;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.engine.run.interpreter.LoggedCallHistory;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.audit.AuditArchive.Search;
import io.signalbox.protocol.calllog.LoggedCall;
import io.signalbox.protocol.journal.UnreadableRows;
import io.signalbox.protocol.run.RunEventBatch;
import io.signalbox.protocol.thread.ModelCallRecord;
import io.signalbox.runtime.audit.AuditFeed.AuditFeedCursor.InCalls;
import io.signalbox.runtime.audit.AuditFeed.AuditFeedCursor.InJournal;
import io.signalbox.runtime.audit.entry.AuditEntry;
import io.signalbox.runtime.audit.entry.AuditEntryExtractor;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.modelcall.log.CallExpiryJournal;
import io.signalbox.runtime.modelcall.log.LoggedCallIndex;
import io.signalbox.runtime.modelcall.log.LoggedCallReader;
import io.signalbox.runtime.storage.PageCursor;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reads one page of the audit feed. The feed follows positions up to the oldest open writer, so
 * nothing can appear behind a cursor later. An item's own time cannot promise that.
 */
final class AuditFeed {
  /** This bounds the work of a page whose filters match nothing. */
  private static final int MAX_ROWS = 1_000;

  /** Shifted positions can also be used again after a restore on the same server. */
  private static final String SERVER =
      "select greatest(pg_postmaster_start_time(), (select began_at from journal_epoch where shift > 0)) as started_at";

  /** The views have stored the entries of all rows up to their offset. */
  private static final String ROWS =
      """
      select cast(j.xid as text) as id, j.ordering, j.write_timestamp, j.persistence_id,
        j.sequence_number, (select true from audit_entry e
          where (e.persistence_id, e.seq_nr) = (j.persistence_id, j.sequence_number)
            and e.tenant = any (?) limit 1)
          or (j.meta_ser_manifest is not null and split_part(j.persistence_id, '|', 2) = ?) as has_entries
      from event_journal j
      where (j.xid, j.ordering) >= (cast(? as xid8), ?)
        and (j.xid, j.ordering) <= (select xid, ordering from view_offset where name = 'views')
      order by j.xid, j.ordering limit ?
      """;

  private final Connection connection;
  private final Search search;
  private final AuditFeedItems source;
  private final ArrayNode items = Json.MAPPER.createArrayNode();
  private boolean hasMore;

  private record Row(InJournal position, String entity, long seq, boolean hasEntries) {}

  AuditFeed(Connection connection, ContentKeyStore keys, Search search) {
    this.connection = connection;
    this.search = search;
    this.source = new AuditFeedItems(connection, keys, search.tenant());
  }

  JsonNode page(boolean startsNow) throws SQLException {
    // The views delete entries when they advance their offset, and a page must see both or neither.
    Sql.execute(connection, "set transaction isolation level repeatable read");
    Sql.forceIndexScans(connection);
    long server =
        Sql.single(connection, SERVER, it -> Sql.instant(it, "started_at")).toEpochMilli();
    AuditFeedCursor cursor = start(startsNow, server);
    ObjectNode page = Json.object();
    if (cursor.server() != server) {
      cursor = cursor.rewind(connection, server);
      page.put("rewound", true);
    }
    InCalls calls = readCalls(cursor.calls());
    InJournal journal = readJournal(cursor);
    InJournal caughtUp = hasMore || hasExpiryAfter(journal) ? cursor.caughtUp() : journal;
    var next = new AuditFeedCursor(server, caughtUp, journal, calls);
    return page.put("cursor", next.text()).put("more", hasMore).set("items", items);
  }

  /** Retention deletes logged calls at once, even if the views have not reached its record. */
  private boolean hasExpiryAfter(InJournal position) throws SQLException {
    return AuditFeedCursor.findLastRow(connection, CallExpiryJournal.persistenceId(search.tenant()))
        .filter(position::isBefore)
        .isPresent();
  }

  private AuditFeedCursor start(boolean startsNow, long server) throws SQLException {
    if (search.cursor().isPresent()) {
      return AuditFeedCursor.parse(search.cursor().get());
    }
    return startsNow
        ? AuditFeedCursor.atEnd(connection, server)
        : new AuditFeedCursor(server, InJournal.START, InJournal.START, InCalls.START);
  }

  /** Fills at most half of the page, so that these calls cannot hold up the journal. */
  private InCalls readCalls(InCalls after) throws SQLException {
    int limit = Math.ceilDiv(search.limit(), 2);
    InCalls end = InCalls.atEnd(connection);
    source.findDeletedCalls(after).filter(this::matches).ifPresent(items::add);
    List<Map.Entry<InCalls, ObjectNode>> calls = source.callsAfter(after, limit);
    calls.stream().map(Map.Entry::getValue).filter(this::matches).forEach(items::add);
    hasMore = calls.size() == limit;
    InCalls last = calls.isEmpty() ? after : calls.getLast().getKey();
    return hasMore || last.xid() >= end.xid() ? last : end;
  }

  private InJournal readJournal(AuditFeedCursor cursor) throws SQLException {
    InJournal start = cursor.journal();
    InJournal position = start;
    List<Row> rows = findRows(start);
    hasMore |= rows.size() == MAX_ROWS;
    for (Row row : rows) {
      InJournal at = row.position();
      String delivered =
          at.xid() == start.xid() && at.ordering() == start.ordering() ? start.item() : "";
      for (ObjectNode item : itemsOf(row, cursor)) {
        String id = item.path("id").asText();
        if (id.compareTo(delivered) > 0 && matches(item)) {
          if (items.size() >= search.limit()) {
            hasMore = true;
            return position;
          }
          items.add(item);
          position = new InJournal(at.xid(), at.ordering(), at.writtenAt(), id);
        }
      }
      position = at;
    }
    return position;
  }

  private List<Row> findRows(InJournal after) throws SQLException {
    Sql.RowMapper<Row> mapper =
        it ->
            new Row(
                new InJournal(
                    it.getLong("id"), it.getLong("ordering"), it.getLong("write_timestamp"), ""),
                it.getString("persistence_id"),
                it.getLong("sequence_number"),
                it.getBoolean("has_entries"));
    List<String> tenants = AuditSearch.tenantsOf(search);
    String xid = Long.toString(after.xid());
    long from = after.ordering() + (after.item().isEmpty() ? 1 : 0);
    return Sql.query(connection, ROWS, mapper, tenants, search.tenant(), xid, from, MAX_ROWS);
  }

  /**
   * Sorts by id, so that a position within the row stays valid if some of its calls are deleted.
   */
  private List<ObjectNode> itemsOf(Row row, AuditFeedCursor cursor) throws SQLException {
    List<ObjectNode> found = new ArrayList<>();
    if (row.hasEntries()) {
      for (ObjectNode entry : source.storedEntries(row.entity(), row.seq())) {
        found.add(entry);
        if (deletesUnread(entry, row, cursor)) {
          String id = entry.path("id").asText();
          found.add(AuditFeedItems.gap(id, timeOf(entry), AuditFeedItems.DELETED));
        }
      }
    } else if (row.entity().startsWith("calls|" + search.tenant() + "|")) {
      found.addAll(source.loggedCalls(row.entity(), row.seq(), row.position().writtenAt()));
    }
    found.sort(Comparator.comparing(it -> it.path("id").asText()));
    return found;
  }

  /** Returns whether the entry records the deletion of items that the collector may have missed. */
  private boolean deletesUnread(JsonNode entry, Row row, AuditFeedCursor cursor)
      throws SQLException {
    JsonNode detail = entry.path("detail");
    return switch (detail.path("fact").asText()) {
      case "callsExpired" ->
          Instant.parse(detail.path("endedAt").asText()).toEpochMilli()
              > cursor.caughtUp().writtenAt();
      case "runDeleted" -> !cursor.hadRead(connection, row.entity(), row.seq() - 1);
      case "sessionErased", "conversationErased" ->
          detail.has("deletion") && !cursor.hadRead(connection, row.entity(), row.seq() - 1);
      default -> false;
    };
  }

  /** A gap passes the other filters, because the missing items might have matched. */
  private boolean matches(JsonNode item) {
    if (search.from().filter(timeOf(item)::isBefore).isPresent()) {
      return false;
    }
    String action = item.path("action").asText() + ".";
    return item.path("kind").asText().equals("gap")
        || (has(item, "actor", search.actor())
            && has(item, "target", search.target())
            && has(item, "run", search.run())
            && has(item, "result", search.result())
            && search.action().map(it -> action.startsWith(it + ".")).orElse(true)
            && search.to().map(timeOf(item)::isBefore).orElse(true));
  }

  private static boolean has(JsonNode item, String field, Optional<String> wanted) {
    return wanted.map(item.path(field).asText()::equals).orElse(true);
  }

  private static Instant timeOf(JsonNode item) {
    return Instant.parse(item.path("at").asText());
  }

  /**
   * A collector's position in the audit feed. Times are milliseconds since the epoch.
   *
   * @param server the start time of the database server whose transaction ids the positions use
   * @param caughtUp the position at which the collector last had read all that the views had stored
   */
  record AuditFeedCursor(long server, InJournal caughtUp, InJournal journal, InCalls calls) {
    private static final Pattern TEXT = Pattern.compile("(\\d{1,18}\\.){8}[\\w-]*\\.[\\w-]*");

    /** Covers the commits that were under way, and the difference between two nodes' clocks. */
    private static final Duration REWIND = Duration.ofMinutes(5);

    private static final String ROWS =
        "select cast(j.xid as text) as id, j.ordering, j.write_timestamp from event_journal j where ";

    private static final String LAST_ROW =
        ROWS + "(j.xid, j.ordering) <= %s order by j.xid desc, j.ordering desc limit 1";

    /** The last row that was read, and its last delivered item if the row has more. */
    record InJournal(long xid, long ordering, long writtenAt, String item) {
      static final InJournal START = new InJournal(0, 0, 0, "");

      boolean isBefore(InJournal other) {
        return xid == other.xid ? ordering < other.ordering : xid < other.xid;
      }
    }

    /** The last call outside the call log that was read. */
    record InCalls(long xid, String id) {
      static final InCalls START = new InCalls(0, "");

      /** Returns the position before the calls of the oldest open transaction. */
      static InCalls atEnd(Connection connection) throws SQLException {
        String sql = "select cast(settled_xid() as text) as xid";
        return Sql.single(connection, sql, it -> new InCalls(it.getLong("xid"), ""));
      }
    }

    /** Returns the position after everything that can be read now. */
    static AuditFeedCursor atEnd(Connection connection, long server) throws SQLException {
      String offset = "(select xid, ordering from view_offset where name = 'views')";
      InJournal row = findRow(connection, LAST_ROW.formatted(offset)).orElse(InJournal.START);
      return new AuditFeedCursor(server, row, row, InCalls.atEnd(connection));
    }

    /** Returns whether the collector had passed a row when it last caught up, if the row exists. */
    boolean hadRead(Connection connection, String entity, long seq) throws SQLException {
      return findRow(
              connection, ROWS + "(j.persistence_id, j.sequence_number) = (?, ?)", entity, seq)
          .filter(it -> !caughtUp.isBefore(it))
          .isPresent();
    }

    /** Returns the position of an entity's newest row. */
    static Optional<InJournal> findLastRow(Connection connection, String entity)
        throws SQLException {
      String sql = ROWS + "j.persistence_id = ? order by j.sequence_number desc limit 1";
      return findRow(connection, sql, entity);
    }

    /**
     * Returns a position that is safe on another server. After a failover or a restore, that server
     * may use transaction ids again, but only for rows that it wrote later than the cursor's row.
     */
    AuditFeedCursor rewind(Connection connection, long otherServer) throws SQLException {
      String sql = LAST_ROW.formatted("(cast(? as xid8), ?) and j.write_timestamp < ?");
      long before = journal.writtenAt() - REWIND.toMillis();
      String xid = Long.toString(journal.xid());
      InJournal row =
          findRow(connection, sql, xid, journal.ordering(), before).orElse(InJournal.START);
      var inCalls = new InCalls(Math.min(calls.xid(), row.xid()), "");
      return new AuditFeedCursor(
          otherServer, caughtUp.isBefore(row) ? caughtUp : row, row, inCalls);
    }

    private static Optional<InJournal> findRow(
        Connection connection, String sql, Object... parameters) throws SQLException {
      Sql.RowMapper<InJournal> mapper =
          it ->
              new InJournal(
                  it.getLong("id"), it.getLong("ordering"), it.getLong("write_timestamp"), "");
      return Sql.first(connection, sql, mapper, parameters);
    }

    /** Throws {@link IllegalArgumentException} if the text is not a cursor of the feed. */
    static AuditFeedCursor parse(String text) {
      checkArgument(TEXT.matcher(text).matches(), "not a cursor of the audit feed");
      String[] parts = text.split("\\.", -1);
      long[] numbers = Stream.of(parts).limit(8).mapToLong(Long::parseLong).toArray();
      return new AuditFeedCursor(
          numbers[0],
          new InJournal(numbers[6], numbers[7], numbers[1], ""),
          new InJournal(numbers[2], numbers[3], numbers[4], PageCursor.fromOpaque(parts[8])),
          new InCalls(numbers[5], PageCursor.fromOpaque(parts[9])));
    }

    String text() {
      return Stream.of(
              server,
              caughtUp.writtenAt(),
              journal.xid(),
              journal.ordering(),
              journal.writtenAt(),
              calls.xid(),
              caughtUp.xid(),
              caughtUp.ordering(),
              PageCursor.toOpaque(journal.item()),
              PageCursor.toOpaque(calls.id()))
          .map(Object::toString)
          .collect(Collectors.joining("."));
    }
  }

  /** Loads a tenant's items of the audit feed. An item has the same id whenever it is read. */
  private record AuditFeedItems(Connection connection, ContentKeyStore keys, String tenant) {
    static final String DELETED =
        "Items were deleted while the collector was behind, so it may have missed them.";

    /** The real end of a lost call may follow, and must not look like a repeat. */
    private static final String LOST = "#lost";

    private static final String ROW = " where (j.persistence_id, j.sequence_number) = (?, ?)";

    private static final String ENTRIES =
        """
        select e.*, j.event_payload from event_journal j cross join lateral (
          select * from (select %1$s from audit_entry e union all select %1$s from %2$s e) e
          where (e.persistence_id, e.seq_nr) = (j.persistence_id, j.sequence_number) offset 0) e %3$s
        """
            .formatted(AuditSearch.COLUMNS, AuditSource.DELETIONS.relation(), ROW);

    private static final String CALLS =
        """
        select cast(written_xid as text) as xid, id, started_at, run, caller, model, requested_model,
          coalesce(team, substring(caller from '^service:([A-Za-z0-9._-]+)(?:/|$)')) as team, status,
          error_code, input_tokens, cached_tokens, output_tokens, cost_micros, estimated, latency_ms
        from model_call where
        """;

    List<ObjectNode> storedEntries(String entity, long seq) throws SQLException {
      AuditSearch search = new AuditSearch(connection, keys);
      return Sql.query(
          connection, ENTRIES, row -> search.withDetails(row).put("kind", "entry"), entity, seq);
    }

    /** Returns the entries and attempts of the calls in a row of the call log that still exist. */
    List<ObjectNode> loggedCalls(String chain, long seq, long writtenAt) throws SQLException {
      String id = "%s#%010d".formatted(chain, seq);
      List<ObjectNode> items = new ArrayList<>();
      String sql = "select event_payload from event_journal j" + ROW;
      for (byte[] payload :
          Sql.query(connection, sql, it -> it.getBytes("event_payload"), chain, seq)) {
        var calls =
            UnreadableRows.read("event_journal", chain, () -> readCalls(chain, seq, payload));
        Instant at = Instant.ofEpochMilli(writtenAt);
        items.addAll(calls.orElseGet(() -> List.of(gap(id, at, "A row of calls is damaged."))));
      }
      return items;
    }

    private List<ObjectNode> readCalls(String chain, long seq, byte[] payload) throws SQLException {
      List<LoggedCall> calls = LoggedCallReader.readRow(connection, keys, chain, seq, payload);
      Set<String> kept = LoggedCallReader.findSecrets(connection, chain, seq, calls).keySet();
      String sql = CALLS + "run = any (?) and tenant || '' = ? and log_chain + 0 is not null";

      List<ObjectNode> items =
          new ArrayList<>(Sql.query(connection, sql, this::readCall, kept, tenant));
      for (LoggedCall call : calls) {
        if (kept.contains(call.start().run().id())) {
          List<RunEventBatch> history = LoggedCallHistory.of(call);
          for (AuditEntry entry : LoggedCallIndex.auditEntries(call)) {
            var event = history.get((int) entry.seq() - 1).facts().get(entry.place());
            String id = entry.id() + (call.wasLost() && entry.seq() > 1 ? LOST : "");
            var detail = AuditEntryExtractor.detail(Json.tree(event));
            items.add(entry.toJson().put("id", id).put("kind", "entry").set("detail", detail));
          }
        }
      }
      return items;
    }

    /** Returns the next calls that are not in the call log, such as those of agents. */
    List<Map.Entry<InCalls, ObjectNode>> callsAfter(InCalls after, int limit) throws SQLException {
      String sql =
          CALLS
              + "tenant = ? and log_chain is null and (written_xid, id) > (cast(? as xid8), ?)"
              + " and written_xid < (select settled_xid()) order by written_xid, id limit ?";
      Sql.RowMapper<Map.Entry<InCalls, ObjectNode>> mapper =
          row -> Map.entry(new InCalls(row.getLong("xid"), row.getString("id")), readCall(row));
      return Sql.query(
          connection, sql, mapper, tenant, Long.toString(after.xid()), after.id(), limit);
    }

    /** Returns a gap if a call outside the call log has been deleted after this position. */
    Optional<ObjectNode> findDeletedCalls(InCalls after) throws SQLException {
      String sql =
          "select cast(written_xid as text) as xid, deleted_at from call_deletion"
              + " where tenant = ? and written_xid >= cast(? as xid8)";
      String prefix = "call|" + tenant + "|";
      Sql.RowMapper<ObjectNode> mapper =
          row -> gap(prefix + row.getString("xid"), Sql.instant(row, "deleted_at"), DELETED);
      return Sql.first(connection, sql, mapper, tenant, Long.toString(after.xid()));
    }

    private ObjectNode readCall(ResultSet row) throws SQLException {
      int status = row.getInt("status");
      String suffix = status == ModelCallRecord.LOST_STATUS ? LOST : "";
      ObjectNode item =
          Json.object()
              .put("id", "call|" + tenant + "|" + row.getString("id") + suffix)
              .put("kind", "call")
              .put("at", Sql.instant(row, "started_at").toString())
              .put("actor", row.getString("caller"))
              .put("action", "model.attempt")
              .put("target", row.getString("model"))
              .put("result", status == 200 ? "done" : "failed");
      Sql.optionalText(row, "run").ifPresent(it -> item.put("run", it));
      ObjectNode call =
          item.putObject("call")
              .put("id", row.getString("id"))
              .put("requestedModel", row.getString("requested_model"))
              .put("status", status)
              .put("inputTokens", row.getInt("input_tokens"))
              .put("cachedTokens", row.getInt("cached_tokens"))
              .put("outputTokens", row.getInt("output_tokens"))
              .put("latencyMs", row.getInt("latency_ms"))
              .put("estimated", row.getBoolean("estimated"));
      Sql.optionalText(row, "team").ifPresent(it -> call.put("team", it));
      Sql.optionalText(row, "error_code").ifPresent(it -> call.put("errorCode", it));
      Sql.optionalText(row, "cost_micros")
          .ifPresent(it -> call.put("costMicros", Long.valueOf(it)));
      return item;
    }

    static ObjectNode gap(String cause, Instant at, String message) {
      return Json.object()
          .put("id", cause + "#gap")
          .put("kind", "gap")
          .put("at", at.toString())
          .put("message", message);
    }
  }
}
