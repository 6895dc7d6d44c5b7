package io.signalbox.journey;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.journey.RecordingService.Said;
import io.signalbox.protocol.Json;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/**
 * Shows which MCP calls the record of actions holds. An instance has a tool and a key of its own.
 */
final class McpRepeatScenarios {
  private static final String NOT_SENT = "This call was not sent";
  private static final String APPROVED = ", approvers: ['role:admin']";
  private static final String STATELESS = "2026-07-28";

  private final Client admin;
  private final RecordingService service;
  private final String tool;
  private final Client caller;
  private final McpClient client;
  private volatile CompletableFuture<Boolean> mayAnswer = CompletableFuture.completedFuture(true);

  McpRepeatScenarios(Client admin, RecordingService service, String tool) throws Exception {
    this.admin = admin;
    this.service = service;
    this.tool = tool;
    this.caller = admin.keyFor("service:" + tool, "clerk");
    this.client = McpClient.open(caller);
  }

  void sendTwice() throws Exception {
    define("write");
    for (String name : List.of(tool, tool, workflow(), workflow())) {
      assertThat(client.call(name, "order: a").toString())
          .contains("R-7")
          .doesNotContain("earlier");
    }
    assertThat(callStateless("a") + callStateless("a")).doesNotContain("earlier");
    assertThat(effects()).isEqualTo(6);
  }

  /** The first connection stays open and unread, as that of a Python client that has timed out. */
  void sendTwins() throws Exception {
    define("write");
    for (String name : List.of(tool, workflow())) {
      int before = effects();
      try (var _ = begin("/mcp", params(name, "a"), "Mcp-Session-Id", client.session())) {
        assertThat(text(client, name, "a")).startsWith(NOT_SENT).doesNotContain("R-7");
        finish();
        assertThat(text(client, name, "a")).startsWith(NOT_SENT).contains("R-7");
      }
      assertThat(effects()).isEqualTo(before + 1);
      assertThat(text(client, name, "a")).doesNotContain(NOT_SENT);
    }
    assertThat(effects()).isEqualTo(4);
    awaitActions("state", "denied", 2);
  }

  void cancelInFlight() throws Exception {
    define("write");
    for (String name : List.of(tool, workflow())) {
      try (var _ = begin("/mcp", params(name, "a"), "Mcp-Session-Id", client.session())) {
        caller
            .post(
                "/mcp",
                "{jsonrpc: '2.0', method: notifications/cancelled, params: {requestId: '9'}}",
                "Mcp-Session-Id",
                client.session())
            .expect(202);
        awaitActions("state", "unknown", 1);
        assertThat(text(client, name, "a")).startsWith(NOT_SENT);
        finish();
        assertThat(text(client, name, "a")).startsWith(NOT_SENT).contains("succeeded");
      }
      assertThat(text(client, name, "a")).doesNotContain(NOT_SENT);
    }
    assertThat(effects()).isEqualTo(4);
  }

  void readTwins() throws Exception {
    define("read");
    try (var _ = begin("/mcp", params(workflow(), "a"), "Mcp-Session-Id", client.session())) {
      CompletableFuture<Boolean> first = mayAnswer;
      mayAnswer = CompletableFuture.completedFuture(true);
      assertThat(text(client, workflow(), "a")).contains("R-7").doesNotContain(NOT_SENT);
      first.complete(true);
    }
    assertThat(effects()).isEqualTo(2);
  }

  void startTwinTasks() throws Exception {
    define("write");
    mayAnswer = new CompletableFuture<Boolean>().completeOnTimeout(true, 1, TimeUnit.MINUTES);
    McpClient session = McpClient.open(caller, "2025-11-25", "{}");
    String request = "{name: %s, task: {}}".formatted(workflow());
    String task = session.ask("tools/call", request).at("/result/task/taskId").asText();
    assertThat(session.ask("tools/call", request).at("/error/message").asText())
        .startsWith(NOT_SENT)
        .contains(task);
    mayAnswer.complete(true);
    admin.completed(task);
    admin.completed(session.ask("tools/call", request).at("/result/task/taskId").asText());
    assertThat(effects()).isEqualTo(2);
  }

