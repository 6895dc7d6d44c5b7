package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Json;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Administrators, leads and members manage teams, people and keys, each within their limits. */
class TeamsAndPeopleJourney {
  private static final LocalIssuer ISSUER = LocalIssuer.open();

  @RegisterExtension
  static final LiveGateway GATEWAY =
      new LiveGateway(
          """
      signalbox.runtime.tokens {
        issuer { audiences = [signalbox], groups.claim = "/realm/groups", roles { claim = "/realm/groups", map { ops = admin } } }
        issuers = [{ issuer = "%s", tenant = default }]
      }
      """
              .formatted(ISSUER.name()));

  private final Client admin = GATEWAY.client();

  @BeforeAll
  static void separateTeams() throws Exception {
    GATEWAY
        .client()
        .put("/v1/access-settings", "{memberDefault: true, separation: teams}")
        .expect(200);
  }

  @AfterAll
  static void close() {
    ISSUER.close();
  }

  @Test
  void aLeadChangesOnlyTheMembersAndAllowancesOfItsOwnTeam() throws Exception {
    String fixed = "leads: ['user:lena'], models: ['openai/*'], budget: 100/month";
    admin.put("/v1/teams/search", "{%s}".formatted(fixed)).expect(201);
    admin.put("/v1/teams/ads", "{members: ['user:otto']}").expect(201);
    admin.put("/v1/teams/ads", admin.get("/v1/teams/ads").response().body()).expect(200);
    admin.put("/v1/teams/ads", "{budget: much}").expect(422);
    Client lead = person("lena");

    lead.put(
            "/v1/teams/search",
            "{%s, members: ['user:max'], allowances: {'user:max': 50/month}}".formatted(fixed))
        .expect(201);
    lead.put("/v1/teams/search", "{%s, tools: ['*']}".formatted(fixed)).expect(403);
    lead.put("/v1/teams/search", "{%s, memberBudget: 101/month}".formatted(fixed)).expect(403);
    lead.put("/v1/teams/search", "{%s, members: ['service:ads']}".formatted(fixed)).expect(403);
    lead.put("/v1/teams/ads", "{members: ['user:lena']}").expect(403);
    lead.send("DELETE", "/v1/teams/search", "").expect(403);
    person("max").put("/v1/teams/search", "{%s}".formatted(fixed)).expect(403);

    assertThat(values(person("max"), "/v1/teams", "name")).containsExactly("search");
    assertThat(
            lead.get("/v1/teams/ads")
                .expect(404)
                .json()
                .path("detail")
                .asText()
                .replace("ads", "none"))
        .isEqualTo(lead.get("/v1/teams/none").expect(404).json().path("detail").asText());
    assertThat(values(lead, "/v1/people", "id")).containsExactly("user:lena", "user:max");
    assertThat(values(lead, "/v1/people?team=ads", "id")).isEmpty();
    lead.get("/v1/people/user:otto").expect(404);
    person("max").get("/v1/people").expect(403);
  }

