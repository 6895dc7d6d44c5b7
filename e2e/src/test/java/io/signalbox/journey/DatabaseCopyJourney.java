package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.bench.kit.BenchPostgres;
import io.signalbox.bench.kit.BenchPostgres.DatabaseHandle;
import io.signalbox.boot.GatewayNode;
import io.signalbox.extension.ExtensionRegistry;
import io.signalbox.journey.RecordingService.Said;
import io.signalbox.testing.TestTime;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A copy of a running gateway's database sends nothing until an operator resumes or releases it.
 */
@Tag("long")
class DatabaseCopyJourney {
  private static final List<String> PATHS = List.of("/pay", "/tick", "/sink", "/notice", "/mcp");

  private static final String MODEL_PATH = "/v1/chat/completions";
  private static final String RESUME = "/v1/database-copy/resume";
  private static final String CHAT = "{model: own/m, messages: [{role: user, content: Hello}]}";

  @TempDir private Path data;

  @Test
  void aCopyIsFrozenAcrossRestartsAndItsOriginalIsNot() throws Exception {
    Files.setPosixFilePermissions(data, PosixFilePermissions.fromString("rwx--x--x"));
    try (RecordingService outside = RecordingService.open();
        BenchPostgres server =
            BenchPostgres.start(data.resolve("server"), Map.of("fsync", "off"))) {
      PATHS.forEach(path -> outside.on(path, _ -> Said.json(200, "{}")));
      String settings =
          LiveGateway.masterKey()
              + "signalbox.runtime.lifecycle-events.sinks = [{name = monitor, endpoint = \"%s/sink\"}]"
                  .formatted(outside.url());
      DatabaseHandle original = server.createDatabase("original");
      try (GatewayNode node = LiveGateway.start(data, original.gatewayUrl(), settings)) {
        leaveWork(client(node), outside.url());
        Eventually.get("a tick", () -> outside.received("/tick"), it -> !it.isEmpty());
      }
      String copy = copy(server, "original", "staging");
      server.database("staging").execute("update notification set state = 'due', next_try = now()");
      List<Integer> before = count(outside);

      try (GatewayNode node = LiveGateway.start(data, copy, settings)) {
        Client client = client(node);
        JsonNode state = findCopyState(client).orElseThrow();
        assertThat(state.path("detail").asText())
            .contains("were running or had crashed", "restored, cloned or promoted");
        assertThat(client.get("/v1/me").json().path("frozenCopy").asBoolean()).isTrue();
        assertThat(state.path("subjects").toString())
            .contains(
                "Later: default: run invoice",
                "Later: default: run unwanted",
                "ticks",
                "sink monitor",
                "notification")
            .doesNotContain("At once: default: run invoice");
        assertThat(state.path("detail").asText()).contains("After a resume", "faulted");
        assertThat(client.get("/v1/approvals").json().findValues("predatesRestore")).hasSize(2);
        String open = client.get("/v1/approvals").json().at("/items/0/id").asText();
        assertThat(
                CliSession.of(client, data.resolve("operator"))
                    .runAsProcess("approvals", open)
                    .expect(0))
            .contains("may have been decided before");
        CliSession member =
            CliSession.of(client.keyFor("user:max", "member"), data.resolve("member"));
        assertThat(member.runAsProcess("server", "status").expect(0)).contains("is a frozen copy");
        for (String approval :
            client
                .get("/v1/approvals")
                .json()
                .path("items")
                .valueStream()
                .map(it -> it.path("id").asText())
                .toList()) {
          var decided =
              client.post("/v1/approvals/" + approval + "/decisions", "{decision: approve}");
          assertThat(decided.expect(200).json().has("predatesRestore")).isFalse();
        }
        client.post("/v1/runs/unwanted/cancel", "{}");
        client.ended("unwanted");
        assertThat(client.post("/v1/providers/own/test", "{}").response().body())
            .contains("frozen copy");
      }
      try (GatewayNode node = LiveGateway.start(data, copy, settings)) {
        Client client = client(node);
        assertThat(client.run("invoice").toString()).contains("The database is a copy");
        Eventually.get(
            "the approved payment",
            () -> findCopyState(client).orElseThrow().path("subjects").toString(),
            it ->
                it.matches(
                    ".*At once: default: run invoice of \\S+ calls the tool pay with .*4711.*"));
        assertThat(findCopyState(client.keyFor("user:ada", "admin"))).isEmpty();
        client
            .keyFor("user:ada", "admin")
            .send("DELETE", "/v1/freezes/database-copy", "")
            .problem(403);
        assertThat(client.get("/v1/freezes").json().findValuesAsText("id"))
            .containsExactly("database-copy");
        assertThat(count(outside)).as("the requests to %s", PATHS).isEqualTo(before);

        client.send("DELETE", "/v1/freezes/database-copy", "").expect(204);

        client.completed("invoice");
        assertThat(findCopyState(client)).isEmpty();
        for (String path : PATHS) {
          int earlier = before.get(PATHS.indexOf(path));
          Eventually.get(path, () -> outside.received(path).size(), it -> it > earlier);
        }
        assertThat(outside.received("/pay")).hasSize(1);
        assertThat(client.get("/v1/me").json().has("frozenCopy")).isFalse();
      }
      try (GatewayNode node = LiveGateway.start(data, original.gatewayUrl(), settings)) {
        Client client = client(node);
        assertThat(findCopyState(client)).isEmpty();
        assertThat(client.get("/v1/approvals").json().findValues("predatesRestore")).isEmpty();
        CliSession member =
            CliSession.of(client.keyFor("user:max", "member"), data.resolve("member"));
        assertThat(member.run("server", "status").expect(0)).doesNotContain("frozen copy");
        approve(client, "invoice");
        client.completed("invoice");
        assertThat(outside.received("/pay"))
            .as("the released copy and its original use one key")
            .extracting(it -> it.header("Idempotency-Key").orElseThrow())
            .containsExactly("invoice-7", "invoice-7");
      }
    }
  }

