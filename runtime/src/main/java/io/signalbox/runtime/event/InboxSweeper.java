package io.signalbox.runtime.event;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.Maps;
import io.signalbox.jq.Expressions;
import io.signalbox.protocol.definition.EventCorrelation;
import io.signalbox.protocol.definition.EventFilter;
import io.signalbox.protocol.definition.WorkflowDefinition;
import io.signalbox.protocol.definition.WorkflowTask;
import io.signalbox.runtime.catalog.DefinitionCache;
import io.signalbox.runtime.event.EventInbox.EventKey;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Deletes expired events. One that no run has taken becomes a dead letter if an unfinished run
 * might still listen for it. The value that a run will expect is unknown until it listens, so the
 * run of such a dead letter is only a candidate. Methods block.
 */
record InboxSweeper(Database database, DefinitionCache definitions, EventSettings settings) {
  private static final int CHUNK_SIZE = 200;

  private static final String HAS_NO_PENDING_DELIVERY =
      """
      not exists (
        select 1 from delivery d
         where (d.tenant, d.source, d.event_id) = (i.tenant, i.source, i.id) and d.taken_at is null)
      """;

  private static final String EXPIRED =
      """
      select i.tenant, i.source, i.id from inbox i
       where i.received_at < now() - ? * interval '1 millisecond' and %s
       order by i.received_at limit ?
      """
          .formatted(HAS_NO_PENDING_DELIVERY);

  private static final String SELECTED =
      "i.tenant = ? and (i.source, i.id) in (select * from unnest(?, ?)) and "
          + HAS_NO_PENDING_DELIVERY;

  private static final String UNCLAIMED =
      """
      select i.tenant, i.source, i.id, i.body, i.received_at from inbox i
       where %s and i.kept_for is not null and not i.taken
         and not exists (
           select 1 from dead_letter l where (l.tenant, l.source, l.event_id) = (i.tenant, i.source, i.id))
       order by i.ordinal
      """
          .formatted(SELECTED);

  private static final String DELETE =
      """
      with gone as (delete from inbox i where %s returning tenant, source, id)
      delete from delivery d using gone g where (d.tenant, d.source, d.event_id) = (g.tenant, g.source, g.id)
      """
          .formatted(SELECTED);

  /** The oldest unfinished run of a definition. */
  private record OpenRun(String id, String digest, Instant startedAt) {
    static OpenRun read(ResultSet row) throws SQLException {
      return new OpenRun(
          row.getString("id"), row.getString("digest"), Sql.instant(row, "started_at"));
    }
  }

  private record Candidate(OpenRun run, List<EventFilter> filters) {
    boolean mayWant(JsonNode event, Instant at) {
      return !run.startedAt.isAfter(at) && BacklogFinder.matches(filters, event);
    }
  }

  /** Handles one batch of expired events. */
  void sweep() throws SQLException {
    long age = settings.deduplicationWindow().toMillis();
    List<EventKey> expired =
        database.callBlocking(
            it -> Sql.query(it, EXPIRED, EventKey::read, age, settings.trimBatch()));
    for (var tenant :
        expired.stream().collect(Collectors.groupingBy(EventKey::tenant)).entrySet()) {
      List<Candidate> candidates = findCandidates(tenant.getKey());
      database.callBlocking(it -> remove(it, tenant.getKey(), tenant.getValue(), candidates));
    }
  }

  private int remove(
      Connection connection, String tenant, List<EventKey> events, List<Candidate> candidates)
      throws SQLException {
    Object[] keys = {
      tenant, Sql.column(events, EventKey::source), Sql.column(events, EventKey::id)
    };
    // The later statements see every delivery that a subscription has queued before this lock.
    String lock = "select 1 from inbox i where " + SELECTED + " order by i.source, i.id for update";
    Sql.execute(connection, lock, keys);
    if (!candidates.isEmpty()) {
      try (ResultSet row = Sql.open(connection, CHUNK_SIZE, UNCLAIMED, keys)) {
        while (row.next()) {
          Instant at = Sql.instant(row, "received_at");
          Optional<Candidate> candidate =
              BacklogFinder.read(row)
                  .flatMap(
                      event -> candidates.stream().filter(it -> it.mayWant(event, at)).findFirst());
          if (candidate.isPresent()) {
            Duration age = settings.deduplicationWindow();
            DeadLetterTable.addUnclaimed(
                connection, EventKey.read(row), candidate.get().run.id, age);
          }
        }
      }
    }
    return Sql.update(connection, DELETE, keys);
  }

  private List<Candidate> findCandidates(String tenant) throws SQLException {
    String sql =
        """
        select distinct on (digest) digest, id, started_at from run_view
         where tenant = ? and not hidden
           and status in ('pending', 'running', 'waiting', 'suspended', 'faulted')
         order by digest, started_at
        """;
    return database.callBlocking(it -> Sql.query(it, sql, OpenRun::read, tenant)).stream()
        .map(it -> new Candidate(it, filtersOf(tenant, it.digest)))
        .filter(it -> !it.filters.isEmpty())
        .toList();
  }

  private List<EventFilter> filtersOf(String tenant, String digest) {
    try {
      WorkflowDefinition definition =
          definitions.byDigest(tenant, digest).toCompletableFuture().join();
      return definition.steps().values().stream()
          .flatMap(
              it ->
                  it.task() instanceof WorkflowTask.Listen listen
                      ? Stream.concat(Stream.of(listen.to()), listen.to().untilHeard().stream())
                      : Stream.empty())
          .flatMap(it -> it.filters().stream())
          .filter(it -> it.correlate().isPresent() || it.with().containsKey("subject"))
          .map(InboxSweeper::withoutRunValues)
          .toList();
    } catch (CompletionException e) {
      if (e.getCause() instanceof NoSuchElementException) {
        return List.of(); // A run without its definition cannot listen.
      }
      throw e;
    }
  }

  private static EventFilter withoutRunValues(EventFilter filter) {
    return new EventFilter(
        Maps.filterValues(filter.with(), it -> !Expressions.isExpression(it.asText())),
        Optional.of(
            Maps.transformValues(
                filter.correlations(), it -> new EventCorrelation(it.from(), Optional.empty()))));
  }
}
