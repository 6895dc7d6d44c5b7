package io.signalbox.runtime.event;

import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Fault;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.blob.Blobs;
import io.signalbox.protocol.event.EventCommand;
import io.signalbox.protocol.event.EventCommand.Reply;
import io.signalbox.runtime.catalog.Definitions;
import io.signalbox.runtime.event.Publishing.Published;
import io.signalbox.runtime.event.Subscriptions.Wish;
import io.signalbox.runtime.storage.Database;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * Stores each published event once, together with its deliveries, before acknowledging it. It then
 * retries each delivery until the run accepts it. Every node has one router, and all routers share
 * the tables.
 *
 * <p>This class is longer than 300 lines because each message of the router is handled next to its
 * consequences.
 */
public final class EventRouter {
  private static final Duration LATER = Duration.ofSeconds(1);

  /** Writes that no caller waits for are batched for at most this long. */
  private static final Duration GATHER = Duration.ofMillis(50);

  private final ActorContext<Object> context;
  private final TimerScheduler<Object> timers;
  private final EventSettings settings;
  private final EventTables tables;
  private final DeliveryDesk desk;
  private final Batches<EventCommand.Publish> publications;
  private final Batches<Subscribing> subscriptions;
  private final Batches<Delivery> taken;
  private final Batches<Delivery> unwanted;
  private boolean looking;

  /** A subscription change and the actor to reply to. An unsubscribe has no reply. */
  private record Subscribing(Wish wish, Optional<ActorRef<Reply>> replyTo) {}

  /** Triggers a poll for deliveries that are due. */
  private record Look() {}

  /** Triggers the batched writes that no caller waits for. */
  private record Gathered() {}

  /** Triggers the deletion of expired rows. */
  private record Trim() {}

  private record Found(List<Delivery> deliveries) {}

  private record Publications(
      List<EventCommand.Publish> batch, List<EventTables.Outcome<Published>> outcomes) {}

  private record Subscribed(
      List<Subscribing> batch, List<EventTables.Outcome<List<Delivery>>> outcomes) {}

  private record Noted(List<Delivery> batch) {}

  private record Elsewhere(List<Delivery> batch, List<Delivery> found) {}

  private record Told(ActorRef<Reply> replyTo, Reply reply) {}

  private record Done(String what, Optional<Throwable> failure) {}

  private EventRouter(
      ActorContext<Object> context,
      TimerScheduler<Object> timers,
      Database database,
      Definitions definitions,
      Blobs blobs,
      EventSettings settings) {
    this.context = context;
    this.timers = timers;
    this.settings = settings;
    this.tables = new EventTables(database, definitions, settings);
    this.desk = new DeliveryDesk(context, definitions, blobs, settings);
    this.publications =
        new Batches<>(settings.batch(), settings.writers(), p -> Math.max(1, p.events().size()));
    // A single writer keeps the order, so that a run's latest change wins.
    this.subscriptions = new Batches<>(settings.batch(), 1, _ -> 1);
    this.taken = new Batches<>(settings.batch(), 1, _ -> 1);
    this.unwanted = new Batches<>(settings.batch(), 1, _ -> 1);
  }

  public static Behavior<EventCommand> create(
      Database database, Definitions definitions, Blobs blobs, EventSettings settings) {
    return Behaviors.<Object>setup(
            context ->
                Behaviors.withTimers(
                    timers -> {
                      timers.startTimerWithFixedDelay(new Look(), settings.lookInterval());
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
            case EventCommand command -> on(command);
            case DeliveryDesk.Attempt attempt -> attempted(attempt);
            case Publications p -> published(p);
            case Subscribed s -> subscribed(s);
            case Noted n -> {
              taken.done(n.batch());
              note();
            }
            case Elsewhere e -> {
              unwanted.done(e.batch());
              desk.deliver(e.found());
              offer();
            }
            case Gathered _ -> {
              change();
              note();
              offer();
            }
            case Look _ -> look();
            case Found f -> {
              looking = false;
              desk.deliver(f.deliveries());
              if (f.deliveries().size() == settings.deliveries()) {
                look();
              }
            }
            case Trim _ -> ask(tables.trim(), _ -> new Done("trimmed", Optional.empty()), "trim");
            case Told t -> t.replyTo().tell(t.reply());
            case Done d -> done(d);
            default ->
                throw new IllegalArgumentException(
                    "The event router received an unknown message: " + message);
          }
          return Behaviors.same();
        });
  }

