package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.boot.TestDatabase;
import io.signalbox.journey.RecordingService.Said;
import io.signalbox.testing.TestTime;
import java.net.ConnectException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Runs three servers on one database and checks that the others continue the work of a killed one.
 */
@Tag("slow")
class ThreeNodesJourney {
  @RegisterExtension static final TestDatabase DATABASE = new TestDatabase();
  private static final int EACH = 8;
  private static final int SPREAD = 150;
  private static final Pattern COMPLETED =
      Pattern.compile("signalbox_runs_ended_total\\{[^}]*completed[^}]*} (\\d+)");

  private static ServerProcess node(Path data, int port, int index) throws Exception {
    return ServerProcess.start(
        data,
        // Beside other tests, a node can stall for so long that the default would evict it.
        Map.of("SIGNALBOX_CLUSTER_ACCEPTABLE_PAUSE", TestTime.scale(10) + "s"),
        "--port",
        Integer.toString(port),
        "--nodes",
        "3",
        "--node-index",
        Integer.toString(index),
        "--db-url",
        LiveGateway.address(DATABASE));
  }

  @Test
  void theRunsAndSessionsOfAKilledNodeContinueElsewhere() throws Exception {
    Path data = TestDataFolders.make("three");
    int port = Ports.forThreeNodes();
    CountDownLatch gate = new CountDownLatch(1);
    try (RecordingService outside = RecordingService.open().on("/slow", _ -> slowly(gate));
        ServerProcess one = node(data, port, 1);
        ServerProcess two = node(data, port, 2);
        ServerProcess three = node(data, port, 3)) {
      List<Client> nodes = List.of(one.ready(), two.ready(), three.ready());
      Client survivor = nodes.getFirst();
      Eventually.get(
          "three members",
          () -> survivor.get("/v1/cluster").expect(200).json(),
          cluster -> cluster.path("members").size() == 3);
      prepare(survivor, outside);
      anAwaitedRunStartsOnTheReceivingNode(nodes);
      List<String> runs = new ArrayList<>();
      for (Client node : nodes) {
        Eventually.get(
            "every node knows the workflows",
            () -> node.get("/v1/workflows/journey/talking").status(),
            status -> status == 200);
        for (int i = 0; i < EACH; i++) {
          runs.add(node.startInCluster("resting", "input: {n: " + runs.size() + "}"));
          runs.add(node.startInCluster("talking", "input: {n: " + runs.size() + "}"));
        }
      }
      Eventually.get(
          "agents at work",
          () -> outside.received("/slow").size(),
          calls -> calls >= EACH * nodes.size());
      three.kill();
      gate.countDown();
      for (String run : runs) {
        JsonNode ended = survivor.completed(run);
        assertThat(ended.path("output").toString()).contains("done");
        assertThat(survivor.tasks(run, "task.started")).doesNotHaveDuplicates();
      }
      for (String run : runs) {
        JournalChainReader.isWhole(DATABASE, run);
      }
      Eventually.get(
          "two members",
          () -> survivor.get("/v1/cluster").expect(200).json(),
          cluster -> cluster.path("members").size() == 2);
    } catch (ConnectException e) {
      throw new AssertionError(
          "A node has stopped: " + Files.readString(data.resolve("errors")), e);
    }
    TestDataFolders.delete(data);
  }

  private static void anAwaitedRunStartsOnTheReceivingNode(List<Client> nodes) throws Exception {
    Client asked = nodes.getFirst();
    asked.deploy("brief", "do: [{finish: {set: {state: done}}}]");
    // most shards are placed by these, and the node has more than half its share
    for (int i = 0; i < SPREAD; i++) {
      // Shards are still moving, so a request can time out. Its repetition may find the run
      // started.
      String start = "{workflow: {namespace: journey, name: brief}, id: spread-%d}".formatted(i);
      int status =
          Eventually.get(
              "the run starts", () -> asked.post("/v1/runs", start).status(), it -> it != 503);
      assertThat(status).isIn(201, 409);
    }
    Eventually.get("all have ended", () -> ended(nodes), count -> count == SPREAD);
    long here = ended(List.of(asked));
    assertThat(here).as("runs that nobody waits for are spread").isLessThan(SPREAD / 2);
    for (int i = 0; i < EACH; i++) {
      asked.post("/v1/runs?wait=PT20S", "workflow: {namespace: journey, name: brief}").expect(201);
    }
    Eventually.get("these have ended too", () -> ended(nodes), count -> count == SPREAD + EACH);
    assertThat(ended(List.of(asked))).isEqualTo(here + EACH);
  }

  /** Runs that have completed on these nodes, as their metrics tell. */
  private static long ended(List<Client> nodes) throws Exception {
    long sum = 0;
    for (Client node : nodes) {
      Matcher count = COMPLETED.matcher(node.get("/metrics").expect(200).response().body());
      sum += count.find() ? Long.parseLong(count.group(1)) : 0;
    }
    return sum;
  }

  private static Said slowly(CountDownLatch gate) throws InterruptedException {
    gate.await();
    return Said.json(200, "{\"found\":true}");
  }

  private static void prepare(Client client, RecordingService outside) throws Exception {
    client
        .put(
            "/v1/tools/slow",
            "{kind: http, description: Slow, risk: read, config: {url: '%s/slow'}}"
                .formatted(outside.url()))
        .expect(201);
    client
        .put(
            "/v1/agents/talker",
            "{model: scripted/x, tools: [slow], script: [{tool: slow}, {reply: done}]}")
        .expect(201);
    client.deploy(
        "resting",
        "do: [{rest: {wait: {seconds: 5}}}, {finish: {set: {state: done, n: '${ .n }'}}}]");
    client.deploy(
        "talking",
        """
        do:
          - talk:
              call: agent
              with: {agent: talker, message: Look, session: '${ "s-\\(.n)" }'}
        """);
  }
}
