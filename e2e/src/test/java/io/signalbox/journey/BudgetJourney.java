package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.icegreen.greenmail.util.GreenMail;
import com.icegreen.greenmail.util.ServerSetup;
import io.signalbox.journey.RecordingService.Said;
import java.sql.Connection;
import java.sql.Statement;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Budgets and limits, over HTTP. */
class BudgetJourney {
  @RegisterExtension
  static final LiveGateway GATEWAY =
      new LiveGateway(
          """
          signalbox.runtime.notifications.poll-interval = 100 ms
          signalbox.agents.tools.secrets.values { bot = "xoxb-for-tests", hook = "whsec_c2lnbmluZy1rZXktZm9yLXRoZS10ZXN0cw==" }
          """);

  private final Client client = GATEWAY.client();

  private void tool(String name, RecordingService outside) throws Exception {
    client
        .put(
            "/v1/tools/" + name,
            "{kind: http, description: T, risk: write, config: {method: post, url: '%s/%s'}}"
                .formatted(outside.url(), name))
        .expect(201);
  }

  private Client.Reply call(String tool) throws Exception {
    return client.post("/v1/tools/" + tool + "/call", "{arguments: {}}");
  }

  private JsonNode used(String budget) throws Exception {
    return client.get("/v1/budgets/" + budget).expect(200).json().at("/usage/0");
  }

  @Test
  void aBudgetOfCallsIsSpentAndThen429() throws Exception {
    try (RecordingService outside =
        RecordingService.open().on("/paid", _ -> Said.json(200, "{}"))) {
      tool("paid", outside);
      client.put("/v1/budgets/two", "{scope: 'tool:paid', limits: {calls: 2}}").expect(201);
      call("paid").expect(200);
      call("paid").expect(200);
      Client.Reply third = call("paid");
      assertThat(third.problem(429).path("detail").asText())
          .contains("budget two has a limit of 2 calls");
      assertThat(third.problem(429).path("code").asText()).isEqualTo("budget_exceeded");
      assertThat(third.problem(429).path("rule").asText()).isEqualTo("budget:two");
      assertThat(third.header("Retry-After")).isEmpty();
      assertThat(outside.received("/paid")).hasSize(2);
      Eventually.get(
          "both are settled", () -> used("two"), it -> it.at("/used/calls").asInt() == 2);
      client.put("/v1/budgets/two", "{scope: 'tool:paid', limits: {calls: 3}}").expect(201);
      Eventually.get(
          "the raised limit applies", () -> call("paid").status(), status -> status == 200);
      client.send("DELETE", "/v1/budgets/two", "").expect(204);
      client.get("/v1/budgets/two").problem(404);
      Eventually.get("no limit", () -> call("paid").status(), status -> status == 200);
    }
  }

  @Test
  void aMonthlyBudgetWarnsEachChannelOnceAndStatesWhenItResets() throws Exception {
    GreenMail mail = new GreenMail(new ServerSetup(0, "127.0.0.1", ServerSetup.PROTOCOL_SMTP));
    mail.start();
    try (RecordingService outside =
        RecordingService.open().on("/", _ -> Said.json(200, "{\"ok\":true}"))) {
      tool("monthly", outside);
      channel("webhook", "", "url: '%s/hook', secret: hook".formatted(outside.url()));
      channel(
          "slack",
          "address: U111OLGA,",
          "channel: '#ops', token: bot, baseUrl: '%s/api'".formatted(outside.url()));
      channel(
          "email",
          "address: olga@example.com,",
          "host: 127.0.0.1, port: %d, security: none, from: gate@example.com"
              .formatted(mail.getSmtp().getPort()));
      client
          .put(
              "/v1/budgets/monthly",
              """
              {scope: 'tool:monthly', limits: {calls: 2}, period: P1M, timeZone: Asia/Tokyo,
               warn: {percent: 50, channels: [webhook, slack, email, missing]}}""")
          .expect(201);
      call("monthly").expect(200);
      String warning =
          "Budget monthly has used 1 call. Its warning threshold is 50% of 2 calls per month.";
      Eventually.get("the webhook is called", () -> outside.received("/hook"), it -> !it.isEmpty());
      call("monthly").expect(200);
      assertThat(Integer.parseInt(call("monthly").expect(429).header("Retry-After"))).isPositive();
      assertThat(used("monthly").path("since").asText()).endsWith("T15:00:00Z");
      assertThat(mail.waitForIncomingEmail(10_000, 1)).isTrue();
      assertThat(mail.getReceivedMessages()[0].getContent().toString()).contains(warning);
      Eventually.get(
          "Slack has the message",
          () -> outside.received("/api/chat.postMessage"),
          it -> it.size() == 1 && it.getFirst().body().contains(warning));
      Eventually.get(
          "the missing channel is reported",
          () -> client.get("/v1/dead-letters").expect(200).json().toString(),
          it -> it.contains("there is no channel named missing"));
      assertThat(outside.received("/hook")).hasSize(1);
      assertThat(outside.received("/hook").getFirst().body())
          .contains("budget.threshold_reached", warning);
    } finally {
      mail.stop();
    }
  }

