package io.signalbox.journey;

import static io.signalbox.journey.SuiteGateway.assertNotPassed;
import static io.signalbox.journey.SuiteGateway.assertOutcome;
import static io.signalbox.journey.SuiteGateway.await;
import static io.signalbox.journey.SuiteGateway.runTrial;
import static io.signalbox.journey.SuiteGateway.start;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Checks which trials and evaluations count, and what users are told about the others. */
@Tag("long")
class EvaluationOutcomesJourney {
  @RegisterExtension static final SuiteGateway GATEWAY = new SuiteGateway();

  private final Client admin = GATEWAY.client();

  @Test
  void anEvaluationWithTooFewRepeatsCanBlockButNotAllow(@TempDir Path folder) throws Exception {
    String path = "/v1/agents/varied";
    admin.put(path, "{model: openai/m, tools: [refund]}").expect(201);
    admin.post(path + "/sessions/s/messages", "content: Hello.").expect(200);
    admin.post("/v1/suites/varied/cases", "sessions: [varied/s]").expect(200);
    admin
        .put(path + "/required-suite", "{suite: varied, minRepeats: 2, minPassRate: 0.6}")
        .expect(200);
    admin.put(path + "/draft", "{model: openai/m, tools: [refund], role: A clerk}").expect(200);
    String request = "{subject: {kind: agent, name: varied}, repeats: %d}";

    assertThat(CliSession.of(admin, folder).run("eval", "varied", "--agent", "varied").expect(0))
        .contains("had 1 repeat, and 2 are required", "--repeats 2 --min-pass-rate 0.6");
    assertNotPassed(admin.post(path + "/publish", "{}"));
    assertOutcome(admin, start(admin, "varied", request.formatted(2)), true);
    String failed;
    GATEWAY.isRefusing().set(true);
    try {
      failed = start(admin, "varied", request.formatted(1));
      assertOutcome(admin, failed, false);
    } finally {
      GATEWAY.isRefusing().set(false);
    }
    assertOutcome(admin, start(admin, "varied", request.formatted(1)), true);

    assertNotPassed(admin.post(path + "/publish", "{}"));
    admin.send("DELETE", failed, "").problem(409);
    assertOutcome(admin, start(admin, "varied", request.formatted(2)), true);
    assertOutcome(admin, start(admin, "varied", request.formatted(1)), true);
    admin.post(path + "/publish", "{}").expect(201);
  }

  @Test
  void aDraftAndARequirementWarnOfUnknownNames(@TempDir Path folder) throws Exception {
    admin.put("/v1/suites/named", "checks: [{type: sameEffects}]");
    admin.put("/v1/agents/typo/draft", "{model: opnai/m, tools: [refnud]}").expect(200);
    CliSession cli = CliSession.of(admin, folder);

    assertThat(cli.run("drafts", "show", "agent", "typo").expect(0))
        .containsPattern("warning /model: .*opnai")
        .containsPattern("warning /tools/0: .*refnud");
    assertThat(cli.run("drafts", "list").expect(0)).containsPattern("agent +typo");
    assertThat(admin.put("/v1/agents/typo/required-suite", "suite: named").json().path("warnings"))
        .singleElement()
        .asString()
        .contains("lacks text: review");
    assertThat(
            admin
                .put("/v1/crews/typo/required-suite", "suite: named")
                .json()
                .at("/warnings/0/message")
                .asText())
        .contains("no crew 'typo'");
  }

  @Test
  void aTrialThatCannotPassCallsNoModelAndSaysWhy() throws Exception {
    admin.put("/v1/agents/hopeless", "model: openai/m").expect(201);
    admin.put("/v1/crews/hopeless", "{process: swarm, members: [hopeless]}").expect(201);
    admin.post("/v1/agents/hopeless/sessions/s/messages", "content: Hello.").expect(200);
    HostedCases cases = new HostedCases(admin);
    cases.save("hopeless", "sessions: [hopeless/s]");
    String subject = "kind: %s, name: hopeless, version: live";
    int sent = GATEWAY.outside().received("/chat").size();

    assertThat(cases.evaluate("hopeless", subject.formatted("crew"), "live").toString())
        .contains("is a session of the agent hopeless");
    assertThat(
            admin
                .put("/v1/suites/hopeless/cases/hopeless.s", "input: [{content: Hi.}]")
                .json()
                .at("/warnings/0")
                .asText())
        .contains("Item 1", "message");
    assertThat(cases.evaluate("hopeless", subject.formatted("agent"), "live").toString())
        .contains("Item 1 of the input");
    admin.put("/v1/suites/hopeless/cases/hopeless.s", "input: Hi.").expect(200);
    admin.put("/v1/suites/hopeless", "checks: []").expect(200);
    assertThat(cases.evaluate("hopeless", subject.formatted("agent"), "live").toString())
        .contains("has a check");
    assertThat(GATEWAY.outside().received("/chat")).hasSize(sent);
  }

  @Test
  void aThreadIsSavedUnderItsNameAndComparedWithItsTexts() throws Exception {
    GATEWAY.record("talks", "talk-1");
    String id = admin.get("/v1/threads/talk-1").expect(200).json().findValue("id").asText();
    for (String thread : List.of("talk-1", id)) {
      assertThat(
              admin
                  .post("/v1/suites/threads/cases", "threads: ['" + thread + "']")
                  .json()
                  .at("/added/0/name")
                  .asText())
          .isEqualTo("talk-1");
    }

    JsonNode started =
        admin.post("/v1/threads/talk-1/model-comparisons", "model: openai/cheap").json();

    JsonNode report = await(admin, "/v1/model-comparisons/" + started.path("id").asText());
    assertThat(report.at("/turns/1").findValuesAsText("text")).containsExactly("Done.", "Done.");
  }

  @Test
  void aTrialThatItsClientSkipsCountsNeitherForNorAgainst() throws Exception {
    GATEWAY.record("skips", "skips-1");
    admin.put("/v1/suites/skips", "checks: [{type: maxTurns, turns: 9}]").expect(200);
    String some = start(admin, "skips", "{subject: {kind: external}, model: recorded, repeats: 3}");
    String none = start(admin, "skips", "{subject: {kind: external}, model: recorded}");

    runTrial(admin, some, 1, 0, "{}");
    runTrial(admin, some, 2, 0, "skip: true");
    admin.post(some + "/trials/3/finish", "skip: true").expect(200);
    admin.post(some + "/trials/1/finish", "skip: true").expect(200);
    admin.post(none + "/trials/1/finish", "skip: true").expect(200);

    assertThat(await(admin, some).path("passed").asBoolean()).isTrue();
    assertThat(admin.get(some + "/junit").response().body())
        .contains("errors=\"0\"", "skipped=\"2\"");
    assertThat(await(admin, none).path("passed").asBoolean()).isFalse();
  }

  @Test
  void aJudgeThatFailsIsNamedOnceBeforeTheCause() throws Exception {
    GATEWAY.record("unjudged", "unjudged-1");
    admin
        .put(
            "/v1/suites/unjudged", "checks: [{type: judge, model: openai/gone, criteria: Polite.}]")
        .expect(200);
    String evaluation = start(admin, "unjudged", "{subject: {kind: external}, model: recorded}");

    assertThat(runTrial(admin, evaluation, 1, 0, "{}").path("detail").asText())
        .startsWith("The judge openai/gone gave no opinion. ")
        .containsOnlyOnce("openai/gone")
        .doesNotContain("error:");
  }
}
