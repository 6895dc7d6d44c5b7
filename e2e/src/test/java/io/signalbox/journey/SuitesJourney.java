package io.signalbox.journey;

import static io.signalbox.journey.SuiteGateway.agent;
import static io.signalbox.journey.SuiteGateway.assertNotPassed;
import static io.signalbox.journey.SuiteGateway.assertOutcome;
import static io.signalbox.journey.SuiteGateway.await;
import static io.signalbox.journey.SuiteGateway.runTrial;
import static io.signalbox.journey.SuiteGateway.start;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Evaluates an external agent and a draft, compares a model, and executes the guide. Slower
 * scenarios have journeys of their own.
 */
class SuitesJourney {
  @RegisterExtension static final SuiteGateway GATEWAY = new SuiteGateway();

  private final Client admin = GATEWAY.client();

  @Test
  void anExternalAgentPassesUntilItsEffectsChange() throws Exception {
    GATEWAY.record("refunds", "refund-1");
    admin
        .put(
            "/v1/suites/refunds",
            """
        checks: [{type: sameEffects}, {type: toolCalled, tool: refund, arguments: {amount: 40}, times: 1}, {type: toolNotCalled, tool: 'mail*'},
          {type: expression, expression: '. == $recorded'}, {type: maxCost, dollars: 2}, {type: maxTurns, turns: 2}]""")
        .expect(200);
    admin.put("/v1/suites/refunds", "checks: [{type: expression, expression: '1 +'}]").problem(422);
    int sent = GATEWAY.outside().received("/refund").size();
    String evaluation = start(admin, "refunds", "{subject: {kind: external}, repeats: 3}");

    admin.send("DELETE", evaluation, "").problem(409);
    JsonNode same = runTrial(admin, evaluation, 1, 0, "{}");
    assertThat(same.path("status").asText()).as(same.toString()).isEqualTo("passed");
    JsonNode changed = runTrial(admin, evaluation, 2, 5, "{}");
    assertThat(changed.path("checks").findValuesAsText("passed"))
        .containsExactly("false", "false", "true", "true", "true", "true");
    admin.post(evaluation + "/trials/3/start", "{}").expect(200);
    assertThat(admin.post(evaluation + "/trials/3/finish", "{}").json().path("detail").asText())
        .contains("made no call");

    JsonNode report = await(admin, evaluation);
    assertThat(report.path("passed").asBoolean()).isFalse();
    assertThat(report.at("/passRate/rate").asDouble()).isEqualTo(0.3333);
    assertThat(report.path("costMicros").asLong()).isEqualTo(4_000_000);
    assertThat(admin.get(evaluation + "/junit").response().body())
        .contains("tests=\"3\" failures=\"1\" errors=\"1\"");
    assertThat(
            admin
                .get(evaluation + "/trials/2/comparison")
                .expect(200)
                .json()
                .at("/firstDivergence/tool")
                .asText())
        .isEqualTo("refund");
    assertThat(GATEWAY.outside().received("/refund")).hasSize(sent);

    Client reader =
        admin.as(
            admin
                .post("/v1/keys", "{principal: 'user:rita', scopes: ['suite:*']}")
                .expect(201)
                .json()
                .path("secret")
                .asText());
    reader.get("/v1/suites/refunds/cases/refund-1").problem(403);
    reader.post("/v1/suites/refunds/export", "{}").problem(403);
    reader.post("/v1/suites/refunds/evaluations", "subject: {kind: recording}").problem(403);
    assertThat(
            reader.get(evaluation + "/trials").expect(200).response().body()
                + reader.get(evaluation + "/junit").response().body())
        .doesNotContain("amount");

    admin.put("/v1/audit/holds/trial", "{reason: Asked., run: %s}".formatted(same.path("run")));
    assertThat(admin.send("DELETE", evaluation, "").problem(409).path("code").asText())
        .isEqualTo("legal_hold");
    admin.send("DELETE", "/v1/audit/holds/trial", "").expect(204);
    admin.send("DELETE", evaluation, "").expect(204);
    admin.get(evaluation).problem(404);
  }

