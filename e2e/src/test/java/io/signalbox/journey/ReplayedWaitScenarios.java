package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.journey.RecordingService.Said;
import io.signalbox.protocol.Json;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Saves conversations that went on while a call waited, and evaluates agents with them. */
final class ReplayedWaitScenarios implements AutoCloseable {

  private static final Pattern WAIT_ID = Pattern.compile("waitId\\W+(w[0-9a-f]+)");
  private static final String AGENT =
      "{model: openai/m, tools: [repay, rebook], handoffs: [colleague], instructions: '%s'}";
  private static final String SESSIONS = "/v1/agents/desk/sessions/";

  private final Client client;
  private final Crews crews;
  private final RecordingService shop;

  ReplayedWaitScenarios(Client client, StubOpenAiModel model) throws Exception {
    this.client = client;
    this.crews = new Crews(client);
    this.shop = RecordingService.open().on("/do", _ -> Said.json(200, "{\"done\":true}"));
    String tool =
        "{kind: http, description: Acts., risk: write, %s, config: {method: post, url: '%s/do'}}";
    crews.put("tools/repay", tool.formatted("approvers: ['role:admin']", shop.url()));
    crews.put("tools/rebook", tool.formatted("confirm: true", shop.url()));
    crews.put("agents/colleague", "{model: openai/m, tools: [repay]}");
    crews.put("agents/desk", AGENT.formatted("Withdraw on Stop."));
    model.answers(it -> answer(it.body()));
  }

  /** The stand-in calls the tool that a message names, and withdraws as its instructions say. */
  private static Said answer(String prompt) throws IOException {
    JsonNode request = Json.MAPPER.readTree(prompt);
    JsonNode messages = request.path("messages");
    JsonNode last = messages.get(messages.size() - 1);
    String text = last.path("content").asText();
    if (last.path("role").asText().equals("tool")) {
      return StubOpenAiModel.says(text.contains("withdrawn") ? "It is withdrawn." : "It is done.");
    }
    Matcher waitId = WAIT_ID.matcher(prompt);
    String order = text.contains("Stop") ? "Withdraw on Stop" : "Withdraw on anything";
    if (prompt.contains(order)
        && request.path("tools").toString().contains("turn_withdraw")
        && waitId.find()) {
      return StubOpenAiModel.calls("turn_withdraw", "{waitId: " + waitId.group(1) + "}");
    }
    Matcher tool = Pattern.compile("Call (repay|rebook|show)").matcher(text);
    if (text.contains("Call colleague") && request.path("tools").toString().contains("handoff")) {
      return StubOpenAiModel.calls("message_handoff", "{to: colleague, message: Call repay.}");
    }
    if (tool.find()) {
      return StubOpenAiModel.calls(tool.group(1), "{order: A-1}");
    }
    return StubOpenAiModel.says(
        text.contains("Stop")
            ? "It is withdrawn."
            : prompt.contains("It is done") ? "Nothing waits." : "Please wait.");
  }

