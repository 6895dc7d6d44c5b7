package io.signalbox.agents.tool.mcp;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.mcp.McpResourceUris;
import io.signalbox.protocol.mcp.McpSessionCommand;
import io.signalbox.protocol.outage.NodeClock;
import io.signalbox.protocol.support.concurrent.Blocking;
import java.time.Duration;
import java.time.Instant;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Relays a server's requests and notifications to the client whose call caused them. A message
 * never reaches a client other than those of the connection's owner.
 */
final class McpClientRelay {
  private static final Set<String> REQUESTS =
      Set.of("sampling/createMessage", "elicitation/create", "roots/list");

  private final McpConnectionKey key;
  private final McpSessionClient sessions;
  private final Duration clientTimeout;
  private final Runnable onListChanged;
  private final Deque<RunId> activeRuns = new ConcurrentLinkedDeque<>();
  private final Map<RunId, Instant> progress = new ConcurrentHashMap<>();
  private final AtomicLong listChanges = new AtomicLong();
  private volatile Optional<McpResourceUris> subscribed = Optional.empty();

  McpClientRelay(
      McpConnectionKey key,
      McpSessionClient sessions,
      Duration clientTimeout,
      Runnable onListChanged) {
    this.key = key;
    this.sessions = sessions;
    this.clientTimeout = clientTimeout;
    this.onListChanged = onListChanged;
  }

  void callStarted(RunId run) {
    activeRuns.add(run);
  }

  void callEnded(RunId run) {
    activeRuns.remove(run);
    progress.keySet().retainAll(activeRuns);
  }

  /** Returns when the server last reported progress on a call of the run. */
  Instant lastProgress(RunId run) {
    return progress.getOrDefault(run, Instant.MIN);
  }

  /** Returns how often the server has announced a change of its tools, prompts or resources. */
  long listChanges() {
    return listChanges.get();
  }

  /** Relays updates of resources from now on, under their URIs at the gateway. */
  void relayUpdates(McpResourceUris uris) {
    subscribed = Optional.of(uris);
  }

  /**
   * Forwards a notification without blocking.
   *
   * @param run the run on whose stream the message arrived, if the transport can tell
   */
  void forwardNotification(JsonNode message, Optional<RunId> run) {
    String method = message.path("method").asText();
    ObjectNode params = paramsOf(message);
    switch (method) {
      case "notifications/tools/list_changed",
          "notifications/prompts/list_changed",
          "notifications/resources/list_changed" -> {
        listChanges.incrementAndGet();
        onListChanged.run();
      }
      case "notifications/progress" -> {
        RunId named = new RunId(key.tenant(), params.path("progressToken").asText());
        if (activeRuns.contains(named)) {
          progress.put(named, NodeClock.now());
          tell(Optional.of(named), method, params);
        }
      }
      case "notifications/resources/updated" ->
          subscribed
              .map(it -> it.toGateway(params.path("uri").asText()))
              .ifPresent(uri -> tell(Optional.empty(), method, params.put("uri", uri)));
      case "notifications/message", "notifications/elicitation/complete" ->
          tell(run.or(this::latestRun), method, params);
      default -> {} // The others concern only the server's exchange with the gateway.
    }
  }

  private void tell(Optional<RunId> run, String method, JsonNode params) {
    findSession(run)
        .ifPresent(
            it ->
                sessions.tell(it, new McpSessionCommand.Tell(run.map(RunId::id), method, params)));
  }

  /** Waits for the client's result, or throws {@link McpRpcException}. */
  JsonNode forwardRequest(JsonNode request, Optional<RunId> run) {
    return forwardRequest(request, run.or(this::latestRun), clientTimeout);
  }

  JsonNode forwardRequest(JsonNode request, Optional<RunId> run, Duration maxWait) {
    String method = request.path("method").asText();
    if (method.equals("ping")) {
      return Json.object();
    }
    if (method.equals("roots/list") && key.owner() instanceof McpSessionOwner.OfGateway) {
      return Json.tree(Map.of("roots", List.of()));
    }
    String missing = "This call has no client session that could answer " + method + ".";
    String session =
        findSession(run)
            .filter(_ -> REQUESTS.contains(method))
            .orElseThrow(() -> new McpRpcException(McpRpcException.METHOD_NOT_FOUND, missing));
    Duration timeout = maxWait.compareTo(clientTimeout) < 0 ? maxWait : clientTimeout;
    McpSessionCommand.ClientReply reply;
    try {
      reply =
          Blocking.join(
              sessions.ask(session, run.map(RunId::id), method, paramsOf(request), timeout));
    } catch (RuntimeException _) {
      throw new McpRpcException(McpRpcException.INTERNAL_ERROR, "The client did not answer.");
    }
    JsonNode error = reply.error().orElseGet(Json::object);
    int code = error.path("code").asInt(McpRpcException.INTERNAL_ERROR);
    String message = error.path("message").asText();
    return reply.result().orElseThrow(() -> new McpRpcException(code, message));
  }

  /** Guesses the cause of a message, unless the calls in flight may be those of several callers. */
  private Optional<RunId> latestRun() {
    return key.owner() instanceof McpSessionOwner.OfEveryone
        ? Optional.empty()
        : Optional.ofNullable(activeRuns.peekLast());
  }

  /** Returns the entity id of the client session for a message. */
  private Optional<String> findSession(Optional<RunId> run) {
    Optional<String> session =
        key.owner() instanceof McpSessionOwner.OfClient it
            ? Optional.of(it.session())
            : run.flatMap(McpSessionClient::sessionOf);
    return session.map(it -> key.tenant() + "|" + it);
  }

  private ObjectNode paramsOf(JsonNode message) {
    return key.mask(message.path("params")) instanceof ObjectNode params ? params : Json.object();
  }
}
