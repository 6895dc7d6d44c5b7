package io.signalbox.runtime.event;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.engine.eventfilter.EventMatcher;
import io.signalbox.engine.eventfilter.EventRoutingKey;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.ValidationError;
import io.signalbox.protocol.audit.AuditNote;
import io.signalbox.protocol.definition.EventFilter;
import io.signalbox.protocol.event.CloudEvent;
import io.signalbox.protocol.event.EventCommand;
import io.signalbox.protocol.event.EventCommand.Reply;
import io.signalbox.protocol.journal.UnreadableRows;
import io.signalbox.protocol.run.RestoreDoubt;
import io.signalbox.protocol.support.concurrent.StageFailures;
import io.signalbox.runtime.catalog.DefinitionCache;
import io.signalbox.runtime.event.EventDelivery.Lane;
import io.signalbox.runtime.event.EventInbox.Arrival;
import io.signalbox.runtime.event.EventInbox.EventKey;
import io.signalbox.runtime.event.EventStore.PublicationWriter.Published;
import io.signalbox.runtime.event.SubscriptionTable.Subscription;
import io.signalbox.runtime.storage.AuditOutbox;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/** The event router's database operations, which run outside the router's thread. */
final class EventStore {
  private final Database database;
  private final DefinitionCache definitions;
  private final EventSettings settings;
  private final EventTrigger.Cache triggers = new EventTrigger.Cache();

  EventStore(Database database, DefinitionCache definitions, EventSettings settings) {
    this.database = database;
    this.definitions = definitions;
    this.settings = settings;
  }

  /** The outcome of the next items of a batch, which share one transaction. */
  record Outcome<T>(int items, Optional<T> result, Optional<Throwable> failure) {
    static <T> Outcome<T> failed(int items, Throwable failure) {
      return new Outcome<>(items, Optional.empty(), Optional.of(failure));
    }
  }

  /** Work on part of a batch, in its own transaction. */
  private interface BatchWork<T, R> {
    R apply(List<T> part) throws SQLException;
  }

  /**
   * Runs the batch in one transaction. If one item's data is invalid, runs each item in its own
   * transaction.
   */
  private static <T, R> List<Outcome<R>> runBatched(List<T> batch, BatchWork<T, R> work) {
    try {
      return List.of(new Outcome<>(batch.size(), Optional.of(work.apply(batch)), Optional.empty()));
    } catch (SQLException e) {
      if (batch.size() == 1 || !isDataError(e)) {
        return List.of(Outcome.failed(batch.size(), e));
      }
      List<Outcome<R>> outcomes = new ArrayList<>();
      batch.forEach(item -> outcomes.addAll(runBatched(List.of(item), work)));
      return outcomes;
    }
  }

  /** Returns whether the failure is caused by invalid data instead of a database problem. */
  static boolean isDataError(Throwable failure) {
    Throwable cause = StageFailures.unwrap(failure);
    return cause instanceof SQLException e
        && e.getSQLState() != null
        && e.getSQLState().startsWith("22");
  }

  static String reason(Throwable failure) {
    var lines = String.valueOf(StageFailures.unwrap(failure).getMessage()).lines();
    return lines.findFirst().orElse("");
  }

  /**
   * Finds out whether the original of a restored database may have started the delivery's run.
   *
   * @param canRecord whether a run can record that. If not, the start fails and is tried again.
   */
  CompletionStage<Optional<RestoreDoubt>> findDoubt(
      EventDelivery start, Optional<Instant> restoredAt, boolean canRecord) {
    if (restoredAt.isEmpty()) {
      return CompletableFuture.completedStage(Optional.empty());
    }
    return database
        .call(
            it -> {
              Optional<RestoreDoubt> doubt = DeliveryTable.findDoubt(it, start, restoredAt.get());
              if (doubt.isPresent() && !canRecord) {
                DeliveryTable.resetAttempts(it, start.run());
              }
              return doubt;
            })
        .thenApply(
            doubt -> {
              if (doubt.isPresent() && !canRecord) {
                throw RefusalException.busy(
                    "The start waits until the copy is released or its upgrade is finalized.");
              }
              return doubt;
            });
  }

