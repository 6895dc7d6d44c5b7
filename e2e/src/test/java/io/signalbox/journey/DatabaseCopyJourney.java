package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.bench.kit.BenchPostgres;
import io.signalbox.bench.kit.BenchPostgres.DatabaseHandle;
import io.signalbox.boot.GatewayNode;
import io.signalbox.journey.RecordingService.Said;
import io.signalbox.testing.TestTime;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A copy of a running gateway's database sends nothing until an operator releases it. */
@Tag("long")
class DatabaseCopyJourney {
  private static final List<String> PATHS = List.of("/pay", "/tick", "/sink", "/notice", "/mcp");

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
      // The database then looks as it does while the node runs, or after its crash.
      original.execute("update cluster_node set joined = true");
      server.database("postgres").execute("create database staging template original");
      server.database("staging").execute("update notification set state = 'due', next_try = now()");
      String copy = server.database("staging").gatewayUrl();
      List<Integer> before = count(outside);
      String releasedKey;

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
        for (String approval :
            client
                .get("/v1/approvals")
                .json()
                .path("items")
                .valueStream()
                .map(it -> it.path("id").asText())
                .toList()) {
          client
              .post("/v1/approvals/" + approval + "/decisions", "{decision: approve}")
              .expect(200);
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
        releasedKey = findKey(client);
      }
      try (GatewayNode node = LiveGateway.start(data, original.gatewayUrl(), settings)) {
        Client client = client(node);
        assertThat(findCopyState(client)).isEmpty();
        client
            .post(
                "/v1/approvals/" + client.approvalOf("invoice") + "/decisions",
                "{decision: approve}")
            .expect(200);
        client.completed("invoice");
        assertThat(findKey(client)).isEqualTo(releasedKey);
      }
    }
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

  private static String findKey(Client client) throws Exception {
    return client.history("invoice").stream()
        .flatMap(it -> it.findValuesAsText("key").stream())
        .findFirst()
        .orElseThrow();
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
