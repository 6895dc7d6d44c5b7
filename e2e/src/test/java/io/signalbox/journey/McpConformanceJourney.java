package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The protocol's own conformance suite against {@code /mcp}, its fixture behind the gateway. */
@Tag("long")
class McpConformanceJourney {
  @RegisterExtension
  static final LiveGateway GATEWAY =
      new LiveGateway("signalbox.http.mcp { polling = 1s, task-after = 900ms }");

  private static NodeJsRunner.Server fixture;

  @BeforeAll
  static void federate() throws Exception {
    fixture = NodeJsRunner.serve(Map.of(), "fixture.mjs");
    // The suite leaves this tool's question unanswered and then calls it again. For a write, the
    // gateway would report that an equal call is in flight.
    McpClient.federate(
        GATEWAY.client(),
        "fixture",
        definition("prefixed", "test_", "input_required_result_elicitation"));
    // The suite cancels this tool and then calls it again. For a write, the gateway would first
    // report the outcome of the cancelled call.
    McpClient.federate(GATEWAY.client(), "rest", definition("rest", "", "slow_compute"));
  }

  private static String definition(String path, String prefix, String readTool) {
    return "{transport: http, url: 'http://127.0.0.1:%d/%s', prefix: '%s', tools: {%s: {risk: read}}}"
        .formatted(fixture.port(), path, prefix, readTool);
  }

  @AfterAll
  static void leave() {
    if (fixture != null) {
      fixture.close();
    }
  }

  @Test
  void everyCheckOfTheWholeSuitePasses() throws Exception {
    passes(
        NodeJsRunner.of("@modelcontextprotocol/conformance/dist/index.js"), 47, "--suite", "all");
  }

  @Test
  void everyCheckOfTheActiveSetPasses() throws Exception {
    passes(
        NodeJsRunner.of("@modelcontextprotocol/conformance/dist/index.js"),
        40,
        "--suite",
        "active");
  }

  /**
   * What the revision requires of servers, by the suite's list, but what a gateway cannot pass: a
   * server of an older revision gives its question no key, so the one expected there is not known.
   * Of the extension for tasks, what needs a federated server's question after the call became a
   * task, or a tool that can only be a task.
   */
  @Test
  void theRequiredChecksOfTheStatelessRevisionPass() throws Exception {
    // The suite gives its first calls 600 ms, in which a new JVM cannot also open their sessions.
    for (String capabilities : List.of("{}", "{\"elicitation\": {}}")) {
      McpStatelessJourney.callTool(GATEWAY.client(), "test_simple_text", "{}", capabilities);
    }
    Path results = Files.createTempDirectory("conformance");
    NodeJsRunner.Ended suite =
        run(
            NodeJsRunner.of("conformance-next/dist/index.js"),
            results,
            "--requirements",
            "2026-07-28");
    assertThat(failed(results))
        .as(suite.output())
        .containsOnly(
            "basic-elicitation",
            "tasks-mrtr-input",
            "tasks-dispatch-and-envelope",
            "tasks-required-task-error");
    assertThat(counts(results).getOrDefault("SUCCESS", 0)).as(suite.output()).isEqualTo(185);
  }

  @Test
  void aResumedStreamNamesItsPositionEvenWithoutNewMessages() throws Exception {
    Client http = GATEWAY.client();
    String session = McpClient.open(http).session();
    String accept = "application/json, text/event-stream";
    String call =
        McpClient.message(
            "1", "tools/call", Client.yaml("{name: slow_compute, arguments: {seconds: 30}}"));
    String first =
        http.post("/mcp", call, "Accept", accept, "Mcp-Session-Id", session).response().body();
    String position = first.lines().findFirst().orElseThrow().substring("id: ".length());
    Client.Reply resumed =
        http.get("/mcp", "Accept", accept, "Mcp-Session-Id", session, "Last-Event-ID", position);
    assertThat(resumed.response().body()).startsWith("id: ");
  }

  @Test
  void sessionsTakeNoThreadEach() throws Exception {
    long before = selectors();
    for (int i = 0; i < 10; i++) {
      assertThat(McpClient.open(GATEWAY.client()).call("test_simple_text", "{}").toString())
          .contains("text");
    }
    assertThat(selectors() - before).isLessThan(5);
  }

  /** Threads of the platform's HTTP clients, of which each has one. */
  private static long selectors() {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(it -> it.getName().endsWith("SelectorManager"))
        .count();
  }

  /** The scenarios in which a check failed. */
  private static Set<String> failed(Path results) throws IOException {
    Set<String> names = new TreeSet<>();
    try (var files = Files.walk(results)) {
      for (Path file : files.filter(it -> it.endsWith("checks.json")).toList()) {
        if (Json.MAPPER.readTree(file.toFile()).findValuesAsText("status").contains("FAILURE")) {
          String folder = file.getName(file.getNameCount() - 2).toString();
          names.add(
              folder
                  .replaceFirst("^server-(input-required-result-)?", "")
                  .replaceFirst("-20\\d\\d-.*", ""));
        }
      }
    }
    return names;
  }

  private static void passes(String program, int checks, String... which) throws Exception {
    Path results = Files.createTempDirectory("conformance");
    NodeJsRunner.Ended suite = run(program, results, which);
    Map<String, Integer> counts = counts(results);
    assertThat(suite.code()).as(suite.output() + counts).isZero();
    assertThat(counts.getOrDefault("FAILURE", 0)).as(suite.output()).isZero();
    assertThat(counts.getOrDefault("WARNING", 0)).as(suite.output()).isZero();
    assertThat(counts.getOrDefault("SUCCESS", 0)).as(suite.output()).isEqualTo(checks);
  }

  private static NodeJsRunner.Ended run(String program, Path results, String... which)
      throws Exception {
    List<String> line =
        new ArrayList<>(
            List.of(
                "--import",
                "./credential.mjs",
                program,
                "server",
                "--url",
                GATEWAY.client().gateway() + "/mcp",
                "--output-dir",
                results.toString()));
    line.addAll(List.of(which));
    return NodeJsRunner.run(
        Map.of("SIGNALBOX_KEY", GATEWAY.client().key()), line.toArray(String[]::new));
  }

  /** How many checks ended how. */
  private static Map<String, Integer> counts(Path results) throws IOException {
    Map<String, Integer> counts = new TreeMap<>();
    try (var files = Files.walk(results)) {
      for (Path file : files.filter(it -> it.endsWith("checks.json")).toList()) {
        for (JsonNode check : Json.MAPPER.readTree(file.toFile())) {
          counts.merge(check.path("status").asText(), 1, Integer::sum);
        }
      }
    }
    return counts;
  }
}
