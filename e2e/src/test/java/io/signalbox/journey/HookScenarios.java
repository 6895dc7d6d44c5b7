package io.signalbox.journey;

import static io.signalbox.journey.TeamSpendingJourney.column;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.runtime.storage.Sql;
import java.util.List;
import java.util.concurrent.FutureTask;

/** What teams do with inbound webhooks in {@link TeamSpendingJourney}, where they are separated. */
record HookScenarios(LiveGateway gateway, Client admin) {
  private static final String SECRET = "{value: journey-secret}";

  /** Creates a team with a hook named team-NAME--git, and returns its lead. */
  private Client team(String name) throws Exception {
    String people =
        "{leads: ['user:%1$s-lead', 'user:%1$s-deputy'], members: ['user:%1$s-dev']}"
            .formatted(name);
    admin.put("/v1/teams/" + name, people).expect(201);
    Client lead = admin.keyFor("user:" + name + "-lead", "");
    String own = "team-" + name + "--git";
    lead.put("/v1/secrets/" + own, SECRET).expect(201);
    assertThat(lead.put("/v1/hooks/" + own, hook(own, "")).expect(201).json().get("warnings"))
        .isNull();
    return lead;
  }

  private static String hook(String secret, String teams) {
    return "{type: github, secret: %s, teams: [%s]}".formatted(secret, teams);
  }

  private Client.Reply deliver(String hook, String id, String event) throws Exception {
    String[] headers = GitHubWebhookSigner.headers(id, event, GitHubWebhookSigner.sign("{}"));
    return admin.as("").send("POST", "/v1/hooks/" + hook, "{}", headers);
  }

  /** Starts a run that collects the IDs of the pushes that it hears before a ping. */
  private static String listen(Client lead, String name) throws Exception {
    lead.deploy(
        name,
        """
        do:
          - hear:
              listen:
                read: envelope
                to: {any: [{with: {type: com.github.push}}], until: {one: {with: {type: com.github.ping}}}}
              output: {as: '${ map(select(.type == "com.github.push") | .id) }'}
        """);
    String run = lead.start(name, "");
    lead.waiting(run, "event");
    return run;
  }

  private static List<String> heard(Client lead, String run) throws Exception {
    return lead.completed(run).path("output").valueStream().map(JsonNode::asText).toList();
  }

  void audiences() throws Exception {
    Client oak = team("oak");
    Client elm = team("elm");
    Client ash = team("oak-eu");
    admin.put("/v1/secrets/git", SECRET).expect(201);
    admin.put("/v1/hooks/two", hook("git", "oak-eu, elm")).expect(201);
    admin.put("/v1/hooks/all", hook("git", "")).expect(201);
    String ofOak = listen(oak, "oak-listens");
    String ofElm = listen(elm, "elm-listens");
    String ofAsh = listen(ash, "ash-listens");
    for (String hook : List.of("team-oak--git", "team-elm--git", "default/two", "set", "all")) {
      assertThat(deliver(hook, "1", "push").expect(202).json().path("fresh").asBoolean()).isTrue();
      assertThat(deliver(hook, "1", "push").expect(202).json().path("fresh").asBoolean()).isFalse();
    }
    deliver("other/all", "2", "push").problem(404);
    deliver("other/set", "2", "push").problem(404);
    deliver("abroad", "2", "push").expect(202);
    deliver("all", "3", "ping").expect(202);
    assertThat(heard(oak, ofOak)).containsExactly("team-oak--git:1", "set:1", "1");
    assertThat(heard(elm, ofElm)).containsExactly("team-elm--git:1", "two:1", "1");
    assertThat(heard(ash, ofAsh)).containsExactly("two:1", "1");

    assertThat(column(admin, "/v1/hooks", "name")).contains("set", "two").doesNotContain("abroad");
    admin.put("/v1/hooks/set", hook("git", "")).problem(409);
    assertThat(admin.put("/v1/hooks/abroad", hook("gti", "oka")).expect(201).json().toString())
        .contains("no team 'oka'", "secret 'gti'");
    assertThat(admin.get("/v1/hooks/abroad").json().path("path").asText())
        .isEqualTo("/v1/hooks/default/abroad");
  }

