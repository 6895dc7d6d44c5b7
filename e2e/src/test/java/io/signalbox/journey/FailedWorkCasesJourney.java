package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Saves work that failed, which the unchanged agent or crew must then pass. */
@Tag("long")
class FailedWorkCasesJourney implements HostedCaseScenarios {
  @RegisterExtension static final SuiteGateway GATEWAY = new SuiteGateway();

  private final Client admin = GATEWAY.client();
  private final Crews crews = new Crews(admin);
  private final HostedCases cases = new HostedCases(admin);
  private final AtomicBoolean isDown = new AtomicBoolean();

  @Override
  public Crews crews() {
    return crews;
  }

  @Override
  public RecordingService outside() {
    return GATEWAY.outside();
  }

  @BeforeEach
  void answerFromTheHistory() {
    new StubOpenAiModel(GATEWAY.outside()).answers(it -> HostedCases.answer(it, isDown));
  }

  @Test
  void aTrialContinuesAfterAMessageThatFailedInTheRecording() throws Exception {
    agent("failed", "");
    say("failed", "a", "It is about ORD-1.");
    isDown.set(true);
    crews.send("outage", "failed", "a", "Refund ORD-2.");
    assertThat(admin.ended("outage").path("status").asText()).isEqualTo("faulted");
    isDown.set(false);
    say("failed", "a", "Refund ORD-2.");
    cases.save("failed", "sessions: [failed/a]");
    assertOnlyTheUnchangedAgentPasses("failed", "");

    isDown.set(true);
    assertThat(
            cases
                .evaluate("failed", "kind: agent, name: failed, version: live", "live")
                .at("/0/status")
                .asText())
        .isEqualTo("error");
  }

  @Test
  void aCrewThatFailsAsItsRecordingDidIsJudgedByTheChecks() throws Exception {
    agent("pays", "");
    agent("breaks", ", outputSchema: {type: object, required: [done]}");
    crews.put(
        "crews/broken",
        "{members: [pays, breaks], tasks: [{name: a, member: pays, description: Refund}, {name: b, member: breaks, description: Report}]}");
    String run = crews.start("broken", "ORD-1");
    assertThat(admin.ended(run).path("status").asText()).isEqualTo("faulted");
    cases.save("broken", "runs: [" + run + "]");
    String subject = "kind: crew, name: broken, version: live";

    cases.assertPasses("broken", subject, HostedCases.MODELS);
    crews.put("agents/pays", "{model: openai/m, tools: [refund], instructions: Be generous.}");
    cases.assertFailsAtTheAmount("broken", subject);
    isDown.set(true);
    assertThat(cases.evaluate("broken", subject, "live").at("/0/status").asText())
        .isEqualTo("error");
  }

  @Test
  void workWhoseFirstModelCallFailedIsSavedWithAWarningAndFailsAgain() throws Exception {
    new StubOpenAiModel(GATEWAY.outside())
        .answers(_ -> RecordingService.Said.json(400, "{\"error\": {\"message\": \"Filtered.\"}}"));
    agent("filtered", "");
    crews.put(
        "crews/filtered",
        "{members: [filtered], tasks: [{name: a, member: filtered, description: Refund}]}");
    String run = crews.start("filtered", "ORD-1");
    assertThat(admin.ended(run).path("status").asText()).isEqualTo("faulted");
    admin
        .post(
            "/jobs/filtered/v1/chat/completions",
            "{model: openai/m, messages: [{role: user, content: Hi}]}")
        .expect(400);

    JsonNode saved =
        admin.post("/v1/suites/filtered/cases", "runs: [" + run + "]").expect(200).json();
    assertThat(saved.at("/warnings/0/detail").asText()).contains("last model call");
    cases.assertPasses("filtered", "kind: crew, name: filtered, version: live", HostedCases.MODELS);
    JsonNode trial =
        cases.evaluate("filtered", "kind: crew, name: filtered, version: live", "recorded").get(0);
    assertThat(admin.run(trial.path("run").asText()).at("/error/detail").asText())
        .contains("failed in the recording", "Filtered.");

    cases.save("filtered", "jobs: [filtered]");
    cases.assertPasses("filtered", "kind: recording", List.of("recorded"));
    assertThat(cases.evaluate("filtered", "kind: recording", "recorded").toString())
        .doesNotContain("addresses");
  }
}
