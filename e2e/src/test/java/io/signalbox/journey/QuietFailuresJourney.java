package io.signalbox.journey;

import static io.signalbox.journey.RepairJourney.putTool;
import static io.signalbox.journey.RepairJourney.step;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.journey.RecordingService.Said;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Checks that a failure which no caller sees is announced at once, and calm traffic is not. */
@Tag("long")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init")
class QuietFailuresJourney {
  @RegisterExtension static final LiveGateway GATEWAY = new LiveGateway(LiveGateway.masterKey());

  private static final String ASK =
      "do: [{sign: {call: approval, with: {title: Sign, approvers: [%s], quorum: %d, onReject: fail}}}]";

  private final ProblemWatcher problems = new ProblemWatcher(GATEWAY);
  private Client admin;
  private RecordingService outside;

  @BeforeAll
  void define() throws Exception {
    admin = GATEWAY.client();
    outside = RecordingService.open().on("/", _ -> Said.json(401, "{}"));
    outside.on("/notices", _ -> Said.json(200, "{}"));
    admin.put("/v1/secrets/hook", "{value: signing-key}").expect(201);
    admin.put("/v1/secrets/git", "{value: journey-secret}").expect(201);
    admin
        .put(
            "/v1/channels/problems",
            "{kind: webhook, config: {url: '%s/notices', secret: hook}}".formatted(outside.url()))
        .expect(201);
  }

  @AfterAll
  void close() {
    outside.close();
  }

  @Test
  void theFirstFailureIsAnnouncedOnlyIfItEndsARunWithoutACaller() throws Exception {
    for (String name : List.of("timed", "triggered", "called", "caught")) {
      putTool(admin, outside, name, "write", "ask");
    }
    String onEvent = "schedule: {on: {one: {with: {type: order.placed}}}}\n";
    admin.deploy("timed", "schedule: {every: PT1H}\ndo: [%s]".formatted(step("timed")));
    admin.deploy("triggered", onEvent + "do: [{add: {set: {n: '${ null * 2 }'}}}]");
    admin.deploy("called", "do: [%s]".formatted(step("called")));
    admin.deploy(
        "caught",
        onEvent
            + "do: [{safe: {try: [%s], catch: {}}}]"
                .formatted("{pay: {call: tool, with: {tool: caught, arguments: {}}}}"));
    problems.sql("update schedule set next_at = now() where name = 'timed'");
    admin.ended(admin.start("called", ""));
    publish("order.placed");

    for (String name : List.of("timed", "triggered", "called", "caught")) {
      problems.await("workflow=journey/" + name, it -> it.path("runs").asInt() == 1);
    }
    assertThat(
            countNotices("journey/timed", "journey/triggered", "journey/called", "journey/caught"))
        .containsExactly(1L, 1L, 0L, 0L);
  }

  @Test
  void aResubmittedEventIsRepairedOnceAndTheNextOutageIsAnnounced() throws Exception {
    putTool(admin, outside, "stock", "read", "idempotent");
    admin.deploy(
        "gifts",
        "schedule: {on: {one: {with: {type: gift}}}}\n"
            + "do: [{look: {call: tool, with: {tool: stock, arguments: {}}}}]");
    publishGift("1", "a");
    publishGift("2", "b");
    publishGift("3", "b");
    JsonNode problem = problems.await("tool=stock", it -> it.path("unfinishedRuns").asInt() == 3);
    String path = "/v1/problems/" + problem.path("id").asText() + "/repair";
    JsonNode preview = admin.post(path, "{dryRun: true}").json();
    assertThat(preview.findValuesAsText("leftOut")).containsExactly("duplicate");
    assertThat(preview.findValuesAsText("order")).containsExactlyInAnyOrder("a", "b", "b");

    outside.on("/stock", _ -> Said.json(200, "{}"));
    // The second repair only skips the duplicate.
    for (int i = 0; i < 2; i++) {
      admin.post(path, "{}").expect(202);
      Eventually.get("the repair's end", () -> admin.get(path).json(), it -> it.has("endedAt"));
      assertThat(countNotices("journey/gifts")).containsExactly(1L);
    }

    outside.on("/stock", _ -> Said.json(401, "{}"));
    publishGift("4", "c");
    publishGift("5", "d");
    problems.await("tool=stock", it -> it.path("unfinishedRuns").asInt() == 3);
    assertThat(countNotices("journey/gifts")).containsExactly(2L);
  }

  private void publishGift(String id, String order) throws Exception {
    var event = ExternalEventPublisher.event("gift-" + id, "gift", "{order: %s}".formatted(order));
    new ExternalEventPublisher(admin).send(event).expect(202);
  }

