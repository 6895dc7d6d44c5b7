package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.boot.TestDatabase;
import io.signalbox.protocol.Json;
import io.signalbox.testing.TestTime;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Checks that a function in the agent's process is governed and recovered like a gateway tool. */
class FunctionsJourney {
  @RegisterExtension static final TestDatabase DATABASE = new TestDatabase();

  private static final StubOpenAiModel MODEL = StubOpenAiModel.open();
  private static final String SETTINGS =
      MODEL.settings()
          + "\nsignalbox.runtime.runs { snapshot-every = 3, idle-timeout = 1s }\n"
          + LiveGateway.masterKey();
  private static final String ORDER = "{order: A1, amount: 40}";
  private static final String APPROVAL = "approval: {approvers: ['role:admin']}";

  private static Path data;

  @SuppressWarnings("NullAway.Init") // Each start sets it.
  private static LiveNodes nodes;

  @SuppressWarnings("NullAway.Init")
  private static Client admin;

  private final String name = "f" + UUID.randomUUID().toString().substring(0, 8);
  private final String run = name + ".job";
  private String job = "/jobs/" + name;
  private Client caller = admin;

  @BeforeAll
  static void open() throws Exception {
    data = TestDataFolders.make("functions");
    start();
  }

  private static void start() throws Exception {
    nodes = LiveNodes.start(data, LiveGateway.address(DATABASE), SETTINGS);
    nodes.ready().toCompletableFuture().get(TestTime.scale(120), TimeUnit.SECONDS);
    admin = new Client(nodes.address(), LiveGateway.key(data));
  }

  @AfterAll
  static void close() throws Exception {
    nodes.close();
    MODEL.outside().close();
    TestDataFolders.delete(data);
  }

  @BeforeEach
  void declare() throws Exception {
    MODEL.answers(_ -> StubOpenAiModel.calls(name, ORDER));
    admin.put(job, "actions: [%s]".formatted(name)).expect(200);
  }

  /** One call of the function by one process, with the requests that an SDK sends. */
  private final class Invocation {
    private final String id = UUID.randomUUID().toString();
    private final String address = job + "/mcp?hold=1";
    private final String process;
    private final String params;
    private JsonNode lease = Json.object();

    Invocation(String process, String arguments, String action) {
      this.process = process;
      params =
          "{name: %s, arguments: %s, _meta: {io.signalbox/key: null, io.signalbox/stableId: true, io.signalbox/action: {%s}}}"
              .formatted(name, arguments, action);
    }

    JsonNode rpc(String method, String body) throws Exception {
      String request =
          "{jsonrpc: '2.0', id: '%s', method: %s, params: %s}".formatted(id, method, body);
      return caller.post(address, request, "Signalbox-Process", process).expect(200).json();
    }

    JsonNode request() throws Exception {
      return rpc("tools/call", params);
    }

    /** Polls until the call needs a person or its caller, and returns this part of the answer. */
    JsonNode await(String field) throws Exception {
      JsonNode answer =
          Eventually.get(
              "the call has an answer",
              this::request,
              it -> {
                JsonNode pending = it.at("/result/_meta").path("io.signalbox/pending");
                return pending.isMissingNode()
                    || !Set.of("", "caller").contains(pending.path("kind").asText());
              });
      JsonNode part = answer.at("/result/_meta").path("io.signalbox/" + field);
      assertThat(part.isMissingNode()).as("%s lacks %s", answer, field).isFalse();
      lease = part.optional("lease").orElse(lease);
      return part;
    }

    JsonNode report(String outcome) throws Exception {
      return Eventually.get(
          "the report is recorded",
          () -> rpc("signalbox/report", "{lease: %s, %s}".formatted(lease, outcome)),
          it -> !it.at("/result/pending").asBoolean());
    }

    JsonNode complete(String result) throws Exception {
      await("execute");
      report("result: " + result);
      return await("result");
    }

    Client.Reply decide(String decision) throws Exception {
      JsonNode waits =
          caller.get(address.substring(0, address.lastIndexOf('/'))).json().path("waitingFor");
      String approval = (waits.isEmpty() ? await("pending") : waits.get(0)).path("id").asText();
      return caller.post(
          "/v1/approvals/" + approval + "/decisions", "{decision: " + decision + "}");
    }
  }

