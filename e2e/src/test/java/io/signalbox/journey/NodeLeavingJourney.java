package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.boot.TestDatabase;
import io.signalbox.journey.RecordingService.Said;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Tests calls that must not be repeated and that only a person could resolve. One node is drained
 * during such calls. Another is paused and resumes after its runs have moved.
 */
@Tag("long")
class NodeLeavingJourney {
  @RegisterExtension static final TestDatabase DATABASE = new TestDatabase();
  private static final int RUNS = 16;

  @Test
  void aNodesCallsAreSettledWhenItLeavesAndUnknownWhenItStalls() throws Exception {
    Path data = TestDataFolders.make("leaving");
    int port = Ports.forThreeNodes();
    try (RecordingService outside = RecordingService.open();
        ServerProcess one = node(data, port, 1);
        ServerProcess two = node(data, port, 2);
        ServerProcess three = node(data, port, 3)) {
      Client client = one.ready();
      two.ready();
      three.ready();
      Eventually.get("three members", () -> members(client), count -> count == 3);
      client
          .put(
              "/v1/tools/once",
              "{kind: http, description: Once, risk: write, config: {method: post, url: '%s/once'}}"
                  .formatted(outside.url()))
          .expect(201);
      client.deploy(
          "careful",
          """
          do:
            - first: {call: tool, with: {tool: once, arguments: {run: '${ $workflow.id }', n: 1}}}
            - then: {call: tool, with: {tool: once, arguments: {run: '${ $workflow.id }', n: 2}}}
          """);
      leaves(outside, client, three, port + 10_002);
      standsStill(outside, client, two);
    }
    TestDataFolders.delete(data);
  }

  private static void leaves(RecordingService outside, Client client, ServerProcess node, int port)
      throws Exception {
    CountDownLatch gate = new CountDownLatch(1);
    List<String> runs = begin(outside, client, gate);
    client.post("/v1/cluster/members/127.0.0.1:" + port + "/drain", "{}").expect(202);
    // its runs go on elsewhere while it waits for what it has asked
    Eventually.get(
        "the shards have moved",
        () -> client.get("/v1/cluster").expect(200).json().path("shards"),
        shards -> !shards.toString().contains(":" + port));
    gate.countDown();
    for (String run : runs) {
      client.completed(run);
    }
    assertThat(node.ended()).isZero();
    assertThat(outside.received("/once")).as("each call once").hasSize(2 * RUNS);
    Eventually.get("two members", () -> members(client), count -> count == 2);
  }

  private static void standsStill(RecordingService outside, Client client, ServerProcess node)
      throws Exception {
    int before = outside.received("/once").size();
    CountDownLatch gate = new CountDownLatch(1);
    List<String> runs = begin(outside, client, gate);
    node.signal("STOP");
    Eventually.get("one member", () -> members(client), count -> count == 1);
    gate.countDown();
    List<String> doubtful = new ArrayList<>();
    for (String run : runs) {
      JsonNode shown =
          Eventually.get(
              "run " + run + " has ended or asks",
              () -> client.run(run),
              it -> it.path("status").asText().equals("completed") || asks(it));
      if (asks(shown)) {
        doubtful.add(run);
      }
    }
    assertThat(doubtful).as("runs of the node that stood still").isNotEmpty();
    node.signal("CONT");
    assertThat(node.ended()).as("it finds that it was replaced").isNotZero();
    for (String run : doubtful) {
      assertThat(asks(client.run(run))).as("nothing that it still said has counted").isTrue();
      client
          .post(
              "/v1/runs/" + run + "/resolve",
              "{task: /do/0/first, outcome: succeeded, reason: seen}")
          .expect(202);
    }
    for (String run : runs) {
      client.completed(run);
      JournalChainReader.isWhole(DATABASE, run);
    }
    assertThat(outside.received("/once")).as("each call once").hasSize(before + 2 * RUNS);
  }

  /** Starts runs and returns once each has made its first call, which waits for the gate. */
  private static List<String> begin(RecordingService outside, Client client, CountDownLatch gate)
      throws Exception {
    int before = outside.received("/once").size();
    outside.on(
        "/once",
        _ -> {
          gate.await();
          return Said.json(200, "{}");
        });
    List<String> runs = new ArrayList<>();
    for (int i = 0; i < RUNS; i++) {
      runs.add(client.startInCluster("careful", ""));
    }
    Eventually.get(
        "all have called", () -> outside.received("/once").size(), it -> it == before + RUNS);
    return runs;
  }

  private static boolean asks(JsonNode run) {
    return run.path("waitingFor").findValuesAsText("kind").contains("outcome");
  }

  private static int members(Client client) throws Exception {
    return client.get("/v1/cluster").expect(200).json().path("members").size();
  }

  private static ServerProcess node(Path data, int port, int index) throws Exception {
    // On a busy machine, a new JVM misses heartbeats for longer than the default allows.
    Path settings =
        Files.writeString(
            data.resolve(index + ".conf"), "signalbox.cluster.acceptable-pause = 10s");
    return ServerProcess.start(
        data,
        "--config",
        settings.toString(),
        "--port",
        Integer.toString(port),
        "--nodes",
        "3",
        "--node-index",
        Integer.toString(index),
        "--db-url",
        LiveGateway.address(DATABASE));
  }
}
