package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.boot.TestDatabase;
import io.signalbox.journey.RecordingService.Said;
import io.signalbox.protocol.Json;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Tests MCP calls that need a person or take long: elicitation, deferral, lookup and cancellation.
 */
class McpTasksJourney {
  @RegisterExtension static final LiveGateway GATEWAY = new LiveGateway();
  @RegisterExtension static final TestDatabase DATABASE = new TestDatabase();
  private static RecordingService outside;

  private final Client admin = GATEWAY.client();

  @BeforeAll
  static void serve() throws Exception {
    outside = RecordingService.open();
    outside.on("/delete", _ -> Said.json(200, "{\"deleted\": 3}")).silent("/slow");
    tool(GATEWAY.client(), "cleaner", "/delete", "approvers: ['role:officer']");
    tool(GATEWAY.client(), "slow", "/slow", "");
    new EditScenarios(GATEWAY.client()).define();
  }

  @AfterAll
  static void leave() {
    outside.close();
  }

  private static void tool(Client client, String name, String path, String more) throws Exception {
    client
        .put(
            "/v1/tools/" + name,
            """
            kind: http
            description: Deletes files
            risk: destructive
            config: {method: post, url: '%s'}
            %s
            """
                .formatted(outside.url() + path, more))
        .expect(201);
  }

  @Test
  void anApproverDecidesThroughElicitation() throws Exception {
    int before = outside.received("/delete").size();
    McpClient mine = McpClient.open(admin, "2025-11-25", "{\"elicitation\": {}}");
    List<JsonNode> asked = new ArrayList<>();
    JsonNode done =
        mine.converse(
            "tools/call",
            "{name: cleaner, arguments: {files: 3}}",
            question -> {
              asked.add(question);
              assertThat(outside.received("/delete")).hasSize(before);
              return answer("accept", "approve");
            });
    assertThat(asked).hasSize(1);
    assertThat(asked.getFirst().path("method").asText()).isEqualTo("elicitation/create");
    assertThat(asked.getFirst().at("/params/message").asText()).contains("cleaner", "files");
    assertThat(done.at("/result/structuredContent/deleted").asInt()).isEqualTo(3);
    assertThat(outside.received("/delete")).hasSize(before + 1);

    JsonNode no =
        mine.converse(
            "tools/call",
            "{name: cleaner, arguments: {files: 4}}",
            _ -> answer("accept", "reject"));
    assertThat(no.at("/result/isError").asBoolean()).as(no.toString()).isTrue();
    JsonNode later =
        mine.converse(
            "tools/call", "{name: cleaner, arguments: {files: 5}}", _ -> answer("decline", ""));
    assertThat(later.toString()).contains("waiting for approval");
    assertThat(outside.received("/delete")).hasSize(before + 1);
  }

  private static JsonNode answer(String action, String decision) {
    var answer = Json.object().put("action", action);
    answer.putObject("content").put("decision", decision).put("reason", "as I say");
    return answer;
  }

  @Test
  void theRequesterIsNeverAskedAndTheCallIsFoundAgain() throws Exception {
    Client cole = admin.keyFor("user:cole", "officer");
    McpClient client = McpClient.open(cole, "2025-11-25", "{\"elicitation\": {}}");
    JsonNode held =
        client.converse(
            "tools/call",
            "{name: cleaner, arguments: {files: 7}}",
            question -> {
              throw new AssertionError("asked the requester: " + question);
            });
    assertThat(held.at("/result/isError").asBoolean()).as(held.toString()).isTrue();
    String text = held.at("/result/content/0/text").asText();
    String id = text.replaceFirst("(?s).*waiting for approval (\\S+-\\d+).*", "$1");
    String task = held.at("/result/_meta/io.modelcontextprotocol~1related-task/taskId").asText();
    assertThat(id).startsWith(task);
    assertThat(
            client.ask("tasks/get", "{taskId: %s}".formatted(task)).at("/result/status").asText())
        .isEqualTo("working");
    admin
        .keyFor("user:olga", "officer")
        .post("/v1/approvals/" + id + "/decisions", "{decision: approve}")
        .expect(200);
    JsonNode result = client.ask("tasks/result", "{taskId: %s}".formatted(task));
    assertThat(result.at("/result/structuredContent/deleted").asInt())
        .as(result.toString())
        .isEqualTo(3);
  }

