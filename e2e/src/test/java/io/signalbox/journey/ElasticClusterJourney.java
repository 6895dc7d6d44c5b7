package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.boot.GatewayNode;
import io.signalbox.boot.TestDatabase;
import io.signalbox.extension.ExtensionRegistry;
import io.signalbox.testing.TestTime;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests that clients do not notice when nodes come and go. No request is sent twice. */
@Tag("long")
class ElasticClusterJourney {
  @RegisterExtension static final TestDatabase DATABASE = new TestDatabase();

  private static final String SETTINGS =
      "signalbox.cluster { discovery.secret = only-the-nodes-know-this, acceptable-pause = 20s }";
  private static final String WORKFLOW =
      """
      do:
        - say: {call: tool, with: {tool: echo, arguments: {text: hello}}}
        - rest: {wait: {milliseconds: 100}}
      """;

  private final List<ServedNode> nodes = new ArrayList<>();
  private final Queue<String> failures = new ConcurrentLinkedQueue<>();

  /** A node with a client that starts one run after another. */
  private final class ServedNode {
    final GatewayNode gateway;
    final Client client;
    final AtomicInteger answered = new AtomicInteger();
    final FutureTask<Integer> traffic = new FutureTask<>(this::sendRequests);
    volatile boolean isInService = true;

    ServedNode(int index, Path data) throws Exception {
      gateway =
          LiveGateway.startNode(
              index, data, LiveGateway.address(DATABASE), SETTINGS, ExtensionRegistry.installed());
      gateway.ready().toCompletableFuture().get(TestTime.scale(3), TimeUnit.MINUTES);
      client = new Client(gateway.address(), LiveGateway.key(data));
      if (index == 1) {
        client.deploy("brief", WORKFLOW);
      }
      Thread.startVirtualThread(traffic);
    }

    int sendRequests() throws Exception {
      while (isInService) {
        Client.Reply reply =
            client.post("/v1/runs?wait=PT30S", "{workflow: {namespace: journey, name: brief}}");
        if (reply.status() != 201 || !reply.json().path("status").asText().equals("completed")) {
          failures.add(gateway.address() + ": " + reply.response().body());
        }
        answered.incrementAndGet();
      }
      return answered.get();
    }

    /** Takes the node out of service before it stops, as a load balancer does. */
    void stop() throws Exception {
      isInService = false;
      try (gateway) {
        System.out.println(gateway.address() + " answered " + traffic.get() + " requests.");
      }
    }
  }

  @Test
  void noRequestFailsFromOneNodeToFourAndBackToAnotherOne() throws Exception {
    Path data = TestDataFolders.make("elastic");
    try {
      for (int index = 1; index <= 4; index++) {
        nodes.add(new ServedNode(index, data));
        awaitTrafficOnAll();
      }
      while (nodes.size() > 1) {
        nodes.removeFirst().stop(); // The oldest node also hands over the coordinators.
        awaitTrafficOnAll();
      }
    } finally {
      while (!nodes.isEmpty()) {
        nodes.removeLast().stop();
      }
    }
    assertThat(failures).isEmpty();
    TestDataFolders.delete(data);
  }

  private void awaitTrafficOnAll() throws Exception {
    ServedNode newest = nodes.getLast();
    int before = newest.answered.get();
    Eventually.get(
        "traffic that outlasts a rebalancing", newest.answered::get, it -> it > before + 50);
    Eventually.get(
        nodes.size() + " members",
        () -> newest.client.get("/v1/cluster").expect(200).json().path("members").size(),
        it -> it == nodes.size());
  }
}
