package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.nimbusds.jose.JOSEException;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.signalbox.boot.GatewayNode;
import io.signalbox.boot.TestDatabase;
import io.signalbox.http.tls.ReloadingTlsContext;
import io.signalbox.http.tls.TlsFiles;
import io.signalbox.protocol.Json;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Runs two clusters with separate databases. Requests of the tenant acme are forwarded to its home
 * cluster, and the other cluster stores none of its data.
 */
@Tag("long")
class HomeClusterJourney {
  private static final String MARKER = "amethyst-heron-4711";
  private static final int LARGE = 20_000_000;
  private static final LocalIssuer ISSUER = LocalIssuer.open();

  private static final StubOpenAiModel MODEL = StubOpenAiModel.open();

  /** Both clusters know the same people. */
  private static final String TOKENS =
      """
      signalbox.runtime.tokens.issuers = [{
        issuer = "%s", audiences = [signalbox], roles { claim = "/realm/groups", map { ops = admin } }
        tenants { claim = org, map { acme = acme, bank = bank, lost = lost, any = any, safe = safe, posed = posed } }
      }]
      """
          .formatted(ISSUER.name());

  @RegisterExtension
  static final LiveGateway HOME =
      new LiveGateway(
          MODEL.settings()
              + "\n"
              + TOKENS
              + """
              signalbox.http.home-clusters {
                local = eu
                clusters = [{ name = eu, url = "https://eu.example", tenants = [acme, bank] }]
              }
              """);

  @RegisterExtension static final TestDatabase DATABASE = new TestDatabase();
  @RegisterExtension static final TestDatabase LEFT = new TestDatabase();

  private static Path data = Path.of("");
  private static List<AutoCloseable> open = List.of();
  private static Client operator = new Client(URI.create("http://127.0.0.1:1"), "");

  @BeforeAll
  static void start() throws Exception {
    data = TestDataFolders.make("homes");
    Path keys = TestDataFolders.make("homes-keys");
    RevokingCertificateAuthority authority = RevokingCertificateAuthority.in(keys);
    HttpsServer safe = safe(authority);
    Path settings =
        Files.writeString(
            data.resolve("settings.conf"),
            TOKENS
                + """
                signalbox.http.home-clusters {
                  local = us
                  clusters = [
                    { name = us, url = "https://us.example", tenants = ["*"] }
                    { name = eu, url = "%1$s", tenants = [acme] }
                    { name = strict, url = "%1$s", tenants = [bank], forward = off }
                    { name = away, url = "http://127.0.0.1:%2$d", tenants = [lost] }
                    { name = tls, url = "https://localhost:%3$d", tenants = [safe] }
                    { name = false, url = "https://127.0.0.1:%3$d", tenants = [posed] }
                  ]
                }
                """
                    .formatted(HOME.client().gateway(), Ports.free(), safe.getAddress().getPort()));
    ServerProcess server =
        ServerProcess.start(
            data,
            Map.of(
                "JAVA_TOOL_OPTIONS",
                "-Djavax.net.ssl.trustStorePassword=changeit -Djavax.net.ssl.trustStore="
                    + authority.trustStore()),
            "--port",
            "0",
            "--db-url",
            LiveGateway.address(DATABASE),
            "--config",
            settings.toString());
    open = List.of(server, () -> safe.stop(0), () -> TestDataFolders.delete(keys));
    operator = server.ready();
  }

  @AfterAll
  static void stop() throws Exception {
    for (AutoCloseable it : open) {
      it.close();
    }
    TestDataFolders.delete(data);
    ISSUER.close();
    MODEL.outside().close();
  }

  /** A home behind TLS, known as localhost and by no other name, that answers much. */
  private static HttpsServer safe(RevokingCertificateAuthority authority) throws Exception {
    RevokingCertificateAuthority.Issued shown = authority.issue("home", "dns:localhost");
    ReloadingTlsContext tls =
        ReloadingTlsContext.of(
            new TlsFiles(
                shown.certificate(), shown.key(), authority.certificate(), Optional.empty()),
            (_, _, _) -> {});
    HttpsServer server =
        HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.setHttpsConfigurator(new HttpsConfigurator(tls.context()));
    server.createContext(
        "/",
        exchange -> {
          exchange.sendResponseHeaders(200, 0);
          try (var out = exchange.getResponseBody()) {
            out.write(new byte[LARGE]);
          }
        });
    server.start();
    return server;
  }

  private static Client here(String tenant) throws JOSEException {
    return operator.as(
        ISSUER.token(ISSUER.claims("ada-of-" + tenant, "ops").claim("org", tenant).build()));
  }

  private static Client atHome(Client here) {
    return new Client(HOME.client().gateway(), here.key());
  }

  @Test
  void aRunExecutesInItsHomeClusterWhicheverClusterIsCalled() throws Exception {
    Client here = here("acme");
    here.deploy(
        "patient", "do: [{rest: {wait: {milliseconds: 1200}}}, {say: {set: {n: '${ . }'}}}]");
    String large = MARKER.repeat(50_000);
    JsonNode run =
        here.post(
                "/v1/runs?wait=PT30S",
                "{workflow: {namespace: journey, name: patient}, input: {text: %s}}"
                    .formatted(large))
            .expect(201)
            .json();
    assertThat(run.path("status").asText()).isEqualTo("completed");
    assertThat(run.at("/output/n/text").asText()).isEqualTo(large);
    String id = run.path("id").asText();
    assertThat(atHome(here).run(id)).isEqualTo(here.run(id));
    assertThat(McpClient.open(here).names("tools/list", "tools", "name")).isNotEmpty();
    // a mistake is told by the home
    here.get("/v1/runs/none-" + MARKER).problem(404);

    assertThat(String.join("\n", DatabaseDump.everything(HOME.database()).values()))
        .contains(MARKER, "ada-of-acme");
    assertNothingStayed("acme");
    Pattern counted =
        Pattern.compile("signalbox_http_remote_tenant_requests_total\\{[^}]*home=\"eu\"[^}]*}");
    Eventually.get(
        "a count of what was passed on",
        () -> operator.get("/metrics").expect(200).response().body(),
        it -> counted.matcher(it).find());
  }

