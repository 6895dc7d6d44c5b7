package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Json;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Plays the starters and workers of tasks over HTTP, as the SDKs do. */
class TasksJourney {
  private static final StubOpenAiModel MODEL = StubOpenAiModel.open();
  private static final String FAILED = "{report: failed, error: Raised, permanent: true}";

  @RegisterExtension
  static final LiveGateway GATEWAY =
      new LiveGateway(
          MODEL.settings()
              + """

              signalbox.runtime.runs { snapshot-every = 3, idle-timeout = 1s }
              signalbox.runtime.problems.task-stalled-after = 2s
              signalbox.agents.hands.secrets.values.hook = "whsec_dGhpcyBzaWducyBub3RoaW5nIG9mIHdvcnRo"
              """);

  private final Client admin = GATEWAY.client();
  private final Crews crews = new Crews(admin);
  private final String name = "t" + UUID.randomUUID().toString().substring(0, 8);
  private final AtomicInteger paid = new AtomicInteger();
  private Client web = admin;
  private Client worker = admin;

  @AfterAll
  static void close() {
    MODEL.outside().close();
  }

  @BeforeEach
  void aTeamWithTwoServicesAndAToolThatNeedsApproval() throws Exception {
    MODEL
        .outside()
        .on("/pay/" + name, _ -> RecordingService.Said.json(200, "" + paid.incrementAndGet()));
    crews.put(
        "tools/" + name,
        "{kind: http, description: d, risk: write, approvers: ['role:admin'], config: {method: post, url: '%s/pay/%s'}}"
            .formatted(MODEL.outside().url(), name));
    crews.put("teams/" + name, "{models: ['*'], tools: [%s]}".formatted(name));
    web = admin.keyFor("service:%s/web".formatted(name), "");
    worker = admin.keyFor("service:%s/worker".formatted(name), "");
  }

  private Client.Reply start(Client by, String more) throws Exception {
    return by.put("/v1/tasks/" + name, "{entryPoint: ticket, %s}".formatted(more));
  }

  private JsonNode claim(Client by, String more) throws Exception {
    String body = "{entryPoints: [ticket], %s}".formatted(more);
    return by.post("/v1/task-claims", body).expect(200).json().path("task");
  }

  private JsonNode claimNext() throws Exception {
    return claimNextAs(worker);
  }

  private JsonNode claimNextAs(Client by) throws Exception {
    return Eventually.get("a task is ready", () -> claim(by, "waitSeconds: 2"), JsonNode::isObject);
  }

  private JsonNode report(Client by, JsonNode task, String body) throws Exception {
    return by.post("/v1/task-leases/" + task.at("/lease/id").asText(), body).expect(200).json();
  }

  private JsonNode pay(Client by, JsonNode task) throws Exception {
    String call = "{jsonrpc: '2.0', id: 1, method: tools/call, params: {name: %s}}".formatted(name);
    return by.post(task.at("/lease/path").asText() + "/mcp?hold=1", call).json();
  }

  private Client.Reply ask(Client by, JsonNode task) throws Exception {
    return by.post(
        task.at("/lease/path").asText() + "/v1/chat/completions",
        "{model: openai/m, messages: [{role: user, content: %s}]}".formatted(name));
  }

