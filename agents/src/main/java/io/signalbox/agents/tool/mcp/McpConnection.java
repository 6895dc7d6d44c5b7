package io.signalbox.agents.tool.mcp;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.modelcontextprotocol.client.McpAsyncClient;
import io.modelcontextprotocol.json.TypeRef;
import io.modelcontextprotocol.spec.McpClientSession;
import io.modelcontextprotocol.spec.McpClientTransport;
import io.modelcontextprotocol.spec.McpError;
import io.signalbox.agents.tool.mcp.stdio.McpProcessExitedException;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.mcp.McpPins;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.core.publisher.Mono;
import reactor.util.context.Context;

/**
 * One session with an MCP server. Blocking methods must be called on virtual threads. Messages stay
 * JSON trees throughout, so that fields added by newer servers are preserved.
 */
final class McpConnection implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(McpConnection.class);
  private static final String VERSION = "2025-11-25";
  private static final Duration MAX_REQUEST_TIMEOUT = Duration.ofHours(1);
  private static final TypeRef<JsonNode> JSON_TYPE = new TypeRef<>() {};
  private static final Map<String, String> LIST_METHODS =
      Map.of(
          "tools", "tools/list",
          "prompts", "prompts/list",
          "resources", "resources/list",
          "resourceTemplates", "resources/templates/list");

  private final McpSettings settings;
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(2);

  private final McpClientTransport transport;
  private final McpClientSession session;
  private final McpClientRelay relay;
  private final AtomicInteger inFlight = new AtomicInteger();
  private final AtomicBoolean closed = new AtomicBoolean();
  private final AtomicReference<Optional<McpProcessExitedException>> processExit =
      new AtomicReference<>(Optional.empty());
  private final AtomicBoolean stale = new AtomicBoolean(true);
  private JsonNode initializeResult = Json.object();
  private Map<String, String> pins = Map.of();
  private Instant listedAt = Instant.MIN;
  private volatile Instant usedAt = Instant.now();
  private volatile boolean broken;
  private volatile CompletableFuture<?> cancelled = CompletableFuture.completedFuture(null);

  private McpConnection(McpSettings settings, McpClientTransport transport, McpClientRelay relay) {
    this.settings = settings;
    this.relay = relay;
    this.transport = transport;
    this.session =
        new McpClientSession(
            MAX_REQUEST_TIMEOUT,
            new RequestIdCapturingTransport(transport),
            relay.requestHandlers(),
            relay.notificationHandlers(() -> stale.set(true)),
            connecting -> connecting);
    transport.setExceptionHandler(this::onTransportError);
  }

  /** Fails pending requests when the server process exits, because no response can arrive. */
  private void onTransportError(Throwable error) {
    if (error instanceof McpProcessExitedException ended) {
      processExit.set(Optional.of(ended));
      markBroken();
      session.close();
    }
  }

  /** Connects and performs the initialization handshake. */
  static McpConnection open(
      McpSettings settings,
      McpClientTransport transport,
      McpClientRelay relay,
      JsonNode capabilities) {
    McpConnection connection = new McpConnection(settings, transport, relay);
    try {
      connection.initialize(capabilities);
      return connection;
    } catch (RuntimeException e) {
      connection.close();
      throw e;
    }
  }

  private void initialize(JsonNode capabilities) {
    ObjectNode params = Json.object().put("protocolVersion", VERSION);
    params.set("capabilities", capabilities);
    params.putObject("clientInfo").put("name", "signalbox").put("version", "0.1.0");
    initializeResult = request("initialize", params, settings.connectTimeout());
    sendNotification("notifications/initialized", Map.of()).block(settings.connectTimeout());
  }

  private String version() {
    return initializeResult.path("protocolVersion").asText(VERSION);
  }

  /** Returns whether the server declared this capability. */
  boolean hasCapability(String capability) {
    return initializeResult.path("capabilities").has(capability);
  }

  /**
   * Sends a request and waits for the result. Throws the SDK's exceptions, or {@link
   * McpProcessExitedException} if the server process has exited.
   */
  JsonNode request(String method, JsonNode params, Duration timeout) {
    usedAt = Instant.now();
    inFlight.incrementAndGet();
    RequestIdCapturingTransport.RequestIdHolder id =
        new RequestIdCapturingTransport.RequestIdHolder();
    try {
      if (closed.get()) {
        throw new McpProcessExitedException(
            processExit
                .get()
                .map(it -> String.valueOf(it.getMessage()))
                .orElse("the connection was closed"),
            false);
      }
      JsonNode result =
          session
              .sendRequest(method, params, JSON_TYPE)
              .contextWrite(
                  it ->
                      it.put(RequestIdCapturingTransport.RequestIdHolder.class, id)
                          .putAll(protocolContext().readOnly()))
              .block(timeout);
      return result == null ? Json.object() : result;
    } catch (RuntimeException e) {
      Optional<McpHttpException> doubtful =
          McpErrorMapper.findCause(e, McpHttpException.class)
              .filter(McpHttpException::maySessionBeExpired);
      if (doubtful.isPresent() && (method.equals("ping") || isSessionLost())) {
        throw doubtful.get().asSessionExpired();
      }
      if (McpErrorMapper.isServerResponse(e) || McpErrorMapper.isSessionExpired(e)) {
        throw e;
      }
      Optional<McpProcessExitedException> ended =
          McpErrorMapper.findCause(e, McpProcessExitedException.class).or(processExit::get);
      if (ended.isEmpty() && !method.equals("initialize")) {
        cancel(id.get());
      }
      throw ended.<RuntimeException>map(it -> it).orElse(e);
    } finally {
      usedAt = Instant.now();
      if (inFlight.decrementAndGet() == 0 && broken) {
        closeInBackground();
      }
    }
  }

  /** A server that rejects even a ping no longer knows the session. */
  private boolean isSessionLost() {
    try {
      request("ping", Json.object(), settings.connectTimeout());
      return false;
    } catch (RuntimeException e) {
      return McpErrorMapper.isSessionExpired(e);
    }
  }

  /**
   * Tells the server that the response is no longer needed, so that it can stop working on the
   * request.
   */
  private void cancel(Object id) {
    cancelled =
        sendNotification(
                "notifications/cancelled",
                Map.of("requestId", id, "reason", "The caller stopped waiting."))
            .timeout(CLOSE_TIMEOUT)
            .onErrorComplete()
            .toFuture();
  }

  private Mono<Void> sendNotification(String method, Map<String, Object> params) {
    return session.sendNotification(method, params).contextWrite(protocolContext());
  }

  private Context protocolContext() {
    return Context.of(McpAsyncClient.NEGOTIATED_PROTOCOL_VERSION, version());
  }

  /**
   * Sends a request for a run. Messages that the server sends in the meantime are attributed to
   * that run.
   */
  JsonNode request(String run, String method, JsonNode params, Duration timeout) {
    relay.callStarted(run);
    try {
      return request(method, params, timeout);
    } finally {
      relay.callEnded(run);
    }
  }

  /** Lists the tools, prompts and resources that the server currently offers. */
  JsonNode listCatalog() {
    stale.set(false);
    ObjectNode catalog = Json.object();
    catalog.set("serverInfo", initializeResult.path("serverInfo"));
    catalog.put("protocolVersion", version());
    if (initializeResult.path("instructions").isTextual()) {
      catalog.set("instructions", initializeResult.path("instructions"));
    }
    catalog.set("capabilities", initializeResult.path("capabilities"));
    LIST_METHODS.forEach(
        (kind, method) -> {
          if (hasCapability(kind.equals("resourceTemplates") ? "resources" : kind)) {
            catalog.set(kind, listAll(kind, method));
          }
        });
    Map<String, String> digests = new HashMap<>();
    McpPins.items(catalog).forEach((name, item) -> digests.put(name, McpPins.digest(item)));
    synchronized (this) {
      pins = Map.copyOf(digests);
      listedAt = Instant.now();
    }
    return catalog;
  }

  private ArrayNode listAll(String kind, String method) {
    ArrayNode items = Json.object().putArray(kind);
    ObjectNode params = Json.object();
    int pages = 0;
    do {
      // Empty pages never reach the limit on items.
      if (pages++ > settings.maxItems()) {
        throw new IllegalStateException(
            "its list of %s has more than %d pages".formatted(kind, settings.maxItems()));
      }
      JsonNode page = fetchPage(method, params);
      page.path(kind).forEach(items::add);
      if (items.size() > settings.maxItems()) {
        throw new IllegalStateException(
            "it offers more than %d %s".formatted(settings.maxItems(), kind));
      }
      params = Json.object().put("cursor", page.path("nextCursor").asText(""));
    } while (!params.path("cursor").asText().isEmpty());
    return items;
  }

  /** A server that has resources may not support the method for listing templates. */
  private JsonNode fetchPage(String method, ObjectNode params) {
    try {
      return request(method, params, settings.connectTimeout());
    } catch (McpError e) {
      if (method.equals("resources/templates/list") && e.getJsonRpcError().code() == -32601) {
        return Json.object();
      }
      throw e;
    }
  }

  /**
   * Returns whether the server's current definition of the item matches the pin. An outdated
   * listing is refreshed first.
   */
  boolean matchesPin(String item, String pin) {
    Map<String, String> currentPins;
    synchronized (this) {
      currentPins = pins;
      if (listedAt.plus(settings.recheckInterval()).isBefore(Instant.now())) {
        stale.set(true);
      }
    }
    if (stale.get()) {
      listCatalog();
      synchronized (this) {
        currentPins = pins;
      }
    }
    return pin.equals(currentPins.get(item));
  }

  Instant usedAt() {
    return usedAt;
  }

  boolean isIdle() {
    return inFlight.get() == 0;
  }

  /**
   * Marks the connection as broken after a failure that a new connection may fix. It is closed when
   * the requests in flight have ended.
   */
  void markBroken() {
    broken = true;
    if (inFlight.get() == 0) {
      closeInBackground();
    }
  }

  private void closeInBackground() {
    if (closed.compareAndSet(false, true)) {
      Thread.startVirtualThread(this::closeTransport);
    }
  }

  boolean isBroken() {
    return broken;
  }

  /** Closes the connection immediately, even if requests are in flight. */
  @Override
  public void close() {
    broken = true;
    session.close();
    if (closed.compareAndSet(false, true)) {
      closeTransport();
    }
  }

  private void closeTransport() {
    try {
      cancelled.join(); // A cancellation has no effect if the connection closes first.
      transport
          .closeGracefully()
          .contextWrite(protocolContext())
          .block(CLOSE_TIMEOUT.multipliedBy(3));
    } catch (RuntimeException e) {
      LOG.debug("Could not close the connection to an MCP server gracefully: {}", e.toString());
    }
  }
}