  @Test
  void anApprovedCallIsAnsweredWhenItIsMadeAgain() throws Exception {
    int before = outside.received("/delete").size();
    McpClient client = McpClient.open(admin.keyFor("user:cody", "clerk"), "2025-06-18", "{}");
    String call = "{name: cleaner, arguments: {files: 70, deep: {b: 1, a: 2}}}";
    String first = client.ask("tools/call", call).at("/result/content/0/text").asText();
    String id = first.replaceFirst("(?s).*waiting for approval (\\S+-\\d+).*", "$1");
    // nobody is asked a second time, whatever session it comes from
    McpClient other = McpClient.open(admin.keyFor("user:cody", "clerk"), "2025-06-18", "{}");
    String turned = "{name: cleaner, arguments: {deep: {a: 2, b: 1}, files: 70}}";
    assertThat(other.ask("tools/call", turned).toString()).contains(id);
    admin
        .keyFor("user:olga", "officer")
        .post("/v1/approvals/" + id + "/decisions", "{decision: approve}")
        .expect(200);
    JsonNode done = client.ask("tools/call", call);
    assertThat(done.at("/result/structuredContent/deleted").asInt())
        .as(done.toString())
        .isEqualTo(3);
    assertThat(outside.received("/delete")).hasSize(before + 1);
    assertThat(done.at("/result/content/1/text").asText()).contains("Nothing was sent now");
    // the answer was given: who calls once more means it
    assertThat(client.ask("tools/call", call).toString())
        .contains("waiting for approval")
        .doesNotContain(id);
  }

  @Test
  void theClientIsToldOfAnEdit() throws Exception {
    McpClient client = McpClient.open(admin.keyFor("user:edda", "clerk"), "2025-06-18", "{}");
    String call = "{name: cleaner, arguments: {files: 500}}";
    String first = client.ask("tools/call", call).at("/result/content/0/text").asText();
    String id = first.replaceFirst("(?s).*waiting for approval (\\S+-\\d+).*", "$1");
    admin
        .post("/v1/approvals/" + id + "/decisions", "{decision: approve, arguments: {files: 73}}")
        .expect(200);

    JsonNode result = client.ask("tools/call", call).path("result");
    assertThat(result.at("/_meta/io.signalbox~1editedArguments/files").asInt()).isEqualTo(73);
    assertThat(result.path("content").toString()).contains("An approver changed the arguments");
  }

  @Test
  void theClientIsToldOfAChildsApprovalAndEditWithinItsRights() throws Exception {
    new EditScenarios(admin).overMcp();
  }

  @Test
  void aTaskNamesItsChildsApprovalAndEdit() throws Exception {
    new EditScenarios(admin).asATask();
  }

  @Test
  void aJobAndAnA2aClientAreToldOfAChildsEdit() throws Exception {
    new EditScenarios(admin).inAJob();
    new EditScenarios(admin).overA2a();
  }

  @Test
  void theCallerOfAnAgentIsToldOfAnEditInDelegatedWork() throws Exception {
    new EditScenarios(admin).throughAgents();
  }

  @Test
  void differentCallsThatNeedApprovalAllWaitAndKeepTheirResults() throws Exception {
    new McpRepeatScenarios(admin, outside, "batch").requestBatch();
    McpClient job = new McpClient(admin.keyFor("user:wes", "clerk"), "/jobs/tidy/mcp?hold=1", "");
    assertThat(job.call("cleaner", "note: first").toString()).contains("Not done yet");
    assertThat(job.call("cleaner", "note: second").toString()).contains("Not done yet");
  }

  @Test
  void aReviewerSeesTheEarlierArgumentsWithinTheirRights() throws Exception {
    new McpRepeatScenarios(admin, outside, "compared").showEarlierArguments();
  }

