package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.journey.RecordingService.Said;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.http.WebSocketHandshakeException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Checks that connectors execute tools that the gateway cannot reach, under the gateway's
 * governance and within each connector's allowlist.
 */
class ConnectorJourney {
  private static final ConnectorTrustSetup BANK = ConnectorTrustSetup.open();

  @RegisterExtension
  static final LiveGateway GATEWAY =
      new LiveGateway(
          BANK.settings()
              + """
              signalbox.http.home-clusters {
                local = a
                clusters = [
                  { name = a, url = "https://a.example", tenants = ["*"] }
                  { name = b, url = "https://b.example", tenants = [moved] }
                ]
              }
              """);

  private static RecordingService inside;
  private static ConnectorProcess branch;

  private final Client client = GATEWAY.client();

  @BeforeAll
  static void connect() throws Exception {
    inside = RecordingService.open().on("/balance", _ -> Said.json(200, "{\"cents\": 4200}"));
    branch = BANK.connector("branch", "branch", allowing("ledger.*"));
    assertThat(branch.connected()).isEqualTo("connected default/branch " + BANK.url());
  }

  @AfterAll
  static void close() throws Exception {
    branch.close();
    inside.close();
    BANK.close();
  }

  private static String allowing(String tools) {
    return """
    signalbox.connector.tools = ["%s"]
    signalbox.agents.tools {
      egress { hosts = ["127.0.0.1"], loopback = allowed }
      credentials.ledger { origin = "%s", header = Authorization, value = "Bearer only-here" }
    }
    """
        .formatted(tools, inside.url());
  }

  private void tool(String name, String connector, String more)
      throws IOException, InterruptedException {
    client
        .put(
            "/v1/tools/" + name,
            "{kind: http, description: T, connector: %s, %s}".formatted(connector, more))
        .expect(201);
  }

  private Client.Reply call(String tool) throws IOException, InterruptedException {
    return client.post("/v1/tools/" + tool + "/call", "{arguments: {account: '77'}}");
  }

  @Test
  void aConnectorExecutesAToolWithItsLocalSecrets() throws Exception {
    tool(
        "ledger.balance",
        "branch",
        "risk: read, config: {url: '%s/balance/{account}', credential: ledger}"
            .formatted(inside.url()));
    JsonNode answer = call("ledger.balance").expect(200).json();
    assertThat(answer.path("result").path("cents").asInt()).isEqualTo(4200);
    assertThat(inside.received("/balance/77").getFirst().header("Authorization"))
        .contains("Bearer only-here");
    JsonNode listed = client.get("/v1/connectors").expect(200).json().at("/items/0");
    assertThat(listed.path("name").asText()).isEqualTo("branch");
    assertThat(listed.path("status").asText()).isEqualTo("connected");
    assertThat(listed.path("calls").asInt()).isPositive();
  }

  @Test
  void theGatewayCannotReachArbitraryTargetsThroughAConnector() throws Exception {
    tool("crm.find", "branch", "risk: read, config: {url: '%s/crm'}".formatted(inside.url()));
    assertThat(call("crm.find").problem(502).path("detail").asText())
        .contains("nothing was sent")
        .contains("crm.find is not among its signalbox.connector.tools");
    tool("ledger.away", "branch", "risk: read, config: {url: 'http://localhost:1/'}");
    assertThat(call("ledger.away").problem(502).path("detail").asText())
        .contains("localhost is not among");
    assertThat(inside.received("/crm")).isEmpty();
  }

  @Test
  void aClientThatIsNotTheTenantsConnectorIsRefused() throws Exception {
    RevokingCertificateAuthority stranger =
        RevokingCertificateAuthority.in(BANK.folder().resolve("stranger"));
    assertThatThrownBy(() -> BANK.call(stranger.connector("false-branch", "branch")))
        .isNotInstanceOf(TimeoutException.class);
    assertThatThrownBy(() -> BANK.call(BANK.authority().issue("nobody", "dns:nobody.example")))
        .hasCauseInstanceOf(WebSocketHandshakeException.class);
    // its tenant is at home in another cluster
    RevokingCertificateAuthority.Issued moved =
        BANK.authority().issue("moved", "uri:spiffe://bank.example/tenant/moved/connector/branch");
    assertThatThrownBy(() -> BANK.call(moved))
        .hasCauseInstanceOf(WebSocketHandshakeException.class);
  }

  @Test
  @Tag("long")
  void aCallWhoseConnectorIsKilledIsProbedByAnotherAndNotRepeated() throws Exception {
    var go = new CountDownLatch(1);
    inside
        .on(
            "/pay",
            _ -> {
              go.await();
              return Said.json(200, "{}");
            })
        .on("/paid", _ -> Said.json(200, "{\"receipt\": 1}"));
    try (var first = BANK.connector("till-1", "till", allowing("pay"))) {
      first.connected();
      tool(
          "pay",
          "till",
          """
          risk: write, onUnknownOutcome: probe, timeout: PT60S,
          config: {method: post, url: '%s/pay', probe: {url: '%s/paid/{idempotencyKey}'}}
          """
              .formatted(inside.url(), inside.url()));
      client.deploy("pays", "do: [{use: {call: tool, with: {tool: pay}}}]");
      String run = client.start("pays", "");
      Eventually.get("it is sent", () -> inside.received("/pay").size(), it -> it == 1);
      first.kill();
      try (var second = BANK.connector("till-2", "till", allowing("pay"))) {
        second.connected();
        assertThat(client.completed(run).at("/output/receipt").asInt()).isEqualTo(1);
      }
      assertThat(inside.received("/pay")).filteredOn(it -> it.path().equals("/pay")).hasSize(1);
      assertThat(inside.received("/paid")).isNotEmpty();
    } finally {
      go.countDown();
    }
  }

  @Test
  @Tag("long")
  void aToolRunsInANetworkFromWhichNothingCanBeReachedInbound() throws Exception {
    PrivateNetwork network = BANK.network();
    try {
      network.open();
    } catch (IOException e) {
      Assumptions.abort("NOT TESTED: no network namespaces on this machine: " + e.getMessage());
    }
    Path site = Files.createDirectories(BANK.folder().resolve("site"));
    Files.writeString(site.resolve("rates.json"), "{\"eur\": 3}");
    Process server = network.serve(site);
    try (var vault =
        BANK.connector(
            network.atEdge(),
            "vault",
            "vault",
            """
            signalbox.connector.tools = [rates]
            signalbox.agents.tools.egress { hosts = ["%s"], networks = ["%s"] }
            """
                .formatted(network.server(), network.network()),
            "wss://" + network.outside() + ":" + BANK.port())) {
      vault.connected();
      String url = "http://" + network.server() + ":" + PrivateNetwork.PORT + "/rates.json";
      tool("rates", "vault", "risk: read, config: {url: '%s'}".formatted(url));
      JsonNode rates =
          Eventually.get(
                  "the web server has started", () -> call("rates"), it -> it.status() == 200)
              .json();
      assertThat(rates.at("/result/eur").asInt()).isEqualTo(3);
      assertThat(network.listening()).isEmpty();
      assertThatThrownBy(
              () -> {
                try (Socket socket = new Socket()) {
                  socket.connect(
                      new InetSocketAddress(network.server(), PrivateNetwork.PORT), 1_000);
                }
              })
          .isInstanceOf(IOException.class);
    } finally {
      server.destroyForcibly().waitFor();
    }
  }
}
