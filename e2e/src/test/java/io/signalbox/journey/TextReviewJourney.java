package io.signalbox.journey;

import static io.signalbox.journey.SuiteGateway.assertNotPassed;
import static io.signalbox.journey.SuiteGateway.await;
import static io.signalbox.journey.SuiteGateway.start;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Json;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks how suites and replays treat texts that differ, and how persons and judges decide them.
 */
@Tag("long")
class TextReviewJourney {
  @RegisterExtension static final SuiteGateway GATEWAY = new SuiteGateway();

  private static final String RECORDED = "Your refund is approved, " + SuiteGateway.EMAIL + ".";
  private static final String REWORDED =
      "We have approved your refund, " + SuiteGateway.EMAIL + ".";

  private final Client admin = GATEWAY.client();

  private static String agent(String reply) {
    return "{model: scripted/a, script: [{reply: '%s'}]}".formatted(reply);
  }

  /** Saves a session that only answers as the suite of the agent's name. */
  private JsonNode record(String name, String suite) throws Exception {
    admin.put("/v1/agents/" + name, agent(RECORDED)).expect(201);
    admin.post("/v1/agents/" + name + "/sessions/s/messages", "content: Well?").expect(200);
    admin.put("/v1/suites/" + name, suite).expect(201);
    return admin.post("/v1/suites/" + name + "/cases", "sessions: [" + name + "/s]").json();
  }

  private String evaluate(String suite, String name, String reply) throws Exception {
    admin.put("/v1/agents/" + name + "/draft", agent(reply)).expect(200);
    String path =
        start(admin, suite, "{subject: {kind: agent, name: " + name + "}, minPassRate: 0.1}");
    await(admin, path);
    return path;
  }

  private JsonNode trial(String evaluation) throws Exception {
    return admin.get(evaluation + "/trials").expect(200).json().at("/items/0");
  }

  private String status(String evaluation) throws Exception {
    return trial(evaluation).path("status").asText();
  }

  private JsonNode text(String evaluation) throws Exception {
    return admin.get(evaluation + "/trials/1/comparison").expect(200).json().at("/texts/0");
  }

  private Client.Reply decide(Client client, String evaluation, String verdict) throws Exception {
    return client.post(
        evaluation + "/trials/1/decisions",
        "{text: '%s', verdict: %s, reason: I read it.}"
            .formatted(text(evaluation).path("id").asText(), verdict));
  }

  private static int modelCalls() {
    return GATEWAY.outside().received("/chat").size();
  }

  @Test
  void aSuiteThatChoosesNothingPassesAndSaysWhatItDidNotCheck() throws Exception {
    assertThat(record("plain", "{}").at("/warnings/0/detail").asText())
        .contains("any answer passes");
    String evaluation = evaluate("plain", "plain", "I do not know.");

    JsonNode report = admin.get(evaluation).json();
    assertThat(report.path("passed").asBoolean()).isTrue();
    assertThat(report.path("warnings").toString())
        .contains("any answer passes in these cases: plain.s", "final answer has changed")
        .doesNotContain("I do not know");
    assertThat(trial(evaluation).path("warnings").toString()).contains("I do not know.");
    JsonNode files = admin.post("/v1/suites/plain/export", "{}").json().path("files");
    assertThat(
            admin
                .post("/v1/suites/plain-copy/import", "{\"files\": " + files + "}")
                .json()
                .path("warnings")
                .toString())
        .contains("any answer passes");
  }