  private void put(String kind, String yaml) throws Exception {
    new Crews(admin).put(kind + "/" + name, yaml.replace("NAME", name));
  }

  private ExternalAgentSession agent(String process) {
    return ExternalAgentSession.begin(admin, name, "Pay.", "Signalbox-Process", process);
  }

  @Test
  void oneEditedApprovalCoversARuleAndTheDecoratorAndIsAuditedAndReplayed() throws Exception {
    put(
        "policies",
        "rules: [{effect: ask, localTools: [NAME], approvers: ['role:admin']}, {effect: deny, localTools: [NAME], when: 'arguments.amount > 100'}]");
    String action = APPROVAL + ", readOnly: [order]";
    assertThat(agent("dead").think()).hasSize(1);
    var dead = new Invocation("dead", ORDER, action);
    dead.decide("approve, arguments: {order: B2, amount: 40}").expect(422);
    dead.decide("approve, arguments: {order: A1, amount: much}").expect(422);
    dead.decide("approve, arguments: {order: A1, amount: 400}").expect(403);
    dead.decide("approve, arguments: {order: A1, amount: 30}").expect(200);
    admin.waiting(run, "caller");

    agent("next").think();
    var next = new Invocation("next", ORDER, action);
    Crews.is(next.await("execute").path("arguments"), "{order: A1, amount: 30}");
    assertThat(next.complete("paid").asText()).isEqualTo("paid");
    assertThat(admin.types(run)).containsOnlyOnce("approval.requested", "tool.called");
    Eventually.get(
        "the audit log names the executor",
        () ->
            admin
                .get("/v1/audit?action=call.leased&run=" + run)
                .json()
                .findValuesAsText("reportedBy"),
        List.of("client")::equals);

    admin.send("DELETE", job, "").expect(204);
    job = "/replays/again-" + name;
    admin.put(job, "{replay: %s, model: recorded}".formatted(name)).expect(200);
    new Invocation("replay", ORDER, "").rpc("signalbox/declare", "{actions: [%s]}".formatted(name));
    assertThat(ExternalAgentSession.begin(admin, "again-" + name, "Pay.").think()).hasSize(1);
    assertThat(new Invocation("replay", ORDER, action).await("result").asText()).isEqualTo("paid");
    assertThat(admin.get(job + "/comparison").json().path("verdict").asText()).isEqualTo("same");
    new Invocation("replay", "{order: C3, amount: 1}", "").await("failure");
  }

  @Test
  void aRuleAppliesBesideANamesakeAndInTheReplyOnceTheDecoratorIsRemoved() throws Exception {
    put("policies", "rules: [{effect: deny, localTools: [NAME]}]");
    put(
        "tools",
        "{kind: http, description: d, risk: read, config: {method: get, url: '%s/x'}}"
            .formatted(MODEL.outside().url()));
    assertThat(agent("a").think()).hasSize(1);
    assertThat(new Invocation("a", ORDER, "").await("failure").path("kind").asText())
        .isEqualTo("denied");
    admin.put(job, "{}").expect(200);
    assertThat(agent("b").think()).isEmpty();
  }

  @Test
  void twoEqualCallsMakeTwoEffectsAndARestartMakesNone() throws Exception {
    for (String process : List.of("first", "restarted")) {
      ExternalAgentSession agent = agent(process);
      for (String result : List.of("null", "[2]")) {
        agent.saw(agent.think().getFirst(), "");
        var call = new Invocation(process, ORDER, "");
        assertThat(process.equals("first") ? call.complete(result) : call.await("result"))
            .hasToString(result);
      }
    }
  }

  @Test
  void onlyTheHolderExecutesAndReportsACall() throws Exception {
    var holder = new Invocation("a", "{text: %s}".formatted("x".repeat(300_000)), "");
    JsonNode lost = holder.await("execute");
    assertThat(holder.await("execute")).isEqualTo(lost);
    var rival = new Invocation("b", lost.path("arguments").toString(), "");
    assertThat(rival.request().at("/result/_meta").has("io.signalbox/pending")).isTrue();
    rival.lease = holder.lease;
    assertThat(rival.report("result: forged").at("/error/data/code").asText())
        .isEqualTo("wait_ended");
    holder.report("result: " + lost.path("arguments"));
    assertThat(rival.await("result")).isEqualTo(lost.path("arguments"));
  }

