package io.signalbox.journey;

import static io.signalbox.journey.SuiteGateway.agent;
import static io.signalbox.journey.SuiteGateway.assertNotPassed;
import static io.signalbox.journey.SuiteGateway.assertOutcome;
import static io.signalbox.journey.SuiteGateway.start;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.common.util.concurrent.Uninterruptibles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Guards the members of crews and agents, and keeps the evaluations that are still needed. */
@Tag("long")
class RequiredSuitesJourney {
  @RegisterExtension static final SuiteGateway GATEWAY = new SuiteGateway();

  private final Client admin = GATEWAY.client();

  /** Deploys a crew, saves one of its runs to a suite of the same name, and requires that suite. */
  private void guardCrew(String name, String definition) throws Exception {
    admin.put("/v1/crews/" + name, definition).expect(201);
    String request =
        "{workflow: {namespace: crews, name: %s}, input: {topic: Refund.}}".formatted(name);
    String run = admin.post("/v1/runs", request).expect(201).json().path("id").asText();
    admin.completed(run);
    admin.post("/v1/suites/" + name + "/cases", "runs: [" + run + "]").expect(200);
    admin.put("/v1/crews/" + name + "/required-suite", "suite: " + name).expect(200);
  }

  private static String sequence(String member, String name, String more) {
    return "{process: sequential, members: [%s], tasks: [{name: pay, description: Pay., member: %s}]%s}"
        .formatted(member, name, more);
  }

  private static String says(String reply) {
    return "{model: scripted/a, script: [{reply: '%s'}]}".formatted(reply);
  }

  private String evaluate(String kind, String name, String more) throws Exception {
    return start(admin, name, "subject: {kind: %s, name: %s%s}".formatted(kind, name, more));
  }

  private boolean isPublishable(String path) throws Exception {
    return admin.get(path + "/draft").expect(200).json().path("publishable").asBoolean();
  }

  @Test
  void aCrewWhoseWorkflowDependsOnItsMembersCanPass() throws Exception {
    admin.put("/v1/agents/backup", agent(1, "Done.")).expect(201);
    admin.put(
        "/v1/agents/relay", agent(40, "Done.").replace("tools:", "handoffs: [backup], tools:"));
    guardCrew("relayed", sequence("relay", "relay", ""));
    admin.put("/v1/crews/relayed/draft", sequence("relay", "relay", ", maxTurns: 9")).expect(200);

    assertOutcome(admin, evaluate("crew", "relayed", ""), true);

    admin.post("/v1/crews/relayed/publish", "{}").expect(200);
  }

