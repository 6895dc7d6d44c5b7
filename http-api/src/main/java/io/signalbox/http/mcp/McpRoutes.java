package io.signalbox.http.mcp;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.admission.Lasting;
import io.signalbox.http.wire.Answer;
import io.signalbox.http.wire.Call;
import io.signalbox.http.wire.Endpoint;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.mcp.McpSessionCommand;
import io.signalbox.protocol.mcp.McpSessionCommand.Reply;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Serves the Model Context Protocol over streamable HTTP. */
final class McpRoutes {
  private static final String SESSION = "Mcp-Session-Id";
  private static final String VERSION = "MCP-Protocol-Version";

  private final McpHttpSettings settings;
  private final McpDoors doors;
  private final McpSessions sessions;
  private final McpMethods methods;
  private final McpCalls calls;
  private final McpTasks tasks;
  private final Lasting lasting;
  private final McpStateless stateless;
  private final McpCatalog catalog;

  McpRoutes(
      String host,
      McpHttpSettings settings,
      McpSessions sessions,
      McpMethods methods,
      McpCalls calls,
      McpTasks tasks,
      Lasting lasting,
      McpStateless stateless,
      McpCatalog catalog) {
    this.settings = settings;
    this.doors = new McpDoors(host, settings);
    this.sessions = sessions;
    this.methods = methods;
    this.calls = calls;
    this.tasks = tasks;
    this.lasting = lasting;
    this.stateless = stateless;
    this.catalog = catalog;
  }

  List<Endpoint> endpoints() {
    return List.of(
        Endpoint.post("/mcp", this::post),
        Endpoint.get("/mcp", this::listen),
        Endpoint.delete("/mcp", this::end),
        Endpoint.get("/.well-known/oauth-protected-resource", this::metadata).open(),
        Endpoint.get("/.well-known/oauth-protected-resource/mcp", this::metadata).open());
  }

  private CompletionStage<Answer> metadata(Call call) {
    ObjectNode body = Json.object().put("resource", doors.resource(call.request()));
    if (!settings.authorizationServers().isEmpty()) {
      body.set("authorization_servers", Json.tree(settings.authorizationServers()));
    }
    body.putArray("bearer_methods_supported").add("header");
    body.put("resource_name", "Signalbox");
    return CompletableFuture.completedStage(Answer.ok(body));
  }

  private CompletionStage<Answer> post(Call call) {
    Optional<String> refusal = doors.refusal(call.request());
    if (refusal.isPresent()) {
      return McpAnswers.error(403, MissingNode.getInstance(), Rpc.INVALID_REQUEST, refusal.get());
    }
    JsonNode message;
    try {
      message = Json.MAPPER.readTree(call.body().toArrayUnsafe());
    } catch (JsonProcessingException e) {
      return McpAnswers.error(
          400,
          MissingNode.getInstance(),
          Rpc.PARSE_ERROR,
          "The body is not JSON: " + e.getOriginalMessage());
    } catch (IOException e) {
      return McpAnswers.error(
          400,
          MissingNode.getInstance(),
          Rpc.PARSE_ERROR,
          "The body cannot be read: " + e.getMessage());
    }
    return message.isArray() ? batch(call, message) : one(call, message);
  }

  /**
   * Handles a batch, which is allowed only in a session of the one revision that supports batches.
   */
  private CompletionStage<Answer> batch(Call call, JsonNode batch) {
    return look(
        call,
        call.header(SESSION).orElse(""),
        reply ->
            reply instanceof Reply.There(String version, _)
                    && version.equals(McpBatch.VERSION)
                    && McpBatch.is(batch)
                ? McpBatch.answer(batch, message -> one(call, message))
                : McpAnswers.error(
                    400,
                    MissingNode.getInstance(),
                    Rpc.INVALID_REQUEST,
                    "The body must be a single JSON-RPC 2.0 message. Only revision %s supports batches, of up to 100 messages."
                        .formatted(McpBatch.VERSION)));
  }

  private CompletionStage<Answer> one(Call call, JsonNode message) {
    JsonNode id = message.path("id");
    if (!message.path("jsonrpc").asText().equals("2.0")) {
      return McpAnswers.error(
          400, id, Rpc.INVALID_REQUEST, "The body must be a single JSON-RPC 2.0 message.");
    }
    if (Modern.speaks(message, call.header(VERSION), call.header(SESSION).isPresent())) {
      return stateless.lasts(message)
          ? lasting.streaming(call.tenant(), () -> stateless.post(call, message))
          : stateless.post(call, message);
    }
    if (message.path("method").asText().equals("initialize") && !id.isMissingNode()) {
      return open(call, id, message.path("params"));
    }
    Optional<String> session = call.header(SESSION);
    if (session.isEmpty()) {
      return McpAnswers.error(
          400, id, Rpc.INVALID_REQUEST, "Send the " + SESSION + " header, or initialize first.");
    }
    Optional<String> version = call.header(VERSION);
    if (version.isPresent() && !Rpc.VERSIONS.contains(version.get())) {
      return McpAnswers.error(
          400, id, Rpc.INVALID_REQUEST, "unsupported " + VERSION + " " + version.get());
    }
    return message.has("method")
        ? id.isMissingNode() || id.isNull()
            ? told(call, session.get(), message)
            : asked(call, session.get(), id, message)
        : answered(call, session.get(), message);
  }

