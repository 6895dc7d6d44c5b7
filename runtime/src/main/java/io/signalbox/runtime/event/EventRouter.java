package io.signalbox.runtime.event;

import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.ValidationError;
import io.signalbox.protocol.blob.BlobStore;
import io.signalbox.protocol.definition.WorkflowDefinition;
import io.signalbox.protocol.event.EventCommand;
import io.signalbox.protocol.event.EventCommand.Reply;
import io.signalbox.protocol.run.RunCommand;
import io.signalbox.protocol.run.RunReply;
import io.signalbox.protocol.run.StartRun;
import io.signalbox.protocol.support.concurrent.StageFailures;
import io.signalbox.runtime.catalog.DefinitionCache;
import io.signalbox.runtime.event.EventStore.PublicationWriter.Published;
import io.signalbox.runtime.event.SubscriptionTable.Subscription;
import io.signalbox.runtime.storage.Database;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletionStage;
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
 * retries each delivery until the run accepts it. Every node has one router, and all routers share
 * the tables.
 */
public final class EventRouter {
  private static final Logger LOG = LoggerFactory.getLogger(EventRouter.class);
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
  private final WriteBatcher<EventDelivery> accepted;
  private final WriteBatcher<EventDelivery> unmatched;
  private boolean polling;

  /** A subscription change and the actor to reply to. An unsubscribe has no reply. */
  private record PendingSubscription(Subscription wish, Optional<ActorRef<Reply>> replyTo) {}

  /** Triggers a poll for deliveries that are due. */
  private record Poll() {}

  /** Triggers the batched writes that no caller waits for. */
  private record Flush() {}

  /** Triggers the deletion of expired rows. */
  private record Trim() {}

  private record DueDeliveries(List<EventDelivery> deliveries) {}

  private record PublicationsWritten(
      List<EventCommand.Publish> batch, List<EventStore.Outcome<Published>> outcomes) {}

  private record SubscriptionsWritten(
      List<PendingSubscription> batch, List<EventStore.Outcome<List<EventDelivery>>> outcomes) {}

  private record AcceptancesWritten(List<EventDelivery> batch) {}