  private void channel(String kind, String address, String config) throws Exception {
    client
        .put(
            "/v1/channels/" + kind,
            "{kind: %s, people: [{%s principal: 'user:olga'}], config: {%s}}"
                .formatted(kind, address, config))
        .expect(201);
  }

  @Test
  void aDefinitelyFailedCallIsRefunded() throws Exception {
    try (RecordingService outside =
        RecordingService.open().on("/broken", _ -> Said.json(400, "{}"))) {
      tool("broken", outside);
      client.put("/v1/budgets/one", "{scope: {tool: broken}, limits: {calls: 1}}").expect(201);
      call("broken").problem(502);
      Eventually.get(
          "it came back", () -> used("one"), it -> it.at("/reserved/calls").asInt(-1) == 0);
      assertThat(used("one").at("/used/calls").asInt()).isZero();
      call("broken").problem(502);
      assertThat(outside.received("/broken")).hasSize(2);
    }
  }

  @Test
  void aCallThatAGuardrailHoldsUsesNoBudget() throws Exception {
    try (RecordingService outside =
        RecordingService.open().on("/watched", _ -> Said.json(200, "{}"))) {
      tool("watched", outside);
      client.put("/v1/budgets/once", "{scope: 'tool:watched', limits: {calls: 1}}").expect(201);
      refuseAWord("watched");
      client.post("/v1/tools/watched/call", "{arguments: {say: never}}").problem(403);
      call("watched").expect(200);
      assertThat(outside.received("/watched")).hasSize(1);
    }
  }

  @Test
  void aCallThatAGuardrailHoldsDoesNotCountTowardsARateLimit() throws Exception {
    try (RecordingService outside =
        RecordingService.open().on("/rare", _ -> Said.json(200, "{}"))) {
      tool("rare", outside);
      client
          .put("/v1/budgets/daily", "{scope: 'tool:rare', rate: {calls: 1, per: P1D}}")
          .expect(201);
      refuseAWord("rare");
      client.post("/v1/tools/rare/call", "{arguments: {say: never}}").problem(403);
      call("rare").expect(200);
      assertThat(call("rare").problem(429).path("code").asText()).isEqualTo("rate_limit_exceeded");
    }
  }

  private void refuseAWord(String tool) throws Exception {
    client
        .put(
            "/v1/guardrails/" + tool,
            "{tools: [%s], checks: [{detector: words, any: [never], 'on': [arguments], action: block}]}"
                .formatted(tool))
        .expect(201);
  }

