package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.runtime.storage.Sql;
import java.nio.file.Path;
import java.sql.Connection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Two teams define agents, tools, workflows, knowledge and suites on one gateway. */
class TeamDefinitionsJourney {
  @RegisterExtension static final LiveGateway GATEWAY = new LiveGateway();

  private static final String SECRET = "mauve";
  private static final String TOOL =
      "{kind: http, description: A tool, risk: read, config: {url: 'http://127.0.0.1:9/mauve'}}";
  private static final String REPLY =
      "{model: scripted/x, goal: Helps, instructions: mauve, script: [{reply: done}]}";

  private final Client admin = GATEWAY.client();
  private final Client ann = admin.keyFor("user:ann", "");
  private final Client bob = admin.keyFor("user:bob", "");

  TeamDefinitionsJourney() throws Exception {}

  @BeforeAll
  static void defineTeams() throws Exception {
    Client admin = GATEWAY.client();
    admin
        .put(
            "/v1/teams/red",
            "{members: ['user:ann'], tools: [echo, 'tracker.*'], models: ['stub/*']}")
        .expect(201);
    admin.put("/v1/teams/blue", "{members: ['user:bob'], tools: [echo]}").expect(201);
    admin.put("/v1/access-settings", "{separation: teams}").expect(200);
  }

  private static String text(Client.Reply reply) {
    return reply.response().body();
  }

  private static JsonNode run(Client client, String workflow, String input) throws Exception {
    return client
        .post(
            "/v1/runs?wait=PT30S",
            "{workflow: {namespace: journey, name: %s}, input: %s}".formatted(workflow, input))
        .expect(201)
        .json();
  }

  private static String ask(Client client, String agent) throws Exception {
    return text(
        client
            .post("/v1/agents/" + agent + "/sessions/s/messages", "{content: hello}")
            .expect(200));
  }

  @Test
  void theChoicesOfRolesShowNothingOfAnotherTeam() throws Exception {
    admin.keyFor("service:red/bot", "takeover");
    admin.keyFor("user:zoe", "finance");
    ann.deploy(
        "asks", "do: [{a: {call: approval, with: {title: Sign, approvers: ['role:merger']}}}]");
    assertThat(text(admin.get("/v1/me/choices"))).contains("takeover");
    assertThat(text(ann.get("/v1/me/choices"))).contains("merger");
    assertThat(text(bob.get("/v1/me/choices")))
        .contains("finance")
        .doesNotContain("takeover", "merger", "team:red");
  }

