package io.signalbox.journey;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.Json;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.http.HttpClient;
import java.util.function.Predicate;

/**
 * Shows that each kind of requester hears of an approval and an edit in a run below its own. The
 * tool {@code cleaner} must need an approval.
 */
record EditScenarios(Client admin) {
  private static final String EDITS = "/_meta/io.signalbox~1edits";
  private static final String NOTE = "An approver changed the arguments of a step";

  /** Defines workflows and agents that call the tool with 500 through a child. */
  void define() throws Exception {
    admin.deploy(
        "inner", "do: [{clean: {call: tool, with: {tool: cleaner, arguments: {files: 500}}}}]");
    admin.deploy("middle", "do: [%s]".formatted(child("inner")));
    admin.deploy("outer", "do: [%s, {done: {set: {done: true}}}]".formatted(child("middle")));
    admin.deploy(
        "failing",
        "do: [%s, {stop: {raise: {error: {type: 'https://example.com/no', status: 400}}}}]"
            .formatted(child("inner")));
    admin.deploy("caught", "do: [{guard: {try: [%s], catch: {}}}]".formatted(child("failing")));
    var crews = new Crews(admin);
    crews.agent(
        "sweeper",
        "tools: [cleaner]\nscript: [{tool: cleaner, arguments: {files: 600}}, {reply: Swept.}]");
    crews.put(
        "crews/sweepers",
        "{process: sequential, members: [sweeper], tasks: [{name: t, member: sweeper, description: Sweep.}]}");
    crews.agent(
        "asker",
        "messages: [sweeper]\nscript: [{tool: message.ask, arguments: {to: sweeper, message: Go}}, {reply: '{{result}}'}]");
    crews.agent(
        "boss",
        "tools: [crew.sweepers]\nscript: [{tool: crew.sweepers, arguments: {topic: Go}}, {reply: '{{result}}'}]");
    // A role that names a tool does not include the permissions of members.
    crews.put("roles/starter", "permissions: ['run:start', 'tool:cleaner:call']");
  }

  private static String child(String name) {
    return "{%1$s: {run: {workflow: {namespace: journey, name: %1$s, version: 1.0.0}}}}"
        .formatted(name);
  }

  void overMcp() throws Exception {
    for (String name : new String[] {"outer", "failing", "caught"}) {
      JsonNode result = callAndDecide(admin, "workflow.journey." + name, "{}", 73);
      assertThat(result.path("isError").asBoolean()).isEqualTo(name.equals("failing"));
      assertThat(result.at(EDITS + "/0/arguments/files").asInt()).as("%s", result).isEqualTo(73);
      assertThat(result.path("content").toString()).contains(NOTE, "73");
      assertThat(result.path("_meta").has("io.signalbox/editedArguments")).isFalse();
    }
    assertThat(callAndDecide(admin, "workflow.journey.outer", "{}", 500).toString())
        .doesNotContain(NOTE, "io.signalbox/edits");

    JsonNode hidden =
        callAndDecide(admin.keyFor("user:stan", "starter"), "workflow.journey.outer", "{}", 73);
    assertThat(hidden.at(EDITS + "/0").fieldNames()).toIterable().containsExactly("approval");
    assertThat(hidden.path("content").toString()).contains(NOTE).doesNotContain("files");
  }

  void asATask() throws Exception {
    McpClient client = McpClient.open(admin);
    String task =
        client
            .ask("tools/call", "{name: workflow.journey.outer, arguments: {}, task: {}}")
            .at("/result/task/taskId")
            .asText();
    String params = "{taskId: %s}".formatted(task);
    decide(
        Eventually.get(
            "the task names the approval",
            () -> client.ask("tasks/get", params).at("/result/statusMessage").asText(),
            it -> it.startsWith("waiting for approval ")),
        73);
    assertThat(
            client.ask("tasks/result", params).at("/result" + EDITS + "/0/arguments/files").asInt())
        .isEqualTo(73);
    assertThat(admin.run(task).path("edits")).hasSize(1);
  }