  @Test
  void aResumedCopyStartsNewWorkOnAllNodesAndRepeatsNoWrite() throws Exception {
    Files.setPosixFilePermissions(data, PosixFilePermissions.fromString("rwx--x--x"));
    try (RecordingService outside = RecordingService.open();
        BenchPostgres server =
            BenchPostgres.start(data.resolve("server"), Map.of("fsync", "off"))) {
      PATHS.forEach(path -> outside.on(path, _ -> Said.json(200, "{}")));
      String reply =
          "{choices: [{message: {role: assistant, content: Hello}, finish_reason: stop}]}";
      String completion = Client.yaml(reply).toString();
      outside.on(MODEL_PATH, _ -> Said.json(200, completion));
      String settings = LiveGateway.masterKey();
      DatabaseHandle original = server.createDatabase("original");
      try (GatewayNode node = LiveGateway.start(data, original.gatewayUrl(), settings)) {
        leaveWork(client(node), outside.url());
        leaveTriggers(client(node));
      }
      String copy = copy(server, "original", "restored");

      try (GatewayNode first = LiveGateway.start(data, copy, settings)) {
        Client client = client(first);
        try (GatewayNode second =
            LiveGateway.startNode(2, data, copy, settings, ExtensionRegistry.installed())) {
          Client other = client(second);
          assertRefusesNewCalls(other);
          awaitMetric(other, "signalbox_copy_frozen 1");
          for (String run : List.of("invoice", "unwanted", "emitter")) {
            approve(client, run);
          }
          client.start("orders", "id: accepted");
          // The original may run on while its copy is frozen.
          server.database("restored").execute("update schedule set next_at = now()");
          int ticks = outside.received("/tick").size();
          client.keyFor("user:ada", "admin").post(RESUME, "{}").problem(403);

          client.post(RESUME, "{}").expect(200);

          assertThat(client.get("/v1/me").json().has("frozenCopy")).isFalse();
          // Both nodes share this JVM's OutboundLock, so neither can send until both have resumed.
          Eventually.get(
              "a model call on the other node",
              () -> other.post("/v1/chat/completions", CHAT).response().statusCode(),
              it -> it == 200);
          client.post("/v1/chat/completions", CHAT).expect(200);
          assertThat(outside.received(MODEL_PATH)).as("the refused calls stay unsent").hasSize(2);
          approve(other, "accepted");
          other.completed("accepted");
          other.start("pays", "id: newer");
          String newer = "/v1/approvals/" + other.approvalOf("newer");
          assertThat(other.get(newer).expect(200).json().has("predatesRestore")).isFalse();
          other.post("/v1/runs/newer/cancel", "{}");
          publish(other, "second");
          // Two orders, the overdue firing, and the runs of an emitted and of a gathered event.
          JsonNode waiting = awaitUnresolved(other, 5);
          assertThat(waiting.findValuesAsText("code")).containsOnly("restored");
          assertThat(waiting.findValues("invoice"))
              .extracting(JsonNode::asInt)
              .containsExactly(4711, 4711);
          assertThat(outside.received("/pay")).hasSize(1);
          assertThat(other.get("/v1/agents/clerk/sessions").json().path("items")).isEmpty();
          Eventually.get("a new tick", () -> outside.received("/tick").size(), it -> it > ticks);
          JsonNode page = other.get("/v1/unknown-outcomes?limit=3").expect(200).json();
          String rest = "/v1/unknown-outcomes?cursor=" + page.path("nextCursor").asText();
          assertThat(List.of(page, other.get(rest).expect(200).json()))
              .flatMap(it -> it.findValuesAsText("call"))
              .isEqualTo(waiting.findValuesAsText("call"));
          awaitMetric(other, "signalbox_restored_writes 5");
          awaitMetric(other, "signalbox_copy_frozen 0");
          assertThat(other.get("/v1/unsafe-states").response().body()).contains("restored_work");
          other.post(RESUME, "{}").expect(200);
          other.start("pays", "id: later");
          other.approvalOf("later");
          Eventually.get(
              "the audit entry",
              () -> other.get("/v1/audit?action=database-copy.post").response().body(),
              it -> it.contains(RESUME));
        }
      }
      String again = copy(server, "restored", "again");
      server.database("restored").execute("update cluster_node set joined = false");
      try (GatewayNode node = LiveGateway.start(data, copy, settings)) {
        Client client = client(node);
        assertThat(client.get("/v1/me").json().path("restoredWrites").asInt()).isEqualTo(5);
        for (JsonNode it : awaitUnresolved(client, 5)) {
          String run = it.path("run").asText();
          String resolution =
              "{task: '%s', call: '%s', outcome: %s, reason: checked}"
                  .formatted(
                      it.path("task").asText(),
                      it.path("call").asText(),
                      run.equals("invoice") ? "retry" : "succeeded");
          client.post("/v1/runs/" + run + "/resolve", resolution).expect(202);
          client.completed(run);
        }
        assertThat(outside.received("/pay")).hasSize(2);
        publish(client, "first");
        publish(client, "second");
        Eventually.get("a run of new events", () -> outside.received("/pay"), it -> it.size() == 3);
        Eventually.get(
            "the end of the alarm",
            () -> client.get("/v1/unsafe-states").response().body(),
            it -> !it.contains("restored_work"));
        awaitMetric(client, "signalbox_restored_writes 0");
      }
      server.database("again").execute("update format_level set level = 12");
      server
          .database("again")
          .execute(
              "update event_journal set event_payload = 'x' where persistence_id like '%|invoice'");
      try (GatewayNode node = LiveGateway.start(data, again, settings)) {
        Client client = client(node);
        assertThat(findCopyState(client).orElseThrow().toString())
            .as("a copy of a resumed copy is frozen")
            .contains("no earlier restore has left work in doubt");
        // A node of release 0.7 could still join, and would send the writes that are in doubt.
        assertThat(client.post(RESUME, "{}").problem(409).toString()).contains("upgrade finalize");
        client.post("/v1/cluster/upgrade/finalize", "{}").expect(200);
        client.post(RESUME, "{}").expect(200);
        JsonNode listed = client.get("/v1/unknown-outcomes").expect(200).json();
        assertThat(listed.path("unreadable").findValuesAsText("id")).containsExactly("invoice");
        assertThat(listed.findValuesAsText("run")).contains("unwanted");
        // Only this write is in doubt because of the second restore alone.
        approve(client, "later");
        Eventually.get(
            "the later write is in doubt",
            () -> client.get("/v1/unknown-outcomes").json().findValuesAsText("run"),
            it -> it.contains("later"));
        client.send("DELETE", "/v1/freezes/database-copy", "").expect(204);
        client.completed("later");
        client.post(RESUME, "{}").problem(409);
      }
    }
  }

