package io.signalbox.agents.tool.mcp;

import com.fasterxml.jackson.databind.JsonNode;
import io.modelcontextprotocol.json.TypeRef;
import io.modelcontextprotocol.spec.McpClientSession.NotificationHandler;
import io.modelcontextprotocol.spec.McpClientSession.RequestHandler;
import io.modelcontextprotocol.spec.McpError;
import io.signalbox.protocol.mcp.McpSessionCommand;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import reactor.core.publisher.Mono;

/**
 * Relays an MCP server's requests and notifications to the client session behind a connection. A
 * shared connection has no client, so its requests fail.
 */
final class McpClientRelay {
  private static final TypeRef<JsonNode> JSON_TYPE = new TypeRef<>() {};
  private static final int METHOD_NOT_FOUND = -32601;
  private static final int INTERNAL_ERROR = -32603;

  private final McpConnectionKey connectionKey;
  private final McpSessionClient sessions;
  private final Duration timeout;
  private final List<String> activeRuns = new ArrayList<>();

  McpClientRelay(McpConnectionKey connectionKey, McpSessionClient sessions, Duration timeout) {
    this.connectionKey = connectionKey;
    this.sessions = sessions;
    this.timeout = timeout;
  }

  synchronized void callStarted(String run) {
    activeRuns.add(run);
  }

  synchronized void callEnded(String run) {
    activeRuns.remove(run);
  }

  /**
   * A server does not state which call a message belongs to, so the latest call in flight is
   * assumed.
   */
  private synchronized Optional<String> latestRun() {
    return activeRuns.isEmpty() ? Optional.empty() : Optional.of(activeRuns.getLast());
  }

  /**
   * A progress notification names its run. Resource updates belong to no run, and all other
   * messages belong to the latest call.
   */
  private Optional<String> runFor(String method, JsonNode params) {
    return method.equals("notifications/progress")
        ? Optional.of(params.path("progressToken").asText())
        : method.equals("notifications/resources/updated") ? Optional.empty() : latestRun();
  }

  void forwardNotification(String method, JsonNode params) {
    connectionKey
        .sessionEntityId()
        .ifPresent(
            it ->
                sessions.tell(
                    it, new McpSessionCommand.Tell(runFor(method, params), method, params)));
  }

  CompletionStage<JsonNode> forwardRequest(String method, JsonNode params) {
    if (connectionKey.sessionEntityId().isEmpty()) {
      return CompletableFuture.failedStage(
          error(
              METHOD_NOT_FOUND,
              "This call has no client session that could answer " + method + "."));
    }
    return sessions
        .ask(connectionKey.sessionEntityId().get(), latestRun(), method, params, timeout)
        .exceptionally(
            failure -> {
              throw error(INTERNAL_ERROR, "The client did not answer: " + failure.getMessage());
            })
        .thenApply(
            reply -> {
              if (reply.result().isPresent()) {
                return reply.result().get();
              }
              JsonNode error = reply.error().orElseThrow();
              throw error(error.path("code").asInt(INTERNAL_ERROR), error.path("message").asText());
            });
  }

  /** Returns the handlers of the requests that a server may send. */
  Map<String, RequestHandler<?>> requestHandlers() {
    Map<String, RequestHandler<?>> handlers = new HashMap<>();
    handlers.put("ping", _ -> Mono.just(Map.of()));
    for (String method : List.of("sampling/createMessage", "elicitation/create", "roots/list")) {
      handlers.put(
          method,
          params ->
              Mono.fromCompletionStage(
                  () ->
                      forwardRequest(
                          method, McpTransports.MAPPER.convertValue(params, JSON_TYPE))));
    }
    return handlers;
  }

  /**
   * Returns the handlers of the notifications that a server may send.
   *
   * @param onListChanged runs when the server's tools, prompts or resources change
   */
  Map<String, NotificationHandler> notificationHandlers(Runnable onListChanged) {
    Map<String, NotificationHandler> handlers = new HashMap<>();
    for (String kind : List.of("tools", "prompts", "resources")) {
      handlers.put(
          "notifications/" + kind + "/list_changed", _ -> Mono.fromRunnable(onListChanged));
    }
    for (String method :
        List.of(
            "notifications/message",
            "notifications/progress",
            "notifications/resources/updated",
            "notifications/elicitation/complete")) {
      handlers.put(
          method,
          params ->
              Mono.fromRunnable(
                  () ->
                      forwardNotification(
                          method, McpTransports.MAPPER.convertValue(params, JSON_TYPE))));
    }
    return handlers;
  }

  private static McpError error(int code, String message) {
    return McpError.builder(code).message(message).build();
  }
}
