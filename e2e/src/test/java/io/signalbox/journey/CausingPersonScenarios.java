package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;

/** Checks that work is held against the person who caused it, in a separated team of its own. */
final class CausingPersonScenarios {
  private static final String ON_EVENT = "schedule: {on: {one: {with: {type: %s}}}}\n";

  private final Client admin;
  private final String team;
  private final Client member;
  private final Client colleague;
  private final Client lead;
  private final String asks;

  CausingPersonScenarios(Client admin, String team) throws Exception {
    this.admin = admin;
    this.team = team;
    admin
        .put(
            "/v1/teams/" + team,
            "{members: ['%s', '%s'], leads: ['%s'], models: ['openai/*'], tools: [%s], memberBudget: 1/month}"
                .formatted(id("member"), id("colleague"), id("lead"), team))
        .expect(201);
    member = admin.keyFor(id("member"), "");
    colleague = admin.keyFor(id("colleague"), "");
    lead = admin.keyFor(id("lead"), "");
    asks =
        "do: [{ask: {call: approval, with: {title: Pay, approvers: ['role:team:%s']}}}]"
            .formatted(team);
  }

  private String address(String name) {
    return name + "@" + team + ".example";
  }

  private String id(String name) {
    return "user:" + address(name);
  }

  private void publish(Client by, String type) throws Exception {
    by.post(
            "/v1/events",
            "{specversion: '1.0', id: '%s', source: test, type: %s}"
                .formatted(UUID.randomUUID(), type))
        .expect(202);
  }

  /** Waits for a run of the workflow that the list attributes to this person. */
  private String runCausedBy(String workflow, String name) throws Exception {
    return Eventually.get(
            "a run of " + workflow + " is caused by " + name,
            () ->
                admin
                    .get("/v1/runs?workflow=" + workflow)
                    .json()
                    .path("items")
                    .valueStream()
                    .filter(it -> it.path("causedBy").findValuesAsText("person").contains(id(name)))
                    .map(it -> it.path("id").asText())
                    .findFirst(),
            Optional::isPresent)
        .orElseThrow();
  }

  private Client.Reply approve(Client by, String run) throws Exception {
    admin.waiting(run, "approval");
    return by.post(
        "/v1/approvals/%s/decisions".formatted(admin.run(run).at("/waitingFor/0/id").asText()),
        "decision: approve");
  }

  private void assertBarred(Client by, String run) throws Exception {
    assertThat(approve(by, run).problem(403).path("rule").asText()).isEqualTo("approval-four-eyes");
  }

  void publishersCannotApprove() throws Exception {
    lead.deploy("caused-child", asks);
    lead.deploy(
        "caused-parent",
        ON_EVENT.formatted("relayed")
            + "do: [{a: {run: {workflow: {namespace: journey, name: caused-child, version: 1.0.0}}}}]");
    lead.deploy(
        "caused-relay",
        "schedule: {on: {all: [{with: {type: half}}, {with: {type: rest}}]}}\ndo: [{a: {emit: {event: {with: {source: 'https://example.com', type: relayed}}}}}]");
    publish(member, "half");
    publish(colleague, "rest");

    String child = runCausedBy("caused-child", "member");
    assertBarred(member, child);
    assertBarred(colleague, child);
    approve(lead, child).expect(200);
    JsonNode relay = admin.run(runCausedBy("caused-relay", "member"));
    assertThat(relay.path("causedBy").findValuesAsText("via")).containsExactly("event", "event");
    assertThat(relay.path("input").toString() + relay.path("owner")).doesNotContain("causedBy");
  }

  void aLeadAndTheirKeyAreOnePerson() throws Exception {
    JsonNode key =
        lead.post("/v1/keys", "principal: 'service:%s/bot'".formatted(team)).expect(201).json();
    assertThat(key.path("issuedBy").asText()).isEqualTo(id("lead"));
    Client bot = admin.as(key.path("secret").asText());
    lead.deploy(team, asks);

    String run = bot.start(team, "");
    assertBarred(lead, run);
    assertBarred(bot, lead.start(team, ""));
    approve(bot, member.start(team, "")).expect(200);
    assertThat(admin.get("/v1/people/" + id("lead")).json().at("/owned/issuedKeys/0/id"))
        .isEqualTo(key.path("id"));
    lead.deploy("two-votes", asks.replace("title:", "quorum: 2, title:"));
    assertThat(approve(bot, member.start("two-votes", "")).problem(403).path("rule").asText())
        .isEqualTo("approval-one-voice");
    // Two calls would exceed the lead's own allowance.
    TeamSpendingJourney.ask(bot, "dear", "one").expect(200);
    TeamSpendingJourney.ask(bot, "dear", "two").expect(200);

    Client rotated =
        admin.as(
            admin
                .post("/v1/keys/%s/rotate".formatted(key.path("id").asText()), "{}")
                .expect(201)
                .json()
                .path("secret")
                .asText());
    String free = rotated.start(team, "");
    admin.waiting(free, "approval");
    String fork =
        bot.post(
                "/v1/runs/%s/fork".formatted(free),
                "atSeq: " + admin.history(free).getLast().path("seq"))
            .json()
            .path("id")
            .asText();
    assertBarred(lead, fork);
    approve(lead, free).expect(200);
  }

