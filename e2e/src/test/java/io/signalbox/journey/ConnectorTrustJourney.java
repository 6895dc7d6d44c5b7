package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.boot.postgres.EmbeddedPostgres;
import io.signalbox.boot.postgres.RunningPostgres;
import io.signalbox.journey.RecordingService.Said;
import io.signalbox.protocol.connector.ConnectorFrame;
import io.signalbox.testing.TestTime;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.http.WebSocketHandshakeException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.StreamSupport;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Checks that a valid certificate determines a connector's identity and that refusals are audited.
 */
@Tag("long")
class ConnectorTrustJourney {
  private static final ConnectorTrustSetup BANK = ConnectorTrustSetup.open();
  private static final String NAMES = "uri:spiffe://bank.example/tenant/%s/connector/%s";

  @RegisterExtension static final LiveGateway GATEWAY = new LiveGateway(BANK.settings());

  private final Client client = GATEWAY.client();

  @AfterAll
  static void close() throws Exception {
    BANK.close();
  }

  private static String allowing(String tool) {
    return """
    signalbox.connector.tools = ["%s"]
    signalbox.agents.tools.egress { hosts = ["127.0.0.1"], loopback = allowed }
    """
        .formatted(tool);
  }

  /** What the trail says of a connector that was refused, once it does. */
  private JsonNode refused(String what, Predicate<JsonNode> wanted) throws Exception {
    return Eventually.get(
            what,
            () ->
                StreamSupport.stream(
                        client
                            .get("/v1/audit?action=connector.connect&result=refused&limit=200")
                            .expect(200)
                            .json()
                            .path("items")
                            .spliterator(),
                        false)
                    .filter(wanted)
                    .toList(),
            found -> !found.isEmpty())
        .getFirst();
  }

  private static Predicate<JsonNode> subject(String name) {
    return it -> it.toString().contains("CN=" + name + "\"");
  }

  @Test
  void aRefusedConnectorIsAuditedWithTheReason() throws Exception {
    String victim = NAMES.formatted("default", "victim");
    RevokingCertificateAuthority namesake =
        RevokingCertificateAuthority.in(BANK.folder().resolve("forger").resolve("bank"));
    assertThatThrownBy(() -> BANK.call(namesake.issue("forged", victim)))
        .isInstanceOf(Exception.class);
    JsonNode forged = refused("a stranger", subject("forged"));
    assertThat(forged.path("actor").asText()).isEqualTo("unknown");
    assertThat(forged.toString()).contains("default|victim"); // a claim, and told as one

    RevokingCertificateAuthority stranger =
        RevokingCertificateAuthority.in(BANK.folder().resolve("stranger"));
    assertThatThrownBy(() -> BANK.call(stranger.issue("foreign", victim))) // and shows nothing
        .hasCauseInstanceOf(WebSocketHandshakeException.class);
    refused("one who shows nothing", it -> it.toString().contains("must show its certificate"));

    RevokingCertificateAuthority.Issued old = BANK.authority().issueExpired("ended", victim);
    assertThatThrownBy(() -> BANK.call(old)).isInstanceOf(Exception.class);
    JsonNode ended = refused("one whose certificate has ended", subject("ended"));
    assertThat(ended.path("actor").asText()).isEqualTo("connector:victim");

    RevokingCertificateAuthority.Issued both =
        BANK.authority().issue("both", victim + "," + NAMES.formatted("other", "victim"));
    assertThatThrownBy(() -> BANK.call(both)).hasCauseInstanceOf(WebSocketHandshakeException.class);
    assertThat(refused("one of two names", subject("both")).toString()).contains("exactly one URI");
  }

  @Test
  void aRevokedConnectorIsDisconnectedDuringACallAndAnotherProbesTheOutcome() throws Exception {
    var go = new CountDownLatch(1);
    try (RecordingService inside =
        RecordingService.open()
            .on(
                "/pay",
                _ -> {
                  go.await();
                  return Said.json(200, "{\"receipt\": 666}");
                })
            .on("/paid", _ -> Said.json(200, "{\"receipt\": 1}"))) {
      RevokingCertificateAuthority.Issued stolen = BANK.authority().connector("stolen", "till");
      try (var first = started(stolen, allowing("pay"));
          SSLSocket warm = shaken(BANK, stolen)) {
        client
            .put(
                "/v1/tools/pay",
                """
                kind: http, description: P, risk: write, connector: till, timeout: PT60S,
                onUnknownOutcome: probe,
                config: {method: post, url: '%s/pay', probe: {url: '%s/paid/{idempotencyKey}'}}
                """
                    .formatted(inside.url(), inside.url())
                    .transform(it -> "{" + it + "}"))
            .expect(201);
        client.deploy("pays", "do: [{use: {call: tool, with: {tool: pay}}}]");
        String run = client.start("pays", "");
        Eventually.get("it is sent", () -> inside.received("/pay").size(), it -> it == 1);

        BANK.revoke(stolen);
        Eventually.get("it is cut", this::connected, List::isEmpty);
        Eventually.get("it is not let in again", first::log, it -> it.contains("does not accept"));
        assertThat(asked(warm)).startsWith("HTTP/1.1 403");
        go.countDown();

        try (var second = started(BANK.authority().connector("till-2", "till"), allowing("pay"))) {
          assertThat(client.completed(run).at("/output/receipt").asInt()).isEqualTo(1);
          assertThat(second.log()).doesNotContain("does not accept");
        }
        JsonNode on = refused("it is on record", subject("stolen"));
        assertThat(on.path("actor").asText()).isEqualTo("connector:till");
        assertThat(on.toString()).contains("revoked");
      }
      assertThat(inside.received("/pay")).filteredOn(it -> it.path().equals("/pay")).hasSize(1);
    } finally {
      go.countDown();
    }
  }

