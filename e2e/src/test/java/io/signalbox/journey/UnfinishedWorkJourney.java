package io.signalbox.journey;

import static io.signalbox.journey.RepairJourney.putTool;
import static io.signalbox.journey.RepairJourney.step;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.journey.RecordingService.Said;
import io.signalbox.protocol.Json;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Checks that a problem holds its unfinished runs, and that a repair sends only wanted work. */
@Tag("long")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init")
class UnfinishedWorkJourney {
  @RegisterExtension static final LiveGateway GATEWAY = new LiveGateway();

  private final ProblemWatcher problems = new ProblemWatcher(GATEWAY);
  private Client admin;
  private RecordingService shop;

  @BeforeAll
  void open() throws Exception {
    admin = GATEWAY.client();
    shop = RecordingService.open().on("/", _ -> Said.json(401, "{}"));
  }

  @AfterAll
  void close() {
    shop.close();
  }

  @Test
  void aProblemHoldsItsRunsUntilTheyAreFinishedOrDismissed(@TempDir Path data) throws Exception {
    define("held");
    start("held", "a", "b", "c", "d", "e");
    String id = awaitUnfinished("held", 5).path("id").asText();
    CliSession cli = CliSession.of(admin, data);
    assertThat(cli.run("problems", "--unfinished").expect(0)).contains(id);
    admin.put("/v1/roles/reader", "permissions: ['run:read', 'tool:none:call']").expect(201);
    patch(admin.keyFor("service:reader", "reader"), id, "{dismiss: [held-a]}").problem(403);
    patch(admin, id, "{dismiss: []}").problem(422);
    assertThat(cli.run("problems", "dismiss", id, "held-a", "held-b", "stranger").expect(0))
        .contains("to repair 3", "dismissed 2");

    // A dismissal covers only the failure that the person knew.
    retry("held-b");
    awaitUnfinished("held", 4);
    shop.on("/held", _ -> Said.json(200, "{}"));
    retry("held-c");
    start("held", "v", "w", "x", "y", "z");
    problems.awaitIdle();
    problems.sql(
        """
        update problem set confirmed_at = now() - interval '2 hours' where id = '%s';
        update call_total set at = at - interval '1 hour' where target = 'tool:held'
        """
            .formatted(id));
    problems.await("tool=held&state=resolved", it -> it.path("unfinishedRuns").asInt() == 3);

    retry("held-d");
    retry("held-e");
    awaitUnfinished("held", 1);
    assertThat(cli.run("problems", "resolve", id).expect(0))
        .contains("resolved", "closed    1")
        .doesNotContain("dismissed");
    assertThat(problems.list("tool=held&unfinished=true")).isEmpty();
    assertThat(admin.run("held-b").path("status").asText()).isEqualTo("faulted");
    Eventually.get(
        "each dismissal is audited",
        () -> admin.get("/v1/audit?target=problem:" + id).json().path("items"),
        it -> it.size() == 3);
  }

  @Test
  void aResolvedProblemCanBeRepairedUnlessItsRunsWereDismissed(@TempDir Path data)
      throws Exception {
    define("late");
    start("late", "a", "b", "c");
    String id = awaitUnfinished("late", 3).path("id").asText();
    patch(admin, id, "{state: resolved}").expect(200);
    awaitUnfinished("late", 0);
    patch(admin, id, "{state: open}").expect(200);
    awaitUnfinished("late", 3);
    patch(admin, id, "{state: resolved}").expect(200);
    patch(admin, id, "{dismiss: [late-a]}").expect(200);
    List<String> sent = accept("late");
    awaitRepair(id, "{exclude: [late-c]}");
    assertThat(sent).containsExactly("b");
    CliSession.of(admin, data).run("problems", "resolve", id, "--dismiss").expect(0);
    problems.awaitIdle();
    repair(id, "{}").problem(409);
  }

  @Test
  void aRepairInProgressSendsNoRunThatIsDismissedMeanwhile() throws Exception {
    define("gone");
    start("gone", "a", "b", "c");
    String id = awaitUnfinished("gone", 3).path("id").asText();
    List<String> sent = accept("gone");
    String rule = "{rules: [{id: trial, effect: ask, tools: [gone], approvers: ['role:admin']}]}";
    admin.put("/v1/policies/trial", rule).expect(201);
    repair(id, "{}").expect(202);
    String approval = admin.waiting("gone-a", "approval").at("/waitingFor/0/id").asText();
    admin.send("DELETE", "/v1/policies/trial", "").expect(204);

    patch(admin, id, "{state: resolved}").expect(200);
    assertThat(admin.get(pathOf(id)).json().at("/counts/skipped").asInt()).isZero();
    patch(admin, id, "{dismissAll: true}").expect(200);
    admin.post("/v1/approvals/" + approval + "/decisions", "decision: approve").expect(200);
    Eventually.get(
        "the repair has ended", () -> admin.get(pathOf(id)).json(), it -> it.has("endedAt"));
    assertThat(sent).containsExactly("a");
  }