  CompletionStage<List<Outcome<Published>>> publish(List<EventCommand.Publish> batch) {
    Map<String, CompletableFuture<List<EventTrigger>>> triggersByTenant = new HashMap<>();
    for (EventCommand.Publish publication : batch) {
      triggersByTenant.computeIfAbsent(
          publication.tenant(), tenant -> findTriggers(tenant).toCompletableFuture());
    }
    return CompletableFuture.allOf(triggersByTenant.values().toArray(CompletableFuture[]::new))
        .thenApplyAsync(
            _ -> {
              Map<String, List<EventTrigger>> scheduled = new HashMap<>();
              triggersByTenant.forEach((tenant, it) -> scheduled.put(tenant, it.join()));
              return runBatched(
                  batch,
                  part ->
                      database.callBlocking(
                          connection ->
                              PublicationWriter.publish(connection, part, scheduled, settings)));
            },
            database.threads());
  }

  private CompletionStage<List<EventTrigger>> findTriggers(String tenant) {
    return definitions.scheduledOnEvents(
        tenant, (scheduled, rules) -> triggers.of(tenant, scheduled, rules));
  }

  /**
   * Stores subscription changes, queues their earlier events, and returns the runs concerned.
   *
   * @param batch groups of changes, each of which takes effect at once
   */
  CompletionStage<List<Outcome<List<RunId>>>> subscribe(List<List<BacklogFinder.Request>> batch) {
    return CompletableFuture.supplyAsync(
        () -> runBatched(batch, this::storeSubscriptions), database.threads());
  }

  private List<RunId> storeSubscriptions(List<List<BacklogFinder.Request>> groups)
      throws SQLException {
    Map<Lane, BacklogFinder.Request> latest = new LinkedHashMap<>();
    groups.forEach(group -> group.forEach(it -> latest.put(it.subscription().lane(), it)));
    List<Subscription> changes =
        latest.values().stream().map(BacklogFinder.Request::subscription).toList();
    List<Lane> open = new ArrayList<>();
    List<Lane> ended = new ArrayList<>();
    changes.forEach(it -> (it.filters().isEmpty() ? ended : open).add(it.lane()));
    List<RunId> freed =
        database.callBlocking(
            connection -> {
              Sql.forceIndexScans(connection);
              SubscriptionTable.replace(connection, changes);
              List<RunId> emptied = DeliveryTable.close(connection, ended);
              DeliveryTable.resume(connection, open, settings);
              return emptied;
            });
    new BacklogFinder(database, settings).complete(open.stream().map(latest::get).toList());
    return Stream.concat(open.stream().map(Lane::run), freed.stream()).distinct().toList();
  }

  /** Records the runs' answers, which lets their next deliveries follow. */
  CompletionStage<Boolean> settle(List<DeliveryAttempt> batch) {
    return database.call(
        connection -> {
          DeliveryTable.markTaken(connection, deliveriesOf(batch, DeliveryAttempt.Taken.class));
          DeliveryTable.delete(connection, deliveriesOf(batch, DeliveryAttempt.Unwanted.class));
          for (DeliveryAttempt attempt : batch) {
            if (attempt instanceof DeliveryAttempt.Postponed it) {
              DeliveryTable.recordFailure(connection, it.delivery(), it.reason(), true);
            }
          }
          return true;
        });
  }

  private static List<EventDelivery> deliveriesOf(List<DeliveryAttempt> batch, Class<?> result) {
    return batch.stream().filter(result::isInstance).map(DeliveryAttempt::delivery).toList();
  }

  CompletionStage<Integer> defer(RunId run) {
    return database.call(
        connection -> {
          DeliveryTable.defer(connection, run, settings);
          return DeadLetterTable.moveExcess(connection, run, settings.maxKept());
        });
  }

  CompletionStage<List<EventDelivery>> claimNext(List<RunId> runs) {
    return database.call(
        it -> DeliveryTable.claimNext(it, runs.stream().distinct().toList(), settings));
  }

  CompletionStage<Integer> recordFailure(EventDelivery delivery, String reason) {
    return database.call(it -> DeliveryTable.recordFailure(it, delivery, reason, false));
  }

  CompletionStage<Integer> moveToDeadLetters(EventDelivery delivery, String reason) {
    return database.call(it -> DeadLetterTable.moveToDeadLetters(it, delivery, reason));
  }

  /**
   * The deliveries that are due, and the runs that stopped before they had completed a
   * subscription.
   */
  record Due(List<EventDelivery> deliveries, List<RunId> incomplete) {}

  CompletionStage<Due> claimDue() {
    return database.call(
        it ->
            new Due(
                DeliveryTable.claimDue(it, settings),
                SubscriptionTable.claimIncomplete(it, settings.deliveries())));
  }

