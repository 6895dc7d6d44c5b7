package io.signalbox.runtime.event;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.collect.Comparators;
import com.google.common.collect.Maps;
import io.signalbox.engine.eventfilter.EventRoutingKey;
import io.signalbox.jq.Expressions;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.definition.EventCorrelation;
import io.signalbox.protocol.definition.EventFilter;
import io.signalbox.protocol.definition.FlowDirective;
import io.signalbox.protocol.definition.WorkflowDefinition;
import io.signalbox.protocol.definition.WorkflowStep;
import io.signalbox.protocol.definition.WorkflowTask;
import io.signalbox.runtime.catalog.DefinitionCache;
import io.signalbox.runtime.event.EventInbox.EventKey;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Deletes the events that have outlasted the deduplication window and that no unfinished run might
 * listen for. The others stay until {@code keep-for-runs} has passed, and then become dead letters.
 * The value that a run will expect is unknown until it listens, so the run of such a dead letter is
 * only a candidate. Methods block.
 */
record InboxSweeper(Database database, DefinitionCache definitions, EventSettings settings) {
  private static final int CHUNK_SIZE = 200;

  static final String HAS_NO_PENDING_DELIVERY =
      """
      not exists (
        select 1 from delivery d
         where (d.tenant, d.source, d.event_id) = (i.tenant, i.source, i.id) and d.taken_at is null)
      """;

  private static final String IS_DUE =
      "coalesce(i.reviewed_at, i.received_at) < now() - ? * interval '1 millisecond' and "
          + HAS_NO_PENDING_DELIVERY;

  private static final String DUE =
      "select i.tenant, i.source, i.id from inbox i where %s order by coalesce(i.reviewed_at, i.received_at) limit ?"
          .formatted(IS_DUE);

  private static final String SELECTED =
      "i.tenant = ? and (i.source, i.id) in (select * from unnest(?, ?)) and " + IS_DUE;

  private static final String LOCK =
      "select i.tenant, i.source, i.id from inbox i where %s order by i.source, i.id for update"
          .formatted(SELECTED);

  private static final String READ =
      """
      select i.tenant, i.source, i.id, i.body, i.received_at, i.kept_for is not null as is_kept,
             i.received_at < now() - ? * interval '1 millisecond' as is_expired,
             i.taken or exists (
               select 1 from dead_letter l
                where (l.tenant, l.source, l.event_id) = (i.tenant, i.source, i.id)
                  and coalesce(l.inbox_ordinal, i.ordinal) = i.ordinal) as is_claimed
        from inbox i where %s order by i.ordinal
      """
          .formatted(SELECTED);

  /** The last review of an event falls on the end of its time. */
  private static final String HOLD =
      """
      update inbox i set held_for = k.run, reviewed_at = least(now(), i.received_at + ? * interval '1 millisecond')
        from unnest(?, ?, ?) as k (source, id, run) where (i.tenant, i.source, i.id) = (?, k.source, k.id)
      """;

  /** A tenant's unfinished runs, and those that an event has yet to start. */
  private static final String OPEN_RUNS =
      """
      (select tenant, id, digest, least(started_at, (
                select min(coalesce(published_at, queued_at)) from delivery d
                 where (d.tenant, d.run) = (v.tenant, v.id) and kind = 'start')) as since
         from run_view v where not hidden and %s
       union all
       select tenant, run, target, coalesce(published_at, queued_at) from delivery where kind = 'start' and taken_at is null
       union all
       select tenant, run, target, coalesce(published_at, at) from dead_letter where kind = 'start') r
      """
          .formatted(ListenedKeyTable.IS_UNFINISHED);

  /** An unfinished run, and the time from which its events count. */
  private record OpenRun(String id, String digest, Instant since) {
    static OpenRun read(ResultSet row) throws SQLException {
      return new OpenRun(row.getString("id"), row.getString("digest"), Sql.instant(row, "since"));
    }
  }