  @Test
  void aChildWhoseHandlerRaisedGoesBackToItsCall() throws Exception {
    putTool(admin, shop, "charge", "write", "ask");
    putTool(admin, shop, "thank", "write", "ask");
    List<String> thanked = accept("thank");
    admin.deploy(
        "charge",
        "do: [{safe: {try: [%s], catch: {do: [{quit: {raise: {error: {type: 'https://example.com/declined', status: 402}}}}]}}}]"
            .formatted(step("charge")));
    admin.deploy(
        "checkout",
        "do: [{child: {run: {workflow: {namespace: journey, name: charge, version: latest, input: {n: '${ .n }'}}}}}, %s]"
            .formatted(step("thank")));
    start("checkout", "a", "b");
    String id = awaitUnfinished("charge", 2).path("id").asText();
    assertThat(awaitRepair(id, "{}").path("detail").asText()).contains("has returned");
    assertThat(shop.received("/charge")).hasSize(3);
    List<String> charged = accept("charge");
    problems.awaitIdle();
    assertThat(problems.list("workflow=journey/checkout")).isEmpty();
    assertThat(repair(id, "{dryRun: true}").json().findValuesAsText("n")).containsExactly("a", "b");
    assertThat(awaitRepair(id, "{}").at("/counts/repaired").asInt()).isEqualTo(2);
    assertThat(charged).containsExactlyInAnyOrder("a", "b");
    assertThat(thanked).containsExactlyInAnyOrder("a", "b");
  }

  @Test
  void aChildCountsOnlyWhileTheRunThatAwaitsItIsUnfinished() throws Exception {
    define("inner");
    String child = "{child: {run: {workflow: {namespace: journey, name: inner, version: latest}}}}";
    admin.deploy("outer", "do: [%s]".formatted(child));
    admin.deploy("tolerant", "do: [{safe: {try: [%s], catch: {}}}]".formatted(child));
    start("outer", "a");
    start("tolerant", "a");
    problems.await(
        "tool=inner", it -> it.path("runs").asInt() == 2 && it.path("unfinishedRuns").asInt() == 1);
    shop.on("/inner", _ -> Said.json(200, "{}"));
    retry("outer-a");
    awaitUnfinished("inner", 0);
  }

  @Test
  void aResubmittedOrderIsPaidOnceAndAnExcludedOneNotAtAll(@TempDir Path data) throws Exception {
    define("pay");
    start("pay", "a1", "a2", "b1", "c1", "c2", "d1");
    String id = awaitUnfinished("pay", 6).path("id").asText();
    List<String> paid = accept("pay");
    start("pay", "b2");
    problems.awaitIdle();
    JsonNode preview = repair(id, "{dryRun: true}").expect(200).json();
    assertThat(choices(preview))
        .containsExactly(
            "pay-a1",
            "pay-a2 duplicate pay-a1",
            "pay-b1 duplicate pay-b2",
            "pay-c1",
            "pay-c2 duplicate pay-c1",
            "pay-d1");
    assertThat(preview.at("/runs/0/writes/0/arguments")).isEqualTo(Client.yaml("{n: a}"));
    assertThat(choices(repair(id, "{dryRun: true, resendEqual: true}").json()))
        .noneMatch(it -> it.contains("duplicate"));
    repair(id, "{exclude: [pay-c]}").problem(422);
    repair(id, "{exclude: [pay-c1], include: [pay-c1]}").problem(422);

    CliSession cli = CliSession.of(admin, data);
    assertThat(cli.run("problems", "repair", id, "--dry-run").expect(0))
        .contains("same as pay-b2", "arguments of tool pay: {\"n\":\"d\"}");
    assertThat(cli.run("problems", "repair", id, "--exclude", "pay-c1").expect(1))
        .contains("2 of 5 repaired", "3 skipped");
    assertThat(paid).containsExactlyInAnyOrder("a", "b", "d");

    // The twin that the first repair finished began before the remaining runs.
    awaitUnfinished("pay", 4);
    cli.run("problems", "repair", id, "--include", "pay-b1").expect(1);
    assertThat(paid).containsExactlyInAnyOrder("a", "b", "b", "c", "d");
  }

