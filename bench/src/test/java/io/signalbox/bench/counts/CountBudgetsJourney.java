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
import io.signalbox.bench.traffic.AdvisedProtection;
import io.signalbox.bench.traffic.AgentWireFormat;
import io.signalbox.bench.traffic.BudgetedModelAccess;
import io.signalbox.bench.traffic.ExternalAgentSession;
import io.signalbox.bench.traffic.StandInModelServer;
import io.signalbox.bench.traffic.SupportAgent;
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
 * The work of each kind of operation, with a member's key and encryption at rest. A budget limits
 * the statements and commits of the request, those of the batches that follow it, and the stored
 * bytes. The agents are those of the benchmarks, with long instructions and many tools.
 *
 * <p>A budget of analysed characters allows a few passes over the new text. Its slack is less than
 * one pass over the instructions, the tools or the earlier messages. Fixed seeds keep the text
 * equal.
 */
@EnabledOnOs(OS.LINUX)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class CountBudgetsJourney {
  /** Ids and times vary in their length and in how well they compress. */
  private static final double BYTES_TOLERANCE = 0.03;

  /** These give the audit log's Merkle tree its second level, whatever the order of the tests. */
  private static final int FIRST_RUNS = 65;

  /** The support agent needs this many model calls for the turns about one order. */
  private static final int CALLS_PER_ORDER = 10;

  /** The coding agent needs this many model calls for one task. */
  private static final int CALLS_PER_TASK = 8;

  /** A busy machine must cause no timeout. The first entity of each shard costs a query more. */
  private static final String SETTINGS =
      """
      signalbox.cluster.shards = 1
      signalbox.http.ask-timeout = 30s
      signalbox.database.connection-timeout = 30s
      pekko.io.tcp.register-timeout = 30s
      pekko.http.server.idle-timeout = 5m
      """;

  private final Deque<AutoCloseable> resources = new ArrayDeque<>();
  private BenchPostgres.DatabaseHandle database;
  private OperationCounter counter;
  private BenchHttpConnection client;
  private AdvisedProtection.AdminConnector admins;
  private StandInModelServer model;
  private ExternalAgentSession external = ExternalAgentSession.ofSupport(0);
  private long session = 1_000;

  @Test
  void aRunOfFiveSteps() throws Exception {
    check(count(this::run), new SqlCounts(12, 6), new SqlCounts(20, 1), 8_090);
  }

  @Test
  void aFirstTurnWithTwoReads() throws Exception {
    check(count(() -> beginChat(1)), new SqlCounts(30, 13), new SqlCounts(24, 1), 24_200);
  }

  @Test
  void aLaterTurnWithAWrite() throws Exception {
    var counts = counter.count(() -> beginChat(4), () -> takeTurns(session, 4, 5));
    check(counts, new SqlCounts(30, 11), new SqlCounts(25, 1), 13_750);
  }

  @Test
  void aTurnWithAMessageToAnotherAgent() throws Exception {
    var counts = count(() -> AgentScript.MESSAGE.takeTurn(client, ++session, 0));
    check(counts, new SqlCounts(37, 13), new SqlCounts(24, 1), 27_200);
  }

  @Test
  void anMcpCall() throws Exception {
    var counts = count(() -> ToolsBenchmark.send(client, "/mcp", "tools/call"));
    check(counts, new SqlCounts(8, 2), new SqlCounts(20, 1), 5_720);
  }

  @Test
  void aSupportAgentsModelCallWhoseReplyWrites() throws Exception {
    var counts =
        counter.count(() -> beginSupport(++session, CALLS_PER_ORDER - 2), () -> callModel(1));
    check(counts, new SqlCounts(2, 2), new SqlCounts(32, 3), 3_300);
  }

  @Test
  void aCodingAgentsModelCallWhoseReplyRunsACommand() throws Exception {
    var counts = counter.count(() -> beginCoding(++session, 1), () -> callModel(1));
    check(counts, new SqlCounts(2, 2), new SqlCounts(32, 3), 4_800);
  }

  @Test
  void theTextThatIsAnalysedForAHostedAgentsSecondOrder() throws Exception {
    long plain = analysedForHostedOrder(1);
    try (var _ = AgentScript.protect(admins)) {
      checkAnalysed(plain, 40_000, analysedForHostedOrder(2), 46_000);
    }
  }

  @Test
  void theTextThatIsAnalysedForAnExternalAgentsSecondOrder() throws Exception {
    long plain = analysedForExternalOrder(3);
    try (var _ = AdvisedProtection.ofSupport(admins, List.of())) {
      checkAnalysed(plain, 39_000, analysedForExternalOrder(4), 45_000);
    }
  }

  @Test
  void theTextThatIsAnalysedForACodingAgentsLaterTask() throws Exception {
    long plain = analysedForTask(5);
    try (var _ = AdvisedProtection.ofCoding(admins)) {
      checkAnalysed(plain, 203_000, analysedForTask(6), 203_000);
    }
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
        isWithin(found.request(), request)
            && isWithin(found.batches(), batches)
            && found.bytes() <= (1 + BYTES_TOLERANCE) * bytes;
    assertThat(matches)
        .withFailMessage(
            "The budget is %s, %s and %d bytes. Remove the added work. Found: %s",
            request, batches, bytes, found)
        .isTrue();
  }

  private static boolean isWithin(SqlCounts found, SqlCounts budget) {
    return found.statements() <= budget.statements() && found.commits() <= budget.commits();
  }

  private static void checkAnalysed(long plain, int plainBudget, long guarded, int guardedBudget) {
    assertThat(plain <= plainBudget && 0 < guarded && guarded <= guardedBudget)
        .withFailMessage(
            "%d characters were analysed with the defaults, and %d with the protections. The budgets are %d and %d.",
            plain, guarded, plainBudget, guardedBudget)
        .isTrue();
  }

  private long analysedForHostedOrder(long seed) throws IOException, SQLException {
    int turns = SupportAgent.TURNS_PER_ORDER;
    takeTurns(seed, 0, turns);
    return counter.countAnalysed(() -> takeTurns(seed, turns, 2 * turns));
  }

  private long analysedForExternalOrder(long seed) throws IOException, SQLException {
    beginSupport(seed, CALLS_PER_ORDER);
    return counter.countAnalysed(() -> callModel(CALLS_PER_ORDER));
  }

  private long analysedForTask(long seed) throws IOException, SQLException {
    beginCoding(seed, CALLS_PER_TASK);
    return counter.countAnalysed(() -> callModel(CALLS_PER_TASK));
  }

  private void run() throws IOException {
    assertThat(FiveStepWorkflow.run(client)).isTrue();
  }

  private void beginChat(int turns) throws IOException {
    takeTurns(++session, 0, turns);
  }

  private void takeTurns(long chat, int from, int to) throws IOException {
    for (int turn = from; turn < to; turn++) {
      AgentScript.TURN.takeTurn(client, chat, turn);
    }
  }

  private void beginSupport(long seed, int calls) throws IOException {
    external = ExternalAgentSession.ofSupport(seed);
    callModel(calls);
  }

  private void beginCoding(long seed, int calls) throws IOException {
    external = ExternalAgentSession.ofCoding(seed, AgentWireFormat.MESSAGES);
    callModel(calls);
  }

  private void callModel(int calls) throws IOException {
    for (int i = 0; i < calls; i++) {
      external.call(client, model);
    }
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
    model = keep(StandInModelServer.start(AgentScript::choose));
    URI address = startGateway(folder, model.address());
    String adminKey = Files.readString(folder.resolve("data/admin.key")).strip();
    admins = () -> BenchHttpConnection.open(address, "Authorization: Bearer " + adminKey + "\r\n");
    try (var admin = admins.connect()) {
      FiveStepWorkflow.deploy(admin);
      var server = Map.of("transport", "http", "url", tools.url(), "risk", "read");
      admin.put("/v1/mcp-servers/s0", Json.tree(server).toString());
      counter.awaitNoRows("select from mcp_server where health is distinct from 'up'");
      client = keep(BenchHttpConnection.open(address, AgentScript.deploy(admin, model.address())));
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