  void anEventSpendsItsPublishersAllowance() throws Exception {
    lead.put("/v1/agents/" + team, "{model: openai/dear, limits: {maxOutputTokens: 5}}")
        .expect(201);
    lead.deploy(
        team,
        ON_EVENT.formatted(team)
            + "do: [{a: {call: agent, with: {agent: %s, message: hi}}}]".formatted(team));
    TeamSpendingJourney.ask(member, "dear", "all that I have").expect(200);
    publish(member, team);
    publish(colleague, team);

    assertThat(admin.ended(runCausedBy(team, "member")).path("error").toString())
        .contains("team:" + team + ":member");
    admin.completed(runCausedBy(team, "colleague"));
    TeamSpendingJourney.ask(colleague, "dear", "more").expect(429);
  }

  void aSumFollowsThePerson(RecordingService shop) throws Exception {
    shop.on("/repay", _ -> RecordingService.Said.json(200, "{}"));
    admin
        .put(
            "/v1/tools/" + team,
            "{kind: http, description: d, risk: write, action: {amount: /amount}, config: {method: post, url: '%s/repay'}}"
                .formatted(shop.url()))
        .expect(201);
    admin
        .put(
            "/v1/policies/" + team,
            "rules: [{id: daily, effect: deny, tools: [%1$s], when: \"history.sum('%1$s', duration('24h')) + arguments.amount > 500\"}]"
                .formatted(team))
        .expect(201);
    lead.deploy(
        team,
        ON_EVENT.formatted(team)
            + "do: [{a: {call: tool, with: {tool: %s, arguments: {amount: 300}}}}]"
                .formatted(team));
    Client bot =
        admin.as(
            lead.post("/v1/keys", "principal: 'service:%s'".formatted(team))
                .json()
                .path("secret")
                .asText());

    refund(member, "a").expect(200);
    refund(member, "b").expect(403);
    refund(colleague, "a").expect(403);
    publish(member, team);
    assertThat(admin.ended(runCausedBy(team, "member")).at("/error/rule").asText())
        .contains("daily");
    publish(colleague, team);
    admin.completed(runCausedBy(team, "colleague"));
    refund(colleague, "c").expect(403);
    refund(bot, "d").expect(200);
    refund(bot, "e").expect(200);
    assertThat(shop.received("/repay")).hasSize(4);
  }

  private Client.Reply refund(Client by, String customer) throws Exception {
    return by.post(
        "/v1/tools/%s/call".formatted(team),
        "arguments: {amount: 300}",
        "Signalbox-On-Behalf-Of",
        customer);
  }

  void aLeaversScheduleWaitsForALead() throws Exception {
    member.deploy(team, "schedule: {every: PT1S}\n" + asks);
    assertBarred(member, runCausedBy(team, "member"));
    String person = "/v1/people/" + id("member");
    JsonNode owned = admin.send("DELETE", person, "").expect(200).json().path("owned");
    assertThat(owned.at("/schedules/0/status").asText()).isEqualTo("active");
    assertThat(owned.path("runs")).isNotEmpty();
    String listed = team + " runs for " + id("member");
    assertThat(admin.get("/v1/unsafe-states").expect(200).response().body()).contains(listed);
    admin.post("/v1/freezes", "{scope: '%s', reason: left}".formatted(id("member"))).expect(201);
    Eventually.get(
        "a run is frozen",
        () -> admin.run(runCausedBy(team, "member")).at("/waitingFor/0/kind").asText(),
        "freeze"::equals);

    assertThat(
            admin
                .send("DELETE", person + "?schedules=pause", "")
                .expect(200)
                .json()
                .at("/owned/schedules/0/status")
                .asText())
        .isEqualTo("paused");
    assertThat(admin.get("/v1/unsafe-states").expect(200).response().body()).doesNotContain(listed);
    Instant paused = Instant.parse(schedule(team).path("pausedAt").asText());
    colleague.deploy("clock", "schedule: {every: PT1S}\ndo: [{a: {set: {b: 1}}}]");
    Eventually.get(
        "another schedule fires",
        () -> schedule("clock").path("lastAt").asText(paused.toString()),
        it -> Instant.parse(it).isAfter(paused.plusSeconds(2)));
    assertThat(Instant.parse(schedule(team).path("lastAt").asText()))
        .isBefore(paused.plusSeconds(1));
    unschedule("clock");
    unschedule(team);
    colleague.send("DELETE", "/v1/workflows/journey/%s/2.0.0".formatted(team), "").expect(204);
    assertThat(schedule(team).has("pausedAt")).as("paused after a rollback").isTrue();

    String adopt = "/v1/schedules/journey/%s/adopt".formatted(team);
    colleague.post(adopt, "{}").problem(403);
    lead.post("/v1/schedules/journey/clock/adopt", "{}").problem(404);
    lead.post(adopt, "{}").expect(200);
    assertThat(schedule(team).path("runsFor").asText()).isEqualTo(id("lead"));
    String run = runCausedBy(team, "lead");
    unschedule(team);
    assertBarred(lead, run);
    approve(colleague, run).expect(200);
    admin.completed(run);
  }