  @Test
  void aStreamIsForwardedWithoutBuffering() throws Exception {
    Client here = here("acme");
    here.deploy("long", "do: [{rest: {wait: {minutes: 5}}}]");
    String id = here.start("long", "");
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(here.gateway() + "/v1/runs/" + id + "/history"))
            .setHeader("Authorization", "Bearer " + here.key())
            .setHeader("Accept", "text/event-stream")
            .build();
    try (HttpClient http = HttpClient.newHttpClient();
        Stream<String> lines = http.send(request, BodyHandlers.ofLines()).body()) {
      Iterator<String> types =
          lines
              .filter(line -> line.startsWith("data: "))
              .map(line -> read(line.substring(6)).path("type").asText())
              .iterator();
      assertThat(types.next()).isEqualTo("workflow.started");
      // only now is there more to tell
      here.post("/v1/runs/" + id + "/cancel", "{reason: enough}").expect(202);
      String last = "";
      while (types.hasNext()) {
        last = types.next();
      }
      assertThat(last).isEqualTo("workflow.cancelled");
    }
  }

  @Test
  void aRequestThatMayNotBeProxiedGets421WithItsHomeCluster() throws Exception {
    Client bank = here("bank");
    JsonNode problem = bank.post("/v1/events", "{text: %s}".formatted(MARKER)).problem(421);
    assertThat(problem.path("home").asText()).isEqualTo(HOME.client().gateway().toString());
    atHome(bank).get("/v1/runs").expect(200);
    assertNothingStayed("bank");
  }

  @Test
  void anUnavailableHomeClusterIs503AndAffectsNoOtherTenant() throws Exception {
    for (int again = 0; again < 3; again++) {
      Client.Reply reply = here("lost").post("/v1/runs", "{text: %s}".formatted(MARKER));
      assertThat(reply.problem(503).path("detail").asText()).contains("is not responding");
      assertThat(reply.header("Retry-After")).isEqualTo("5");
    }
    here("any").get("/v1/runs").expect(200);
    operator.get("/v1/runs").expect(200);
    assertNothingStayed("lost");
  }

  @Test
  void aRequestIsForwardedOnlyOnce() throws Exception {
    here("acme").get("/v1/runs", "Signalbox-Passed-On", "eu").problem(508);
  }

  @Test
  void aHomeClusterIsVerifiedByItsCertificate() throws Exception {
    assertThat(here("safe").get("/v1/runs").expect(200).response().body()).hasSize(LARGE);
    here("posed").get("/v1/runs").problem(503);
  }

  @Test
  void localWorkOfAnotherClustersTenantFailsStartup() throws Exception {
    try (var connection = JournalChainReader.open(LEFT);
        var statement = connection.createStatement()) {
      statement.execute(
          "insert into schedule (tenant, namespace, name, version, digest, kind, expression)"
              + " values ('acme', 'n', 'w', '1', 'd', 'every', 'PT1H')");
    }
    Path folder = TestDataFolders.make("left");
    String homes =
        """
        signalbox.http.home-clusters {
          local = us
          clusters = [
            { name = us, url = "https://a", tenants = ["*"] }
            { name = eu, url = "https://b", tenants = [acme] }
          ]
        }
        """;
    try (GatewayNode gateway = LiveGateway.start(folder, LiveGateway.address(LEFT), homes)) {
      assertThat(gateway.ready())
          .failsWithin(Eventually.TIMEOUT)
          .withThrowableThat()
          .withMessageContaining("still have runs or schedules in this database: acme");
    } finally {
      TestDataFolders.delete(folder);
    }
  }

  private static void assertNothingStayed(String tenant) throws Exception {
    String stored = String.join("\n", DatabaseDump.everything(DATABASE).values());
    assertThat(stored.contains(MARKER)).isFalse();
    assertThat(stored).doesNotContain("ada-of-" + tenant);
    try (Stream<Path> files = Files.walk(data)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        assertThat(Files.readString(file)).as(file.toString()).doesNotContain(MARKER, "ada-of-");
      }
    }
  }

  private static JsonNode read(String json) {
    try {
      return Json.MAPPER.readTree(json);
    } catch (com.fasterxml.jackson.core.JsonProcessingException e) {
      throw new IllegalStateException(e);
    }
  }

  @Test
  @Tag("long")
  void aLargeModelRequestWithAnthropicsKeyHeaderIsForwardedAndStreamedBack() throws Exception {
    PausingModel model = new PausingModel(MODEL.outside(), "/chat");
    String prompt = "a".repeat(31 << 20);
    var response =
        PausingModel.ask(
            operator.gateway().resolve("/v1/messages"),
            "x-api-key",
            here("acme").key(),
            PausingModel.request("openai/m", true, prompt));
    PausingModel.Call call = model.nextCall();
    assertThat(call.body().contains(prompt)).as("the prompt arrives whole").isTrue();
    try (var events = response.get()) {
      assertThat(events.lines().anyMatch(it -> it.contains("first"))).isTrue();
      call.rest().complete("last");
      assertThat(events.readAllAsString()).containsSubsequence("last", "message_stop");
    }
  }
}
