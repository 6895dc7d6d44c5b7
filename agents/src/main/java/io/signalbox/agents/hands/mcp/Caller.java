package io.signalbox.agents.hands.mcp;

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
final class Caller {
  private static final TypeRef<JsonNode> TREE = new TypeRef<>() {};
  private static final int NOT_FOUND = -32601;
  private static final int INTERNAL = -32603;

  private final Link link;
  private final SessionDoor sessions;
  private final Duration patience;
  private final List<String> runs = new ArrayList<>();

  Caller(Link link, SessionDoor sessions, Duration patience) {
    this.link = link;
    this.sessions = sessions;
    this.patience = patience;
  }

  synchronized void began(String run) {
    runs.add(run);
  }

  synchronized void ended(String run) {
    runs.remove(run);
  }

  /**
   * A server does not state which call a message belongs to, so the latest call in flight is
   * assumed.
   */
  private synchronized Optional<String> latest() {
    return runs.isEmpty() ? Optional.empty() : Optional.of(runs.getLast());
  }

  /**
   * A progress notification names its run. Resource updates belong to no run, and all other
   * messages belong to the latest call.
   */
  private Optional<String> run(String method, JsonNode params) {
    return method.equals("notifications/progress")
        ? Optional.of(params.path("progressToken").asText())
        : method.equals("notifications/resources/updated") ? Optional.empty() : latest();
  }

  void tell(String method, JsonNode params) {
    link.entity()
        .ifPresent(
            it ->
                sessions.tell(it, new McpSessionCommand.Tell(run(method, params), method, params)));
  }

  CompletionStage<JsonNode> ask(String method, JsonNode params) {
    if (link.entity().isEmpty()) {
      return CompletableFuture.failedStage(
          error(NOT_FOUND, "This call has no client session that could answer " + method + "."));
    }
    return sessions
        .ask(link.entity().get(), latest(), method, params, patience)
        .exceptionally(
            failure -> {
              throw error(INTERNAL, "The client did not answer: " + failure.getMessage());
            })
        .thenApply(
            reply -> {
              if (reply.result().isPresent()) {
                return reply.result().get();
              }
              JsonNode no = reply.error().orElseThrow();
              throw error(no.path("code").asInt(INTERNAL), no.path("message").asText());
            });
  }

  /** Returns the handlers of the requests that a server may send. */
  Map<String, RequestHandler<?>> asked() {
    Map<String, RequestHandler<?>> handlers = new HashMap<>();
    handlers.put("ping", _ -> Mono.just(Map.of()));
    for (String method : List.of("sampling/createMessage", "elicitation/create", "roots/list")) {
      handlers.put(
          method,
          params ->
              Mono.fromCompletionStage(
                  () -> ask(method, Transports.MAPPER.convertValue(params, TREE))));
    }
    return handlers;
  }

  /**
   * Returns the handlers of the notifications that a server may send.
   *
   * @param changed runs when the server's tools, prompts or resources change
   */
  Map<String, NotificationHandler> told(Runnable changed) {
    Map<String, NotificationHandler> handlers = new HashMap<>();
    for (String kind : List.of("tools", "prompts", "resources")) {
      handlers.put("notifications/" + kind + "/list_changed", _ -> Mono.fromRunnable(changed));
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
              Mono.fromRunnable(() -> tell(method, Transports.MAPPER.convertValue(params, TREE))));
    }
    return handlers;
  }

  private static McpError error(int code, String message) {
    return McpError.builder(code).message(message).build();
  }
}