  @Test
  void aMemberChangesOnlyAfterItsCrewHasPassedWithIt(@TempDir Path folder) throws Exception {
    String payer = "/v1/agents/payer";
    admin.put(payer, agent(39, "First.")).expect(201);
    admin.put(payer, agent(40, "Done.")).expect(201);
    guardCrew("desk", "{process: swarm, members: [payer]}");
    int sent = GATEWAY.outside().received("/refund").size();
    CliSession cli = CliSession.of(admin, folder.resolve("data"));

    assertThat(admin.put(payer, agent(400, "Done.")).problem(409).path("detail").asText())
        .contains("crew 'desk'", "signalbox suites eval desk --crew desk --member agent/payer");
    assertNotPassed(admin.post(payer + "/rollback", "version: 1"));
    assertNotPassed(admin.send("DELETE", payer, ""));
    Path file = folder.resolve("payer.yaml");
    Files.writeString(file, "kind: agent\nname: payer\nspec: " + agent(400, "Done."));
    assertThat(cli.run("apply", file).expect(1)).contains("must pass the suite 'desk'");
    admin.put(payer, agent(40, "Done.")).expect(200);
    admin.put("/v1/agents/stranger", agent(400, "Done.")).expect(201);
    admin.put("/v1/agents/stranger/draft", agent(4, "Done.")).expect(200);
    admin
        .post(
            "/v1/suites/desk/evaluations",
            "subject: {kind: crew, name: desk, member: agent/stranger}")
        .problem(422);

    admin.put(payer + "/draft", agent(400, "Done.")).expect(200);
    assertOutcome(admin, evaluate("crew", "desk", ", version: live"), true);
    assertOutcome(admin, evaluate("crew", "desk", ", member: agent/payer"), false);
    assertNotPassed(admin.post(payer + "/publish", "{}"));

    admin
        .put("/v1/crews/desk/draft", "{process: swarm, members: [payer], maxTurns: 9}")
        .expect(200);
    assertOutcome(admin, evaluate("crew", "desk", ""), true);
    admin.put(payer + "/draft", agent(40, "All done.")).expect(200);
    assertThat(isPublishable(payer)).isFalse();
    assertThat(admin.get(payer + "/draft").json().path("requirements"))
        .extracting(
            it -> it.path("kind").asText() + " " + it.path("name").asText() + " " + it.path("met"))
        .containsExactly("crew desk false");
    assertThat(admin.get("/v1/drafts/agents").json().findValuesAsText("name"))
        .contains("payer", "stranger")
        .doesNotContain("desk");
    cli.run("eval", "desk", "--crew", "desk", "--member", "agent/payer").expect(0);
    assertThat(isPublishable(payer)).isTrue();
    cli.run("drafts", "publish", "agent", "payer").expect(0);
    // The crew's draft has passed only with the member as it was.
    assertNotPassed(admin.post("/v1/crews/desk/publish", "{}"));
    assertThat(GATEWAY.outside().received("/refund")).hasSize(sent);

    admin.send("DELETE", "/v1/crews/desk", "").expect(204);
    admin.put(payer, agent(400, "Done.")).expect(201);
    assertNotPassed(admin.put("/v1/crews/desk", "{process: swarm, members: [payer]}"));
  }

  @Test
  void anEvaluationDoesNotCountIfAMemberChangedDuringIt() throws Exception {
    CountDownLatch changed = new CountDownLatch(1);
    GATEWAY
        .outside()
        .on(
            "/slow",
            _ -> {
              var _ = Uninterruptibles.awaitUninterruptibly(changed, Duration.ofMinutes(2));
              return RecordingService.Said.json(200, "{}");
            });
    admin
        .put(
            "/v1/tools/slow",
            "{kind: http, description: Reads., risk: read, timeout: PT2M, config: {method: GET, url: '%s/slow'}}"
                .formatted(GATEWAY.outside().url()))
        .expect(201);
    admin.put("/v1/agents/veteran", says("Paid.")).expect(201);
    guardCrew("watched", sequence("veteran", "veteran", ""));
    String novice = "{model: scripted/a, tools: [slow], script: [{tool: slow}, {reply: '%s'}]}";
    admin.put("/v1/agents/novice", novice.formatted("Paid.")).expect(201);
    admin.put("/v1/crews/watched/draft", sequence("novice", "novice", "")).expect(200);

    String evaluation =
        start(admin, "watched", "{subject: {kind: crew, name: watched}, liveReads: true}");
    Eventually.get(
        "the trial reads", () -> GATEWAY.outside().received("/slow"), it -> !it.isEmpty());
    admin.put("/v1/agents/novice", novice.formatted("Other."));
    admin.put("/v1/agents/novice", novice.formatted("Paid."));
    changed.countDown();

    assertOutcome(admin, evaluation, true);
    assertThat(admin.post("/v1/crews/watched/publish", "{}").problem(409).path("detail").asText())
        .contains("agent/novice changed during");
    assertOutcome(admin, evaluate("crew", "watched", ""), true);
    admin.post("/v1/crews/watched/publish", "{}").expect(200);
  }

