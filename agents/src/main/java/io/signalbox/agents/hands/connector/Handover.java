package io.signalbox.agents.hands.connector;

import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.blob.Blobs;
import io.signalbox.protocol.connector.ConnectorCommand;
import io.signalbox.protocol.connector.ConnectorId;
import io.signalbox.protocol.connector.ConnectorReply;
import io.signalbox.protocol.connector.Frame;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Perform;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.apache.pekko.actor.typed.receptionist.Receptionist;

/**
 * Delivers one call to a connector and reports its outcome. A call that one connection rejects is
 * offered to the next. Once a connection has accepted the call, it is offered to no other.
 */
final class Handover extends AbstractBehavior<Handover.Event> {
  /**
   * How long to wait for a connector that is briefly disconnected, for example because its node
   * failed.
   */
  private static final Duration PATIENCE = Duration.ofSeconds(10);

  private static final Duration PAUSE = Duration.ofMillis(200);
  private static final Duration COME_BACK = Duration.ofSeconds(5);

  /**
   * The time after which a connector has certainly abandoned the calls that were in flight when it
   * lost its connection.
   */
  private static final Duration SURE = Frame.SILENCE.plusSeconds(2);

  /** The messages of this actor. */
  sealed interface Event {}

  private record Connected(Set<ActorRef<ConnectorCommand>> all) implements Event {}

  private record Packed(ActorRef<ConnectorCommand> to, Perform order) implements Event {}

  private record Heard(ConnectorReply reply) implements Event {}

  private record Ended(Outcome outcome) implements Event {}

  private record Again() implements Event {}

  private record OutOfPatience() implements Event {}

  private record Gone() implements Event {}

  /** The caller no longer waits for the outcome. */
  record GiveUp() implements Event {}

  private final TimerScheduler<Event> timers;
  private final Perform order;
  private final Blobs blobs;
  private final String name;
  private final CompletableFuture<Outcome> outcome;
  private final ActorRef<ConnectorReply> ear;
  private final Set<ActorRef<ConnectorCommand>> tried = new HashSet<>();
  private Set<ActorRef<ConnectorCommand>> connected = Set.of();
  private Optional<ActorRef<ConnectorCommand>> with = Optional.empty();
  private String why;

  private Handover(
      ActorContext<Event> context,
      TimerScheduler<Event> timers,
      Perform order,
      Blobs blobs,
      CompletableFuture<Outcome> outcome) {
    super(context);
    this.timers = timers;
    this.order = order;
    this.blobs = blobs;
    this.outcome = outcome;
    this.name = order.tool().orElseThrow().connector().orElseThrow();
    this.why = "no connector " + name + " is connected";
    this.ear = context.messageAdapter(ConnectorReply.class, Heard::new);
    var key = ConnectorCommand.of(new ConnectorId(order.run().tenant(), name));
    context
        .getSystem()
        .receptionist()
        .tell(
            Receptionist.subscribe(
                key,
                context.messageAdapter(
                    Receptionist.Listing.class, it -> new Connected(it.getServiceInstances(key)))));
    long left = Math.max(0, Duration.between(Instant.now(), order.leaseUntil()).toMillis());
    timers.startSingleTimer(
        new OutOfPatience(), Duration.ofMillis(Math.min(left, PATIENCE.toMillis())));
    timers.startSingleTimer(
        new Ended(new Outcome.Unknown("Connector " + name + " gave no answer in time.")),
        SURE.plusMillis(left));
  }

