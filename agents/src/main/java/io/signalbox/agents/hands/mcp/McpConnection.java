package io.signalbox.agents.hands.mcp;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.modelcontextprotocol.client.McpAsyncClient;
import io.modelcontextprotocol.json.TypeRef;
import io.modelcontextprotocol.spec.McpClientSession;
import io.modelcontextprotocol.spec.McpClientTransport;
import io.modelcontextprotocol.spec.McpError;
import io.signalbox.agents.hands.mcp.stdio.ProcessEnd;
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
  private static final Duration LONGEST = Duration.ofHours(1);
  private static final TypeRef<JsonNode> TREE = new TypeRef<>() {};
  private static final Map<String, String> LISTS =
      Map.of(
          "tools", "tools/list",
          "prompts", "prompts/list",
          "resources", "resources/list",
          "resourceTemplates", "resources/templates/list");

  private final McpSettings settings;
  private static final Duration GOODBYE = Duration.ofSeconds(2);

  private final McpClientTransport transport;
  private final McpClientSession session;
  private final Caller caller;
  private final AtomicInteger underWay = new AtomicInteger();
  private final AtomicBoolean left = new AtomicBoolean();
  private final AtomicReference<Optional<ProcessEnd>> end = new AtomicReference<>(Optional.empty());
  private final AtomicBoolean stale = new AtomicBoolean(true);
  private JsonNode hello = Json.object();
  private Map<String, String> pins = Map.of();
  private Instant listedAt = Instant.MIN;
  private volatile Instant usedAt = Instant.now();
  private volatile boolean broken;
  private volatile CompletableFuture<?> cancelled = CompletableFuture.completedFuture(null);

  private McpConnection(McpSettings settings, McpClientTransport transport, Caller caller) {
    this.settings = settings;
    this.caller = caller;
    this.transport = transport;
    this.session =
        new McpClientSession(
            LONGEST,
            new Numbered(transport),
            caller.asked(),
            caller.told(() -> stale.set(true)),
            connecting -> connecting);
    transport.setExceptionHandler(this::failed);
  }

  /** Fails pending requests when the server process exits, because no response can arrive. */
  private void failed(Throwable why) {
    if (why instanceof ProcessEnd ended) {
      end.set(Optional.of(ended));
      spoil();
      session.close();
    }
  }

  /** Connects and performs the initialization handshake. */
  static McpConnection open(
      McpSettings settings, McpClientTransport transport, Caller caller, JsonNode capabilities) {
    McpConnection connection = new McpConnection(settings, transport, caller);
    try {
      connection.greet(capabilities);
      return connection;
    } catch (RuntimeException e) {
      connection.close();
      throw e;
    }
  }

  private void greet(JsonNode capabilities) {
    ObjectNode params = Json.object().put("protocolVersion", VERSION);
    params.set("capabilities", capabilities);
    params.putObject("clientInfo").put("name", "signalbox").put("version", "0.1.0");
    hello = request("initialize", params, settings.connectTimeout());
    tell("notifications/initialized", Map.of()).block(settings.connectTimeout());
  }

  private String version() {
    return hello.path("protocolVersion").asText(VERSION);
  }

  /** Returns whether the server declared this capability. */
  boolean offers(String capability) {
    return hello.path("capabilities").has(capability);
  }

  /**
   * Sends a request and waits for the result. Throws the SDK's exceptions, or {@link ProcessEnd} if
   * the server process has exited.
   */
  JsonNode request(String method, JsonNode params, Duration patience) {
    usedAt = Instant.now();
    underWay.incrementAndGet();
    Numbered.Ticket id = new Numbered.Ticket();
    try {
      if (left.get()) {
        throw new ProcessEnd(
            end.get()
                .map(it -> String.valueOf(it.getMessage()))
                .orElse("the connection was closed"),
            false);
      }
      JsonNode result =
          session
              .sendRequest(method, params, TREE)
              .contextWrite(it -> it.put(Numbered.Ticket.class, id).putAll(spoken().readOnly()))
              .block(patience);
      return result == null ? Json.object() : result;
    } catch (RuntimeException e) {
      if (McpFaults.isAnswer(e)) {
        throw e;
      }
      Optional<ProcessEnd> ended = McpFaults.find(e, ProcessEnd.class).or(end::get);
      if (ended.isEmpty() && !method.equals("initialize")) {
        cancel(id.get());
      }
      throw ended.<RuntimeException>map(it -> it).orElse(e);
    } finally {
      usedAt = Instant.now();
      if (underWay.decrementAndGet() == 0 && broken) {
        leave();
      }
    }
  }

  /**
   * Tells the server that the response is no longer needed, so that it can stop working on the
   * request.
   */
  private void cancel(Object id) {
    cancelled =
        tell(
                "notifications/cancelled",
                Map.of("requestId", id, "reason", "The caller stopped waiting."))
            .timeout(GOODBYE)
            .onErrorComplete()
            .toFuture();
  }

  private Mono<Void> tell(String method, Map<String, Object> params) {
    return session.sendNotification(method, params).contextWrite(spoken());
  }

  private Context spoken() {
    return Context.of(McpAsyncClient.NEGOTIATED_PROTOCOL_VERSION, version());
  }

  /**
   * Sends a request for a run. Messages that the server sends in the meantime are attributed to
   * that run.
   */
  JsonNode request(String run, String method, JsonNode params, Duration patience) {
    caller.began(run);
    try {
      return request(method, params, patience);
    } finally {
      caller.ended(run);
    }
  }

  /** Lists the tools, prompts and resources that the server currently offers. */
  JsonNode offer() {
    stale.set(false);
    ObjectNode offer = Json.object();
    offer.set("serverInfo", hello.path("serverInfo"));
    offer.put("protocolVersion", version());
    if (hello.path("instructions").isTextual()) {
      offer.set("instructions", hello.path("instructions"));
    }
    offer.set("capabilities", hello.path("capabilities"));
    LISTS.forEach(
        (kind, method) -> {
          if (offers(kind.equals("resourceTemplates") ? "resources" : kind)) {
            offer.set(kind, all(kind, method));
          }
        });
    Map<String, String> seen = new HashMap<>();
    McpPins.items(offer).forEach((name, item) -> seen.put(name, McpPins.digest(item)));
    synchronized (this) {
      pins = Map.copyOf(seen);
      listedAt = Instant.now();
    }
    return offer;
  }

  private ArrayNode all(String kind, String method) {
    ArrayNode items = Json.object().putArray(kind);
    ObjectNode params = Json.object();
    do {
      JsonNode page = page(method, params);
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
  private JsonNode page(String method, ObjectNode params) {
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
  boolean holdsTo(String item, String pin) {
    Map<String, String> known;
    synchronized (this) {
      known = pins;
      if (listedAt.plus(settings.recheck()).isBefore(Instant.now())) {
        stale.set(true);
      }
    }
    if (stale.get()) {
      offer();
      synchronized (this) {
        known = pins;
      }
    }
    return pin.equals(known.get(item));
  }

  /**
   * Returns whether the listing must be refreshed, for example because the server announced a
   * change.
   */
  boolean isStale() {
    return stale.get();
  }

  Instant usedAt() {
    return usedAt;
  }

  boolean idle() {
    return underWay.get() == 0;
  }

  /**
   * Marks the connection as broken after a failure that a new connection may fix. It is closed when
   * the requests in flight have ended.
   */
  void spoil() {
    broken = true;
    if (underWay.get() == 0) {
      leave();
    }
  }

  private void leave() {
    if (left.compareAndSet(false, true)) {
      Thread.startVirtualThread(this::end);
    }
  }

  boolean broken() {
    return broken;
  }

  /** Closes the connection immediately, even if requests are in flight. */
  @Override
  public void close() {
    broken = true;
    session.close();
    if (left.compareAndSet(false, true)) {
      end();
    }
  }

  private void end() {
    try {
      cancelled.join(); // A cancellation has no effect if the connection closes first.
      transport.closeGracefully().contextWrite(spoken()).block(GOODBYE.multipliedBy(3));
    } catch (RuntimeException e) {
      LOG.debug("Could not close the connection to an MCP server gracefully: {}", e.toString());
    }
  }
}