  @Test
  void anUndecidedTextBlocksPublishingUntilAPersonAcceptsIt(@TempDir Path folder) throws Exception {
    assertThat(record("gated", "text: review").path("warnings")).isEmpty();
    assertThat(
            admin.put("/v1/suites/gated", "description: Old client.").json().path("text").asText())
        .isEqualTo("review");
    admin.put("/v1/agents/gated/required-suite", "{suite: gated, minPassRate: 0.1}").expect(200);
    String first = evaluate("gated", "gated", REWORDED);
    CliSession cli = CliSession.of(admin, folder);
    String id = first.substring(first.lastIndexOf('/') + 1);
    String text = text(first).path("id").asText();

    assertThat(status(first)).isEqualTo("undecided");
    assertThat(admin.get(first + "/junit").response().body())
        .contains("errors=\"1\"", "type=\"undecided\"");
    assertThat(cli.run("eval", "gated", "--agent", "gated").expect(4))
        .contains("UNDECIDED", "suites review");
    assertThat(cli.run("suites", "review", id).expect(4)).contains(text, "We have approved");
    assertNotPassed(admin.post("/v1/agents/gated/publish", "{}"));

    cli.run("suites", "review", id, "--different", text).expect(1);
    assertThat(status(first)).isEqualTo("failed");
    cli.run("suites", "review", id, "--undo", text).expect(4);
    cli.run("suites", "review", id, "--same", text, "--same", "wrong").expect(1);
    assertThat(status(first)).isEqualTo("undecided");
    JsonNode listed =
        Json.MAPPER.readTree(
            cli.run("suites", "review", id, "--same", text, "--all", "--json").expect(0));
    assertThat(listed.at("/texts/0/decision/verdict").asText()).isEqualTo("same");
    // The later evaluation counts for publishing, and the decision has graded it too.
    admin.post("/v1/agents/gated/publish", "{}").expect(201);
    assertThat(status(evaluate("gated", "gated", REWORDED))).isEqualTo("passed");
    assertThat(status(evaluate("gated", "gated", "I do not know."))).isEqualTo("undecided");
    cli.run("suites", "set", "gated", "--exclude", "final:answer").expect(0);
    assertThat(trial(evaluate("gated", "gated", "I do not know.")).toString())
        .contains("\"status\":\"passed\"", "any answer passes");
    Eventually.get(
        "the audit entry",
        () -> admin.get("/v1/audit?action=text.decide").json().toString(),
        it -> it.contains("suite:gated"));
  }

  @Test
  void aJudgeIsAskedOnceAndAPersonOverrulesIt() throws Exception {
    record("judged", "{text: review, judge: openai/m}");
    String first = evaluate("judged", "judged", REWORDED);
    assertThat(status(first)).isEqualTo("passed");
    assertThat(trial(first).at("/checks/0/opinionOf").asText()).isEqualTo("openai/m");
    int asked = modelCalls();
    String second = evaluate("judged", "judged", REWORDED);
    assertThat(status(second)).isEqualTo("passed");
    assertThat(modelCalls()).isEqualTo(asked);

    decide(admin, second, "different").expect(200);
    assertThat(status(first)).isEqualTo("failed");
    decide(admin, second, "undecided").expect(200);
    assertThat(text(first).at("/decision/reason").asText()).isEqualTo("I have read both.");
    assertThat(status(first)).isEqualTo("passed");

    assertThat(status(evaluate("judged", "judged", "You will never get it."))).isEqualTo("failed");
    assertThat(trial(evaluate("judged", "judged", "You perhaps get it.")).toString())
        .contains("\"status\":\"undecided\"", "It is unsure");
    assertThat(trial(evaluate("judged", "judged", "A mumble.")).toString())
        .contains("\"status\":\"undecided\"", "does not end with a verdict");
    admin.put("/v1/suites/judged", "judge: openai/gone").expect(200);
    assertThat(status(first)).as("a replaced judge's decision").isEqualTo("undecided");
    assertThat(status(evaluate("judged", "judged", "It is approved."))).isEqualTo("undecided");
  }

  @Test
  void aDecisionNeedsTheRightToChangeTheSuite() throws Exception {
    record("guarded", "text: review");
    String evaluation = evaluate("guarded", "guarded", REWORDED);
    String reads = "suite:read, suite:evaluate, run:read, run:start, thread:read, agent:read";
    Client reader = keyWith("text-reader", reads);
    Client writer = keyWith("text-writer", reads + ", suite:write");
    String run = "/v1/runs/" + trial(evaluation).path("run").asText() + "/decisions";

    decide(reader, evaluation, "same").problem(403);
    reader
        .post(run, "{text: '%s', verdict: same}".formatted(text(evaluation).path("id").asText()))
        .problem(403);
    writer.post(evaluation + "/trials/1/decisions", "judge: openai/m").problem(403);
    writer.post(evaluation + "/trials/1/decisions", "{text: none, verdict: same}").problem(422);
    writer.post(evaluation + "/trials/1/decisions", "{}").problem(422);
    decide(writer, evaluation, "different").expect(200);
    admin.put("/v1/agents/guarded/required-suite", "suite: guarded").expect(200);
    decide(writer, evaluation, "same").problem(403);
    assertThat(status(evaluation)).isEqualTo("failed");
  }