  @Test
  void anExceptionAsksAPersonAndACleanFailureDoesNot() throws Exception {
    var call = new Invocation("a", ORDER, "");
    JsonNode key = call.await("execute").path("idempotencyKey");
    call.report("unknown: timeout");
    String task = admin.waiting(run, "outcome").at("/waitingFor/0/task").asText();
    admin
        .post(
            "/v1/runs/" + run + "/resolve",
            "{task: %s, outcome: retry, reason: unpaid}".formatted(task))
        .expect(202);
    assertThat(call.await("execute").path("idempotencyKey")).isEqualTo(key);
    call.report("error: declined");
    Crews.is(
        call.await("failure"),
        "{kind: failed, message: declined, detail: declined, code: tool_error}");
  }

  @Test
  void theCommandInTheDiagnosisResolvesAnInterruptedAction() throws Exception {
    var call = new Invocation("a", ORDER, "");
    call.await("execute");
    call.report("unknown: timeout");
    String key = call.await("pending").path("id").asText();
    var cli = CliSession.of(admin, data);
    String command =
        "runs resolve %s succeeded --result JSON --call %s --reason".formatted(run, key);
    assertThat(cli.run("runs", "why", run).expect(0)).contains("`signalbox " + command);
    assertThat(cli.run((Object[]) (command.replace("JSON", "7") + " seen").split(" ")).expect(0))
        .contains("recorded that call " + key + " succeeded with the result 7.");
    assertThat(call.await("result").asInt()).isEqualTo(7);
  }

  @Test
  void anAgentCannotRepeatItsOwnInterruptedAction() throws Exception {
    caller = admin.keyFor("service:" + name, "admin");
    job += "-own";
    caller.put(job, "actions: [%s]".formatted(name)).expect(200);
    String own = name + "-own.job";
    var call = new Invocation("a", ORDER, "");
    call.await("execute");
    call.report("unknown: timeout");
    String task = admin.waiting(own, "outcome").at("/waitingFor/0/task").asText();
    String retry = "{task: %s, outcome: retry, reason: unpaid}".formatted(task);
    assertThat(caller.post("/v1/runs/" + own + "/resolve", retry).expect(403).json().toString())
        .contains("own interrupted action");
    admin.post("/v1/runs/" + own + "/resolve", retry).expect(202);
    call.complete("paid");
  }

  @Test
  void anIdentityAsksInAnotherJobAndARejectionNamesNoPerson() throws Exception {
    String identity = "action: {identity: [/order]}";
    new Invocation("a", ORDER, identity).complete("paid");
    job += "-2";
    new Invocation("a", "{order: B2}", identity).complete("paid");
    var repeat = new Invocation("a", "{order: a1, amount: 41}", identity);
    repeat.decide("reject, reason: fraud").expect(200);
    JsonNode failure = repeat.await("failure");
    assertThat(failure.path("kind").asText()).isEqualTo("rejected");
    assertThat(failure.path("message").asText()).doesNotContain("fraud", "user:");
    assertThat(failure.path("detail").asText()).contains("fraud");
  }

  @Test
  void budgetsAndLimitsCountActions() throws Exception {
    put("budgets", "{scope: 'tool:NAME', limits: {calls: 2}}");
    put(
        "policies",
        "rules: [{effect: deny, localTools: [NAME], when: \"arguments.order == 'B' && history.count('NAME', duration('1h')) > 0\"}]");
    new Invocation("a", "{order: B}", "").complete("1");
    assertThat(new Invocation("a", "{order: B}", "").await("failure").path("code").asText())
        .isEqualTo("policy_denied");
    new Invocation("a", "{order: C}", "").complete("2");
    assertThat(new Invocation("a", "{order: D}", "").await("failure").path("code").asText())
        .isEqualTo("budget_exceeded");
  }

  @Test
  void aDraftPolicyIsTriedOnPastActions() throws Exception {
    new Invocation("a", ORDER, "").complete("paid");
    String draft =
        "{policies: [{name: %1$s, rules: [{id: no-pay, effect: deny, localTools: [%1$s]}]}]}"
            .formatted(name);
    Eventually.get(
        "the draft would deny the action",
        () ->
            admin.post("/v1/policies/replay", draft).expect(200).json().path("changed").toString(),
        it -> it.contains(name + "/no-pay"));
  }