  private JsonNode schedule(String name) throws Exception {
    return lead.get("/v1/schedules")
        .expect(200)
        .json()
        .path("items")
        .valueStream()
        .filter(it -> it.at("/workflow/name").asText().equals(name))
        .findFirst()
        .orElseThrow();
  }

  private void unschedule(String name) throws Exception {
    colleague
        .post(
            "/v1/workflows",
            "{document: {dsl: 1.0.3, namespace: journey, name: %s, version: 2.0.0}, do: [{a: {set: {b: 1}}}]}"
                .formatted(name))
        .expect(201);
  }

  void anErasureSparesApprovedRuns() throws Exception {
    lead.deploy(team, ON_EVENT.formatted(team) + asks);
    String input = "input: {mail: '%s'}".formatted(address("member"));
    String approved = approvedBy(member, colleague.start(team, ""));
    String doubtful = approvedBy(member, colleague.start(team, input));
    String mentions = approvedBy(lead, colleague.start(team, input));

    publish(member, team);
    String triggered = approvedBy(lead, runCausedBy(team, "member"));
    String own = approvedBy(lead, member.start(team, ""));
    String thread =
        TeamSpendingJourney.ask(member, "gpt-5-mini", "private")
            .expect(200)
            .header("Signalbox-Thread");
    lead.put("/v1/agents/" + team, "{model: scripted/x, script: [{reply: done}]}").expect(201);
    for (Client it : List.of(member, colleague)) {
      it.post("/v1/agents/%s/sessions/chat/messages".formatted(team), "content: hello").expect(200);
    }
    String memory = "/v1/memory/person:" + address("member");
    member.post(memory, "text: Write to " + address("member")).expect(201);
    String byPerson = "person: '%s'".formatted(address("member").toUpperCase(Locale.ROOT));
    String byValue = "value: '%s'".formatted(address("member"));

    JsonNode preview = erase(byPerson + ", dryRun: true");
    assertThat(preview.path("selected").toString())
        .contains(own, triggered, thread, "chat~" + id("member"), "memory")
        .doesNotContain(approved, doubtful, mentions, id("colleague"));
    assertThat(erase(byValue + ", dryRun: true").path("selected").findValuesAsText("run"))
        .contains(own, mentions)
        .doesNotContain(approved, doubtful);
    assertThat(preview.path("erased")).isEmpty();
    assertThat(member.get(memory).json().path("items")).hasSize(1);
    assertThat(admin.run(own).toString() + admin.run(mentions)).doesNotContain("[erased]");

    assertThat(erase(byPerson).path("erased").findValuesAsText("run"))
        .containsAll(preview.path("selected").findValuesAsText("run"));
    assertThat(erase(byPerson + ", dryRun: true").path("selected")).isEmpty();
    JsonNode erased = erase(byValue);
    assertThat(erased.path("erased").findValuesAsText("run")).containsExactly(mentions);
    assertThat(erased.path("refused").findValuesAsText("run")).containsExactly(doubtful);
    assertThat(admin.run(own).toString()).contains("[erased]");
    assertThat(admin.run(approved).toString() + admin.run(doubtful)).doesNotContain("[erased]");
    admin.post("/v1/audit/erasures", "{person: misspelled, reason: asked}").problem(409);
  }

  private String approvedBy(Client approver, String run) throws Exception {
    approve(approver, run).expect(200);
    admin.completed(run);
    return run;
  }

  private JsonNode erase(String selection) throws Exception {
    return admin
        .post("/v1/audit/erasures", "{reason: asked, " + selection + "}")
        .expect(200)
        .json();
  }
}
