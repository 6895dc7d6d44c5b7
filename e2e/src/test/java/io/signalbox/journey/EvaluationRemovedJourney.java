package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.boot.TestDatabase;
import io.signalbox.extension.ExtensionRegistry;
import io.signalbox.testing.TestTime;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Shows that required suites and the erasure of cases outlast the evaluation extension. */
class EvaluationRemovedJourney {
  @RegisterExtension static final TestDatabase DATABASE = new TestDatabase();

  @Test
  void aGatewayWithoutTheExtensionStillGuardsDefinitionsAndErasesCases(@TempDir Path data)
      throws Exception {
    String database = LiveGateway.address(DATABASE);
    String settings = LiveGateway.masterKey();
    try (LiveNodes node = LiveNodes.start(data, database, settings)) {
      Client admin = connect(node, data);
      admin.put("/v1/agents/clerk/draft", agent("Hello")).expect(200);
      JsonNode published = admin.post("/v1/agents/clerk/publish", "{}").expect(201).json();
      assertThat(published.has("ownership")).isTrue();
      assertThat(published.path("warnings").toString()).contains("unknown-peer");
      for (String job : List.of("first", "second")) {
        admin
            .post(
                "/jobs/" + job + "/mcp?hold=30",
                "{jsonrpc: '2.0', id: 1, method: tools/call, params: {name: echo, arguments: {text: hi}}}")
            .expect(200);
        admin.send("DELETE", "/jobs/" + job, "").expect(204);
      }
      admin.post("/v1/suites/kept/cases", "jobs: [first, second]").expect(200);
      admin.put("/v1/suites/kept/cases/second", "input: Grace Hopper").expect(200);
      for (String path : List.of("/v1/suites/kept", "/v1/suites/kept/cases/second")) {
        admin.put(path, admin.get(path).json().toString()).expect(200);
      }
      admin.put("/v1/agents/clerk/required-suite", "suite: kept").expect(200);
    }

    ExtensionRegistry others =
        new ExtensionRegistry(
            ExtensionRegistry.installed().all().stream()
                .filter(it -> !it.name().equals("evaluation"))
                .toList());
    try (LiveNodes node = LiveNodes.start(data, database, settings, others)) {
      Client admin = connect(node, data);
      admin.get("/v1/suites").problem(404);
      SuiteGateway.assertNotPassed(admin.put("/v1/agents/clerk", agent("Changed")));
      admin.put("/v1/agents/unguarded", agent("Changed")).expect(201);
      admin.put("/jobs/again", "replay: {suite: kept, case: first}").problem(404);
      admin.get("/jobs/again").problem(404);
      assertThat(erasedCases(admin, "runs: [first.job]")).containsExactly("first");
      assertThat(erasedCases(admin, "value: Grace Hopper")).containsExactly("second");
    }
  }

  private static Client connect(LiveNodes node, Path data) throws Exception {
    node.ready().toCompletableFuture().get(TestTime.scale(60), TimeUnit.SECONDS);
    return new Client(node.address(), LiveGateway.key(data));
  }

  private static String agent(String reply) {
    return "{model: scripted/a, handoffs: [unknown-peer], script: [{reply: %s}]}".formatted(reply);
  }

  private static List<String> erasedCases(Client admin, String selection) throws Exception {
    JsonNode result =
        admin.post("/v1/audit/erasures", "{reason: asked, " + selection + "}").expect(200).json();
    return result.path("erased").findValuesAsText("case");
  }
}
