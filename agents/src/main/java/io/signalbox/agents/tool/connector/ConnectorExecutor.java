package io.signalbox.agents.tool.connector;

import io.signalbox.agents.tool.support.CallException;
import io.signalbox.agents.tool.support.ToolExecutor;
import io.signalbox.agents.tool.support.ToolOutcomes;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.LegacyErrorPhrases;
import io.signalbox.protocol.blob.BlobStore;
import io.signalbox.protocol.connector.ConnectorCommand;
import io.signalbox.protocol.connector.ConnectorFrame;
import io.signalbox.protocol.connector.ConnectorId;
import io.signalbox.protocol.connector.ConnectorReply;
import io.signalbox.protocol.outage.NodeClock;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Perform;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.apache.pekko.actor.typed.receptionist.Receptionist;

/**
 * Executes a call through the tool's connector, regardless of which cluster node the connector is
 * connected to.
 */
public final class ConnectorExecutor implements ToolExecutor {
  private final ActorSystem<?> system;
  private final BlobStore blobs;
  private final AtomicLong calls = new AtomicLong();

  public ConnectorExecutor(ActorSystem<?> system, BlobStore blobs) {
    this.system = system;
    this.blobs = blobs;
  }

  @Override
  public Outcome send(Perform request) throws CallException {
    return deliver(request);
  }

  @Override
  public Outcome probe(Perform request) throws CallException {
    return deliver(request);
  }

  private Outcome deliver(Perform request) throws CallException {
    CompletableFuture<Outcome> outcome = new CompletableFuture<>();
    String name = "signalbox-handover-" + calls.incrementAndGet();
    ActorRef<ConnectorCallDelivery.Message> delivery =
        system.systemActorOf(
            ConnectorCallDelivery.create(request, blobs, outcome), name, Props.empty());
    try {
      return outcome.get();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      delivery.tell(new ConnectorCallDelivery.Cancel());
      throw CallException.unknown("The call was interrupted because the gateway is stopping.");
    } catch (ExecutionException e) {
      throw CallException.unknown("Delivering the call to the connector failed: " + e.getCause());
    }
  }

  /**
   * Delivers one call to a connector and reports its outcome. A call that one connection rejects is
   * offered to the next. Once a connection has accepted the call, it is offered to no other.
   */
  private static final class ConnectorCallDelivery
      extends AbstractBehavior<ConnectorCallDelivery.Message> {
    /**
     * How long to wait for a connector that is briefly disconnected, for example because its node
     * failed.
     */
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);

    private static final Duration RETRY_DELAY = Duration.ofMillis(200);
    private static final Duration RETRY_AFTER = Duration.ofSeconds(5);

    /**
     * The time after which a connector has certainly abandoned the calls that were in flight when
     * it lost its connection.
     */
    private static final Duration ABANDON_DELAY = ConnectorFrame.IDLE_TIMEOUT.plusSeconds(2);

    /** The messages of this actor. */
    sealed interface Message {}

    private record ConnectionsChanged(Set<ActorRef<ConnectorCommand>> connections)
        implements Message {}

    private record ReadyToSend(ActorRef<ConnectorCommand> to, Perform request) implements Message {}

    private record ReplyReceived(ConnectorReply reply) implements Message {}

    private record Ended(Outcome outcome) implements Message {}

    private record Retry() implements Message {}

    private record ConnectTimedOut() implements Message {}

    private record ConnectionTerminated() implements Message {}

    /** The caller no longer waits for the outcome. */
    record Cancel() implements Message {}

    private final TimerScheduler<Message> timers;
    private final Perform request;
    private final BlobStore blobs;
    private final String connectorName;
    private final CompletableFuture<Outcome> outcome;
    private final ActorRef<ConnectorReply> replyAdapter;
    private final Set<ActorRef<ConnectorCommand>> tried = new HashSet<>();
    private Set<ActorRef<ConnectorCommand>> connected = Set.of();
    private Optional<ActorRef<ConnectorCommand>> currentConnection = Optional.empty();
    private String lastFailure;

    private ConnectorCallDelivery(
        ActorContext<Message> context,
        TimerScheduler<Message> timers,
        Perform request,
        BlobStore blobs,
        CompletableFuture<Outcome> outcome) {
      super(context);
      this.timers = timers;
      this.request = request;
      this.blobs = blobs;
      this.outcome = outcome;
      this.connectorName = request.tool().orElseThrow().connector().orElseThrow();
      this.lastFailure = "no connector " + connectorName + " is connected";
      this.replyAdapter = context.messageAdapter(ConnectorReply.class, ReplyReceived::new);
      var key = ConnectorCommand.of(new ConnectorId(request.run().tenant(), connectorName));
      var listener =
          context.messageAdapter(
              Receptionist.Listing.class,
              it -> new ConnectionsChanged(it.getServiceInstances(key)));
      context.getSystem().receptionist().tell(Receptionist.subscribe(key, listener));
      long remaining =
          Math.max(0, Duration.between(NodeClock.now(), request.leaseUntil()).toMillis());
      timers.startSingleTimer(
          new ConnectTimedOut(),
          Duration.ofMillis(Math.min(remaining, CONNECT_TIMEOUT.toMillis())));
      timers.startSingleTimer(
          new Ended(new Outcome.Unknown("Connector " + connectorName + " gave no answer in time.")),
          ABANDON_DELAY.plusMillis(remaining));
    }

