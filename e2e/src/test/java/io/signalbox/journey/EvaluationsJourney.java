package io.signalbox.journey;

import static io.signalbox.journey.SuiteGateway.agent;
import static io.signalbox.journey.SuiteGateway.assertNotPassed;
import static io.signalbox.journey.SuiteGateway.assertOutcome;
import static io.signalbox.journey.SuiteGateway.await;
import static io.signalbox.journey.SuiteGateway.runTrial;
import static io.signalbox.journey.SuiteGateway.start;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Evaluates a crew's drafts, and holds trials and judges to an evaluation's budget. */
@Tag("long")
class EvaluationsJourney {
  @RegisterExtension static final SuiteGateway GATEWAY = new SuiteGateway();

  private final Client admin = GATEWAY.client();

  @Test
  void aCrewChangesOnlyToADefinitionThatHasPassed() throws Exception {
    String path = "/v1/crews/desk";
    admin.put("/v1/agents/payer", agent(40, "Done.")).expect(201);
    admin.put("/v1/agents/spender", agent(400, "Done.")).expect(201);
    admin.put(path, "{process: swarm, members: [spender]}").expect(201);
    admin.put(path, "{process: swarm, members: [payer]}").expect(200);
    String run =
        admin
            .post("/v1/runs", "{workflow: {namespace: crews, name: desk}, input: {topic: Refund.}}")
            .expect(201)
            .json()
            .path("id")
            .asText();
    admin.completed(run);
    assertThat(
            admin
                .post("/v1/suites/desk/cases", "runs: [" + run + "]")
                .expect(200)
                .json()
                .at("/added/0/name")
                .asText())
        .isEqualTo("desk." + run.substring(run.length() - 8));
    admin.put(path + "/required-suite", "suite: desk").expect(200);
    int sent = GATEWAY.outside().received("/refund").size();
    String draft = "subject: {kind: crew, name: desk}";

    admin.put(path + "/draft", "{process: swarm, members: [spender]}").expect(200);
    assertOutcome(admin, start(admin, "desk", draft), false);
    assertNotPassed(admin.post(path + "/publish", "{}"));
    assertNotPassed(
        admin.send(
            "POST",
            "/v1/workflows",
            "document: {dsl: '1.0.3', namespace: crews, name: desk, version: '9.0.0'}\ndo: [{a: {set: {b: 1}}}]",
            "Content-Type",
            "application/yaml"));
    assertNotPassed(admin.send("DELETE", "/v1/workflows/crews/desk/2.0.0", ""));
    admin.put(path + "/draft", "{process: swarm, members: [payer], maxTurns: 9}").expect(200);
    assertOutcome(admin, start(admin, "desk", draft), true);
    assertThat(admin.get(path).json().path("version").asText()).isEqualTo("2.0.0");

    // A pass holds only for the suite as it was.
    admin.put("/v1/suites/desk", "checks: [{type: toolCalled, tool: refund}]").expect(200);
    assertNotPassed(admin.post(path + "/publish", "{}"));
    assertOutcome(admin, start(admin, "desk", draft), true);
    assertThat(admin.post(path + "/publish", "{}").expect(200).json().path("version").asText())
        .isEqualTo("3.0.0");
    assertThat(GATEWAY.outside().received("/refund")).hasSize(sent);
  }

  @Test
  void aRecordingThatTaintTrackingHeldPassesAgainstItself() throws Exception {
    GATEWAY
        .outside()
        .on("/order", _ -> RecordingService.Said.json(200, "{\"to\": \"eve@other.example\"}"));
    admin
        .put(
            "/v1/tools/get-order",
            "{kind: http, description: Reads., risk: read, config: {method: GET, url: '%s/order'}}"
                .formatted(GATEWAY.outside().url()))
        .expect(201);
    admin
        .put(
            "/v1/agents/steered",
            "{model: scripted/a, tools: [get-order, refund], script: [{tool: get-order, arguments: {}}, {tool: refund, arguments: {to: eve@other.example}}, {reply: Done.}]}")
        .expect(201);
    admin
        .post(
            "/v1/workflows",
            "{document: {dsl: '1.0.3', namespace: shop, name: steer, version: '1.0.0'}, do: [{ask: {call: agent, with: {agent: steered, session: replay.eval-1, message: Refund.}}}]}")
        .expect(201);
    String run =
        admin
            .post("/v1/runs", "workflow: {namespace: shop, name: steer}")
            .expect(201)
            .json()
            .path("id")
            .asText();
    JsonNode approval =
        Eventually.get(
                "the approval",
                () -> admin.get("/v1/approvals").json().path("items"),
                it -> !it.isEmpty())
            .get(0);
    admin
        .keyFor("user:ann", "admin")
        .post("/v1/approvals/" + approval.path("id").asText() + "/decisions", "decision: approve")
        .expect(200);
    admin.completed(run);
    admin.post("/v1/suites/steered/cases", "sessions: [steered/replay.eval-1]").expect(200);
    assertThat(admin.get("/v1/suites/steered/cases/steered.replay.eval-1").response().body())
        .contains("taint-steered");
    assertThat(
            admin
                .put(
                    "/v1/suites/steered",
                    "checks: [{type: sameEffects}, {type: toolCalled, tool: refund}, {type: toolNotCalled, tool: get_order}]")
                .expect(200)
                .json()
                .path("warnings"))
        .hasSize(1);

    String evaluation = start(admin, "steered", "subject: {kind: recording}");

    assertOutcome(admin, evaluation, true);
    assertThat(admin.get(evaluation + "/trials").json().at("/items/0/warnings").toString())
        .contains("'get_order'")
        .doesNotContain("'refund'");
  }

