package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.journey.RecordingService.Said;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** One record of actions keeps every entry point from repeating an effect or exceeding a limit. */
@Tag("smoke")
class ActionsJourney extends ActionsFixture {
  @Test
  void anOrderIsRefundedOnceAndTheOtherCallersWaitForAPerson() throws Exception {
    putTool(tool, DECLARED);
    List<String> spellings = List.of("1", "1.0", "\" 1\"", "\"1.00\"", "10e-1");

    callEverywhere(i -> "{order: %s, amount: %d}".formatted(spellings.get(i % 5), i));

    awaitActions("awaitingDecision", CALLERS - 1);
    awaitActions("succeeded", 1);
    assertThat(paid()).isEqualTo(1);
    JsonNode page = list("&state=awaitingDecision&limit=30");
    JsonNode rest =
        list("&state=awaitingDecision&limit=30&cursor=" + page.path("nextCursor").asText());
    assertThat(rest.path("items")).hasSize(CALLERS - 31);
    String approval = rest.at("/items/0/id").asText();
    JsonNode related =
        admin.get("/v1/approvals/" + approval).expect(200).json().path("relatedActions");
    assertThat(related.findValuesAsText("state")).containsOnlyOnce("succeeded");
    decide(approval, "approve");
    awaitActions("succeeded", 2);
  }

  @Test
  void aDailySumIsNeverExceededAndIsUsedUp() throws Exception {
    putTool(tool, DECLARED);
    putRule("deny", "history.sum('%s', duration('24h')) + arguments.amount > 500".formatted(tool));

    callEverywhere(i -> "{order: %d, amount: 62.5}".formatted(i));

    awaitActions("denied", CALLERS - 8);
    awaitActions("succeeded", 8);
    assertThat(paid()).isEqualTo(8);
    // An end user has a history of their own, in which refused and failed calls do not count.
    call(tool, "{order: a, amount: 501}").expect(403);
    call(tool, "{order: bad, amount: 500}").expect(502);
    call(tool, "{order: a, amount: 500}").expect(200);
    call(tool, "{order: b, amount: 0.01}").expect(403);
    // The list follows the journal with a delay.
    awaitActions("succeeded", 9);
    assertThat(list("&endUser=ann").findValuesAsText("endUser")).isNotEmpty().containsOnly("ann");
  }

  @Test
  void aCallWithoutAnIdentityOrAnAmountFailsClosed() throws Exception {
    putTool(tool, DECLARED);
    putRule("ask", "history.sum(tool.name, duration('1h')) > 500");

    decide(held("{amount: 1}"), "reject");

    JsonNode approval = admin.get("/v1/approvals/" + held("{order: a, amount: much}")).json();
    assertThat(approval.at("/details/reasons/0/why").asText()).contains("not a number");
    call(tool, "{order: b, amount: 1}").expect(200);
  }

  @Test
  void aRepeatedDecisionDoesNotApproveARepeatedIdentity() throws Exception {
    putTool(tool, DECLARED);
    call(tool, "{order: a, amount: 1}").expect(200);
    admin
        .put(
            "/v1/policies/" + tool,
            "rules: [{effect: ask, tools: [%s], approvers: ['role:admin', 'user:bob']}]"
                .formatted(tool))
        .expect(201);
    String approval = "/v1/approvals/" + held("{order: a, amount: 1}");
    String decision =
        "{decision: approve, requestedAt: %s}"
            .formatted(admin.get(approval).expect(200).json().path("requestedAt"));

    admin.post(approval + "/decisions", decision).expect(200);

    assertThat(admin.post(approval + "/decisions", decision).expect(409).response().body())
        .contains("needs another approval");
    assertThat(paid()).isEqualTo(1);
  }