  @Test
  void eachStartByATimerIsRepaired() throws Exception {
    putTool(admin, outside, "export", "read", "idempotent");
    admin.deploy(
        "export",
        "schedule: {every: PT1H}\ndo: [{look: {call: tool, with: {tool: export, arguments: {}}}}]");
    String id = "";
    for (int runs : List.of(1, 2)) {
      problems.sql("update schedule set next_at = now() where name = 'export'");
      JsonNode problem =
          problems.await("tool=export", it -> it.path("unfinishedRuns").asInt() == runs);
      id = problem.path("id").asText();
    }
    JsonNode preview = admin.post("/v1/problems/" + id + "/repair", "{dryRun: true}").json();
    assertThat(preview.findValuesAsText("action")).containsExactly("continue", "continue");
  }

  @Test
  void aRejectionIsNoProblem() throws Exception {
    admin.deploy(
        "rejected",
        "schedule: {on: {one: {with: {type: request.made}}}}\n" + ASK.formatted("'role:admin'", 1));
    publish("request.made");
    JsonNode run =
        Eventually.get(
            "the run has started",
            () -> admin.get("/v1/runs?namespace=journey&workflow=rejected").json().at("/items/0"),
            it -> it.has("id"));
    String id = run.path("id").asText();
    String approval = admin.waiting(id, "approval").at("/waitingFor/0/id").asText();
    admin.post("/v1/approvals/" + approval + "/decisions", "decision: reject").expect(200);
    assertThat(admin.ended(id).path("status").asText()).isEqualTo("faulted");
    problems.awaitIdle();
    assertThat(problems.list("workflow=journey/rejected")).isEmpty();
  }

  @Test
  void anOutageIsOneProblemWhoseRepairCoversEveryWorkflow() throws Exception {
    putTool(admin, outside, "bank", "write", "ask");
    List<String> names = List.of("bank-a", "bank-b", "bank-c");
    for (String name : names) {
      admin.deploy(name, "do: [%s]".formatted(step("bank")));
      admin.ended(admin.start(name, "input: {n: %s}".formatted(name)));
    }
    problems.await("tool=bank&state=watching", it -> it.path("runs").asInt() == 3);
    admin.ended(admin.start("bank-a", "input: {n: 4}"));
    admin.ended(admin.start("bank-b", "input: {n: 5}"));
    JsonNode problem = problems.await("tool=bank", it -> it.has("openedAt"));
    assertThat(problem.path("title").asText()).contains("and 2 others: bank fails");
    for (String name : names) {
      assertThat(problems.list("workflow=journey/" + name))
          .extracting(it -> it.path("id").asText() + it.at("/subject/name").asText())
          .containsExactly(problem.path("id").asText() + "journey/" + name);
    }
    assertThat(countNotices("journey/bank-")).containsExactly(1L);
    String path = "/v1/problems/" + problem.path("id").asText() + "/repair";
    assertThat(admin.post(path, "{dryRun: true}").json().findValuesAsText("action"))
        .hasSize(5)
        .containsOnly("continue");
  }

  @Test
  void failuresBetweenWhichTheToolWorksAreNoOutage() throws Exception {
    putTool(admin, outside, "post", "write", "ask");
    outside.on("/post", it -> Said.json(it.body().contains("post-good") ? 200 : 401, "{}"));
    for (String name : List.of("post-a", "post-good", "post-b")) {
      admin.deploy(name, "do: [%s]".formatted(step("post")));
      admin.ended(admin.start(name, "input: {n: %s}".formatted(name)));
      problems.awaitIdle();
    }
    assertThat(problems.list("tool=post")).hasSize(2);
  }

