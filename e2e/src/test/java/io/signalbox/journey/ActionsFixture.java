package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.journey.RecordingService.Said;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.IntFunction;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Gives each test of the record of actions a tool, an application and the ways to call. */
abstract class ActionsFixture {
  static final StubOpenAiModel MODEL = StubOpenAiModel.open();
  static final RecordingService SHOP = MODEL.outside();
  static final String END_USER = "Signalbox-On-Behalf-Of";
  static final String DECLARED = "action: {identity: [/order], amount: /amount}";
  static final int CALLERS = 50;

  @RegisterExtension
  static final LiveGateway GATEWAY =
      new LiveGateway(MODEL.settings() + "\n" + LiveGateway.masterKey());

  final Client admin = GATEWAY.client();
  final String tool = "t" + UUID.randomUUID().toString().substring(0, 8);
  Client app = admin;

  @AfterAll
  static void closeShop() {
    SHOP.close();
  }

  @BeforeEach
  void createApplication() throws Exception {
    app = admin.keyFor("service:" + tool, "admin");
  }

  void putTool(String name, String more) throws Exception {
    SHOP.on(
        "/" + name,
        it -> Said.json(it.body().contains("bad") ? 400 : 200, "{\"receipt\": \"R-7\"}"));
    admin
        .put(
            "/v1/tools/" + name,
            "kind: http\ndescription: Pays.\nrisk: write\nconfig: {method: post, url: '%s/%s', body: arguments}\n%s"
                .formatted(SHOP.url(), name, more))
        .expect(201);
  }

  void putRule(String effect, String when) throws Exception {
    admin
        .put(
            "/v1/policies/" + tool,
            "rules: [{id: limit, effect: %s, tools: [%s], when: \"%s\"%s}]"
                .formatted(
                    effect, tool, when, effect.equals("ask") ? ", approvers: ['role:admin']" : ""))
        .expect(201);
  }

  Client.Reply call(String name, String arguments) throws Exception {
    return app.post("/v1/tools/" + name + "/call", "arguments: " + arguments, END_USER, "ann");
  }

  String held(String arguments) throws Exception {
    return call(tool, arguments).expect(202).json().path("approvalId").asText();
  }

  void decide(String approval, String decision) throws Exception {
    admin.post("/v1/approvals/" + approval + "/decisions", "decision: " + decision).expect(200);
  }

  String runOf(String approval) {
    return approval.substring(0, approval.lastIndexOf('-'));
  }

  int paid() {
    return SHOP.received("/" + tool).size();
  }

  JsonNode list(String query) throws Exception {
    return admin.get("/v1/actions?tool=" + tool + query).expect(200).json();
  }

  void awaitActions(String state, int count) throws Exception {
    Eventually.get(
        count + " actions are " + state,
        () -> list("&limit=100").findValuesAsText("state"),
        it -> Collections.frequency(it, state) == count);
  }

  /** A request that times out may not have reached its job, so a client repeats it with its key. */
  String callInJob(String job, String arguments) throws Exception {
    String request =
        "{jsonrpc: '2.0', id: 1, method: tools/call, params: {name: %s, arguments: %s, _meta: {io.signalbox/key: k}}}"
            .formatted(tool, arguments);
    return Eventually.get(
        "job " + job + " has its call",
        () -> {
          app.post(
                  "/jobs/" + job + "/mcp",
                  request,
                  "Signalbox-Wait",
                  "1",
                  "Accept",
                  "application/json, text/event-stream")
              .expect(200);
          return list("&limit=100").findValuesAsText("run").toString();
        },
        runs -> runs.contains(job));
  }

  /** Sends the calls at once through agents, crews, MCP, jobs, workflows and the REST API. */
  void callEverywhere(IntFunction<String> arguments) throws Exception {
    MODEL.answers(
        it -> {
          String order = it.body().replaceAll("(?s).*?order-(\\d+).*", "$1");
          return it.body().contains("\"role\":\"tool\"")
              ? StubOpenAiModel.says("Done.")
              : StubOpenAiModel.calls(tool, arguments.apply(Integer.parseInt(order)));
        });
    admin.put("/v1/agents/" + tool, "{model: openai/m, tools: [%s]}".formatted(tool)).expect(201);
    admin
        .put(
            "/v1/crews/" + tool,
            "{name: %1$s, process: swarm, members: [{agent: %1$s}]}".formatted(tool))
        .expect(201);
    admin.deploy(
        tool, "do: [{pay: {call: tool, with: {tool: %s, arguments: '${ . }'}}}]".formatted(tool));
    McpClient mcp = McpClient.open(app);
    List<Callable<?>> callers = new ArrayList<>();
    for (int i = 0; i < CALLERS; i++) {
      String values = arguments.apply(i);
      String chat = "/%s/sessions/s%d/messages?async=true".formatted(tool, i);
      String message = "content: Refund order-" + i;
      String job = tool + "-" + i + "x";
      callers.add(
          switch (i % 6) {
            case 0 -> () -> app.post("/v1/agents" + chat, message).expect(202);
            case 1 -> () -> app.post("/v1/crews" + chat, message).expect(202);
            case 2 ->
                () ->
                    mcp.ask(
                            "tools/call",
                            "{name: %s, arguments: %s, task: {}}".formatted(tool, values))
                        .required("result");
            case 3 -> () -> callInJob(job, values);
            case 4 -> () -> app.start(tool, "input: " + values);
            default ->
                () ->
                    assertThat(
                            app.post("/v1/tools/" + tool + "/call", "arguments: " + values)
                                .status())
                        .isIn(200, 202, 403);
          });
    }
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (Future<?> caller : callers.stream().map(threads::submit).toList()) {
        caller.get();
      }
    }
    Eventually.get(
        "every caller has an action",
        () -> list("&limit=100").findValuesAsText("run"),
        runs -> runs.size() == CALLERS);
  }

  void redeclare(String name, String more) throws Exception {
    assertThat(
            admin
                .put(
                    "/v1/tools/" + name,
                    "kind: http\ndescription: Pays.\nrisk: write\nconfig: {method: post, url: '%s/%s', body: arguments}\n%s"
                        .formatted(SHOP.url(), tool, more))
                .status())
        .isIn(200, 201);
  }

  /** A repetition that still waits would hold the next one by itself, so it is rejected. */
  JsonNode rejectRepeat(String name, String arguments) throws Exception {
    String id = call(name, arguments).expect(202).json().path("approvalId").asText();
    JsonNode approval = admin.get("/v1/approvals/" + id).json();
    decide(id, "reject");
    return approval;
  }
}