  @Test
  void anotherServiceOfTheTeamFinishesATaskThatLeftAtItsApproval() throws Exception {
    MODEL.answers(_ -> StubOpenAiModel.says("hello"));
    String large = "x".repeat(400_000);
    JsonNode first = start(web, "claim: true, input: " + large).expect(200).json();
    assertThat(ask(web, first).expect(200).header("Signalbox-Recalled")).isEqualTo("false");
    assertThat(pay(web, first).toString()).contains("Not done yet");
    Eventually.get(
        "the task leaves",
        () -> report(web, first, "{report: running}").path("status").asText(),
        "waiting"::equals);
    assertThat(ask(web, first).problem(409).path("code").asText()).isEqualTo("lease_lost");
    assertThat(claim(worker, "waitSeconds: 1")).isEmpty();

    crews.decide(first.path("run").asText(), "approve", "yes");
    JsonNode second = claimNext();
    assertThat(second.path("input").asText()).isEqualTo(large);
    assertThat(ask(web, second).status()).as("the lease is the worker's own").isEqualTo(409);
    assertThat(ask(worker, second).expect(200).header("Signalbox-Recalled")).isEqualTo("true");
    assertThat(pay(worker, second).at("/result/content/0/text").asText()).isEqualTo("1");
    String returned = "{report: returned, output: y%s}".formatted(large);
    assertThat(report(worker, second, returned).path("status").asText()).isEqualTo("completed");
    assertThat(report(worker, second, returned).path("status").asText()).isEqualTo("completed");

    JsonNode again = start(worker, "claim: true, input: " + large).expect(200).json();
    assertThat(again.path("output").asText()).isEqualTo("y" + large);
    assertThat(again.has("lease")).isFalse();
    assertThat(start(web, "input: other").problem(409).path("code").asText())
        .isEqualTo("job_in_use");
    assertThat(paid).hasValue(1);
  }

  @Test
  void theLocalAdministratorApprovesForALeadAndAChangedCallNamesItsApprovalFirst()
      throws Exception {
    JsonNode first = startWithLead();
    String run = first.path("run").asText();
    requestCredit(first, 5);
    report(web, first, "{report: stopped}");
    crews.decide(run, "approve", "yes");
    admin.waiting(run, "caller");

    requestCredit(claimNextAs(web), 7);
    JsonNode waits = admin.waiting(run, "approval").path("waitingFor");
    assertThat(waits.findValuesAsText("kind")).containsExactly("caller", "approval");
    assertThat(web.get("/v1/tasks/" + name).json().path("waitingFor").findValuesAsText("kind"))
        .containsExactly("approval", "caller");
    Eventually.get("the approval is named", () -> why(run), it -> it.contains("has to decide"));
    String approval = waits.at("/1/id").asText();
    assertThat(why(run)).contains("signalbox approvals " + approval, "differ in every attempt");
  }

  @Test
  void aTaskThatFailsAtARejectionSaysSo() throws Exception {
    JsonNode first = startWithLead();
    String run = first.path("run").asText();
    requestCredit(first, 5);
    crews.decide(run, "reject", "too much");
    report(web, first, FAILED);
    admin.ended(run);
    JsonNode diagnosis = admin.get("/v1/runs/" + run + "/diagnosis").expect(200).json();
    assertThat(diagnosis.at("/causes/0/why").asText()).contains("user:admin rejected", "too much");
    assertThat(why(run)).contains("a retry gets the same rejection");
    admin.post("/v1/runs/" + run + "/retry", "{}").expect(202);
    assertThat(requestCredit(claimNextAs(web), 5).toString()).contains("too much");
  }

  @Test
  void aTaskWithoutAWorkerStillNamesItsOpenApproval() throws Exception {
    JsonNode first = startWithLead();
    String run = first.path("run").asText();
    requestCredit(first, 5);
    requestCredit(first, 7);
    report(web, first, "{report: stopped}");

    Eventually.get("a worker is missed", () -> why(run), it -> it.contains("Start a worker"));
    assertThat(why(run)).contains("One of the approvers has to decide.").doesNotContain("repeat");
  }

  @Test
  void theAdviceAfterAFailedProtectedFunctionWorks() throws Exception {
    JsonNode first = startWithLead();
    String run = first.path("run").asText();
    UUID id = UUID.randomUUID();
    requestCredit(first, 5, id);
    crews.decide(run, "approve", "yes");
    JsonNode lease =
        Eventually.get(
            "the function may run",
            () -> requestCredit(first, 5, id).findPath("lease"),
            it -> !it.isMissingNode());
    String failure =
        "method: signalbox/report, params: {lease: %s, error: capped}".formatted(lease);
    Eventually.get(
        "the report is recorded",
        () -> callMcp(first, id, failure),
        it -> !it.at("/result/pending").asBoolean());
    Eventually.get(
        "the call fails",
        () -> requestCredit(first, 5, id).toString(),
        it -> it.contains("capped"));
    report(web, first, FAILED);
    admin.ended(run);

    assertThat(why(run)).contains("a retry gets the same failure", "call again");
    admin.post("/v1/runs/" + run + "/retry", "{}").expect(202);
    JsonNode second = claimNextAs(web);
    assertThat(requestCredit(second, 5).toString()).contains("capped");
    assertThat(requestCredit(second, 5).toString()).doesNotContain("capped");
    admin.waiting(run, "approval");
  }

