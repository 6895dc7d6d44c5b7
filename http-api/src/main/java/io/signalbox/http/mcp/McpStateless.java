package io.signalbox.http.mcp;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.wire.Answer;
import io.signalbox.http.wire.Call;
import io.signalbox.http.wire.Problem;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.mcp.McpSessionCommand;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Handles the self-contained requests of revision 2026-07-28. A request that reaches an external
 * system gets an internal session while it is in flight, so that notifications can be routed to it.
 * The client never sees that session.
 */
final class McpStateless {
  private static final Set<String> AT_ONCE =
      Set.of(
          "tools/list",
          "prompts/list",
          "resources/list",
          "resources/templates/list",
          "completion/complete");
  private static final Set<String> CALLS = Set.of("tools/call", "prompts/get", "resources/read");
  private static final String LISTEN = "subscriptions/listen";

  private final McpSessions sessions;
  private final McpMethods methods;
  private final McpCalls calls;
  private final McpCatalog catalog;
  private final StatelessTasks tasks;

  McpStateless(
      McpSessions sessions,
      McpMethods methods,
      McpCalls calls,
      McpCatalog catalog,
      StatelessTasks tasks) {
    this.sessions = sessions;
    this.methods = methods;
    this.calls = calls;
    this.catalog = catalog;
    this.tasks = tasks;
  }

  /** Returns whether the response may be a stream. */
  boolean lasts(JsonNode message) {
    String method = message.path("method").asText();
    return CALLS.contains(method) || method.equals(LISTEN);
  }

  CompletionStage<Answer> post(Call call, JsonNode message) {
    JsonNode id = message.path("id");
    if (id.isMissingNode() || id.isNull()) {
      return CompletableFuture.completedStage(McpAnswers.accepted());
    }
    Optional<Modern.Refused> no = Modern.refusal(message, call::header);
    if (no.isPresent()) {
      return CompletableFuture.completedStage(
          McpAnswers.json(no.get().status(), no.get().message()).done());
    }
    String method = message.path("method").asText();
    JsonNode params = message.path("params");
    if (method.equals(LISTEN)) {
      return CompletableFuture.completedStage(sessions.still(acknowledged(id)));
    }
    if (CALLS.contains(method)) {
      return catalog
          .meant(call, method, params)
          .thenCompose(
              it ->
                  it.path("requestState").isTextual()
                      ? resumed(call, id, method, it)
                      : called(call, id, method, it));
    }
    if (StatelessTasks.takes(method) && !Modern.knowsTasks(Modern.capabilities(params))) {
      return CompletableFuture.completedStage(McpAnswers.json(400, Modern.missingTasks(id)).done());
    }
    return result(call, method, params)
        .thenApply(result -> Rpc.result(id, result))
        .exceptionally(failure -> McpFault.of(failure).message(id))
        .thenApply(body -> Modern.dressed(body, method))
        .thenApply(body -> McpAnswers.json(Modern.status(body), body).done());
  }

  private CompletionStage<JsonNode> result(Call call, String method, JsonNode params) {
    if (method.equals("server/discover")) {
      return methods.discovery(call);
    }
    if (StatelessTasks.takes(method)) {
      return tasks.answer(call, method, params);
    }
    return AT_ONCE.contains(method)
        ? methods.answer(call, "", method, params).thenApply(it -> Fitted.list(Modern.VERSION, it))
        : CompletableFuture.failedStage(
            new McpFault(Rpc.METHOD_NOT_FOUND, "There is no method " + method + "."));
  }

  /**
   * Acknowledges a subscription to no notifications. Lists are cacheable for only seconds, so none
   * are sent.
   */
  private static ObjectNode acknowledged(JsonNode id) {
    ObjectNode params = Json.object();
    params.putObject("_meta").set("io.modelcontextprotocol/subscriptionId", id);
    params.putObject("notifications");
    return Rpc.notification("notifications/subscriptions/acknowledged", params);
  }

  private CompletionStage<Answer> called(Call call, JsonNode id, String method, JsonNode params) {
    return unmirrored(call, id, method, params)
        .thenCompose(
            no ->
                no.isPresent()
                    ? CompletableFuture.completedStage(
                        McpAnswers.json(no.get().status(), no.get().message()).done())
                    : begun(call, id, method, params));
  }

  private CompletionStage<Answer> begun(Call call, JsonNode id, String method, JsonNode params) {
    String session = McpSessions.fresh();
    return sessions
        .ask(
            call,
            session,
            to ->
                new McpSessionCommand.Open(
                    call.by(),
                    Modern.VERSION,
                    Modern.capabilities(params),
                    Modern.client(params),
                    to))
        .thenCompose(_ -> level(call, session, params))
        .thenCompose(_ -> calls.begin(call, session, id, method, params));
  }

  private CompletionStage<?> level(Call call, String session, JsonNode params) {
    JsonNode level = params.path("_meta").path("io.modelcontextprotocol/logLevel");
    return level.isTextual()
        ? sessions.ask(
            call, session, to -> new McpSessionCommand.SetLevel(call.by(), level.asText(), to))
        : CompletableFuture.completedStage(null);
  }

  /** Routes a decision to its run, and any other input to the call that is waiting for it. */
  private CompletionStage<Answer> resumed(Call call, JsonNode id, String method, JsonNode params) {
    String run = params.path("requestState").asText();
    // A server's request has a round number. An approval has none, because it outlives any session.
    boolean decision =
        run.indexOf('~') < 0
            && params.path("inputResponses").properties().stream()
                .allMatch(it -> it.getKey().startsWith(run + "-"));
    return decision ? begun(call, id, method, params) : calls.resume(call, id, params);
  }

  private CompletionStage<Optional<Modern.Refused>> unmirrored(
      Call call, JsonNode id, String method, JsonNode params) {
    String name = params.path("name").asText();
    if (!method.equals("tools/call") || !McpSight.of(call).sees(name)) {
      return CompletableFuture.completedStage(Optional.empty());
    }
    return catalog
        .tool(call, name)
        .thenApply(
            tool ->
                Modern.unmirrored(
                    id, tool.body().path("parameters"), params.path("arguments"), call::header))
        .exceptionallyCompose(
            failure ->
                Problem.is(404, failure)
                    ? CompletableFuture.completedStage(Optional.empty())
                    : CompletableFuture.failedStage(failure));
  }
}
