package io.signalbox.agents.tool.mcp;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.agents.tool.mcp.wire.McpConnectionLostException;
import io.signalbox.agents.tool.mcp.wire.McpTransport;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.outage.NodeClock;
import io.signalbox.protocol.support.cluster.CancellationSignal;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.protocol.support.net.RequestNotSentException;
import io.signalbox.protocol.trace.Traces;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import kamon.Kamon;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Speaks JSON-RPC over a transport: it matches responses to requests, enforces timeouts, and passes
 * the server's own messages to the relay. Methods block and are thread-safe.
 */
final class McpRpcChannel {
  private static final Logger LOG = LoggerFactory.getLogger(McpRpcChannel.class);
  private static final Duration NOTIFY_TIMEOUT = Duration.ofSeconds(6);
  private static final Duration CANCEL_TIMEOUT = Duration.ofSeconds(2);
  private static final int MAX_SERVER_REQUESTS = 100;

  /** A stream that is read to its end leaves its HTTP connection reusable. */
  private static final Executor AFTER_DRAINING =
      CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS);

  private final McpTransport transport;
  private final McpClientRelay relay;
  private final AtomicLong lastId = new AtomicLong();
  private final Map<String, CompletableFuture<JsonNode>> pending = new ConcurrentHashMap<>();
  private final Semaphore serverRequests = new Semaphore(MAX_SERVER_REQUESTS);
  private final CompletableFuture<String> endReason = new CompletableFuture<>();

  private interface TransportStep {
    void run() throws IOException, InterruptedException;
  }

  McpRpcChannel(McpTransport transport, McpClientRelay relay) {
    this.transport = transport;
    this.relay = relay;
    transport.connect(it -> receive(it, Optional.empty()), this::end);
  }

  /**
   * Returns the result of a request. The messages on the request's own stream belong to the run.
   */
  JsonNode request(McpServerRequest request, Map<String, String> headers) {
    var _ = request.remaining(); // Nothing is sent after the deadline.
    String method = request.method();
    long id = lastId.incrementAndGet();
    JsonNode message =
        message().put("id", id).put("method", method).set("params", request.params());
    CompletableFuture<JsonNode> response = new CompletableFuture<>();
    pending.put(Long.toString(id), response);
    try {
      if (hasEnded()) {
        throw new McpConnectionLostException(endReason.join(), false);
      }
      Map<String, String> traced = new HashMap<>(headers);
      if (request.run().isPresent()) {
        // The conventions add these to the tool's span instead of opening another one.
        Kamon.currentSpan()
            .tag("mcp.method.name", method)
            .tag("jsonrpc.request.id", Long.toString(id));
        Traces.propagate(traced::put);
      }
      var outgoing =
          new McpTransport.Outgoing(
              message, traced, it -> receive(it, request.run()), () -> !response.isDone());
      boolean isStateless = headers.containsValue(McpHandshake.STATELESS_VERSION);
      Runnable cancel =
          () -> {
            if (isStateless) {
              response.cancel(false); // That revision cancels by closing the request's stream.
            } else {
              notifyCancelled(id); // A server that finishes anyway still reports the outcome.
            }
          };
      try (var _ =
          CancellationSignal.current().onCancel(request.run().isPresent() ? cancel : () -> {})) {
        return await(() -> transport.send(outgoing), response, request.deadline());
      }
    } finally {
      pending.remove(Long.toString(id));
      if (response.isCancelled() && !method.equals("initialize")) {
        notifyCancelled(id);
      }
    }
  }

  private void notifyCancelled(long id) {
    JsonNode reason =
        Json.object().put("requestId", id).put("reason", "The caller stopped waiting.");
    tryTo(() -> notify("notifications/cancelled", reason, Map.of(), CANCEL_TIMEOUT));
  }

  void notify(String method, JsonNode params, Map<String, String> headers, Duration timeout) {
    send(message().put("method", method).set("params", params), headers, timeout);
  }

  private void send(JsonNode message, Map<String, String> headers, Duration timeout) {
    run(
        () -> transport.send(new McpTransport.Outgoing(message, headers, _ -> {}, () -> false)),
        timeout);
  }

  private void receive(JsonNode message, Optional<RunId> run) {
    if (!message.has("method")) {
      Optional.ofNullable(pending.get(message.path("id").asText()))
          .ifPresent(it -> complete(it, message));
    } else if (!message.hasNonNull("id")) {
      relay.forwardNotification(message, run);
    } else if (serverRequests.tryAcquire()) {
      Thread.startVirtualThread(() -> answer(message, run));
    } else {
      end("it made more than " + MAX_SERVER_REQUESTS + " requests at once");
    }
  }

  private static void complete(CompletableFuture<JsonNode> response, JsonNode message) {
    if (message.hasNonNull("error")) {
      response.completeExceptionally(new McpRpcException(message.path("error")));
    } else if (message.has("result")) {
      response.complete(message.hasNonNull("result") ? message.path("result") : Json.object());
    }
  }

  private void answer(JsonNode request, Optional<RunId> run) {
    ObjectNode response = message().set("id", request.path("id"));
    try {
      response.set("result", relay.forwardRequest(request, run));
    } catch (McpRpcException e) {
      response.set("error", e.error());
    }
    tryTo(() -> send(response, Map.of(), NOTIFY_TIMEOUT));
    serverRequests.release();
  }

  private void end(String reason) {
    endReason.complete(reason);
    pending
        .values()
        .forEach(it -> it.completeExceptionally(new McpConnectionLostException(reason, true)));
  }

  boolean hasSession() {
    return transport.hasSession();
  }

  boolean hasEnded() {
    return endReason.isDone();
  }

  /** Fails the requests in flight and ends the session. */
  void close() {
    end("the connection was closed");
    tryTo(() -> run(transport::close, NOTIFY_TIMEOUT));
  }

  private static void run(TransportStep step, Duration timeout) {
    CompletableFuture<Boolean> done = new CompletableFuture<>();
    Instant deadline = NodeClock.now().plus(timeout);
    await(
        () -> {
          step.run();
          done.complete(true);
        },
        done,
        () -> deadline);
  }

  /** Runs the step on its own thread, and cancels the result if the wait ends without it. */
  private static <T> T await(
      TransportStep step, CompletableFuture<T> result, Supplier<Instant> deadline) {
    CompletableFuture<Throwable> timeout = new CompletableFuture<>();
    Thread worker =
        Thread.startVirtualThread(
            () -> {
              try {
                step.run();
              } catch (IOException | InterruptedException | RuntimeException e) {
                result.completeExceptionally(e);
                McpErrorMapper.findCause(e, RequestNotSentException.class)
                    .ifPresent(timeout::complete);
              }
              timeout.complete(new TimeoutException());
            });
    try {
      while (!result.isDone() && NodeClock.now().isBefore(deadline.get())) {
        Blocking.awaitDone(result, Duration.between(NodeClock.now(), deadline.get()));
      }
      if (result.cancel(false)) {
        // A request that has not left yet must not be sent after its lease.
        worker.interrupt();
        // Only the worker knows whether the request has left.
        Blocking.awaitDone(timeout, Duration.ofSeconds(1));
        throw new CompletionException(timeout.getNow(new TimeoutException()));
      }
      return Blocking.join(result);
    } finally {
      result.cancel(false);
      AFTER_DRAINING.execute(worker::interrupt);
    }
  }

  private static void tryTo(Runnable send) {
    try {
      send.run();
    } catch (RuntimeException e) {
      LOG.debug("An MCP server did not accept a message: {}", e.toString());
    }
  }

  private static ObjectNode message() {
    return Json.object().put("jsonrpc", "2.0");
  }
}