  @Test
  void aNestedCrewAndItsMembersAreGuardedToo() throws Exception {
    String inner = "/v1/crews/inner";
    admin.put("/v1/agents/small", says("Paid.")).expect(201);
    admin.put("/v1/agents/large", says("Refused.")).expect(201);
    admin.put(inner, sequence("large", "large", "")).expect(201);
    admin.put(inner, sequence("small", "small", ", description: Pays.")).expect(200);
    guardCrew("outer", sequence("{crew: inner}", "inner", ""));
    admin
        .put(
            "/v1/suites/outer", "checks: [{type: expression, expression: '.message == \"Paid.\"'}]")
        .expect(200);

    assertNotPassed(admin.put(inner, sequence("large", "large", "")));
    assertNotPassed(admin.send("DELETE", "/v1/workflows/crews/inner/2.0.0", ""));
    assertNotPassed(admin.send("DELETE", inner, ""));
    assertNotPassed(admin.put("/v1/agents/small", says("Late.")));
    admin.put("/v1/agents/small/draft", says("Late.")).expect(200);
    assertOutcome(admin, evaluate("crew", "outer", ", member: agent/small"), false);

    admin
        .put("/v1/crews/outer/draft", sequence("{crew: inner}", "inner", ", maxTurns: 9"))
        .expect(200);
    admin.put(inner + "/draft", sequence("large", "large", "")).expect(200);
    assertOutcome(admin, evaluate("crew", "outer", ", member: crew/inner"), false);
    admin.put(inner + "/draft", sequence("small", "small", ", description: Refunds.")).expect(200);
    assertOutcome(admin, evaluate("crew", "outer", ", member: crew/inner"), true);
    admin.post(inner + "/publish", "{}").expect(200);

    // The new description changes the workflow that the saved draft is compiled to.
    assertOutcome(admin, evaluate("crew", "outer", ""), true);
    assertThat(isPublishable("/v1/crews/outer")).isTrue();
    admin.post("/v1/crews/outer/publish", "{}").expect(200);
  }

  @Test
  void theAgentsThatAGuardedAgentReachesAreGuarded() throws Exception {
    admin.put("/v1/agents/expert", agent(40, "Done.")).expect(201);
    admin
        .put(
            "/v1/agents/front",
            "{model: scripted/a, handoffs: [expert], messages: ['aide-*'], script: [{tool: message.handoff, arguments: {to: expert, message: Refund 40.}}, {reply: Done.}]}")
        .expect(201);
    admin.post("/v1/agents/front/sessions/s/messages", "content: Refund 40.").expect(200);
    admin.post("/v1/suites/front/cases", "sessions: [front/s]").expect(200);
    admin.put("/v1/agents/front/required-suite", "suite: front").expect(200);

    assertNotPassed(admin.put("/v1/agents/aide-new", agent(1, "Done.")));
    assertNotPassed(admin.put("/v1/agents/expert", agent(41, "Done.")));
    admin.put("/v1/agents/expert/draft", agent(41, "Done.")).expect(200);
    assertOutcome(admin, evaluate("agent", "front", ", member: agent/expert"), false);
    admin.put("/v1/agents/expert/draft", agent(40, "All done.")).expect(200);
    assertOutcome(admin, evaluate("agent", "front", ", member: agent/expert"), true);
    admin.post("/v1/agents/expert/publish", "{}").expect(201);
  }

  @Test
  void aCrewThatAGuardedAgentCallsIsGuarded() throws Exception {
    admin.put("/v1/agents/author", says("Paid.")).expect(201);
    admin.put("/v1/agents/cashier", agent(40, "Done.")).expect(201);
    admin.put("/v1/crews/called", sequence("author", "author", "")).expect(201);
    admin
        .put(
            "/v1/agents/caller",
            "{model: scripted/a, tools: [crew.called], script: [{tool: crew.called, arguments: {topic: Pay.}}, {reply: Done.}]}")
        .expect(201);
    admin.post("/v1/agents/caller/sessions/s/messages", "content: Pay.").expect(200);
    admin.post("/v1/suites/caller/cases", "sessions: [caller/s]").expect(200);
    admin.put("/v1/agents/caller/required-suite", "suite: caller").expect(200);

    assertNotPassed(admin.put("/v1/crews/called", sequence("cashier", "cashier", "")));
    admin.put("/v1/crews/called/draft", sequence("cashier", "cashier", "")).expect(200);
    assertOutcome(admin, evaluate("agent", "caller", ", member: crew/called"), false);
    admin.put("/v1/crews/called/draft", sequence("author", "author", ", maxTurns: 9")).expect(200);
    assertOutcome(admin, evaluate("agent", "caller", ", member: crew/called"), true);
    admin.post("/v1/crews/called/publish", "{}").expect(200);
  }

