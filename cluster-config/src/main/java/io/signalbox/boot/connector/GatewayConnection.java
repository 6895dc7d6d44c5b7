package io.signalbox.boot.connector;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.signalbox.agents.tool.outcome.CallEnding;
import io.signalbox.agents.tool.outcome.OutcomeClassifier;
import io.signalbox.agents.tool.support.CallException;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.connector.ConnectorFrame;
import io.signalbox.protocol.connector.ConnectorId;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Perform;
import io.signalbox.protocol.support.net.OutboundClient;
import io.signalbox.protocol.tool.ToolRisk;
import java.net.http.WebSocket;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One connection to a gateway. A call does not outlive the connection on which it arrived. If the
 * connection ends or the gateway goes silent, calls that have not been sent are never sent.
 */
final class GatewayConnection implements WebSocket.Listener {
  private static final Logger LOG = LoggerFactory.getLogger(GatewayConnection.class);
  private static final Duration HEARTBEAT_INTERVAL = ConnectorFrame.IDLE_TIMEOUT.dividedBy(4);
  private static final long MAX_MESSAGE_LENGTH = 64L << 20;

  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final Map<String, Future<?>> inFlight = new ConcurrentHashMap<>();
  private final StringBuilder buffer = new StringBuilder();
  private final CompletableFuture<ConnectorFrame.Welcome> welcome = new CompletableFuture<>();
  private final CompletableFuture<String> leaving = new CompletableFuture<>();
  private final CompletableFuture<String> closed = new CompletableFuture<>();
  private final OutboundClient client;
  private final ConnectorCallExecutor executor;
  private final int maxConcurrent;
  private final GatewayClock clock;
  private CompletableFuture<?> lastSend = CompletableFuture.completedFuture(null);
  private volatile Optional<WebSocket> socket = Optional.empty();
  private volatile GatewayClock.RequestTime lastRequest;
  private volatile GatewayClock.RequestTime lastAnswered;

  GatewayConnection(
      OutboundClient client,
      ConnectorCallExecutor executor,
      int maxConcurrent,
      GatewayClock clock) {
    this.client = client;
    this.executor = executor;
    this.maxConcurrent = maxConcurrent;
    this.clock = clock;
    this.lastRequest = clock.requestTime();
    this.lastAnswered = lastRequest;
  }

  /** Identifies the connector and waits for the gateway's reply. */
  ConnectorId handshake(WebSocket webSocket, ConnectorFrame.Hello hello, Duration timeout)
      throws ExecutionException, TimeoutException, InterruptedException {
    socket = Optional.of(webSocket);
    var _ =
        closed.thenAccept(
            reason -> welcome.completeExceptionally(new IllegalStateException(reason)));
    lastRequest = clock.requestTime();
    send(hello);
    try {
      ConnectorId id = welcome.get(timeout.toMillis(), TimeUnit.MILLISECONDS).id();
      threads.execute(this::sendHeartbeats);
      return id;
    } catch (ExecutionException | TimeoutException | InterruptedException e) {
      terminate("the handshake did not complete");
      throw e;
    }
  }

  /** Completes with the reason once no new calls arrive on this connection. */
  CompletableFuture<String> leaving() {
    return leaving;
  }

  /** Completes with the reason once the connection is closed. */
  CompletableFuture<String> closed() {
    return closed;
  }

  /**
   * Asks the gateway to send no new calls. The gateway closes the connection after the last result.
   */
  void requestDrain(String reason) {
    send(new ConnectorFrame.Leaving(reason));
  }

