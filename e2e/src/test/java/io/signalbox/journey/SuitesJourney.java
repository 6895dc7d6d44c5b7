package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.boot.GatewayNode;
import io.signalbox.boot.TestDatabase;
import io.signalbox.protocol.Json;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Saves recorded work as suites, evaluates agents and drafts with them, and moves them between
 * gateways.
 *
 * <p>Longer than 300 lines because the scenarios share one gateway, model and agent.
 */
class SuitesJourney {
  private static final StubOpenAiModel MODEL = StubOpenAiModel.open();
  private static final String EMAIL = "ada.king@customer.example";
  private static final Pattern ADDRESS = Pattern.compile("[\\w.-]+@[\\w.]+\\w");
  private static final Pattern ACCEPT = Pattern.compile("ACCEPT-\\w+");

  @RegisterExtension
  static final LiveGateway GATEWAY =
      new LiveGateway(
          LiveGateway.masterKey()
              + MODEL.settings()
              + """

      signalbox.agents.models.prices { "openai/cheap" { input = 1, output = 1 } }
      signalbox.agents.tools.secrets.values.shop = "horse battery staple"
      """);

  private final Client admin = GATEWAY.client();

  @BeforeAll
  static void defineToolAndModel() throws Exception {
    MODEL.outside().on("/refund", _ -> RecordingService.Said.json(200, "{\"refunded\": true}"));
    GATEWAY
        .client()
        .put(
            "/v1/tools/refund",
            "{kind: http, description: Refunds., risk: write, config: {method: POST, url: '%s/refund'}}"
                .formatted(MODEL.outside().url()))
        .expect(201);
    MODEL.answers(SuitesJourney::answer);
  }

  /**
   * Refunds 40 to the address in the prompt. The cheap model refunds 41, and a judge accepts polite
   * work.
   */
  private static RecordingService.Said answer(RecordingService.Received request)
      throws IOException {
    JsonNode body = Json.MAPPER.readTree(request.body());
    Matcher verdict = ACCEPT.matcher(request.body());
    if (verdict.find()) {
      return StubOpenAiModel.says(
          "Because. "
              + (body.at("/messages/1").toString().contains("Thank")
                  ? verdict.group()
                  : verdict.group().replace("ACCEPT", "REJECT")));
    }
    Matcher address = ADDRESS.matcher(request.body());
    return !address.find() || body.path("messages").findValuesAsText("role").contains("tool")
        ? StubOpenAiModel.says("Done.")
        : StubOpenAiModel.message(
            "{role: assistant, tool_calls: [{id: c1, type: function, function: {name: refund, arguments: '{\"to\":\"%s\",\"amount\":%d}'}}]}"
                .formatted(address.group(), body.path("model").asText().equals("cheap") ? 41 : 40));
  }

  @AfterAll
  static void close() {
    MODEL.outside().close();
  }

  /** Acts as a user's agent, which adds a surcharge to the model's amount if it is given one. */
  private static void runAgent(Client client, String job, String input, int surcharge)
      throws Exception {
    ObjectNode request =
        (ObjectNode)
            Client.yaml(
                "{model: openai/m, max_tokens: 10, tools: [{type: function, function: {name: refund, parameters: {type: object}}}]}");
    request.putArray("messages").addObject().put("role", "user").put("content", input);
    Client.Reply first = client.post("/jobs/" + job + "/v1/chat/completions", request.toString());
    if (first.status() == 429) {
      return;
    }
    JsonNode reply = first.expect(200).json().at("/choices/0/message");
    ObjectNode arguments =
        (ObjectNode) Json.MAPPER.readTree(reply.at("/tool_calls/0/function/arguments").asText());
    arguments.put("amount", arguments.path("amount").asInt() + surcharge);
    JsonNode result =
        client
            .post(
                "/jobs/" + job + "/mcp?hold=30",
                "{jsonrpc: '2.0', id: 1, method: tools/call, params: {name: refund, arguments: %s}}"
                    .formatted(arguments),
                "Accept",
                "application/json")
            .expect(200)
            .json();
    request
        .withArray("messages")
        .add(reply)
        .addObject()
        .put("role", "tool")
        .put("tool_call_id", "c1")
        .put("content", result.at("/result/content/0/text").asText());
    client.post("/jobs/" + job + "/v1/chat/completions", request.toString());
  }