  @Test
  void aLeadChoosesTheChannelAndSeesWhoWasToldButNoErrorOfAPersonsRun() throws Exception {
    String team = "{leads: ['user:ida'], members: ['user:max'], tools: [ship]%s}";
    admin.put("/v1/teams/ship", team.formatted("")).expect(201);
    String channel = "{url: '%s/notices', secret: hook}".formatted(outside.url());
    admin.put("/v1/channels/dock", "{kind: webhook, config: %s}".formatted(channel)).expect(201);
    putTool(admin, outside, "ship", "write", "ask");
    outside.on("/ship", _ -> Said.json(422, "{\"error\":\"carrier account suspended\"}"));
    Client lead = admin.keyFor("user:ida", "");
    assertThat(lead.get("/v1/me/choices").json().path("channels").toString()).contains("dock");
    assertThat(lead.get("/v1/me/choices").json().path("roles").toString())
        .doesNotContain("customs");
    admin.keyFor("user:zoe", "customs");
    assertThat(lead.get("/v1/me/choices").json().path("roles").toString()).contains("customs");
    admin.put("/v1/roles/viewer", "permissions: ['run:read', 'tool:none:call']").expect(201);
    assertThat(admin.keyFor("service:viewer", "viewer").get("/v1/me/choices").json())
        .allMatch(JsonNode::isEmpty);
    lead.put("/v1/teams/ship", team.formatted(", warn: {percent: 99}")).problem(403);
    lead.put("/v1/teams/ship", team.formatted(", warn: {channels: [problems]}")).expect(201);
    lead.put("/v1/teams/ship", team.formatted(", warn: {channels: [dock]}")).expect(201);
    assertThat(
            admin
                .put("/v1/teams/ship?keepLeadChanges=true", team.formatted(""))
                .json()
                .at("/warn/channels/0")
                .asText())
        .isEqualTo("dock");

    admin.deploy("ship", "do: [%s]".formatted(step("ship")));
    Client shop = admin.keyFor("service:ship/shop", "");
    for (int i = 0; i < 5; i++) {
      shop.ended(shop.start("ship", "input: {n: %d}\nonBehalfOf: c%d".formatted(i, i % 4)));
    }
    JsonNode row =
        problems.await(
            "team=ship&overview=true",
            it -> it.at("/told/0/delivery").asText().equals("delivered"));
    assertThat(row.path("told")).isEqualTo(Client.yaml("[{channel: dock, delivery: delivered}]"));
    assertThat(row.at("/error/text").asText()).contains("carrier account suspended");
    assertThat(row.path("customerCount").asInt()).isEqualTo(4);
    assertThat(row.at("/trend/runs/23").asInt()).isEqualTo(5);
    assertThat(problems.list("team=ship")).noneMatch(it -> it.has("error"));

    admin.put("/v1/teams/ship", team.formatted(", warn: {channels: [problems]}")).expect(201);
    lead.put("/v1/teams/ship", team.formatted("")).problem(403);

    admin.put("/v1/access-settings", "{separation: teams}");
    try {
      Client member = admin.keyFor("user:max", "");
      member.ended(member.start("ship", "input: {n: 9}"));
      JsonNode problem = problems.await("team=ship", it -> it.path("runs").asInt() == 6);
      String path = "/v1/problems/" + problem.path("id").asText();
      String own = member.get(path).expect(200).json().at("/error/run").asText();
      for (Client other : List.of(lead, admin)) {
        assertThat(other.get(path).json().at("/error/run").asText()).isNotEmpty().isNotEqualTo(own);
      }
    } finally {
      admin.put("/v1/access-settings", "{separation: 'off'}");
    }
  }

  @Test
  void aRefusedStartAndAHookWithoutItsSecretAreAnnounced() throws Exception {
    admin.deploy("lost", "schedule: {every: PT1H}\ndo: [{note: {set: {n: 1}}}]");
    problems.sql(
        "update schedule set next_at = now(), claimed_until = now(), digest = 'gone' where name = 'lost'");
    admin.put("/v1/teams/bare", "{}").expect(201);
    admin.put("/v1/hooks/bare", "{type: github, secret: missing, teams: [bare]}").expect(201);
    admin.as("").post("/v1/hooks/bare", "{}").problem(503);
    problems.await("team=bare", it -> it.has("openedAt"));
    problems.await("workflow=journey/lost", it -> it.has("openedAt"));
    assertThat(countNotices("hook:bare cannot use its secret", "journey/lost was not started"))
        .containsExactly(1L, 1L);
  }

  @Test
  void aKnownKeyOrHookThatIsRefusedIsAnnouncedButAStrangerIsNot() throws Exception {
    for (String team : List.of("expired", "revoked", "signed", "unsigned", "person")) {
      admin.put("/v1/teams/" + team, "{members: ['user:%s']}".formatted(team)).expect(201);
    }
    for (String team : List.of("signed", "unsigned")) {
      admin
          .put("/v1/hooks/" + team, "{type: github, secret: git, teams: [%s]}".formatted(team))
          .expect(201);
    }
    List<Client> holders =
        List.of(
            admin.keyFor("user:person", ""),
            admin.keyFor("service:expired/shop", ""),
            admin.keyFor("service:revoked/shop", ""));
    problems.sql(
        "update api_key set expires_at = now() where principal in ('service:expired/shop', 'user:person')");
    problems.sql("update api_key set revoked_at = now() where principal = 'service:revoked/shop'");
    admin.as("sbk_unknown").get("/v1/runs").problem(401);
    admin.as("").post("/v1/hooks/unsigned", "{}").problem(401);
    for (Client holder : holders) {
      holder.get("/v1/runs").problem(401);
    }
    String[] headers = GitHubWebhookSigner.headers("1", "push", GitHubWebhookSigner.sign("other"));
    admin.as("").send("POST", "/v1/hooks/signed", "{}", headers).problem(401);

    for (String team : List.of("expired", "revoked", "signed")) {
      problems.await("team=" + team, it -> it.has("openedAt"));
    }
    assertThat(
            countNotices(
                "service:expired/shop uses an expired key",
                "service:revoked/shop uses a revoked key",
                "hook:signed gets deliveries with a wrong signature",
                "person"))
        .containsExactly(1L, 1L, 1L, 0L);
    assertThat(problems.list("team=unsigned")).isEmpty();
  }