  @Test
  void anApprovedCallIsDecidedAgainWhenItIsCollected() throws Exception {
    var call = new Invocation("a", ORDER, APPROVAL);
    call.decide("approve").expect(200);
    put("policies", "rules: [{effect: deny, localTools: [NAME]}]");
    assertThat(call.await("failure").path("kind").asText()).isEqualTo("denied");
  }

  @Test
  void aFunctionIsExecutedOnlyIfItsFactsPermitIt() throws Exception {
    MODEL.outside().on("/order", it -> RecordingService.Said.json(200, it.body()));
    admin
        .put(
            "/v1/tools/order-" + name,
            "{kind: http, description: d, risk: read, config: {method: post, url: '%s/order', body: arguments}}"
                .formatted(MODEL.outside().url()))
        .expect(201);
    put(
        "policies",
        "{facts: {order: {tool: order-NAME, arguments: {id: arguments.order}}}, rules: [{effect: deny, localTools: [NAME], when: facts.order.id != 'A1'}]}");

    assertThat(agent("a").think()).hasSize(1);
    assertThat(new Invocation("a", ORDER, "").complete("paid").asText()).isEqualTo("paid");
    assertThat(new Invocation("a", "{order: B2}", "").await("failure").path("kind").asText())
        .isEqualTo("denied");
  }

  @Test
  void guardrailsAskOnceAboutArgumentsAndCheckResults() throws Exception {
    put(
        "guardrails",
        """
        {tools: [NAME], approvers: ['role:admin'], checks: [
          {detector: words, any: [A1], 'on': [arguments], action: ask},
          {detector: words, any: [poison], 'on': [arguments, result], action: block},
          {detector: email, 'on': [result], action: redact}]}
        """);
    agent("a").think();
    var held = new Invocation("a", ORDER, "");
    held.decide("approve").expect(200);
    assertThat(held.complete("ada@example.com").asText()).startsWith("[EMAIL_");
    assertThat(admin.types(run)).containsOnlyOnce("approval.requested");
    assertThat(admin.history(run).toString()).doesNotContain("ada@example.com");
    assertThat(new Invocation("a", "{order: poison}", "").await("failure").path("kind").asText())
        .isEqualTo("denied");
    assertThat(new Invocation("a", "{order: B2}", "").complete("poison").has("withheld")).isTrue();
  }

  @Test
  void aMistakeInTheDescriptionRefusesTheCall() throws Exception {
    for (String mistake :
        List.of(
            "approvers: ['role:admin']",
            "approval: {approvers: []}",
            "approval: {approvers: ['role:admin'], quorom: 2}",
            "leaseSeconds: 0",
            "readOnly: [flight]")) {
      assertThat(new Invocation("a", ORDER, mistake).request().at("/error/code").asInt())
          .as(mistake)
          .isEqualTo(-32602);
    }
    admin.put(job, "actions: ['*']").expect(422);
    assertThat(admin.types(run)).doesNotContain("tool.requested");
  }

  @Test
  @Tag("long")
  void aLongFunctionKeepsItsLeaseWhileASilentOneLosesIt() throws Exception {
    var alive = new Invocation("a", ORDER, "leaseSeconds: 5");
    alive.await("execute");
    var silent = new Invocation("a", "{order: B2}", "leaseSeconds: 5");
    silent.await("execute");
    Eventually.get(
        "the later lease has expired",
        () -> {
          alive.report("");
          return admin.run(run).path("waitingFor");
        },
        it -> !it.isEmpty());
    alive.complete("paid");
    assertThat(silent.await("pending").path("kind").asText()).isEqualTo("outcome");
  }

  @Test
  @Tag("long")
  void aRestartOfTheGatewayLosesNothing() throws Exception {
    var approved = new Invocation("a", "{order: B2}", APPROVAL);
    approved.decide("approve").expect(200);
    var running = new Invocation("a", ORDER, "");
    running.await("execute");
    nodes.close();
    start();
    caller = admin;
    running.report("result: paid");
    assertThat(running.await("result").asText()).isEqualTo("paid");
    approved.complete("paid");
    assertThat(admin.types(run))
        .containsOnlyOnce("approval.requested")
        .doesNotContain("tool.unknown");
  }
}
