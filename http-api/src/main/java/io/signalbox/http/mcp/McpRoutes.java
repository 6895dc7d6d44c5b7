package io.signalbox.http.mcp;

import static java.util.concurrent.CompletableFuture.completedStage;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.admission.AdmissionParty;
import io.signalbox.http.admission.LongLivedConnectionLimiter;
import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.OwnerRule;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.RequestBodyReader;
import io.signalbox.http.core.ResponseRenderer;
import io.signalbox.http.core.StreamingResponses;
import io.signalbox.http.core.Urgency;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.catalog.CatalogResource;
import io.signalbox.protocol.mcp.McpSessionCommand;
import io.signalbox.protocol.mcp.McpSessionCommand.Reply;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.protocol.support.json.UntrustedJson;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.pekko.NotUsed;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/**
 * Serves the Model Context Protocol over streamable HTTP, in the revisions with sessions and in the
 * stateless revision 2026-07-28. A stateless request that reaches an external system gets an
 * internal session while it is in flight, so that notifications can be routed to it.
 */
record McpRoutes(
    McpOriginPolicy originPolicy,
    McpServerSessions sessions,
    McpMethodHandler methods,
    McpCallHandler calls,
    McpTasks tasks,
    LongLivedConnectionLimiter streamLimiter,
    McpCatalog catalog) {
  private static final String SESSION_HEADER = "Mcp-Session-Id";
  private static final String VERSION_HEADER = "MCP-Protocol-Version";
  private static final Set<String> NEED_VIEW =
      Set.of("initialize", "server/discover", "tools/call");
  private static final Set<String> IMMEDIATE_METHODS =
      Set.of(
          "tools/list",
          "prompts/list",
          "resources/list",
          "resources/templates/list",
          "completion/complete");
  private static final Set<String> CALL_METHODS =
      Set.of("tools/call", "prompts/get", "resources/read");
  private static final String LISTEN = "subscriptions/listen";
  private static final String BATCH_VERSION = "2025-03-26";
  private static final int MAX_MESSAGES = 100;
  private static final String EVENT_STREAM = "text/event-stream";

  List<HttpEndpoint> endpoints() {
    return Stream.of("/mcp", "/mcp/{server}", "/mcp/toolsets/{toolset}")
        .flatMap(
            path ->
                Stream.of(
                    HttpEndpoint.postAsync(path, Urgency.when(McpRoutes::stops), this::post)
                        .requires("mcp:write", OwnerRule.HANDLER),
                    HttpEndpoint.getAsync(path, this::listen)
                        .requires("mcp:read", OwnerRule.HANDLER),
                    HttpEndpoint.deleteAsync(path, Urgency.URGENT, this::closeSession)
                        .requires("mcp:write", OwnerRule.HANDLER)))
        .map(HttpEndpoint::inAnyNamespace)
        .toList();
  }

  /** Returns whether the message cancels a call, or refuses what a waiting call has asked for. */
  private static boolean stops(JsonNode message) {
    if (message.isArray()) {
      return !message.isEmpty() && message.valueStream().allMatch(McpRoutes::stops);
    }
    JsonNode params = message.path("params");
    String method = message.path("method").asText();
    return switch (method) {
      case "notifications/cancelled", "tasks/cancel" -> true;
      case "" -> refuses(message.path("result"));
      default ->
          (method.equals("tasks/update")
                  || (params.has("requestState")
                      && McpStatelessProtocol.isStatelessMessage(message, Optional.empty(), false)))
              && params.path("inputResponses").valueStream().anyMatch(McpRoutes::refuses);
    };
  }

  private static boolean refuses(JsonNode response) {
    return response.path("action").asText().matches("decline|cancel")
        || response.at("/content/decision").asText().equals("reject");
  }

  private CompletionStage<ApiResponse> post(ApiCall call) {
    Optional<String> refusal = originPolicy.refusal(call.request());
    if (refusal.isPresent()) {
      return McpResponse.refuse(403, refusal.get());
    }
    JsonNode message;
    try {
      message = RequestBodyReader.FINITE_READER.readTree(call.body().toArrayUnsafe());
    } catch (ProblemException | IOException e) {
      String detail =
          switch (e) {
            case JsonProcessingException it ->
                "The body is not JSON: " + UntrustedJson.describe(it);
            case IOException _ -> "The body cannot be read: " + e.getMessage();
            default -> String.valueOf(e.getMessage());
          };
      return McpResponse.error(400, MissingNode.getInstance(), McpJsonRpc.PARSE_ERROR, detail);
    }
    return message.isArray() ? handleBatch(call, message) : handleMessage(call, message);
  }

  /**
   * Handles a batch, which is allowed only in a session of the one revision that supports batches.
   */
  private CompletionStage<ApiResponse> handleBatch(ApiCall call, JsonNode batch) {
    return withSession(
        call,
        call.header(SESSION_HEADER).orElse(""),
        reply ->
            reply instanceof Reply.There(String version, _, _)
                    && version.equals(BATCH_VERSION)
                    && isValidBatch(batch)
                ? answerBatch(batch, message -> handleMessage(call, message))
                : McpResponse.refuse(
                    400,
                    "The body must be a single JSON-RPC 2.0 message. Only revision %s supports batches, of up to 100 messages."
                        .formatted(BATCH_VERSION)));
  }

  private CompletionStage<ApiResponse> handleMessage(ApiCall call, JsonNode message) {
    McpRequestSpan span = McpRequestSpan.start(call, message);
    CompletionStage<ApiResponse> response =
        NEED_VIEW.contains(message.path("method").asText())
            ? catalog.withView(span.call()).thenCompose(it -> dispatch(it, message))
            : dispatch(span.call(), message);
    return response.whenComplete((_, _) -> span.close());
  }

  private CompletionStage<ApiResponse> dispatch(ApiCall call, JsonNode message) {
    JsonNode id = message.path("id");
    if (!message.path("jsonrpc").asText().equals("2.0")) {
      return invalid(id, "The body must be a single JSON-RPC 2.0 message.");
    }
    if (McpStatelessProtocol.isStatelessMessage(
        message, call.header(VERSION_HEADER), call.header(SESSION_HEADER).isPresent())) {
      String method = message.path("method").asText();
      return CALL_METHODS.contains(method) || method.equals(LISTEN)
          ? streamLimiter.withStream(
              new AdmissionParty(call.tenant(), ""),
              Urgency.isUrgent(call.request()),
              () -> handleStateless(call, message))
          : handleStateless(call, message);
    }
    if (message.path("method").asText().equals("initialize") && !id.isMissingNode()) {
      return initialize(call, id, message.path("params"));
    }
    Optional<String> session = call.header(SESSION_HEADER);
    if (session.isEmpty()) {
      return invalid(id, "Send the " + SESSION_HEADER + " header, or initialize first.");
    }
    Optional<String> version = call.header(VERSION_HEADER);
    if (version.isPresent() && !McpJsonRpc.VERSIONS.contains(version.get())) {
      return invalid(id, "unsupported " + VERSION_HEADER + " " + version.get());
    }
    return message.has("method")
        ? id.isMissingNode() || id.isNull()
            ? handleNotification(call, session.get(), message)
            : handleRequest(call, session.get(), id, message)
        : handleResponse(call, session.get(), message);
  }

  private static CompletionStage<ApiResponse> invalid(JsonNode id, String detail) {
    return McpResponse.error(400, id, McpJsonRpc.INVALID_REQUEST, detail);
  }

  private CompletionStage<ApiResponse> handleStateless(ApiCall call, JsonNode message) {
    JsonNode id = message.path("id");
    if (id.isMissingNode() || id.isNull()) {
      return completedStage(McpResponse.accepted());
    }
    Optional<ObjectNode> rejection = McpStatelessProtocol.validate(message, call::header);
    if (rejection.isPresent()) {
      return completedStage(ApiResponse.rawJson(400, rejection.get()));
    }
    String method = message.path("method").asText();
    JsonNode params = message.path("params");
    if (method.equals(LISTEN)) {
      return subscribe(call, id, params);
    }
    if (CALL_METHODS.contains(method) && !McpToolSearch.answers(call, method, params)) {
      // A client mirrors headers only for the tools in its list.
      boolean isListed =
          method.equals("tools/call")
              && !McpCatalog.callsSearchTool(call, method, params, McpToolSearch.CALL);
      var resolved = catalog.resolveToolName(call, method, params);
      return resolved.thenCompose(
          it ->
              it.path("requestState").isTextual()
                  ? resumeCall(call, id, method, it)
                  : isListed ? validateAndStart(call, id, it) : startCall(call, id, method, it));
    }
    if (McpTasks.STATELESS_METHODS.contains(method)
        && !McpStatelessProtocol.supportsTasks(McpStatelessProtocol.capabilities(params))) {
      return completedStage(ApiResponse.rawJson(400, McpStatelessProtocol.missingTasksError(id)));
    }
    return Blocking.runOnVirtualThread(
        () -> {
          JsonNode response =
              McpRequestException.respond(id, () -> statelessResult(call, method, params));
          JsonNode body = McpStatelessProtocol.adaptResponse(response, method);
          return ApiResponse.rawJson(McpStatelessProtocol.httpStatus(body), body);
        });
  }

  private JsonNode statelessResult(ApiCall call, String method, JsonNode params) {
    if (method.equals("server/discover")) {
      return methods.discoverResult(call);
    }
    if (McpTasks.STATELESS_METHODS.contains(method)) {
      return tasks.handleStateless(call, method, params);
    }
    if (!IMMEDIATE_METHODS.contains(method) && !McpToolSearch.answers(call, method, params)) {
      throw McpRequestException.methodNotFound(method);
    }
    JsonNode result =
        methods.handle(call, "", McpStatelessProtocol.capabilities(params), method, params);
    return McpVersionAdapter.adaptList(McpStatelessProtocol.VERSION, result);
  }

  /** Acknowledges the list changes among the requested notifications, and then sends them. */
  private CompletionStage<ApiResponse> subscribe(ApiCall call, JsonNode id, JsonNode params) {
    List<String> lists =
        McpListChanges.LISTS.stream()
            .filter(it -> params.path("notifications").path(it + "ListChanged").asBoolean())
            .toList();
    ObjectNode tag = Json.object();
    tag.putObject("_meta").set("io.modelcontextprotocol/subscriptionId", id);
    ObjectNode granted = tag.deepCopy();
    ObjectNode filter = granted.putObject("notifications");
    lists.forEach(it -> filter.put(it + "ListChanged", true));
    JsonNode first = McpJsonRpc.notification("notifications/subscriptions/acknowledged", granted);
    var changes = new McpListChanges(catalog, call, McpStatelessProtocol.capabilities(params));
    return changes
        .current()
        .thenApply(now -> changes.addTo(sessions.openEndedResponse(first), now, lists, tag));
  }

  private CompletionStage<ApiResponse> validateAndStart(
      ApiCall call, JsonNode id, JsonNode params) {
    String name = params.path("name").asText();
    JsonNode arguments = params.path("arguments");
    Function<CatalogResource, Optional<ObjectNode>> validate =
        tool ->
            McpStatelessProtocol.validateMirroredHeaders(
                id, tool.body().path("parameters"), arguments, call::header);
    return catalog
        .view(call)
        .thenApply(view -> view.tool(name).filter(_ -> view.includes(name)).flatMap(validate))
        .thenCompose(
            error ->
                error.isPresent()
                    ? completedStage(ApiResponse.rawJson(400, error.get()))
                    : startCall(call, id, "tools/call", params));
  }

  private CompletionStage<ApiResponse> startCall(
      ApiCall call, JsonNode id, String method, JsonNode params) {
    String session = McpServerSessions.newStatelessId(call);
    JsonNode capabilities = McpStatelessProtocol.capabilities(params);
    JsonNode client = McpStatelessProtocol.clientInfo(params);
    CompletionStage<Reply> opened =
        open(call, session, McpStatelessProtocol.VERSION, capabilities, client);
    JsonNode level = params.path("_meta").path("io.modelcontextprotocol/logLevel");
    if (level.isTextual()) {
      McpServerSessions.CommandBuilder setLevel =
          to -> new McpSessionCommand.SetLevel(call.caller(), level.asText(), to);
      opened = opened.thenCompose(_ -> sessions.ask(call, session, setLevel));
    }
    return opened.thenCompose(_ -> calls.begin(call, session, id, method, params));
  }

  /** Routes a decision to its run, and any other input to the call that is waiting for it. */
  private CompletionStage<ApiResponse> resumeCall(
      ApiCall call, JsonNode id, String method, JsonNode params) {
    String run = params.path("requestState").asText();
    // A server's request has a round number. An approval has none, because it outlives any session.
    boolean isDecision =
        run.indexOf('~') < 0
            && params.path("inputResponses").properties().stream()
                .allMatch(it -> it.getKey().startsWith(run + "-"));
    return isDecision ? startCall(call, id, method, params) : calls.resume(call, id, params);
  }

  private CompletionStage<ApiResponse> initialize(ApiCall call, JsonNode id, JsonNode params) {
    String session = McpServerSessions.newSessionId(call);
    String version = McpJsonRpc.negotiateVersion(params.path("protocolVersion").asText());
    JsonNode capabilities =
        params.path("capabilities").isObject() ? params.path("capabilities") : Json.object();
    JsonNode client =
        params.path("clientInfo").isObject() ? params.path("clientInfo") : Json.object();
    return open(call, session, version, capabilities, client)
        .thenApplyAsync(_ -> methods.initializeResult(call, version), Thread::startVirtualThread)
        .thenApply(
            description ->
                ApiResponse.rawJson(200, McpJsonRpc.result(id, description))
                    .withHeaders(Map.of(SESSION_HEADER, session)));
  }

  private CompletionStage<Reply> open(
      ApiCall call, String session, String version, JsonNode capabilities, JsonNode client) {
    Principal by = call.caller();
    return sessions.ask(
        call, session, to -> new McpSessionCommand.Open(by, version, capabilities, client, to));
  }

  /** Handles a notification from the client. */
  private CompletionStage<ApiResponse> handleNotification(
      ApiCall call, String session, JsonNode message) {
    if (message.path("method").asText().equals("notifications/cancelled")) {
      JsonNode request = message.at("/params/requestId");
      return askSession(
          call,
          session,
          replyTo -> new McpSessionCommand.Cancelled(call.caller(), request, replyTo),
          reply ->
              reply instanceof Reply.Begun(String run, _, _)
                  ? calls.cancel(call, run).thenApply(_ -> McpResponse.accepted())
                  : completedStage(McpResponse.accepted()));
    }
    return withSession(call, session, _ -> completedStage(McpResponse.accepted()));
  }

  /** Handles the client's response to a request from the server. */
  private CompletionStage<ApiResponse> handleResponse(
      ApiCall call, String session, JsonNode message) {
    return askSession(
        call,
        session,
        replyTo -> new McpSessionCommand.Answered(call.caller(), message, replyTo),
        _ -> completedStage(McpResponse.accepted()));
  }

  private CompletionStage<ApiResponse> handleRequest(
      ApiCall call, String session, JsonNode id, JsonNode message) {
    String method = message.path("method").asText();
    JsonNode params = message.path("params").isObject() ? message.path("params") : Json.object();
    if (McpCallHandler.METHODS.contains(method) && !McpToolSearch.answers(call, method, params)) {
      return streamLimiter.withStream(
          call.tenant(),
          () ->
              catalog
                  .resolveToolName(call, method, params)
                  .thenCompose(it -> calls.begin(call, session, id, method, it)));
    }
    return withSession(
        call,
        session,
        reply ->
            Blocking.runOnVirtualThread(
                () ->
                    McpResponse.negotiated(
                        call,
                        McpRequestException.respond(
                            id, () -> result(call, session, reply, method, params)))));
  }

  private JsonNode result(
      ApiCall call, String session, Reply reply, String method, JsonNode params) {
    return McpTasks.METHODS.contains(method)
        ? tasks.handle(call, capabilities(reply), method, params)
        : McpVersionAdapter.adaptList(
            version(reply), methods.handle(call, session, capabilities(reply), method, params));
  }

  private static JsonNode capabilities(Reply reply) {
    return reply instanceof Reply.There(_, JsonNode capabilities, _) ? capabilities : Json.object();
  }

  private static String version(Reply reply) {
    return reply instanceof Reply.There(String version, _, _)
        ? version
        : McpJsonRpc.VERSIONS.getFirst();
  }

  private CompletionStage<ApiResponse> listen(ApiCall call) {
    Optional<String> refusal = originPolicy.refusal(call.request());
    if (refusal.isPresent()) {
      return McpResponse.refuse(403, refusal.get());
    }
    if (!call.header("Accept").orElse("").contains("text/event-stream")) {
      return McpResponse.refuse(406, "The Accept header must include text/event-stream.");
    }
    String session = call.header(SESSION_HEADER).orElse("");
    return streamLimiter.withStream(
        call.tenant(),
        () -> withSession(call, session, it -> openStream(call, session, capabilities(it))));
  }

  private CompletionStage<ApiResponse> openStream(
      ApiCall call, String session, JsonNode capabilities) {
    Optional<String> after = call.header("Last-Event-ID");
    if (after.filter(McpEventChannel::isOfCall).isPresent()) {
      return calls.resumeStream(call, session, after.orElseThrow());
    }
    McpListChanges changes = new McpListChanges(catalog, call, capabilities);
    var known =
        changes.current().thenApply(now -> after.isPresent() ? McpListChanges.State.UNKNOWN : now);
    return known.thenCompose(
        since ->
            sessions
                .listen(call, session, after, sessions.newStream())
                .thenApply(it -> changes.addTo(it, since, McpListChanges.LISTS, Json.object())));
  }

  private CompletionStage<ApiResponse> closeSession(ApiCall call) {
    return askSession(
        call,
        call.header(SESSION_HEADER).orElse(""),
        replyTo -> new McpSessionCommand.Close(call.caller(), replyTo),
        _ -> completedStage(ApiResponse.noContent()));
  }

  private CompletionStage<ApiResponse> withSession(
      ApiCall call, String session, Function<Reply, CompletionStage<ApiResponse>> continuation) {
    return askSession(
        call, session, replyTo -> new McpSessionCommand.Look(call.caller(), replyTo), continuation);
  }

  private CompletionStage<ApiResponse> askSession(
      ApiCall call,
      String session,
      McpServerSessions.CommandBuilder command,
      Function<Reply, CompletionStage<ApiResponse>> continuation) {
    var answer = sessions.ask(call, session, command);
    return answer.thenCompose(
        reply ->
            reply instanceof Reply.Gone
                ? McpResponse.sessionNotFound()
                : continuation.apply(reply));
  }

  /** Returns whether the body is a batch of an acceptable size. */
  private static boolean isValidBatch(JsonNode body) {
    return body.isArray() && !body.isEmpty() && body.size() <= MAX_MESSAGES;
  }

  /** The responses share one stream, and each is sent as soon as it is ready. */
  private static CompletionStage<ApiResponse> answerBatch(
      JsonNode batch, Function<JsonNode, CompletionStage<ApiResponse>> messageHandler) {
    List<Source<ByteString, NotUsed>> responses = new ArrayList<>();
    CompletionStage<?> done = completedStage(batch);
    for (JsonNode message : batch) {
      var answered =
          done.thenCompose(_ -> messageHandler.apply(message)).thenApply(ResponseRenderer::render);
      boolean isRequest = message.has("id") && message.has("method");
      done = isRequest ? answered.thenAccept(it -> responses.add(toEventStream(it))) : answered;
    }
    return done.thenApply(
        _ ->
            responses.stream()
                .reduce((a, b) -> a.merge(b, false))
                .<ApiResponse>map(StreamingResponses::sse)
                .orElseGet(McpResponse::accepted));
  }

  private static Source<ByteString, NotUsed> toEventStream(HttpResponse response) {
    Source<ByteString, NotUsed> bytes =
        response.entity().getDataBytes().mapMaterializedValue(_ -> NotUsed.getInstance());
    return response.entity().getContentType().toString().startsWith(EVENT_STREAM)
        ? bytes
        : bytes
            .fold(ByteString.emptyByteString(), ByteString::concat)
            .map(it -> McpResponse.event(it));
  }
}
