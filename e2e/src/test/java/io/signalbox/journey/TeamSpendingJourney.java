package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.YearMonth;
import java.time.ZoneOffset;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Checks who pays for model calls, and who sees them, while teams are separated. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("slow")
class TeamSpendingJourney {
  private static final RecordingService MODEL = open();
  private static final String TEAM = "Signalbox-Team";
  private static final String END_USER = "Signalbox-On-Behalf-Of";
  private static final String THREAD = "Signalbox-Thread";

  /** Each call of openai/dear costs one dollar, and reserves as much. */
  @RegisterExtension
  static final LiveGateway GATEWAY =
      new LiveGateway(
              LiveGateway.masterKey()
                  + """
              signalbox.agents.models {
                openai { base-url = "%s/v1" }
                prices { "openai/dear" { input = 0, output = 200000 }, "openai/gpt-5-mini" { input = 1, output = 1 } }
              }
              signalbox.http.hooks {
                set { type = github, secret = journey-secret, teams = [oak] }
                abroad { type = github, secret = journey-secret, tenant = other }
              }
              signalbox.runtime.notifications.poll-interval = 100 ms
              """
                      .formatted(MODEL.url()))
          .withLoggedCalls();

  private final Client admin = GATEWAY.client();
  private final LeadScenarios leads = new LeadScenarios(admin, MODEL);

