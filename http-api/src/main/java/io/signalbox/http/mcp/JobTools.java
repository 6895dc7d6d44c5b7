package io.signalbox.http.mcp;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.http.admission.Lasting;
import io.signalbox.http.jobs.Jobs;
import io.signalbox.http.runs.Starter;
import io.signalbox.http.wire.Answer;
import io.signalbox.http.wire.Call;
import io.signalbox.http.wire.Endpoint;
import io.signalbox.http.wire.Events;
import io.signalbox.http.wire.Hashes;
import io.signalbox.http.wire.Problem;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Patiently;
import io.signalbox.protocol.Refusing;
import io.signalbox.protocol.agent.Origin;
import io.signalbox.protocol.job.JobWish;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;

/**
 * The MCP endpoint of a job. It keeps no state between requests, so any node can serve it. The
 * session ID only distinguishes client processes.
 */
record JobTools(McpDoors doors, McpCatalog catalog, Jobs jobs, Lasting lasting) {
  private static final String PATH = Jobs.PATH + "/mcp";
  private static final String VERSION = "MCP-Protocol-Version";
  private static final String SESSION = "Mcp-Session-Id";

  /** The clients with the shortest timeouts give up after five seconds. */
  private static final Duration HOLD = Duration.ofSeconds(4);

  private static final Duration HOLD_WITH_PROGRESS = Duration.ofSeconds(25);
  private static final Duration LONGEST_HOLD = Duration.ofHours(1);
  private static final Duration PROGRESS = Duration.ofSeconds(2);

  List<Endpoint> endpoints() {
    return List.of(
        Endpoint.post(
                PATH,
                call -> lasting.streaming(call.tenant(), () -> Patiently.run(() -> post(call))))
            .needs("mcp:write"),
        Endpoint.delete(PATH, _ -> CompletableFuture.completedStage(Answer.nothing()))
            .needs("mcp:write"));
  }

  private Answer post(Call call) {
    Optional<String> barred = doors.refusal(call.request());
    JsonNode message = call.json();
    JsonNode id = message.path("id");
    if (barred.isPresent() || !message.path("jsonrpc").asText().equals("2.0")) {
      return McpAnswers.json(
              barred.isPresent() ? 403 : 400,
              Rpc.error(
                  id,
                  Rpc.INVALID_REQUEST,
                  barred.orElse("The body must be a single JSON-RPC 2.0 message.")))
          .done();
    }
    // A request that the client cancels keeps running, because the client will send it again.
    if (!message.hasNonNull("id") || !message.has("method")) {
      return McpAnswers.accepted();
    }
    boolean modern = Modern.speaks(message, call.header(VERSION), call.header(SESSION).isPresent());
    Optional<Modern.Refused> no = modern ? Modern.refusal(message, call::header) : Optional.empty();
    if (no.isPresent()) {
      return McpAnswers.json(no.get().status(), no.get().message()).done();
    }
    String method = message.path("method").asText();
    UnaryOperator<JsonNode> told =
        result -> modern ? Modern.dressed(Rpc.result(id, result), method) : Rpc.result(id, result);
    try {
      return switch (method) {
        case "initialize" ->
            McpAnswers.json(
                    200,
                    told.apply(
                        hello(call)
                            .put(
                                "protocolVersion",
                                Rpc.agreed(message.at("/params/protocolVersion").asText()))))
                .withHeader(SESSION, McpSessions.fresh())
                .done();
        case "server/discover" ->
            McpAnswers.preferred(
                call,
                told.apply(hello(call).set("supportedVersions", Json.tree(Modern.versions()))));
        case "ping" -> McpAnswers.preferred(call, told.apply(Json.object()));
        case "tools/list" -> McpAnswers.preferred(call, told.apply(tools(call)));
        // Some clients request these lists regardless of the server's capabilities.
        case "prompts/list", "resources/list" ->
            McpAnswers.preferred(
                call,
                told.apply(
                    Json.object().set(method.replace("/list", ""), Json.MAPPER.createArrayNode())));
        case "tools/call" -> call(call, message.path("params"), told);
        default -> throw new McpFault(Rpc.METHOD_NOT_FOUND, "There is no method " + method + ".");
      };
    } catch (McpFault | Problem | Refusing e) {
      return McpAnswers.json(200, McpFault.of(e).message(id)).done();
    }
  }

  private ObjectNode hello(Call call) {
    // A job that is moving between nodes must not prevent its client from connecting.
    Patiently.get(
        Patiently.<Object>run(() -> jobs.open(call))
            .completeOnTimeout(call, PROGRESS.toMillis(), TimeUnit.MILLISECONDS));
    ObjectNode hello = Json.object();
    hello.putObject("capabilities").putObject("tools");
    return hello.set("serverInfo", Rpc.server().without("title"));
  }

  /** Omits output schemas, because clients would validate a "not done yet" result against them. */
  private JsonNode tools(Call call) {
    ArrayNode tools = Patiently.get(catalog.tools(call));
    tools.forEach(it -> ((ObjectNode) it).remove(List.of("execution", "outputSchema")));
    return Fitted.list(
        call.header(VERSION).orElse(Rpc.VERSIONS.getLast()), Json.object().set("tools", tools));
  }

  private Answer call(Call call, JsonNode params, UnaryOperator<JsonNode> told) {
    JsonNode token = params.at("/_meta/progressToken");
    Duration hold =
        Jobs.span(call, "hold", LONGEST_HOLD)
            .orElse(token.isMissingNode() ? HOLD : HOLD_WITH_PROGRESS);
    long end = System.nanoTime() + hold.toNanos();
    String name = Patiently.get(catalog.meant(call, "tools/call", params)).path("name").asText();
    JsonNode arguments =
        params.path("arguments").isObject() ? params.path("arguments") : Json.object();
    Starter.Wanted wanted =
        Patiently.get(McpCalls.tool(catalog, call, Jobs.run(call).id(), name, arguments)).wanted();
    boolean plain = wanted.namespace().equals(Origin.DIRECT) && wanted.name().equals("call-tool");
    JobWish wish =
        new JobWish.Tool(
            name,
            params.path("name").asText(),
            arguments,
            plain ? Optional.empty() : Optional.of(wanted.asChild()),
            Optional.ofNullable(params.path("_meta").path("io.signalbox/key").textValue())
                .map(Hashes::sha256));
    HeldCall held = new HeldCall(jobs, call, wish, McpTasks.isRaw(wanted.labels()), end);
    Optional<JsonNode> soon = held.within(token.isMissingNode() ? HOLD : PROGRESS);
    if (soon.isPresent()) {
      return McpAnswers.preferred(call, told.apply(soon.get()));
    }
    AtomicInteger looks = new AtomicInteger();
    return Events.stream(
        () ->
            held.isOver()
                ? Optional.empty()
                : Optional.of(
                    (looks.getAndIncrement() == 0
                            ? Optional.<JsonNode>empty()
                            : held.within(PROGRESS))
                        .map(told)
                        .map(Events::data)
                        .orElseGet(
                            () ->
                                token.isMissingNode()
                                    ? ": still here\n\n"
                                    : Events.data(
                                        Rpc.notification(
                                            "notifications/progress",
                                            Json.object()
                                                .put("progress", looks.get())
                                                .put("message", held.why())
                                                .set("progressToken", token))))));
  }
}
