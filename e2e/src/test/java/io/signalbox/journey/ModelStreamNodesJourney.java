package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.boot.TestDatabase;
import io.signalbox.testing.TestTime;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks model calls whose client and executor are on different nodes, while nodes stop and die.
 * The third node only serves the API. Each node calls the model under a path of its own, which
 * shows where a call is executed. A budget admits one call at a time, so a leaked place would fail
 * the next call.
 */
@Tag("long")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ModelStreamNodesJourney {
  @RegisterExtension static final TestDatabase DATABASE = new TestDatabase();

  private static final String CHAT = "/v1/chat/completions";
  private static final String STREAM = PausingModel.request("openai/m", true, "go");
  private static final int API_NODE = 3;

  private final RecordingService provider = RecordingService.open();
  private final PausingModel model = new PausingModel(provider, "/node");
  private final Path data = TestDataFolders.make("streams");
  private final int port = Ports.forThreeNodes();
  private final Map<Integer, ServerProcess> processes = new HashMap<>();
  private final Map<Integer, Client> clients = new HashMap<>();

  ModelStreamNodesJourney() throws Exception {}

  @BeforeAll
  void startCluster() throws Exception {
    start(1, 2, API_NODE);
    api()
        .put(
            "/v1/budgets/one",
            "{scope: 'model:openai/m', concurrency: 1, limits: {tokens: 100000000}}")
        .expect(201);
    api()
        .put("/v1/model-routes/private", "{content: metadata, models: [{model: openai/m}]}")
        .expect(201);
  }

  @Test
  @Order(0)
  void aStoredProviderAndItsChangesApplyAtOnceOnTheExecutingNode() throws Exception {
    for (String path : List.of("/first", "/second", "/third", "/direct", "/direct-again")) {
      provider.on(path, _ -> StubOpenAiModel.says("stored"));
      api()
          .put("/v1/providers/own", "{kind: openai, baseUrl: '" + provider.url() + path + "'}")
          .expect(201);
      api().put("/v1/model-routes" + path, "models: [{model: own/m}]").expect(201);

      client(path.startsWith("/direct") ? 1 : API_NODE)
          .post(CHAT, "{model: route" + path + ", messages: [{role: user, content: hi}]}")
          .expect(200);

      assertThat(provider.received(path)).hasSize(1);
    }
  }

  @Test
  @Order(0)
  void aHeldLocalCallIsJoinedAtAnotherNodeAndHandedOutOnce() throws Exception {
    LocalCallDeliveryScenarios scenarios = LocalCallDeliveryScenarios.prepare(api(), provider);
    for (String root : List.of("", "/jobs/held")) {
      scenarios.joinAndDeliverOnce(Objects.requireNonNull(clients.get(1)), root);
    }
    // These calls begin without a run, and their runs may be on either node.
    for (int node : List.of(1, 2)) {
      new LocalCallDeliveryScenarios(client(node), provider).joinAndDeliverOnce(api(), "");
    }
  }

  /** A failed test may leave a node stopped, and the later tests would only wait for it. */
  @BeforeEach
  void requireAllNodes() throws Exception {
    for (Client it : clients.values()) {
      it.get("/health/live").expect(200);
    }
  }

  @AfterAll
  void stopCluster() throws Exception {
    for (ServerProcess it : processes.values()) {
      it.kill();
    }
    provider.close();
    TestDataFolders.delete(data);
  }

  private void start(int... nodes) throws Exception {
    for (int node : nodes) {
      Path settings =
          Files.writeString(
              data.resolve(node + ".conf"),
              """
              signalbox.stop-timeout = 36s
              signalbox.cluster.acceptable-pause = 10s
              signalbox.cluster.roles = [%s]
              signalbox.agents.models.openai.base-url = "%s/node%d"
              """
                  .formatted(
                      node == API_NODE ? "api" : "api, runtime, agents", provider.url(), node));
      processes.put(
          node,
          ServerProcess.start(
              data,
              "--port",
              "" + port,
              "--nodes",
              "3",
              "--node-index",
              "" + node,
              "--db-url",
              LiveGateway.address(DATABASE),
              "--config",
              settings.toString()));
    }
    for (int node : nodes) {
      clients.put(node, process(node).ready());
    }
  }

  private ServerProcess process(int node) {
    return Objects.requireNonNull(processes.get(node));
  }

  private Client client(int node) {
    return Objects.requireNonNull(clients.get(node));
  }

  private Client api() {
    return client(API_NODE);
  }

  private static int executor(PausingModel.Call call) {
    return call.path().charAt("/node".length()) - '0';
  }

  private static String readAll(BufferedReader response) throws IOException {
    try (response) {
      return response.readAllAsString();
    }
  }

  private JsonNode settledUsage() throws Exception {
    return Eventually.get(
        "every call is settled",
        () -> client(1).get("/v1/budgets/one").json().at("/usage/0"),
        it -> it.has("open") && it.path("open").asInt() == 0);
  }

  /**
   * Opens a job and returns its path. A restarted node loads many classes for its first run, which
   * can outlast the ask timeout on a busy machine.
   */
  private String openJob(String name) throws Exception {
    String path = "/jobs/" + name;
    Eventually.get("the job is open", () -> api().put(path, "{}"), it -> it.status() != 503)
        .expect(200);
    return path;
  }

  /** Sends SIGTERM, and returns once the node refuses requests. */
  private void beginStop(int node) throws Exception {
    process(node).signal("TERM");
    Eventually.get(
        "the node is not ready",
        () -> {
          try {
            return client(node).get("/health/ready").status() == 503;
          } catch (IOException _) {
            return true;
          }
        },
        it -> it);
  }

  /** Waits until the other node with the runtime role is the only one that hosts runs. */
  private void awaitHandover(int leaving) throws Exception {
    Eventually.get(
        "one node hosts runs",
        () -> client(leaving == 1 ? 2 : 1).get("/v1/cluster").json(),
        cluster ->
            cluster.path("shards").findValuesAsText("type").stream().filter("run"::equals).count()
                == 1);
  }

  @Test
  @Order(1)
  void largeContentIsRelayedInBothDirections() throws Exception {
    String prompt = "0123456789".repeat(600_000);
    String reply = "abcdefghij".repeat(150_000);
    for (String route : List.of("openai/m", "private")) {
      for (boolean stream : List.of(false, true)) {
        String root = stream ? "/jobs/large-" + route.length() : "";
        var response =
            PausingModel.ask(api(), root + CHAT, PausingModel.request(route, stream, prompt));
        PausingModel.Call call = model.nextCall();
        assertThat(call.body().contains(prompt)).as("the prompt arrives whole").isTrue();
        call.rest().complete(reply);
        assertThat(readAll(response.get()).contains(reply)).as("the reply arrives whole").isTrue();
        settledUsage();
      }
    }
  }

  @Test
  @Order(2)
  void aDisconnectOnAnotherNodeCancelsTheCall() throws Exception {
    PausingModel.Call call;
    try (Socket _ = PausingModel.openSocket(api(), "openai/m", "keep-alive")) {
      call = model.nextCall();
    }
    assertThat(call.cut()).succeedsWithin(TestTime.scale(Duration.ofSeconds(20)));
    settledUsage();
  }

  @Test
  @Order(3)
  void aStoppingExecutorFinishesItsStreamAndChargesItExactly() throws Exception {
    long before = settledUsage().at("/used/tokens").asLong();
    BufferedReader response = PausingModel.ask(api(), "/jobs/stop" + CHAT, STREAM).get();
    PausingModel.Call call = model.nextCall();
    beginStop(executor(call));
    awaitHandover(executor(call));
    call.rest().complete("last");
    assertThat(readAll(response)).containsSubsequence("first", "last", "[DONE]");
    process(executor(call)).ended();
    start(executor(call));
    assertThat(settledUsage().at("/used/tokens").asLong()).isEqualTo(before + 100);
  }

  /** The executor dies at once, dies after its runs have moved, or reaches its stop timeout. */
  @ParameterizedTest
  @ValueSource(strings = {"killed", "killed-while-leaving", "timed-out"})
  @Order(4)
  void theCallOfALostExecutorIsRepeatedAtOnce(String loss) throws Exception {
    String path = openJob(loss) + CHAT;
    BufferedReader response = PausingModel.ask(api(), path, STREAM).get();
    int node = executor(model.nextCall());
    if (!loss.equals("killed")) {
      beginStop(node);
      awaitHandover(node);
    }
    if (!loss.equals("timed-out")) {
      process(node).kill();
    }
    PausingModel.Call again = model.nextCall();
    assertThat(readAll(response)).containsSubsequence("first", "stream_interrupted");
    again.rest().complete("again");
    assertThat(readAll(PausingModel.ask(api(), path, STREAM).get())).contains("firstagain");
    Eventually.get(
        "the lost attempt and its repetition are logged",
        () -> api().get("/v1/model-calls?run=" + loss + ".job").json().findValuesAsText("status"),
        it ->
            it.size() == 2
                && it.getFirst().equals("200")
                && (it.getLast().equals("598") || !loss.startsWith("killed")));
    process(node).ended();
    start(node);
    settledUsage();
  }

  @Test
  @Order(5)
  void aJobsClientReconnectsOnAnotherNodeAfterItsOwnDied() throws Exception {
    try (BufferedReader _ = PausingModel.ask(api(), openJob("moved") + CHAT, STREAM).get()) {
      process(API_NODE).kill();
    }
    model.nextCall().rest().complete("last");
    assertThat(readAll(PausingModel.ask(client(1), "/jobs/moved" + CHAT, STREAM).get()))
        .containsSubsequence("firstlast", "[DONE]");
    assertThat(model.hasUntakenCall()).isFalse();
    start(API_NODE);
    settledUsage();
  }

  @Test
  @Order(6)
  void aStoppingNodeFinishesItsClientsStream() throws Exception {
    BufferedReader response = PausingModel.ask(api(), CHAT, STREAM).get();
    beginStop(API_NODE);
    api().post(CHAT, STREAM).expect(503);
    model.nextCall().rest().complete("last");
    assertThat(readAll(response)).containsSubsequence("first", "last", "[DONE]");
    process(API_NODE).ended();
    clients.remove(API_NODE);
    settledUsage();
  }

  @Test
  @Order(7)
  void theLastNodeEndsAnOverdueStreamWithAnErrorAndNeverRepeatsItsCall() throws Exception {
    process(API_NODE).close();
    process(2).close();
    BufferedReader response = PausingModel.ask(client(1), "/v1/messages", STREAM).get();
    PausingModel.Call call = model.nextCall();
    beginStop(1);
    assertThat(readAll(response)).containsSubsequence("first", "event: error", "stop-timeout");
    assertThat(call.cut()).succeedsWithin(TestTime.scale(Duration.ofSeconds(20)));
    process(1).ended();
    start(1, 2);
    String run = client(1).get("/v1/model-calls?limit=1").json().at("/items/0/run").asText();
    assertThat(client(1).ended(run).path("status").asText()).isEqualTo("faulted");
    assertThat(model.hasUntakenCall()).isFalse();
    settledUsage();
  }
}