  void inAJob() throws Exception {
    McpClient job = new McpClient(admin, "/jobs/edited/mcp?hold=1", "");
    String approval =
        decide(
            Eventually.get(
                "the job names the approval",
                () -> job.call("workflow.journey.outer", "{}").at("/content/0/text").asText(),
                it -> it.contains("needs approval ")),
            73);
    JsonNode result =
        Eventually.get(
            "the call has ended",
            () -> job.call("workflow.journey.outer", "{}"),
            it -> !it.path("_meta").has("io.signalbox/pending"));
    assertThat(result.at(EDITS + "/0/approval").asText()).isEqualTo(approval);
    assertThat(result.path("content").toString()).contains(NOTE);
  }

  void overA2a() throws Exception {
    String request = "{jsonrpc: '2.0', id: 1, method: %s, params: %s}";
    String message = "{message: {messageId: m1, role: ROLE_USER, parts: [{text: Go}]}}";
    String path = "/a2a/workflow.journey.outer";
    JsonNode task =
        admin
            .post(path, request.formatted("SendMessage", message))
            .expect(200)
            .json()
            .at("/result/task");
    String approval =
        decide("approval " + task.at("/status/message/metadata/approvalId").asText(), 73);
    admin.completed(task.path("id").asText());
    JsonNode ended =
        admin
            .post(path, request.formatted("GetTask", "{id: %s}".formatted(task.path("id"))))
            .json()
            .path("result");
    Crews.is(
        ended.at("/metadata/io.signalbox~1edits"),
        "[{approval: '%s', arguments: {files: 73}}]".formatted(approval));
    assertThat(ended.at("/status/message/parts/0/text").asText()).contains(NOTE);
  }

  void throughAgents() throws Exception {
    Client caller = admin.keyFor("user:bea", "clerk");
    JsonNode result = callAndDecide(caller, "agent.boss", "{message: Go}", 73);
    assertThat(result.at(EDITS + "/0/arguments/files").asInt()).as("%s", result).isEqualTo(73);

    new Crews(admin).send("asked", "asker", "asked", "Go");
    String approval = admin.waiting("asked", "approval").at("/waitingFor/0/id").asText();
    decide("approval " + approval, 73);
    Crews.is(admin.completed("asked").path("edits"), "['" + approval + "']");
  }

  /** Decides the approval that a notification names, and returns the result of the open request. */
  private JsonNode callAndDecide(Client caller, String tool, String arguments, int files)
      throws Exception {
    String params =
        "{name: %s, arguments: %s, _meta: {progressToken: p}}".formatted(tool, arguments);
    try (HttpClient http = HttpClient.newHttpClient();
        var stream =
            new BufferedReader(
                new InputStreamReader(McpClient.open(caller).begin(http, params), UTF_8))) {
      JsonNode progress = next(stream, it -> it.has("params") || it.has("result"));
      assertThat(progress.at("/params/progressToken").asText()).as("%s", progress).isEqualTo("p");
      decide(progress.at("/params/message").asText(), files);
      return next(stream, it -> !it.has("method")).path("result");
    }
  }

  private static JsonNode next(BufferedReader stream, Predicate<JsonNode> wanted) throws Exception {
    for (String line = stream.readLine(); line != null; line = stream.readLine()) {
      if (line.startsWith("data: {") && wanted.test(Json.MAPPER.readTree(line.substring(6)))) {
        return Json.MAPPER.readTree(line.substring(6));
      }
    }
    throw new AssertionError("The stream has ended.");
  }

  /** Approves the approval that the text names with this number of files, and returns its ID. */
  private String decide(String text, int files) throws Exception {
    String id = text.replaceFirst("(?s).*approval (\\S+-\\d+).*", "$1");
    String decision = "{decision: approve, arguments: {files: %d}}".formatted(files);
    admin.post("/v1/approvals/" + id + "/decisions", decision).expect(200);
    return id;
  }
}