  CompletionStage<Reply> deadLetters(EventCommand.ListDeadLetters query) {
    Optional<Long> before;
    try {
      before = query.before().map(Long::valueOf);
    } catch (NumberFormatException e) {
      var errors = List.of(new ValidationError("", "cursor"));
      var refusal = new Refusal.Invalid("The cursor is not one of this list.", errors);
      return CompletableFuture.completedStage(
          new Reply.Refused(refusal.withCode(ErrorCode.INVALID_CURSOR)));
    }
    return database.call(
        connection -> DeadLetterTable.page(connection, query.tenant(), query.limit(), before));
  }

  CompletionStage<Integer> storeHookRefusals(List<EventCommand.NoteHookRefusal> refusals) {
    return database.call(it -> HookTables.storeRefusals(it, refusals));
  }

  /** The node's refusals that may not be stored yet are written first. */
  CompletionStage<Reply> hookRefusals(String tenant, List<EventCommand.NoteHookRefusal> recent) {
    return database.call(
        it -> {
          HookTables.storeRefusals(it, recent);
          return new Reply.HookRefusals(HookTables.findRefusals(it, tenant));
        });
  }

  CompletionStage<Reply> resend(EventCommand.Resend command) {
    return findTriggers(command.tenant()).thenCompose(it -> resend(command, it));
  }

  private CompletionStage<Reply> resend(EventCommand.Resend command, List<EventTrigger> scheduled) {
    AuditNote entry = AuditNote.done(command.tenant(), command.by(), "event.resend", command.id());
    return database.call(
        connection -> {
          Optional<EventCommand.Publish> replay = ReplayLetters.find(connection, command);
          Reply reply =
              replay.isPresent()
                  ? release(connection, command.id(), replay.get(), scheduled)
                  : resend(connection, command.tenant(), command.id());
          if (reply instanceof Reply.Resent) {
            AuditOutbox.store(connection, entry);
          }
          return reply;
        });
  }

  /**
   * The task that an event was meant for may have ended, so the current and later ones get it too.
   */
  private Reply resend(Connection connection, String tenant, String id) throws SQLException {
    Optional<DeadLetterTable.Undelivered> letter =
        DeadLetterTable.findEvent(connection, tenant, id);
    if (letter.isPresent()) {
      Arrival arrival = new Arrival(tenant, letter.get().event(), letter.get().emitter());
      Optional<String> run = letter.get().run();
      if (!EventInbox.keepFor(connection, arrival, run)) {
        connection.rollback();
        return refuseTakenId(id);
      }
      SubscriberFinder.find(
          connection,
          List.of(arrival),
          found -> {
            var selected =
                found.stream().filter(it -> run.stream().allMatch(it.run().id()::equals)).toList();
            DeliveryTable.insert(connection, selected, Duration.ZERO);
          });
    }
    return DeadLetterTable.resend(connection, tenant, id) ? new Reply.Resent() : refuseMissing(id);
  }

  /** Publishes a hook's delivery as if it had just arrived. The next poll finds its deliveries. */
  private Reply release(
      Connection connection, String id, EventCommand.Publish delivery, List<EventTrigger> scheduled)
      throws SQLException {
    var byTenant = Map.of(delivery.tenant(), scheduled);
    Published published =
        PublicationWriter.publish(connection, List.of(delivery), byTenant, settings);
    boolean isNew = published.replies().equals(List.of(new Reply.Accepted(1)));
    boolean existed = ReplayLetters.delete(connection, delivery.tenant(), id);
    if (isNew && existed) {
      return new Reply.Resent();
    }
    connection.rollback();
    return existed ? refuseTakenId(id) : refuseMissing(id);
  }

  private static Reply refuseTakenId(String id) {
    return new Reply.Refused(
        new Refusal.Conflict(
            "A different event now has the source and ID of dead letter %s. Publish the letter's event under a new ID."
                .formatted(id)));
  }

  private static Reply refuseMissing(String id) {
    return new Reply.Refused(new Refusal.NotFound("There is no dead letter " + id + "."));
  }

  /** Removes one batch of expired rows from each table. */
  CompletionStage<Void> trim() {
    int max = settings.trimBatch();
    Database.Work<Integer> trimTables =
        connection ->
            DeadLetterTable.moveExpired(connection, settings.keepCorrelated(), max)
                + TriggerMatcher.trimCorrelated(connection, settings.keepCorrelated(), max)
                + DeadLetterTable.trim(connection, settings.keepDeadLetters(), max)
                + DeliveryTable.trimStarts(connection, settings)
                + ListenedKeyTable.trim(connection, max)
                + HookTables.trim(connection, max)
                + BacklogFinder.trim(connection);
    Runnable sweepInbox =
        () -> {
          try {
            new InboxSweeper(database, definitions, settings).sweep();
          } catch (SQLException e) {
            throw new CompletionException(e);
          }
        };
    return database.call(trimTables).thenRunAsync(sweepInbox, database.threads());
  }