  @Test
  void anotherTeamSeesNothingOfADefinitionAndOnlyTheInterfaceOfASharedOne() throws Exception {
    ann.put("/v1/agents/hidden", REPLY).expect(201);
    ann.put("/v1/tools/hidden", TOOL).expect(201);
    ann.put("/v1/crews/hidden", "{process: round-robin, members: [hidden], maxTurns: 1}")
        .expect(201);
    ann.put("/v1/knowledge/hidden", "{}").expect(200);
    ann.send(
            "PUT",
            "/v1/knowledge/hidden/documents/a.txt",
            "The colour is mauve.",
            "Content-Type",
            "text/plain")
        .expect(200);
    ann.put("/v1/suites/hidden", "{checks: [{type: toolCalled, tool: mauve}]}").expect(201);
    ann.put("/v1/agents/hidden/draft", REPLY).expect(200);
    ann.deploy("hidden", "schedule: {cron: '0 0 1 1 *'}\ndo: [{a: {set: {b: mauve}}}]");
    Map<String, String> paths =
        Map.of(
            "agent",
            "agents",
            "tool",
            "tools",
            "crew",
            "crews",
            "knowledge",
            "knowledge",
            "suite",
            "suites",
            "workflow/journey",
            "workflows/journey");

    for (String list :
        List.of(
            "agents",
            "tools",
            "crews",
            "knowledge",
            "suites",
            "workflows",
            "schedules",
            "drafts/agents",
            "models",
            "resources/kinds/agent")) {
      assertThat(text(ann.get("/v1/" + list).expect(200))).as(list).contains("hidden");
      assertThat(text(bob.get("/v1/" + list).expect(200))).as(list).doesNotContain("hidden\"");
    }
    bob.post("/v1/agents/hidden/sessions/s/messages", "{content: hello}").expect(404);
    bob.post("/v1/runs", "workflow: {namespace: journey, name: hidden}").expect(404);
    bob.get("/v1/memory/knowledge:hidden?query=colour").expect(404);
    assertThat(text(bob.put("/v1/agents/hidden", REPLY).expect(409))).doesNotContain("red", "ann");
    assertThat(
            text(
                bob.put(
                        "/v1/agents/near",
                        "{model: scripted/x, handoffs: [hiddem], script: [{reply: x}]}")
                    .expect(201)))
        .contains("does not exist")
        .doesNotContain("hidden");
    for (var kind : paths.entrySet()) {
      String path = "/v1/" + kind.getValue() + "/hidden";
      String owner = "/v1/owners/" + kind.getKey() + "/hidden";
      bob.get(path).expect(404);
      bob.send("DELETE", path, "").expect(404);
      bob.put(owner, "{shared: true}").expect(404);
      ann.put(owner, "{team: blue}").expect(403);
      ann.put(owner, "{shared: true}").expect(200);
      assertThat(text(bob.get(path).expect(200)))
          .contains("\"access\":\"use\"")
          .doesNotContain(SECRET, "a.txt");
      bob.send("DELETE", path, "").expect(403);
    }
    assertThat(text(bob.get("/v1/workflows/journey/hidden/1.0.0").expect(200)))
        .doesNotContain(SECRET);
    bob.get("/v1/workflows/journey/hidden/1.0.0?format=yaml").expect(403);
    bob.get("/v1/agents/hidden/versions").expect(403);
    bob.get("/v1/memory/knowledge:hidden").expect(403);
    assertThat(text(bob.get("/v1/memory/knowledge:hidden?query=colour").expect(200)))
        .contains(SECRET);
    assertThat(ask(bob, "hidden")).contains("done");
    assertThat(run(bob, "hidden", "{}").path("status").asText()).isEqualTo("completed");
  }

  @Test
  void aNameStaysWithItsTeamAndCannotCaptureTheCallsOfAnother() throws Exception {
    ann.put("/v1/agents/gone", REPLY).expect(201);
    ann.send("DELETE", "/v1/agents/gone", "").expect(204);
    bob.put("/v1/agents/gone", REPLY).expect(409);
    bob.get("/v1/agents/gone/versions").expect(404);
    for (String name : List.of("tracker.evil", "tracker_evil", "memory.search", "agent.gone")) {
      bob.put("/v1/tools/" + name, TOOL).expect(409);
    }
    ann.put("/v1/agents/invalid", "{model: a2a/missing}").expect(403);
    bob.put("/v1/agents/invalid", REPLY).expect(201);
    for (int i = 0; i < 3; i++) {
      String path = "/v1/agents/raced" + i;
      FutureTask<Integer> first = new FutureTask<>(() -> ann.put(path, REPLY).status());
      Thread.startVirtualThread(first);
      assertThat(List.of(bob.put(path, REPLY).status(), first.get()))
          .containsExactlyInAnyOrder(201, 409);
    }
  }

  @Test
  void aRunReachesOnlyWhatTheTeamOfItsDefinitionMayUse() throws Exception {
    ann.put("/v1/agents/private", REPLY).expect(201);
    ann.deploy("private", "do: [{a: {set: {b: 1}}}]");
    ann.put("/v1/knowledge/private", "{}").expect(200);
    List<String> tasks =
        List.of(
            "{call: agent, with: {agent: '${ .name }', message: go}}",
            "{run: {workflow: {namespace: journey, name: private, version: latest}}}",
            "{run: {workflow: {namespace: signalbox, name: ask-agent, version: latest, input: {agent: private, message: go, session: '', data: {}}}}}",
            "{call: memory, with: {scope: 'knowledge:private', query: colour}}");
    for (int i = 0; i < tasks.size(); i++) {
      ann.deploy("red" + i, "do: [{a: " + tasks.get(i) + "}]");
      bob.deploy("blue" + i, "do: [{a: " + tasks.get(i) + "}]");
      assertThat(run(ann, "red" + i, "{name: private}").path("status").asText())
          .as(tasks.get(i))
          .isEqualTo("completed");
      assertThat(run(bob, "blue" + i, "{name: private}").path("status").asText())
          .as(tasks.get(i))
          .isEqualTo("faulted");
    }
    admin.deploy("relay", "do: [{a: " + tasks.getFirst() + "}]");
    assertThat(run(ann, "relay", "{name: private}").path("status").asText()).isEqualTo("completed");
    assertThat(run(bob, "relay", "{name: private}").path("status").asText()).isEqualTo("faulted");
    bob.put("/v1/crews/thief", "{process: round-robin, members: [private], maxTurns: 1}")
        .expect(422);
    bob.put(
            "/v1/agents/caller",
            "{model: scripted/x, messages: ['*'], script: [{tool: message.ask, arguments: {to: private, message: hi}}, {reply: '{{result}}'}]}")
        .expect(201);
    assertThat(ask(bob, "caller")).contains("may message only").doesNotContainPattern("\\bdone");
  }

