package io.signalbox.runtime.event;

import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.ValidationError;
import io.signalbox.protocol.blob.BlobStore;
import io.signalbox.protocol.cluster.FormatLevel;
import io.signalbox.protocol.definition.WorkflowDefinition;
import io.signalbox.protocol.event.EventBacklog;
import io.signalbox.protocol.event.EventCommand;
import io.signalbox.protocol.event.EventCommand.Reply;
import io.signalbox.protocol.freeze.CopyFreeze;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.run.RunReply;
import io.signalbox.protocol.run.StartRun;
import io.signalbox.runtime.catalog.DefinitionCache;
import io.signalbox.runtime.event.EventStore.PublicationWriter.Published;
import io.signalbox.runtime.event.SubscriptionTable.Subscription;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.PolledQuery;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.japi.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores each published event once, together with its deliveries, before acknowledging it. It then
 * retries each delivery until the run answers, and only then makes the next one of the same run.
 * Every node has one router, and all routers share the tables.
 */
public final class EventRouter {
  private static final Logger LOG = LoggerFactory.getLogger(EventRouter.class);
  private static final Duration REFUSAL_DELAY = Duration.ofSeconds(1);
  private static final Duration RETRY_AFTER = Duration.ofSeconds(1);

  /** Writes that no caller waits for are batched for at most this long. */
  private static final Duration FLUSH_DELAY = Duration.ofMillis(50);

  private final ActorContext<Object> context;
  private final TimerScheduler<Object> timers;
  private final EventSettings settings;
  private final EventStore tables;
  private final EventDispatcher dispatcher;
  private final WriteBatcher<EventCommand.Publish> publications;
  private final WriteBatcher<PendingSubscription> subscriptions;
  private final WriteBatcher<DeliveryAttempt> answers;
  private final WriteBatcher<RunId> runs;
  private final PolledQuery due;
  private final PolledQuery trimming;
  private final Map<List<String>, EventCommand.NoteHookRefusal> hookRefusals =
      new LinkedHashMap<>();
  private CompletableFuture<?> lastRefusalWrite = CompletableFuture.completedFuture(0);
  private boolean polling;
  private CompletableFuture<Void> lastTrim = CompletableFuture.completedFuture(null);

  /** One run's subscription changes and the actor to reply to. An unsubscribe has no reply. */
  private record PendingSubscription(
      List<BacklogFinder.Request> requests, Optional<ActorRef<Reply>> replyTo) {}

  /** Triggers a poll for deliveries that are due. */
  private record Poll() {}

  /** Triggers the batched writes that no caller waits for. */
  private record Flush() {}

  /** Triggers the write of the hooks' refusals. */
  private record WriteRefusals() {}

  /** Triggers the deletion of expired rows. */
  private record Trim() {}

  private record PublicationsWritten(
      List<EventCommand.Publish> batch, List<EventStore.Outcome<Published>> outcomes) {}

  private record SubscriptionsWritten(
      List<PendingSubscription> batch, List<EventStore.Outcome<List<RunId>>> outcomes) {}

  private record AnswersWritten(List<DeliveryAttempt> batch) {}

  private record Claimed(List<RunId> batch, List<EventDelivery> found) {}

  private EventRouter(
      ActorContext<Object> context,
      TimerScheduler<Object> timers,
      Database database,
      DefinitionCache definitions,
      BlobStore blobs,
      EventSettings settings) {
    this.context = context;
    this.timers = timers;
    this.settings = settings;
    this.tables = new EventStore(database, definitions, settings);
    this.dispatcher = new EventDispatcher(context, tables, definitions, blobs, settings);
    // A result may be a second old when the timer fires, so the queries look that far ahead.
    String deliveries =
        "select min(tenant) from delivery where taken_at is null and next_try <= now() + interval '1 s'";
    String reminders =
        "select min(remind_at) from subscription where remind_at <= now() + interval '1 s'";
    this.due =
        database.poller().register("deliveries", settings.pollInterval(), deliveries, reminders);
    this.trimming =
        database.poller().register("old events", settings.trimInterval(), PolledQuery.ALWAYS);
    this.publications =
        new WriteBatcher<>(
            settings.batch(), settings.writers(), p -> Math.max(1, p.events().size()));
    // A single writer keeps the order, so that a run's latest change wins.
    this.subscriptions = new WriteBatcher<>(settings.batch(), 1, it -> it.requests().size());
    this.answers = new WriteBatcher<>(settings.batch(), 1, _ -> 1);
    this.runs = new WriteBatcher<>(settings.batch(), 1, _ -> 1);
  }