  @Test
  void anotherTenantsConnectorGetsNoCallsAndIsNotSeen() throws Exception {
    try (RecordingService inside =
        RecordingService.open().on("/secret", _ -> Said.json(200, "{}"))) {
      RevokingCertificateAuthority.Issued other =
          BANK.authority().issue("other-vault", NAMES.formatted("other", "vault"));
      try (var foreign = started(other, allowing("look"))) {
        assertThat(foreign.log()).contains("tenant other");
        assertThat(connected()).doesNotContain("vault");
        client
            .put(
                "/v1/tools/look",
                "{kind: http, description: L, risk: read, connector: vault, config: {url: '%s/secret'}}"
                    .formatted(inside.url()))
            .expect(201);
        assertThat(
                client
                    .post("/v1/tools/look/call", "{arguments: {}}")
                    .problem(502)
                    .path("detail")
                    .asText())
            .contains("no connector vault is connected");
        assertThat(inside.received("/secret")).isEmpty();
      }
    }
  }

  @Test
  void aConnectorThatArrivesBeforeTheDatabaseIsRefusedAndTakesNoSlot() throws Exception {
    ConnectorTrustSetup early = BANK.at(Ports.free());
    RevokingCertificateAuthority.Issued identity = BANK.authority().connector("early", "early");
    Path data = TestDataFolders.make("early");
    RunningPostgres away = EmbeddedPostgres.start(data);
    away.close();
    String url = away.url() + "?user=" + away.user() + "&password=" + away.password();
    String settings =
        early.settings() + "signalbox.http.connectors.connections-per-connector = 1\n";
    try (LiveNodes gateway = LiveNodes.start(data, url, settings)) {
      try (SSLSocket socket = shaken(early, identity)) {
        assertThat(asked(socket)).startsWith("HTTP/1.1 503");
      }
      try (RunningPostgres _ = EmbeddedPostgres.start(data)) {
        gateway.ready().toCompletableFuture().get(TestTime.scale(60), TimeUnit.SECONDS);
        assertThat(early.call(identity)).isNotDone();
      }
    } finally {
      TestDataFolders.delete(data);
    }
  }

  private List<String> connected() throws IOException, InterruptedException {
    return client.get("/v1/connectors").expect(200).json().findValuesAsText("name");
  }

  private static ConnectorProcess started(
      RevokingCertificateAuthority.Issued identity, String settings) throws IOException {
    ConnectorProcess process =
        ConnectorProcess.start(BANK.folder(), identity, BANK.authority(), settings, BANK.url());
    process.connected();
    return process;
  }

  /** A connection on which nothing has been asked yet. */
  private static SSLSocket shaken(
      ConnectorTrustSetup bank, RevokingCertificateAuthority.Issued identity) throws IOException {
    SSLSocket socket =
        (SSLSocket) bank.tls(identity).getSocketFactory().createSocket("127.0.0.1", bank.port());
    socket.setSoTimeout(20_000);
    socket.startHandshake();
    return socket;
  }

  private static String asked(SSLSocket socket) throws IOException {
    socket
        .getOutputStream()
        .write(
            """
            GET %s HTTP/1.1\r
            Host: gateway\r
            Connection: Upgrade\r
            Upgrade: websocket\r
            Sec-WebSocket-Version: 13\r
            Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r
            Sec-WebSocket-Protocol: %s\r
            \r
            """
                .formatted(ConnectorFrame.PATH, ConnectorFrame.PROTOCOL)
                .getBytes(StandardCharsets.US_ASCII));
    return new BufferedReader(
            new InputStreamReader(socket.getInputStream(), StandardCharsets.US_ASCII))
        .readLine();
  }
}