  /** Copies a database that looks as it does while its nodes run, and returns the copy's URL. */
  private static String copy(BenchPostgres server, String from, String to) throws Exception {
    server.database(from).execute("update cluster_node set joined = true");
    server.database("postgres").execute("create database " + to + " template " + from);
    return server.database(to).gatewayUrl();
  }

  private static void assertRefusesNewCalls(Client client) throws Exception {
    Map<String, String> requests =
        Map.of(
            "/jobs/late/v1/chat/completions", CHAT,
            "/v1/responses", "{model: own/m, input: Hello}",
            "/v1/agents/clerk/chat",
                "{id: c, messages: [{id: m, role: user, parts: [{type: text, text: Hello}]}]}",
            "/a2a/clerk",
                "{jsonrpc: '2.0', id: 1, method: SendMessage, params: {message: {messageId: m, role: ROLE_USER, parts: [{text: Hello}]}}}",
            "/v1/chat/completions", CHAT,
            "/v1/embeddings", "{model: own/m, input: Hello}",
            "/v1/messages",
                "{model: own/m, max_tokens: 9, messages: [{role: user, content: Hello}]}");
    for (var request : requests.entrySet()) {
      assertThat(client.post(request.getKey(), request.getValue()).expect(503).response().body())
          .contains("The database is a copy", "signalbox server resume");
    }
    String accept = "application/json, text/event-stream";
    String initialize =
        "{jsonrpc: '2.0', id: 1, method: initialize, params: {protocolVersion: '2025-06-18', capabilities: {}, clientInfo: {name: c, version: '1'}}}";
    String session = client.post("/mcp", initialize, "Accept", accept).header("Mcp-Session-Id");
    String pay = "{jsonrpc: '2.0', id: 2, method: tools/call, params: {name: pay, arguments: {}}}";
    assertThat(
            client.post("/mcp", pay, "Accept", accept, "Mcp-Session-Id", session).response().body())
        .contains("The database is a copy", "signalbox server resume");
  }