  private CompletionStage<Answer> open(Call call, JsonNode id, JsonNode params) {
    String session = McpSessions.fresh();
    String version = Rpc.agreed(params.path("protocolVersion").asText());
    JsonNode capabilities =
        params.path("capabilities").isObject() ? params.path("capabilities") : Json.object();
    JsonNode client =
        params.path("clientInfo").isObject() ? params.path("clientInfo") : Json.object();
    return sessions
        .ask(
            call,
            session,
            to -> new McpSessionCommand.Open(call.by(), version, capabilities, client, to))
        .thenCompose(_ -> methods.hello(call, version))
        .thenApply(
            hello ->
                McpAnswers.json(200, Rpc.result(id, hello)).withHeader(SESSION, session).done());
  }

  /** Handles a notification from the client. */
  private CompletionStage<Answer> told(Call call, String session, JsonNode message) {
    if (message.path("method").asText().equals("notifications/cancelled")) {
      JsonNode request = message.at("/params/requestId");
      return within(
          call,
          session,
          to -> new McpSessionCommand.Cancelled(call.by(), request, to),
          reply ->
              reply instanceof Reply.Begun(String run, _, _)
                  ? calls.cancel(call, run).thenApply(_ -> McpAnswers.accepted())
                  : CompletableFuture.completedStage(McpAnswers.accepted()));
    }
    return look(call, session, _ -> CompletableFuture.completedStage(McpAnswers.accepted()));
  }

  /** Handles the client's response to a request from the server. */
  private CompletionStage<Answer> answered(Call call, String session, JsonNode message) {
    return within(
        call,
        session,
        to -> new McpSessionCommand.Answered(call.by(), message, to),
        _ -> CompletableFuture.completedStage(McpAnswers.accepted()));
  }

  private CompletionStage<Answer> asked(Call call, String session, JsonNode id, JsonNode message) {
    String method = message.path("method").asText();
    JsonNode params = message.path("params").isObject() ? message.path("params") : Json.object();
    if (calls.takes(method)) {
      return lasting.streaming(
          call.tenant(),
          () ->
              catalog
                  .meant(call, method, params)
                  .thenCompose(it -> calls.begin(call, session, id, method, it)));
    }
    return look(
        call,
        session,
        reply ->
            (tasks.takes(method) && reply instanceof Reply.There(_, JsonNode can)
                    ? tasks.answer(call, can, method, params)
                    : methods
                        .answer(call, session, method, params)
                        .thenApply(it -> Fitted.list(version(reply), it)))
                .thenApply(result -> Rpc.result(id, result))
                .exceptionally(failure -> McpFault.of(failure).message(id))
                .thenApply(body -> McpAnswers.preferred(call, body)));
  }

  private static String version(Reply reply) {
    return reply instanceof Reply.There(String version, _) ? version : Rpc.VERSIONS.getFirst();
  }

  private CompletionStage<Answer> listen(Call call) {
    Optional<String> refusal = doors.refusal(call.request());
    if (refusal.isPresent()) {
      return McpAnswers.error(403, MissingNode.getInstance(), Rpc.INVALID_REQUEST, refusal.get());
    }
    if (!call.header("Accept").orElse("").contains("text/event-stream")) {
      return McpAnswers.error(
          406,
          MissingNode.getInstance(),
          Rpc.INVALID_REQUEST,
          "The Accept header must include text/event-stream.");
    }
    return lasting.streaming(
        call.tenant(),
        () -> sessions.listen(call, call.header(SESSION).orElse(""), call.header("Last-Event-ID")));
  }

  private CompletionStage<Answer> end(Call call) {
    return within(
        call,
        call.header(SESSION).orElse(""),
        to -> new McpSessionCommand.Close(call.by(), to),
        _ -> CompletableFuture.completedStage(Answer.nothing()));
  }

  private CompletionStage<Answer> look(Call call, String session, McpSessions.Then then) {
    return within(call, session, to -> new McpSessionCommand.Look(call.by(), to), then);
  }

  private CompletionStage<Answer> within(
      Call call, String session, McpSessions.Order order, McpSessions.Then then) {
    return sessions
        .ask(call, session, order)
        .thenCompose(
            reply ->
                reply instanceof Reply.Gone
                    ? McpAnswers.error(
                        404,
                        MissingNode.getInstance(),
                        Rpc.INVALID_REQUEST,
                        "The session does not exist. Initialize a new one.")
                    : then.with(reply));
  }
}