  private record StoredEvent(EventKey key, JsonNode envelope, Instant at, boolean isClaimed) {}

  /**
   * A filter of a definition without the values of a run, and the oldest run of that definition.
   */
  private record Candidate(OpenRun run, EventFilter filter) {
    boolean mayWant(StoredEvent event) {
      return !run.since.isAfter(event.at) && BacklogFinder.matches(List.of(filter), event.envelope);
    }
  }

  /** Handles one batch of events that are due for a review. */
  void sweep() throws SQLException {
    long age = settings.deduplicationWindow().toMillis();
    List<EventKey> due =
        database.callBlocking(it -> Sql.query(it, DUE, EventKey::read, age, settings.trimBatch()));
    for (var tenant : due.stream().collect(Collectors.groupingBy(EventKey::tenant)).entrySet()) {
      List<Candidate> candidates = findCandidates(tenant.getKey());
      database.callBlocking(it -> review(it, tenant.getKey(), tenant.getValue(), candidates));
    }
  }

  private int review(
      Connection connection, String tenant, List<EventKey> events, List<Candidate> candidates)
      throws SQLException {
    long window = settings.deduplicationWindow().toMillis();
    long limit = settings.keepForRuns().toMillis();
    // The next statement sees every delivery that a subscription has queued before this lock.
    List<EventKey> locked =
        Sql.query(
            connection,
            LOCK,
            EventKey::read,
            tenant,
            Sql.column(events, EventKey::source),
            Sql.column(events, EventKey::id),
            window);
    Map<EventKey, String> held = new LinkedHashMap<>();
    List<EventKey> gone = new ArrayList<>();
    var finder = new MissingRunFinder(connection, tenant);
    var sources = Sql.column(locked, EventKey::source);
    var ids = Sql.column(locked, EventKey::id);
    try (ResultSet row =
        Sql.open(connection, CHUNK_SIZE, READ, limit, tenant, sources, ids, window)) {
      while (row.next()) {
        EventKey key = EventKey.read(row);
        Optional<StoredEvent> event = candidates.isEmpty() ? Optional.empty() : readKept(row);
        List<Candidate> interested =
            event.stream()
                .flatMap(it -> candidates.stream().filter(run -> run.mayWant(it)))
                .toList();
        if (interested.isEmpty()) {
          gone.add(key);
        } else if (row.getBoolean("is_expired")) {
          expire(connection, key, finder.find(event.orElseThrow(), interested));
          gone.add(key);
        } else {
          held.put(key, interested.getFirst().run.id);
        }
      }
    }
    var heldSources = Sql.column(held.keySet(), EventKey::source);
    var heldIds = Sql.column(held.keySet(), EventKey::id);
    Sql.update(
        connection, HOLD, limit - window, heldSources, heldIds, List.copyOf(held.values()), tenant);
    return EventInbox.delete(connection, gone);
  }

  private static Optional<StoredEvent> readKept(ResultSet row) throws SQLException {
    EventKey key = EventKey.read(row);
    Instant at = Sql.instant(row, "received_at");
    boolean isClaimed = row.getBoolean("is_claimed");
    return row.getBoolean("is_kept")
        ? BacklogFinder.read(row).map(it -> new StoredEvent(key, it, at, isClaimed))
        : Optional.empty();
  }

  private void expire(Connection connection, EventKey event, Optional<String> run)
      throws SQLException {
    if (run.isPresent()) {
      String reason =
          "The run did not listen for the event within %s (signalbox.runtime.events.keep-for-runs)."
              .formatted(Comparators.max(settings.keepForRuns(), settings.deduplicationWindow()));
      DeadLetterTable.addUnclaimed(connection, event, run.get(), reason);
    }
  }