  @Test
  void aRunThatFailedBeforeItsWriteIsComparedByItsInput() throws Exception {
    putTool(admin, shop, "find", "read", "idempotent");
    admin.deploy("find", "do: [%s]".formatted(step("find")));
    start("find", "a1", "a2", "b1");
    String id = awaitUnfinished("find", 3).path("id").asText();
    JsonNode preview = repair(id, "{dryRun: true}").json();
    assertThat(choices(preview)).containsExactly("find-a1", "find-a2 duplicate find-a1", "find-b1");
    assertThat(preview.at("/runs/2/input")).isEqualTo(Client.yaml("{n: b}"));
  }

  @Test
  void aResubmittedOrderIsRecognizedAfterAnEditOrARejection() throws Exception {
    putTool(admin, shop, "edited", "write", "ask");
    admin.deploy(
        "edited",
        "do: [{pay: {call: tool, with: {tool: edited, arguments: {n: '${ .n }'}, approval: {approvers: ['role:admin'], editable: [n]}}}}]");
    decide("a1", "{decision: approve, arguments: {n: x}}");
    decide("b1", "{decision: approve}");
    decide("c1", "{decision: approve, arguments: {n: y}}");
    String id = awaitUnfinished("edited", 3).path("id").asText();
    List<String> paid = accept("edited");
    decide("a2", "{decision: approve, arguments: {n: z}}");
    decide("b2", "{decision: reject}");
    problems.awaitIdle();

    assertThat(paid).containsExactly("z");
    assertThat(choices(repair(id, "{dryRun: true}").json()))
        .containsExactly(
            "edited-a1 duplicate edited-a2", "edited-b1 rejected edited-b2", "edited-c1");
  }

  /** Starts an order of the workflow "edited", decides its approval and waits for its end. */
  private void decide(String suffix, String decision) throws Exception {
    String run =
        admin.start(
            "edited", "id: edited-%s\ninput: {n: '%s'}".formatted(suffix, suffix.charAt(0)));
    String approval = admin.waiting(run, "approval").at("/waitingFor/0/id").asText();
    admin.post("/v1/approvals/" + approval + "/decisions", decision).expect(200);
    admin.ended(run);
  }

  @Test
  void rejectedResolvedAndDifferentlyFailingRunsAreLeftOut() throws Exception {
    define("send");
    start("send", "old", "p", "q", "r", "s");
    String id = awaitUnfinished("send", 5).path("id").asText();
    patch(admin, id, "{state: resolved}").expect(200);
    start("send", "a", "b", "c");
    awaitUnfinished("send", 3);
    shop.on("/send", _ -> Said.json(422, "{}"));
    retry("send-a");
    String rule = "{rules: [{id: hold, effect: ask, tools: [send], approvers: ['role:admin']}]}";
    admin.put("/v1/policies/hold", rule).expect(201);
    admin.post("/v1/runs/send-b/retry", "{}").expect(202);
    String approval = admin.waiting("send-b", "approval").at("/waitingFor/0/id").asText();
    admin.post("/v1/approvals/" + approval + "/decisions", "decision: reject").expect(200);
    admin.ended("send-b");
    admin.send("DELETE", "/v1/policies/hold", "").expect(204);
    problems.awaitIdle();

    assertThat(choices(repair(id, "{dryRun: true}").json()))
        .startsWith("send-a otherFault", "send-b rejected", "send-c", "send-old dismissed");
    List<String> sent = accept("send");
    awaitRepair(id, "{include: [send-p]}");
    assertThat(sent).containsExactlyInAnyOrder("c", "p");
  }

  @Test
  void aWaitingRunIsSentAgainOnlyOnRequestAndWithThePermission(@TempDir Path data)
      throws Exception {
    define("bank");
    shop.on("/bank", _ -> Said.json(500, "{}"));
    admin.deploy(
        "order",
        "do: [{child: {run: {workflow: {namespace: journey, name: bank, version: latest, input: {n: '${ .n }'}}}}}]");
    start("bank", "a1", "a2");
    admin.start("order", "id: order-b\ninput: {n: b}");
    String id = awaitUnfinished("bank", 3).path("id").asText();
    repair(id, "{}").problem(409);
    admin
        .put("/v1/roles/fixer", "permissions: ['run:read', 'run:retry', 'tool:bank:call']")
        .expect(201);
    JsonNode refused =
        admin
            .keyFor("service:fixer", "fixer")
            .post(pathOf(id), "{dryRun: true, resendUnknown: true}")
            .expect(200)
            .json();
    assertThat(refused.findValuesAsText("reason"))
        .hasSize(3)
        .allMatch(it -> it.contains("run:resolve"));
    assertThat(shop.received("/bank")).hasSize(3);

    assertThat(awaitRepair(id, "{resendUnknown: true}").path("detail").asText())
        .contains("has returned");
    assertThat(shop.received("/bank")).hasSize(4);
    List<String> paid = accept("bank");
    problems.awaitIdle();
    // The exit code reports the third run, which is left out as a duplicate.
    assertThat(
            CliSession.of(admin, data).run("problems", "repair", id, "--resend-unknown").expect(1))
        .contains("2 of 3 repaired");
    assertThat(paid).containsExactlyInAnyOrder("a", "b");
  }