  @Test
  void aWaitingCallIsCheckedAgainWithItsEditedArguments() throws Exception {
    putTool(tool, DECLARED + "\napprovers: ['role:admin']");
    String first = held("{order: a, amount: 1}");
    String second = held("{order: a, amount: 2}");
    String other = held("{order: b, amount: 3}");

    decide(first, "approve");
    admin.completed(runOf(first));
    decide(other, "approve\narguments: {order: A, amount: 3}");

    Eventually.get(
        "the edited call needs another approval",
        () -> admin.get("/v1/approvals/" + other).json().at("/terms/rules/0").asText(),
        it -> it.startsWith("action-identity:"));
    assertThat(admin.run(runOf(second)).path("status").asText()).isEqualTo("waiting");
    assertThat(paid()).isEqualTo(1);
  }

  @Test
  void aPreconditionCountsOnlyWhatHasTakenEffect() throws Exception {
    String verify = "verify-" + tool;
    SHOP.on("/" + verify, _ -> Said.json(200, "{}"));
    admin
        .put(
            "/v1/tools/" + verify,
            "{kind: http, description: V, risk: read, approvers: ['role:admin'], config: {url: '%s/%s'}}"
                .formatted(SHOP.url(), verify))
        .expect(201);
    putTool(tool, "");
    putRule("deny", "history.count('%s', duration('1h')) == 0".formatted(verify));

    String approval = call(verify, "{}").expect(202).json().path("approvalId").asText();
    call(tool, "{}").expect(403);
    decide(approval, "approve");
    admin.completed(runOf(approval));

    call(tool, "{}").expect(200);
    call(tool, "{}").expect(200);
    admin.send("DELETE", "/v1/tools/" + verify, "").expect(204);
    assertThat(call(tool, "{}").expect(403).response().body()).contains("is not known");
  }

  @Test
  void theCallsOfOneBatchAndOfAForkCountEachOther() throws Exception {
    putTool(tool, DECLARED);
    String pay = "{call: tool, with: {tool: %s, arguments: {order: a, amount: 1}}}".formatted(tool);
    admin.deploy(
        tool,
        "do: [{pause: {wait: PT0.01S}}, {both: {fork: {branches: [{a: %1$s}, {b: %1$s}]}}}]"
            .formatted(pay));

    String run = app.start(tool, "");
    awaitActions("succeeded", 1);
    awaitActions("awaitingDecision", 1);
    app.post("/v1/runs/" + run + "/fork", "{atSeq: 4}").expect(201);

    awaitActions("awaitingDecision", 3);
    assertThat(paid()).isEqualTo(1);
  }

  @Test
  void aForkThatSendsItsSourcesCallAgainHasAnAction() throws Exception {
    putTool(tool, DECLARED + "\nonUnknownOutcome: idempotent");
    SHOP.on("/" + tool, _ -> Said.json(paid() == 1 ? 400 : 200, "{}"));
    admin.deploy(
        tool,
        "do: [{pay: {call: tool, with: {tool: %s, arguments: {order: a, amount: 7}}}}]"
            .formatted(tool));
    String run = app.start(tool, "");
    awaitActions("failed", 1);

    JsonNode sent =
        app.history(run).stream()
            .filter(it -> it.path("type").asText().equals("tool.called"))
            .findFirst()
            .orElseThrow();
    String fork =
        app.post("/v1/runs/" + run + "/fork", "atSeq: " + sent.path("seq"))
            .expect(201)
            .json()
            .path("id")
            .asText();
    admin
        .post("/v1/runs/" + fork + "/resolve", "{task: /do/0/pay, outcome: retry, reason: unpaid}")
        .expect(202);

    awaitActions("succeeded", 1);
    JsonNode own = app.get("/v1/actions?tool=" + tool).expect(200).json();
    assertThat(own.findValuesAsText("amount")).containsExactly("7", "7");
    call(tool, "{order: a, amount: 7}").expect(202);
    assertThat(paid()).isEqualTo(2);
  }

