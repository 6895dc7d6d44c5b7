package io.signalbox.runtime.audit;

import static com.google.common.base.Preconditions.checkArgument;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.engine.run.interpreter.LoggedCallHistory;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.audit.AuditArchive.Search;
import io.signalbox.protocol.audit.AuditNote;
import io.signalbox.protocol.calllog.LoggedCall;
import io.signalbox.protocol.journal.JournalRow;
import io.signalbox.protocol.journal.UnreadableRows;
import io.signalbox.protocol.run.CallState;
import io.signalbox.protocol.run.CallStateTracker;
import io.signalbox.protocol.run.RunEventBatch;
import io.signalbox.runtime.audit.entry.AuditEntry;
import io.signalbox.runtime.audit.entry.AuditEntryExtractor;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.encryption.DecryptingRowReader;
import io.signalbox.runtime.run.journal.CallStateReader;
import io.signalbox.runtime.run.journal.RunRowReader;
import io.signalbox.runtime.storage.PageCursor;
import io.signalbox.runtime.storage.Sql;
import io.signalbox.runtime.storage.SqlConditions;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Searches the audit entries. */
final class AuditSearch {
  static final String COLUMNS =
      "e.at, e.persistence_id, e.seq_nr, e.place, e.tenant, e.about, e.actor, e.action, e.target,"
          + " e.result, e.rule";

  /** The fetch size is small because a row can be several MiB. */
  private static final int FETCH_SIZE = 20;

  private static final int MAX_TRACKED_RUNS = 200;

  private static final Pattern ENTRY_ID = Pattern.compile("(?s)(.*)#([^#]++)#([^#]++)");

  private final Connection connection;
  private final DecryptingRowReader rows;
  private final RunRowReader runs;
  private final Map<String, CallStateReader> callStates = new HashMap<>();
  private Map.Entry<String, List<RunEventBatch>> lastCall = Map.entry("", List.of());

  AuditSearch(Connection connection, ContentKeyStore keys) {
    this.connection = connection;
    this.rows = new DecryptingRowReader(keys, connection);
    this.runs = new RunRowReader(connection, keys);
  }

  ObjectNode page(Search search) throws SQLException {
    List<ObjectNode> found = new ArrayList<>();
    query(search, "desc", search.limit() + 1, found::add);
    boolean hasMore = found.size() > search.limit();
    ObjectNode page = Json.object();
    ArrayNode items = page.putArray("items");
    found.stream().limit(search.limit()).forEach(items::add);
    if (hasMore) {
      ObjectNode last = found.get(search.limit() - 1);
      Instant at = Instant.parse(last.path("at").asText());
      page.put("nextCursor", new PageCursor(at, last.path("id").asText()).encodeWithIsoTime());
    }
    return page;
  }

  /** Passes all matches to the consumer, oldest first. */
  <E extends Exception> void forEachMatch(
      Search search, AuditJournalReader.RowConsumer<ObjectNode, E> consumer)
      throws SQLException, E {
    query(search, "asc", Integer.MAX_VALUE, consumer);
  }

  private <E extends Exception> void query(
      Search search,
      String direction,
      int limit,
      AuditJournalReader.RowConsumer<ObjectNode, E> consumer)
      throws SQLException, E {
    String ordered =
        " order by e.at %1$s, e.persistence_id %1$s, e.seq_nr %1$s, e.place %1$s limit ?"
            .formatted(direction);
    // An index is ordered within one tenant and source, so each is queried separately.

    List<String> parts = new ArrayList<>();
    List<Object> parameters = new ArrayList<>();
    for (AuditSource source : AuditSource.values()) {
      for (String tenant : tenantsOf(search)) {
        SqlConditions where = where(search, source, tenant);
        parts.add(
            "(select %s from %s e where %s%s)"
                .formatted(COLUMNS, source.relation(), where.insertInto("%s"), ordered));

        parameters.addAll(where.parameters());
        parameters.add(limit);
      }
    }
    String sql =
        "select "
            + COLUMNS
            + ", coalesce(j.event_payload, (select a.event_payload from event_archive a where"
            + " (a.persistence_id, a.sequence_number) = (e.persistence_id, e.seq_nr)))"
            + " as event_payload from ("
            + String.join(" union all ", parts)
            + ") e left join event_journal_live j"
            + " on (j.persistence_id, j.sequence_number) = (e.persistence_id, e.seq_nr)"
            + ordered;
    parameters.add(limit);
    Sql.forceCustomPlans(connection);
    try (ResultSet row = Sql.open(connection, FETCH_SIZE, sql, parameters.toArray())) {
      while (row.next()) {
        ObjectNode entry = withDetails(row);
        if (entry.at("/detail/id").isNumber()) {
          findCallState(readEntry(row), row.getBytes("event_payload"))
              .ifPresent(it -> entry.put("callState", it.text()));
        }
        consumer.accept(entry);
      }
    }
  }

  static AuditEntry readEntry(ResultSet row) throws SQLException {
    return new AuditEntry(
        row.getString("tenant"),
        Sql.instant(row, "at"),
        row.getString("persistence_id"),
        row.getLong("seq_nr"),
        row.getInt("place"),
        row.getString("about"),
        row.getString("actor"),
        row.getString("action"),
        row.getString("target"),
        row.getString("result"),
        row.getString("rule"));
  }