  @Test
  void aCrewIsRepairedFromTheMemberWhoseToolFailed(@TempDir Path data) throws Exception {
    putTool(admin, shop, "book", "write", "ask");
    shop.on(
        "/chat",
        request -> {
          JsonNode messages = Json.MAPPER.readTree(request.body()).path("messages");
          JsonNode last = messages.get(messages.size() - 1);
          return last.path("role").asText().equals("tool")
              ? StubOpenAiModel.says(last.toString().contains("receipt") ? "booked" : "sorry")
              : StubOpenAiModel.calls("book", "{n: trip}");
        });
    Crews crews = new Crews(admin);
    crews.put("providers/p", "{kind: openai, baseUrl: '%s'}".formatted(shop.url()));
    crews.put("agents/clerk", "{model: p/m, tools: [book], instructions: Book.}");
    crews.put(
        "crews/travel",
        "{members: [clerk], tasks: [{name: book, member: clerk, description: Book., accept: {expression: '.message == \"booked\"', attempts: 1}}]}");
    admin
        .post(
            "/v1/runs",
            "{id: trip, workflow: {namespace: crews, name: travel}, input: {topic: Rome}}")
        .expect(201);
    String id = awaitUnfinished("book", 1).path("id").asText();
    List<String> booked = accept("book");
    CliSession cli = CliSession.of(admin, data);
    assertThat(cli.run("problems", "repair", id, "--dry-run").expect(0))
        .contains("arguments of tool book: {\"n\":\"trip\"}");
    cli.run("problems", "repair", id).expect(0);
    assertThat(booked).containsExactly("trip");
    admin.completed("trip");
  }

  /** Ends the tool's outage, and returns the orders that it accepts from now on. */
  private List<String> accept(String tool) {
    List<String> orders = new CopyOnWriteArrayList<>();
    shop.on(
        "/" + tool,
        request -> {
          orders.add(Json.MAPPER.readTree(request.body()).path("n").asText());
          return Said.json(200, "{\"receipt\":1}");
        });
    return orders;
  }

  private static String pathOf(String problem) {
    return "/v1/problems/" + problem + "/repair";
  }

  private Client.Reply repair(String problem, String yaml) throws Exception {
    return admin.post(pathOf(problem), yaml);
  }

  private JsonNode awaitRepair(String problem, String yaml) throws Exception {
    repair(problem, yaml).expect(202);
    return Eventually.get(
        "the repair has ended", () -> admin.get(pathOf(problem)).json(), it -> it.has("endedAt"));
  }

  private static List<String> choices(JsonNode preview) {
    return preview
        .path("runs")
        .valueStream()
        .map(
            it ->
                String.join(
                        " ",
                        it.path("run").asText(),
                        it.path("leftOut").asText(),
                        it.path("sameAs").asText())
                    .strip())
        .toList();
  }

  private void define(String name) throws Exception {
    putTool(admin, shop, name, "write", "ask");
    admin.deploy(name, "do: [%s]".formatted(step(name)));
  }

  /** Runs the workflow once for each order, which is the first letter of the run's suffix. */
  private void start(String workflow, String... suffixes) throws Exception {
    for (String it : suffixes) {
      String id =
          admin.start(
              workflow, "id: %s-%s\ninput: {n: '%s'}".formatted(workflow, it, it.charAt(0)));
      Eventually.get(
          "run " + id + " has stopped",
          () -> admin.run(id),
          run -> run.has("endedAt") || run.at("/waitingFor/0/kind").asText().equals("outcome"));
    }
  }

  private void retry(String run) throws Exception {
    admin.post("/v1/runs/" + run + "/retry", "{}").expect(202);
    admin.ended(run);
  }

  private JsonNode awaitUnfinished(String tool, int runs) throws Exception {
    return problems.await("tool=" + tool, it -> it.path("unfinishedRuns").asInt() == runs);
  }

  private static Client.Reply patch(Client by, String problem, String yaml) throws Exception {
    String body = Client.yaml(yaml).toString();
    return by.send("PATCH", "/v1/problems/" + problem, body, "Content-Type", "application/json");
  }
}