  @Test
  void neitherARetryNorAReplayCountsAsAnotherAction() throws Exception {
    putTool(tool, DECLARED + "\nonUnknownOutcome: idempotent");
    putRule("deny", "history.sum(tool.name, duration('1h')) + arguments.amount > 100");
    SHOP.on(
        "/" + tool,
        _ -> {
          if (paid() == 1) {
            SHOP.awaitClosing();
          }
          return Said.json(200, "{}");
        });
    admin.deploy(
        tool,
        """
        do:
          - again:
              try: [{pay: {call: tool, with: {tool: %s, arguments: {order: a, amount: 60}}, timeout: {after: PT3S}}}]
              catch: {retry: {delay: PT0.1S, limit: {attempt: {count: 3}}}}
        """
            .formatted(tool));

    String run = app.start(tool, "");
    admin.completed(run);
    String replay = app.post("/v1/runs/" + run + "/replay", "{}").json().path("id").asText();
    admin.completed(replay);

    assertThat(
            SHOP.received("/" + tool).stream().map(it -> it.header("Idempotency-Key")).distinct())
        .hasSize(1);
    app.post("/v1/tools/" + tool + "/call", "arguments: {order: b, amount: 41}").expect(403);
    app.post("/v1/tools/" + tool + "/call", "arguments: {order: b, amount: 40}").expect(200);
    awaitActions("succeeded", 2);
    awaitActions("denied", 1);
    assertThat(list("").path("items")).hasSize(3);
  }

  @Test
  void aPaymentOfAFailedOrDroppedTurnAnswersAnEqualCallOnce() throws Exception {
    putTool(tool, "");
    AtomicBoolean fails = new AtomicBoolean(true);
    MODEL.answers(
        it -> {
          JsonNode messages = Client.yaml(it.body()).path("messages");
          JsonNode last = messages.get(messages.size() - 1);

          if (!last.path("role").asText().equals("tool")) {
            return StubOpenAiModel.calls(tool, "{order: K-42}");
          }
          return fails.getAndSet(false) ? Said.json(400, "{}") : StubOpenAiModel.says("Done.");
        });
    admin.put("/v1/agents/" + tool, "{model: openai/m, tools: [%s]}".formatted(tool)).expect(201);
    String chat = "/v1/agents/" + tool + "/sessions/s/messages";

    assertThat(app.post(chat, "content: Pay K-42.").status()).isGreaterThanOrEqualTo(400);
    app.post(chat, "content: Pay, please.").expect(200);

    assertThat(paid()).isEqualTo(1);
    assertThat(MODEL.lastPrompt()).contains("This call was not sent", "succeeded with the result");
    app.post(chat, "content: I want a second one.").expect(200);
    app.post(chat, "content: And a third.").expect(200);
    assertThat(paid()).isEqualTo(3);

    for (String replaces : List.of("null", "m", "m")) {
      app.post(
              "/v1/agents/" + tool + "/chat",
              "{id: page, replaces: %s, messages: [{id: m, role: user, parts: [{type: text, text: Pay.}]}]}"
                  .formatted(replaces))
          .expect(200);
      assertThat(paid()).isEqualTo(4);
    }
    assertThat(MODEL.lastPrompt()).contains("This call was not sent");
  }