  @Test
  void anAgentChangesOnlyToADefinitionThatHasPassed() throws Exception {
    String path = "/v1/agents/clerk";
    admin.put(path, agent(39, "First.")).expect(201);
    admin.put(path, agent(40, "Done.")).expect(201);
    admin.post(path + "/sessions/s/messages", "content: Refund the amount of 40.").expect(200);
    admin
        .post(path + "/sessions/s/messages", "content: Refund the amount of 40 again.")
        .expect(200);
    admin.post("/v1/suites/clerk/cases", "sessions: [clerk/s]").expect(200);
    admin
        .as(
            admin
                .post(
                    "/v1/keys",
                    "{principal: 'user:tom', scopes: ['suite:read', 'run:read', 'agent:read']}")
                .expect(201)
                .json()
                .path("secret")
                .asText())
        .get("/v1/suites/clerk/cases/clerk.s")
        .problem(403);
    admin.put(path + "/required-suite", "suite: clerk").expect(200);
    int sent = GATEWAY.outside().received("/refund").size();
    String draft = "subject: {kind: agent, name: clerk}";

    admin.put(path + "/draft", agent(41, "Done.")).expect(200);
    String failed = start(admin, "clerk", draft);
    assertOutcome(admin, failed, false);
    assertThat(admin.send("DELETE", failed, "").problem(409).path("code").asText())
        .isEqualTo("resource_in_use");
    assertNotPassed(admin.post(path + "/publish", "{}"));
    assertThat(
            admin
                .put(path + "/draft", agent(40, "All done."))
                .json()
                .path("publishable")
                .asBoolean())
        .isFalse();
    assertOutcome(admin, start(admin, "clerk", draft), true);
    assertTrialSessionsAreSeparate(path);
    assertNotPassed(admin.put(path, agent(40, "Untested.")));
    assertNotPassed(admin.post(path + "/rollback", "version: 1"));
    admin.put(path, agent(40, "Done.")).expect(200);
    Client member = admin.keyFor("user:max", "member");
    member.put("/v1/suites/clerk", "checks: [{type: maxTurns, turns: 99}]").problem(403);
    member.send("DELETE", path + "/required-suite", "").problem(403);

    assertThat(admin.get(path + "/draft").json().path("publishable").asBoolean()).isTrue();
    assertThat(admin.post(path + "/publish", "{}").expect(201).json().path("version").asText())
        .isEqualTo("3");
    admin.get(path + "/draft").problem(404);
    assertThat(GATEWAY.outside().received("/refund")).hasSize(sent);
    admin.send("DELETE", "/v1/suites/clerk/cases/clerk.s", "").expect(204);
    admin
        .post("/v1/suites/clerk/evaluations", "subject: {kind: agent, name: clerk, version: live}")
        .problem(409);
  }

  private void assertTrialSessionsAreSeparate(String agent) throws Exception {
    JsonNode trial =
        Eventually.get(
                "the trials' sessions",
                () -> admin.get(agent + "/sessions?replays=true").expect(200).json(),
                it -> it.findValues("replay").size() == 2)
            .at("/items/0");
    String name = trial.path("session").asText();
    String session = agent + "/sessions/" + name;
    assertThat(admin.get(session).json().path("replay")).isEqualTo(trial.get("replay"));
    assertThat(admin.get(agent + "/sessions").json().findValuesAsText("session"))
        .containsExactly("s");
    assertThat(
            admin
                .post("/v1/suites/found/cases", "search: {agent: clerk}")
                .expect(200)
                .json()
                .path("added"))
        .hasSize(1);
    assertThat(
            List.of(
                admin.post(session + "/messages", "content: Refund the amount of 40."),
                admin.post(session + "/fork", "session: copy"),
                admin.post(
                    session + "/rewind",
                    "through: " + admin.get(session + "/export").json().at("/items/0/key")),
                admin.post(session + "/mailbox", "{action: edit, key: k, message: Refund.}")))
        .allSatisfy(
            it ->
                assertThat(it.problem(409).path("detail").asText())
                    .startsWith("This session belongs to the replay"));
    admin.post(agent + "/sessions/s/fork", "session: " + name + "0").expect(200);
  }

  @Test
  void anotherModelIsComparedTurnByTurn() throws Exception {
    GATEWAY.record("compared", "compared-1");
    int sent = GATEWAY.outside().received("/refund").size();
    String path =
        "/v1/model-comparisons/"
            + admin
                .post("/v1/threads/compared-1/model-comparisons", "model: openai/cheap")
                .expect(201)
                .json()
                .path("id")
                .asText();

    JsonNode report = await(admin, path);

    assertThat(report.path("turns").findValuesAsText("outcome"))
        .as(report.toString())
        .containsExactly("different", "same");
    assertThat(report.at("/agreement/rate").asDouble()).isEqualTo(0.5);
    assertThat(report.at("/recorded/costMicros").asLong()).isEqualTo(2_000_000);
    assertThat(report.at("/candidate/costMicros").asLong()).isEqualTo(200);
    assertThat(GATEWAY.outside().received("/refund")).hasSize(sent);
    JsonNode shortened =
        admin
            .post("/v1/threads/compared-1/model-comparisons", "{model: openai/cheap, maxTurns: 1}")
            .expect(201)
            .json();
    assertThat(shortened.path("omittedTurns").asInt()).isEqualTo(1);
    await(admin, "/v1/model-comparisons/" + shortened.path("id").asText());
    admin.post("/v1/audit/erasures", "{thread: compared-1, reason: asked}").expect(200);
    admin.get(path).problem(404);
  }
}
