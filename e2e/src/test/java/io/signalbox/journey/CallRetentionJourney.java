package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.runtime.audit.OfflineAuditVerifier;
import io.signalbox.runtime.storage.Sql;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Shows what a tenant's retention time deletes of its model calls, and what it leaves. */
@Tag("long")
class CallRetentionJourney {
  private static final String RETENTION = "/v1/audit/retention";
  private static final StubOpenAiModel MODEL = StubOpenAiModel.open();

  @RegisterExtension
  static final LiveGateway GATEWAY =
      new LiveGateway(
          LiveGateway.masterKey()
              + MODEL.settings()
              + "\nsignalbox.runtime.retention.check-every = 1 s");

  private final Client admin = GATEWAY.client();

  @AfterAll
  static void stopModel() {
    MODEL.outside().close();
  }

  @Test
  void anInvalidOrUnauthorizedChoiceChangesNothing(@TempDir Path data) throws Exception {
    JsonNode before = admin.get(RETENTION).expect(200).json().path("modelCalls");
    for (String time : List.of("P0D", "-P1D", "P6M", "P99999D", "30", "null", "''")) {
      assertThat(admin.put(RETENTION, "modelCalls: " + time).status()).as(time).isIn(400, 422);
    }
    assertThat(admin.put(RETENTION + "?dryRun=true", "modelCalls: P1D").status()).isIn(400, 422);
    admin.keyFor("user:bob", "member").put(RETENTION, "modelCalls: P1D").problem(403);
    assertThat(CliSession.of(admin, data).run("retention", "6m").text())
        .contains("not a retention time");
    assertThat(admin.get(RETENTION).json().path("modelCalls")).isEqualTo(before);
  }

  @Test
  void expiredCallsLeaveTotalsCasesAndAnAuditLogThatVerifies(@TempDir Path data) throws Exception {
    MODEL.answers(
        it ->
            it.body().contains("fail")
                ? RecordingService.Said.json(400, "{}")
                : StubOpenAiModel.says("Done."));
    Client.Reply saved = ask("", "saved").expect(200);
    ask("", "fail").expect(400);
    ask("", "a run", "Idempotency-Key", "once").expect(200);
    admin
        .post(
            "/v1/audit/erasures",
            "{reason: asked, runs: ['%s']}".formatted(ask("", "erased").header("Signalbox-Run")))
        .expect(200);
    ask("/jobs/open", "in a job").expect(200);
    String held = ask("", "held").expect(200).header("Signalbox-Run");
    admin.put("/v1/audit/holds/it", "{reason: dispute, run: '" + held + "'}").expect(200);
    admin
        .post("/v1/suites/kept/cases", "threads: ['" + saved.header("Signalbox-Thread") + "']")
        .expect(200);
    JsonNode usage = admin.get("/v1/usage?by=model").json().path("items");
    Path checkpoint =
        Files.writeString(
            data.resolve("checkpoint"),
            Eventually.get(
                "a checkpoint covers the calls",
                () -> admin.get("/v1/audit/checkpoint?with=heads").response().body(),
                it -> it.contains("calls|")));

    CliSession cli = CliSession.of(admin, data);
    assertThat(cli.run("retention").expect(0)).contains("No retention time");
    assertThat(cli.run("retention", "90d").expect(0)).contains("for 90 days");
    cli.run("retention", "PT1S").expect(0);
    awaitCalls(held, "open.job");
    admin.get("/v1/runs/" + saved.header("Signalbox-Run")).problem(404);
    admin.get("/v1/runs/" + held + "/history").expect(200);
    verify(checkpoint);

    admin.send("DELETE", "/v1/audit/holds/it", "").expect(204);
    awaitCalls("open.job");
    try (Connection connection = JournalChainReader.open(GATEWAY.database())) {
      Eventually.get(
          "the chain is dropped",
          () -> Sql.exists(connection, "select from call_chain"),
          it -> !it);
    }
    verify(checkpoint);
    assertThat(admin.get("/v1/usage?by=model").json().path("items")).isEqualTo(usage);
    assertThat(admin.get("/v1/suites/kept/cases").json().findValuesAsText("status"))
        .containsExactly("ready");
    assertThat(admin.get("/v1/audit?action=retention").json().toString()).contains("P90D");

    // The node still remembers the deleted thread and the dropped chain.
    cli.run("retention", "forever").expect(0);
    String thread = ask("", "saved").expect(200).header("Signalbox-Thread");
    assertThat(admin.get("/v1/threads/" + thread).expect(200).json().toString())
        .contains("saved", "Done.");
    verify(checkpoint);
  }

  private Client.Reply ask(String prefix, String text, String... headers) throws Exception {
    return admin.post(
        prefix + "/v1/chat/completions",
        "{model: openai/m, messages: [{role: user, content: %s}]}".formatted(text),
        headers);
  }

  private void awaitCalls(String... runs) throws Exception {
    Eventually.get(
        "the other calls are deleted",
        () -> admin.get("/v1/model-calls").json().findValuesAsText("run"),
        List.of(runs)::equals);
  }

  private void verify(Path checkpoint) throws Exception {
    try (Connection connection = JournalChainReader.open(GATEWAY.database())) {
      for (JsonNode verdict :
          List.of(
              admin.get("/v1/audit/verify").json(),
              OfflineAuditVerifier.verifyDatabase(checkpoint, Optional.empty(), connection))) {
        assertThat(verdict.path("valid").asBoolean()).as(verdict.toString()).isTrue();
      }
    }
  }
}