  /**
   * Chooses the run that misses an expired event. Runs that have listened only for other values do
   * not miss an event that has found its own run, or each old run would turn the ordinary traffic
   * into dead letters.
   */
  private static final class MissingRunFinder {
    private final Connection connection;
    private final String tenant;
    private final Map<Candidate, Optional<OpenRun>> yetToListen = new HashMap<>();
    private Optional<List<List<String>>> shapes = Optional.empty();

    MissingRunFinder(Connection connection, String tenant) {
      this.connection = connection;
      this.tenant = tenant;
    }

    Optional<String> find(StoredEvent event, List<Candidate> candidates) throws SQLException {
      List<OpenRun> runs = new ArrayList<>(findWithSameKey(event));
      runs.removeIf(run -> candidates.stream().noneMatch(it -> it.run.digest.equals(run.digest)));
      for (Candidate candidate : candidates) {
        findYetToListen(candidate).ifPresent(runs::add);
      }
      if (!event.isClaimed) {
        candidates.forEach(it -> runs.add(it.run));
      }
      for (OpenRun run : runs) {
        if (!run.since.isAfter(event.at) && !hasReached(event.key, run.id)) {
          return Optional.of(run.id);
        }
      }
      return Optional.empty();
    }

    private List<OpenRun> findWithSameKey(StoredEvent event) throws SQLException {
      if (shapes.isEmpty()) {
        shapes = Optional.of(ListenedKeyTable.findShapes(connection, tenant));
      }
      List<String> keys =
          shapes.get().stream()
              .flatMap(it -> EventRoutingKey.of(it, event.envelope).stream())
              .toList();
      String sql =
          """
          select r.* from listened_key k, lateral (select * from %s where (r.tenant, r.id) = (k.tenant, k.run) offset 0) r
           where k.tenant = ? and k.key = any (?) and k.type in ('', ?) and r.since <= ?
          """
              .formatted(OPEN_RUNS);
      String type = event.envelope.path("type").asText();
      return Sql.query(connection, sql, OpenRun::read, tenant, keys, type, event.at);
    }

    /** Returns the oldest run of the candidate's definition that has not listened for its type. */
    private Optional<OpenRun> findYetToListen(Candidate candidate) throws SQLException {
      if (!yetToListen.containsKey(candidate)) {
        String sql =
            """
            select * from %s where tenant = ? and digest = ? and not exists (
              select 1 from listened_key k where (k.tenant, k.run, k.type) = (r.tenant, r.id, ?))
             order by since limit 1
            """
                .formatted(OPEN_RUNS);
        String type = EventRoutingKey.of(candidate.filter).type();
        yetToListen.put(
            candidate,
            Sql.first(connection, sql, OpenRun::read, tenant, candidate.run.digest, type));
      }
      return yetToListen.getOrDefault(candidate, Optional.empty());
    }

    /** Returns whether the run has taken the event, was started by it, or has its dead letter. */
    private boolean hasReached(EventKey event, String run) throws SQLException {
      String sql =
          """
          select 1 from inbox i, lateral (
              select run from delivery d where (d.tenant, d.source, d.event_id) = (i.tenant, i.source, i.id)
              union all
              select run from dead_letter l
               where (l.tenant, l.source, l.event_id) = (i.tenant, i.source, i.id)
                 and coalesce(l.inbox_ordinal, i.ordinal) = i.ordinal) reached
           where (i.tenant, i.source, i.id, reached.run) = (?, ?, ?, ?) limit 1
          """;
      return Sql.exists(connection, sql, tenant, event.source(), event.id(), run);
    }
  }

  private List<Candidate> findCandidates(String tenant) throws SQLException {
    String sql =
        "select distinct on (digest) * from %s where tenant = ? order by digest, since"
            .formatted(OPEN_RUNS);
    return database.callBlocking(it -> Sql.query(it, sql, OpenRun::read, tenant)).stream()
        .flatMap(
            run ->
                filtersOf(tenant, run.digest, false, new HashSet<>()).stream()
                    .distinct()
                    .map(it -> new Candidate(run, it)))
        .toList();
  }