  @Test
  void aLeadsConcurrentChangeCannotUndoAnAdministratorsChange() throws Exception {
    String team = "{leads: ['user:ray'], budget: %d/month, members: ['user:m%d']}";
    admin.put("/v1/teams/race", team.formatted(100, 0)).expect(201);
    Client lead = person("ray");
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (int budget = 100; budget > 90; budget--) {
        List<Callable<Client.Reply>> writes = new ArrayList<>();
        for (int member = 0; member < 6; member++) {
          Client writer = member == 0 ? admin : lead;
          String body = team.formatted(member == 0 ? budget - 1 : budget, member);
          writes.add(() -> writer.put("/v1/teams/race", body));
        }
        threads.invokeAll(writes).getFirst().get().expect(201);
        assertThat(admin.get("/v1/teams/race").json().path("budget").asText())
            .isEqualTo((budget - 1) + "/month");
      }
    }
  }

  @Test
  void aLeadIssuesOnlyKeysThatHaveTheGrantsOfItsTeam() throws Exception {
    admin.put("/v1/teams/shop", "{leads: ['user:lisa'], members: ['user:moe']}").expect(201);
    admin
        .put("/v1/roles/payer", "{permissions: ['tool:pay:call'], members: ['service:shop/pay']}")
        .expect(201);
    admin.put("/v1/teams/stock", "{members: ['service:shop/stock']}").expect(201);
    String strong = id(admin.post("/v1/keys", "{principal: 'service:shop/ops', roles: [admin]}"));
    String foreign = id(admin.post("/v1/keys", "{principal: 'service:shopping'}"));
    String ofMember = id(person("moe").post("/v1/me/keys", "name: laptop"));
    assertThat(admin.post("/v1/keys", "principal: 'service:shpo/ci'").response().body())
        .contains("The team 'shpo' is not defined.");
    assertThat(admin.post("/v1/keys", "principal: 'service:shpo'").response().body())
        .contains("The team 'shpo' is not defined.");
    for (String key :
        List.of("principal: 'service:stock'", "{principal: 'service:backup', roles: [member]}")) {
      assertThat(admin.post("/v1/keys", key).expect(201).response().body())
          .doesNotContain("is not defined");
    }
    Client lead = person("lisa");

    Client.Reply created = lead.post("/v1/keys", "{principal: 'service:shop/ci', name: Nightly}");
    assertThat(created.expect(201).json().path("memberDefault").asBoolean()).isFalse();
    for (String refused :
        List.of(
            "principal: 'user:moe'",
            "principal: 'service:shopping'",
            "principal: 'service:shop/pay'",
            "principal: 'service:shop/stock'",
            "{principal: 'service:shop', roles: [member]}")) {
      lead.post("/v1/keys", refused).expect(403);
    }
    assertThat(values(lead, "/v1/keys", "id")).containsExactly(id(created), ofMember, strong);
    assertThat(
            values(
                lead,
                "/v1/keys?limit=1&cursor="
                    + lead.get("/v1/keys?limit=1").json().path("nextCursor").asText(),
                "id"))
        .containsExactly(ofMember);
    assertThat(values(admin, "/v1/keys?team=shop&q=NIGHT", "id")).containsExactly(id(created));
    assertThat(values(admin, "/v1/keys?principal=user:moe", "id")).containsExactly(ofMember);
    admin.get("/v1/keys?owner=moe").expect(422);
    admin.get("/v1/runs?team=shop").expect(422);
    admin.get("/v1/keys?cursor=nonsense").expect(422);
    admin.get("/v1/keys?principal=").expect(422);

    lead.post("/v1/keys/" + id(created) + "/rotate", "{}").expect(201);
    lead.post("/v1/keys/" + strong + "/rotate", "{}").expect(403);
    lead.post("/v1/keys/" + ofMember + "/rotate", "{}").expect(403);
    lead.send("DELETE", "/v1/keys/" + foreign, "").expect(404);
    lead.send("DELETE", "/v1/keys/" + ofMember, "").expect(204);
  }

  @Test
  void aPersonalKeyNeverOutgrowsThePersonOrTheKeyThatCreatedIt() throws Exception {
    admin.put("/v1/teams/maps", "{members: ['user:pia']}").expect(201);
    Client pia = admin.as(ISSUER.token("pia", "ops"));
    pia.post("/v1/me/keys", "{name: a, team: other}").expect(422);
    Client own = holder(pia.post("/v1/me/keys", "name: laptop"));
    own.get("/v1/runs").expect(200);
    own.get("/v1/roles").expect(403);
    Eventually.get(
        "the use is recorded",
        () -> pia.get("/v1/me/keys").json(),
        it -> it.at("/items/0/lastUsedAt").isTextual());
    admin.put("/v1/teams/maps", "{}").expect(201);
    own.get("/v1/runs").expect(403);
    assertThat(person("pia").post("/v1/chat/completions", "{}").expect(403).response().body())
        .contains("may have left its team");

    Client.Reply parent =
        admin.post(
            "/v1/keys",
            "{principal: 'user:sam', roles: [member], scopes: ['run:read'], expires: '2099-01-01T00:00:00Z'}");
    holder(parent).post("/v1/me/keys", "{name: a, expires: '2100-01-01T00:00:00Z'}").expect(422);
    Client.Reply child = holder(parent).post("/v1/me/keys", "name: child");
    assertThat(child.json().path("expires").asText()).isEqualTo("2099-01-01T00:00:00Z");
    holder(child).get("/v1/runs").expect(200);
    holder(child).get("/v1/agents").expect(403);
    pia.send("DELETE", "/v1/me/keys/" + id(child), "").expect(404);
    admin.send("DELETE", "/v1/keys/" + id(parent), "").expect(204);
    holder(child).get("/v1/me").expect(401);

    for (int i = 0; i < 20; i++) {
      person("auth0|hoarder").post("/v1/me/keys", "name: many").expect(201);
    }
    person("auth0|hoarder").post("/v1/me/keys", "name: many").expect(409);
    admin.keyFor("service:maps", "").post("/v1/me/keys", "name: a").expect(403);
  }

  @Test
  void revokingAPersonsTokensEndsTheKeysThatWereMadeWithThem() throws Exception {
    Client made = holder(person("tom").post("/v1/me/keys", "name: laptop"));
    Client issued = admin.keyFor("user:tom", "member");
    admin.post("/v1/revocations", "principal: 'user:tom'").expect(201);
    made.get("/v1/me").expect(401);
    issued.get("/v1/me").expect(200);
  }

  @Test
  void theListOfRevocationsContinuesAfterItsFirstPage() throws Exception {
    for (int i = 0; i <= 500; i++) {
      admin.post("/v1/revocations", "principal: 'user:gone" + i + "'").expect(201);
    }
    String cursor = admin.get("/v1/revocations").json().path("nextCursor").asText();
    assertThat(values(admin, "/v1/revocations?cursor=" + cursor, "id")).startsWith("user:gone0");
    admin.get("/v1/revocations?cursor=x").expect(422);
  }

  @Test
  void aLeadCannotTakeThePrivateDefinitionsOfAPersonWithoutATeam() throws Exception {
    admin
        .keyFor("user:solo", "member")
        .put("/v1/agents/solo", "{model: stub/demo, goal: Helps.}")
        .expect(201);
    admin.put("/v1/teams/eager", "{leads: ['user:eli']}").expect(201);
    String withSolo = "{leads: ['user:eli'], members: ['user:solo']}";
    person("eli").put("/v1/teams/eager", withSolo).expect(403);
    admin.put("/v1/teams/eager", withSolo).expect(201);
  }

  @Test
  void offboardingEndsEveryCredentialAndEnablingRevivesNone() throws Exception {
    Client token = person("leaver");
    Client key = holder(token.post("/v1/me/keys", "name: laptop"));
    String secret = token.post("/v1/me/keys", "name: laptop").json().path("secret").asText();
    String cookie =
        admin.as("").post("/v1/session", "key: " + secret).expect(204).header("Set-Cookie");
    Client session = admin.as(cookie.replaceFirst("^[^=]*=([^;]*).*", "$1"));
    session.get("/v1/me").expect(200);

    JsonNode gone = admin.send("DELETE", "/v1/people/user:leaver", "").expect(200).json();
    assertThat(gone.at("/owned/keys/0/name").asText()).isEqualTo("laptop");
    for (Client refused : List.of(token, key, session, person("leaver"))) {
      Eventually.get(
          "the credential is refused",
          Duration.ofSeconds(2),
          () -> refused.get("/v1/me").status(),
          it -> it == 401);
    }
    admin.post("/v1/keys", "principal: 'user:leaver'").expect(409);
    assertThat(values(admin, "/v1/people?status=disabled&q=LEAV", "id"))
        .containsExactly("user:leaver");

    admin.post("/v1/people/user:leaver/enable", "{}").expect(200);
    admin.keyFor("user:leaver", "member").get("/v1/me").expect(200);
    token.get("/v1/me").expect(401);
    key.get("/v1/me").expect(401);

    Client eve = holder(person("Eve").post("/v1/me/keys", "name: laptop"));
    assertThat(admin.send("DELETE", "/v1/people/user:eve", "").response().body())
        .contains("also offboarded user:Eve");
    eve.get("/v1/me").expect(401);

    assertThat(admin.send("DELETE", "/v1/people/user:stranger", "").expect(200).response().body())
        .contains("was not known");
    person("stranger").get("/v1/me").expect(401);
    Client other = admin.as(ISSUER.token("ada", "ops"));
    other.send("DELETE", "/v1/people/user:ada", "").expect(409);
    other.send("DELETE", "/v1/people/user:admin", "").expect(409);
  }

  @Test
  void aLeadsStatusAndAKeysRoleEndWithTheGroupThatGaveThem() throws Exception {
    String team = "{groups: [cartographers], leads: ['user:gil', 'user:boss']}";
    admin.put("/v1/teams/atlas", team).expect(201);
    Client gil = admin.as(ISSUER.token("gil", "cartographers", "ops"));
    Client key = holder(gil.post("/v1/keys", "{principal: 'user:gil', roles: [admin]}"));
    key.get("/v1/roles").expect(200);
    assertThat(values(admin, "/v1/people?team=atlas", "id")).contains("user:gil");

    Client moved = admin.as(ISSUER.token("gil", "sales"));
    moved.get("/v1/me").expect(200);
    for (String path : List.of("/v1/roles", "/v1/people", "/v1/agents")) {
      Eventually.get("the key is refused", () -> key.get(path).status(), it -> it == 403);
    }
    moved.get("/v1/teams/atlas").expect(404);
    assertThat(values(admin, "/v1/people?team=atlas", "id")).containsExactly("user:boss");
    assertThat(warnings(admin.put("/v1/teams/atlas", team))).contains("user:gil, who has left");
    // Neither a lead from outside the groups nor a role that is given later depends on them.
    admin.as(ISSUER.token("boss", "managers")).get("/v1/people").expect(200);
    admin.keyFor("user:gil", "admin").get("/v1/roles").expect(200);
  }

  @Test
  void anAddressIsOnePersonInAnyLetterCaseAndAnUnknownNameGetsAWarning() throws Exception {
    Client first = person("Una@Example.com");
    String key = id(first.post("/v1/me/keys", "name: laptop"));
    person("outsider").get("/v1/me").expect(200);
    String saved =
        warnings(
            admin.put(
                "/v1/teams/cases",
                "{leads: ['user:UNA@example.com'], allowances: {'user:una': 1/day, 'user:outsider': 1/day}}"));
    assertThat(saved)
        .contains("did you mean 'user:una@example.com'", "user:outsider, who is not in the team")
        .doesNotContain("/leads");

    Client second = person("una@example.com");
    assertThat(values(second, "/v1/me/keys", "id")).containsExactly(key);
    assertThat(values(second, "/v1/people", "id")).containsExactly("user:Una@Example.com");
    assertThat(
            admin
                .post("/v1/keys", "principal: 'user:una@EXAMPLE.com'")
                .json()
                .path("principal")
                .asText())
        .isEqualTo("user:Una@Example.com");
    assertThat(values(person("Outsider"), "/v1/me/keys", "id")).isEmpty();
    assertThat(values(admin, "/v1/people?q=outsider", "id")).hasSize(2);

    admin.send("DELETE", "/v1/people/user:una@example.com", "").expect(200);
    person("UNA@EXAMPLE.COM").get("/v1/me").expect(401);
    admin.post("/v1/people/user:UNA@example.com/enable", "{}").expect(200);
    admin.keyFor("user:una@example.com", "").get("/v1/people").expect(200);
  }

  @Test
  void applyingFilesKeepsTheWorkOfLeadsAndTeamsUnlessItIsForced(@TempDir Path folder)
      throws Exception {
    String team = "{leads: ['user:kay'], models: ['stub/*'], %s}";
    admin
        .put("/v1/teams/git", team.formatted("members: ['user:temp1'], budget: 9/day"))
        .expect(201);
    CliSession cli = CliSession.of(admin, folder);
    Path files = folder.resolve("config");
    cli.run("export", files).expect(0);
    String byLead = "members: ['user:temp2'], budget: 9/day, allowances: {'user:temp2': 2/day}";
    person("kay").put("/v1/teams/git", team.formatted(byLead)).expect(201);
    person("kay").put("/v1/agents/git-helper", "{model: stub/demo, goal: Helps.}").expect(201);
    Path file = files.resolve("teams/git.yaml");
    Files.writeString(file, Files.readString(file).replace("9/day", "8/day"));

    assertThat(cli.run("apply", files, "--prune").expect(0))
        .contains("a lead removed user:temp1", "+budget: 8/day", "belongs to the team git");
    JsonNode kept = admin.get("/v1/teams/git").json();
    assertThat(kept.path("budget").asText()).isEqualTo("8/day");
    assertThat(kept.path("members").toString()).isEqualTo("[\"user:temp2\"]");
    assertThat(kept.at("/allowances/user:temp2").asText()).isEqualTo("2/day");
    admin.get("/v1/agents/git-helper").expect(200);

    cli.run("apply", files, "--prune", "--force").expect(0);
    assertThat(admin.get("/v1/teams/git").json().path("members").toString())
        .isEqualTo("[\"user:temp1\"]");
    admin.get("/v1/agents/git-helper").expect(404);
  }

  @Test
  void theAuditLogHasOldAndNewValuesButNoSecret() throws Exception {
    Client ida = admin.as(ISSUER.token("ida", "ops"));
    List<String> many =
        IntStream.range(0, 400).mapToObj(it -> "user:colleague-number-" + it).toList();
    ida.put("/v1/teams/logged", "{budget: 5/day}").expect(201);
    ida.put("/v1/teams/logged", "{budget: 6/day, members: %s}".formatted(Json.tree(many)))
        .expect(201);
    Client.Reply key = ida.post("/v1/keys", "{principal: 'service:logged/ci', roles: [approver]}");
    ida.send("DELETE", "/v1/keys/" + id(key), "").expect(204);
    ida.put("/v1/access-settings", "memberDefault: false").expect(200);
    ida.put("/v1/access-settings", "memberDefault: true").expect(200);
    ida.put("/v1/audit/holds/logged", "{namespace: none, reason: Dispute}").expect(200);
    ida.send("DELETE", "/v1/audit/holds/logged", "").expect(204);
    ida.send("DELETE", "/v1/teams/logged", "").expect(204);

    List<String> expected =
        List.of(
            "\"old.budget\":\"5/day\"",
            "\"new.budget\":\"6/day\"",
            "\"old.budget\":\"6/day\"",
            "\"new.principal\":\"service:logged/ci\"",
            "\"added.roles\":\"approver\"",
            "\"old.principal\":\"service:logged/ci\"",
            "\"new.memberDefault\":\"false\"",
            "\"old.reason\":\"Dispute\"",
            many.getLast());
    String log =
        Eventually.get(
            "the changes are in the log",
            () -> admin.get("/v1/audit?actor=user:ida").response().body(),
            it -> expected.stream().allMatch(it::contains));
    assertThat(log).doesNotContain(key.json().path("secret").asText(), "could not be read");
  }

  private static String warnings(Client.Reply saved) throws Exception {
    return saved.json().path("warnings").toString();
  }

  @Test
  void deletingATeamThatOwnsADefinitionNeedsAConfirmation() throws Exception {
    admin.put("/v1/teams/brief", "{members: ['user:bea'], models: ['stub/*']}").expect(201);
    person("bea").put("/v1/agents/brief-helper", "{model: stub/demo, goal: Helps.}").expect(201);

    assertThat(admin.send("DELETE", "/v1/teams/brief", "").expect(409).response().body())
        .contains("brief-helper");
    admin.send("DELETE", "/v1/teams/brief?confirm=true", "").expect(204);
  }

  @Test
  void policiesGuardrailsAndFreezesCanNameATeamOrAPerson() throws Exception {
    try (RecordingService outside = RecordingService.open()) {
      outside.on("/model", _ -> StubOpenAiModel.says("hello"));
      outside.on("/tool", _ -> RecordingService.Said.json(200, "{}"));
      admin
          .put("/v1/providers/stub", "{kind: openai, baseUrl: '%s/model'}".formatted(outside.url()))
          .expect(201);
      admin
          .put(
              "/v1/tools/ping",
              "{kind: http, description: d, risk: read, config: {url: '%s/tool'}}"
                  .formatted(outside.url()))
          .expect(201);
      String grants = "models: ['stub/*'], tools: [ping]";
      admin
          .put("/v1/teams/red", "{members: ['user:rita', 'user:both'], %s}".formatted(grants))
          .expect(201);
      admin
          .put("/v1/teams/blue", "{members: ['user:bob', 'user:both'], %s}".formatted(grants))
          .expect(201);

      admin
          .put(
              "/v1/policies/red",
              "rules: [{effect: deny, tools: [ping], when: \"principal.team == 'red' || principal.endUser == 'eve'\"}]")
          .expect(201);
      callTool("bob").expect(200);
      callTool("rita").expect(403);
      callTool("both", "Signalbox-Team", "red").expect(403);
      callTool("bob", "Signalbox-On-Behalf-Of", "eve").expect(403);
      person("bob").post("/v1/tools/ping/call?onBehalfOf=eve", "arguments: {}").expect(403);
      assertThat(
              admin
                  .post("/v1/policies/simulate", "{principal: 'user:rita', tool: ping}")
                  .json()
                  .path("decision")
                  .asText())
          .isEqualTo("deny");
      admin.send("DELETE", "/v1/teams/red", "").expect(409);
      String forOther = "{arguments: {}, onBehalfOf: 'user:temp'}";
      admin.post("/v1/tools/ping/call", forOther).expect(200);
      admin.send("DELETE", "/v1/people/user:temp", "").expect(200);
      admin.post("/v1/tools/ping/call", forOther).expect(403);

      String block = "checks: [{detector: words, any: [%s], 'on': [input], action: block}]";
      admin
          .put("/v1/guardrails/red", "{teams: [red], %s}".formatted(block.formatted("cherry")))
          .expect(201);
      admin
          .put(
              "/v1/guardrails/bob",
              "{principals: ['user:bob'], %s}".formatted(block.formatted("plum")))
          .expect(201);
      callModel("bob", "cherry").expect(200);
      callModel("rita", "plum").expect(200);
      for (Client.Reply blocked :
          List.of(
              callModel("both", "cherry", "Signalbox-Team", "blue"), callModel("bob", "plum"))) {
        assertThat(blocked.response().body()).contains("guardrail");
      }

      String freeze = id(admin.post("/v1/freezes", "{scope: 'team:blue', reason: why}"));
      callModel("bob", "hi").expect(503);
      callModel("both", "hi", "Signalbox-Team", "red").expect(200);
      admin.send("DELETE", "/v1/freezes/" + freeze, "").expect(204);
      freeze = id(admin.post("/v1/freezes", "{scope: 'user:bob', reason: why}"));
      callModel("both", "hi").expect(200);
      Client bob = person("bob");
      bob.deploy("bobs", "schedule: {every: PT1H}\ndo: [{a: {set: {b: 1}}}]");
      String run = bob.start("bobs", "");
      Eventually.get(
          "the run is frozen", () -> bob.types(run), it -> it.contains("workflow.frozen"));
      JsonNode owned =
          Eventually.get(
              "the run is listed",
              () -> admin.get("/v1/people/user:bob").expect(200).json().path("owned"),
              it -> it.path("runs").findValuesAsText("id").contains(run));
      assertThat(owned.at("/definitions/0/name").asText()).endsWith("/bobs");
      assertThat(owned.at("/schedules/0/id").asText()).endsWith("/bobs");
      admin.send("DELETE", "/v1/freezes/" + freeze, "").expect(204);
      bob.completed(run);
    }
  }

  private Client.Reply callTool(String name, String... headers) throws Exception {
    return person(name).post("/v1/tools/ping/call", "arguments: {}", headers);
  }

  private Client.Reply callModel(String name, String text, String... headers) throws Exception {
    return person(name)
        .post(
            "/v1/chat/completions",
            "{model: stub/m, messages: [{role: user, content: %s}]}".formatted(text),
            headers);
  }

  private Client person(String name) {
    return admin.as(ISSUER.token(name));
  }

  private Client holder(Client.Reply created) throws Exception {
    return admin.as(created.expect(201).json().path("secret").asText());
  }

  private static String id(Client.Reply created) throws Exception {
    return created.expect(201).json().path("id").asText();
  }

  private static List<String> values(Client client, String list, String field) throws Exception {
    return client
        .get(list)
        .expect(200)
        .json()
        .path("items")
        .valueStream()
        .map(it -> it.path(field).asText())
        .toList();
  }
}
