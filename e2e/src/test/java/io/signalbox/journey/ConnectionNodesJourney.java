package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.boot.TestDatabase;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Checks that the nodes of a cluster share each refresh of a connection's token. */
@Tag("long")
class ConnectionNodesJourney {
  @RegisterExtension static final TestDatabase DATABASE = new TestDatabase();

  /** Runs are placed by their random ids, so this many reach all three nodes. */
  private static final int CALLS = 24;

  @Test
  void threeNodesThatRefreshARotatingTokenAtOnceUseItOnce() throws Exception {
    Path data = TestDataFolders.make("connections");
    Files.writeString(
        data.resolve("settings.conf"),
        LiveGateway.masterKey() + "signalbox.http.ask-timeout = " + LiveGateway.ASK_TIMEOUT);
    int port = Ports.forThreeNodes();
    try (StandInAccountServer upstream = new StandInAccountServer();
        ServerProcess one = node(data, port, 1);
        ServerProcess two = node(data, port, 2);
        ServerProcess three = node(data, port, 3)) {
      List<Client> nodes = List.of(one.ready(), two.ready(), three.ready());
      Client first = nodes.getFirst();
      first
          .put(
              "/v1/tools/me",
              "{kind: http, description: d, risk: read, timeout: PT2M, config: {url: '%s/api', authentication: {user: {method: oauth}}}}"
                  .formatted(upstream.url()))
          .expect(201);
      first.deploy("me", "do: [{me: {call: tool, with: {tool: me, arguments: {}}}}]");
      nodes.getLast().get(upstream.authorize(first, "/connect/me", "ann")).expect(303);

      for (int round = 1; round <= 3; round++) {
        rejectAllCallsAtOnce(upstream, nodes);
        assertThat(upstream.refreshes()).isEqualTo(round);
      }
      for (Client node : nodes) {
        Eventually.get(
            "each node has made calls",
            () -> node.get("/metrics").response().body(),
            it -> it.contains("tool=\"me\""));
      }
    }
    TestDataFolders.delete(data);
  }

  private static void rejectAllCallsAtOnce(StandInAccountServer upstream, List<Client> nodes)
      throws Exception {
    CountDownLatch arrived = new CountDownLatch(CALLS);
    upstream.accessTokens.clear();
    upstream.http.on(
        "/api",
        request -> {
          arrived.countDown();
          arrived.await();
          return upstream.serve(request);
        });
    List<String> runs = new ArrayList<>();
    for (int i = 0; i < CALLS; i++) {
      runs.add(nodes.get(i % nodes.size()).startInCluster("me", ""));
    }
    for (String run : runs) {
      nodes.getFirst().completed(run);
    }
  }

  private static ServerProcess node(Path data, int port, int index) throws Exception {
    return ServerProcess.start(
        data,
        "--port",
        Integer.toString(port),
        "--nodes",
        "3",
        "--node-index",
        Integer.toString(index),
        "--config",
        data.resolve("settings.conf").toString(),
        "--db-url",
        LiveGateway.address(DATABASE));
  }
}