  @Test
  void aModelThatIgnoresItsPromptRepeatsNoPaymentOfADroppedTurn() throws Exception {
    putTool(tool, "");
    AtomicReference<String> order = new AtomicReference<>("");
    MODEL.answers(
        it -> {
          String next = order.getAndSet("");
          return next.isEmpty()
              ? StubOpenAiModel.says("Done.")
              : StubOpenAiModel.calls(tool, "{order: " + next + "}");
        });
    admin.put("/v1/agents/" + tool, "{model: openai/m, tools: [%s]}".formatted(tool)).expect(201);
    record Turn(String id, String replaces, String text, String order, int paid) {}

    for (Turn turn :
        List.of(
            new Turn("m", "null", "Pay K-42.", "K-42", 1),
            new Turn("m", "m", "Pay K-42.", "k-42", 1),
            new Turn("m", "m", "Pay K-42.", "K42", 1),
            new Turn("n", "m", "Pay K-43.", "K-43", 2),
            new Turn("o", "null", "Pay K-42.", "K-42", 2),
            new Turn("p", "null", "Pay K-42 twice.", "K-42", 3))) {
      order.set(turn.order());
      app.post(
              "/v1/agents/" + tool + "/chat",
              "{id: page, replaces: %s, messages: [{id: %s, role: user, parts: [{type: text, text: %s}]}]}"
                  .formatted(turn.replaces(), turn.id(), turn.text()))
          .expect(200);
      assertThat(paid()).as(turn.toString()).isEqualTo(turn.paid());
    }
    awaitActions("denied", 3);
  }

  @Test
  void anMcpClientsDifferentMessagesToAnAgentAllReachTheApprover() throws Exception {
    putTool(tool, "approvers: ['role:admin']");
    admin.put("/v1/agents/" + tool, "{model: openai/m, tools: [%s]}".formatted(tool)).expect(201);
    McpClient client = McpClient.open(admin);
    for (String order : List.of("K-1", "K-2", "K-3")) {
      MODEL.answers(_ -> StubOpenAiModel.calls(tool, "{order: " + order + "}"));
      assertThat(client.call("agent." + tool, "message: Pay " + order).toString())
          .contains("Not done yet");
    }
    awaitActions("awaitingDecision", 3);
  }

  @Test
  void aPlainCallIsListedForItsOwnerUntilItIsErased() throws Exception {
    putTool(tool, "");
    call(tool, "{}").expect(200);
    awaitActions("succeeded", 1);
    JsonNode action = list("").at("/items/0");
    assertThat(action.path("endUser").asText()).isEqualTo("ann");
    assertThat(app.get("/v1/actions", END_USER, "bob").json().path("items")).isEmpty();
    admin.put("/v1/roles/guest", "permissions: ['tool:other:call']").expect(201);
    assertThat(admin.keyFor("user:eve", "guest").get("/v1/actions").json().path("items")).isEmpty();

    admin.post("/v1/audit/erasures", "{runs: [%s], reason: asked}".formatted(action.path("run")));

    awaitActions("succeeded", 0);
  }

  @Test
  void theSimulatorTakesAHistoryAndMistakesAreRefused() throws Exception {
    putTool(tool, DECLARED);
    putRule("deny", "history.sum('%s', duration('24h')) + arguments.amount > 500".formatted(tool));
    String question =
        "{principal: 'user:ann', roles: [admin], tool: %s, arguments: {order: a, amount: 100}, history: [{arguments: {order: %s, amount: %d}, age: %s}]}";
    JsonNode stored = admin.get("/v1/tools/" + tool).json();
    assertThat(stored.at("/approvalNeed/when").asText()).isEqualTo("conditional");
    assertThat(admin.put("/v1/tools/" + tool, stored.toString()).expect(200).json().path("action"))
        .isEqualTo(Client.yaml(DECLARED).path("action"));
    List<String> decisions = new ArrayList<>();
    for (String text :
        List.of(
            question.formatted(tool, "b", 401, "PT23H"),
            question.formatted(tool, "b", 401, "PT25H"),
            question.formatted(tool, "a", 1, "P30D"))) {
      decisions.add(
          admin.post("/v1/policies/simulate", text).expect(200).json().path("decision").asText());
    }

    assertThat(decisions).containsExactly("deny", "allow", "ask");
    for (String when :
        List.of(
            "history.count(arguments.x, duration('1h')) > 0",
            "history.count('a', duration('7d')) > 0")) {
      Client.Reply reply =
          admin.put(
              "/v1/policies/wrong",
              "rules: [{id: r, effect: deny, tools: [a], when: \"%s\"}]".formatted(when));
      assertThat(reply.response().body()).contains("history needs");
    }
    Client.Reply wrong =
        admin.put(
            "/v1/tools/wrong",
            "{kind: http, description: D, risk: read, config: {url: 'http://a.test'}, action: {identity: [order], sum: /a}}");
    assertThat(wrong.json().findValuesAsText("pointer"))
        .contains("/action", "/action/identity", "/action/sum");
  }