  /** Leaves a run that will emit an event, and one of the two events that start another run. */
  private static void leaveTriggers(Client client) throws Exception {
    String pay = "do: [{pay: {call: tool, with: {tool: pay, arguments: {}}}}]";
    client.put("/v1/agents/clerk", "{model: own/m}").expect(201);
    client.deploy(
        "orders",
        """
        do:
          - sign: {call: approval, with: {title: Sign, approvers: ['role:officer']}}
          - pay: {call: tool, with: {tool: pay, arguments: {}}}
        """);
    client.deploy("follows", "schedule: {on: {one: {with: {type: signed}}}}\n" + pay);
    client.deploy(
        "gathers",
        "schedule: {on: {all: [{with: {type: first}}, {with: {type: second}}]}}\n" + pay);
    client.deploy(
        "emits",
        """
        do:
          - sign: {call: approval, with: {title: Sign, approvers: ['role:officer']}}
          - tell: {emit: {event: {with: {source: 'https://example.com', type: signed}}}}
        """);
    client.start("emits", "id: emitter");
    client.waiting("emitter", "approval");
    publish(client, "first");
  }

  private static void publish(Client client, String type) throws Exception {
    String event =
        "{specversion: '1.0', id: '%s', source: 'https://example.com', type: %s}"
            .formatted(UUID.randomUUID(), type);
    client.post("/v1/events", event).expect(202);
  }

  private static void approve(Client client, String run) throws Exception {
    // Client.approvalOf would wait for the end of the freeze.
    String id =
        Eventually.get(
            "the approval of " + run,
            () -> client.get("/v1/approvals?run=" + run).json().at("/items/0/id").asText(),
            it -> !it.isEmpty());
    client.post("/v1/approvals/" + id + "/decisions", "{decision: approve}").expect(200);
  }

  private static JsonNode awaitUnresolved(Client client, int count) throws Exception {
    return Eventually.get(
        "the restored writes",
        () -> client.get("/v1/unknown-outcomes").expect(200).json().path("items"),
        it -> it.size() == count);
  }

  private static void awaitMetric(Client client, String line) throws Exception {
    Eventually.get(line, () -> client.get("/metrics").response().body().contains(line), it -> it);
  }

  private static void leaveWork(Client client, String url) throws Exception {
    client.put("/v1/secrets/shared", "{value: only-the-receiver-knows-this}").expect(201);
    client.put("/v1/providers/own", "{kind: openai, baseUrl: '%s/v1'}".formatted(url)).expect(201);
    client.put("/v1/mcp-servers/up", "{transport: http, url: '%s/mcp'}".formatted(url)).expect(200);
    client
        .put(
            "/v1/channels/team",
            "{kind: webhook, people: [{principal: 'user:olga', roles: [officer]}], config: {url: '%s/notice', secret: shared}}"
                .formatted(url))
        .expect(201);
    client
        .put(
            "/v1/tools/pay",
            "{kind: http, description: Pays, risk: write, config: {method: post, url: '%s/pay'}}"
                .formatted(url))
        .expect(201);
    String post = "{call: http, with: {method: post, endpoint: '" + url + "%s'}}";
    client.deploy(
        "ticks", "schedule: {every: PT1S}\ndo: [{tick: %s}]".formatted(post.formatted("/tick")));
    client.deploy(
        "pays",
        """
        do:
          - sign: {call: approval, with: {title: Pay, approvers: ['role:officer'], notify: [team]}}
          - pay: {call: tool, with: {tool: pay, arguments: {invoice: 4711}}}
        """);
    for (String run : List.of("invoice", "unwanted")) {
      client.start("pays", "id: " + run);
      client.waiting(run, "approval");
    }
    Eventually.get(
        "both approvals",
        () -> client.get("/v1/approvals").json().path("items"),
        it -> it.size() == 2);
  }

  private static List<Integer> count(RecordingService outside) {
    return PATHS.stream().map(it -> outside.received(it).size()).toList();
  }

  private static Optional<JsonNode> findCopyState(Client client) throws Exception {
    JsonNode states = client.get("/v1/unsafe-states").expect(200).json().path("items");
    return states
        .valueStream()
        .filter(it -> it.path("code").asText().equals("database_copy"))
        .findAny();
  }

  private Client client(GatewayNode node) throws Exception {
    node.ready().toCompletableFuture().get(TestTime.scale(180), TimeUnit.SECONDS);
    return new Client(node.address(), LiveGateway.key(data));
  }
}
