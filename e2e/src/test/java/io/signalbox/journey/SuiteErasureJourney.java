package io.signalbox.journey;

import static io.signalbox.journey.SuiteGateway.assertOutcome;
import static io.signalbox.journey.SuiteGateway.await;
import static io.signalbox.journey.SuiteGateway.start;
import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.boot.TestDatabase;
import io.signalbox.testing.TestTime;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Shows that cases outlive retention, and that every kind of erasure reaches them. */
@Tag("long")
class SuiteErasureJourney {
  @RegisterExtension static final SuiteGateway GATEWAY = new SuiteGateway();
  @RegisterExtension static final TestDatabase RETAINING = new TestDatabase();

  private final Client admin = GATEWAY.client();

  @Test
  void erasureReachesCasesAndTrialsAndAnErasedCaseNeverPasses() throws Exception {
    GATEWAY.record("erased", "erased-1", "erased-2", "erased-3");
    String before = start(admin, "erased", "subject: {kind: recording}");
    assertOutcome(admin, before, true);
    String trial = admin.get(before + "/trials").json().at("/items/0/run").asText();

    assertThat(
            admin
                .post("/v1/audit/erasures", "{runs: [erased-1.job], reason: asked}")
                .expect(200)
                .json()
                .path("erased")
                .findValuesAsText("case"))
        .containsExactly("erased-1");
    admin.post("/v1/audit/erasures", "{thread: erased-2, reason: asked}").expect(200);

    assertThat(admin.get("/v1/suites/erased/cases").json().findValuesAsText("status"))
        .containsExactly("erased", "erased", "ready");
    admin.get("/v1/suites/erased/cases/erased-1").problem(409);
    assertThat(admin.get(before + "/trials").json().at("/items/0").has("checks")).isFalse();
    Eventually.get(
        "the trial is erased",
        () -> admin.get("/v1/runs/" + trial + "/recording").status(),
        it -> it == 409);
    assertOutcome(
        admin, start(admin, "erased", "{subject: {kind: recording}, minPassRate: 0.1}"), false);

    admin.send("DELETE", "/v1/runs/erased-3.job", "");
    Eventually.get(
        "the deletion reaches the case",
        () -> admin.get("/v1/suites/erased").json().path("unusableCases").asInt(),
        it -> it == 3);
  }

  @Test
  void erasureByValueFindsEditedCasesAndModelComparisons() throws Exception {
    GATEWAY.record("valued", "valued-1", "valued-2");
    admin.put("/v1/suites/valued/cases/valued-1", "input: {Grace Hopper: 1}").expect(200);
    String comparison =
        admin
            .post("/v1/threads/valued-2/model-comparisons", "model: openai/cheap")
            .expect(201)
            .header("Location");
    await(admin, comparison);

    admin.put("/v1/audit/holds/dispute", "{run: valued-1.job, reason: a dispute}").expect(200);
    assertThat(
            admin
                .post("/v1/audit/erasures", "{value: grace hopper, reason: asked}")
                .problem(409)
                .path("refused")
                .findValuesAsText("run"))
        .containsExactly("valued-1.job");
    admin.send("DELETE", "/v1/audit/holds/dispute", "").expect(204);
    admin
        .post("/v1/audit/erasures", "{value: durationMs, reason: a field of every case}")
        .expect(200);
    assertThat(admin.get("/v1/suites/valued/cases").json().findValuesAsText("status"))
        .containsExactly("ready", "ready");

    assertThat(
            admin
                .post("/v1/audit/erasures", "{value: grace hopper, reason: asked}")
                .expect(200)
                .json()
                .path("erased")
                .findValuesAsText("case"))
        .containsExactly("valued-1");
    admin.get(comparison).expect(200);
    admin
        .post("/v1/audit/erasures", "{value: '%s', reason: asked}".formatted(SuiteGateway.EMAIL))
        .expect(200);
    admin.get(comparison).problem(404);
  }

  @Test
  void aCaseOutlivesRetentionAndIsStillErased(@TempDir Path data) throws Exception {
    String settings =
        GATEWAY.settings()
            + "\nsignalbox.runtime.retention { keep.completed = 2s, check-every = 1s }";
    try (LiveNodes node = LiveNodes.start(data, LiveGateway.address(RETAINING), settings)) {
      node.ready().toCompletableFuture().get(TestTime.scale(60), TimeUnit.SECONDS);
      Client client = new Client(node.address(), LiveGateway.key(data));
      List<String> erasures =
          List.of("runs: [old-0.job]", "thread: old-1", "labels: {job: old-2}", "value: customer3");
      for (int i = 0; i < erasures.size(); i++) {
        client
            .post(
                "/jobs/old-" + i + "/v1/chat/completions",
                "{model: openai/m, messages: [{role: user, content: I am customer%d}]}"
                    .formatted(i))
            .expect(200);
      }
      Eventually.get(
          "the jobs are listed",
          () -> client.get("/v1/runs").json().path("items").size(),
          it -> it == erasures.size());
      assertThat(client.post("/v1/suites/old/cases", "search: {}").expect(200).json().path("added"))
          .hasSize(erasures.size());
      for (int i = 0; i < erasures.size(); i++) {
        client.send("DELETE", "/jobs/old-" + i, "").expect(204);
      }
      Eventually.get(
          "retention deletes the jobs",
          () -> client.get("/v1/threads").json().path("items").size(),
          it -> it == 0);
      assertThat(client.get("/v1/suites/old/cases/old-3").expect(200).json().path("input").asText())
          .isEqualTo("I am customer3");
      for (String erasure : erasures) {
        assertThat(
                client
                    .post("/v1/audit/erasures", "{reason: asked, %s}".formatted(erasure))
                    .expect(200)
                    .json()
                    .path("erased")
                    .findValuesAsText("case"))
            .containsExactly("old-" + erasures.indexOf(erasure));
      }
    }
  }
}
