package io.signalbox.agents.tool.mcp;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.signalbox.agents.tool.ScriptInterpreters;
import io.signalbox.agents.tool.ToolSettings;
import io.signalbox.agents.tool.support.CallException;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.definition.CallKind;
import io.signalbox.protocol.mcp.McpPins;
import io.signalbox.protocol.mcp.McpTransportConfig;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Perform;
import io.signalbox.protocol.tool.OnUnknownOutcome;
import io.signalbox.protocol.tool.ToolDefinition;
import io.signalbox.protocol.tool.ToolRisk;
import io.signalbox.testing.TestTime;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests stdio MCP servers as real processes that initialize, exit, hang and start child processes.
 */
@Timeout(60)
@Tag("slow")
class McpProcessTest {
  private static final Duration LONG = Duration.ofSeconds(20);

  /** Starts a process in a session of its own and an orphan, and notes the ids of all three. */
  private static final String OFFSPRING =
      "p = subprocess.Popen(['sleep', '300'], start_new_session=True);"
          + " open(os.environ['PIDS'], 'a').write('%d\\n%d\\n' % (p.pid, os.getpid()));"
          + " os.system('sleep 300 & echo $! >> $PIDS')";

  private final McpConnectionPool servers = open("connect-timeout = 15s");

  @TempDir Path folder;

  private static McpConnectionPool open(String overrides) {
    var config =
        ConfigFactory.parseString(
                "signalbox.agents.tools.mcp { stdio.enabled = true, " + overrides + " }")
            .withFallback(ConfigFactory.parseResources("tools.conf"))
            .resolve();
    ToolSettings toolSettings = ToolSettings.from(config, Optional.empty(), List.of());
    return McpConnectionPool.open(
        toolSettings.mcp(),
        toolSettings.secrets(),
        toolSettings.tokens(),
        toolSettings.http(),
        toolSettings.egress(),
        McpSessionClient.none());
  }

  @BeforeEach
  void requirePython() {
    ScriptInterpreters.require("python3");
  }

  @AfterEach
  void close() {
    servers.close();
  }

  private McpTransportConfig server(String... moments) {
    List<String> line = new ArrayList<>(List.of("../agents/src/test/resources/mcp/server.py"));
    line.addAll(List.of(moments));
    return new McpTransportConfig.Stdio(
        "python3",
        line,
        Map.of(
            "SEEN", folder.resolve("seen").toString(), "PIDS", folder.resolve("pids").toString()),
        Map.of());
  }

  private Outcome call(
      McpConnectionPool by, McpTransportConfig reach, ToolRisk risk, Duration timeout) {
    var offered = Json.object().put("name", "do");
    offered.putObject("inputSchema").put("type", "object");
    var config = Json.object().put("server", "test").put("tool", "do");
    config.set("reach", Json.tree(reach));
    config.put("pin", McpPins.digest(offered));
    ToolDefinition tool =
        new ToolDefinition(
            "test.do",
            "mcp",
            "does",
            Json.object(),
            Optional.empty(),
            risk,
            OnUnknownOutcome.ASK,
            timeout,
            List.of(),
            config);
    Perform order =
        new Perform(
            new RunId("default", "r1"),
            "r1-1",
            1,
            Perform.Mode.SEND,
            CallKind.TOOL,
            Json.object(),
            Optional.of(tool),
            Instant.now().plusSeconds(60));
    try {
      return new McpToolExecutor(by).send(order);
    } catch (CallException e) {
      return e.outcome();
    }
  }

  private Outcome call(McpTransportConfig reach, ToolRisk risk) {
    return call(servers, reach, risk, LONG);
  }

  private List<ProcessHandle> started() throws IOException {
    return Files.readAllLines(folder.resolve("pids")).stream()
        .flatMap(it -> ProcessHandle.of(Long.parseLong(it)).stream())
        .toList();
  }

  private static void gone(List<ProcessHandle> processes) throws Exception {
    for (ProcessHandle it : processes) {
      it.onExit().get(TestTime.scale(20), TimeUnit.SECONDS);
    }
  }

  @Test
  void outputThatIsNotAMessageIsSkipped() {
    Outcome outcome =
        call(
            server(
                "greeting=print('Welcome to {test} [1.0]'); print(); print('ready> ', end='')",
                "call=print('calling'); print(json.dumps({'level': 'info', 'id': 7}))"),
            ToolRisk.WRITE);
    assertThat(outcome).isInstanceOf(Outcome.Succeeded.class);
  }

  @Test
  void aProcessThatExitsAtOnceIsReportedWithItsLastOutput() {
    Outcome outcome = call(server("greeting=sys.exit('no such module: kettle')"), ToolRisk.WRITE);
    assertThat(outcome).isInstanceOf(Outcome.Failed.class);
    assertThat(outcome.toString()).contains("exit code 1", "no such module: kettle");
  }

  @Test
  void aMissingProgramIsNamed() {
    Outcome outcome =
        call(
            new McpTransportConfig.Stdio("no-such-program", List.of(), Map.of(), Map.of()),
            ToolRisk.READ);
    assertThat(outcome.toString()).contains("no-such-program");
  }

