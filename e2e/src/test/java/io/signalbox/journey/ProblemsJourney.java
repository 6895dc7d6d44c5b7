package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.runtime.storage.Sql;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Follows twelve incidents from calm traffic to their problems and notices, with the shipped
 * settings.
 */
@Tag("long")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init")
class ProblemsJourney {
  @RegisterExtension
  static final LiveGateway GATEWAY = new LiveGateway(LiveGateway.masterKey()).withLoggedCalls();

  private Client admin;
  private PlantedIncidents company;

  @BeforeAll
  void define() throws Exception {
    admin = GATEWAY.client();
    company = new PlantedIncidents(admin, RecordingService.open());
  }

  @AfterAll
  void close() {
    company.outside.close();
  }

  @Test
  @Order(1)
  void noiseAndOccasionalDenialsAreListedButNotifyNobody() throws Exception {
    for (int i = 0; i < 12; i++) {
      company.sendRound(1 + i);
      if (i == 6) {
        company.agent("stocker", "stock", "This edit is harmless.");
      }
    }
    awaitMonitor();
    assertThat(list(admin, ""))
        .extracting(it -> it.at("/target/name").asText() + " " + it.path("state").asText())
        .containsExactlyInAnyOrder("flaky watching", "p/flaky watching", "wipe watching");
    assertThat(company.outside.received("/hook")).isEmpty();
  }

  @Test
  @Order(2)
  void eachIncidentOpensOneProblemAndOnlyGuiltyChangesAreNamed() throws Exception {
    company.plant();
    for (int i = 0; i < 12; i++) {
      company.sendRound(13 + i);
    }
    awaitMonitor();
    assertThat(list(admin, "state=open"))
        .extracting(
            it ->
                "%s [%s] %s"
                    .formatted(
                        it.path("title").asText(),
                        it.at("/suspect/name").asText(),
                        it.path("runs")))
        .containsExactlyInAnyOrder(
            "returns: refund fails with arguments_invalid [returns] 12",
            "tracker reaches a limit (limit_exceeded) [] 12",
            "stocker: stock fails with tool_error [] 12",
            "greeter: p/old fails with model_not_found [] 12",
            "journey/sync: crm fails with authentication_failed [] 12",
            "journey/invoice: add fails with expression_failed [] 12",
            "journey/booking: book is stuck with outcome_unknown [] 12",
            "researcher: search fails with communication_failed [] 12",
            "service:blue/app: smart falls back to another model [] 12",
            "service:blue/app: p/cached costs more for each call [] 12",
            "service:blue/app: p/slow has become slow [] 12",
            "service:blue/app: export is denied (policy:exports/stop) [exports] 12");
    assertThat(list(admin, "state=watching")).hasSize(3);
    for (String team : List.of("red", "green", "blue")) {
      assertThat(company.outside.received("/hook/" + team))
          .hasSize(4)
          .allMatch(it -> it.body().contains("problem.opened"));
    }
  }

  @Test
  @Order(3)
  void everyPageHasExamplesWhoseDiagnosesAgreeWithIt() throws Exception {
    for (JsonNode problem : list(admin, "state=open")) {
      String id = problem.path("id").asText();
      JsonNode page = get("/v1/problems/" + id);
      assertThat(page.at("/chart/points")).as("%s", page).isNotEmpty();
      assertThat(get("/v1/runs?problem=" + id).path("items")).hasSize(page.path("runs").asInt());
      assertThat(
              get("/v1/runs/" + page.path("goodRun").asText() + "/diagnosis")
                  .path("problems")
                  .toString())
          .doesNotContain(id);
      JsonNode why = get("/v1/runs/" + page.path("failedRun").asText() + "/diagnosis");
      assertThat(why.path("state").asText()).as("%s", page).isNotEqualTo("well");
      assertThat(why.path("problems").toString()).contains(id);
      assertThat(why.path("differs").findValuesAsText("what"))
          .as("%s", why)
          .filteredOn(it -> it.matches("(agent|policy) .*"))
          .hasSize(page.has("suspect") ? 1 : 0);
      assertThat(page.path("lostCache").toString())
          .isEqualTo(
              page.path("kind").asText().equals("cost")
                  ? "{\"usualPercent\":83,\"currentPercent\":0}"
                  : "");
      if (page.at("/subject/name").asText().equals("researcher")) {
        assertThat(why.path("state").asText()).isEqualTo("failed");
        assertThat(why.at("/causes/0/why").asText()).startsWith("search");
      }
    }
    String returns = pathOf("agent=returns");
    assertThat(get(returns).path("diff"))
        .isEqualTo(Client.yaml("[{pointer: /instructions, from: Be kind., to: Write zqwords.}]"));
    assertThat(admin.get(returns + "/customers?format=csv").response().body())
        .hasLineCount(13)
        .contains("c21,1,");
    assertThat(list(admin, "provider=p&state=open")).hasSize(4);
    assertThat(get("/v1/activity?by=agent&name=returns").at("/items/0/failures").asInt())
        .isEqualTo(12);
    assertThat(get("/v1/activity?by=tool&name=refund").at("/items/0/calls").asInt()).isEqualTo(24);
    assertThat(get("/v1/activity?by=provider").at("/items/0/latencyMs").asInt()).isPositive();
  }