  /**
   * Sends one heartbeat at a time, so that each reply can be matched to the time of its request.
   */
  private void sendHeartbeats() {
    while (!closed.isDone()) {
      if (clock.elapsedSince(lastAnswered).compareTo(ConnectorFrame.IDLE_TIMEOUT) > 0) {
        terminate("the gateway sent nothing for " + ConnectorFrame.IDLE_TIMEOUT.toSeconds() + " s");
        return;
      }
      if (lastRequest.equals(lastAnswered)) {
        lastRequest = clock.requestTime();
        send(new ConnectorFrame.Beat());
      }
      try {
        closed.get(HEARTBEAT_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
      } catch (TimeoutException _) {
        // The connection is still open.
      } catch (InterruptedException | ExecutionException e) {
        return;
      }
    }
  }

  @Override
  public @Nullable CompletionStage<?> onText(WebSocket webSocket, CharSequence part, boolean last) {
    buffer.append(part);
    if (buffer.length() > MAX_MESSAGE_LENGTH) {
      terminate("the gateway sent a message that exceeds the size limit");
      return null;
    }
    if (last) {
      String text = buffer.toString();
      buffer.setLength(0);
      try {
        onFrame(Json.MAPPER.readValue(text, ConnectorFrame.class));
      } catch (JsonProcessingException e) {
        terminate("the gateway sent a malformed frame: " + e.getOriginalMessage());
      }
    }
    webSocket.request(1);
    return null;
  }

  @Override
  public @Nullable CompletionStage<?> onClose(WebSocket webSocket, int status, String reason) {
    terminate(reason.isEmpty() ? "the gateway closed the connection" : reason);
    return null;
  }

  @Override
  public void onError(WebSocket webSocket, Throwable failure) {
    terminate("the connection was interrupted: " + failure.getMessage());
  }

  private void onFrame(ConnectorFrame frame) {
    switch (frame) {
      case ConnectorFrame.Welcome it -> {
        onGatewayTime(it.time());
        welcome.complete(it);
      }
      case ConnectorFrame.Echo it -> onGatewayTime(it.time());
      case ConnectorFrame.Carry it -> startCall(it);
      case ConnectorFrame.Abandon it -> abandon(it.call());
      case ConnectorFrame.Leaving it -> leaving.complete(it.why());
      case ConnectorFrame.Hello _, ConnectorFrame.Beat _, ConnectorFrame.Settled _ ->
          terminate("the gateway sent a frame that only connectors may send");
    }
  }

  private void onGatewayTime(Instant gateway) {
    clock.synchronize(lastRequest, gateway);
    lastAnswered = lastRequest;
  }

  private void startCall(ConnectorFrame.Carry it) {
    if (inFlight.size() >= maxConcurrent) {
      String detail =
          "The connector is at its limit of "
              + maxConcurrent
              + " concurrent calls, so nothing was sent.";
      var busy =
          new Outcome.Failed("communication", 503, detail, Optional.of(Duration.ofSeconds(1)));
      sendOutcome(it, busy.withCode(ErrorCode.OVERLOADED));
      return;
    }
    CompletableFuture<Void> registered = new CompletableFuture<>();
    Runnable task =
        () -> {
          registered.join(); // Otherwise the call could finish before it is registered.
          try {
            sendOutcome(it, execute(it.order()));
          } finally {
            inFlight.remove(it.call());
          }
        };
    inFlight.put(it.call(), threads.submit(task));
    registered.complete(null);
    if (closed.isDone()) {
      abandon(it.call());
    }
  }

  /**
   * Rejects a call that was read after a long pause of this process, because the gateway no longer
   * waits for it.
   */
  private Outcome execute(Perform request) {
    String late = "The call reached the connector too late, so nothing was sent.";
    return clock.elapsedSince(lastAnswered).compareTo(ConnectorFrame.IDLE_TIMEOUT) > 0
        ? new Outcome.Failed("timeout", 503, late, Optional.empty())
        : executor.execute(request);
  }

  private void abandon(String call) {
    Future<?> running = inFlight.remove(call);
    if (running != null) {
      running.cancel(true);
    }
  }

  private void sendOutcome(ConnectorFrame.Carry it, Outcome outcome) {
    String text = serialize(new ConnectorFrame.Settled(it.call(), outcome));
    long limit = welcome.join().limit();
    if (text.length() <= limit) {
      send(text);
      return;
    }
    boolean writes = it.order().tool().filter(tool -> tool.risk() == ToolRisk.READ).isEmpty();
    var error =
        CallException.error(
            "runtime", 502, "The response is longer than " + limit + " characters.");
    Outcome tooLong =
        OutcomeClassifier.of(writes, it.order()).classify(new CallEnding.ResultInvalid(error));
    send(serialize(new ConnectorFrame.Settled(it.call(), tooLong)));
  }

  private static String serialize(ConnectorFrame frame) {
    try {
      return Json.MAPPER.writeValueAsString(frame);
    } catch (JsonProcessingException e) {
      throw new IllegalStateException("Could not serialize a frame.", e);
    }
  }

  private void send(ConnectorFrame frame) {
    send(serialize(frame));
  }

  /**
   * Sends messages in sequence, because the socket accepts one only after the previous one has been
   * sent.
   */
  private synchronized void send(String text) {
    WebSocket webSocket = socket.orElseThrow();
    var sent = lastSend.thenCompose(_ -> webSocket.sendText(text, true));
    lastSend =
        sent.whenComplete(
            (_, failure) -> {
              if (failure != null) {
                terminate("the connection was interrupted: " + failure.getMessage());
              }
            });
  }

  private void terminate(String reason) {
    if (!closed.complete(reason)) {
      return;
    }
    leaving.complete(reason);
    if (!inFlight.isEmpty()) {
      LOG.warn("Abandoning {} calls in progress: {}", inFlight.size(), reason);
    }
    inFlight.keySet().forEach(this::abandon);
    socket.ifPresent(WebSocket::abort);
    threads.shutdownNow();
    client.close();
  }
}