  /** Stores many publications and their deliveries in one transaction. */
  static final class PublicationWriter {
    /**
     * The committed result.
     *
     * @param replies the answer to each publication
     * @param deliveries the deliveries that need not wait for a poll
     * @param more whether further deliveries are in the table and due immediately
     */
    record Published(List<Reply> replies, List<EventDelivery> deliveries, boolean more) {}

    static Published publish(
        Connection connection,
        List<EventCommand.Publish> requested,
        Map<String, List<EventTrigger>> scheduled,
        EventSettings settings)
        throws SQLException {
      Map<Integer, Reply> repeats = HookTables.findRepeats(connection, requested);
      List<Arrival> arrivals = new ArrayList<>();
      for (int i = 0; i < requested.size(); i++) {
        EventCommand.Publish publication = requested.get(i);
        for (CloudEvent it :
            repeats.containsKey(i) ? List.<CloudEvent>of() : publication.events()) {
          arrivals.add(new Arrival(publication.tenant(), it, publication.emitter()));
        }
      }

      List<Arrival> named = EventInbox.separateAudiences(connection, arrivals);
      List<Arrival> inserted = EventInbox.insertNew(connection, named, true);
      if (inserted.size() < named.size()
          && !EventInbox.separateAudiences(connection, named).equals(named)) {
        // A concurrent publication has taken an ID. Starting again keeps the events in order.
        connection.rollback();
        return publish(connection, requested, scheduled, settings);
      }
      if (inserted.size() < named.size()
          && !EventInbox.findHeld(connection, named, false).isEmpty()) {
        connection.rollback();
        EventInbox.displaceHeld(connection, named);
        return publish(connection, requested, scheduled, settings);
      }
      DeliveryCollector collector = new DeliveryCollector(connection, settings);
      collector.add(TriggerMatcher.find(connection, inserted, scheduled));
      SubscriberFinder.find(connection, inserted, collector::add);
      return new Published(
          answer(requested, repeats, named.iterator(), inserted),
          collector.immediate,
          collector.more);
    }

    private static List<Reply> answer(
        List<EventCommand.Publish> publications,
        Map<Integer, Reply> repeats,
        Iterator<Arrival> named,
        List<Arrival> inserted) {
      Set<EventKey> names = new HashSet<>();
      inserted.forEach(it -> names.add(it.key()));
      List<Reply> replies = new ArrayList<>();
      for (EventCommand.Publish publication : publications) {
        Reply repeated = repeats.get(replies.size());
        if (repeated != null) {
          replies.add(repeated);
          continue;
        }
        int count = 0;
        for (CloudEvent _ : publication.events()) {
          // An event counts as new only for the first publication that contains it.
          count += names.remove(named.next().key()) ? 1 : 0;
        }
        replies.add(new Reply.Accepted(count));
      }
      return replies;
    }

    /**
     * Records deliveries. Those that fit are started from memory, and the rest are polled from the
     * table.
     */
    private static final class DeliveryCollector {
      private final Connection connection;
      private final EventSettings settings;
      private final List<EventDelivery> immediate = new ArrayList<>();
      private boolean more;

      DeliveryCollector(Connection connection, EventSettings settings) {
        this.connection = connection;
        this.settings = settings;
      }

      void add(List<EventDelivery> part) throws SQLException {
        int capacity = Math.max(0, settings.maxQueuedDeliveries() - immediate.size());
        List<EventDelivery> inMemory = part.subList(0, Math.min(capacity, part.size()));
        List<EventDelivery> overflow = part.subList(inMemory.size(), part.size());
        immediate.addAll(inMemory);
        DeliveryTable.insert(connection, inMemory, settings.minBackoff());
        DeliveryTable.insert(connection, overflow, Duration.ZERO);
        more |= !overflow.isEmpty();
      }
    }
  }

  /**
   * Finds the subscriptions that match events. It needs two index lookups, however many other
   * subscriptions exist for the event type.
   */
  private static final class SubscriberFinder {
    private static final int CHUNK_SIZE = 1000;

    /**
     * The filters for one type have only a few distinct shapes, which this query enumerates one at
     * a time.
     */
    private static final String SHAPES =
        """
        select w.tenant, w.type, s.shape, s.extractors
          from unnest(?, ?) as w (tenant, type), lateral (
            with recursive step as (
              (select x.shape, x.extractors from subscription x
                where x.tenant = w.tenant and x.type = w.type order by x.shape limit 1)
              union all
              select n.shape, n.extractors from step, lateral (
                select x.shape, x.extractors from subscription x
                 where x.tenant = w.tenant and x.type = w.type and x.shape > step.shape
                 order by x.shape limit 1) n)
            select shape, extractors from step) s
        """;