  private record Rerouted(List<EventDelivery> batch, List<EventDelivery> found) {}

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
    this.dispatcher = new EventDispatcher(context, definitions, blobs, settings);
    this.publications =
        new WriteBatcher<>(
            settings.batch(), settings.writers(), p -> Math.max(1, p.events().size()));
    // A single writer keeps the order, so that a run's latest change wins.
    this.subscriptions = new WriteBatcher<>(settings.batch(), 1, _ -> 1);
    this.accepted = new WriteBatcher<>(settings.batch(), 1, _ -> 1);
    this.unmatched = new WriteBatcher<>(settings.batch(), 1, _ -> 1);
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
            case EventDispatcher.Attempt attempt -> onAttempt(attempt);
            case PublicationsWritten p -> onPublished(p);
            case SubscriptionsWritten s -> onSubscribed(s);
            case AcceptancesWritten n -> {
              accepted.complete(n.batch());
              writeAcceptances();
            }
            case Rerouted e -> {
              unmatched.complete(e.batch());
              dispatcher.deliver(e.found());
              rerouteUnmatched();
            }
            case Flush _ -> {
              writeSubscriptions();
              writeAcceptances();
              rerouteUnmatched();
            }
            case Poll _ -> poll();
            case DueDeliveries f -> {
              polling = false;
              dispatcher.deliver(f.deliveries());
              if (f.deliveries().size() == settings.deliveries()) {
                poll();
              }
            }
            case Trim _ -> warnOnFailure(tables.trim(), "Could not delete expired events");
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
      case EventCommand.Subscribe s ->
          subscribe(
              new PendingSubscription(
                  new Subscription(s.run(), s.subscription(), s.filters()),
                  Optional.of(s.replyTo())));
      case EventCommand.Unsubscribe u -> {
        subscriptions.add(
            new PendingSubscription(
                new Subscription(u.run(), u.subscription(), List.of()), Optional.empty()));
        scheduleFlush(subscriptions);
      }
      case EventCommand.ListDeadLetters l -> answer(l.replyTo(), tables.deadLetters(l));
      case EventCommand.Resend r -> answer(r.replyTo(), tables.resend(r));
    }
  }

  // -- publications ------------------------------------------------------------------------------

  private void publish(EventCommand.Publish p) {
    if (publications.pendingSize() + p.events().size() > settings.publications()
        && publications.pendingSize() > 0) {
      p.replyTo()
          .tell(
              new Reply.Refused(
                  new Refusal.TooBusy(
                          "Too many events are being published. Retry later.", RETRY_AFTER)
                      .withCode(ErrorCode.OVERLOADED)));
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
        part.get(i)
            .replyTo()
            .tell(
                outcome
                    .result()
                    .<Reply>map(it -> new Reply.Accepted(it.fresh().get(index)))
                    .orElseGet(() -> refused(outcome.failure().orElseThrow())));
      }
      outcome.result().ifPresent(it -> dispatcher.deliver(it.deliveries()));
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
    return EventStore.isDataError(failure)
        ? new Reply.Refused(
            new Refusal.Invalid(
                "The database cannot store this: " + EventStore.reason(failure),
                List.of(new ValidationError("", EventStore.reason(failure)))))
        : new Reply.Refused(
            new Refusal.TooBusy(
                    "The database does not accept events at the moment. Retry later.",
                    RETRY_AFTER.multipliedBy(2))
                .withCode(ErrorCode.DATABASE_UNAVAILABLE));
  }

  // -- subscriptions -----------------------------------------------------------------------------

  private void subscribe(PendingSubscription s) {
    subscriptions.add(s);
    writeSubscriptions();
  }

  private void writeSubscriptions() {
    List<PendingSubscription> batch = subscriptions.next();
    if (batch.isEmpty()) {
      return;
    }
    context.pipeToSelf(
        tables.subscribe(batch.stream().map(PendingSubscription::wish).toList()),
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
    for (EventStore.Outcome<List<EventDelivery>> outcome : s.outcomes()) {
      Optional<Reply> refusal = outcome.failure().map(EventRouter::refused);
      outcome.failure().ifPresent(it -> warn("Could not store subscriptions", it));
      for (PendingSubscription pending : s.batch().subList(offset, offset + outcome.items())) {
        pending.replyTo().ifPresent(it -> it.tell(refusal.orElseGet(() -> new Reply.Accepted(1))));
      }
      offset += outcome.items();
      outcome.result().ifPresent(dispatcher::deliver);
    }
    writeSubscriptions();
  }

  // -- deliveries --------------------------------------------------------------------------------

  private void onAttempt(EventDispatcher.Attempt attempt) {
    switch (attempt) {
      case EventDispatcher.Accepted t -> {
        accepted.add(t.delivery());
        scheduleFlush(accepted);
      }
      case EventDispatcher.Unmatched u when settings.lateSubscribers() -> {
        unmatched.add(u.delivery()); // They are rerouted together so that they keep their order.
        scheduleFlush(unmatched);
      }
      case EventDispatcher.Unmatched u -> {
        accepted.add(u.delivery());
        scheduleFlush(accepted);
      }
      case EventDispatcher.RetryableFailure n -> {
        LOG.debug("A delivery failed and will be retried: {}", n);
        warnOnFailure(
            tables.recordFailure(n.delivery(), n.reason()),
            "Could not store the reason for a failed delivery");
      }
      case EventDispatcher.PermanentFailure h -> {
        LOG.warn(
            "Event {} for run {} became a dead letter: {}",
            h.delivery().event().id(),
            h.delivery().run(),
            h.reason());
        warnOnFailure(
            tables.moveToDeadLetters(h.delivery(), h.reason()),
            "Could not move a delivery to the dead letters");
      }
    }
    dispatcher.attemptFinished();
  }

  private void writeAcceptances() {
    List<EventDelivery> batch = accepted.next();
    if (!batch.isEmpty()) {
      context.pipeToSelf(
          tables.markDelivered(batch),
          (_, failure) -> {
            if (failure != null) {
              LOG.debug(
                  "Could not mark deliveries as accepted, so they will be retried: {}",
                  failure.toString());
            }
            return new AcceptancesWritten(batch);
          });
    }
  }

  private void rerouteUnmatched() {
    List<EventDelivery> batch = unmatched.next();
    if (!batch.isEmpty()) {
      context.pipeToSelf(
          tables.reroute(batch),
          (found, failure) -> new Rerouted(batch, failure == null ? found : List.of()));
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
            return new DueDeliveries(failure == null ? found : List.of());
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
    private final DefinitionCache definitions;
    private final BlobStore blobs;
    private final EventSettings settings;
    private final ClusterSharding sharding;
    private final Map<String, Queue<EventDelivery>> queues = new LinkedHashMap<>();
    private int queued;
    private int inFlight;

    /** The result of one delivery attempt. */
    sealed interface Attempt {}

    /** The run has received the event or no longer needs it. */
    record Accepted(EventDelivery delivery) implements Attempt {}

    /** The subscription did not want the event, but the run may wait for it in another one. */
    record Unmatched(EventDelivery delivery) implements Attempt {}

    /** The attempt failed, but a retry may succeed. */
    record RetryableFailure(EventDelivery delivery, String reason) implements Attempt {}

    /** The delivery can never succeed. */
    record PermanentFailure(EventDelivery delivery, String reason) implements Attempt {}

    EventDispatcher(
        ActorContext<Object> context,
        DefinitionCache definitions,
        BlobStore blobs,
        EventSettings settings) {
      this.context = context;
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
      context.pipeToSelf(reply, (answer, failure) -> classify(delivery, answer, failure));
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
          .thenCompose(start -> ask(delivery, to -> new RunCommand.Start(start, to)));
    }

    private CompletionStage<RunReply> ask(
        EventDelivery delivery, Function<ActorRef<RunReply>, RunCommand> command) {
      return sharding
          .entityRefFor(RunCommand.KEY, delivery.run().text())
          .ask(command, settings.deliveryTimeout());
    }

    private static Attempt classify(EventDelivery delivery, RunReply answer, Throwable failure) {
      if (failure != null) {
        Throwable cause = StageFailures.unwrap(failure);
        return cause instanceof NoSuchElementException
            ? new PermanentFailure(delivery, String.valueOf(cause.getMessage()))
            : new RetryableFailure(delivery, cause.toString());
      }
      if (!(answer instanceof RunReply.Refused(Refusal refused))) {
        return new Accepted(delivery);
      }
      return switch (refused) {
        // For a retry, it is unknown whether the run has already received the event.
        case Refusal.Conflict _ when !delivery.starts() && !delivery.again() ->
            new Unmatched(delivery);
        // The run no longer exists, or this same event already started it.
        case Refusal.NotFound _, Refusal.Conflict _ -> new Accepted(delivery);
        case Refusal.TooBusy busy -> new RetryableFailure(delivery, busy.detail());
        case Refusal.Invalid refusal -> new PermanentFailure(delivery, refusal.detail());
        case Refusal.NotAllowed refusal -> new PermanentFailure(delivery, refusal.detail());
      };
    }
  }
}