  @Test
  void aCallIsReservedDuringItsJournalWriteAndRefundedIfThatFails() throws Exception {
    try (RecordingService outside =
            RecordingService.open().on("/unwritten", _ -> Said.json(200, "{}"));
        Connection connection = JournalChainReader.open(GATEWAY.database());
        Statement statement = connection.createStatement()) {
      tool("unwritten", outside);
      client.put("/v1/budgets/lost", "{scope: 'tool:unwritten', limits: {calls: 1}}").expect(201);
      client.deploy("lost", "do: [{use: {call: tool, with: {tool: unwritten}}}]");
      statement.execute(
          "alter table event_journal_live add constraint refusing"
              + " check (persistence_id <> 'run|default|lost') not valid");
      Thread starting =
          Thread.startVirtualThread(new FutureTask<>(() -> client.begin("lost", "id: lost")));
      try {
        // a counter is there once something was reserved in it
        Eventually.get(
            "it came back", () -> used("lost"), it -> it.at("/reserved/calls").asInt(-1) == 0);
        assertThat(outside.received("/unwritten")).isEmpty();
        call("unwritten").expect(200);
      } finally {
        starting.interrupt();
      }
    }
  }

  @Test
  void aRunWaitsIfItsBudgetIsConfiguredToWait() throws Exception {
    try (RecordingService outside =
        RecordingService.open().on("/slowly", _ -> Said.json(200, "{}"))) {
      tool("slowly", outside);
      client
          .put(
              "/v1/budgets/rate",
              "{scope: 'tool:slowly', rate: {calls: 1, per: PT1S}, onLimit: wait}")
          .expect(201);
      client.deploy(
          "patient",
          """
          do:
            - one: {call: tool, with: {tool: slowly}}
            - two: {call: tool, with: {tool: slowly}}
            - three: {call: tool, with: {tool: slowly}}
          """);
      long began = System.nanoTime();
      String run = client.start("patient", "");
      client.completed(run);
      assertThat(System.nanoTime() - began).isGreaterThan(1_500_000_000L);
      assertThat(client.types(run)).contains("tool.held");
      assertThat(outside.received("/slowly")).hasSize(3);
    }
  }

  @Test
  void childRunsSpendTheBudgetOfTheRunThatStartedThem() throws Exception {
    try (RecordingService outside =
        RecordingService.open().on("/shared", _ -> Said.json(200, "{}"))) {
      tool("shared", outside);
      client
          .put(
              "/v1/budgets/each-run",
              "{scope: {run: '*', tool: shared}, limits: {calls: 2}, period: P1D}")
          .expect(201);
      client.deploy("spends", "do: [{use: {call: tool, with: {tool: shared}}}]");
      String child = "{run: {workflow: {namespace: journey, name: spends, version: latest}}}";
      client.deploy("starts", "do: [{one: %s}, {two: %s}, {three: %s}]".replace("%s", child));
      String run = client.start("starts", "");
      JsonNode ended =
          Eventually.get(
              "the third call is refused",
              () -> client.run(run),
              it -> it.path("status").asText().equals("faulted"));
      assertThat(ended.at("/error/detail").asText())
          .contains("budget each-run has a limit of 2 calls");
      assertThat(outside.received("/shared")).hasSize(2);
    }
  }

  @Test
  void aRunCanCatchAnExhaustedBudget() throws Exception {
    try (RecordingService outside =
        RecordingService.open().on("/none", _ -> Said.json(200, "{}"))) {
      tool("none", outside);
      client
          .put("/v1/budgets/zero", "{scope: {namespace: journey, tool: none}, limits: {calls: 0}}")
          .expect(201);
      client.deploy(
          "catches",
          """
          do:
            - guarded:
                try: [{use: {call: tool, with: {tool: none}}}]
                catch: {errors: {with: {status: 429}}, do: [{note: {set: {limited: true}}}]}
          """);
      String run = client.start("catches", "");
      assertThat(client.completed(run).at("/output/limited").asBoolean()).isTrue();
      assertThat(outside.received("/none")).isEmpty();
    }
  }

  @Test
  void validationErrorsNameTheirLocation() throws Exception {
    JsonNode wrong =
        client.put("/v1/budgets/bad", "{scope: 'planet:earth', limits: {calls: -1}}").problem(422);
    assertThat(wrong.path("errors").findValuesAsText("pointer"))
        .contains("/scope", "/limits/calls");
    client.put("/v1/budgets/bad", "{scope: {run: '*'}, limits: {calls: 1}}").problem(422);
  }
}