  @Test
  @Order(4)
  void aTeamSeesOnlyItsOwnAndOnlyItsLeadChangesThem() throws Exception {
    Client lead = admin.keyFor("user:blue-lead", "worker");
    Client member = admin.keyFor("user:blue-member", "worker");
    assertThat(list(member, "state=open")).hasSize(4);
    lead.get(pathOf("agent=returns")).problem(404);
    lead.get(pathOf("agent=returns") + "/customers").problem(404);
    assertThat(lead.get("/v1/activity").json().path("items")).isEmpty();
    String denied = pathOf("tool=export");
    assertThat(lead.get(denied).expect(200).json().has("diff")).isFalse();
    assertThat(get(denied).has("diff")).isTrue();
    setState(member, denied, "muted").problem(403);
    setState(lead, denied, "gone").problem(422);
    setState(lead, denied, "muted").expect(200);
    company.put("roles/narrow", "{bindings: [{namespace: crews, permissions: ['run:read']}]}");
    assertThat(list(admin.keyFor("service:green/narrow", "narrow"), "")).hasSize(1);
  }

  @Test
  @Order(5)
  void aResolvedProblemReturnsWithOneNoticeAndAMutedOneWithNone() throws Exception {
    setState(admin, pathOf("agent=returns"), "resolved").expect(200);
    setState(admin, pathOf("agent=greeter"), "muted").expect(200);
    int told = company.outside.received("/hook/red").size();
    for (int i = 0; i < 6; i++) {
      company.chat("returns", "again" + i);
      company.chat("greeter", "again" + i);
    }
    awaitMonitor();
    assertThat(company.outside.received("/hook/red"))
        .hasSize(told + 1)
        .last()
        .matches(it -> it.body().contains("problem.returned"));
  }

  @Test
  @Order(6)
  void occurrencesGoWithTheirRuns() throws Exception {
    for (String filter : List.of("agent=stocker", "provider=p&team=blue&state=open")) {
      String path = pathOf(filter);
      int runs = get(path).path("runs").asInt();
      admin
          .post(
              "/v1/audit/erasures",
              "{runs: ['%s'], reason: asked}".formatted(get(path).path("failedRun").asText()))
          .expect(200);
      JsonNode page =
          Eventually.get("the erasure", () -> get(path), it -> it.path("runs").asInt() == runs - 1);
      admin.send("DELETE", "/v1/runs/" + page.path("failedRun").asText(), "").expect(204);
      Eventually.get("the deletion", () -> get(path), it -> it.path("runs").asInt() == runs - 2);
    }
  }

  @Test
  @Order(7)
  void oldTotalsAreMergedAndOnlyAProblemWithLaterSuccessesResolvesItself() throws Exception {
    company.agent("returns", "refund", "Be kind.");
    for (int i = 0; i < 5; i++) {
      company.chat("returns", "fixed" + i);
    }
    awaitMonitor();
    sql(
        "update problem set confirmed_at = confirmed_at - case subject when 'agent:returns' then interval '63 minutes' else '1 hour' end; update call_total set at = at - interval '1 hour'");
    Eventually.get("one resolution", () -> list(admin, "state=resolved"), it -> it.size() == 1);
    assertThat(list(admin, "state=resolved&agent=returns")).hasSize(1);
    assertThat(get("/v1/activity?by=tool&name=refund").at("/items/0/calls").asInt()).isEqualTo(35);
  }

  @Test
  @Order(8)
  void aFloodOfCausesIsBoundedAndDisplacesNoOpenProblem() throws Exception {
    int open = list(admin, "state=open").size();
    company.outside.on("/chat", _ -> RecordingService.Said.json(400, "{}"));
    for (int i = 0; i < 205; i++) {
      company.complete("p/typo" + i);
    }
    awaitMonitor();
    assertThat(list(admin, "team=blue")).hasSize(200);
    assertThat(list(admin, "state=open")).hasSize(open);
  }

