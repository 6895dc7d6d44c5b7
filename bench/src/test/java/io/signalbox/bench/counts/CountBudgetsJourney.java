package io.signalbox.bench.counts;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.bench.agents.AgentScript;
import io.signalbox.bench.counts.OperationCounter.CountedOperation;
import io.signalbox.bench.counts.OperationCounter.OperationCounts;
import io.signalbox.bench.counts.OperationCounter.SqlCounts;
import io.signalbox.bench.kit.BenchHttpConnection;
import io.signalbox.bench.kit.BenchPostgres;
import io.signalbox.bench.kit.FiveStepWorkflow;
import io.signalbox.bench.kit.ScratchDirectory;
import io.signalbox.bench.tools.StandInMcpServer;
import io.signalbox.bench.tools.ToolsBenchmark;
import io.signalbox.bench.traffic.BudgetedModelAccess;
import io.signalbox.bench.traffic.StandInModelServer;
import io.signalbox.boot.GatewayNode;
import io.signalbox.boot.config.ConfigLoader;
import io.signalbox.boot.config.ServerArguments;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.support.crypto.EntityKeyExchange;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.storage.Sql;
import io.signalbox.testing.TestTime;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/**
 * The database work of each kind of operation, with a member's key and encryption at rest. A budget
 * gives the statements and commits of the request, those of the batches that follow it, and the
 * stored bytes. Budgets have no slack, so a change that saves work must lower them.
 */