  @Test
  void theFailedRepairOfATaskSuggestsNoMigration() throws Exception {
    JsonNode first = start(web, "claim: true").expect(200).json();
    report(web, first, FAILED);
    String repair = "/v1/problems/" + problem("task_failed").path("id").asText() + "/repair";
    assertThat(why(first.path("run").asText())).startsWith("Correct the function");
    admin.post(repair, "{}").expect(202);
    report(worker, claimNext(), FAILED);
    String stopped =
        Eventually.get(
            "the repair stops",
            () -> admin.get(repair).json().path("detail").asText(),
            it -> it.contains("The failure has returned"));
    assertThat(stopped).contains("task's function").doesNotContain("--migrate");
  }

  private JsonNode startWithLead() throws Exception {
    crews.put("teams/" + name, "{leads: ['user:lead-%s'], models: ['*']}".formatted(name));
    return start(web, "claim: true, leaseSeconds: 600").expect(200).json();
  }

  /** Requests the call of a protected function that the team's lead has to approve. */
  private JsonNode requestCredit(JsonNode task, int cents) throws Exception {
    return requestCredit(task, cents, UUID.randomUUID());
  }

  private JsonNode requestCredit(JsonNode task, int cents, UUID id) throws Exception {
    String call =
        "method: tools/call, params: {name: credit, arguments: {cents: %d}, _meta: {io.signalbox/key: null, io.signalbox/stableId: true, io.signalbox/action: {approval: {approvers: ['role:owner:lead']}}}}"
            .formatted(cents);
    return callMcp(task, id, call);
  }

  private JsonNode callMcp(JsonNode task, UUID id, String fields) throws Exception {
    String call = "{jsonrpc: '2.0', id: '%s', %s}".formatted(id, fields);
    String path = task.at("/lease/path").asText() + "/mcp?hold=1";
    String process = task.at("/lease/id").asText();
    JsonNode answer = web.post(path, call, "Signalbox-Process", process).expect(200).json();
    assertThat(answer.has("result")).as("%s", answer).isTrue();
    return answer;
  }

  @Test
  void anotherTeamNeitherSeesNorClaimsATask() throws Exception {
    crews.put("teams/x" + name, "{models: ['*']}");
    Client rival = admin.keyFor("service:x%s/worker".formatted(name), "");
    String run = start(web, "input: 1").expect(200).json().path("run").asText();
    assertThat(claim(rival, "waitSeconds: 1")).isEmpty();
    assertThat(claim(rival, "run: " + run)).isEmpty();
    rival.get("/v1/tasks/" + name).problem(404);

    JsonNode task = claimNext();
    ask(rival, task).problem(404);
    rival
        .post("/v1/task-leases/" + task.at("/lease/id").asText(), "{report: returned}")
        .problem(404);
    assertThat(start(rival, "input: 2").expect(200).json().path("run").asText()).isNotEqualTo(run);
    assertThat(report(worker, task, "{report: running}").has("lease")).isTrue();
  }

  @Test
  void aTaskWhoseWorkerDiesIsAnnouncedAgainUntilItEnds() throws Exception {
    MODEL.outside().on("/hook/" + name, _ -> RecordingService.Said.json(200, "{}"));
    start(web, "channel: " + name).problem(422);
    crews.put(
        "channels/" + name,
        "{kind: webhook, config: {url: '%s/hook/%s', secret: hook}}"
            .formatted(MODEL.outside().url(), name));
    start(web, "channel: " + name).expect(200);
    assertThat(claim(worker, "leaseSeconds: 3, run: " + announced(1))).isNotEmpty();
    JsonNode second = claim(worker, "run: " + announced(2));
    assertThat(second.path("failures").asInt()).isEqualTo(1);
    report(worker, second, "{report: returned, output: 7}");
    JsonNode ended = web.get("/v1/tasks/" + name + "?wait=5").expect(200).json();
    assertThat(ended.path("output").asInt()).isEqualTo(7);
  }