  void shareKey() throws Exception {
    define("write");
    begin("/mcp", params(tool, "private"), "Mcp-Session-Id", client.session()).close();
    finish();
    awaitActions("unreported", "true", 1);

    McpClient other = McpClient.open(caller);
    assertThat(text(other, tool, "unrelated")).doesNotContain(NOT_SENT);
    assertThat(text(other, tool, "private"))
        .startsWith(NOT_SENT)
        .doesNotContain("R-7", client.session());
    assertThat(effects()).isEqualTo(2);
    assertThat(text(McpClient.open(caller), tool, "private")).doesNotContain(NOT_SENT);
    assertThat(text(client, tool, "reworded")).startsWith(NOT_SENT).contains("private", "R-7");
  }

  void declareIdentity() throws Exception {
    define("write, action: {identity: [/order]}" + APPROVED);
    for (String order : List.of("a", "b", "c")) {
      assertThat(text(client, tool, order)).startsWith("Not done yet");
    }
    assertThat(text(client, tool, "B")).startsWith(NOT_SENT).containsOnlyOnce("order");
  }

  void switchOnOffOn() throws Exception {
    define("write" + APPROVED);
    for (String name : List.of(tool, workflow())) {
      approve(text(client, name, "up"));
      approve(text(client, name, "down"));
      assertOutdated(client.call(name, "order: up"));
      approve(text(client, name, "up"));

      String on = text(McpClient.open(caller), name, "'on'");
      String off = text(McpClient.open(caller), name, "'off'");
      approve(on);
      approve(off);
      assertResult(McpClient.open(caller).call(name, "order: 'off'"));
      McpClient third = McpClient.open(caller);
      assertOutdated(third.call(name, "order: 'on'"));
      approve(text(third, name, "'on'"));
    }
    assertThat(effects()).isEqualTo(12);
  }

  void overtakeSlowWrite() throws Exception {
    define("write" + APPROVED);
    for (String name : List.of(tool, workflow())) {
      String slow = approvalId(text(McpClient.open(caller), name, "down"));
      String quick = text(McpClient.open(caller), name, "up");
      int before = effects();
      var slowAnswer =
          new CompletableFuture<Boolean>().completeOnTimeout(true, 1, TimeUnit.MINUTES);
      mayAnswer = slowAnswer;
      admin.post("/v1/approvals/" + slow + "/decisions", "{decision: approve}").expect(200);
      Eventually.get("the call has arrived", this::effects, it -> it > before);
      mayAnswer = CompletableFuture.completedFuture(true);
      approve(quick);
      slowAnswer.complete(true);
      admin.completed(slow.replaceFirst("-\\d+$", ""));

      assertOutdated(McpClient.open(caller).call(name, "order: up"));
      assertThat(effects()).isEqualTo(before + 2);
    }
  }

  void requestBatch() throws Exception {
    define("write" + APPROVED);
    List<String> orders = List.of("a", "b", "c");
    for (String name : List.of(tool, workflow())) {
      List<String> waiting = new ArrayList<>();
      for (String order : orders) {
        waiting.add(text(client, name, order));
      }
      assertThat(approval(admin, waiting.getFirst()).at("/terms/rules"))
          .isEqualTo(Client.yaml("[tool-approvers]"));
      assertThat(approval(admin, waiting.getLast()).at("/terms/rules"))
          .isEqualTo(Client.yaml("[tool-approvers, action-unreported]"));
      for (String it : waiting) {
        approve(it);
      }
      // Without an identity, each write may have undone those before it.
      assertOutdated(client.call(name, "order: a"));
      assertOutdated(client.call(name, "order: b"));
      assertResult(client.call(name, "order: c"));
    }
    assertThat(effects()).isEqualTo(6);
  }

