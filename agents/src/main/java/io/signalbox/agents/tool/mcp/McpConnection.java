package io.signalbox.agents.tool.mcp;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.common.collect.Maps;
import io.signalbox.agents.tool.mcp.wire.McpConnectionLostException;
import io.signalbox.agents.tool.mcp.wire.McpTransport;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.mcp.McpPins;
import io.signalbox.protocol.mcp.McpRequestHeaders;
import io.signalbox.protocol.mcp.McpTransportConfig;
import io.signalbox.protocol.outage.NodeClock;
import io.signalbox.protocol.support.cluster.CancellationSignal;
import io.signalbox.protocol.support.concurrent.Blocking;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import kamon.Kamon;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One session with an MCP server. Blocking methods must be called on virtual threads. Messages stay
 * JSON trees throughout, so that fields added by newer servers are preserved.
 */
final class McpConnection implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(McpConnection.class);
  private static final Map<String, String> LIST_METHODS =
      Map.of(
          "tools", "tools/list",
          "prompts", "prompts/list",
          "resources", "resources/list",
          "resourceTemplates", "resources/templates/list");

  private final McpSettings settings;
  private final McpConnectionKey key;
  private final McpClientRelay relay;
  private final McpHandshake server;
  private final Function<McpServerRequest, JsonNode> sender;
  private final McpSessionTracker.Session session = new McpSessionTracker.Session();
  private final AtomicInteger inFlight = new AtomicInteger();
  private final AtomicBoolean closed = new AtomicBoolean();
  private volatile Listing listing = new Listing(Map.of(), Map.of(), Instant.MIN, 0);
  private volatile Instant usedAt = NodeClock.now();
  private volatile boolean broken;

  /**
   * The digests of the server's items, and the number of changes that it had announced before.
   *
   * @param accountItems the items themselves, if the session belongs to a personal account
   */
  record Listing(
      Map<String, String> pins, Map<String, JsonNode> accountItems, Instant at, long changes) {}

  /** Connects and performs the handshake. */
  McpConnection(
      McpSettings settings, McpConnectionKey key, McpTransport transport, McpClientRelay relay) {
    this.settings = settings;
    this.key = key;
    this.relay = relay;
    this.server = McpHandshake.perform(key, transport, relay, settings.connectTimeout());
    JsonNode capabilities = key.owner().capabilities();
    this.sender =
        server.isStateless()
            ? new McpStatelessAdapter(server, relay, capabilities)::send
            : it -> server.send(it, capabilities);
  }

  /** Returns whether the server can keep state in this session, and no call has left any. */
  boolean isUnusedSession() {
    return server.channel().hasSession() && !session.mayHaveState;
  }

  boolean hasSession() {
    return server.channel().hasSession();
  }

  McpSessionTracker.Session session() {
    return session;
  }

  McpClientRelay relay() {
    return relay;
  }

  /** Returns whether the server declared this capability. */
  boolean hasCapability(String capability) {
    return server.description().path("capabilities").has(capability);
  }

  /** Sends a request that belongs to no run. */
  JsonNode request(String method, JsonNode params, Duration timeout) {
    return request(McpServerRequest.of(method, params, timeout));
  }

  /** Sends a request and waits for the result. {@link McpErrorMapper} interprets the exceptions. */
  JsonNode request(McpServerRequest request) {
    usedAt = NodeClock.now();
    inFlight.incrementAndGet();
    request.run().ifPresent(relay::callStarted);
    Kamon.currentSpan()
        .tag("mcp.protocol.version", server.version())
        .tag("network.transport", key.reach() instanceof McpTransportConfig.Stdio ? "pipe" : "tcp");
    try {
      JsonNode result = sender.apply(request);
      if (request.method().equals("tools/call") && server.channel().hasSession()) {
        session.mayHaveState = true;
      }
      return result;
    } catch (McpHttpException e) {
      if (e.isSessionExpired()
          || (e.maySessionBeExpired() && (request.method().equals("ping") || isSessionLost()))) {
        broken = true;
        session.isLost = true;
        throw e.asSessionExpired();
      }
      throw e;
    } catch (RuntimeException e) {
      if (e instanceof McpRpcException it) {
        Kamon.currentSpan().tag("rpc.response.status_code", it.error().path("code").asText());
      }
      // A session over HTTP outlasts a lost request, but a process that does not answer is
      // replaced. A cancelled request needs no answer.
      if (key.reach() instanceof McpTransportConfig.Stdio
          && !McpErrorMapper.isServerResponse(e)
          && !CancellationSignal.current().isCancelled()) {
        broken = true;
      }
      throw e;
    } finally {
      request.run().ifPresent(relay::callEnded);
      usedAt = NodeClock.now();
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
   * Lists what the server currently offers, except for an account's resources, which are private.
   */
  JsonNode listCatalog() {
    long changes = relay.listChanges();
    ObjectNode catalog = Json.object();
    catalog.set("serverInfo", server.serverInfo());
    catalog.put("protocolVersion", server.version());
    if (server.description().path("instructions").isTextual()) {
      catalog.set("instructions", server.description().path("instructions"));
    }
    catalog.set("capabilities", server.description().path("capabilities"));
    LIST_METHODS.forEach(
        (kind, method) -> {
          boolean isResource = kind.startsWith("resource");
          if (hasCapability(isResource ? "resources" : kind)) {
            boolean isPrivate = isResource && key.credential().isPresent();
            catalog.set(kind, isPrivate ? catalog.arrayNode() : listAll(kind, method));
          }
        });
    Map<String, JsonNode> items = McpPins.items(key.mask(catalog));
    var digests = Map.copyOf(Maps.transformValues(items, McpPins::digest));
    listing =
        new Listing(
            digests, key.credential().isPresent() ? items : Map.of(), NodeClock.now(), changes);
    return catalog;
  }

  /** Returns the items of all pages of a list. */
  ArrayNode listAll(String kind, String method) {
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
      page.path(kind).valueStream().filter(this::isUsable).forEach(items::add);
      if (items.size() > settings.maxItems()) {
        throw new IllegalStateException(
            "it offers more than %d %s".formatted(settings.maxItems(), kind));
      }
      params = Json.object().put("cursor", page.path("nextCursor").asText(""));
    } while (!params.path("cursor").asText().isEmpty());
    return items;
  }

  /** The stateless revision requires a client to leave out a tool whose headers it cannot send. */
  private boolean isUsable(JsonNode item) {
    boolean usable = !server.isStateless() || McpRequestHeaders.isValid(item.path("inputSchema"));
    if (!usable && listing.at().equals(Instant.MIN)) {
      LOG.warn(
          "Tool {} of MCP server '{}' is left out, because it has an invalid x-mcp-header.",
          item.path("name"),
          key.server());
    }
    return usable;
  }

  /** A server that has resources may not support the method for listing templates. */
  private JsonNode fetchPage(String method, ObjectNode params) {
    try {
      return request(method, params, settings.connectTimeout());
    } catch (McpRpcException | McpHttpException e) {
      if (method.equals("resources/templates/list")
          && McpErrorMapper.code(e) == McpRpcException.METHOD_NOT_FOUND) {
        return Json.object();
      }
      throw e;
    }
  }

  /** Returns what the server offers in this session. An outdated listing is refreshed first. */
  Listing currentListing() {
    Listing last = listing;
    if (last.changes() != relay.listChanges()
        || last.at().plus(settings.recheckInterval()).isBefore(NodeClock.now())) {
      try {
        listCatalog();
      } catch (RuntimeException e) {
        // A session that cannot even list is replaced, unless it is only busy or turned away.
        if (isIdle()
            && !(e instanceof UncheckedCallException)
            && !(e instanceof McpHttpException it && it.status() < 500)) {
          markBroken();
        }
        throw e;
      }
    }
    return listing;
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
      Thread.startVirtualThread(server.channel()::close);
    }
  }

  boolean isBroken() {
    return broken || server.channel().hasEnded();
  }

  /** Closes the connection immediately, even if requests are in flight. */
  @Override
  public void close() {
    broken = true;
    if (closed.compareAndSet(false, true)) {
      server.channel().close();
    }
  }

  /**
   * Makes a server of revision 2026-07-28 answer like one with sessions. It supplies the input that
   * a result asks for, and holds a stream open for each subscribed resource. Methods block.
   */
  private static final class McpStatelessAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(McpStatelessAdapter.class);
    private static final int MAX_ROUNDS = 20;
    private static final int MAX_SUBSCRIPTIONS = 100;
    private static final Duration LISTEN_DURATION = Duration.ofDays(1);
    private static final Duration LISTEN_PAUSE = Duration.ofSeconds(5);

    private final McpHandshake server;
    private final McpClientRelay relay;
    private final JsonNode capabilities;
    private final Map<String, Thread> subscriptions = new ConcurrentHashMap<>();

    McpStatelessAdapter(McpHandshake server, McpClientRelay relay, JsonNode capabilities) {
      this.server = server;
      this.relay = relay;
      this.capabilities = capabilities;
    }

    JsonNode send(McpServerRequest request) {
      String uri = request.params().path("uri").asText();
      switch (request.method()) {
        case "resources/subscribe" -> subscribe(uri);
        case "resources/unsubscribe" ->
            Optional.ofNullable(subscriptions.remove(uri)).ifPresent(Thread::interrupt);
        default -> {
          return sendRounds(request);
        }
      }
      return Json.object();
    }

    private JsonNode sendRounds(McpServerRequest request) {
      JsonNode result = server.send(request, capabilities);
      for (int round = 1; result.path("resultType").asText().equals("input_required"); round++) {
        if (round > MAX_ROUNDS) {
          throw new McpRpcException(
              McpRpcException.INTERNAL_ERROR,
              "The server asked for input more than " + MAX_ROUNDS + " times.");
        }
        try {
          result = server.send(withInput(request, result), capabilities);
        } catch (RuntimeException e) {
          // An earlier round may have had an effect, so no failure of this one shows that the call
          // had none.
          String reason = McpErrorMapper.describe(e);
          throw McpErrorMapper.isServerResponse(e)
              ? new McpRpcException(McpRpcException.INTERNAL_ERROR, reason)
              : new McpConnectionLostException(reason, true);
        }
      }
      return result instanceof ObjectNode it
          ? it.remove(List.of("resultType", "ttlMs", "cacheScope"))
          : result;
    }

    private McpServerRequest withInput(McpServerRequest request, JsonNode result) {
      ObjectNode params = request.params().deepCopy();
      for (var input : result.path("inputRequests").properties()) {
        params
            .withObjectProperty("inputResponses")
            .set(
                input.getKey(),
                relay.forwardRequest(input.getValue(), request.run(), request.remaining()));
      }
      if (result.hasNonNull("requestState")) {
        params.set("requestState", result.path("requestState"));
      }
      return request.withParams(params);
    }

    private void subscribe(String uri) {
      if (!server.description().at("/capabilities/resources/subscribe").asBoolean()) {
        throw new McpRpcException(
            McpRpcException.METHOD_NOT_FOUND, "The server does not offer subscriptions.");
      }
      if (subscriptions.size() >= MAX_SUBSCRIPTIONS) {
        throw new McpRpcException(
            McpRpcException.INTERNAL_ERROR,
            "This session has "
                + MAX_SUBSCRIPTIONS
                + " subscriptions at the server, which is the limit.");
      }
      subscriptions.computeIfAbsent(uri, _ -> Thread.startVirtualThread(() -> listen(uri)));
    }

    private void listen(String uri) {
      ObjectNode params = Json.object();
      params.putObject("notifications").putArray("resourceSubscriptions").add(uri);
      while (!server.channel().hasEnded() && !Thread.currentThread().isInterrupted()) {
        try {
          server.send(
              McpServerRequest.of("subscriptions/listen", params, LISTEN_DURATION), capabilities);
        } catch (RuntimeException e) {
          LOG.debug("A subscription at an MCP server was interrupted: {}", e.toString());
        }
        try {
          Blocking.pause(LISTEN_PAUSE);
        } catch (CancellationException _) {
          return;
        }
      }
    }
  }
}