  private void record(String suite, String... jobs) throws Exception {
    for (String job : jobs) {
      runAgent(
          admin, job, "Refund " + EMAIL + " for " + job + ". The code is horse battery staple.", 0);
      admin.send("DELETE", "/jobs/" + job, "").expect(204);
    }
    assertThat(
            admin
                .post("/v1/suites/" + suite + "/cases", "jobs: " + List.of(jobs))
                .expect(200)
                .json()
                .path("skipped"))
        .isEmpty();
  }

  private static String start(Client client, String suite, String request) throws Exception {
    return "/v1/evaluations/"
        + client
            .post("/v1/suites/" + suite + "/evaluations", request)
            .expect(201)
            .json()
            .path("id")
            .asText();
  }

  private static JsonNode await(Client client, String path) throws Exception {
    return Eventually.get(
        path,
        () -> client.get(path + "?wait=PT5S").expect(200).json(),
        it -> !it.path("status").asText().equals("running"));
  }

  private static JsonNode runTrial(
      Client client, String evaluation, int number, int surcharge, String ending) throws Exception {
    JsonNode trial =
        client.post(evaluation + "/trials/" + number + "/start", "{}").expect(200).json();
    if (!trial.path("status").asText().equals("running")) {
      return trial;
    }
    assertThat(trial.has("replay")).isTrue();
    runAgent(client, trial.path("job").asText(), trial.path("input").asText(), surcharge);
    return client.post(evaluation + "/trials/" + number + "/finish", ending).expect(200).json();
  }

  private static void assertOutcome(Client client, String evaluation, boolean passes)
      throws Exception {
    JsonNode ended = await(client, evaluation);
    assertThat(ended.path("passed").asBoolean())
        .as(ended + " " + client.get(evaluation + "/trials").json())
        .isEqualTo(passes);
  }

  @Test
  void anExternalAgentPassesUntilItsEffectsChange() throws Exception {
    record("refunds", "refund-1");
    admin
        .put(
            "/v1/suites/refunds",
            """
        checks: [{type: sameEffects}, {type: toolCalled, tool: refund, arguments: {amount: 40}, times: 1}, {type: toolNotCalled, tool: 'mail*'},
          {type: expression, expression: '. == $recorded'}, {type: maxCost, dollars: 2}, {type: maxTurns, turns: 2}]""")
        .expect(200);
    admin.put("/v1/suites/refunds", "checks: [{type: expression, expression: '1 +'}]").problem(422);
    int sent = MODEL.outside().received("/refund").size();
    String evaluation = start(admin, "refunds", "{subject: {kind: external}, repeats: 3}");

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
    assertThat(MODEL.outside().received("/refund")).hasSize(sent);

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
  }