  /** Returns the entry with the details of its event from the journal. */
  ObjectNode withDetails(ResultSet row) throws SQLException {
    AuditEntry entry = readEntry(row);
    byte[] payload = row.getBytes("event_payload");
    ObjectNode json = entry.toJson();
    UnreadableRows.read(
            "event_journal",
            entry.source(),
            () -> payload == null ? findLoggedEvent(entry) : Optional.of(readEvent(entry, payload)))
        .ifPresentOrElse(
            event -> event.ifPresent(it -> json.set("detail", AuditEntryExtractor.detail(it))),
            () -> json.put("unreadable", true));
    return json;
  }

  /** An entry never changes, so the present state of its call is read from the run's journal. */
  private Optional<CallState> findCallState(AuditEntry entry, byte @Nullable [] payload)
      throws SQLException {
    if (!entry.source().startsWith("run|")) {
      return Optional.empty();
    }
    if (payload == null) {
      CallStateTracker calls = CallStateTracker.from(1);
      lastCall.getValue().forEach(it -> it.facts().forEach(calls::add));
      return calls.find(lastCall.getValue().get((int) entry.seq() - 1).facts().get(entry.place()));
    }
    if (callStates.size() > MAX_TRACKED_RUNS) {
      callStates.clear();
    }
    CallStateReader states =
        callStates.computeIfAbsent(
            entry.source(), it -> new CallStateReader(runs::readFrom, rows, it));
    return UnreadableRows.read(
            "event_journal",
            entry.source(),
            () -> {
              RunEventBatch batch = rows.readMetadata(entry.source(), payload, RunEventBatch.class);
              return states.findCurrent(batch.facts().get(entry.place()), entry.seq());
            })
        .flatMap(it -> it);
  }

  /** The entries of one call are usually adjacent, so the last call is kept. */
  private Optional<JsonNode> findLoggedEvent(AuditEntry entry) throws SQLException {
    if (!entry.source().startsWith("run|")) {
      return Optional.empty();
    }
    if (!lastCall.getKey().equals(entry.source())) {
      Optional<LoggedCall> call = runs.findCall(new RunId(entry.tenant(), entry.run()));
      lastCall = Map.entry(entry.source(), call.map(LoggedCallHistory::of).orElse(List.of()));
    }
    var batch = lastCall.getValue().stream().skip(entry.seq() - 1).findFirst();
    return batch.map(it -> Json.tree(it.facts().get(entry.place())));
  }

  private JsonNode readEvent(AuditEntry entry, byte[] payload) throws SQLException {
    if (!JournalRow.isEncrypted(payload) || !entry.source().startsWith("run|")) {
      return ChainLink.of(payload).batch().requiredAt("/facts/" + entry.place());
    }
    return Json.tree(
        rows.readBatch(entry.source(), payload, RunEventBatch.class).facts().get(entry.place()));
  }

  private static SqlConditions where(Search search, AuditSource source, String tenant) {
    SqlConditions where = new SqlConditions(tenant);
    where.andIf("e.actor = ?", search.actor());
    where.andIf("e.target = ?", search.target());
    String prefix = "run|" + search.tenant() + "|";
    if (source == AuditSource.DELETIONS) {
      search.run().ifPresent(it -> where.and("e.persistence_id = ?", prefix + it));
      // These two conditions change no result, but spare a scan of all deletions.
      search.target().ifPresent(it -> where.and("e.persistence_id in (?, ?)", prefix + it, it));
      String condition = "? ~ '^(run|session|conversation)([.](deleted|erased))?$'";
      where.andIf(condition, search.action());
    } else if (source == AuditSource.STORED) {
      search
          .run()
          .ifPresent(it -> where.and("(e.persistence_id = ? or e.about = ?)", prefix + it, it));
    } else {
      where.andIf("e.about = ?", search.run());
    }
    where.andIf("e.result = ?", search.result());
    search
        .action()
        .ifPresent(it -> where.and("(e.action = ? or starts_with(e.action, ? || '.'))", it, it));
    where.andIf("e.at >= ?", search.from());
    where.andIf("e.at < ?", search.to());
    search.cursor().ifPresent(it -> addCursor(it, where));
    return where;
  }

  /**
   * Adds the cursor's condition. Throws {@link IllegalArgumentException} if the cursor is
   * malformed.
   */
  private static void addCursor(String cursor, SqlConditions where) {
    Optional<PageCursor> last = PageCursor.parse(cursor);
    Matcher id = ENTRY_ID.matcher(last.map(PageCursor::id).orElse(""));
    checkArgument(id.matches(), "not a cursor of this list");
    String before = "(e.at, e.persistence_id, e.seq_nr, e.place) < (?, ?, ?, ?)";
    int place = Integer.parseInt(id.group(3));
    where.and(before, last.orElseThrow().at(), id.group(1), Long.parseLong(id.group(2)), place);
  }

  static List<String> tenantsOf(Search search) {
    return search.includeUnattributed()
        ? List.of(search.tenant(), AuditNote.NO_TENANT)
        : List.of(search.tenant());
  }
}
