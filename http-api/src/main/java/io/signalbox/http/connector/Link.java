package io.signalbox.http.connector;

import io.signalbox.protocol.blob.Blobs;
import io.signalbox.protocol.connector.ConnectorCommand;
import io.signalbox.protocol.connector.ConnectorReply;
import io.signalbox.protocol.connector.ConnectorView;
import io.signalbox.protocol.connector.Frame;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Perform;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import kamon.Kamon;
import kamon.metric.Metric;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.apache.pekko.actor.typed.receptionist.Receptionist;
import org.apache.pekko.cluster.typed.Cluster;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves one connector connection. It forwards calls from any node of the cluster to the connector
 * and reports the outcome of each. A call does not outlive its connection.
 */
final class Link extends AbstractBehavior<Link.Word> {
  private static final Logger LOG = LoggerFactory.getLogger(Link.class);
  private static final Duration LOOK = Duration.ofSeconds(1);
  private static final Metric.Gauge CONNECTED =
      Kamon.gauge("signalbox.connectors.connected", "Connector connections open on this node");
  private static final Metric.Counter LOST =
      Kamon.counter(
          "signalbox.connectors.calls.lost",
          "Calls that were in flight when their connector disconnected");

  /** The messages of this actor. Commands from other actors arrive wrapped. */
  sealed interface Word {}

  /** A command from a gateway node. */
  private record Ordered(ConnectorCommand command) implements Word {}

  /** A frame from the connector. The next frame is read once this one is acknowledged. */
  record Heard(Frame frame, ActorRef<Done> read) implements Word {}

  private record Unpacked(String call, Perform order) implements Word {}

  private record Missing(String call, Throwable failure) implements Word {}

  private record Abandoned(String call) implements Word {}

  private record Look() implements Word {}

  private record Looked(Optional<String> distrust) implements Word {}

  /**
   * Stops accepting calls, because the gateway node is leaving or the connection is to be
   * re-established.
   */
  record Leave(String why) implements Word {}

  /** The connection has closed. */
  record Over(String why) implements Word {}

  private final Line line;
  private final Blobs blobs;
  private final int most;
  private final ActorRef<ConnectorCommand> desk;
  private final Instant since = Instant.now();
  private LinkState<ActorRef<ConnectorReply>> state = LinkState.greeting();
  private Optional<Frame.Hello> hello = Optional.empty();
  private boolean looking;
  private long heardAt = System.nanoTime();
  private String end = "the connection was closed";

  private Link(
      ActorContext<Word> context, TimerScheduler<Word> timers, Line line, Blobs blobs, int most) {
    super(context);
    this.line = line;
    this.blobs = blobs;
    this.most = most;
    this.desk = context.messageAdapter(ConnectorCommand.class, Ordered::new);
    timers.startTimerWithFixedDelay(new Look(), LOOK);
  }

  /**
   * Serves a connection until it ends.
   *
   * @param most the maximum number of concurrent calls, regardless of what the connector offers
   */
  static Behavior<Word> create(Line line, Blobs blobs, int most) {
    return Behaviors.setup(
        context -> Behaviors.withTimers(timers -> new Link(context, timers, line, blobs, most)));
  }

  @Override
  public Receive<Word> createReceive() {
    return newReceiveBuilder()
        .onMessage(Heard.class, this::hear)
        .onMessage(Ordered.class, this::order)
        .onMessage(Unpacked.class, this::send)
        .onMessage(Missing.class, this::missing)
        .onMessage(Abandoned.class, this::abandon)
        .onMessage(Look.class, _ -> look())
        .onMessage(Looked.class, this::looked)
        .onMessage(Leave.class, it -> leave(it.why()))
        .onMessage(Over.class, it -> over(it.why()))
        .onSignal(PostStop.class, _ -> stopped())
        .build();
  }

  private Behavior<Word> hear(Heard heard) {
    heardAt = System.nanoTime();
    heard.read().tell(Done.getInstance());
    if (hello.isEmpty() && !(heard.frame() instanceof Frame.Hello)) {
      return over("the connector did not send a hello frame first");
    }
    return switch (heard.frame()) {
      case Frame.Hello it -> greet(it);
      case Frame.Beat _ -> say(new Frame.Echo(Instant.now()));
      case Frame.Settled it -> settle(it);
      case Frame.Leaving it -> leave(it.why());
      case Frame.Welcome _, Frame.Carry _, Frame.Abandon _, Frame.Echo _ ->
          over("the connector sent a frame that only the gateway may send");
    };
  }

  private Behavior<Word> greet(Frame.Hello said) {
    if (hello.isPresent()) {
      return over("the connector sent a second hello frame");
    }
    hello = Optional.of(said);
    state = state.greeted(Math.clamp(said.places(), 1, most));
    var receptionist = getContext().getSystem().receptionist();
    receptionist.tell(Receptionist.register(ConnectorCommand.allOf(line.id().tenant()), desk));
    receptionist.tell(Receptionist.register(ConnectorCommand.of(line.id()), desk));
    CONNECTED.withTag("connector", line.id().name()).increment();
    LOG.info("Connector {} connected from {}.", line.id().text(), line.address());
    return say(new Frame.Welcome(line.id(), Instant.now(), line.frameLimit()));
  }