  private void on(EventCommand command) {
    switch (command) {
      case EventCommand.Publish p -> publish(p);
      case EventCommand.Subscribe s ->
          subscribe(
              new Subscribing(
                  new Wish(s.run(), s.subscription(), s.filters()), Optional.of(s.replyTo())));
      case EventCommand.Unsubscribe u -> {
        subscriptions.add(
            new Subscribing(new Wish(u.run(), u.subscription(), List.of()), Optional.empty()));
        gather(subscriptions);
      }
      case EventCommand.ListDeadLetters l ->
          context.pipeToSelf(
              tables.deadLetters(l),
              (page, failure) -> new Told(l.replyTo(), failure == null ? page : refused(failure)));
      case EventCommand.Resend r ->
          context.pipeToSelf(
              tables.resend(r),
              (reply, failure) ->
                  new Told(r.replyTo(), failure == null ? reply : refused(failure)));
    }
  }

  // -- publications ------------------------------------------------------------------------------

  private void publish(EventCommand.Publish p) {
    if (publications.held() + p.events().size() > settings.publications()
        && publications.held() > 0) {
      p.replyTo()
          .tell(
              new Reply.Refused(
                  new Refusal.TooBusy("Too many events are being published. Retry later.", LATER)
                      .withCode(ErrorCode.OVERLOADED)));
      return;
    }
    publications.add(p);
    write();
  }

  private void write() {
    for (var batch = publications.next(); !batch.isEmpty(); batch = publications.next()) {
      List<EventCommand.Publish> writing = batch;
      context.pipeToSelf(
          tables.publish(writing),
          (outcomes, failure) ->
              new Publications(
                  writing,
                  failure == null
                      ? outcomes
                      : List.of(EventTables.Outcome.failed(writing.size(), failure))));
    }
  }

  private void published(Publications p) {
    publications.done(p.batch());
    int at = 0;
    for (EventTables.Outcome<Published> outcome : p.outcomes()) {
      List<EventCommand.Publish> part = p.batch().subList(at, at + outcome.items());
      at += outcome.items();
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
      outcome.result().ifPresent(it -> desk.deliver(it.deliveries()));
      if (outcome.result().map(Published::more).orElse(false)) {
        look();
      }
    }
    write();
  }

  private Reply refused(Throwable failure) {
    return EventTables.invalid(failure)
        ? new Reply.Refused(
            new Refusal.Invalid(
                "The database cannot store this: " + EventTables.reason(failure),
                List.of(new Fault("", EventTables.reason(failure)))))
        : new Reply.Refused(
            new Refusal.TooBusy(
                    "The database does not accept events at the moment. Retry later.",
                    LATER.multipliedBy(2))
                .withCode(ErrorCode.DATABASE_UNAVAILABLE));
  }

  // -- subscriptions -----------------------------------------------------------------------------

  private void subscribe(Subscribing s) {
    subscriptions.add(s);
    change();
  }

  private void change() {
    List<Subscribing> batch = subscriptions.next();
    if (batch.isEmpty()) {
      return;
    }
    context.pipeToSelf(
        tables.subscribe(batch.stream().map(Subscribing::wish).toList()),
        (outcomes, failure) ->
            new Subscribed(
                batch,
                failure == null
                    ? outcomes
                    : List.of(EventTables.Outcome.failed(batch.size(), failure))));
  }