  /**
   * Returns the filters whose earlier events a run can get. With the safe defaults, these include
   * those of the tasks that it may repeat and of the children that it may start.
   */
  private List<EventFilter> filtersOf(
      String tenant, String digest, boolean isChild, Set<String> seen) {
    try {
      WorkflowDefinition definition =
          definitions.byDigest(tenant, digest).toCompletableFuture().join();
      List<EventFilter> filters = new ArrayList<>();
      for (WorkflowStep step : definition.steps().values()) {
        if (step.task() instanceof WorkflowTask.Listen listen
            && (!isChild || definition.hasSafeDefaults())) {
          boolean repeats = definition.hasSafeDefaults() && mayRepeat(definition, step);
          Stream.concat(Stream.of(listen.to()), listen.to().untilHeard().stream())
              .flatMap(it -> it.filters().stream())
              .filter(
                  it -> repeats || it.correlate().isPresent() || it.with().containsKey("subject"))
              .forEach(it -> filters.add(withoutRunValues(it)));
        } else if (step.task() instanceof WorkflowTask.Call(CallKind kind, JsonNode with)
            && kind == CallKind.WORKFLOW) {
          findChildren(tenant, with).stream()
              .filter(seen::add)
              .forEach(it -> filters.addAll(filtersOf(tenant, it, true, seen)));
        }
      }
      return filters;
    } catch (CompletionException e) {
      if (e.getCause() instanceof NoSuchElementException) {
        return List.of(); // A run without its definition cannot listen.
      }
      throw e;
    }
  }

  /** Returns the digests of the versions that a task may start. A computed part can be any. */
  private List<String> findChildren(String tenant, JsonNode with) {
    List<String> parts =
        Stream.of("namespace", "name", "version")
            .map(it -> with.path(it).asText())
            .map(it -> Expressions.isExpression(it) ? "" : it)
            .toList();
    if (!parts.contains("")) {
      var child = definitions.resolve(tenant, parts.get(0), parts.get(1), parts.get(2));
      return child.toCompletableFuture().join().stream().map(it -> it.digest()).toList();
    }
    String sql =
        """
        select distinct digest from resource where tenant = ? and kind = 'workflow' and deleted_at is null
           and ? in ('', namespace) and ? in ('', name) and ? in ('', 'latest', version)
        """;
    return database
        .call(
            it ->
                Sql.query(
                    it,
                    sql,
                    row -> row.getString("digest"),
                    tenant,
                    parts.get(0),
                    parts.get(1),
                    parts.get(2)))
        .toCompletableFuture()
        .join();
  }

  /** A jump anywhere in the definition counts, and so does any call of a function. */
  private static boolean mayRepeat(WorkflowDefinition definition, WorkflowStep step) {
    return !step.pointer().startsWith("/do/")
        || definition.steps().values().stream()
            .anyMatch(
                it ->
                    jumps(it)
                        || (step.pointer().startsWith(it.pointer() + "/") && repeatsBody(it)));
  }

  private static boolean jumps(WorkflowStep step) {
    return step.then() instanceof FlowDirective.Goto
        || (step.task() instanceof WorkflowTask.Switch(var cases)
            && cases.stream().anyMatch(it -> it.then() instanceof FlowDirective.Goto));
  }

  private static boolean repeatsBody(WorkflowStep step) {
    return step.task() instanceof WorkflowTask.For
        || step.task() instanceof WorkflowTask.Mapping
        || step.task() instanceof WorkflowTask.Listen
        || step.source().path("catch").has("retry");
  }

  private static EventFilter withoutRunValues(EventFilter filter) {
    return new EventFilter(
        Maps.filterValues(filter.with(), it -> !Expressions.isExpression(it.asText())),
        Optional.of(
            Maps.transformValues(
                filter.correlations(), it -> new EventCorrelation(it.from(), Optional.empty()))));
  }
}
