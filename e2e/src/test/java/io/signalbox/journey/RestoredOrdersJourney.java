package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.bench.kit.BenchPostgres;
import io.signalbox.boot.GatewayNode;
import io.signalbox.journey.RecordingService.Said;
import io.signalbox.testing.TestTime;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Orders that were finished after the backup have each effect once, and none is undone. */
@Tag("long")
class RestoredOrdersJourney {
  private static final List<String> FINISHED = List.of("settled", "cancelled", "told");
  private static final String ORDER =
      """
      do:
        - reserve:
            call: tool
            with: {tool: reserve, arguments: {}}
            metadata: {signalbox: {compensate: [{undo: {call: tool, with: {tool: restock}}}]}}
        - sign: {call: approval, with: {title: Pay, approvers: ['role:officer'], onReject: fail}}
        - pay: {call: tool, with: {tool: pay, arguments: {}}}
        - ship: {call: tool, with: {tool: ship, arguments: {}}}
        - bill: {call: tool, with: {tool: bill, arguments: {}}}
      """;

  @TempDir private Path data;

  private final Set<String> payments = ConcurrentHashMap.newKeySet();

  @Test
  void aRestoreRepeatsNoWriteAndCompensatesNothingUnasked() throws Exception {
    Files.setPosixFilePermissions(data, PosixFilePermissions.fromString("rwx--x--x"));
    try (RecordingService shop = RecordingService.open();
        BenchPostgres server =
            BenchPostgres.start(data.resolve("server"), Map.of("fsync", "off"))) {
      String settings = LiveGateway.masterKey();
      String original = server.createDatabase("original").gatewayUrl();
      try (GatewayNode node = LiveGateway.start(data, original, settings)) {
        placeOrders(client(node), shop);
      }
      server.database("postgres").execute("create database restored template original");
      server.database("restored").execute("update cluster_node set joined = true");
      try (GatewayNode node = LiveGateway.start(data, original, settings)) {
        for (String order : FINISHED) {
          approve(client(node), order);
          client(node).completed(order);
        }
      }

      String restored = server.database("restored").gatewayUrl();
      try (GatewayNode node = LiveGateway.start(data, restored, settings)) {
        Client client = client(node);
        CliSession cli = CliSession.of(client, data.resolve("cli"));
        assertThat(cli.runAsProcess("runs", "why", "settled").text())
            .contains("signalbox server resume");
        String[] resolve = {"runs", "resolve", "told", "succeeded", "--reason", "Seen."};
        assertThat(cli.runAsProcess(resolve).text()).contains("signalbox server resume");
        client.post("/v1/runs/cancelled/cancel", "{}");
        approve(client, "told");
        for (String task : List.of("pay", "ship", "bill")) {
          assertThat(cli.runAsProcess(resolve).expect(0))
              .containsPattern("the next write, in \\S+" + task);
        }

        assertThat(cli.runAsProcess("server", "resume").text()).contains("was not resumed");
        assertThat(client.get("/v1/me").json().has("frozenCopy")).isTrue();
        cli.runAsProcess("server", "resume", "--yes").expect(0);
        client.completed("told");
        approve(client, "settled");
        client.waiting("settled", "outcome");
        assertThat(shop.received("/pay")).as("a probable key is not tried").hasSize(3);
        cli.runAsProcess("server", "resume", "--yes", "--trust-keys").expect(0);
        Eventually.get(
            "the payment settles itself",
            () -> client.get("/v1/runs/settled").json().path("waitingFor").toString(),
            it -> it.contains("/ship"));
        String key = client.run("settled").at("/waitingFor/0/id").asText();
        assertThat(cli.run("runs", "why", "settled").text())
            .contains("restored", "by its arguments")
            .doesNotContain("with the idempotency key");
        assertThat(cli.run("runs", "settled").text()).contains("by its arguments");
        Eventually.get(
            "the listed write", () -> cli.run("runs", "unresolved").text(), it -> it.contains(key));
        Path file = data.resolve("outcomes.txt");
        Files.writeString(file, "\uFEFF# Seen.\r\n\r\n" + key + "\tsucceeded \r\n");
        Object[] fromFile = {"runs", "resolve", "--from", file, "--reason", "Seen.", "--yes"};
        assertThat(cli.run(fromFile).expect(0)).contains("resolved");
        client.completed("settled");
        assertThat(cli.run(fromFile).expect(1)).contains("No such call waits");
        assertThat(shop.received("/pay")).as("one payment was sent again").hasSize(4);
        assertThat(payments).hasSize(3);
        assertThat(client.get("/v1/runs/settled/history").json().findValuesAsText("idempotencyKey"))
            .contains(keys(shop, "/pay").getLast());
        approve(client, "open");
        client.waiting("open", "outcome");
        client.waiting("cancelled", "outcome");

        // A resumed copy lists no freeze, so an old procedure cannot send its writes by mistake.
        cli.run("resources", "delete", "freeze", "database-copy").expect(1);
        client.send("DELETE", "/v1/freezes/database-copy", "").expect(204);

        client.completed("open");
        assertThat(cli.run("runs", "why", "cancelled").text()).contains("failed to skip it");
        cli.run("runs", "resolve", "cancelled", "failed", "--reason", "Shipped.").expect(0);
        client.ended("cancelled");
      }
      assertThat(payments).hasSize(4);
      assertThat(shop.received("/ship")).hasSize(4);
      assertThat(shop.received("/bill")).hasSize(4);
      assertThat(shop.received("/restock")).isEmpty();
    }
  }

  private void placeOrders(Client client, RecordingService shop) throws Exception {
    String probe = ", probe: {url: '" + shop.url() + "/found/{idempotencyKey}'}";
    for (String tool : List.of("reserve", "restock", "pay", "ship", "bill")) {
      String policy = tool.equals("ship") ? "ask" : tool.equals("bill") ? "probe" : "idempotent";
      String definition =
          "{kind: http, description: Writes, risk: write, onUnknownOutcome: %s, config: {method: post, url: '%s/%s'%s}}"
              .formatted(policy, shop.url(), tool, tool.equals("bill") ? probe : "");
      client.put("/v1/tools/" + tool, definition).expect(201);
      shop.on("/" + tool, _ -> Said.json(200, "{}"));
    }
    shop.on(
        "/pay",
        request -> {
          payments.add(request.header("Idempotency-Key").orElseThrow());
          return Said.json(200, "{}");
        });
    shop.on(
        "/bill",
        request -> {
          shop.on(
              "/found/" + request.header("Idempotency-Key").orElseThrow(),
              _ -> Said.json(200, "{}"));
          return Said.json(200, "{}");
        });
    client.deploy("orders", ORDER);
    for (String order : List.of("settled", "cancelled", "told", "open")) {
      client.start("orders", "id: " + order);
      client.waiting(order, "approval");
    }
  }

  private static List<String> keys(RecordingService shop, String path) {
    return shop.received(path).stream()
        .map(it -> it.header("Idempotency-Key").orElseThrow())
        .toList();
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

  private Client client(GatewayNode node) throws Exception {
    node.ready().toCompletableFuture().get(TestTime.scale(180), TimeUnit.SECONDS);
    return new Client(node.address(), LiveGateway.key(data));
  }
}
