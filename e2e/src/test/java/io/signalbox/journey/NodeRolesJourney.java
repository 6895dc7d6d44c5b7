package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.boot.TestDatabase;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests one node that only serves the API together with one that only hosts entities. */
@Tag("long")
class NodeRolesJourney {
  @RegisterExtension static final TestDatabase DATABASE = new TestDatabase();

  @Test
  void aRequestToOneNodeIsExecutedOnTheNodeWithTheRole() throws Exception {
    Path data = TestDataFolders.make("roles");
    int port = Ports.forThreeNodes();
    try (ServerProcess front = node(data, port, 1, "api");
        ServerProcess back = node(data, port, 2, "runtime,agents")) {
      Client client = front.ready();
      Client worker = back.ready();
      client.put("/v1/agents/talker", "{model: scripted/x, script: [{reply: done}]}").expect(201);
      client.deploy(
          "talks",
          "do: [{talk: {call: agent, with: {agent: talker, message: Hello}}}, {rest: {wait: {seconds: 1}}}]");
      String run = client.startInCluster("talks", "");
      client.completed(run);
      assertThat(client.get("/v1/cluster").expect(200).json().findValues("roles").toString())
          .contains("[\"api\",\"dc-default\"]");
      assertThat(worker.get("/health/ready").status()).isEqualTo(200);
      assertThat(worker.get("/v1/runs").problem(503).path("detail").asText())
          .contains("does not serve the API");
    }
    TestDataFolders.delete(data);
  }

  private static ServerProcess node(Path data, int port, int index, String roles) throws Exception {
    return ServerProcess.start(
        data,
        Map.of(
            "SIGNALBOX_CLUSTER_ROLES",
            roles,
            "SIGNALBOX_HTTP_ASK_TIMEOUT",
            LiveGateway.ASK_TIMEOUT),
        "--port",
        Integer.toString(port),
        "--nodes",
        "2",
        "--node-index",
        Integer.toString(index),
        "--db-url",
        LiveGateway.address(DATABASE));
  }
}