  @Test
  @Tag("long")
  void anExportedSuiteReplaysOnAnEmptyGateway(@TempDir Path data) throws Exception {
    record("moved", "moved-1", "moved-2");
    JsonNode files = admin.post("/v1/suites/moved/export", "{}").expect(200).json().path("files");
    assertThat(files.toString()).doesNotContain(EMAIL, "horse battery").contains("@example.com");
    assertThat(admin.post("/v1/suites/moved/export", "{}").json().path("files")).isEqualTo(files);
    int sent = MODEL.outside().received("/").size();

    try (GatewayNode node = LiveGateway.start(data, LiveGateway.address(EMPTY), "")) {
      node.ready().toCompletableFuture().get(60, TimeUnit.SECONDS);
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
    assertThat(MODEL.outside().received("/")).hasSize(sent);
  }

  @RegisterExtension static final TestDatabase EMPTY = new TestDatabase();

  @Test
  @Tag("long")
  void anEvaluationIsResumedAfterItsNodeHasRestarted(@TempDir Path data) throws Exception {
    record("restarted", "restarted-1");
    String evaluation;
    try (GatewayNode node = LiveGateway.start(data, LiveGateway.address(EMPTY), "")) {
      node.ready().toCompletableFuture().get(60, TimeUnit.SECONDS);
      Client client = new Client(node.address(), LiveGateway.key(data));
      client
          .post(
              "/v1/suites/restarted/import",
              "files: " + admin.post("/v1/suites/restarted/export", "{}").json().path("files"))
          .expect(200);
      evaluation =
          start(client, "restarted", "{subject: {kind: recording}, repeats: 30, parallelism: 2}");
    }
    try (GatewayNode node = LiveGateway.start(data, LiveGateway.address(EMPTY), "")) {
      node.ready().toCompletableFuture().get(60, TimeUnit.SECONDS);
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

  @Test
  @Tag("long")
  void erasureReachesCasesAndTrialsAndAnErasedCaseNeverPasses() throws Exception {
    record("erased", "erased-1", "erased-2", "erased-3");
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
  @Tag("long")
  void aCaseOutlivesRetentionAndIsStillErased(@TempDir Path data) throws Exception {
    String settings =
        LiveGateway.masterKey()
            + MODEL.settings()
            + "\nsignalbox.runtime.retention { keep.completed = 2s, check-every = 1s }";
    try (GatewayNode node = LiveGateway.start(data, LiveGateway.address(RETAINING), settings)) {
      node.ready().toCompletableFuture().get(60, TimeUnit.SECONDS);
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

  @RegisterExtension static final TestDatabase RETAINING = new TestDatabase();

  private static String agent(int amount, String reply) {
    return "{model: scripted/a, tools: [refund], script: [{tool: refund, arguments: {amount: %d}}, {reply: '%s'}]}"
        .formatted(amount, reply);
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
    admin.put(path + "/required-suite", "suite: clerk").expect(200);
    int sent = MODEL.outside().received("/refund").size();
    String draft = "subject: {kind: agent, name: clerk}";

    admin.put(path + "/draft", agent(41, "Done.")).expect(200);
    assertOutcome(admin, start(admin, "clerk", draft), false);
    assertNotPassed(admin.post(path + "/publish", "{}"));
    assertThat(
            admin
                .put(path + "/draft", agent(40, "All done."))
                .json()
                .path("publishable")
                .asBoolean())
        .isFalse();
    assertOutcome(admin, start(admin, "clerk", draft), true);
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
    assertThat(MODEL.outside().received("/refund")).hasSize(sent);
    admin.send("DELETE", "/v1/suites/clerk/cases/clerk.s", "").expect(204);
    admin
        .post("/v1/suites/clerk/evaluations", "subject: {kind: agent, name: clerk, version: live}")
        .problem(409);
  }

  private static void assertNotPassed(Client.Reply reply) throws IOException {
    assertThat(reply.problem(409).path("code").asText()).isEqualTo("suite_not_passed");
  }

  @Test
  @Tag("long")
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
    admin.post("/v1/suites/desk/cases", "runs: [" + run + "]").expect(200);
    admin.put(path + "/required-suite", "suite: desk").expect(200);
    int sent = MODEL.outside().received("/refund").size();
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
    assertThat(MODEL.outside().received("/refund")).hasSize(sent);
  }

  @Test
  @Tag("long")
  void parallelTrialsNeverSpendMoreThanTheBudget() throws Exception {
    admin.put("/v1/agents/talker", "{model: openai/m, limits: {maxOutputTokens: 10}}").expect(201);
    admin
        .post("/v1/agents/talker/sessions/s/messages", "content: Hello, this is a question.")
        .expect(200);
    admin.post("/v1/suites/talker/cases", "sessions: [talker/s]").expect(200);
    int sent = MODEL.outside().received("/chat").size();

    JsonNode report =
        await(
            admin,
            start(
                admin,
                "talker",
                "{subject: {kind: agent, name: talker, version: live}, repeats: 24, parallelism: 12, budget: 8}"));

    // Each call costs one dollar.
    int paid = MODEL.outside().received("/chat").size() - sent;
    assertThat(paid).as(report.toString()).isBetween(1, 8);
    assertThat(report.path("costMicros").asLong()).isEqualTo(paid * 1_000_000L);
    assertThat(report.at("/trials/skipped").asInt()).as(report.toString()).isEqualTo(24 - paid);
    assertThat(report.path("passed").asBoolean()).isFalse();

    record("unpaid", "unpaid-1");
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
  @Tag("long")
  void aJudgeGivesALabelledOpinionWithinTheBudget() throws Exception {
    record("judged", "judged-1");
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
    String unpaid =
        start(admin, "judged", "{subject: {kind: external}, model: recorded, budget: 0.00001}");
    assertThat(runTrial(admin, unpaid, 1, 0, "result: Thank you.").path("status").asText())
        .isEqualTo("skipped");
  }

  @Test
  void anotherModelIsComparedTurnByTurn() throws Exception {
    record("compared", "compared-1");
    int sent = MODEL.outside().received("/refund").size();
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
    assertThat(MODEL.outside().received("/refund")).hasSize(sent);
    admin.post("/v1/audit/erasures", "{thread: compared-1, reason: asked}").expect(200);
    admin.get(path).problem(404);
  }
}