  @Test
  void aRunThatWaitsInVainIsAnnouncedButAnOrdinaryWaitIsNot() throws Exception {
    admin.put("/v1/teams/desk", "{leads: ['user:lea']}").expect(201);
    admin.keyFor("user:olga", "officer");
    admin.deploy("vacant", ASK.formatted("'role:treasurer'", 1));
    admin.deploy("short", ASK.formatted("'role:officer'", 2));
    admin.deploy("staffed", ASK.formatted("'role:officer', 'role:team:desk'", 2));
    for (String name : List.of("vacant", "vacant", "short", "staffed")) {
      admin.waiting(admin.start(name, ""), "approval");
    }
    // The generated admin key may decide its own request, but it has only one vote.
    admin.deploy("own", ASK.formatted("'role:admin'", 1));
    admin.deploy("pair", ASK.formatted("'role:admin'", 2));
    admin.waiting(admin.start("own", ""), "approval");
    admin.waiting(admin.start("pair", ""), "approval");
    // The admin key has only the first role.
    admin.deploy("operated", ASK.formatted("'role:gateway-operator'", 1));
    admin.deploy("unoperated", ASK.formatted("'role:operator'", 1));
    Client member = admin.keyFor("user:mia", "");
    for (String name : List.of("operated", "unoperated")) {
      admin.waiting(member.start(name, ""), "approval");
    }
    admin.deploy("blocked", "schedule: {after: PT1S}\n" + ASK.formatted("'role:officer'", 1));
    admin.deploy("resting", "schedule: {after: PT1S}\ndo: [{rest: {wait: PT1H}}]");
    for (String name : List.of("blocked", "resting")) {
      Eventually.get(
          "the scheduled run waits",
          () -> admin.get("/v1/runs?status=waiting&namespace=journey&workflow=" + name).json(),
          it -> !it.path("items").isEmpty());
    }
    problems.awaitIdle();
    problems.sql(
        "update approval_view set requested_at = now() - interval '10 seconds'; update schedule set last_at = now() - interval '6 minutes' where kind = 'after'");

    for (String name : List.of("vacant", "short", "pair", "unoperated", "blocked")) {
      problems.await("workflow=journey/" + name, it -> it.has("openedAt"));
    }
    assertThat(
            countNotices(
                "journey/vacant waits for an approval that lacks approvers",
                "journey/short waits for an approval that lacks approvers",
                "journey/blocked blocks its schedule",
                "journey/staffed",
                "journey/operated",
                "journey/resting"))
        .containsExactly(1L, 1L, 1L, 0L, 0L, 0L);
    assertThat(problems.list("workflow=journey/vacant&overview=true").toString())
        .contains("Too few people can decide for role:");
    assertThat(problems.list("workflow=journey/own")).isEmpty();

    // Runs that wait for the same approver have not failed.
    problems.await("workflow=journey/vacant", it -> it.path("runs").asInt() == 2);
    JsonNode vacant = admin.get("/v1/runs?namespace=journey&workflow=vacant").json();
    String path = "/v1/runs/" + vacant.at("/items/0/id").asText() + "/diagnosis";
    JsonNode diagnosis = admin.get(path).expect(200).json();
    assertThat(diagnosis.path("problems")).hasSize(1);
    assertThat(diagnosis.at("/alike/count").asInt(-1)).isZero();
  }

  private void publish(String type) throws Exception {
    admin
        .send(
            "POST",
            "/v1/events",
            "{\"specversion\":\"1.0\",\"id\":\"%1$s\",\"source\":\"/shop\",\"type\":\"%1$s\"}"
                .formatted(type),
            "Content-Type",
            "application/cloudevents+json")
        .expect(202);
  }

  /** Returns how many notices contain each of the texts. */
  private List<Long> countNotices(String... texts) throws Exception {
    problems.awaitIdle();
    var notices = outside.received("/notices");
    return List.of(texts).stream()
        .map(text -> notices.stream().filter(it -> it.body().contains(text)).count())
        .toList();
  }
}