  public static Behavior<EventCommand> create(
      Database database, DefinitionCache definitions, BlobStore blobs, EventSettings settings) {
    return Behaviors.<Object>setup(
            context ->
                Behaviors.withTimers(
                    timers -> {
                      timers.startTimerWithFixedDelay(new Poll(), settings.pollInterval());
                      timers.startTimerWithFixedDelay(new Trim(), settings.trimInterval());
                      return new EventRouter(
                              context, timers, database, definitions, blobs, settings)
                          .behavior();
                    }))
        .narrow();
  }

  private Behavior<Object> behavior() {
    return Behaviors.receiveMessage(
        message -> {
          switch (message) {
            case EventCommand command -> onCommand(command);
            case DeliveryAttempt attempt -> onAttempt(attempt);
            case PublicationsWritten p -> onPublished(p);
            case SubscriptionsWritten s -> onSubscribed(s);
            case AnswersWritten it -> {
              answers.complete(it.batch());
              advance(runsOf(it.batch().stream().map(DeliveryAttempt::delivery)));
              writeAnswers();
            }
            case Claimed it -> {
              runs.complete(it.batch());
              dispatcher.deliver(it.found());
              claimNext();
            }
            case WriteRefusals _ -> writeHookRefusals();
            case Flush _ -> writeSubscriptions();
            case Poll _ -> {
              if (due.isDue()) {
                poll();
              }
            }
            case EventStore.Due f -> {
              f.incomplete().forEach(dispatcher::load);
              polling = false;
              dispatcher.deliver(f.deliveries());
              if (f.deliveries().size() == settings.deliveries()) {
                poll();
              }
            }
            case Trim _ -> {
              if (lastTrim.isDone() && trimming.isDue()) {
                lastTrim = tables.trim().toCompletableFuture();
                warnOnFailure(lastTrim, "Could not delete expired events");
              }
            }
            default ->
                throw new IllegalArgumentException(
                    "The event router received an unknown message: " + message);
          }
          return Behaviors.same();
        });
  }

  private void onCommand(EventCommand command) {
    switch (command) {
      case EventCommand.Publish p -> publish(p);
      case EventCommand.Subscribe s -> {
        var requests =
            s.listeners().stream()
                .map(
                    it ->
                        new BacklogFinder.Request(
                            new Subscription(s.run(), it.subscription(), it.filters()),
                            it.backlog()))
                .toList();
        subscriptions.add(new PendingSubscription(requests, Optional.of(s.replyTo())));
        writeSubscriptions();
      }
      case EventCommand.Unsubscribe u -> {
        var cleared = new Subscription(u.run(), u.subscription(), List.of());
        subscriptions.add(
            new PendingSubscription(
                List.of(new BacklogFinder.Request(cleared, EventBacklog.NONE)), Optional.empty()));
        scheduleFlush(subscriptions);
      }
      case EventCommand.ListDeadLetters l -> answer(l.replyTo(), tables.deadLetters(l));
      case EventCommand.Resend r -> answer(r.replyTo(), tables.resend(r));
      case EventCommand.NoteHookRefusal it -> {
        if (hookRefusals.isEmpty()) {
          timers.startSingleTimer(new WriteRefusals(), REFUSAL_DELAY);
        }
        hookRefusals.put(List.of(it.tenant(), it.hook()), it);
      }
      case EventCommand.ListHookRefusals it -> {
        var recent = List.copyOf(hookRefusals.values());
        answer(
            it.replyTo(),
            lastRefusalWrite
                .handle((_, _) -> recent)
                .thenCompose(own -> tables.hookRefusals(it.tenant(), own)));
      }
    }
  }