    static Behavior<Message> create(
        Perform request, BlobStore blobs, CompletableFuture<Outcome> outcome) {
      return Behaviors.setup(
          context ->
              Behaviors.withTimers(
                  timers -> new ConnectorCallDelivery(context, timers, request, blobs, outcome)));
    }

    @Override
    public Receive<Message> createReceive() {
      return newReceiveBuilder()
          .onMessage(ConnectionsChanged.class, this::onConnectionsChanged)
          .onMessage(ReadyToSend.class, this::send)
          .onMessage(ReplyReceived.class, this::onReply)
          .onMessage(Retry.class, _ -> retry())
          .onMessage(ConnectTimedOut.class, _ -> onConnectTimeout())
          .onMessage(
              ConnectionTerminated.class,
              _ -> onConnectionLost("the gateway node that it was connected to is gone"))
          .onMessage(Ended.class, it -> complete(it.outcome()))
          .onMessage(Cancel.class, _ -> Behaviors.stopped())
          .onSignal(PostStop.class, _ -> onStop())
          .build();
    }

    private Behavior<Message> onConnectionsChanged(ConnectionsChanged update) {
      connected = update.connections();
      return offer();
    }

    /** Offers the call to a random connection that has not been tried, which spreads the load. */
    private Behavior<Message> offer() {
      if (currentConnection.isPresent()) {
        return this;
      }
      List<ActorRef<ConnectorCommand>> remaining = new ArrayList<>(connected);
      remaining.removeAll(tried);
      if (remaining.isEmpty()) {
        timers.startSingleTimer(
            new Retry(),
            RETRY_DELAY.plusMillis(ThreadLocalRandom.current().nextLong(RETRY_DELAY.toMillis())));
        return this;
      }
      var next = remaining.get(ThreadLocalRandom.current().nextInt(remaining.size()));
      tried.add(next);
      currentConnection = Optional.of(next);
      getContext().watchWith(next, new ConnectionTerminated());
      if (next.path().address().hasLocalScope()) {
        return send(new ReadyToSend(next, request));
      }
      getContext()
          .pipeToSelf(
              blobs.externalize(request.run().tenant(), request),
              (offloaded, failure) ->
                  failure == null
                      ? new ReadyToSend(next, offloaded)
                      : new ReplyReceived(
                          new ConnectorReply.NotTaken("a large value could not be stored")));
      return this;
    }

    private Behavior<Message> send(ReadyToSend ready) {
      ready.to().tell(new ConnectorCommand.Carry(ready.request(), replyAdapter));
      return this;
    }

    private Behavior<Message> retry() {
      tried.clear();
      return offer();
    }

    private Behavior<Message> onReply(ReplyReceived received) {
      return switch (received.reply()) {
        case ConnectorReply.Settled(Outcome offloaded) -> {
          getContext()
              .pipeToSelf(
                  blobs.resolve(request.run().tenant(), offloaded),
                  (resolved, failure) ->
                      new Ended(
                          failure == null
                              ? ConnectorOutcomeSanitizer.sanitize(resolved)
                              : new Outcome.Unknown(
                                  "The connector's result could not be loaded: " + failure)));
          yield this;
        }
        case ConnectorReply.NotTaken(String reason) -> {
          lastFailure = "connector " + connectorName + ": " + reason;
          currentConnection.ifPresent(getContext()::unwatch);
          currentConnection = Optional.empty();
          yield timers.isTimerActive(new ConnectTimedOut()) ? offer() : onConnectTimeout();
        }
        case ConnectorReply.Lost(String reason) -> onConnectionLost(reason);
      };
    }

    private Behavior<Message> onConnectTimeout() {
      if (currentConnection.isPresent()) {
        return this;
      }
      String detail = "The connector is unavailable, so nothing was sent: " + lastFailure + ".";
      var failure = new Outcome.Failed("communication", 503, detail, Optional.of(RETRY_AFTER));
      return complete(failure.withCode(ErrorCode.CONNECTOR_UNAVAILABLE));
    }