  @Test
  void aTaskThatHangsOpensAProblemAndGoesOnButOneThatWaitsForAPersonDoesNot() throws Exception {
    web.put("/v1/tasks/" + name + "-waits", "{entryPoint: ticket}").expect(200);
    String call = "{jsonrpc: '2.0', id: 1, method: tools/call, params: {name: %s}}".formatted(name);
    JsonNode waiting = claimNext();
    worker.post(waiting.at("/lease/path").asText() + "/mcp?hold=1", call).expect(200);
    String run = start(web, "input: 1").expect(200).json().path("run").asText();
    JsonNode hanging = claimNext();
    String id = problem("task_stalled").path("id").asText();
    String details = admin.get("/v1/problems/" + id).expect(200).json().toString();
    assertThat(details).contains(run, "no progress").doesNotContain(waiting.path("run").asText());
    assertThat(report(worker, hanging, "{report: returned}").path("status").asText())
        .isEqualTo("completed");
  }

  @Test
  @Tag("long")
  void aTaskWithoutAWorkerOpensAProblemAndIsResumedByTheFirstClaim() throws Exception {
    String run = start(web, "input: 1").expect(200).json().path("run").asText();
    Eventually.get(
        "a minute has passed",
        Duration.ofMinutes(2),
        () -> admin.run(run).path("status").asText(),
        "suspended"::equals);
    assertThat(problem("task_unclaimed").path("summary").asText()).contains("No worker");
    assertThat(why(run)).startsWith("Start a worker");
    assertThat(report(worker, claimNext(), "{report: returned}").path("status").asText())
        .isEqualTo("completed");
  }

  @Test
  @Tag("long")
  void aRepairContinuesATaskThatHasFailedTooOften() throws Exception {
    crews.put("teams/" + name, "{tools: [echo]}");
    String run = start(web, "input: 1").expect(200).json().path("run").asText();
    String echo =
        "{jsonrpc: '2.0', id: 1, method: tools/call, params: {name: echo, arguments: {n: %d}}}";
    for (int i = 0; i < 25; i++) {
      JsonNode task = claimNext();
      worker.post(task.at("/lease/path").asText() + "/mcp", echo.formatted(i)).expect(200);
      report(worker, task, "{report: failed, error: KeyError}");
    }
    assertThat(admin.ended(run).at("/error/code").asText()).isEqualTo("task_failed");
    assertThat(why(run)).contains("runs retry " + run);
    String id = problem("task_failed").path("id").asText();
    admin.post("/v1/problems/" + id + "/repair", "{}").expect(202);
    JsonNode task = claimNext();
    worker.post(task.at("/lease/path").asText() + "/mcp", echo.formatted(0)).expect(200);
    report(worker, task, "{report: returned}");
    assertThat(admin.types(run)).filteredOn("tool.called"::equals).hasSize(25);
    admin.completed(run);
  }

  private String why(String run) throws Exception {
    return admin.get("/v1/runs/" + run + "/diagnosis").expect(200).json().path("next").asText();
  }

  private JsonNode problem(String code) throws Exception {
    return Eventually.get(
            "a problem is open",
            () ->
                admin
                    .get("/v1/problems")
                    .expect(200)
                    .json()
                    .path("items")
                    .valueStream()
                    .filter(it -> it.path("code").asText().equals(code))
                    .filter(
                        it ->
                            it.path("state").asText().equals("open")
                                && it.toString().contains(name))
                    .findFirst(),
            Optional::isPresent)
        .orElseThrow();
  }

  private String announced(int count) throws Exception {
    List<RecordingService.Received> all =
        Eventually.get(
            "webhook " + count,
            () -> MODEL.outside().received("/hook/" + name),
            it -> it.size() == count);
    JsonNode message = Json.MAPPER.readTree(all.getLast().body());
    assertThat(all.getLast().header("webhook-signature")).isPresent();
    assertThat(message.path("type").asText()).isEqualTo("job.ready");
    return message.at("/data/run").asText();
  }
}