  void management() throws Exception {
    Client lead = team("fig");
    Client other = team("yew");
    String own = "team-fig--git";
    String path = "/v1/hooks/" + own;
    AuditLogReader.audited(gateway.database(), "hooks.put", "user:fig-lead", own, "new.type");
    assertThat(column(lead, "/v1/hooks", "path")).containsExactly(path);
    lead.put(path, lead.get(path).json().toString()).expect(200);
    lead.put(path, hook(own, "fig, yew")).problem(422);
    lead.put(path, hook("team-yew--git", "")).problem(422);
    lead.put(path, hook("git", "")).problem(422);
    lead.put(path, "{type: gitlab}").problem(422);
    lead.put("/v1/hooks/company", hook("git", "fig")).problem(403);
    admin.put("/v1/hooks/company", hook(own, "")).problem(422);
    admin.keyFor("user:fig-dev", "").put(path, hook(own, "")).problem(403);
    other.put(path, hook(own, "")).problem(403);
    other.get(path).problem(404);
    other.send("DELETE", path, "").problem(404);

    // An administrator's event keeps its ID, as a delivery does.
    String event =
        "{\"specversion\": \"1.0\", \"id\": \"9\", \"type\": \"t\", \"source\": \"urn:signalbox:hook:shop\"}";
    for (Client sender : List.of(other, admin)) {
      for (int fresh : List.of(1, 0)) {
        var receipt =
            sender.send(
                "POST", "/v1/events", event, "Content-Type", "application/cloudevents+json");
        assertThat(receipt.expect(202).json().path("fresh").asInt()).isEqualTo(fresh);
      }
    }

    deliver(own, "1", "star").expect(202);
    lead.put("/v1/secrets/" + own, "{value: rotated}").expect(201);
    deliver(own, "2", "star").problem(401);
    lead.put("/v1/secrets/" + own, "{value: 'whsec_?'}").expect(201);
    assertThat(lead.get(path).json().path("notice").asText()).contains("Base64");
    assertThat(
            lead.send("DELETE", "/v1/secrets/" + own, "")
                .problem(409)
                .at("/usedBy/0/name")
                .asText())
        .isEqualTo(own);
    lead.send("DELETE", "/v1/secrets/" + own + "?confirm=true", "").expect(200);
    deliver(own, "2", "star").problem(503);
    assertThat(lead.get(path).json().path("notice").asText())
        .startsWith("Deliveries are refused. The call cannot be made because the secret")
        .contains("is not configured");
    lead.send("DELETE", path, "").expect(204);
    deliver(own, "2", "star").problem(404);
  }

  void equalIds() throws Exception {
    Client box = team("box");
    Client gum = team("gum");
    String ofBox = listen(box, "box-listens");
    String ofGum = listen(gum, "gum-listens");
    for (int fresh : List.of(1, 0)) {
      assertThat(publish(box, "push", "1")).isEqualTo(fresh);
      assertThat(publish(gum, "push", "1")).isEqualTo(fresh);
    }
    assertThat(publish(admin, "ping", "1")).isOne();
    assertThat(heard(box, ofBox)).containsExactly("1");
    List<String> renamed = heard(gum, ofGum);
    assertThat(renamed).singleElement().asString().startsWith("1~");

    var database = gateway.database().database();
    database.callBlocking(
        it -> Sql.update(it, "delete from inbox where (source, id) = ('/erp', '1')"));
    assertThat(publish(gum, "push", "1")).as("after the other event has expired").isZero();
    assertThat(publish(admin, "star", "2")).isOne();
    assertThat(publish(gum, "star", "2")).as("after an event for everybody").isZero();
    publish(box, "star", "3");
    publish(box, "star", "3" + renamed.getFirst().substring(1));
    assertThat(publish(gum, "star", "3")).as("if the new ID is taken too").isOne();

    var racing = new FutureTask<>(() -> publish(gum, "star", "4"));
    String waiting =
        "select count(*) from pg_locks where not granted and pg_backend_pid() = any (pg_blocking_pids(pid))";
    database.callBlocking(
        it -> {
          Sql.update(it, "update inbox set id = '4' where (source, id) = ('/erp', '3')");
          Thread.startVirtualThread(racing);
          return assertDoesNotThrow(
              () ->
                  Eventually.get(
                      "the waiting publication",
                      () -> Sql.single(it, waiting, row -> row.getInt("count")),
                      count -> count > 0));
        });
    assertThat(racing.get()).as("beside another team's open transaction").isOne();
  }