  /** Anybody can cause refusals, so they get one statement at a time. */
  private void writeHookRefusals() {
    if (lastRefusalWrite.isDone()) {
      lastRefusalWrite =
          tables.storeHookRefusals(List.copyOf(hookRefusals.values())).toCompletableFuture();
      warnOnFailure(lastRefusalWrite, "Could not store the refusals of hooks");
      hookRefusals.clear();
    } else {
      timers.startSingleTimer(new WriteRefusals(), REFUSAL_DELAY);
    }
  }

  // -- publications ------------------------------------------------------------------------------

  private void publish(EventCommand.Publish p) {
    if (publications.pendingSize() + p.events().size() > settings.publications()
        && publications.pendingSize() > 0) {
      var busy =
          new Refusal.TooBusy("Too many events are being published. Retry later.", RETRY_AFTER);
      p.replyTo().tell(new Reply.Refused(busy.withCode(ErrorCode.OVERLOADED)));
      return;
    }
    publications.add(p);
    writePublications();
  }

  private void writePublications() {
    for (var batch = publications.next(); !batch.isEmpty(); batch = publications.next()) {
      List<EventCommand.Publish> writing = batch;
      context.pipeToSelf(
          tables.publish(writing),
          (outcomes, failure) ->
              new PublicationsWritten(
                  writing,
                  failure == null
                      ? outcomes
                      : List.of(EventStore.Outcome.failed(writing.size(), failure))));
    }
  }

  private void onPublished(PublicationsWritten p) {
    publications.complete(p.batch());
    int offset = 0;
    for (EventStore.Outcome<Published> outcome : p.outcomes()) {
      List<EventCommand.Publish> part = p.batch().subList(offset, offset + outcome.items());
      offset += outcome.items();
      outcome.failure().ifPresent(it -> warn("Could not store events", it));
      for (int i = 0; i < part.size(); i++) {
        int index = i;
        Optional<Reply> accepted = outcome.result().map(it -> it.replies().get(index));
        part.get(i)
            .replyTo()
            .tell(accepted.orElseGet(() -> refused(outcome.failure().orElseThrow())));
      }
      List<EventDelivery> queued = outcome.result().map(Published::deliveries).orElse(List.of());
      dispatcher.deliver(queued.stream().filter(EventDelivery::starts).toList());
      advance(runsOf(queued.stream()));
      if (outcome.result().map(Published::more).orElse(false)) {
        poll();
      }
    }
    writePublications();
  }

  private static void answer(ActorRef<Reply> to, CompletionStage<Reply> reply) {
    var _ = reply.exceptionally(EventRouter::refused).thenAccept(to::tell);
  }

  private static Reply refused(Throwable failure) {
    if (EventStore.isDataError(failure)) {
      String reason = EventStore.reason(failure);
      var errors = List.of(new ValidationError("", reason));
      return new Reply.Refused(
          new Refusal.Invalid("The database cannot store this: " + reason, errors));
    }
    String detail = "The database does not accept events at the moment. Retry later.";
    var busy = new Refusal.TooBusy(detail, RETRY_AFTER.multipliedBy(2));
    return new Reply.Refused(busy.withCode(ErrorCode.DATABASE_UNAVAILABLE));
  }

  // -- subscriptions -----------------------------------------------------------------------------

  private void writeSubscriptions() {
    List<PendingSubscription> batch = subscriptions.next();
    if (batch.isEmpty()) {
      return;
    }
    context.pipeToSelf(
        tables.subscribe(batch.stream().map(PendingSubscription::requests).toList()),
        (outcomes, failure) ->
            new SubscriptionsWritten(
                batch,
                failure == null
                    ? outcomes
                    : List.of(EventStore.Outcome.failed(batch.size(), failure))));
  }

  private void onSubscribed(SubscriptionsWritten s) {
    subscriptions.complete(s.batch());
    int offset = 0;
    for (EventStore.Outcome<List<RunId>> outcome : s.outcomes()) {
      Optional<Reply> refusal = outcome.failure().map(EventRouter::refused);
      outcome.failure().ifPresent(it -> warn("Could not store subscriptions", it));
      for (PendingSubscription pending : s.batch().subList(offset, offset + outcome.items())) {
        pending.replyTo().ifPresent(it -> it.tell(refusal.orElseGet(() -> new Reply.Accepted(1))));
      }
      offset += outcome.items();
      outcome.result().ifPresent(this::advance);
    }
    writeSubscriptions();
  }