  private Behavior<Word> order(Ordered ordered) {
    switch (ordered.command()) {
      case ConnectorCommand.Carry it -> take(it);
      case ConnectorCommand.Describe it -> it.replyTo().tell(view());
    }
    return this;
  }

  private void take(ConnectorCommand.Carry it) {
    Optional<String> objection = state.objection();
    if (objection.isPresent()) {
      it.replyTo().tell(new ConnectorReply.NotTaken(objection.get()));
      return;
    }
    String call = UUID.randomUUID().toString();
    state = state.took(call, it.replyTo());
    getContext().watchWith(it.replyTo(), new Abandoned(call));
    getContext()
        .pipeToSelf(
            blobs.checkOut(line.id().tenant(), it.order()),
            (whole, failure) ->
                failure == null ? new Unpacked(call, whole) : new Missing(call, failure));
  }

  /** Sends the call without its budget and guardrail data, which the connector does not need. */
  private Behavior<Word> send(Unpacked it) {
    if (!state.waiting().containsKey(it.call())) {
      return this;
    }
    Perform order = it.order().billed(Optional.empty()).guarded(Optional.empty());
    if (!line.say().test(new Frame.Carry(it.call(), order))) {
      answer(it.call(), new ConnectorReply.NotTaken("its send buffer is full"));
    }
    return this;
  }

  private Behavior<Word> missing(Missing it) {
    answer(
        it.call(), new ConnectorReply.NotTaken("a large value cannot be fetched: " + it.failure()));
    return this;
  }

  private Behavior<Word> settle(Frame.Settled it) {
    ActorRef<ConnectorReply> who = state.waiting().get(it.call());
    if (who == null) {
      return this; // The call was abandoned in the meantime.
    }
    if (who.path().address().hasLocalScope()) {
      answer(it.call(), new ConnectorReply.Settled(it.outcome()));
    } else {
      forget(it.call(), who);
      var _ =
          blobs
              .checkIn(line.id().tenant(), it.outcome())
              .exceptionally(
                  failure -> new Outcome.Unknown("its result cannot be stored: " + failure))
              .thenAccept(light -> who.tell(new ConnectorReply.Settled(light)));
    }
    return state.done() ? over("the connector left") : this;
  }

  private void answer(String call, ConnectorReply reply) {
    ActorRef<ConnectorReply> who = state.waiting().get(call);
    if (who != null) {
      forget(call, who);
      who.tell(reply);
    }
  }

  private void forget(String call, ActorRef<ConnectorReply> who) {
    getContext().unwatch(who);
    state = state.without(call);
  }

  private Behavior<Word> abandon(Abandoned it) {
    state = state.without(it.call());
    return say(new Frame.Abandon(it.call()));
  }

  private Behavior<Word> look() {
    if (System.nanoTime() - heardAt > Frame.SILENCE.toNanos()) {
      return over("the connector sent nothing for " + Frame.SILENCE.toSeconds() + " s");
    }
    if (!looking) {
      looking = true;
      getContext()
          .pipeToSelf(
              CompletableFuture.supplyAsync(line.distrust(), Thread::startVirtualThread),
              (why, failure) ->
                  new Looked(
                      failure == null
                          ? why
                          : Optional.of("its certificate cannot be checked: " + failure)));
    }
    return this;
  }

  private Behavior<Word> looked(Looked it) {
    looking = false;
    return it.distrust().map(this::over).orElse(this);
  }

  private Behavior<Word> leave(String why) {
    if (state.phase() == LinkState.Phase.LEAVING) {
      return this;
    }
    state = state.leaving();
    if (hello
        .isPresent()) { // The receptionist fails if an actor that never registered is deregistered.
      var receptionist = getContext().getSystem().receptionist();
      receptionist.tell(Receptionist.deregister(ConnectorCommand.of(line.id()), desk));
    }
    var _ = line.say().test(new Frame.Leaving(why));
    return state.done() ? over(why) : this;
  }

  private Behavior<Word> say(Frame frame) {
    return line.say().test(frame) ? this : over("the connector is not reading its frames");
  }

  private Behavior<Word> over(String why) {
    end = why;
    return Behaviors.stopped();
  }

  private Behavior<Word> stopped() {
    LOG.info("Connector {} at {} disconnected: {}", line.id().text(), line.address(), end);
    if (hello.isPresent()) {
      CONNECTED.withTag("connector", line.id().name()).decrement();
    }
    LOST.withTag("connector", line.id().name()).increment(state.waiting().size());
    state.waiting().values().forEach(who -> who.tell(new ConnectorReply.Lost(end)));
    line.close().run();
    return this;
  }

  private ConnectorView view() {
    return new ConnectorView(
        line.id(),
        state.phase().name().toLowerCase(Locale.ROOT),
        Cluster.get(getContext().getSystem()).selfMember().address().toString(),
        line.address(),
        hello.map(Frame.Hello::version).orElse(""),
        since,
        hello.map(Frame.Hello::tools).orElse(List.of()),
        state.places(),
        state.waiting().size(),
        state.taken(),
        line.until());
  }
}