  /** The property {@code problems.occurrences} sets the larger number. */
  @Test
  @Order(9)
  void theListIsAsFastWithManyOccurrencesAsWithAThousand() throws Exception {
    int many = Integer.getInteger("problems.occurrences", 50_000);
    admin.deploy("broken", "do: [{add: {set: {sum: '${ null * 2 }'}}}]");
    admin.ended(admin.start("broken", ""));
    awaitMonitor();
    var _ = measureListAfterAdding(1, 0); // This warms up the JVM.
    long[] before = measureListAfterAdding(1, 1000);
    long[] after = measureListAfterAdding(1001, many);
    System.out.printf(
        "Median time of the list: %.1f ms with 1000 occurrences, %.1f ms with %d%n",
        before[before.length / 2] / 1e6, after[after.length / 2] / 1e6, many);
    // Other load can shift the median, but it hardly delays every request.
    assertThat(after[0]).isLessThan(3 * before[0]);
  }

  @Test
  @Order(10)
  void refusedRequestsOpenProblemsThatAreAnnouncedOnceTheFormatAllows() throws Exception {
    company.outside.on("/chat", _ -> StubOpenAiModel.says("ok"));
    String team = "{models: [p/m, 'nowhere/*'%s], tools: [%s], warn: {channels: [gray]}}";
    company.put("channels/gray", "{kind: webhook, config: {url: 'URL/hook/gray', secret: hook}}");
    company.put("teams/gray", team.formatted(", p/dear", "echo"));
    Client app = admin.keyFor("service:gray/app", "");
    Client poor = admin.keyFor("service:gray/poor", "");
    Client hasty = admin.keyFor("service:gray/hasty", "");
    ask(app, "p/dear", "Hi").expect(200);
    ask(hasty, "p/m", "Hi").expect(200);
    String call = "{jsonrpc: '2.0', id: 1, method: tools/call, params: {name: %s}}";
    app.post("/jobs/gray/mcp", call.formatted("echo")).expect(200);
    Eventually.get(
        "the call's total",
        () -> get("/v1/activity?by=tool&name=echo").path("items"),
        it -> !it.isEmpty());
    company.put("teams/gray", team.formatted("", ""));
    company.put("budgets/poor", "{scope: 'key:service:gray/poor', limits: {tokens: 1}}");
    company.put("budgets/hasty", "{scope: 'key:service:gray/hasty', rate: {calls: 1, per: PT1H}}");
    company.put(
        "guardrails/words",
        "{checks: [{detector: words, any: [zqbad], 'on': [input], action: block}]}");
    Eventually.get(
        "the refusal", () -> ask(app, "p/dear", "Hi").response().statusCode(), it -> it == 403);
    for (int i = 0; i < 12; i++) {
      ask(app, "p/dear", "Hi").expect(403);
      ask(app, "nowhere/m", "Hi");
      ask(app, "p/m", "zqbad");
      ask(poor, "p/m", "Hi");
      ask(hasty, "p/m", "Hi");
      app.post("/jobs/gray/mcp", call.formatted("echo"));
    }
    app.post("/jobs/gray/mcp", call.formatted("refund"));
    Eventually.get(
        "a guess without its name",
        () -> list(admin, "team=gray&tool=(unknown)"),
        it -> it.size() == 1);
    Eventually.get(
        "six problems",
        () -> list(admin, "team=gray"),
        it -> it.stream().filter(problem -> problem.has("openedAt")).count() == 6);
    awaitMonitor();
    assertThat(list(admin, "team=gray&state=open"))
        .extracting(it -> it.path("code").asText() + " [" + it.at("/suspect/name").asText() + "]")
        .containsExactlyInAnyOrder(
            "permission_denied [gray]",
            "tool_not_found [gray]",
            "model_not_found []",
            "guardrail_blocked [words]",
            "budget_exceeded [poor]",
            "rate_limit_exceeded [hasty]");
    assertThat(company.outside.received("/hook/gray")).hasSize(6);
    String hidden = pathOf("team=gray&tool=echo");
    assertThat(get(hidden).has("failedRun")).isFalse();
    admin.keyFor("user:red-lead", "worker").get(hidden).problem(404);

    // A problem that opened during an upgrade is in this state.
    sql(
        "update problem set notice_due = true, confirmed_at = now() - interval '2 minutes' where code = 'permission_denied'");
    ask(app, "p/dear", "Hi").expect(403);
    Eventually.get(
        "the notice", () -> company.outside.received("/hook/gray"), it -> it.size() == 7);

    sql(
        "update problem_occurrence set at = at - interval '9 days' where owner_team = 'gray'; update call_total set at = at - interval '9 days' where team = 'gray'");
    Eventually.get("the expiry", () -> list(admin, "team=gray&state=open"), it -> it.size() == 4);
  }