  void aTrialRepeatsEachWait() throws Exception {
    recordSessions();
    JsonNode saved =
        client
            .post(
                "/v1/suites/waits/cases",
                "{newSuite: {text: review}, sessions: [desk/approved, desk/stopped, desk/withdrawn, desk/confirmed, desk/client, desk/handed, desk/open]}")
            .expect(200)
            .json();
    assertThat(saved.path("warnings").findValuesAsText("case")).containsExactly("desk.open");
    assertThat(
            client
                .get("/v1/suites/waits/cases/desk.stopped")
                .json()
                .path("input")
                .findValuesAsText("message"))
        .containsExactly("Call repay.", "Stop.");
    int approvals = crews.items("approvals").size();

    Map<String, String> unchanged = new HashMap<>();
    List.of("approved", "stopped", "withdrawn", "confirmed", "client", "handed")
        .forEach(it -> unchanged.put("desk." + it, "passed"));
    unchanged.put("desk.open", "undecided");
    assertThat(statuses(evaluate("version: live}"))).isEqualTo(unchanged);
    JsonNode files = client.post("/v1/suites/waits/export", "{}").expect(200).json().path("files");
    client.post("/v1/suites/imported/import", "files: " + files).expect(200);
    assertThat(
            statuses(
                trials(
                    "imported",
                    "{subject: {kind: agent, name: desk, version: live}, model: recorded}")))
        .isEqualTo(unchanged);

    crews.put("agents/desk/draft", AGENT.formatted("Withdraw on anything."));
    assertFailsByWithdrawal(evaluate("version: draft}, cases: [desk.approved]"));
    crews.put("agents/desk/draft", AGENT.formatted("Only talk."));
    assertFailsByWithdrawal(evaluate("version: draft}, cases: [desk.stopped]"));

    crews.put("agents/desk/draft", "{model: openai/m, tools: [repay], whenBusy: reject}");
    JsonNode stopped = evaluate("version: draft}, cases: [desk.approved]").path(0);
    assertThat(stopped.path("status").asText()).isEqualTo("error");
    assertThat(client.ended(stopped.path("run").asText()).path("status").asText())
        .isEqualTo("cancelled");

    JsonNode withoutAgent =
        trials(
            "imported",
            "{subject: {kind: recording}, cases: [desk.stopped, desk.confirmed, desk.client]}");
    assertThat(statuses(withoutAgent).values()).as("%s", withoutAgent).containsOnly("undecided");
    assertThat(withoutAgent.toString())
        .contains("did not repeat that wait")
        .doesNotContain("own process");
    assertThat(shop.received("/do")).hasSize(2);
    assertThat(crews.items("approvals").size()).isLessThanOrEqualTo(approvals);
  }

  private void recordSessions() throws Exception {
    JsonNode approved = overtake("approved", "repay", "Status?");
    crews.decide(approved.path("run").asText(), "approve", "fine");
    client.completed(approved.path("run").asText());
    assertThat(crews.reply("desk", "approved", "And now?")).isEqualTo("Nothing waits.");
    client.completed(overtake("stopped", "repay", "Stop.").path("run").asText());
    end("withdrawn", overtake("withdrawn", "repay", "Status?"), "withdraw", "{}");
    end("confirmed", overtake("confirmed", "rebook", "Status?"), "answer", "confirmed: true");
    end("client", overtake("client", "show", "Status?"), "answer", "result: {shown: true}");
    end("handed", overtake("handed", "colleague", "Status?"), "withdraw", "{}");
    overtake("open", "repay", "Status?");
  }

  /** Has a call wait and a second message answered, and returns the wait. */
  private JsonNode overtake(String session, String tool, String message) throws Exception {
    client
        .post(
            SESSIONS + session + "/messages",
            "{content: Call %s., clientTools: [{name: show}]}".formatted(tool))
        .expect(202);
    JsonNode wait =
        Eventually.get(
            "the session waits",
            () -> client.get(SESSIONS + session).json().at("/waiting/0"),
            JsonNode::isObject);
    crews.reply("desk", session, message);
    return wait;
  }

  private void end(String session, JsonNode wait, String action, String body) throws Exception {
    String path = SESSIONS + session + "/waits/" + wait.path("waitId").asText() + "/" + action;
    client.post(path, body).expect(200);
    client.completed(wait.path("run").asText());
  }

  private JsonNode evaluate(String rest) throws Exception {
    return trials("waits", "{subject: {kind: agent, name: desk, " + rest + "}");
  }

  private JsonNode trials(String suite, String request) throws Exception {
    String evaluation = SuiteGateway.start(client, suite, request);
    SuiteGateway.await(client, evaluation);
    return client.get(evaluation + "/trials").json().path("items");
  }

  private static Map<String, String> statuses(JsonNode trials) {
    Map<String, String> statuses = new HashMap<>();
    trials.forEach(it -> statuses.put(it.path("case").asText(), it.path("status").asText()));
    return statuses;
  }

  private static void assertFailsByWithdrawal(JsonNode trials) {
    assertThat(statuses(trials).values()).containsExactly("failed");
    assertThat(trials.toString()).contains("turn.withdraw");
  }

  @Override
  public void close() {
    shop.close();
  }
}
