package io.signalbox.journey;

import static io.signalbox.journey.A2aJourney.message;
import static io.signalbox.journey.A2aJourney.rpc;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.boot.TestDatabase;
import io.signalbox.testing.TestTime;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Saves sessions and runs of hosted agents, which the unchanged agent must then pass. */
@Tag("long")
class HostedCasesJourney implements HostedCaseScenarios {
  @RegisterExtension static final SuiteGateway GATEWAY = new SuiteGateway();
  @RegisterExtension static final TestDatabase EMPTY = new TestDatabase();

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

  private void fork(String agent, String from, String to) throws Exception {
    admin
        .post("/v1/agents/%s/sessions/%s/fork".formatted(agent, from), "session: " + to)
        .expect(200);
  }

  @Test
  void aForkAndALaterMessageBeginWithTheirHistory() throws Exception {
    agent("later", "");
    say("later", "a", "It is about ORD-1." + " Really.".repeat(9_000));
    send(
        "later",
        "a",
        "{content: See ORD-2, attachments: [{mediaType: image/png, data: %s}]}".formatted(IMAGE));
    fork("later", "a", "b");
    say("later", "b", "Refund these.");
    String run = say("later", "a", "Refund ORD-3 too.");
    say("later", "a", "And ORD-4 is fine.");
    cases.save("later", "{sessions: [later/b], runs: [%s]}".formatted(run));
    JsonNode before = admin.get("/v1/agents/later/sessions/a").json();
    int refunds = GATEWAY.outside().received("/refund").size();

    assertOnlyTheUnchangedAgentPasses("later", "");
    cases.assertPasses("later", "kind: recording", List.of("recorded"));
    for (String model : HostedCases.MODELS) {
      JsonNode trials = cases.evaluate("later", "kind: agent, name: later, version: live", model);
      String warnings = trials.at("/0/warnings").toString();
      assertThat(warnings.contains("cannot show the effect of changed instructions"))
          .as("%s", trials)
          .isEqualTo(model.equals("recorded"));
      assertThat(warnings).doesNotContain("differ from the recorded ones");
    }
    assertThat(admin.get("/v1/agents/later/sessions/a").json()).isEqualTo(before);
    assertThat(GATEWAY.outside().received("/refund")).hasSize(refunds);
  }

  @Test
  void erasingASourceOfTheHistoryErasesTheCaseAndItsTrials() throws Exception {
    agent("erasing", "");
    for (String name : List.of("run", "session")) {
      String first = say("erasing", name, "It is about ORD-7.");
      fork("erasing", name, name + "2");
      fork("erasing", name + "2", name + "3");
      say("erasing", name + "3", "Refund it.");
      cases.save(name, "sessions: [erasing/%s3]".formatted(name));
      String trial =
          cases
              .evaluate(name, "kind: agent, name: erasing, version: live", "live")
              .at("/0/run")
              .asText();
      String copy = "/v1/agents/erasing/sessions/replay." + trial + "/export";
      assertThat(admin.get(copy).json().toString()).contains("It is about ORD-7.");

      String source =
          name.equals("run")
              ? "runs: [" + first + "]"
              : "session: {agent: erasing, name: session2}";
      admin.post("/v1/audit/erasures", "{%s, reason: asked}".formatted(source)).expect(200);
      assertThat(admin.get("/v1/suites/" + name).json().path("unusableCases").asInt()).isOne();
      Eventually.get(
          "the trial's session is erased",
          () -> admin.get(copy).response().body(),
          it -> !it.contains("ORD-7"));
    }
  }

  @Test
  void aHistoryNeedsThePermissionToReadSessions() throws Exception {
    agent("secret", "");
    say("secret", "a", "It is about ORD-8.");
    String run = say("secret", "a", "Refund it.");
    crews.put(
        "roles/tester", "permissions: ['suite:*', 'run:read', 'thread:read', 'tool:refund:call']");
    Client tester = admin.keyFor("user:tess", "tester");

    cases.save("secret", "runs: [" + run + "]");
    String path =
        "/v1/suites/secret/cases/" + crews.items("suites/secret/cases").at("/0/name").asText();
    assertThat(admin.get(path).json().toString()).contains("It is about ORD-8.");
    tester.get(path).problem(403);
    tester.post("/v1/suites/secret/export", "{}").problem(403);

    new HostedCases(tester).save("secret", "runs: [" + run + "]");
    assertThat(tester.get(path).expect(200).json().toString()).doesNotContain("It is about");
    assertThat(
            cases.evaluate("secret", "kind: agent, name: secret, version: live", "live").toString())
        .contains("lacks the earlier history");
  }

  @Test
  void aRewoundSessionLeavesOutTheDiscardedMessages() throws Exception {
    agent("rewound", "");
    say("rewound", "a", "It is about ORD-1.");
    say("rewound", "a", "Refund ORD-2.");
    List<String> keys =
        crews.items("agents/rewound/sessions/a/export").findValuesAsText("key").stream()
            .distinct()
            .toList();
    admin.post("/v1/agents/rewound/sessions/a/rewind", "through: " + keys.getFirst()).expect(200);
    say("rewound", "a", "Refund ORD-3.");
    cases.save("rewound", "sessions: [rewound/a]");

    assertOnlyTheUnchangedAgentPasses("rewound", "");
  }