    /**
     * The connector may not have noticed the lost connection and may still send the call, so the
     * outcome is delayed. There is no delay if repeating the call is harmless.
     */
    private Behavior<Message> onConnectionLost(String reason) {
      String detail =
          "The connection to connector %s was lost with the call in flight: %s"
              .formatted(connectorName, reason);
      var unknown = new Ended(new Outcome.Unknown(detail));
      currentConnection.ifPresent(getContext()::unwatch);
      boolean safeToRepeat =
          request.mode() == Perform.Mode.PROBE
              || request.tool().orElseThrow().onUnknownOutcome() == OnUnknownOutcome.IDEMPOTENT;
      timers.startSingleTimer(unknown, safeToRepeat ? Duration.ZERO : ABANDON_DELAY);
      return this;
    }

    private Behavior<Message> complete(Outcome result) {
      outcome.complete(result);
      return Behaviors.stopped();
    }

    private Behavior<Message> onStop() {
      outcome.complete(new Outcome.Unknown("The gateway is stopping."));
      return this;
    }
  }

  /**
   * Sanitizes the outcome that a connector reports. Only the result or error of the call is
   * accepted, and nothing about budgets, limits or other runs. Any holder of the connector's
   * certificate can report arbitrary data, which must not break a run.
   */
  static final class ConnectorOutcomeSanitizer {
    private static final Set<String> ERROR_KINDS =
        Set.of(
            "communication",
            "timeout",
            "authentication",
            "authorization",
            "validation",
            "configuration",
            "runtime");

    /** The codes that a connector may report. The gateway's own decisions are not among them. */
    private static final Set<ErrorCode> CONNECTOR_CODES =
        Set.of(
            ErrorCode.ARGUMENTS_INVALID,
            ErrorCode.CIRCUIT_OPEN,
            ErrorCode.CONFIGURATION_INVALID,
            ErrorCode.DATASOURCE_UNAVAILABLE,
            ErrorCode.EGRESS_DENIED,
            ErrorCode.OVERLOADED,
            ErrorCode.PROCESS_FAILED,
            ErrorCode.RESULT_INVALID,
            ErrorCode.TOOL_ERROR,
            ErrorCode.SECRET_INVALID,
            ErrorCode.SECRET_MISSING,
            ErrorCode.SERVICE_UNREACHABLE,
            ErrorCode.TOOL_CHANGED,
            ErrorCode.TOOL_NOT_FOUND);

    private static final Duration MAX_RETRY_AFTER = Duration.ofDays(1);
    private static final int MAX_DETAIL_LENGTH = 4_000;

    static Outcome sanitize(Outcome reported) {
      return switch (reported) {
        case Outcome.Succeeded done when done.result() != null -> {
          var note = done.note().map(ConnectorOutcomeSanitizer::truncate);
          yield new Outcome.Succeeded(done.result(), ToolOutcomes.ONE_CALL, note);
        }
        case Outcome.Succeeded _ -> new Outcome.Unknown("The connector returned no result.");
        case Outcome.Failed failure -> sanitize(failure);
        case Outcome.Unknown unknown ->
            new Outcome.Unknown(
                    truncate(unknown.detail()),
                    unknown.answer().map(ConnectorOutcomeSanitizer::sanitize),
                    unknown.repeats())
                .withCode(
                    acceptedCode(unknown.code(), 0, unknown.detail())
                        .orElse(ErrorCode.OUTCOME_UNKNOWN));
        case Outcome.Absent absent -> absent;
      };
    }

    private static Outcome.Failed sanitize(Outcome.Failed no) {
      String kind = no.kind() != null && ERROR_KINDS.contains(no.kind()) ? no.kind() : "runtime";
      int status = no.status() >= 300 && no.status() < 600 ? no.status() : 502;
      var retryAfter = no.retryAfter().flatMap(ConnectorOutcomeSanitizer::clampRetryAfter);
      var failure = new Outcome.Failed(kind, status, truncate(no.detail()), retryAfter);
      return acceptedCode(no.code(), no.status(), no.detail())
          .map(failure::withCode)
          .orElse(failure);
    }

    private static Optional<ErrorCode> acceptedCode(
        Optional<String> code, int status, String detail) {
      return LegacyErrorPhrases.resolve(code, status, truncate(detail))
          .filter(CONNECTOR_CODES::contains);
    }

    private static Optional<Duration> clampRetryAfter(Duration retryAfter) {
      return retryAfter.isNegative()
          ? Optional.empty()
          : Optional.of(retryAfter.compareTo(MAX_RETRY_AFTER) < 0 ? retryAfter : MAX_RETRY_AFTER);
    }

    private static String truncate(String detail) {
      String text = Objects.requireNonNullElse(detail, "The connector gave no reason.");
      return text.length() <= MAX_DETAIL_LENGTH
          ? text
          : text.substring(0, MAX_DETAIL_LENGTH) + "...";
    }
  }
}