  @Test
  void pruningKeepsTheDecidingAndTheHeldEvaluations() throws Exception {
    String path = "/v1/agents/busy";
    admin.put(path, agent(40, "Done.")).expect(201);
    admin.post(path + "/sessions/s/messages", "content: Refund 40.").expect(200);
    admin.post("/v1/suites/busy/cases", "sessions: [busy/s]").expect(200);
    admin.put(path + "/required-suite", "suite: busy").expect(200);
    admin.put(path + "/draft", agent(40, "All done.")).expect(200);
    String superseded = evaluate("agent", "busy", "");
    assertOutcome(admin, superseded, true);
    String held = evaluate("agent", "busy", "");
    assertOutcome(admin, held, true);
    String deciding = evaluate("agent", "busy", "");
    assertOutcome(admin, deciding, true);
    admin.put("/v1/audit/holds/busy", "{reason: Asked., run: %s}".formatted(firstRun(held)));

    for (int i = 0; i < 200; i++) {
      start(admin, "busy", "subject: {kind: external}");
    }

    assertThat(
            List.of(
                admin.get(superseded).status(),
                admin.get(held).status(),
                admin.get(deciding).status()))
        .containsExactly(404, 200, 200);
    admin.post(path + "/publish", "{}").expect(201);
    admin.send("DELETE", "/v1/audit/holds/busy", "").expect(204);
  }

  private String firstRun(String evaluation) throws Exception {
    return admin.get(evaluation + "/trials").expect(200).json().at("/items/0/run").asText();
  }

  @Test
  void everyKindOfHoldKeepsAnEvaluationWithItsSuiteAndCases(@TempDir Path folder) throws Exception {
    GATEWAY.record("kept", "kept-1");
    String evaluation = start(admin, "kept", "subject: {kind: recording}");
    assertOutcome(admin, evaluation, true);
    String id = admin.get(evaluation).json().path("id").asText();
    String run = firstRun(evaluation);
    JsonNode namespace = admin.get("/v1/runs/" + run).expect(200).json().at("/workflow/namespace");
    Eventually.get(
        "the listed trial",
        () -> admin.get("/v1/runs?hidden=true&limit=200").expect(200).json(),
        it -> it.findValuesAsText("id").contains(run));
    CliSession cli = CliSession.of(admin, folder);
    Path files = folder.resolve("files");
    cli.run("suites", "export", "kept", files).expect(0);

    for (String scope : List.of(", run: " + run, ", namespace: " + namespace, "")) {
      assertThat(admin.put("/v1/audit/holds/kept", "{reason: Asked." + scope + "}").status())
          .isLessThan(300);
      try {
        assertThat(cli.run("suites", "delete-evaluation", id).expect(1)).contains("legal hold");
        assertThat(cli.run("suites", "import", files, "--force").expect(1)).contains("legal hold");
        for (String path : List.of("/v1/suites/kept", "/v1/suites/kept/cases/kept-1")) {
          assertThat(admin.send("DELETE", path, "").problem(409).path("code").asText())
              .isEqualTo("legal_hold");
        }
      } finally {
        admin.send("DELETE", "/v1/audit/holds/kept", "").expect(204);
      }
    }

    admin.put("/v1/audit/holds/other", "{reason: Asked., namespace: elsewhere}");
    cli.run("suites", "delete-evaluation", id).expect(0);
    admin.get(evaluation).problem(404);
    admin.send("DELETE", "/v1/suites/kept", "").expect(204);
    Eventually.get(
        "the audit entry of the deletion",
        () -> admin.get("/v1/audit?limit=30&result=done").expect(200).json().path("items"),
        it ->
            it.valueStream()
                .map(JsonNode::toString)
                .anyMatch(entry -> entry.contains(id) && entry.contains("delete")));
  }
}