  @Test
  void aMembersSessionIsRefusedAsACaseAndNamesItsRun() throws Exception {
    agent("member", "");
    crews.put(
        "crews/desk",
        "{members: [member], tasks: [{name: a, member: member, description: Refund}]}");
    String run = crews.start("desk", "ORD-1");
    assertThat(admin.ended(run).path("status").asText()).isEqualTo("completed");

    Eventually.get(
        "the session is listed",
        () -> admin.get("/v1/agents/member/sessions").expect(200).json().path("items"),
        it -> !it.isEmpty());
    var refusal = admin.post("/v1/suites/members/cases", "search: {agent: member}").expect(409);

    assertThat(refusal.json().at("/skipped/0/detail").asText()).contains(run, "Save that run");
  }

  @Test
  void aSummaryIsRecordedAndCarriedInTheHistory() throws Exception {
    String window = ", window: {exchanges: 2, summarise: true}";
    agent("summary", window);
    String run = "";
    for (int i = 1; i <= 5; i++) {
      run = say("summary", "a", "Refund ORD-" + i);
    }
    cases.save("summary", "{sessions: [summary/a], runs: [%s]}".formatted(run));
    assertOnlyTheUnchangedAgentPasses("summary", window);

    // Recorded replies must find their turns although the summaries now come at other times.
    for (String other : List.of("", ", window: {exchanges: 1, summarise: true}")) {
      agent("summary", other);
      cases.assertPasses(
          "summary", "kind: agent, name: summary, version: live", List.of("recorded"));
    }
  }

  @Test
  void aRemoteAgentsQuestionIsAnsweredAgainWithoutContactingIt() throws Exception {
    try (RecordingService peer = RecordingService.open()) {
      String card =
          "supportedInterfaces: [{url: /rpc, protocolBinding: JSONRPC, protocolVersion: '1.0'}]";
      peer.on("/.well-known", _ -> RecordingService.Said.json(200, Client.yaml(card).toString()))
          .on(
              "/rpc",
              it ->
                  RecordingService.Said.json(
                      200, Client.yaml(RemoteMemberScenarios.convert(it.body())).toString()));
      crews.put(
          "tools/fx",
          "{kind: a2a, description: Remote, risk: write, config: {url: '%s'}}"
              .formatted(peer.url()));
      crews.put("agents/fx", "{model: a2a/fx, tools: [fx]}");
      String task =
          rpc(admin, "fx", "SendMessage", message("Convert", "")).at("/result/task/id").asText();
      cases.complete(task);
      say("fx", "a", "Convert");
      String answer = say("fx", "a", "CHF");
      crews.put(
          "crews/quote",
          "{members: [fx], tasks: [{name: rate, member: fx, description: Convert}]}");
      String crew = crews.start("quote", "go");
      cases.complete(crew);
      cases.save("fx", "{runs: [%s, %s], sessions: [fx/a]}".formatted(task, answer));
      cases.save("quote", "runs: [" + crew + "]");
      int requests = peer.received("/").size();

      cases.assertPasses("quote", "kind: crew, name: quote, version: live", HostedCases.MODELS);
      cases.assertAgentPasses("fx");
      assertThat(peer.received("/")).hasSize(requests);
    }
  }

  @Test
  void anExportedHistoryIsPseudonymisedAndReplaysElsewhere(@TempDir Path data) throws Exception {
    agent("moved", "");
    say("moved", "a", "I am " + SuiteGateway.EMAIL + " with ORD-1.");
    cases.save("moved", "runs: [" + say("moved", "a", "Refund me.") + "]");
    JsonNode files = admin.post("/v1/suites/moved/export", "{}").expect(200).json().path("files");
    assertThat(files.toString()).contains("I am ").doesNotContain(SuiteGateway.EMAIL);

    try (LiveNodes node = LiveNodes.start(data, LiveGateway.address(EMPTY), GATEWAY.settings())) {
      node.ready().toCompletableFuture().get(TestTime.scale(60), TimeUnit.SECONDS);
      Client other = new Client(node.address(), LiveGateway.key(data));
      other.post("/v1/suites/moved/import", "files: " + files).expect(200);
      other.put("/v1/agents/moved", "{model: openai/m, tools: [refund]}").expect(201);
      HostedCases imported = new HostedCases(other);
      imported.assertAgentPasses("moved");

      String damaged =
          files
              .toString()
              .replaceAll("\\\\\"recordingDigest[^,]*,", "")
              .replace("\\\"reply\\\"", "\\\"other\\\"");
      other.post("/v1/suites/damaged/import", "files: " + damaged).expect(200);
      assertThat(
              imported
                  .evaluate("damaged", "kind: agent, name: moved, version: live", "live")
                  .at("/0/detail")
                  .asText())
          .contains("history is not valid");
    }
  }
}
