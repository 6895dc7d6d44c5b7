package io.signalbox.runtime.event;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.engine.eventfilter.EventRoutingKey;
import io.signalbox.engine.run.state.ListenEventApplier;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.definition.EventFilter;
import io.signalbox.protocol.outage.NodeClock;
import io.signalbox.protocol.run.RunEvent;
import io.signalbox.protocol.run.RunEventBatch;
import io.signalbox.protocol.run.RunStatus;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Finds the dead letters of the events that a run has missed. An expired event's letter names only
 * a candidate, so it is compared with the filters for which the run has listened.
 */
public record MissedEventQuery(Connection connection) {
  private static final int CHUNK_SIZE = 200;
  private static final int MAX_EXAMINED = 10_000;

  private static final String LETTERS =
      """
      select id, run, target, reason, source, event_id, body from dead_letter
       where tenant = ? and kind = 'event' and (run = ? or (target = run || ? and published_at between ? and ?))
       order by run <> ?, ordinal limit ?
      """;

  /** The ID of a dead letter, and the reason why its event was not delivered. */
  public record MissedEvent(String deadLetter, String reason) {}

  /**
   * Returns the first of the run's missed events.
   *
   * @param history all event batches of the run
   */
  public List<MissedEvent> find(RunId run, List<RunEventBatch> history, int max)
      throws SQLException {
    Set<EventFilter> filters = new HashSet<>();
    Set<String> received = new HashSet<>();
    for (RunEventBatch batch : history) {
      for (RunEvent event : batch.facts()) {
        if (event instanceof RunEvent.ListenStarted it) {
          filters.addAll(ListenEventApplier.subscriptionFilters(it));
        } else if (event instanceof RunEvent.EventReceived it) {
          received.add(ListenEventApplier.eventKey(it.event()));
        }
      }
    }
    List<EventFilter> correlated = filters.stream().filter(EventRoutingKey::isCorrelated).toList();
    RunStatus status = history.getLast().status();
    boolean mayListen = status != RunStatus.COMPLETED && status != RunStatus.CANCELLED;
    Instant from = history.getFirst().at();
    Instant until = mayListen ? NodeClock.now() : history.getLast().at();
    List<MissedEvent> missed = new ArrayList<>();
    try (ResultSet row =
        Sql.open(
            connection,
            CHUNK_SIZE,
            LETTERS,
            run.tenant(),
            run.id(),
            DeadLetterTable.NO_TASK,
            from,
            until,
            run.id(),
            MAX_EXAMINED)) {
      while (missed.size() < max && row.next()) {
        boolean isCandidate = mayListen && row.getString("run").equals(run.id());
        boolean isOwn =
            !row.getString("target").endsWith(DeadLetterTable.NO_TASK)
                || BacklogFinder.read(row)
                    .filter(it -> concerns(correlated, it, isCandidate))
                    .isPresent();
        if (isOwn
            && !received.contains(row.getString("source") + " " + row.getString("event_id"))) {
          missed.add(new MissedEvent(row.getString("id"), row.getString("reason")));
        }
      }
    }
    return missed;
  }

  /** A candidate may have missed an event until it has listened for that type with other values. */
  private static boolean concerns(List<EventFilter> filters, JsonNode event, boolean isCandidate) {
    String type = event.path("type").asText();
    return BacklogFinder.matches(filters, event)
        || (isCandidate
            && filters.stream().noneMatch(it -> EventRoutingKey.of(it).type().equals(type)));
  }
}
