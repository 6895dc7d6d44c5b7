package io.signalbox.agents.tool.mcp;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.agents.tool.mcp.wire.McpConnectionLostException;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.support.concurrent.Blocking;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a server of revision 2026-07-28 answer like one with sessions. It supplies the input that a
 * result asks for, and holds a stream open for each subscribed resource. Methods block.
 */
final class McpStatelessAdapter {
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
