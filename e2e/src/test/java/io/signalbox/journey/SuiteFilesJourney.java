package io.signalbox.journey;

import static io.signalbox.journey.SuiteGateway.EMAIL;
import static io.signalbox.journey.SuiteGateway.assertOutcome;
import static io.signalbox.journey.SuiteGateway.await;
import static io.signalbox.journey.SuiteGateway.runTrial;
import static io.signalbox.journey.SuiteGateway.start;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.boot.TestDatabase;
import io.signalbox.testing.TestTime;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Moves suites to a gateway without providers or tools, and evaluates them there. */
@Tag("long")
class SuiteFilesJourney {
  @RegisterExtension static final SuiteGateway GATEWAY = new SuiteGateway();
  @RegisterExtension static final TestDatabase EMPTY = new TestDatabase();

  private final Client admin = GATEWAY.client();

  @Test
  void anExportedSuiteReplaysOnAnEmptyGateway(@TempDir Path data) throws Exception {
    GATEWAY.record("moved", "moved-1", "moved-2");
    JsonNode files = admin.post("/v1/suites/moved/export", "{}").expect(200).json().path("files");
    assertThat(files.toString()).doesNotContain(EMAIL, "horse battery").contains("@example.com");
    assertThat(admin.post("/v1/suites/moved/export", "{}").json().path("files")).isEqualTo(files);
    JsonNode named =
        admin.post("/v1/suites/moved/export", "replaceFields: [amount, typo]").expect(200).json();
    assertThat(named.path("replaced").findValuesAsText("value")).contains(EMAIL, "40");
    assertThat(named.toString()).contains("__secret.shop__").doesNotContain("horse battery");
    assertThat(named.path("warnings").toString()).contains("typo").doesNotContain("amount");
    int sent = GATEWAY.outside().received("/").size();

    try (LiveNodes node = LiveNodes.start(data, LiveGateway.address(EMPTY), "")) {
      node.ready().toCompletableFuture().get(TestTime.scale(60), TimeUnit.SECONDS);
      Client empty = new Client(node.address(), LiveGateway.key(data));
      empty.post("/v1/suites/moved/import", "files: " + files).expect(200);
      assertOutcome(empty, start(empty, "moved", "subject: {kind: recording}"), true);
      String evaluation = start(empty, "moved", "{subject: {kind: external}, model: recorded}");
      assertThat(runTrial(empty, evaluation, 1, 0, "{}").path("status").asText())
          .isEqualTo("passed");
      assertThat(runTrial(empty, evaluation, 2, 1, "{}").path("status").asText())
          .isEqualTo("failed");

      empty
          .post(
              "/v1/suites/parts/import",
              "{more: true, files: [%s, %s]}".formatted(files.get(0), files.get(1)))
          .expect(200);
      assertOutcome(
          empty, start(empty, "parts", "{subject: {kind: recording}, minPassRate: 0.1}"), false);
      empty
          .post("/v1/suites/parts/import", "{append: true, files: [%s]}".formatted(files.get(2)))
          .expect(200);
      assertOutcome(empty, start(empty, "parts", "subject: {kind: recording}"), true);
    }
    assertThat(GATEWAY.outside().received("/")).hasSize(sent);
  }

  private JsonNode exportedFiles(String suite, String... jobs) throws Exception {
    GATEWAY.record(suite, jobs);
    return admin.post("/v1/suites/" + suite + "/export", "{}").expect(200).json().path("files");
  }

  @Test
  void aRepeatedImportInPartsDoesNotDisturbAnEvaluation() throws Exception {
    JsonNode files = exportedFiles("twice", "twice-1");
    admin.post("/v1/suites/shared/import", "files: " + files).expect(200);
    String evaluation = start(admin, "shared", "{subject: {kind: external}, model: recorded}");
    String firstPart = "{more: true, unchanged: %s, files: [%s]}";

    admin.post("/v1/suites/shared/import", firstPart.formatted(true, files.get(0))).expect(200);

    assertThat(runTrial(admin, evaluation, 1, 0, "{}").path("status").asText()).isEqualTo("passed");
    assertThat(
            admin
                .post("/v1/suites/shared/import", firstPart.formatted(false, files.get(0)))
                .json()
                .path("unusableCases")
                .asInt())
        .isOne();
  }