  @Test
  void anApproverSeesTheRejectionOfAnEqualCall() throws Exception {
    new McpRepeatScenarios(admin, outside, "rejected").showEarlierRejection();
  }

  @Test
  void aRewordedRetryThatNoPersonReviewsGetsANoticeAndLeavesTheResult() throws Exception {
    new McpRepeatScenarios(admin, outside, "granted").grantAfterFirstCall();
  }

  @Test
  void anEqualCallOfAnotherSessionIsSentOnlyIfTheFirstResultHasArrived() throws Exception {
    new McpRepeatScenarios(admin, outside, "search").searchFromFourSessions();
    new McpRepeatScenarios(admin, outside, "retried").retryInAnotherSession();
  }

  @Test
  void aWriteWhoseClientCancelsOrLeavesIsNotRepeatedUnnoticed() throws Exception {
    CompletableFuture<Said> answer = new CompletableFuture<>();
    outside.on("/pay", _ -> answer.join());
    tool(admin, "pay", "/pay", "");
    Client una = admin.keyFor("user:una", "clerk");
    McpClient client = McpClient.open(una, "2025-06-18", "{}");
    try (var threads = Executors.newVirtualThreadPerTaskExecutor();
        HttpClient http = HttpClient.newHttpClient()) {
      var cancelled = threads.submit(() -> client.call("pay", "to: anna"));
      Eventually.get("it is sent", () -> outside.received("/pay").size(), it -> it == 1);
      client.cancel();
      assertThat(cancelled.get().toString()).contains("may have taken effect");
      assertThat(client.call("pay", "to: Anna").toString()).contains("action_unreported", "anna");

      McpClient other = McpClient.open(admin.keyFor("user:leo", "clerk"));
      try (var _ = other.begin(http, "{name: pay, arguments: {to: bert}}")) {
        Eventually.get("it is sent", () -> outside.received("/pay").size(), it -> it == 2);
      }
      Eventually.get(
          "the gateway has noticed",
          () -> admin.get("/v1/actions?tool=pay").json().findValuesAsText("unreported"),
          it -> it.contains("true"));
      assertThat(other.call("pay", "to: Bert").toString()).contains("action_unreported", "bert");
    } finally {
      answer.complete(Said.json(200, "{}"));
    }
    assertThat(outside.received("/pay")).hasSize(2);
  }

  @Test
  void aWriteThatIsSentTwiceOnPurposeHasTwoEffects() throws Exception {
    new McpRepeatScenarios(admin, outside, "twice").sendTwice();
  }

  @Test
  void anEqualWriteGetsANoticeWhileItsTwinIsInFlight() throws Exception {
    new McpRepeatScenarios(admin, outside, "twin").sendTwins();
    new McpRepeatScenarios(admin, outside, "tasked").startTwinTasks();
  }

  @Test
  void aNoticeDoesNotUseUpTheOutcomeOfACancelledWriteInFlight() throws Exception {
    new McpRepeatScenarios(admin, outside, "cancelled").cancelInFlight();
  }

  @Test
  void aWorkflowThatOnlyReadsRunsBesideItsTwin() throws Exception {
    new McpRepeatScenarios(admin, outside, "lookup").readTwins();
  }

  @Test
  void anotherSessionNeitherReadsNorUsesUpANotice() throws Exception {
    new McpRepeatScenarios(admin, outside, "shared").shareKey();
  }

  @Test
  void onlyTheSameIdentityIsARepeat() throws Exception {
    new McpRepeatScenarios(admin, outside, "named").declareIdentity();
  }

  @Test
  void aResultThatALaterWriteMayHaveUndoneIsNoSuccess() throws Exception {
    new McpRepeatScenarios(admin, outside, "switch").switchOnOffOn();
    new McpRepeatScenarios(admin, outside, "overlap").overtakeSlowWrite();
  }

  @Test
  void anOutcomeOnAClosedConnectionIsNotTold() throws Exception {
    new McpRepeatScenarios(admin, outside, "closed").closeConnections();
  }