    /**
     * The inner offset prevents the planner from scanning the whole table when there are many keys.
     */
    private static final String MATCHES =
        """
        select e.event, s.run, s.id, s.filter
          from unnest(?, ?, ?, ?, ?) as e (event, tenant, type, shape, key), lateral (
            select x.run, x.id, x.filter from subscription x
             where x.tenant = e.tenant and x.type = e.type and x.shape = e.shape and x.key = e.key
            offset 0) s
        """;

    private final List<Arrival> arrivals;
    private final List<JsonNode> envelopes;

    private record Shape(String tenant, String type, String shape, List<String> extractors) {}

    private record Probe(int event, Shape shape, String key) {}

    private record Match(int event, RunId run, String subscription) {}

    private SubscriberFinder(List<Arrival> arrivals) {
      this.arrivals = arrivals;
      this.envelopes = arrivals.stream().<JsonNode>map(it -> it.event().toJson()).toList();
    }

    /** Passes the deliveries to the consumer in chunks. */
    static void find(Connection connection, List<Arrival> arrivals, ChunkConsumer consumer)
        throws SQLException {
      new SubscriberFinder(arrivals).find(connection, consumer);
    }

    /** Receives one chunk of deliveries. */
    interface ChunkConsumer {
      void accept(List<EventDelivery> chunk) throws SQLException;
    }

    private void find(Connection connection, ChunkConsumer consumer) throws SQLException {
      Sql.forceIndexScans(connection);
      List<Probe> probes = probes(shapes(connection));
      if (probes.isEmpty()) {
        return;
      }
      Set<Match> matches = new HashSet<>();
      List<EventDelivery> chunk = new ArrayList<>();
      try (ResultSet row =
          Sql.open(
              connection,
              CHUNK_SIZE,
              MATCHES,
              probes.stream().map(Probe::event).toArray(Integer[]::new),
              Sql.column(probes, it -> it.shape().tenant()),
              Sql.column(probes, it -> it.shape().type()),
              Sql.column(probes, it -> it.shape().shape()),
              Sql.column(probes, Probe::key))) {
        while (row.next()) {
          Arrival arrival = arrivals.get(row.getInt("event"));
          RunId run = new RunId(arrival.tenant(), row.getString("run"));
          Optional<EventFilter> filter =
              UnreadableRows.read(
                  "subscription",
                  row.getString("id"),
                  () -> Sql.json(row, "filter", EventFilter.class));
          // The run applies its own filter, so it can be given an event that may not match.
          if ((filter.isEmpty()
                  || EventMatcher.mayMatch(filter.get(), envelopes.get(row.getInt("event"))))
              && matches.add(new Match(row.getInt("event"), run, row.getString("id")))) {
            chunk.add(
                new EventDelivery(run, row.getString("id"), arrival.event(), Optional.empty()));
          }
          if (chunk.size() == CHUNK_SIZE) {
            consumer.accept(chunk);
            chunk = new ArrayList<>();
          }
        }
      }
      consumer.accept(chunk);
    }

    private List<Shape> shapes(Connection connection) throws SQLException {
      Set<Shape> types = new HashSet<>();
      for (Arrival it : arrivals) {
        types.add(new Shape(it.tenant(), it.event().type(), "", List.of()));
        types.add(new Shape(it.tenant(), "", "", List.of()));
      }
      List<Shape> asked = List.copyOf(types);
      return Sql.query(
          connection,
          SHAPES,
          row ->
              new Shape(
                  row.getString("tenant"),
                  row.getString("type"),
                  row.getString("shape"),
                  Sql.texts(row, "extractors")),
          Sql.column(asked, Shape::tenant),
          Sql.column(asked, Shape::type));
    }

    private List<Probe> probes(List<Shape> shapes) {
      List<Probe> probes = new ArrayList<>();
      for (int i = 0; i < arrivals.size(); i++) {
        Arrival arrival = arrivals.get(i);
        for (Shape shape : shapes) {
          if (shape.tenant().equals(arrival.tenant())
              && (shape.type().isEmpty() || shape.type().equals(arrival.event().type()))) {
            int event = i;
            EventRoutingKey.of(shape.extractors(), envelopes.get(i))
                .ifPresent(key -> probes.add(new Probe(event, shape, key)));
          }
        }
      }
      return probes;
    }
  }
}