  @Test
  void peopleAreToldOfHiddenActionsMistypedDeclarationsAndBlockedMessages() throws Exception {
    anApproverCountsTheActionsThatItMayNotSee();
    mistypedDeclarationsGetWarnings();
    aBlockedMessageIsWordedForTheCustomer();
  }

  private void anApproverCountsTheActionsThatItMayNotSee() throws Exception {
    putTool(tool, DECLARED);
    Client approver = admin.keyFor("user:fay", "approver");
    admin.put("/v1/roles/payer", "permissions: ['tool:*:call', 'approval:read']").expect(201);
    Client bob = admin.keyFor("user:bob", "payer");
    call(tool, "{order: a, amount: 1}").expect(200);
    held("{order: a, amount: 2}");
    Client.Reply third = bob.post("/v1/tools/" + tool + "/call", "arguments: {order: a}");
    String approval = "/v1/approvals/" + third.expect(202).json().path("approvalId").asText();
    admin.put("/v1/access-settings", "{separation: teams}").expect(200);
    try {
      JsonNode seen =
          Eventually.get(
              "teams are separated",
              () -> approver.get(approval).expect(200).json(),
              it -> it.path("relatedActions").isEmpty());

      assertThat(seen.path("hiddenRelatedActions"))
          .isEqualTo(Client.yaml("{succeeded: 1, awaitingDecision: 1}"));
      assertThat(admin.get(approval).expect(200).json().path("hiddenRelatedActions")).isEmpty();
      assertThat(bob.get(approval).expect(200).json().has("hiddenRelatedActions")).isFalse();
    } finally {
      admin.put("/v1/access-settings", "{separation: 'off'}").expect(200);
    }
  }

  private List<String> warningsOf(Client.Reply reply) throws Exception {
    assertThat(reply.status()).as(reply.response().body()).isLessThan(300);
    return reply.json().path("warnings").findValuesAsText("pointer");
  }

  private void mistypedDeclarationsGetWarnings() throws Exception {
    String schema = "{\"type\": \"object\", \"properties\": {\"amount\": {\"type\": \"number\"}}}";
    String http =
        "{kind: http, description: D, risk: write, config: {url: '%s'}, parameters: %s, action: {amount: %s}}";
    assertThat(
            warningsOf(admin.put("/v1/tools/typo", http.formatted(SHOP.url(), schema, "/amout"))))
        .containsExactly("/action");
    assertThat(
            warningsOf(admin.put("/v1/tools/typo", http.formatted(SHOP.url(), schema, "/amount"))))
        .isEmpty();
    String service =
        """
        operations: [pay]
        tools: {pay: {action: {amount: /body/amout}}}
        document:
          openapi: 3.1.0
          info: {title: Shop, version: '1'}
          servers: [{url: '%s'}]
          paths: {/pay: {post: {operationId: pay, requestBody: {content: {application/json: {schema: %s}}}}}}
        """
            .formatted(SHOP.url(), schema);
    assertThat(warningsOf(admin.put("/v1/openapi-services/shop", service)))
        .containsExactly("/tools/pay/action");
    SHOP.on("/mcp", it -> McpClient.answerAsServer(it.body(), schema));
    String server =
        "{transport: http, url: '%s/mcp', tools: {up.pay: {confirm: true}, pya: {confirm: true}, pay: {action: {amount: /amout}}}}"
            .formatted(SHOP.url());
    assertThat(warningsOf(admin.put("/v1/mcp-servers/up", server))).contains("/tools/up.pay");
    Eventually.get(
        "the server's tools are known",
        () -> warningsOf(admin.get("/v1/mcp-servers/up")),
        List.of("/tools/pay/action", "/tools/pya", "/tools/up.pay")::equals);
    admin.send("DELETE", "/v1/mcp-servers/up", "").expect(204);
  }