  private static RecordingService open() {
    try {
      return RecordingService.open();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @BeforeAll
  static void separate() throws Exception {
    MODEL.on("/v1/chat", new GullibleModel()::answer);
    GATEWAY.client().put("/v1/access-settings", "{separation: teams}").expect(200);
  }

  @AfterAll
  static void close() {
    MODEL.close();
  }

  private void team(String name, String fields) throws Exception {
    Client.Reply reply = admin.put("/v1/teams/" + name, "{" + fields + "}");
    assertThat(reply.status()).as(reply.response().body()).isIn(200, 201);
  }

  static Client.Reply ask(Client client, String model, String text, String... headers)
      throws Exception {
    return client.post(
        "/v1/chat/completions",
        "{model: openai/%s, max_tokens: 5, messages: [{role: user, content: \"%s\"}]}"
            .formatted(model, text),
        headers);
  }

  @Test
  void aTeamPaysAnEstimateForAnUnknownModelAndCanForbidDearerOptions() throws Exception {
    team(
        "thrifty",
        "members: ['user:flo'], models: ['openai/*'], budget: 1/month, forbiddenOptions: [priority, long-cache]");
    Client flo = admin.keyFor("user:flo", "");
    Client.Reply reply = ask(flo, "unheard-of", "a").expect(200);
    assertThat(reply.header("Signalbox-Cost-Estimated")).isEqualTo("true");
    assertThat(reply.header("Signalbox-Remaining-Money")).isEqualTo("0.999475");

    String request =
        "{model: openai/gpt-5-mini, max_tokens: 5, messages: [{role: user, content: a}], %s}";
    for (String option : List.of("service_tier: priority", "prompt_cache_options: {ttl: 12h}")) {
      assertThat(
              flo.post("/v1/chat/completions", request.formatted(option))
                  .expect(403)
                  .response()
                  .body())
          .contains("The team thrifty forbids");
    }
    flo.post("/v1/chat/completions", request.formatted("service_tier: flex")).expect(200);
  }

  @Test
  void aLeadSplitsOnlyTheTeamsUsageByHourAndFindsTheCallsThatMissedTheCache() throws Exception {
    MODEL.on(
        "/caching",
        it -> {
          String usage =
              "{prompt_tokens: %d, completion_tokens: 1, prompt_tokens_details: {cached_tokens: %d}}"
                  .formatted(
                      it.body().contains("brief") ? 100 : 2000,
                      it.body().contains("warm") ? 1800 : 0);
          String choice =
              "{index: 0, finish_reason: stop, message: {role: assistant, content: ok}}";
          String reply = "{id: a, model: m, choices: [%s], usage: %s}".formatted(choice, usage);
          return RecordingService.Said.json(200, Client.yaml(reply).toString());
        });
    admin
        .put(
            "/v1/providers/caching", "{kind: openai, baseUrl: '%s/caching'}".formatted(MODEL.url()))
        .expect(201);
    team("hourly", "leads: ['user:hedy'], models: ['caching/*']");
    Client app = admin.keyFor("service:hourly/app", "");
    String request = "{model: caching/m, messages: [{role: user, content: %s}]}";
    for (String text : List.of("warm", "cold", "brief")) {
      app.post("/v1/chat/completions", request.formatted(text)).expect(200);
    }
    admin.post("/v1/chat/completions", request.formatted("cold")).expect(200);

    Client lead = admin.keyFor("user:hedy", "");
    JsonNode hours =
        Eventually.get(
            "the team's calls are reported",
            () -> lead.get("/v1/usage?by=hour,agent").expect(200).json().path("items"),
            it -> it.findValues("inputTokens").stream().mapToInt(JsonNode::asInt).sum() == 4100);
    assertThat(hours.findValuesAsText("hour")).allMatch(it -> it.matches(".{10}T\\d\\d:00:00Z"));
    assertThat(hours.findValuesAsText("cachedInputTokens")).contains("1800");
    String day = hours.at("/0/hour").asText().substring(0, 10);
    assertThat(lead.get("/v1/usage?by=hour&format=csv").expect(200).response().body())
        .contains(day + "," + day);
    lead.get("/v1/usage?by=hour&from=2026-01-01&to=2026-01-07").expect(200);
    lead.get("/v1/usage?by=hour&from=2026-01-01&to=2026-01-08").problem(422);

    String missed = "/v1/model-calls?model=caching/m&cache=missed";
    Eventually.get(
        "both cold calls are listed",
        () -> admin.get(missed).expect(200).json().path("items"),
        it -> it.size() == 2);
    assertThat(lead.get(missed).expect(200).json().path("items").findValuesAsText("caller"))
        .containsExactly("service:hourly/app");
    lead.get("/v1/model-calls?cache=hit").problem(422);
  }

  @Test
  void aModelThatItsProviderRefusesAsUnknownIsNoFaultOfTheRequest() throws Exception {
    String error = "{\"message\": \"The provided model identifier is invalid.\"}";
    MODEL.on("/retired", _ -> RecordingService.Said.json(400, error));
    admin
        .put(
            "/v1/providers/retired", "{kind: openai, baseUrl: '%s/retired'}".formatted(MODEL.url()))
        .expect(201);
    MODEL.on("/down", _ -> RecordingService.Said.json(503, "{}"));
    admin
        .put("/v1/providers/down", "{kind: openai, baseUrl: '%s/down'}".formatted(MODEL.url()))
        .expect(201);
    String route = "{models: [%s], retries: 0, circuit: {failures: 1}}";
    String request = "{model: %s, messages: [{role: user, content: a}]}";
    admin
        .put(
            "/v1/model-routes/aged",
            route.formatted("{model: retired/m}, {model: down/m, order: 2}"))
        .expect(201);
    assertThat(admin.post("/v1/chat/completions", request.formatted("aged")).response().body())
        .contains("down answered 503");
    // The circuit stays closed, because the model may exist in another API of the provider.
    admin.put("/v1/model-routes/lone", route.formatted("{model: retired/m}")).expect(201);
    for (int i = 0; i < 2; i++) {
      admin.post("/v1/chat/completions", request.formatted("lone")).expect(400);
    }

    admin.put("/v1/agents/aged", "{model: retired/m}").expect(201);
    admin.post("/v1/agents/aged/sessions/a/messages", "{content: Hello}");
    JsonNode calls =
        Eventually.get(
            "the agent's call is listed",
            () -> admin.get("/v1/model-calls?agent=aged").json().path("items"),
            it -> !it.isEmpty());
    assertThat(
            admin.get("/v1/runs/" + calls.at("/0/run").asText() + "/diagnosis").json().toString())
        .contains("has probably retired it")
        .doesNotContain("shorten");
  }

  @Test
  void theRefusalOfACapIsInWordsAndItsRuleKeepsTheName() throws Exception {
    team("desk", "models: ['openai/*'], allowances: {'service:desk/app': 0/month}");
    JsonNode error =
        ask(admin.keyFor("service:desk/app", ""), "dear", "a").expect(429).json().path("error");
    assertThat(error.path("message").asText())
        .contains("the cap of desk/app has a limit")
        .doesNotContain("team:desk");
    assertThat(error.path("rule").asText()).isEqualTo("budget:team:desk:service:desk:app:month");
  }

  @Test
  void theErrorOfALeadsConditionNamesTheArgumentsOfItsTools() throws Exception {
    String tool =
        "{kind: http, description: R, risk: write, config: {url: '%s/refund'}, parameters: {type: object, properties: {amount: {}, order: {}}}}"
            .formatted(MODEL.url());
    admin.put("/v1/tools/till.refund", tool).expect(201);
    team("till", "leads: ['user:tia'], tools: [till.refund]");
    Client lead = admin.keyFor("user:tia", "");
    String path = "/v1/policies/team-till--large";
    String policy = "{team: till, rules: [{effect: deny, tools: ['%s'], when: '%s'}]}";
    String listed = "The rule's tools have arguments.amount, arguments.order.";

    assertThat(
            lead.put(path, policy.formatted("till.refund", "amount > 100")).problem(422).toString())
        .contains("write arguments.amount.", listed);
    assertThat(lead.put(path, policy.formatted("till.*", "amount > 100")).problem(422).toString())
        .contains("write arguments.amount.")
        .doesNotContain(listed);
    assertThat(
            lead.put(path, policy.formatted("till.refund", "arguments.amout > 100"))
                .response()
                .body())
        .contains("did you mean 'amount'? " + listed);

    admin.put("/v1/tools/vault.refund", tool.formatted(MODEL.url())).expect(201);
    admin.put("/v1/owners/tool/vault.refund", "{shared: false}").expect(200);
    assertThat(
            lead.put(path, policy.formatted("vault.refund", "amount > 100"))
                .problem(422)
                .toString())
        .as("a tool that the team may not see")
        .doesNotContain("arguments.order");
  }

  @Test
  void noPublisherApprovesWhatTheirEventLeadsTo() throws Exception {
    new CausingPersonScenarios(admin, "publishing").publishersCannotApprove();
  }

  @Test
  void aLeadAndTheKeyThatTheyIssuedCannotApproveEachOther() throws Exception {
    new CausingPersonScenarios(admin, "issuing").aLeadAndTheirKeyAreOnePerson();
  }

  @Test
  void anEventSpendsItsPublishersAllowance() throws Exception {
    new CausingPersonScenarios(admin, "spending").anEventSpendsItsPublishersAllowance();
  }

  @Test
  void aSumFollowsThePersonThroughEventsAndEndUsers() throws Exception {
    new CausingPersonScenarios(admin, "summing").aSumFollowsThePerson(MODEL);
  }

  @Test
  void aLeaversScheduleIsFrozenAndPausedUntilALeadAdoptsIt() throws Exception {
    new CausingPersonScenarios(admin, "leaving").aLeaversScheduleWaitsForALead();
  }

  @Test
  void anErasureOfAPersonSparesTheRunsThatTheyApproved() throws Exception {
    new CausingPersonScenarios(admin, "erasing").anErasureSparesApprovedRuns();
  }

  static List<String> column(Client client, String path, String field, String... headers)
      throws Exception {
    JsonNode items = client.get(path, headers).expect(200).json().path("items");
    return items.valueStream().map(it -> it.path(field).asText("")).toList();
  }

  @Test
  void aLeadSeesWhatAMemberSpentAndNothingOfWhatItWrote() throws Exception {
    team("search", "members: ['user:ann', 'user:bob'], leads: ['user:lea'], models: ['openai/*']");
    Client ann = admin.keyFor("user:ann", "");
    Client bob = admin.keyFor("user:bob", "");
    Client lea = admin.keyFor("user:lea", "");
    String key = "sk-proj-" + "aB3dE6gH9jK2mN5pQ8sT1vW4yZ7cF0hL3nR6uX9a";
    String thread =
        ask(
                ann,
                "dear",
                "private\\n words " + key,
                THREAD,
                "private-name",
                "Signalbox-Tags",
                "topic=private")
            .expect(200)
            .header(THREAD);
    ask(admin.keyFor("service:search/bot", ""), "dear", "shared words").expect(200);

    assertThat(column(ann, "/v1/model-calls", "preview"))
        .satisfiesExactly(
            it -> assertThat(it).isEqualTo("shared words"),
            it -> assertThat(it).startsWith("private words").doesNotContain(key));
    assertThat(column(bob, "/v1/threads", "preview")).containsExactly("shared words");
    assertThat(column(bob, "/v1/usage?by=key", "key")).isEmpty();
    assertThat(column(lea, "/v1/model-calls", "caller"))
        .containsExactly("service:search/bot", "user:ann");
    assertThat(column(lea, "/v1/usage?by=month&person=ann", "month"))
        .containsExactly(YearMonth.now(ZoneOffset.UTC).toString());
    assertThat(column(lea, "/v1/usage?by=team", "costMicros")).containsExactly("2000000");
    assertThat(column(lea, "/v1/threads?person=ann&model=openai/dear", "id"))
        .containsExactly(thread);
    String next = lea.get("/v1/threads?limit=1").json().path("nextCursor").asText();
    assertThat(column(lea, "/v1/threads?limit=1&cursor=" + next, "id")).containsExactly(thread);
    for (String list : List.of("model-calls", "threads", "usage?by=tag:topic,thread")) {
      assertThat(lea.get("/v1/" + list).expect(200).response().body()).doesNotContain("private");
    }
    for (String guess :
        List.of(
            "threads?name=private-name",
            "model-calls?thread=private-name",
            "usage?tag:topic=private")) {
      assertThat(column(lea, "/v1/" + guess, "calls")).as(guess).isEmpty();
      assertThat(column(ann, "/v1/" + guess, "calls")).as(guess).hasSize(1);
    }
    lea.get("/v1/threads/" + thread).problem(404);
    bob.get("/v1/threads/private-name").problem(404);
    assertThat(column(admin, "/v1/model-calls?team=search", "preview"))
        .containsExactly("shared words", "");
    admin.get("/v1/threads/" + thread).expect(200);
    Eventually.get(
        "the reading is shown",
        () -> ann.get("/v1/me/readings").response().body(),
        it -> it.contains(thread));
    admin.get("/v1/usage?teams=search").problem(422);

    admin.post("/v1/audit/erasures", "{thread: '%s', reason: asked}".formatted(thread)).expect(200);
    assertThat(column(ann, "/v1/model-calls?person=ann", "preview")).containsExactly("");
  }

  @Test
  void anAllowanceReplacesTheMemberBudgetAndKeepsWhatWasSpent() throws Exception {
    String fields =
        "members: ['user:cy', 'user:di'], leads: ['user:lou'], models: ['openai/*'], budget: 3/month, memberBudget: 1/month";
    team("ads", fields);
    Client cy = admin.keyFor("user:cy", "");
    Client di = admin.keyFor("user:di", "");
    String members = "/v1/budgets/team:ads:member:month";
    assertThat(cy.get(members).expect(200).json().at("/usage/0/remaining/money").asInt())
        .isEqualTo(1);

    ask(cy, "dear", "a").expect(200);
    assertThat(ask(cy, "dear", "b").expect(429).json().at("/error/message").asText())
        .contains("the personal allowance in the team ads has a limit");

    team("ads", fields + ", allowances: {'user:cy': 2/month}");
    ask(cy, "dear", "c").expect(200);
    ask(cy, "dear", "d").expect(429);
    ask(di, "dear", "e").expect(200);
    Client lou = admin.keyFor("user:lou", "");
    assertThat(ask(lou, "dear", "f").expect(429).response().body()).contains("budget team:ads has");

    assertThat(di.get("/v1/budgets").expect(200).response().body())
        .contains("team:ads", "user:di")
        .doesNotContain("user:cy");
    assertThat(lou.get(members).json().findValuesAsText("value")).contains("user:cy", "user:di");
    admin.keyFor("service:other", "").get(members).problem(404);
    assertThat(column(admin, "/v1/budgets", "name")).contains("team:ads");
  }

  @Test
  void aMonthlyReportOverThirteenMonthsEqualsTheSumOfItsCalls(@TempDir Path folder)
      throws Exception {
    new ReportScenarios(admin).thirteenMonths(GATEWAY.database().database(), folder);
  }

  @Test
  void readyRolesReadAndOthersAreToldWhatTheyCannotSee() throws Exception {
    new ReportScenarios(admin).readyRoles();
  }

  @Test
  void theLeadAndThePersonAreWarnedAndTheRefusalNamesTheLead(@TempDir Path folder)
      throws Exception {
    leads.warnings(folder);
  }

  @Test
  void aLeadCapsAServiceButNotAboveAnAdministrator() throws Exception {
    leads.caps();
  }

  @Test
  void aLeadFreezesOnlyItsTeamAndLiftsOnlyALeadsFreeze() throws Exception {
    leads.freezes();
  }

  @Test
  void aLeadStoresSecretsThatOnlyItsTeamCanUse() throws Exception {
    leads.secrets();
  }

  @Test
  void aHookReachesOnlyItsTeams() throws Exception {
    new HookScenarios(GATEWAY, admin).audiences();
  }

  @Test
  void aLeadManagesOnlyItsTeamsHooksAndChangesApplyAtOnce() throws Exception {
    new HookScenarios(GATEWAY, admin).management();
  }

  @Test
  void anEventIsNoDuplicateOfAnotherTeamsEvent() throws Exception {
    new HookScenarios(GATEWAY, admin).equalIds();
  }

  @Test
  void anErasureRemovesOnlyItsOwnTeamsEvent() throws Exception {
    new HookScenarios(GATEWAY, admin).erasureOfEqualIds();
  }

  @Test
  void aHooksSecretIsSentOnlyToOriginsThatItNames() throws Exception {
    new HookScenarios(GATEWAY, admin).signingSecret(MODEL);
  }

  @Test
  void theLeadWhoStoredAHooksSecretCannotApproveItsRuns() throws Exception {
    new HookScenarios(GATEWAY, admin).approvals(MODEL);
  }

  @Test
  @Order(1) // It expects the administrator to see no other open approval.
  void aPolicyCanAskWhoeverLeadsThePayingTeamNow() throws Exception {
    leads.approvals();
  }

  @Test
  void theTeamThatListsAModelPaysUnlessAnotherWasNamed() throws Exception {
    team("alpha", "members: ['user:eve'], models: [openai/gpt-5-mini]");
    team("beta", "members: ['user:eve'], models: [openai/dear]");
    Client eve = admin.keyFor("user:eve", "");
    ask(eve, "dear", "a", TEAM, "alpha").expect(403);
    ask(eve, "dear", "b").expect(200);
    String body = "{model: openai/%s, messages: [{role: user, content: c}]}";
    eve.post("/jobs/mixed/v1/chat/completions", body.formatted("gpt-5-mini")).expect(200);
    eve.post("/jobs/mixed/v1/chat/completions", body.formatted("dear")).expect(200);
    assertThat(column(eve, "/v1/model-calls", "team")).containsExactly("beta", "alpha", "beta");

    assertThat(eve.get("/v1/models").json().findValuesAsText("team"))
        .containsExactly("alpha", "beta");
    JsonNode models = eve.get("/v1/models", TEAM, "alpha").json().path("data");
    assertThat(models).hasSize(1);
    assertThat(models.at("/0/pricing/input").asDouble()).isPositive();
    assertThat(models.at("/0/max_input_tokens").asInt()).isPositive();
  }

  @Test
  void endUsersHaveThreadsAndBudgetsOfTheirOwn() throws Exception {
    admin
        .put(
            "/v1/budgets/customers",
            "{scope: {team: shop, endUser: '*'}, limits: {calls: 1}, period: P1M}")
        .expect(201);
    Client shop = admin.keyFor("service:shop", "");
    String body = "{model: openai/dear, onBehalfOf: first, messages: [{role: user, content: a}]}";
    String first =
        shop.post("/v1/chat/completions", body, THREAD, "chat").expect(200).header(THREAD);
    assertThat(MODEL.received("/v1/chat/completions").getLast().body())
        .doesNotContain("onBehalfOf");
    ask(shop, "dear", "b", END_USER, "first").expect(429);
    String unnamed = body.replace("onBehalfOf: first, ", "");
    shop.post("/v1/chat/completions?onBehalfOf=first", unnamed).expect(429);
    String second =
        ask(shop, "dear", "a", THREAD, "chat", END_USER, "second").expect(200).header(THREAD);

    assertThat(second).isNotEqualTo(first);
    shop.get("/v1/threads/" + first, END_USER, "second").problem(404);
    assertThat(column(shop, "/v1/usage?by=endUser", "endUser")).containsExactly("first", "second");
    assertThat(shop.get("/v1/budgets/customers").json().findValuesAsText("value"))
        .containsExactly("first", "second");
    assertThat(
            shop.get("/v1/budgets/customers", END_USER, "second").json().findValuesAsText("value"))
        .containsExactly("second");
  }
}