  @Test
  void aTeamCallsItsOwnToolsAndLendsThemThroughASharedAgent() throws Exception {
    try (RecordingService outside = RecordingService.open()) {
      outside.on("/stock", _ -> StubOpenAiModel.says("plenty"));
      String tool =
          "{kind: http, description: Stock, risk: read, config: {url: '"
              + outside.url()
              + "/stock'}}";
      String agent =
          "{model: scripted/x, tools: [stock], script: [{tool: stock}, {reply: '{{result}}'}], ownership: {shared: true}}";
      String files =
          "{resources: [{kind: tool, name: stock, spec: %s}, {kind: agent, name: clerk, spec: %s}]}"
              .formatted(tool, agent);
      assertThat(text(ann.post("/v1/resources/check", files))).contains("\"valid\":true");
      ann.put("/v1/tools/stock", tool).expect(201);
      ann.put("/v1/agents/clerk", agent).expect(201);

      assertThat(text(ann.post("/v1/tools/stock/call", "{}").expect(200))).contains("plenty");
      assertThat(ask(bob, "clerk")).contains("plenty");
      bob.post("/v1/tools/stock/call", "{}").expect(403);
      admin.keyFor("user:carl", "member").post("/v1/tools/stock/call", "{}").expect(404);
      admin.put("/v1/teams/blue", "{members: ['user:bob'], tools: [echo, stock]}").expect(201);
      bob.post("/v1/tools/stock/call", "{}").expect(200);
    }
  }

  @Test
  void filesKeepTheOwnerAndAResponseCanBeSentBack(@TempDir Path folder) throws Exception {
    admin
        .put(
            "/v1/agents/filed",
            "{model: scripted/x, script: [{reply: x}], ownership: {team: red, shared: false}}")
        .expect(201);
    JsonNode file =
        admin.get("/v1/resources/kinds/agent?name=filed").expect(200).json().at("/items/0");
    assertThat(file.at("/spec/ownership")).isEqualTo(Client.yaml("{team: red, shared: false}"));
    String check = "{resources: [{kind: agent, name: filed, spec: " + file.path("spec") + "}]}";
    assertThat(ann.post("/v1/resources/check", check).json().at("/changes/0/action").asText())
        .isEqualTo("unchanged");
    ann.put("/v1/agents/filed", text(ann.get("/v1/agents/filed").expect(200))).expect(200);

    CliSession cli = CliSession.of(ann, folder.resolve("data"));
    cli.run("export", folder.resolve("files")).expect(0);
    assertThat(folder.resolve("files/agents/filed.yaml")).content().contains("team: red");
    assertThat(cli.run("diff", folder.resolve("files")).expect(0)).isEmpty();

    admin.put("/v1/owners/agent/filed", "{team: blue}").expect(200);
    ann.get("/v1/agents/filed").expect(404);
    assertThat(admin.post("/v1/resources/check", check).json().at("/changes/0/action").asText())
        .isEqualTo("update");
  }