@EnabledOnOs(OS.LINUX)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class CountBudgetsJourney {
  /** Ids and times vary in their length and in how well they compress. */
  private static final double BYTES_TOLERANCE = 0.03;

  /** These give the audit log's Merkle tree its second level, whatever the order of the tests. */
  private static final int FIRST_RUNS = 65;

  /** A busy machine must cause no timeout. The first entity of each shard costs a query more. */
  private static final String SETTINGS =
      """
      signalbox.cluster.shards = 1
      signalbox.http.ask-timeout = 30s
      signalbox.database.connection-timeout = 30s
      pekko.io.tcp.register-timeout = 30s
      pekko.stream.materializer.subscription-timeout.timeout = 30s
      pekko.http.server.idle-timeout = 5m
      """;

  private final Deque<AutoCloseable> resources = new ArrayDeque<>();
  private BenchPostgres.DatabaseHandle database;
  private OperationCounter counter;
  private BenchHttpConnection client;
  private long session = 1_000;

  @Test
  void aRunOfFiveSteps() throws Exception {
    check(count(this::run), new SqlCounts(12, 6), new SqlCounts(20, 1), 8_090);
  }

  @Test
  void aFirstTurnWithAToolCall() throws Exception {
    check(count(this::firstTurn), new SqlCounts(24, 10), new SqlCounts(24, 1), 10_280);
  }

  @Test
  void aLaterTurnWithAToolCall() throws Exception {
    var counts =
        counter.count(this::firstTurn, () -> AgentScript.TURN.takeTurn(client, session, 1));
    check(counts, new SqlCounts(22, 10), new SqlCounts(24, 1), 9_980);
  }

  @Test
  void aTurnWithAMessageToAnotherAgent() throws Exception {
    var counts = count(() -> AgentScript.MESSAGE.takeTurn(client, ++session, 0));
    check(counts, new SqlCounts(37, 13), new SqlCounts(24, 1), 13_910);
  }

  @Test
  void anMcpCall() throws Exception {
    var counts = count(() -> ToolsBenchmark.send(client, "/mcp", "tools/call"));
    check(counts, new SqlCounts(8, 2), new SqlCounts(20, 1), 5_550);
  }

  @Test
  void aModelCall() throws Exception {
    check(count(this::callModel), new SqlCounts(2, 2), new SqlCounts(30, 3), 2_050);
  }

  @Test
  void oneMoreStatementChangesTheCount() throws Exception {
    SqlCounts usual = count(this::run).request();
    try (Connection connection = database.connect()) {
      CountedOperation wasteful =
          () -> {
            run();
            Sql.execute(connection, "select 1");
          };
      assertThat(count(wasteful).request())
          .isEqualTo(new SqlCounts(usual.statements() + 1, usual.commits()));
    }
  }

  private OperationCounts count(CountedOperation operation) throws IOException, SQLException {
    return counter.count(() -> {}, operation);
  }

  private static void check(
      OperationCounts found, SqlCounts request, SqlCounts batches, int bytes) {
    boolean matches =
        found.request().equals(request)
            && found.batches().equals(batches)
            && Math.abs(found.bytes() - bytes) <= BYTES_TOLERANCE * bytes;
    assertThat(matches)
        .withFailMessage(
            "The budget is %s, %s and %d bytes. Remove the added work, or lower the budget to keep a gain. Found: %s",
            request, batches, bytes, found)
        .isTrue();
  }

  private void run() throws IOException {
    assertThat(FiveStepWorkflow.run(client)).isTrue();
  }

  private void firstTurn() throws IOException {
    AgentScript.TURN.takeTurn(client, ++session, 0);
  }

  private void callModel() throws IOException {
    String order = "order-" + ++session + "-0";
    String request =
        "{\"model\": \"gpt-4o\", \"messages\": [{\"role\": \"user\", \"content\": \"%s\"}]}"
            .formatted(order);
    assertThat(client.post("/v1/chat/completions", request, "application/json").body())
        .contains("shipped " + order);
  }

  @BeforeAll
  void start() throws Exception {
    Path folder = keep(ScratchDirectory.create()).folder();
    database =
        keep(BenchPostgres.start(folder.resolve("postgres"), Map.of("fsync", "off", "jit", "off")))
            .createDatabase("counts");
    Connection observer = keep(database.connect());
    counter = new OperationCounter(keep(new CountingDriver(database)), observer);
    StandInMcpServer tools = keep(new StandInMcpServer());
    URI address =
        startGateway(folder, keep(StandInModelServer.start(AgentScript::choose)).address());
    String adminKey = Files.readString(folder.resolve("data/admin.key")).strip();
    try (var admin =
        BenchHttpConnection.open(address, "Authorization: Bearer " + adminKey + "\r\n")) {
      FiveStepWorkflow.deploy(admin);
      var server = Map.of("transport", "http", "url", tools.url(), "risk", "read");
      admin.put("/v1/mcp-servers/s0", Json.tree(server).toString());
      counter.awaitNoRows("select from mcp_server where health is distinct from 'up'");
      client = keep(BenchHttpConnection.open(address, AgentScript.deploy(admin)));
    }
    for (int i = 0; i < FIRST_RUNS; i++) {
      run();
    }
  }

  private URI startGateway(Path folder, URI model) throws Exception {
    Path key = folder.resolve("master.key");
    ContentKeyStore.createKeyFile(key);
    String encryption = "%s = \"%s\"".formatted(EntityKeyExchange.KEY_FILE, key);
    Path settings =
        Files.writeString(
            folder.resolve("settings.conf"),
            BudgetedModelAccess.configuration(model) + SETTINGS + encryption);
    var arguments =
        ServerArguments.parse(
            List.of(
                "--data",
                folder + "/data",
                "--db-url",
                database.gatewayUrl(),
                "--port",
                "0",
                "--config",
                settings.toString()));
    GatewayNode gateway =
        keep(GatewayNode.start(ConfigLoader.load(arguments, Map.of()), arguments));
    gateway.ready().toCompletableFuture().get(TestTime.scale(4), TimeUnit.MINUTES);
    return gateway.address();
  }

  private <T extends AutoCloseable> T keep(T resource) {
    resources.push(resource);
    return resource;
  }

  @AfterAll
  void stop() throws Exception {
    for (AutoCloseable resource : resources) {
      resource.close();
    }
  }
}