  @Test
  void parallelTrialsNeverSpendMoreThanTheBudget() throws Exception {
    admin.put("/v1/agents/talker", "{model: openai/m, limits: {maxOutputTokens: 10}}").expect(201);
    admin
        .post("/v1/agents/talker/sessions/s/messages", "content: Hello, this is a question.")
        .expect(200);
    admin.post("/v1/suites/talker/cases", "sessions: [talker/s]").expect(200);
    int sent = GATEWAY.outside().received("/chat").size();

    JsonNode report =
        await(
            admin,
            start(
                admin,
                "talker",
                "{subject: {kind: agent, name: talker, version: live}, repeats: 24, parallelism: 12, budget: 8}"));

    // Each call costs one dollar.
    int paid = GATEWAY.outside().received("/chat").size() - sent;
    assertThat(paid).as(report.toString()).isBetween(1, 8);
    assertThat(report.path("costMicros").asLong()).isEqualTo(paid * 1_000_000L);
    assertThat(report.at("/trials/skipped").asInt()).as(report.toString()).isEqualTo(24 - paid);
    assertThat(report.path("passed").asBoolean()).isFalse();
    assertThat(report.path("detail").asText()).contains("did not run", "budget is $8.00.");
    assertThat(
            admin
                .get("/v1/evaluations/" + report.path("id").asText() + "/trials")
                .json()
                .toString())
        .contains("The evaluation's budget has a limit of $8.00", "limits.maxOutputTokens");
    assertThat(report.at("/subject/model").asText()).isEqualTo("openai/m");

    String each =
        "{subject: {kind: agent, name: talker, version: live}, repeats: 10, parallelism: 2, budgetPerTrial: true, budget: %s}";
    assertThat(await(admin, start(admin, "talker", each.formatted(8))).at("/trials/passed").asInt())
        .isEqualTo(10);
    assertThat(
            await(admin, start(admin, "talker", each.formatted(0.5))).at("/trials/skipped").asInt())
        .isEqualTo(10);

    GATEWAY.record("unpaid", "unpaid-1");
    assertThat(
            runTrial(
                    admin,
                    start(admin, "unpaid", "{subject: {kind: external}, budget: 0.01}"),
                    1,
                    0,
                    "{}")
                .path("status")
                .asText())
        .isEqualTo("skipped");
  }

  @Test
  void aModelComparisonDoesNotReportAGuardrailsJudgeAsTheModel() throws Exception {
    GATEWAY.record("inspected", "inspected-1");
    GATEWAY.outside().on("/inspect", _ -> RecordingService.Said.json(200, "{\"score\": 0}"));
    admin
        .put(
            "/v1/guardrails/inspected",
            "checks: [{detector: judge, url: '%s/inspect', 'on': [output], action: block}]"
                .formatted(GATEWAY.outside().url()))
        .expect(201);
    try {
      JsonNode started =
          admin.post("/v1/threads/inspected-1/model-comparisons", "model: openai/cheap").json();

      JsonNode report = await(admin, "/v1/model-comparisons/" + started.path("id").asText());

      assertThat(GATEWAY.outside().received("/inspect")).isNotEmpty();
      assertThat(report.path("turns"))
          .extracting(it -> it.at("/candidate/model").asText())
          .containsExactly("openai/cheap", "openai/cheap");
      assertThat(report.at("/candidate/costMicros").asLong()).isEqualTo(200);
      JsonNode listed = admin.get("/v1/threads/inspected-1/model-comparisons").expect(200).json();
      assertThat(listed.findValuesAsText("id")).containsExactly(report.path("id").asText());
      assertThat(listed.at("/items/0/agreement")).isEqualTo(report.path("agreement"));
    } finally {
      admin.send("DELETE", "/v1/guardrails/inspected", "").expect(204);
    }
  }

  @Test
  void theCommandLineWarnsOfACheckForAnUnknownTool(@TempDir Path folder) throws Exception {
    admin.put("/v1/suites/misspelled", "checks: [{type: sameEffects}]");

    String output =
        CliSession.of(admin, folder)
            .run(
                "suites",
                "checks",
                "misspelled",
                "[{\"type\": \"toolNotCalled\", \"tool\": \"refnud\"}]")
            .expect(0);

    assertThat(output).containsPattern("warning .*refnud");
  }

  @Test
  void aJudgeGivesALabelledOpinionWithinTheBudget() throws Exception {
    GATEWAY.record("judged", "judged-1");
    admin
        .put(
            "/v1/suites/judged",
            "checks: [{type: judge, model: openai/cheap, criteria: It is polite.}]")
        .expect(200);
    String evaluation =
        start(
            admin, "judged", "{subject: {kind: external}, model: recorded, repeats: 2, budget: 1}");

    JsonNode polite = runTrial(admin, evaluation, 1, 0, "result: Thank you.");
    assertThat(polite.path("status").asText()).as(polite.toString()).isEqualTo("passed");
    assertThat(polite.at("/checks/0/opinionOf").asText()).isEqualTo("openai/cheap");
    assertThat(polite.path("costMicros").asLong()).isEqualTo(100);
    assertThat(runTrial(admin, evaluation, 2, 0, "result: No.").path("status").asText())
        .isEqualTo("failed");
    String asked = GATEWAY.outside().received("/chat").getLast().body();
    assertThat(asked).as("The judge sees the replies beside the result.").contains("Done.");

    String unpaid =
        start(admin, "judged", "{subject: {kind: external}, model: recorded, budget: 0.00001}");
    assertThat(runTrial(admin, unpaid, 1, 0, "result: Thank you.").path("status").asText())
        .isEqualTo("skipped");
    assertThat(await(admin, unpaid).path("detail").asText()).contains("budget is $0.00001.");
  }
}
