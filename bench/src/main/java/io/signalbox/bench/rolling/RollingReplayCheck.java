package io.signalbox.bench.rolling;

import io.signalbox.bench.kit.BenchCluster;
import io.signalbox.bench.kit.BenchHttpConnection;
import java.io.IOException;

/**
 * Checks that an upgraded node refuses a replay while another node would execute it for real.
 *
 * @param initiallySupported whether the nodes confirmed a replay before the first was replaced
 */
record RollingReplayCheck(boolean initiallySupported) {
  private static final String REPLAY =
      """
      {"replay": {"recording": {"version": 1, "input": {}, "tools": [], "steps": [],
        "source": {"kind": "job", "id": "none", "runs": [], "threads": []}}}}
      """;

  static RollingReplayCheck of(BenchCluster cluster) throws IOException {
    return new RollingReplayCheck(isConfirmed(open(cluster.running().getFirst(), "replay-before")));
  }

  /** Fails unless this new node accepts a replay exactly if every node supports it. */
  void verify(BenchCluster.Node node, boolean isLast) throws IOException {
    BenchHttpConnection.Response response = open(node, "replay-" + node.index());
    boolean isRight =
        (initiallySupported || isLast)
            ? isConfirmed(response)
            : response.status() == 409 && response.body().contains("replay_unavailable");
    if (!isRight) {
      throw new IOException("Node " + node.index() + " answered a replay wrongly: " + response);
    }
  }

  private static BenchHttpConnection.Response open(BenchCluster.Node node, String job)
      throws IOException {
    try (BenchHttpConnection connection = node.startServer().connect()) {
      return connection.put("/jobs/" + job, REPLAY);
    }
  }

  private static boolean isConfirmed(BenchHttpConnection.Response response) {
    return response.status() == 200 && response.body().contains("\"liveReads\"");
  }
}