  @Test
  void aDefinitionWithoutAStoredOwnerBelongsToItsRecordedAuthor() throws Exception {
    admin.keyFor("service:red/ci", "").deploy("old-flow", "do: [{a: {set: {b: 1}}}]");
    admin
        .put("/v1/agents/old-owned", "{model: scripted/x, owner: 'user:bob', script: [{reply: x}]}")
        .expect(201);
    ann.put("/v1/agents/old-authored", REPLY).expect(201);
    ann.put("/v1/tools/old-tool", TOOL).expect(201);
    try (Connection connection = JournalChainReader.open(GATEWAY.database())) {
      Sql.update(connection, "delete from definition_owner where name like '%old-%'");
      Sql.update(connection, "update catalog_version set version = version + 1");
    }
    admin.put("/v1/tools/later", TOOL).expect(201);
    Map<String, String> teams =
        Map.of(
            "workflow/journey/old-flow",
            "red",
            "agent/old-owned",
            "blue",
            "agent/old-authored",
            "red",
            "tool/old-tool",
            "");
    for (var it : teams.entrySet()) {
      JsonNode owner = admin.get("/v1/owners/" + it.getKey()).expect(200).json();
      assertThat(owner.path("team").asText()).as(it.getKey()).isEqualTo(it.getValue());
      assertThat(owner.path("shared").asBoolean())
          .as(it.getKey())
          .isEqualTo(it.getValue().isEmpty());
    }
  }

  @Test
  void twoTeamsCanEvaluateTheSameFiles(@TempDir Path folder) throws Exception {
    admin.put("/v1/teams/green", "{members: ['user:gil'], models: ['scripted/*']}").expect(201);
    admin.put("/v1/teams/gold", "{members: ['user:ivy'], models: ['scripted/*']}").expect(201);
    Client gil = admin.keyFor("user:gil", "");
    gil.put("/v1/agents/exported", REPLY).expect(201);
    ask(gil, "exported");
    gil.post("/v1/suites/exported/cases", "sessions: [exported/s]");
    Path files = folder.resolve("files");
    CliSession.of(gil, folder.resolve("keys")).run("suites", "export", "exported", files).expect(0);
    for (Client member : List.of(gil, admin.keyFor("user:ivy", ""))) {
      assertThat(CliSession.of(member, folder.resolve("keys")).run("eval", files).expect(0))
          .contains("1 passed");
    }
  }

  @Test
  void aRequiredSuiteOfOneTeamNeitherBlocksNorIsNamedToAnother() throws Exception {
    bob.put(
            "/v1/agents/gate-hub",
            "{model: scripted/x, messages: ['gate-*'], script: [{reply: x}]}")
        .expect(201);
    ann.put("/v1/agents/gate-lent", REPLY).expect(201);
    ann.put("/v1/owners/agent/gate-lent", "{shared: true}").expect(200);
    bob.put("/v1/crews/gate-crew", "{process: round-robin, members: [gate-lent], maxTurns: 1}")
        .expect(201);
    bob.put("/v1/suites/blue-suite", "{}").expect(201);
    admin.put("/v1/agents/gate-hub/required-suite", "{suite: blue-suite}").expect(200);
    admin.put("/v1/crews/gate-crew/required-suite", "{suite: blue-suite}").expect(200);

    ann.put("/v1/agents/gate-red", REPLY).expect(201);
    bob.put("/v1/agents/gate-blue", REPLY).expect(409);
    assertThat(text(ann.put("/v1/agents/gate-lent", REPLY.replace("done", "other")).expect(409)))
        .doesNotContain("gate-crew", "blue-suite");
  }

  @Test
  void theScheduledRunsOfATransferredWorkflowBelongToItsNewTeam() throws Exception {
    ann.deploy("moved", "schedule: {on: {one: {with: {type: moved}}}}\ndo: [{a: {set: {b: 1}}}]");
    admin.put("/v1/owners/workflow/journey/moved", "{team: blue}").expect(200);
    admin
        .send(
            "POST",
            "/v1/events",
            "{\"specversion\": \"1.0\", \"id\": \"1\", \"source\": \"s\", \"type\": \"moved\"}",
            "Content-Type",
            "application/cloudevents+json")
        .expect(202);
    String runs = "/v1/runs?namespace=journey&workflow=moved";
    Eventually.get(
        "the new team sees the run", () -> bob.get(runs).json().path("items"), it -> !it.isEmpty());
    assertThat(ann.get(runs).expect(200).json().path("items")).isEmpty();
  }

  @Test
  void aDefinitionReachesTheTeamThatItsAuthorJoins() throws Exception {
    admin.keyFor("user:dora", "member").put("/v1/agents/early", REPLY).expect(201);
    admin.put("/v1/teams/green", "{members: ['user:dora']}").expect(201);
    admin.put("/v1/teams/green", "{members: ['user:eve']}");
    assertThat(admin.get("/v1/owners/agent/early").json().path("team").asText()).isEqualTo("green");
  }