  void erasureOfEqualIds() throws Exception {
    String first = emitOrder("larch");
    String second = emitOrder("rowan");
    // The inbox has each event. This adds the other places where an event can wait.
    execute(
        "create table saved_orders as select * from inbox where source = 'https://shop.example'");
    execute(
        """
        with waiting as (insert into delivery (tenant, source, event_id, kind, run, target, next_try)
          select tenant, source, id, 'deliver', 'r', audience, now() + interval '1 day' from saved_orders),
        dead as (insert into dead_letter (tenant, id, kind, attempts, reason, run, target, source, event_id, body)
          select tenant, id, 'event', 1, '', 'r', audience, source, id, body from saved_orders)
        insert into gathered (tenant, digest, key, slot, source, event_id, body)
          select tenant, 'd', audience, 0, source, id, body from saved_orders
        """);
    assertThat(orderCopies()).hasSize(8);

    erase(second);
    assertThat(orderCopies()).hasSize(4).containsOnly("team:larch");
    erase(second);
    assertThat(orderCopies()).as("after a repetition without the run's key").hasSize(4);
    erase(first);
    assertThat(orderCopies()).isEmpty();

    execute("insert into inbox select * from saved_orders");
    execute("drop table saved_orders");
    erase(second);
    assertThat(orderCopies()).as("if the event's ID has a suffix").containsExactly("team:larch");
    erase(first);
    assertThat(orderCopies()).as("after an interrupted erasure is completed").isEmpty();
  }

  private String emitOrder(String team) throws Exception {
    Client lead = team(team);
    lead.deploy(
        team,
        "do: [{a: {emit: {event: {with: {source: 'https://shop.example', id: '1', type: order, data: '${ [0] | implode }'}}}}}]");
    String run = lead.start(team, "");
    lead.completed(run);
    return run;
  }

  private void erase(String run) throws Exception {
    admin.post("/v1/audit/erasures", "{runs: ['%s'], reason: asked}".formatted(run)).expect(200);
  }

  private void execute(String sql) throws Exception {
    gateway.database().database().callBlocking(it -> Sql.update(it, sql));
  }

  /** Returns the audience of each stored copy of an order. */
  private List<String> orderCopies() throws Exception {
    String sql =
        """
        select audience from (select audience, source from inbox union all select target, source from delivery
          union all select target, source from dead_letter union all select key, source from gathered) copies
        where source = 'https://shop.example'
        """;
    return gateway
        .database()
        .database()
        .callBlocking(it -> Sql.query(it, sql, row -> row.getString("audience")));
  }

  /** Returns the number of new events. */
  private static int publish(Client sender, String type, String id) throws Exception {
    String event =
        "{\"specversion\": \"1.0\", \"id\": \"%s\", \"type\": \"com.github.%s\", \"source\": \"/erp\"}"
            .formatted(id, type);
    var receipt =
        sender.send("POST", "/v1/events", event, "Content-Type", "application/cloudevents+json");
    return receipt.expect(202).json().path("fresh").asInt();
  }

  void signingSecret(RecordingService outside) throws Exception {
    Client lead = team("bay");
    Client member = admin.keyFor("user:bay-dev", "");
    outside.on("/bay", _ -> RecordingService.Said.json(200, "{}"));
    String tool =
        "{kind: http, description: d, risk: read, config: {url: '%s/bay', credential: {secret: team-bay--git}}}"
            .formatted(outside.url());
    member.put("/v1/tools/bay.look", tool).expect(201);
    assertThat(member.post("/v1/tools/bay.look/call", "{arguments: {}}").json().toString())
        .contains("only to the hook");
    assertThat(outside.received("/bay")).isEmpty();
    deliver("team-bay--git", "1", "star").expect(202);

    lead.put(
            "/v1/secrets/team-bay--git",
            "{value: shared, origins: ['%s']}".formatted(outside.url()))
        .expect(201);
    member.post("/v1/tools/bay.look/call", "{arguments: {}}").expect(200);
    assertThat(outside.received("/bay")).hasSize(1);
  }

  void approvals(RecordingService outside) throws Exception {
    Client lead = team("fir");
    Client deputy = admin.keyFor("user:fir-deputy", "");
    deputy.put("/v1/secrets/team-fir--git", "{value: rotated}").expect(201);
    deputy.put("/v1/secrets/team-fir--git", SECRET).expect(201);
    outside.on("/ship", _ -> RecordingService.Said.json(200, "{}"));
    String tool =
        "{kind: http, description: d, risk: write, approvers: ['role:owner:lead'], config: {url: '%s/ship'}}"
            .formatted(outside.url());
    lead.put("/v1/tools/fir.ship", tool).expect(201);
    lead.deploy(
        "fir-ships",
        """
        schedule: {'on': {one: {with: {type: com.github.release}}}}
        do: [{ship: {call: tool, with: {tool: fir.ship, arguments: {}}}}]
        """);
    deliver("team-fir--git", "1", "release").expect(202);
    String decisions = LeadScenarios.awaitOpen(lead) + "/decisions";
    assertThat(deputy.post(decisions, "{decision: approve}").expect(403).json().toString())
        .contains("four-eyes");
    lead.post(decisions, "{decision: approve}").expect(200);
    Eventually.get("the call", () -> outside.received("/ship"), it -> it.size() == 1);
  }
}