  @Test
  void anOutcomeOnAResumedStreamIsTold() throws Exception {
    new McpRepeatScenarios(admin, outside, "resumed").resumeStream();
  }

  @Test
  void aReadOrAWorkflowThatWaitsIsFetchedOnceWithALabel() throws Exception {
    new McpRepeatScenarios(admin, outside, "later").fetchLater();
  }

  @Test
  void aRejectionOrAnEditBindsTheCallersLaterSessions() throws Exception {
    new McpRepeatScenarios(admin, outside, "bound").repeatDecidedCalls();
  }

  @Test
  void aRepeatGetsNoSuccessThatALaterWriteMayHaveUndone() throws Exception {
    new McpRepeatScenarios(admin, outside, "undone").repeatUndoneCalls();
  }

  @Test
  void aLongCallIsATaskOfItsOwnerAlone() throws Exception {
    Client tom = admin.keyFor("user:tom", "clerk");
    McpClient client = McpClient.open(tom);
    assertThat(client.ask("tools/list", "{}").at("/result/tools/0/execution/taskSupport").asText())
        .isEqualTo("optional");
    JsonNode made = client.ask("tools/call", "{name: slow, arguments: {}, task: {ttl: 60000}}");
    String task = made.at("/result/task/taskId").asText();
    assertThat(made.at("/result/task/status").asText()).as(made.toString()).isEqualTo("working");
    String one = "{taskId: %s}".formatted(task);
    McpClient other = McpClient.open(tom);
    assertThat(other.ask("tasks/get", one).at("/result/status").asText()).isEqualTo("working");
    Eventually.get(
        "the list has it",
        () -> other.names("tasks/list", "tasks", "taskId"),
        it -> it.contains(task));
    McpClient stranger = McpClient.open(admin.keyFor("user:eve", "clerk"));
    for (String method : List.of("tasks/get", "tasks/result", "tasks/cancel")) {
      assertThat(stranger.ask(method, one).at("/error/code").asInt()).isEqualTo(-32602);
    }
    assertThat(stranger.names("tasks/list", "tasks", "taskId")).doesNotContain(task);
    assertThat(client.ask("tasks/cancel", one).at("/result/status").asText())
        .isEqualTo("cancelled");
    Eventually.get(
        "it stays so",
        () -> client.ask("tasks/get", one).at("/result/status").asText(),
        it -> it.equals("cancelled"));
    assertThat(client.ask("tasks/cancel", one).at("/error/code").asInt()).isEqualTo(-32602);
  }

  @Test
  @Tag("long")
  void aTaskOutlivesTheServer() throws Exception {
    Path data = TestDataFolders.make("tasks");
    String task;
    ServerProcess first = ServerProcess.startAlone(data, DATABASE);
    try {
      Client client = first.ready();
      tool(client, "cleaner", "/delete", "approvers: ['role:officer']");
      JsonNode made =
          McpClient.open(client)
              .ask("tools/call", "{name: cleaner, arguments: {files: 9}, task: {}}");
      task = made.at("/result/task/taskId").asText();
      client.waiting(task, "approval");
    } finally {
      first.kill();
    }
    try (ServerProcess second = ServerProcess.startAlone(data, DATABASE)) {
      Client client = second.ready();
      String id = client.waiting(task, "approval").at("/waitingFor/0/id").asText();
      client
          .keyFor("user:olga", "officer")
          .post("/v1/approvals/" + id + "/decisions", "{decision: approve}")
          .expect(200);
      McpClient again = McpClient.open(client);
      JsonNode result = again.ask("tasks/result", "{taskId: %s}".formatted(task));
      assertThat(result.at("/result/structuredContent/deleted").asInt())
          .as(result.toString())
          .isEqualTo(3);
      assertThat(
              again.ask("tasks/get", "{taskId: %s}".formatted(task)).at("/result/status").asText())
          .isEqualTo("completed");
    }
    TestDataFolders.delete(data);
  }
}