  @Test
  void aMemberEvaluatesItsOwnCaseAndAnotherTeamSeesNoResult() throws Exception {
    ann.put(
            "/v1/agents/tested",
            "{model: scripted/x, tools: [echo], script: [{tool: echo}, {reply: done}]}")
        .expect(201);
    String run = Client.yaml(ask(ann, "tested")).path("run").asText();
    bob.post("/v1/suites/stolen/cases", "{runs: [" + run + "]}").expect(404);
    admin.post("/v1/suites/copied/cases", "{runs: [" + run + "]}").expect(403);
    ann.post("/v1/suites/checks/cases", "{runs: [" + run + "]}").expect(200);
    ann.put("/v1/agents/tested/draft", text(ann.get("/v1/agents/tested"))).expect(200);
    String evaluation =
        "/v1/evaluations/"
            + ann.post("/v1/suites/checks/evaluations", "{subject: {kind: agent, name: tested}}")
                .expect(201)
                .json()
                .path("id")
                .asText();
    ann.get(evaluation + "?wait=PT25S").expect(200);
    Client.Reply trials = ann.get(evaluation + "/trials");
    assertThat(trials.json().at("/items/0/status").asText()).as(text(trials)).isEqualTo("passed");
    for (String path : List.of("", "/trials", "/junit", "/trials/1/comparison")) {
      bob.get(evaluation + path).expect(404);
    }
    bob.put("/jobs/replay", "{replay: {suite: checks, case: any}}").expect(404);
  }

  @Test
  void aModelComparisonFollowsItsThread() throws Exception {
    try (RecordingService outside = RecordingService.open()) {
      outside.on("/model", _ -> StubOpenAiModel.says(SECRET));
      admin
          .put("/v1/providers/stub", "{kind: openai, baseUrl: '" + outside.url() + "/model'}")
          .expect(201);
      String thread =
          ann.post(
                  "/v1/chat/completions",
                  "{model: stub/m, messages: [{role: user, content: hello}]}")
              .expect(200)
              .header("Signalbox-Thread");
      String comparisons = "/v1/threads/" + thread + "/model-comparisons";
      String comparison = ann.post(comparisons, "{model: stub/m}").expect(201).header("Location");
      JsonNode ended = ann.get(comparison + "?wait=PT25S").expect(200).json();
      assertThat(ended.at("/turns/0/candidate").toString()).as(ended.toString()).contains(SECRET);
      bob.get(comparison).expect(404);
      bob.post(comparison + "/cancel", "{}").expect(404);
      bob.get(comparisons).expect(404);
      admin.post("/v1/suites/threads/cases", "{threads: ['" + thread + "']}").expect(403);
      ann.post("/v1/suites/threads/cases", "{threads: ['" + thread + "']}").expect(200);
      String evaluation =
          ann.post("/v1/suites/threads/evaluations", "{subject: {kind: recording}}")
              .expect(201)
              .header("Location");
      ann.get(evaluation + "?wait=PT25S").expect(200);
      assertThat(text(ann.get(evaluation + "/trials"))).contains("\"status\":\"passed\"");
    }
  }

  @Test
  void aToolSaysWhetherItsCallsNeedApproval() throws Exception {
    admin
        .put(
            "/v1/policies/needs",
            """
        {mode: enforce, rules: [
          {effect: ask, tools: [need.always], when: 'tool.risk == "read"', approvers: ['role:admin']},
          {effect: ask, tools: [need.never], when: 'tool.risk == "write"', approvers: ['role:admin']},
          {effect: ask, tools: [need.conditional], when: 'arguments.amount > 5', approvers: ['role:admin']},
          {effect: deny, tools: [need.denied]}]}""")
        .expect(201);
    for (String need : List.of("always", "never", "conditional", "denied")) {
      admin.put("/v1/tools/need." + need, TOOL).expect(201);
      Client.Reply tool = admin.get("/v1/tools/need." + need);
      assertThat(tool.json().at("/approvalNeed/when").asText()).isEqualTo(need);
      admin.put("/v1/tools/need." + need, text(tool)).expect(200);
    }
  }
}