  static Behavior<Event> create(Perform order, Blobs blobs, CompletableFuture<Outcome> outcome) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(timers -> new Handover(context, timers, order, blobs, outcome)));
  }

  @Override
  public Receive<Event> createReceive() {
    return newReceiveBuilder()
        .onMessage(Connected.class, this::connected)
        .onMessage(Packed.class, this::send)
        .onMessage(Heard.class, this::hear)
        .onMessage(Again.class, _ -> again())
        .onMessage(OutOfPatience.class, _ -> outOfPatience())
        .onMessage(Gone.class, _ -> lost("the gateway node that it was connected to is gone"))
        .onMessage(Ended.class, it -> end(it.outcome()))
        .onMessage(GiveUp.class, _ -> Behaviors.stopped())
        .onSignal(PostStop.class, _ -> stopped())
        .build();
  }

  private Behavior<Event> connected(Connected now) {
    connected = now.all();
    return offer();
  }

  /** Offers the call to a random connection that has not been tried, which spreads the load. */
  private Behavior<Event> offer() {
    if (with.isPresent()) {
      return this;
    }
    List<ActorRef<ConnectorCommand>> left = new ArrayList<>(connected);
    left.removeAll(tried);
    if (left.isEmpty()) {
      timers.startSingleTimer(
          new Again(), PAUSE.plusMillis(ThreadLocalRandom.current().nextLong(PAUSE.toMillis())));
      return this;
    }
    var next = left.get(ThreadLocalRandom.current().nextInt(left.size()));
    tried.add(next);
    with = Optional.of(next);
    getContext().watchWith(next, new Gone());
    if (next.path().address().hasLocalScope()) {
      return send(new Packed(next, order));
    }
    getContext()
        .pipeToSelf(
            blobs.checkIn(order.run().tenant(), order),
            (light, failure) ->
                failure == null
                    ? new Packed(next, light)
                    : new Heard(new ConnectorReply.NotTaken("a large value could not be stored")));
    return this;
  }

  private Behavior<Event> send(Packed packed) {
    packed.to().tell(new ConnectorCommand.Carry(packed.order(), ear));
    return this;
  }

  private Behavior<Event> again() {
    tried.clear();
    return offer();
  }

  private Behavior<Event> hear(Heard heard) {
    return switch (heard.reply()) {
      case ConnectorReply.Settled(Outcome light) -> {
        getContext()
            .pipeToSelf(
                blobs.checkOut(order.run().tenant(), light),
                (whole, failure) ->
                    new Ended(
                        failure == null
                            ? Hearsay.believed(whole)
                            : new Outcome.Unknown(
                                "The connector's result could not be loaded: " + failure)));
        yield this;
      }
      case ConnectorReply.NotTaken(String reason) -> {
        why = "connector " + name + ": " + reason;
        with.ifPresent(getContext()::unwatch);
        with = Optional.empty();
        yield timers.isTimerActive(new OutOfPatience()) ? offer() : outOfPatience();
      }
      case ConnectorReply.Lost(String reason) -> lost(reason);
    };
  }

  private Behavior<Event> outOfPatience() {
    return with.isPresent()
        ? this
        : end(
            new Outcome.Failed(
                    "communication",
                    503,
                    "The connector is unavailable, so nothing was sent: " + why + ".",
                    Optional.of(COME_BACK))
                .withCode(ErrorCode.CONNECTOR_UNAVAILABLE));
  }

  /**
   * The connector may not have noticed the lost connection and may still send the call, so the
   * outcome is delayed. There is no delay if repeating the call is harmless.
   */
  private Behavior<Event> lost(String reason) {
    var unknown =
        new Ended(
            new Outcome.Unknown(
                "The connection to connector "
                    + name
                    + " was lost with the call in flight: "
                    + reason));
    with.ifPresent(getContext()::unwatch);
    boolean harmless =
        order.mode() == Perform.Mode.PROBE
            || order.tool().orElseThrow().onUnknownOutcome() == OnUnknownOutcome.IDEMPOTENT;
    timers.startSingleTimer(unknown, harmless ? Duration.ZERO : SURE);
    return this;
  }

  private Behavior<Event> end(Outcome how) {
    outcome.complete(how);
    return Behaviors.stopped();
  }

  private Behavior<Event> stopped() {
    outcome.complete(new Outcome.Unknown("The gateway is stopping."));
    return this;
  }
}