  void showEarlierRejection() throws Exception {
    define("write");
    admin
        .put(
            "/v1/policies/" + tool,
            "rules: [{id: r, effect: ask, tools: [%s], approvers: ['user:rex']}]".formatted(tool))
        .expect(201);
    Client rex = admin.keyFor("user:rex", "approver");
    String first = approvalId(text(client, tool, "a"));
    rex.post("/v1/approvals/" + first + "/decisions", "{decision: reject, reason: Fraud.}")
        .expect(200);
    awaitActions("state", "rejected", 1);
    assertThat(text(client, tool, "a")).contains("Fraud.");
    String again = text(client, tool, "a");
    String votes = "/details/earlierDecisions";
    Eventually.get(
        "the rejection is shown",
        () -> approval(rex, again).at(votes).findValuesAsText("reason"),
        List.of("Fraud.")::equals);
    assertThat(approval(rex, text(client, tool, "b")).at(votes)).isEmpty();
    assertThat(approval(admin.keyFor("user:rob", "admin"), again).at(votes)).isEmpty();
  }

  void showEarlierArguments() throws Exception {
    define("write");
    admin.put("/v1/roles/checker", "permissions: ['approval:*', 'tool:other:call']").expect(201);
    admin
        .put(
            "/v1/policies/" + tool,
            "rules: [{id: r, effect: ask, tools: [%s], approvers: ['user:cleo'], when: \"arguments.order != 'free'\"}]"
                .formatted(tool))
        .expect(201);
    assertResult(client.call(tool, "order: free"));
    text(client, tool, "asked");
    String last = text(client, tool, "last");
    Client cleo = admin.keyFor("user:cleo", "checker");

    JsonNode seen =
        Eventually.get(
            "the views have the approval",
            () -> approval(cleo, last),
            it -> !it.path("relatedActions").isEmpty());
    assertThat(seen.path("relatedActions").findValuesAsText("order")).containsExactly("asked");
    assertThat(seen.path("hiddenRelatedActions")).isEqualTo(Client.yaml("{succeeded: 1}"));
    assertThat(approval(admin, last).path("relatedActions").findValuesAsText("order"))
        .containsExactly("asked", "free");
    assertThat(approval(admin.keyFor("user:cole", "checker"), last).path("relatedActions"))
        .isEmpty();

    admin.send("DELETE", "/v1/policies/" + tool, "").expect(204);
    assertThat(text(client, tool, "unreviewed")).startsWith(NOT_SENT).contains("asked", "last");
    assertThat(effects()).isEqualTo(1);
  }

  void grantAfterFirstCall() throws Exception {
    define("write" + APPROVED);
    approve(text(client, workflow(), "a"));
    approve(text(client, tool, "a"));
    String queued = text(client, tool, "b");
    admin
        .put(
            "/v1/grants/" + tool,
            "{tool: %s, arguments: {order: {type: string}}, until: '%s'}"
                .formatted(tool, Instant.now().plusSeconds(3600)))
        .expect(201);
    for (String name : List.of(tool, workflow())) {
      assertThat(text(client, name, "reworded")).startsWith(NOT_SENT).contains("R-7");
      assertResult(client.call(name, "order: a"));
    }
    assertThat(text(client, tool, "b")).isEqualTo(queued);
    assertThat(effects()).isEqualTo(2);
  }