  @Test
  @Order(11)
  void aServicesRefusalsAreKeptApartFromItsOutageAndNoDescriptionIsBlamed() throws Exception {
    for (int status : List.of(404, 500)) {
      company.put(
          "tools/parcel",
          "{kind: http, description: d%d, risk: read, config: {url: 'URL/parcel', method: get}}"
              .formatted(status));
      company.outside.on("/parcel", _ -> RecordingService.Said.json(status, "{}"));
      admin.post("/v1/tools/parcel/call", "{arguments: {}}");
    }
    awaitMonitor();
    assertThat(list(admin, "tool=parcel"))
        .noneMatch(it -> it.has("suspect"))
        .extracting(it -> it.path("rule").asText())
        .containsExactlyInAnyOrder("status:404", "");
  }

  @Test
  @Order(12)
  void aGuessedNameShowsNoChangeOfItsDefinition() throws Exception {
    company.outside.on("/chat", _ -> StubOpenAiModel.says("ok"));
    company.put("teams/nosy", "{models: [p/m, p/dear, gone, known]}");
    Client app = admin.keyFor("service:nosy/app", "");
    List<String> routes = List.of("forbidden", "gone", "known");
    for (String route : routes) {
      company.put("model-routes/" + route, "{models: [{model: p/m}]}");
    }
    ask(app, "known", "Hi").expect(200);
    String missing = "{\"error\":{\"code\":\"model_not_found\"}}";
    company.outside.on("/chat", _ -> RecordingService.Said.json(404, missing));
    for (String route : routes) {
      company.put("model-routes/" + route, "{models: [{model: p/dear}]}");
      ask(app, route, "Hi");
    }
    Eventually.get("three problems", () -> list(admin, "team=nosy"), it -> it.size() == 3);
    awaitMonitor();
    for (JsonNode problem : list(admin, "team=nosy")) {
      JsonNode page = get("/v1/problems/" + problem.path("id").asText());
      assertThat(page.at("/chart/changes").findValuesAsText("kind").contains("model-route"))
          .as("%s", page)
          .isEqualTo(page.at("/target/name").asText().equals("known"));
    }
  }

  private static Client.Reply ask(Client by, String model, String text) throws Exception {
    return by.post(
        "/v1/chat/completions",
        "{model: %s, messages: [{role: user, content: %s}]}".formatted(model, text));
  }

  /** Returns the nanoseconds of each request, in ascending order. */
  private long[] measureListAfterAdding(int first, int last) throws Exception {
    sql(
        """
        insert into problem_occurrence (problem, tenant, run, at, task, calls, used, namespace, owner)
        select id, tenant, n, now(), '', 1, '{}', 'signalbox', 'service:red/app'
        from problem, generate_series(%d, %d) n where subject = 'workflow:journey/broken'
        """
            .formatted(first, last));
    long[] nanos = new long[101];
    for (int i = 0; i < nanos.length; i++) {
      long start = System.nanoTime();
      admin.get("/v1/problems").expect(200);
      nanos[i] = System.nanoTime() - start;
    }
    assertThat(list(admin, "workflow=journey/broken").getFirst().path("runs").asInt())
        .isGreaterThan(last);
    Arrays.sort(nanos);
    return nanos;
  }

  private JsonNode get(String path) throws Exception {
    return admin.get(path).expect(200).json();
  }

  private String pathOf(String filter) throws Exception {
    return "/v1/problems/" + list(admin, filter).getFirst().path("id").asText();
  }

  private static List<JsonNode> list(Client reader, String filter) throws Exception {
    return reader
        .get("/v1/problems?limit=500&" + filter)
        .expect(200)
        .json()
        .path("items")
        .valueStream()
        .toList();
  }

  private static Client.Reply setState(Client by, String path, String state) throws Exception {
    return by.send(
        "PATCH", path, "{\"state\":\"" + state + "\"}", "Content-Type", "application/json");
  }

  private static void sql(String text) {
    GATEWAY.database().database().callOrRefuse(it -> Sql.update(it, text));
  }

  private static void awaitMonitor() throws Exception {
    String pending =
        """
        select from call_stage union all select from call_sample union all select from problem_check
        union all select from refused_request union all select from notification where state = 'due'
        union all select from event_journal_live j, view_offset o where (j.xid, j.ordering) > (o.xid, o.ordering)
        """;
    Eventually.get(
        "the monitor has caught up",
        () -> GATEWAY.database().database().callBlocking(it -> Sql.exists(it, pending)),
        it -> !it);
  }
}