  private void subscribed(Subscribed s) {
    subscriptions.done(s.batch());
    int at = 0;
    for (EventTables.Outcome<List<Delivery>> outcome : s.outcomes()) {
      Optional<Reply> no = outcome.failure().map(this::refused);
      outcome.failure().ifPresent(it -> warn("Could not store subscriptions", it));
      for (Subscribing one : s.batch().subList(at, at + outcome.items())) {
        one.replyTo().ifPresent(it -> it.tell(no.orElseGet(() -> new Reply.Accepted(1))));
      }
      at += outcome.items();
      outcome.result().ifPresent(desk::deliver);
    }
    change();
  }

  // -- deliveries --------------------------------------------------------------------------------

  private void attempted(DeliveryDesk.Attempt attempt) {
    switch (attempt) {
      case DeliveryDesk.Taken t -> {
        taken.add(t.delivery());
        gather(taken);
      }
      case DeliveryDesk.Unwanted u when settings.lateSubscribers() -> {
        unwanted.add(u.delivery()); // They are rerouted together so that they keep their order.
        gather(unwanted);
      }
      case DeliveryDesk.Unwanted u -> {
        taken.add(u.delivery());
        gather(taken);
      }
      case DeliveryDesk.NotTaken n -> {
        context.getLog().debug("A delivery failed and will be retried: {}", n);
        ask(
            tables.failed(n.delivery(), n.reason()),
            _ -> quiet(),
            "Could not store the reason for a failed delivery");
      }
      case DeliveryDesk.Hopeless h -> {
        context
            .getLog()
            .warn(
                "Event {} for run {} became a dead letter: {}",
                h.delivery().event().id(),
                h.delivery().run(),
                h.reason());
        ask(
            tables.bury(h.delivery(), h.reason()),
            _ -> quiet(),
            "Could not move a delivery to the dead letters");
      }
    }
    desk.over();
  }

  private void note() {
    List<Delivery> batch = taken.next();
    if (!batch.isEmpty()) {
      context.pipeToSelf(
          tables.taken(batch),
          (_, failure) -> {
            if (failure != null) {
              context
                  .getLog()
                  .debug(
                      "Could not mark deliveries as accepted, so they will be retried: {}",
                      failure.toString());
            }
            return new Noted(batch);
          });
    }
  }

  private void offer() {
    List<Delivery> batch = unwanted.next();
    if (!batch.isEmpty()) {
      context.pipeToSelf(
          tables.unwanted(batch),
          (found, failure) -> new Elsewhere(batch, failure == null ? found : List.of()));
    }
  }

  private void gather(Batches<?> batches) {
    if (batches.held() >= settings.batch()) {
      timers.cancel(GATHER);
      context.getSelf().tell(new Gathered());
    } else if (!timers.isTimerActive(GATHER)) {
      timers.startSingleTimer(GATHER, new Gathered(), GATHER);
    }
  }

  private void look() {
    // Polling counts as an attempt, so poll only if the dispatcher can queue the results.
    if (!looking && desk.roomy()) {
      looking = true;
      context.pipeToSelf(
          tables.due(),
          (found, failure) -> {
            if (failure != null) {
              context.getLog().debug("Could not read the due deliveries: {}", failure.toString());
            }
            return new Found(failure == null ? found : List.of());
          });
    }
  }

  private static Done quiet() {
    return new Done("", Optional.empty());
  }

  private <T> void ask(CompletionStage<T> work, Function<T, Object> then, String otherwise) {
    context.pipeToSelf(
        work,
        (result, failure) ->
            failure == null ? then.apply(result) : new Done(otherwise, Optional.of(failure)));
  }

  private void done(Done d) {
    d.failure().ifPresent(it -> warn(d.what(), it));
  }

  private void warn(String what, Throwable why) {
    context.getLog().warn("{}: {}", what, why.toString());
  }
}
