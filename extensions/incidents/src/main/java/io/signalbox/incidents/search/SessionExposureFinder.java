package io.signalbox.incidents.search;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import io.signalbox.extension.ActivityStores;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.agent.SessionEvent;
import io.signalbox.protocol.agent.SessionEventBatch;
import io.signalbox.runtime.storage.Sql;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Finds the run that brought the passage into an agent's session, whose later messages have it in
 * their history. It reads each session at most once, serves one request, and blocks.
 */
final class SessionExposureFinder {
  private static final int ROWS_PER_QUERY = 200;
  private static final int MAX_ROWS = 10_000;
  private static final long MAX_BYTES = 32 << 20;

  private final ActivityStores stores;
  private final String tenant;
  private final PassageMatcher matcher;
  private final Map<String, Finding> known = new HashMap<>();

  private record Reader(String run, Instant at) {}

  private record Finding(Optional<Reader> first, Optional<SearchGap.Reason> gap) {}

  SessionExposureFinder(ActivityStores stores, String tenant, PassageMatcher matcher) {
    this.stores = stores;
    this.tenant = tenant;
    this.matcher = matcher;
  }

  /** Returns the first run that read the passage in {@code AGENT|SESSION} before a time. */
  Optional<String> findFirstReader(String session, Instant before, Consumer<SearchGap> gaps) {
    Finding finding = known.computeIfAbsent(session, this::read);
    finding.gap().ifPresent(it -> gaps.accept(SearchGap.of("session", session, it)));
    return finding.first().filter(it -> it.at().isBefore(before)).map(Reader::run);
  }

  private Finding read(String session) {
    String id = "session|" + tenant + "|" + session;
    JournalPages<SessionEventBatch> pages = new JournalPages<>(stores, id, SessionEventBatch.class);
    pages.skip(deletedRows(id));
    Optional<SearchGap.Reason> gap = Optional.empty();
    long blobBytes = 0;
    for (List<SessionEventBatch> page = pages.next(ROWS_PER_QUERY);
        !page.isEmpty();
        page = pages.next(ROWS_PER_QUERY)) {
      for (SessionEventBatch batch : page) {
        for (SessionEvent event : batch.facts()) {
          // An erasure also looks for what the model wrote, and for the text of errors.
          JsonNode stored = matcher.isForErasure() ? Json.tree(event) : inputOf(event);
          blobBytes += ActivityStores.referencedBytes(stored);
          if (blobBytes > MAX_BYTES) {
            return new Finding(Optional.empty(), Optional.of(SearchGap.Reason.TOO_LARGE));
          }
          Optional<JsonNode> input = stores.resolve(tenant, stored);
          if (input.isEmpty() || event instanceof SessionEvent.SessionErased) {
            gap = Optional.of(SearchGap.Reason.ERASED);
          } else if (matcher.find(input.get().toString()).isPresent()) {
            String run = event.key().substring(0, Math.max(0, event.key().lastIndexOf('-')));
            return new Finding(Optional.of(new Reader(run, batch.at())), gap);
          }
        }
      }
      if (pages.rows() > MAX_ROWS || pages.bytes() + blobBytes > MAX_BYTES) {
        return new Finding(Optional.empty(), Optional.of(SearchGap.Reason.TOO_LARGE));
      }
    }
    return new Finding(
        Optional.empty(), pages.isUnreadable() ? Optional.of(SearchGap.Reason.UNREADABLE) : gap);
  }

  private static JsonNode inputOf(SessionEvent event) {
    ArrayNode input = Json.MAPPER.createArrayNode();
    if (event instanceof SessionEvent.MessageReceived it) {
      input.add(it.message()).add(it.data());
      it.claimed().ifPresent(input::add);
    } else if (event instanceof SessionEvent.ToolSettled it) {
      input.add(Json.tree(it.outcome()));
    }
    return input;
  }

  private long deletedRows(String id) {
    String sql = "select coalesce(deleted_rows(?), 0) as turns";
    return stores
        .database()
        .callOrRefuse(connection -> Sql.query(connection, sql, row -> row.getLong("turns"), id))
        .getFirst();
  }
}
