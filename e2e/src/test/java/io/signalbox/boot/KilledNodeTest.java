package io.signalbox.boot;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.boot.postgres.EmbeddedPostgres;
import io.signalbox.journey.Ports;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks with real processes that data survives SIGKILL. */
@Tag("long")
class KilledNodeTest {
  private static final String DEFINITION =
      """
      document: { dsl: '1.0.0', namespace: test, name: patient, version: '1.0.0' }
      do:
        - rest: { wait: { seconds: SECONDS } }
        - finish: { set: { answer: '${ .question }' } }
      """;
  private static final String START =
      """
      {"workflow":{"namespace":"test","name":"patient"},"id":"ID","input":{"question":42}}
      """;

  private Path data = Path.of("unset");

  @BeforeEach
  void folder() throws IOException {
    data =
        Files.createTempDirectory(
            "signalbox-killed",
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx--x--x")));
  }

  @AfterEach
  void clean() throws IOException {
    if (EmbeddedPostgres.find(data).isPresent()) {
      EmbeddedPostgres.start(data).close(); // a killed node leaves its database running
    }
    TestDatabase.delete(data);
  }

  @Test
  void aRunContinuesAfterItsOnlyNodeWasKilledAndStartedAgain() throws Exception {
    try (NodeProcess first = NodeProcess.start(data, "--port", "0").ready()) {
      deploy(first, 3);
      start(first, "r1");
      first.kill();
    }
    try (NodeProcess second = NodeProcess.start(data, "--port", "0").ready()) {
      JsonNode run = second.until("/v1/runs/r1", KilledNodeTest::completed);
      assertThat(run.at("/output/answer").asInt()).isEqualTo(42);
      second.until(
          "/v1/runs?status=completed", list -> list.at("/items/0/id").asText().equals("r1"));
    }
  }

  @Test
  void theRunsOfAKilledNodeContinueElsewhere() throws Exception {
    String port = Integer.toString(Ports.forThreeNodes());
    try (NodeProcess one = node(port, 1);
        NodeProcess two = node(port, 2);
        NodeProcess three = node(port, 3)) {
      one.ready();
      two.ready();
      three.ready();
      deploy(one, 5);
      for (int i = 0; i < 9; i++) {
        start(i % 2 == 0 ? one : two, "r" + i);
      }
      three.kill();
      for (int i = 0; i < 9; i++) {
        JsonNode run = two.until("/v1/runs/r" + i, KilledNodeTest::completed);
        assertThat(run.at("/output/answer").asInt()).isEqualTo(42);
      }
      one.until("/v1/cluster", cluster -> cluster.get("members").size() == 2);
    }
  }

  private NodeProcess node(String port, int index) throws IOException {
    return NodeProcess.start(
        data, "--port", port, "--nodes", "3", "--node-index", Integer.toString(index));
  }

  private static void deploy(NodeProcess node, int seconds) throws Exception {
    String definition = DEFINITION.replace("SECONDS", Integer.toString(seconds));
    HttpResponse<String> answer =
        node.send("POST", "/v1/workflows", "application/yaml", definition);
    assertThat(answer.statusCode()).as(answer.body()).isEqualTo(201);
  }

  private static void start(NodeProcess node, String id) throws Exception {
    String order = START.replace("\"ID\"", "\"" + id + "\"");
    HttpResponse<String> answer = node.send("POST", "/v1/runs", "application/json", order);
    // A cluster that is still allocating shards answers 503, and may have started the run anyway.
    boolean repeated = false;
    for (int attempt = 1; attempt <= 5 && answer.statusCode() == 503; attempt++) {
      answer = node.send("POST", "/v1/runs", "application/json", order);
      repeated = true;
    }
    assertThat(answer.statusCode())
        .as(answer.body())
        .isIn(repeated ? Set.of(201, 409) : Set.of(201));
  }

  private static boolean completed(JsonNode run) {
    return run.path("status").asText().equals("completed");
  }
}
