package io.signalbox.http.connector;

import io.signalbox.protocol.blob.BlobStore;
import io.signalbox.protocol.connector.ConnectorCommand;
import io.signalbox.protocol.connector.ConnectorFrame;
import io.signalbox.protocol.connector.ConnectorReply;
import io.signalbox.protocol.connector.ConnectorView;
import io.signalbox.protocol.outage.NodeClock;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Perform;
import io.signalbox.protocol.support.concurrent.Blocking;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;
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
final class ConnectorConnectionActor extends AbstractBehavior<ConnectorConnectionActor.Command> {
  private static final Logger LOG = LoggerFactory.getLogger(ConnectorConnectionActor.class);
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);
  private static final Metric.Gauge CONNECTED =
      Kamon.gauge("signalbox.connectors.connected", "Connector connections open on this node");
  private static final Metric.Counter LOST =
      Kamon.counter(
          "signalbox.connectors.calls.lost",
          "Calls that were in flight when their connector disconnected");

  /** The messages of this actor. Commands from other actors arrive wrapped. */
  sealed interface Command {}

  /** A command from a gateway node. */
  private record ClusterCommand(ConnectorCommand command) implements Command {}

  /** A frame from the connector. The next frame is read once this one is acknowledged. */
  record FrameReceived(ConnectorFrame frame, ActorRef<Done> ack) implements Command {}

  private record BlobsLoaded(String callId, Perform request) implements Command {}

  private record BlobLoadFailed(String callId, Throwable failure) implements Command {}

  private record Abandoned(String callId) implements Command {}

  private record CheckConnection() implements Command {}

  private record CertificateChecked(Optional<String> distrustReason) implements Command {}

  /**
   * Stops accepting calls, because the gateway node is leaving or the connection is to be
   * re-established.
   */
  record Leave(String reason) implements Command {}

  /** The connection has closed. */
  record Disconnected(String reason) implements Command {}

  private final ConnectorTransport transport;
  private final BlobStore blobs;
  private final int maxConcurrentCalls;
  private final ActorRef<ConnectorCommand> commandAdapter;
  private final Instant connectedAt = NodeClock.now();
  private ConnectorConnectionState<ActorRef<ConnectorReply>> state =
      ConnectorConnectionState.initial();
  private Optional<ConnectorFrame.Hello> hello = Optional.empty();
  private boolean checkingCertificate;
  private long lastFrameNanos = System.nanoTime();
  private String closeReason = "the connection was closed";

  private ConnectorConnectionActor(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      ConnectorTransport transport,
      BlobStore blobs,
      int maxConcurrentCalls) {
    super(context);
    this.transport = transport;
    this.blobs = blobs;
    this.maxConcurrentCalls = maxConcurrentCalls;
    this.commandAdapter = context.messageAdapter(ConnectorCommand.class, ClusterCommand::new);
    timers.startTimerWithFixedDelay(new CheckConnection(), CHECK_INTERVAL);
  }

  /**
   * Serves a connection until it ends.
   *
   * @param maxConcurrentCalls the maximum number of concurrent calls, regardless of what the
   *     connector offers
   */
  static Behavior<Command> create(
      ConnectorTransport transport, BlobStore blobs, int maxConcurrentCalls) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers ->
                    new ConnectorConnectionActor(
                        context, timers, transport, blobs, maxConcurrentCalls)));
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(FrameReceived.class, this::onFrame)
        .onMessage(ClusterCommand.class, this::onClusterCommand)
        .onMessage(BlobsLoaded.class, this::sendCall)
        .onMessage(BlobLoadFailed.class, this::onBlobLoadFailed)
        .onMessage(Abandoned.class, this::onAbandoned)
        .onMessage(CheckConnection.class, _ -> checkConnection())
        .onMessage(CertificateChecked.class, this::onCertificateChecked)
        .onMessage(Leave.class, it -> leave(it.reason()))
        .onMessage(Disconnected.class, it -> disconnect(it.reason()))
        .onSignal(PostStop.class, _ -> onStopped())
        .build();
  }

  private Behavior<Command> onFrame(FrameReceived received) {
    lastFrameNanos = System.nanoTime();
    received.ack().tell(Done.getInstance());
    if (hello.isEmpty() && !(received.frame() instanceof ConnectorFrame.Hello)) {
      return disconnect("the connector did not send a hello frame first");
    }
    return switch (received.frame()) {
      case ConnectorFrame.Hello it -> onHello(it);
      case ConnectorFrame.Beat _ -> sendFrame(new ConnectorFrame.Echo(NodeClock.now()));
      case ConnectorFrame.Settled it -> onCallSettled(it);
      case ConnectorFrame.Leaving it -> leave(it.why());
      case ConnectorFrame.Welcome _,
          ConnectorFrame.Carry _,
          ConnectorFrame.Abandon _,
          ConnectorFrame.Echo _ ->
          disconnect("the connector sent a frame that only the gateway may send");
    };
  }

  private Behavior<Command> onHello(ConnectorFrame.Hello greeting) {
    if (hello.isPresent()) {
      return disconnect("the connector sent a second hello frame");
    }
    hello = Optional.of(greeting);
    state = state.connected(Math.clamp(greeting.places(), 1, maxConcurrentCalls));
    var receptionist = getContext().getSystem().receptionist();
    receptionist.tell(
        Receptionist.register(ConnectorCommand.allOf(transport.id().tenant()), commandAdapter));
    receptionist.tell(Receptionist.register(ConnectorCommand.of(transport.id()), commandAdapter));
    CONNECTED.withTag("connector", transport.id().name()).increment();
    LOG.info("Connector {} connected from {}.", transport.id().text(), transport.address());
    return sendFrame(
        new ConnectorFrame.Welcome(transport.id(), NodeClock.now(), transport.frameLimit()));
  }

  private Behavior<Command> onClusterCommand(ClusterCommand wrapped) {
    switch (wrapped.command()) {
      case ConnectorCommand.Carry it -> acceptCall(it);
      case ConnectorCommand.Describe it -> it.replyTo().tell(view());
    }
    return this;
  }

  private void acceptCall(ConnectorCommand.Carry it) {
    Optional<String> rejectionReason = state.rejectionReason();
    if (rejectionReason.isPresent()) {
      it.replyTo().tell(new ConnectorReply.NotTaken(rejectionReason.get()));
      return;
    }
    String callId = UUID.randomUUID().toString();
    state = state.withCall(callId, it.replyTo());
    getContext().watchWith(it.replyTo(), new Abandoned(callId));
    getContext()
        .pipeToSelf(
            blobs.resolve(transport.id().tenant(), it.order()),
            (resolved, failure) ->
                failure == null
                    ? new BlobsLoaded(callId, resolved)
                    : new BlobLoadFailed(callId, failure));
  }

  /** Sends the call without its budget and guardrail data, which the connector does not need. */
  private Behavior<Command> sendCall(BlobsLoaded it) {
    if (!state.waiting().containsKey(it.callId())) {
      return this;
    }
    Perform request = it.request().withBill(Optional.empty()).withGuards(Optional.empty());
    if (!transport.send().test(new ConnectorFrame.Carry(it.callId(), request))) {
      reply(it.callId(), new ConnectorReply.NotTaken("its send buffer is full"));
    }
    return this;
  }

  private Behavior<Command> onBlobLoadFailed(BlobLoadFailed it) {
    reply(
        it.callId(),
        new ConnectorReply.NotTaken("a large value cannot be fetched: " + it.failure()));
    return this;
  }

  private Behavior<Command> onCallSettled(ConnectorFrame.Settled it) {
    ActorRef<ConnectorReply> caller = state.waiting().get(it.call());
    if (caller == null) {
      return this; // The call was abandoned in the meantime.
    }
    if (caller.path().address().hasLocalScope()) {
      reply(it.call(), new ConnectorReply.Settled(it.outcome()));
    } else {
      removeCall(it.call(), caller);
      var _ =
          blobs
              .externalize(transport.id().tenant(), it.outcome())
              .exceptionally(
                  failure -> new Outcome.Unknown("its result cannot be stored: " + failure))
              .thenAccept(stored -> caller.tell(new ConnectorReply.Settled(stored)));
    }
    return state.isDrained() ? disconnect("the connector left") : this;
  }

  private void reply(String callId, ConnectorReply reply) {
    ActorRef<ConnectorReply> caller = state.waiting().get(callId);
    if (caller != null) {
      removeCall(callId, caller);
      caller.tell(reply);
    }
  }

  private void removeCall(String callId, ActorRef<ConnectorReply> caller) {
    getContext().unwatch(caller);
    state = state.withoutCall(callId);
  }

  private Behavior<Command> onAbandoned(Abandoned it) {
    state = state.withoutCall(it.callId());
    return sendFrame(new ConnectorFrame.Abandon(it.callId()));
  }

  private Behavior<Command> checkConnection() {
    if (System.nanoTime() - lastFrameNanos > ConnectorFrame.IDLE_TIMEOUT.toNanos()) {
      return disconnect(
          "the connector sent nothing for " + ConnectorFrame.IDLE_TIMEOUT.toSeconds() + " s");
    }
    if (!checkingCertificate) {
      checkingCertificate = true;
      getContext()
          .pipeToSelf(
              Blocking.runOnVirtualThread(transport.certificateCheck()),
              (reason, failure) ->
                  new CertificateChecked(
                      failure == null
                          ? reason
                          : Optional.of("its certificate cannot be checked: " + failure)));
    }
    return this;
  }

  private Behavior<Command> onCertificateChecked(CertificateChecked it) {
    checkingCertificate = false;
    return it.distrustReason().map(this::disconnect).orElse(this);
  }

  private Behavior<Command> leave(String reason) {
    if (state.phase() == ConnectorConnectionState.Phase.LEAVING) {
      return this;
    }
    state = state.leaving();
    if (hello.isPresent()) {
      // The receptionist fails if an actor that never registered is deregistered.
      var receptionist = getContext().getSystem().receptionist();
      receptionist.tell(
          Receptionist.deregister(ConnectorCommand.of(transport.id()), commandAdapter));
    }
    var _ = transport.send().test(new ConnectorFrame.Leaving(reason));
    return state.isDrained() ? disconnect(reason) : this;
  }

  private Behavior<Command> sendFrame(ConnectorFrame frame) {
    return transport.send().test(frame)
        ? this
        : disconnect("the connector is not reading its frames");
  }

  private Behavior<Command> disconnect(String reason) {
    closeReason = reason;
    return Behaviors.stopped();
  }

  private Behavior<Command> onStopped() {
    String connector = transport.id().text();
    LOG.info("Connector {} at {} disconnected: {}", connector, transport.address(), closeReason);
    if (hello.isPresent()) {
      CONNECTED.withTag("connector", transport.id().name()).decrement();
    }
    LOST.withTag("connector", transport.id().name()).increment(state.waiting().size());
    state.waiting().values().forEach(caller -> caller.tell(new ConnectorReply.Lost(closeReason)));
    transport.close().run();
    return this;
  }

  private ConnectorView view() {
    return new ConnectorView(
        transport.id(),
        state.phase().name().toLowerCase(Locale.ROOT),
        Cluster.get(getContext().getSystem()).selfMember().address().toString(),
        transport.address(),
        hello.map(ConnectorFrame.Hello::version).orElse(""),
        connectedAt,
        hello.map(ConnectorFrame.Hello::tools).orElse(List.of()),
        state.maxConcurrentCalls(),
        state.waiting().size(),
        state.totalCalls(),
        transport.certificateExpiry());
  }
}