  private void aBlockedMessageIsWordedForTheCustomer() throws Exception {
    String agent = "/v1/agents/" + tool;
    admin.put(agent, "{model: openai/m, browser: {origins: ['https://shop.example']}}").expect(201);
    admin
        .put(
            "/v1/guardrails/" + tool,
            "{agents: [%s], checks: [{detector: words, any: [forbidden], 'on': [input], action: block}]}"
                .formatted(tool))
        .expect(201);
    String token = app.post(agent + "/tokens", "{onBehalfOf: ann}").json().path("token").asText();

    Client.Reply refused = app.as(token).post(agent + "/sessions/s/messages", "content: forbidden");

    assertThat(refused.problem(403).path("detail").asText()).startsWith("This chat cannot help");
  }

  @Test
  void anIdentityOutlivesEditsASecondNameAndItsRun() throws Exception {
    putTool(tool, "action: {identity: [/customer, /order]}");
    String first = "{customer: 1, order: 2, line: 3}";
    String swapped = "{customer: 2, order: 1, line: 3}";
    String erased = call(tool, first).expect(200).json().path("run").asText();
    redeclare(tool, "action: {identity: [/order, /customer]}");
    rejectRepeat(tool, first);
    String deleted = call(tool, swapped).expect(200).json().path("run").asText();
    String renamed = tool + "-new";
    redeclare(renamed, "action: {identity: [/line, /order, /customer]}");
    admin.send("DELETE", "/v1/tools/" + tool, "").expect(204);
    assertThat(rejectRepeat(renamed, first).at("/relatedActions/0/run").asText()).isEqualTo(erased);

    awaitActions("succeeded", 2);
    admin.post("/v1/audit/erasures", "{runs: [%s], reason: asked}".formatted(erased));
    admin.send("DELETE", "/v1/runs/" + deleted, "").expect(204);
    awaitActions("succeeded", 0);
    assertThat(rejectRepeat(renamed, first).path("relatedActions")).isEmpty();
    rejectRepeat(renamed, swapped);
    call(renamed, "{customer: 1, order: 9, line: 3}").expect(200);
  }

  @Test
  void savingACopyThatEscapesAnIdentityWarns() throws Exception {
    String copy =
        "{kind: http, description: Pays., risk: write, config: {method: post, url: '%s/%s'}%%s}"
            .formatted(SHOP.url(), tool);
    String declared = copy.formatted(", action: {identity: [/order]}");
    admin.put("/v1/tools/" + tool, declared).expect(201);
    assertThat(
            admin
                .put("/v1/tools/" + tool + "2", copy.formatted(""))
                .json()
                .at("/warnings/0")
                .toString())
        .contains("does not share the identity of the tool " + tool);
    assertThat(admin.put("/v1/tools/" + tool + "2", declared).expect(201).json().has("warnings"))
        .isFalse();
  }

