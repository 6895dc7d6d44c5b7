package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.boot.TestDatabase;
import io.signalbox.journey.RecordingService.Said;
import io.signalbox.testing.TestTime;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Checks that every node reaches a connector, and that the connector reconnects when its node is
 * killed.
 */
@Tag("long")
class ConnectorNodesJourney {
  @RegisterExtension static final TestDatabase DATABASE = new TestDatabase();

  private static ServerProcess node(Path data, Path settings, int port, int index)
      throws Exception {
    return ServerProcess.start(
        data,
        "--port",
        Integer.toString(port),
        "--nodes",
        "2",
        "--node-index",
        Integer.toString(index),
        "--db-url",
        LiveGateway.address(DATABASE),
        "--config",
        settings.toString());
  }

  @Test
  void aCallFindsTheConnectorWhereverItIsConnected() throws Exception {
    Path data = TestDataFolders.make("nodes");
    RevokingCertificateAuthority authority = RevokingCertificateAuthority.in(data.resolve("bank"));
    RevokingCertificateAuthority.Issued gateway = authority.issue("gateway", "ip:127.0.0.1");
    int port = Ports.forThreeNodes();
    int connectorPort = Ports.forThreeNodes();
    Path settings =
        Files.writeString(
            data.resolve("gateway.conf"),
            """
            signalbox.agents.tools.egress.loopback = refused
            signalbox.http.connectors {
              enabled = true, port = %d
              certificate = "%s", key = "%s", authorities = "%s"
            }
            """
                .formatted(
                    connectorPort, gateway.certificate(), gateway.key(), authority.certificate()));
    String big = "x".repeat(400_000); // more than a message between nodes may have
    try (RecordingService inside =
            RecordingService.open()
                .on("/book", _ -> Said.json(200, "{\"text\": \"" + big + "\"}"));
        ServerProcess one = node(data, settings, port, 1);
        ServerProcess two = node(data, settings, port, 2)) {
      Client first = one.ready();
      two.ready();
      Eventually.get(
          "two members",
          () -> first.get("/v1/cluster").expect(200).json(),
          cluster -> cluster.path("members").size() == 2);
      String here = "wss://127.0.0.1:" + connectorPort;
      String there = "wss://127.0.0.1:" + (connectorPort + 1);
      // The first handshake of two cold processes can time out, so this address gets more attempts.
      String[] gateways = new String[(int) TestTime.scale(3) + 1];
      Arrays.fill(gateways, there);
      gateways[gateways.length - 1] = here;
      try (ConnectorProcess connector =
          ConnectorProcess.start(
              data,
              authority.connector("branch", "branch"),
              authority,
              """
              signalbox.connector { tools = [book], max-connection-age = 1h }
              signalbox.agents.tools.egress { hosts = ["127.0.0.1"], loopback = allowed }
              """,
              gateways)) {
        assertThat(connector.connected()).endsWith(there);
        first
            .put(
                "/v1/tools/book",
                "{kind: http, description: B, risk: read, connector: branch, config: {url: '%s/book'}}"
                    .formatted(inside.url()))
            .expect(201);
        assertThat(result(call(first).expect(200))).hasSize(big.length());
        two.kill();
        Client.Reply later =
            Eventually.get("calls go on", () -> call(first), reply -> reply.status() == 200);
        assertThat(result(later)).hasSize(big.length());
      }
    }
    TestDataFolders.delete(data);
  }

  private static Client.Reply call(Client client) throws Exception {
    return client.post("/v1/tools/book/call", "{arguments: {}}");
  }

  private static String result(Client.Reply reply) throws Exception {
    return reply.json().at("/result/text").asText();
  }
}