  void searchFromFourSessions() throws Exception {
    define("write");
    for (String name : List.of(tool, workflow())) {
      List<Callable<JsonNode>> calls = new ArrayList<>();
      for (int i = 0; i < 4; i++) {
        McpClient session = McpClient.open(caller);
        calls.add(() -> session.call(name, "order: a"));
      }
      try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
        for (var result : threads.invokeAll(calls)) {
          assertResult(result.get());
        }
      }
    }
    assertThat(effects()).isEqualTo(8);
  }

  /** Of two equal calls in the new session, the one that returns shows that the other waits. */
  void retryInAnotherSession() throws Exception {
    define("write");
    McpClient other = McpClient.open(caller);
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      var answers = new ExecutorCompletionService<String>(threads);
      try (var _ = begin("/mcp", params(tool, "a"), "Mcp-Session-Id", client.session())) {
        var _ = answers.submit(() -> text(other, tool, "a"));
        var _ = answers.submit(() -> text(other, tool, "a"));
        assertThat(answers.take().get()).startsWith(NOT_SENT).contains("replaced");
      }
      finish();
      assertThat(answers.take().get()).startsWith(NOT_SENT).contains("The equal call");
    }
    assertThat(effects()).isEqualTo(1);
  }

  private static void assertResult(JsonNode result) {
    assertThat(result.path("isError").asBoolean()).as(result.toString()).isFalse();
    assertThat(result.at("/content/0/text").asText()).contains("R-7");
  }

  private static void assertOutdated(JsonNode result) {
    assertThat(result.path("isError").asBoolean()).as(result.toString()).isTrue();
    assertThat(result.toString()).contains(NOT_SENT, "R-7", "action_unreported");
  }

  private static JsonNode approval(Client reader, String waiting) throws Exception {
    return reader.get("/v1/approvals/" + approvalId(waiting)).expect(200).json();
  }

  void closeConnections() throws Exception {
    define("write");
    begin("/mcp", statelessParams("a"), statelessHeaders()).close();
    finish();
    awaitActions("unreported", "true", 1);
    assertThat(callStateless("reworded")).contains(NOT_SENT, "R-7");

    String job = "/jobs/" + tool + "/mcp";
    begin(job, params(tool, "b")).close();
    finish();
    awaitActions("unreported", "true", 1);
    assertThat(text(new McpClient(caller, job, ""), tool, "reworded"))
        .startsWith("Error: " + NOT_SENT);
    assertThat(effects()).isEqualTo(2);
  }

  void resumeStream() throws Exception {
    define("write");
    String event;
    try (Socket socket = begin("/mcp", params(tool, "a"), "Mcp-Session-Id", client.session())) {
      var reader = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
      event =
          reader.lines().filter(it -> it.startsWith("id: ")).findFirst().orElseThrow().substring(4);
    }
    awaitActions("unreported", "true", 1);
    finish();
    Client.Reply resumed =
        caller.get(
            "/mcp",
            "Accept",
            "text/event-stream",
            "Mcp-Session-Id",
            client.session(),
            "Last-Event-ID",
            event);
    assertThat(resumed.response().body()).contains("R-7");
    assertThat(text(client, tool, "a")).doesNotContain(NOT_SENT);
    assertThat(effects()).isEqualTo(2);
  }

  void fetchLater() throws Exception {
    define("read" + APPROVED);
    for (String name : List.of(tool, workflow())) {
      String waiting = text(client, name, "a");
      assertThat(text(client, name, "a")).isEqualTo(waiting);
      approve(waiting);
      assertThat(client.call(name, "order: a").toString())
          .contains("R-7", "Nothing was sent now", "io.signalbox/earlierResult");
      assertThat(text(client, name, "a")).startsWith("Not done yet");
    }
    assertThat(admin.get("/v1/actions?tool=" + tool).json().path("items")).isEmpty();
  }

  void repeatDecidedCalls() throws Exception {
    define("write" + APPROVED + ", approval: {quorum: 2}");
    decide(text(client, tool, "a"), "{decision: reject}");
    decide(text(client, tool, "b"), "{decision: approve, arguments: {order: c}}");
    awaitActions("state", "awaitingDecision", 1);
    assertThat(text(client, tool, "c")).startsWith(NOT_SENT).contains("still waits");

    admin.put("/v1/tools/" + tool, spec("write")).expect(201);
    assertThat(client.call(tool, "order: a").path("isError").asBoolean()).isTrue();
    String again = text(McpClient.open(caller), tool, "a");
    assertThat(admin.get("/v1/approvals/" + approvalId(again)).json().toString())
        .contains("decided-before", "earlierDecisions");
    assertThat(effects()).isZero();
    approve(again);
    assertThat(client.call(tool, "order: a").toString()).contains("earlierResult");
    assertResult(McpClient.open(caller).call(tool, "order: a"));
    assertThat(effects()).isEqualTo(2);
  }

  void repeatUndoneCalls() throws Exception {
    define("write" + APPROVED);
    String first = text(client, tool, "left");
    String second = text(client, tool, "right");
    approve(first);
    assertResult(client.call(tool, "order: left"));
    approve(second);
    assertResult(client.call(tool, "order: right"));

    approve(text(client, tool, "up"));
    approve(text(McpClient.open(admin.keyFor("service:other-" + tool, "clerk")), tool, "down"));
    assertOutdated(McpClient.open(caller).call(tool, "order: up"));
    assertThat(effects()).isEqualTo(4);
  }

  private void decide(String waiting, String vote) throws Exception {
    admin.post("/v1/approvals/" + approvalId(waiting) + "/decisions", vote).expect(200);
  }

  private void define(String riskAndMore) throws Exception {
    service.on(
        "/" + tool,
        _ -> {
          mayAnswer.join();
          return Said.json(200, "{\"receipt\": \"R-7\"}");
        });
    admin.put("/v1/tools/" + tool, spec(riskAndMore)).expect(201);
    admin.deploy(
        tool + "-flow", "do: [{a: {call: tool, with: {tool: %s, arguments: {}}}}]".formatted(tool));
  }

  private String spec(String riskAndMore) {
    return "{kind: http, description: Pays., timeout: PT2M, config: {method: post, url: '%s/%s'}, risk: %s}"
        .formatted(service.url(), tool, riskAndMore);
  }

  private String workflow() throws Exception {
    return client.names("tools/list", "tools", "name").stream()
        .filter(it -> it.endsWith(tool + "-flow"))
        .findFirst()
        .orElseThrow();
  }

  /** Sends a call that the service holds until {@link #finish}, and returns its connection. */
  private Socket begin(String path, JsonNode params, String... headers) throws Exception {
    int before = effects();
    mayAnswer = new CompletableFuture<Boolean>().completeOnTimeout(true, 1, TimeUnit.MINUTES);
    URI gateway = URI.create(caller.gateway() + path);
    String body = McpClient.message("9", "tools/call", params);
    var request =
        new StringBuilder(
            "POST %s HTTP/1.1\r\nHost: %s\r\nAuthorization: Bearer %s\r\nContent-Type: application/json\r\nContent-Length: %d\r\n"
                .formatted(path, gateway.getAuthority(), caller.key(), body.length()));
    for (int i = 0; i < headers.length; i += 2) {
      request.append(headers[i]).append(": ").append(headers[i + 1]).append("\r\n");
    }
    Socket socket = new Socket(InetAddress.getLoopbackAddress(), gateway.getPort());
    socket.setSoTimeout(60_000);
    socket.getOutputStream().write((request + "\r\n" + body).getBytes(UTF_8));
    Eventually.get("the call has arrived", this::effects, it -> it > before);
    return socket;
  }

  private void finish() throws Exception {
    mayAnswer.complete(true);
    awaitActions("state", "succeeded", effects());
  }

  private void awaitActions(String field, String value, int count) throws Exception {
    Eventually.get(
        "%d actions have %s %s".formatted(count, field, value),
        () -> admin.get("/v1/actions?tool=" + tool).json().findValuesAsText(field),
        it -> Collections.frequency(it, value) == count);
  }

  private static String approvalId(String waiting) {
    assertThat(waiting).startsWith("Not done yet");
    return waiting.replaceFirst("(?s).*waiting for approval (\\S+-\\d+).*", "$1");
  }

  private void approve(String waiting) throws Exception {
    String id = approvalId(waiting);
    decide(waiting, "{decision: approve}");
    admin.completed(id.replaceFirst("-\\d+$", ""));
  }

  private String callStateless(String order) throws Exception {
    return caller
        .post(
            "/mcp",
            McpClient.message("1", "tools/call", statelessParams(order)),
            statelessHeaders())
        .expect(200)
        .response()
        .body();
  }

  private JsonNode statelessParams(String order) {
    ObjectNode params = params(tool, order);
    params
        .putObject("_meta")
        .put("io.modelcontextprotocol/protocolVersion", STATELESS)
        .putObject("io.modelcontextprotocol/clientCapabilities");
    return params;
  }

  private String[] statelessHeaders() {
    return new String[] {
      "MCP-Protocol-Version", STATELESS, "Mcp-Method", "tools/call", "Mcp-Name", tool
    };
  }

  private static ObjectNode params(String name, String order) {
    return Json.object().put("name", name).set("arguments", Json.object().put("order", order));
  }

  private static String text(McpClient session, String name, String order) throws Exception {
    return session.call(name, "order: " + order).at("/content/0/text").asText();
  }

  private int effects() {
    return service.received("/" + tool).size();
  }
}