  @Test
  void aPersonSettlesAndReversesActions() throws Exception {
    putTool(tool, DECLARED + "\nonUnknownOutcome: fail");
    SHOP.on("/" + tool, it -> Said.json(it.body().contains("lost") ? 500 : 200, "{}"));
    putRule("deny", "history.sum(tool.name, duration('1h')) + action.amount > 500");
    call(tool, "{order: lost, amount: 400}");
    awaitActions("unknown", 1);
    String order = "{order: a, amount: 300}";
    call(tool, order).expect(403);
    String resolve =
        "/v1/runs/"
            + Eventually.get(
                "the filter finds it",
                () -> list("&state=unknown").at("/items/0/run").asText(),
                it -> !it.isEmpty())
            + "/resolve";
    String failed = "{task: /do/0/call, outcome: failed, reason: looked}";
    admin.post(resolve, failed).expect(202);
    admin.post(resolve, failed).expect(409);
    String run = call(tool, order).expect(200).json().path("run").asText();

    String path = "/v1/actions/%s/corrections";
    String reversed = "{outcome: reversed, reason: returned}";
    admin.keyFor("user:" + tool, "member").post(path.formatted(run + "-2"), reversed).expect(403);
    awaitActions("denied", 1);
    admin
        .post(
            path.formatted(
                Eventually.get(
                    "the filter finds it",
                    () -> list("&state=denied").at("/items/0/id").asText(),
                    it -> !it.isEmpty())),
            reversed)
        .expect(409);
    admin.post(path.formatted(run + "-2"), reversed).expect(200);
    assertThat(list("&state=reversed").at("/items/0/correction/reason").asText())
        .isEqualTo("returned");
    call(tool, order).expect(200);
    assertThat(
            rejectRepeat(tool, "{order: a, amount: 1}")
                .path("relatedActions")
                .findValuesAsText("state"))
        .contains("reversed", "succeeded");
    Eventually.get(
        "the correction is audited",
        () -> admin.get("/v1/audit?action=action.corrected").json().toString(),
        it -> it.contains(run));
  }

  @Test
  void onlyATrustedCompensationThatMadeItsCallReversesAnAction() throws Exception {
    putTool(tool, DECLARED);
    putTool(tool + "-undo", "");
    admin.deploy(
        tool, "do: [pay: {call: tool, with: {tool: %s, arguments: '${ . }'}}]".formatted(tool));
    String saga =
        """
     do:
       - group:
           do: [child: {run: {workflow: {namespace: journey, name: %s, version: latest, input: {order: %s, amount: 1}}}}]
           metadata: {signalbox: {compensate: [undo: %s]}}
       - stop: {raise: {error: {type: 'https://example.com/e', status: 400}}}
     """;
    String undo = "{call: tool, with: {tool: %s-undo}}".formatted(tool);
    admin.deploy(tool + "a", saga.formatted(tool, "a", undo));
    admin.deploy(tool + "b", saga.formatted(tool, "b", "{set: {done: true}}"));
    admin.keyFor("user:" + tool, "member").deploy(tool + "c", saga.formatted(tool, "c", undo));
    for (String order : List.of("a", "b", "c")) {
      app.start(tool + order, "");
    }
    awaitActions("reversed", 1);
    Eventually.get(
        "two actions are compensated, and still listed as successes",
        () -> list("&state=succeeded").findValuesAsText("outcome"),
        List.of("compensated", "compensated")::equals);
    call(tool, "{order: a, amount: 1}").expect(200);
    rejectRepeat(tool, "{order: b, amount: 1}");
    rejectRepeat(tool, "{order: c, amount: 1}");
  }

  @Test
  void amountsAreValidatedAndSummedByUnit() throws Exception {
    putTool(tool, "");
    call(tool, "{amount: 400, currency: usd}").expect(200);
    awaitActions("succeeded", 1);
    redeclare(tool, "action: {amount: /amount, unit: /currency}");
    putRule("ask", "history.sum(tool.name, duration('1h')) + arguments.amount > 500");
    call(tool, "{amount: '19.99', currency: USD}").expect(200);
    call(tool, "{amount: 450, currency: JPY}").expect(200);
    for (String invalid :
        List.of(
            "{amount: -9000, currency: USD}",
            "{amount: '-1', currency: USD}",
            "{currency: USD}",
            "{amount: 1}")) {
      String approval = held(invalid);
      decide(approval, "approve");
      admin.completed(runOf(approval));
    }
    call(tool, "{amount: 80, currency: USD}").expect(200);
    held("{amount: '0.02', currency: USD}");
  }
}