  @Test
  void theLiveReadsOfAnImportedCaseNeedThePermissionsToReadRuns() throws Exception {
    admin.post("/v1/suites/open/import", "files: " + exportedFiles("read", "read-1")).expect(200);
    admin
        .put("/v1/roles/suite-reader", "permissions: ['suite:read', 'tool:refund:call']")
        .expect(201);
    Client reader = admin.keyFor("user:rita", "suite-reader");

    for (boolean isLive : List.of(false, true)) {
      String evaluation =
          start(admin, "open", "{subject: {kind: recording}, liveReads: %s}".formatted(isLive));
      assertOutcome(admin, evaluation, true);
      admin.get(evaluation + "/trials/1/comparison").expect(200);
      assertThat(reader.get(evaluation + "/trials/1/comparison").status())
          .isEqualTo(isLive ? 403 : 200);
      assertThat(reader.get(evaluation + "/trials").expect(200).json().at("/items/0").has("checks"))
          .isEqualTo(!isLive);
    }
  }

  @Test
  void aReplayOfACaseHasItsInputAndItsStandIns() throws Exception {
    GATEWAY.record("edited", "edited-1");
    admin
        .put(
            "/v1/suites/edited/cases/edited-1",
            "{input: Edited., standIns: [{tool: refund, result: supplied}]}")
        .expect(200);

    JsonNode opened =
        admin.put("/jobs/of-case", "replay: {suite: edited, case: edited-1}").expect(200).json();

    assertThat(opened.at("/replay/input").asText()).isEqualTo("Edited.");
    String call =
        "{jsonrpc: '2.0', id: 1, method: tools/call, params: {name: refund, arguments: {amount: 7}}}";
    assertThat(
            admin
                .post("/jobs/of-case/mcp?hold=30", call, "Accept", "application/json")
                .response()
                .body())
        .contains("supplied");
  }

  @Test
  void aRefusedArgumentOrResultIsExplainedInItsOwnTrial(@TempDir Path folder) throws Exception {
    GATEWAY.record("invalid", "invalid-1");
    CliSession cli = CliSession.of(admin, folder);
    Path call =
        Files.writeString(
            folder.resolve("call.json"),
            """
        {"jsonrpc": "2.0", "id": 1, "method": "tools/call", "params": {"name": "refund", "arguments": {"to": "a\\u0000"}}}
        """);
    String send = "curl -fs \"$TOOLS_URL\" -H \"Authorization: Bearer $KEY\" --json @\"$0\"";

    assertThat(cli.run("eval", "invalid", "--", "sh", "-c", send, call).expect(1))
        .contains("with 422: /params/arguments/to contains a NUL");
    assertThat(
            cli.run(
                    "eval",
                    "invalid",
                    "--",
                    "sh",
                    "-c",
                    "cp \"$0\" \"$SIGNALBOX_RESULT_FILE\"",
                    call)
                .expect(1))
        .contains("The result file is unusable", "1 with an error");
  }

  @Test
  void anEvaluationIsResumedAfterItsNodeHasRestarted(@TempDir Path data) throws Exception {
    GATEWAY.record("restarted", "restarted-1");
    String evaluation;
    try (LiveNodes node = LiveNodes.start(data, LiveGateway.address(EMPTY), "")) {
      node.ready().toCompletableFuture().get(TestTime.scale(60), TimeUnit.SECONDS);
      Client client = new Client(node.address(), LiveGateway.key(data));
      client
          .post(
              "/v1/suites/restarted/import",
              "files: " + admin.post("/v1/suites/restarted/export", "{}").json().path("files"))
          .expect(200);
      evaluation =
          start(client, "restarted", "{subject: {kind: recording}, repeats: 30, parallelism: 2}");
    }
    try (LiveNodes node = LiveNodes.start(data, LiveGateway.address(EMPTY), "")) {
      node.ready().toCompletableFuture().get(TestTime.scale(60), TimeUnit.SECONDS);
      Client client = new Client(node.address(), LiveGateway.key(data));
      assertThat(await(client, evaluation).path("status").asText()).isEqualTo("interrupted");
      client.post(evaluation + "/resume", "{}").expect(200);
      assertOutcome(client, evaluation, true);

      String cancelled =
          start(client, "restarted", "{subject: {kind: recording}, repeats: 100, parallelism: 1}");
      assertThat(
              client
                  .post(cancelled + "/cancel", "{}")
                  .expect(200)
                  .json()
                  .at("/trials/skipped")
                  .asInt())
          .isPositive();
      assertOutcome(client, cancelled, false);
    }
  }
}