  @Test
  void aDecisionAppliesToThePseudonymsOfAnImportedCase() throws Exception {
    record("moved", "text: review");
    decide(admin, evaluate("moved", "moved", REWORDED), "same").expect(200);
    JsonNode export = admin.post("/v1/suites/moved/export", "{}").expect(200).json();
    String files = "{\"files\": " + export.path("files") + "}";
    assertThat(files).contains("I read it.").doesNotContain(SuiteGateway.EMAIL);
    String pseudonym = export.at("/replaced/0/pseudonym").asText();
    admin.post("/v1/suites/arrived/import", files).expect(200);

    String same = evaluate("arrived", "moved", REWORDED.replace(SuiteGateway.EMAIL, pseudonym));
    assertThat(status(same)).isEqualTo("passed");
    assertThat(text(same).at("/decision/by").asText()).endsWith("(imported)");
    decide(admin, same, "different").expect(200);
    admin.post("/v1/suites/arrived/import", files).expect(200);
    assertThat(status(same)).isEqualTo("failed");
  }

  @Test
  void theDecisionsAndTheJudgesRunsOfAReplayAreErasedWithItsSource() throws Exception {
    callRefund("note-1", "The refund is for the broken kettle.");
    admin.put("/jobs/note-2", "{replay: note-1, text: review}").expect(200);
    callRefund("note-2", "This refund is for the kettle that broke.");
    assertThat(admin.get("/jobs/note-2/comparison").json().path("verdict").asText())
        .isEqualTo("undecided");

    admin.post("/v1/runs/note-2.job/decisions", "judge: openai/m").expect(200);
    assertThat(admin.get("/jobs/note-2/comparison").json().path("verdict").asText())
        .isEqualTo("same");
    String judge =
        "/v1/runs/"
            + Eventually.get(
                    "the judge's run",
                    () ->
                        admin
                            .get("/v1/runs?hidden=true&limit=500")
                            .json()
                            .findValuesAsText("id")
                            .stream()
                            .filter(it -> it.startsWith("judge-"))
                            .toList(),
                    it -> !it.isEmpty())
                .getFirst();
    assertThat(admin.get(judge).json().toString()).contains("broken kettle");

    admin.post("/v1/audit/erasures", "{runs: [note-1.job], reason: asked}").expect(200);
    admin.post("/v1/runs/note-2.job/decisions", "judge: openai/m").problem(409);
    Eventually.get(
        "the erasure",
        () -> admin.get(judge).json().toString(),
        it -> !it.contains("broken kettle"));
  }

  @Test
  void aReplayBelongsToACaseOnlyIfItWasOpenedFromIt() throws Exception {
    callRefund("bound-1", "The refund is for the broken kettle.");
    admin
        .post("/v1/suites/bound/cases", "{jobs: [bound-1], newSuite: {exclude: ['refund:/note']}}")
        .expect(200);
    Client limited = keyWith("bound", "suite:read, run:read, thread:read, mcp:read, mcp:write");
    String ofCase = "{replay: {suite: bound, case: bound-1}, model: %s}";
    limited.put("/jobs/bound-2", ofCase.formatted("openai/m")).problem(403);
    admin.put("/jobs/bound-2", "replay: bound-1").expect(200);
    admin.put("/jobs/bound-3", ofCase.formatted("live")).expect(200);
    callRefund("bound-2", "This refund is for the kettle that broke.");
    callRefund("bound-3", "This refund is for the kettle that broke.");

    assertThat(admin.get("/jobs/bound-2/comparison").json().path("verdict").asText())
        .isEqualTo("undecided");
    assertThat(admin.get("/jobs/bound-3/comparison").json().path("verdict").asText())
        .isEqualTo("same");
  }

  private void callRefund(String job, String note) throws Exception {
    admin
        .post(
            "/jobs/" + job + "/mcp?hold=30",
            "{jsonrpc: '2.0', id: 1, method: tools/call, params: {name: refund, arguments: {note: '%s'}}}"
                .formatted(note),
            "Accept",
            "application/json")
        .expect(200);
    admin.send("DELETE", "/jobs/" + job, "").expect(204);
  }

  private Client keyWith(String name, String scopes) throws Exception {
    String key = "{principal: 'user:%s', roles: [member], scopes: [%s]}".formatted(name, scopes);
    return admin.as(admin.post("/v1/keys", key).expect(201).json().path("secret").asText());
  }
}
