package io.signalbox.journey;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.journey.ScriptFollowingModel.Call;
import io.signalbox.protocol.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * Makes the calls of one script on a {@link CallPath}, as an ordinary client of that path does. It
 * waits for each outcome, and goes on after a refusal or a failure.
 *
 * @param service executes the calls that the gateway hands to the client
 * @param actions the {@code action} of each tool, which a protected function declares itself
 * @param replies the calls, grouped by the model reply that requests them
 * @param run learns the run that does the work, if the client starts one
 */
record CallPathClient(
    Client caller,
    Client service,
    Map<String, JsonNode> actions,
    List<List<Call>> replies,
    String id,
    CompletableFuture<String> run) {

  /** The name of the agent and the crew, which all cells share. */
  static final String SHARED = "worker";

  static void defineShared(Client admin) throws Exception {
    Crews definitions = new Crews(admin);
    definitions.put("agents/" + SHARED, "{model: openai/m, tools: ['cell*']}");
    definitions.put(
        "crews/" + SHARED, "{name: %1$s, process: swarm, members: [%1$s]}".formatted(SHARED));
  }

  /**
   * The caller writes the workflow, whose tasks have their author's permissions. A model supplies
   * the arguments, and the calls of one reply share a {@code try}. All of this is in a child run.
   */
  void runWorkflow() throws Exception {
    StringBuilder steps =
        new StringBuilder(
            """
            do:
              - plan:
                  call: model
                  with: {model: openai/m, request: {messages: [{role: user, content: '${ .topic }'}]}}
                  export: {as: '${ {replies: (.choices[0].message.content | fromjson)} }'}
            """);
    for (int step = 0; step < replies.size(); step++) {
      List<String> tasks = new ArrayList<>();
      for (Call call : replies.get(step)) {
        tasks.add(
            "{send%1$d: {call: tool, with: {tool: %2$s, arguments: '${ $context.replies[%3$d][%1$d] | del(.tool) }'}}}"
                .formatted(tasks.size(), call.tool(), step));
      }
      steps.append("  - reply%d: {try: %s, catch: {}}\n".formatted(step, tasks));
    }
    caller.deploy(id + "-steps", steps.toString());
    caller.deploy(
        id,
        "do: [{work: {run: {workflow: {namespace: journey, name: %s-steps, version: '1.0.0', input: {topic: '${ .topic }'}}}}}]"
            .formatted(id));
    run.complete(caller.start(id, "input: {topic: '%s'}".formatted(prompt())));
    caller.completed(run.get());
  }

  void runCrew() throws Exception {
    run.complete(new Crews(caller).start(SHARED, prompt()));
    caller.completed(run.get());
  }

  void messageAgent() throws Exception {
    String session = "/v1/agents/%s/sessions/%s".formatted(SHARED, id);
    caller.post(session + "/messages?async=true", "content: '" + prompt() + "'").expect(202);
    run.complete(caller.get(session + "/events?cursor=0").json().findPath("run").asText());
    caller.completed(run.get());
  }

  void callOverRest() throws Exception {
    for (Call call : calls()) {
      Client.Reply reply =
          caller.post("/v1/tools/" + call.tool() + "/call", "arguments: " + call.arguments());
      if (reply.status() == 202) {
        caller.ended(reply.json().path("run").asText());
      }
    }
  }

  void callOverMcp() throws Exception {
    McpClient session = McpClient.open(caller);
    for (Call call : calls()) {
      JsonNode result = session.call(call.tool(), call.arguments().toString());
      while (text(result).startsWith("Not done yet")) {
        caller.ended(result.path("_meta").findPath("taskId").asText());
        result = session.call(call.tool(), call.arguments().toString());
      }
    }
  }

  void runJob() throws Exception {
    converse("/jobs/" + id, true, call -> text(awaitInJob(call, UUID.randomUUID(), meta())));
  }

  void runLocalTools() throws Exception {
    converse("", false, call -> execute(name(call), arguments(call)).response().body());
  }

  void runFunctions() throws Exception {
    caller.put("/jobs/" + id, "actions: " + Json.tree(actions.keySet())).expect(200);
    converse("/jobs/" + id, true, this::callFunction);
  }

  /** Turns a model's tool call into the text of its result. */
  private interface ToolRunner {
    String run(JsonNode call) throws Exception;
  }

  /** The loop of an external agent. Frameworks request the calls of one reply at the same time. */
  private void converse(String base, boolean parallel, ToolRunner runner) throws Exception {
    ObjectNode request = Json.object().put("model", "openai/m");
    ArrayNode tools = request.putArray("tools");
    for (String name : actions.keySet()) {
      tools.addObject().put("type", "function").putObject("function").put("name", name);
    }
    ArrayNode messages = request.putArray("messages");
    messages.addObject().put("role", "user").put("content", prompt());
    for (int step = 0; step < replies.size(); step++) {
      JsonNode reply =
          post(base + "/v1/chat/completions", request).expect(200).json().at("/choices/0/message");
      messages.add(reply);
      JsonNode calls = reply.path("tool_calls");
      if (calls.isEmpty()) {
        messages.addObject().put("role", "user").put("content", "Go on.");
      }
      try (ExecutorService threads =
          parallel
              ? Executors.newVirtualThreadPerTaskExecutor()
              : Executors.newSingleThreadExecutor()) {
        List<Future<String>> results = new ArrayList<>();
        calls.forEach(call -> results.add(threads.submit(() -> runner.run(call))));
        try {
          for (int i = 0; i < calls.size(); i++) {
            messages
                .addObject()
                .put("role", "tool")
                .put("tool_call_id", calls.get(i).path("id").asText())
                .put("content", results.get(i).get());
          }
        } finally {
          threads.shutdownNow();
        }
      }
    }
  }

  /** Sends the requests that an SDK sends for a protected function. */
  private String callFunction(JsonNode call) throws Exception {
    UUID request = UUID.randomUUID();
    ObjectNode meta = meta();
    meta.set("io.signalbox/action", actions.get(name(call)));
    while (true) {
      JsonNode answer = awaitInJob(call, request, meta);
      JsonNode order = answer.path("_meta").path("io.signalbox/execute");
      if (order.isMissingNode()) {
        return text(answer);
      }
      Client.Reply outcome = execute(name(call), order.path("arguments"));
      ObjectNode report = Json.object().set("lease", order.path("lease"));
      report.put(
          switch (outcome.status() / 100) {
            case 2 -> "result";
            case 4 -> "error";
            default -> "unknown";
          },
          outcome.response().body());
      Eventually.get(
          "the report is recorded",
          () -> callJob(request, "signalbox/report", report),
          it -> !it.path("pending").asBoolean());
    }
  }

  private JsonNode awaitInJob(JsonNode call, UUID request, JsonNode meta) throws Exception {
    ObjectNode params = Json.object().put("name", name(call));
    params.set("arguments", arguments(call));
    params.set("_meta", meta);
    return Eventually.get(
        "the job's call has an outcome",
        () -> callJob(request, "tools/call", params),
        it -> !it.path("_meta").has("io.signalbox/pending"));
  }

  private JsonNode callJob(UUID request, String method, JsonNode params) throws Exception {
    JsonNode message = Json.MAPPER.readTree(McpClient.message(request.toString(), method, params));
    JsonNode answer = post("/jobs/" + id + "/mcp?hold=1", message).expect(200).json();
    return answer.has("error")
        ? Json.object().set("content", Json.tree(List.of(Map.of("text", answer.toString()))))
        : answer.path("result");
  }

  private Client.Reply post(String path, JsonNode body) throws Exception {
    return caller.send(
        "POST", path, body.toString(), "Content-Type", "application/json", "Signalbox-Process", id);
  }

  private Client.Reply execute(String tool, JsonNode arguments) throws Exception {
    return service.send("POST", "/" + tool, arguments.toString());
  }

  private String prompt() {
    return ScriptFollowingModel.prompt(replies);
  }

  private List<Call> calls() {
    return replies.stream().flatMap(List::stream).toList();
  }

  private static ObjectNode meta() {
    return Json.object().put("io.signalbox/stableId", true);
  }

  private static String name(JsonNode call) {
    return call.at("/function/name").asText();
  }

  private static JsonNode arguments(JsonNode call) throws Exception {
    return Json.MAPPER.readTree(call.at("/function/arguments").asText());
  }

  private static String text(JsonNode result) {
    return result.at("/content/0/text").asText();
  }
}