  // -- deliveries --------------------------------------------------------------------------------

  private void onAttempt(DeliveryAttempt attempt) {
    switch (attempt) {
      case DeliveryAttempt.Taken _, DeliveryAttempt.Unwanted _, DeliveryAttempt.Postponed _ -> {
        answers.add(attempt);
        writeAnswers();
      }
      case DeliveryAttempt.Deferred it ->
          warnOnFailure(
              tables.defer(it.delivery().run()), "Could not defer a faulted run's events");
      case DeliveryAttempt.RetryableFailure n -> {
        LOG.debug("A delivery failed and will be retried: {}", n);
        warnOnFailure(
            tables.recordFailure(n.delivery(), n.reason()),
            "Could not store the reason for a failed delivery");
      }
      case DeliveryAttempt.PermanentFailure h -> {
        String event = h.delivery().event().id();
        RunId run = h.delivery().run();
        LOG.warn("Event {} for run {} became a dead letter: {}", event, run, h.reason());
        warnOnFailure(
            tables.moveToDeadLetters(h.delivery(), h.reason()),
            "Could not move a delivery to the dead letters");
      }
    }
    dispatcher.attemptFinished();
  }

  private void writeAnswers() {
    List<DeliveryAttempt> batch = answers.next();
    if (!batch.isEmpty()) {
      context.pipeToSelf(
          tables.settle(batch),
          (_, failure) -> {
            if (failure != null) {
              LOG.debug(
                  "Could not mark deliveries as accepted, so they will be retried: {}",
                  failure.toString());
            }
            return new AnswersWritten(batch);
          });
    }
  }

  private static List<RunId> runsOf(Stream<EventDelivery> deliveries) {
    return deliveries.filter(it -> !it.starts()).map(EventDelivery::run).distinct().toList();
  }

  /**
   * Looks at runs whose change has been committed. A poll finds those that do not fit in memory.
   */
  private void advance(List<RunId> changed) {
    if (runs.pendingSize() < settings.maxQueuedDeliveries()) {
      changed.forEach(runs::add);
    }
    claimNext();
  }

  private void claimNext() {
    List<RunId> batch = runs.next();
    if (!batch.isEmpty()) {
      context.pipeToSelf(
          tables.claimNext(batch),
          (found, failure) -> {
            if (failure != null) {
              warn("Could not claim the next deliveries", failure);
            }
            return new Claimed(batch, failure == null ? found : List.of());
          });
    }
  }

  private void scheduleFlush(WriteBatcher<?> batches) {
    if (batches.pendingSize() >= settings.batch()) {
      timers.cancel(FLUSH_DELAY);
      context.getSelf().tell(new Flush());
    } else if (!timers.isTimerActive(FLUSH_DELAY)) {
      timers.startSingleTimer(FLUSH_DELAY, new Flush(), FLUSH_DELAY);
    }
  }

  private void poll() {
    // Polling counts as an attempt, so poll only if the dispatcher can queue the results.
    if (!polling && dispatcher.hasCapacity()) {
      polling = true;
      context.pipeToSelf(
          tables.claimDue(),
          (found, failure) -> {
            if (failure != null) {
              LOG.debug("Could not read the due deliveries: {}", failure.toString());
            }
            return failure == null ? found : new EventStore.Due(List.of(), List.of());
          });
    }
  }

  private static void warnOnFailure(CompletionStage<?> work, String description) {
    var _ =
        work.whenComplete(
            (_, failure) -> {
              if (failure != null) {
                warn(description, failure);
              }
            });
  }

  private static void warn(String description, Throwable failure) {
    LOG.warn("{}: {}", description, failure.toString());
  }