  @Test
  void anUnresponsiveServerIsReportedWithItsOutput() {
    try (McpConnectionPool hasty = open("connect-timeout = 3s")) {
      Outcome outcome =
          call(
              hasty,
              server("greeting=print('log in first', flush=True); time.sleep(300)"),
              ToolRisk.READ,
              LONG);
      assertThat(outcome.toString()).contains("did not answer in time", "log in first");
    }
  }

  @Test
  void anExitDuringAWriteLeavesItUnknownAndARetryRestartsTheProcess() throws Exception {
    McpTransportConfig reach =
        server(
            "call="
                + "first = not os.path.exists(os.environ['PIDS']); "
                + "first and (open(os.environ['PIDS'], 'w').close(), sys.exit('out of tea'))");
    Outcome lost = call(reach, ToolRisk.WRITE);
    assertThat(lost).isInstanceOf(Outcome.Unknown.class);
    assertThat(lost.toString()).contains("out of tea");
    assertThat(call(reach, ToolRisk.WRITE)).isInstanceOf(Outcome.Succeeded.class);
    Files.delete(folder.resolve("pids"));
    assertThat(call(reach, ToolRisk.READ)).isInstanceOf(Outcome.Failed.class);
  }

  @Test
  void anAbandonedCallIsCancelledAndItsProcessTreeIsKilled() throws Exception {
    // it goes on reading, and never answers
    McpTransportConfig reach = server("call=" + OFFSPRING + "; result = None");
    Outcome outcome = call(servers, reach, ToolRisk.WRITE, Duration.ofSeconds(3));
    assertThat(outcome).isInstanceOf(Outcome.Unknown.class);
    gone(started());
    assertThat(Files.readString(folder.resolve("seen"))).contains("notifications/cancelled");
  }

  @Test
  void progressKeepsACallAliveAndATimeoutNamesItsLimit() {
    String progress =
        "send(method='notifications/progress', params={'progressToken': 'r1', 'progress': n})";
    String slow = "call=for n in range(8): time.sleep(.5); ";

    assertThat(call(servers, server(slow + progress), ToolRisk.WRITE, Duration.ofSeconds(3)))
        .isInstanceOf(Outcome.Succeeded.class);
    assertThat(call(servers, server(slow + "pass"), ToolRisk.WRITE, Duration.ofSeconds(1)))
        .asString()
        .contains("1 s without progress and 10 s in all", "`timeout`");
  }

  @Test
  void aProcessThatIgnoresSigtermIsKilledToo() throws Exception {
    McpTransportConfig reach =
        server(
            "call=" + OFFSPRING,
            "greeting=import signal; signal.signal(signal.SIGTERM, signal.SIG_IGN)");
    assertThat(call(reach, ToolRisk.WRITE)).isInstanceOf(Outcome.Succeeded.class);
    List<ProcessHandle> family = started();
    assertThat(family).hasSize(3).allMatch(ProcessHandle::isAlive);
    servers.close();
    gone(family);
  }

  @Test
  @Tag("long")
  void nothingOutlivesAGatewayThatIsKilled() throws Exception {
    Process gateway =
        new ProcessBuilder(
                ProcessHandle.current().info().command().orElseThrow(),
                "-Xmx128m",
                // Logback warns on standard output if several modules bring their configuration.
                "-Dlogback.statusListenerClass=ch.qos.logback.core.status.NopStatusListener",
                "-cp",
                System.getProperty("java.class.path"),
                Doomed.class.getName(),
                folder.toString())
            .redirectError(folder.resolve("errors").toFile())
            .start();
    try (var said = gateway.inputReader()) {
      assertThat(said.readLine()).as(Files.readString(folder.resolve("errors"))).isEqualTo("done");
    }
    List<ProcessHandle> family = started();
    assertThat(family).hasSize(3);
    gateway.destroyForcibly().waitFor();
    gone(family);
  }

  /** A gateway's hands, alone in a JVM. */
  static final class Doomed {
    private Doomed() {}

    public static void main(String[] arguments) throws Exception {
      McpProcessTest test = new McpProcessTest();
      test.folder = Path.of(arguments[0]);
      Outcome outcome = test.call(test.server("call=" + OFFSPRING), ToolRisk.WRITE);
      boolean done = outcome instanceof Outcome.Succeeded;
      String told = (done ? "done" : outcome.toString()) + "\n";
      System.out.write(told.getBytes(StandardCharsets.UTF_8));
      System.out.flush();
      new CountDownLatch(1).await();
    }
  }

  @Test
  void aServersErrorMessageReachesTheCaller() {
    String complaint = "call=result = text('the pot is empty:\\nfill it', isError=True)";
    Outcome read = call(server(complaint), ToolRisk.READ);
    assertThat(read).isInstanceOf(Outcome.Failed.class);
    assertThat(((Outcome.Failed) read).detail()).isEqualTo("the pot is empty:\nfill it");
    Outcome write = call(server(complaint), ToolRisk.WRITE);
    assertThat(write).isInstanceOf(Outcome.Unknown.class);
    assertThat(((Outcome.Unknown) write).detail()).contains("the pot is empty:\nfill it");
  }
}