  /**
   * Delivers events to runs with limited concurrency. Further deliveries wait in a bounded queue
   * per tenant, and tenants are served round-robin.
   */
  private static final class EventDispatcher {
    private final ActorContext<Object> context;
    private final EventStore tables;
    private final CopyFreeze copy;
    private final FormatLevel level;
    private final DefinitionCache definitions;
    private final BlobStore blobs;
    private final EventSettings settings;
    private final ClusterSharding sharding;
    private final Map<String, Queue<EventDelivery>> queues = new LinkedHashMap<>();
    private int queued;
    private int inFlight;

    EventDispatcher(
        ActorContext<Object> context,
        EventStore tables,
        DefinitionCache definitions,
        BlobStore blobs,
        EventSettings settings) {
      this.context = context;
      this.tables = tables;
      this.level = FormatLevel.of(context.getSystem());
      this.copy = CopyFreeze.of(context.getSystem());
      this.definitions = definitions;
      this.blobs = blobs;
      this.settings = settings;
      this.sharding = ClusterSharding.get(context.getSystem());
    }

    /**
     * Queues the deliveries. Those that do not fit in the queue are later retried from the table.
     */
    void deliver(List<EventDelivery> deliveries) {
      for (EventDelivery delivery : deliveries) {
        String tenant = delivery.run().tenant();
        // Each tenant can always queue one delivery, however many the others have.
        if (queued < settings.maxQueuedDeliveries() || !queues.containsKey(tenant)) {
          queues.computeIfAbsent(tenant, _ -> new ArrayDeque<>()).add(delivery);
          queued++;
        }
      }
      dispatchQueued();
    }

    /** Records that an attempt has finished. */
    void attemptFinished() {
      inFlight--;
      dispatchQueued();
    }

    /** Returns whether the queue can hold the result of one poll of the table. */
    boolean hasCapacity() {
      return queued + settings.deliveries() <= settings.maxQueuedDeliveries();
    }

    private void dispatchQueued() {
      while (queued > 0 && inFlight < settings.deliveries()) {
        queued--;
        inFlight++;
        Iterator<Queue<EventDelivery>> tenants = queues.values().iterator();
        Queue<EventDelivery> queue = tenants.next();
        tenants.remove();
        EventDelivery next = queue.remove();
        if (!queue.isEmpty()) {
          queues.put(next.run().tenant(), queue); // The tenant moves to the end of the rotation.
        }
        dispatch(next);
      }
    }

    /** A large event or input is stored as a blob and travels as a reference. */
    private void dispatch(EventDelivery delivery) {
      String tenant = delivery.run().tenant();
      CompletionStage<RunReply> reply =
          delivery.starts()
              ? definitions
                  .byDigest(tenant, delivery.target())
                  .thenCompose(it -> start(delivery, it))
              : blobs
                  .externalize(tenant, delivery.event())
                  .thenCompose(
                      it -> ask(delivery, to -> new RunCommand.Deliver(delivery.target(), it, to)));
      context.pipeToSelf(
          reply,
          (answer, failure) ->
              failure == null
                  ? DeliveryAttempt.answered(delivery, answer)
                  : DeliveryAttempt.failed(delivery, failure));
    }

    private CompletionStage<RunReply> start(EventDelivery delivery, WorkflowDefinition definition) {
      Map<String, String> labels = Map.of("event", delivery.event().id());
      String by = "event:" + delivery.event().source();
      return blobs
          .externalize(delivery.run().tenant(), delivery.runInput())
          .thenApply(
              it ->
                  new StartRun(definition.ref(), definition.digest(), it, labels, by, false)
                      .withCausedBy(delivery.causedBy()))
          .thenCombine(
              tables.findDoubt(delivery, copy.restoredAt(), level.atLeast(13)),
              StartRun::inheriting)
          .thenCompose(start -> ask(delivery, to -> new RunCommand.Start(start, to)));
    }

    private CompletionStage<RunReply> ask(
        EventDelivery delivery, Function<ActorRef<RunReply>, RunCommand> command) {
      return sharding
          .entityRefFor(RunCommand.KEY, delivery.run().text())
          .ask(command, settings.deliveryTimeout());
    }

    /** Loads a run into memory, where it repeats its subscriptions. */
    void load(RunId run) {
      sharding
          .entityRefFor(RunCommand.KEY, run.text())
          .tell(new RunCommand.Get(context.getSystem().ignoreRef()));
    }
  }
}
