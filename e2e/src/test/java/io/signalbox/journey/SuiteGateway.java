package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * A gateway with a stand-in model and a refund tool, and a user's agent, for the journeys of
 * suites.
 */
final class SuiteGateway implements BeforeAllCallback, AfterAllCallback {
  static final String EMAIL = "ada.king@customer.example";
  private static final Pattern ADDRESS = Pattern.compile("[\\w.-]+@[\\w.]+\\w");
  private static final Pattern ACCEPT = Pattern.compile("ACCEPT-\\w+");

  private final StubOpenAiModel model = StubOpenAiModel.open();
  private final LiveGateway gateway = new LiveGateway(settings());

  private final AtomicBoolean isRefusing = new AtomicBoolean();

  /** Returns the switch that makes the model refuse every request. */
  AtomicBoolean isRefusing() {
    return isRefusing;
  }

  String settings() {
    return LiveGateway.masterKey()
        + model.settings()
        + """

      signalbox.agents.models.prices { "openai/cheap" { input = 1, output = 1 } }
      signalbox.agents.tools.secrets.values.shop = "horse battery staple"
      """;
  }

  Client client() {
    return gateway.client();
  }

  /** Returns the server of the model and the tool. */
  RecordingService outside() {
    return model.outside();
  }

  @Override
  public void beforeAll(ExtensionContext context) throws Exception {
    gateway.beforeAll(context);
    outside().on("/refund", _ -> RecordingService.Said.json(200, "{\"refunded\": true}"));
    client()
        .put(
            "/v1/tools/refund",
            "{kind: http, description: Refunds., risk: write, config: {method: POST, url: '%s/refund'}}"
                .formatted(outside().url()))
        .expect(201);
    model.answers(it -> isRefusing.get() ? RecordingService.Said.json(400, "{}") : answer(it));
  }

  @Override
  public void afterAll(ExtensionContext context) throws Exception {
    gateway.afterAll(context);
    outside().close();
  }

  /**
   * Refunds 40 to the address in the prompt. The cheap model refunds 41, and a judge accepts polite
   * work.
   */
  private static RecordingService.Said answer(RecordingService.Received request)
      throws IOException {
    JsonNode body = Json.MAPPER.readTree(request.body());
    if (body.path("model").asText().equals("gone")) {
      return RecordingService.Said.json(400, "{}");
    }
    Matcher verdict = ACCEPT.matcher(request.body());
    if (verdict.find()) {
      if (request.body().contains("UNSURE-")) {
        return StubOpenAiModel.says(
            compareTexts(body.at("/messages/1").toString(), verdict.group()));
      }
      return StubOpenAiModel.says(
          "Because. "
              + (body.at("/messages/1").toString().contains("Thank")
                  ? verdict.group()
                  : verdict.group().replace("ACCEPT", "REJECT")));
    }
    Matcher address = ADDRESS.matcher(request.body());
    return !address.find() || body.path("messages").findValuesAsText("role").contains("tool")
        ? StubOpenAiModel.says("Done.")
        : StubOpenAiModel.message(
            "{role: assistant, tool_calls: [{id: c1, type: function, function: {name: refund, arguments: '{\"to\":\"%s\",\"amount\":%d}'}}]}"
                .formatted(address.group(), body.path("model").asText().equals("cheap") ? 41 : 40));
  }

  /** Stands in for a judge of two texts, which goes by single words. */
  private static String compareTexts(String texts, String accept) {
    if (texts.contains("mumble")) {
      return "They are the same.";
    }
    String word =
        texts.contains("perhaps") ? "UNSURE" : texts.contains("never") ? "REJECT" : "ACCEPT";
    return "I have read both. " + accept.replace("ACCEPT", word);
  }

  /** Acts as a user's agent, which adds a surcharge to the model's amount if it is given one. */
  static void runAgent(Client client, String job, String input, int surcharge) throws Exception {
    ObjectNode request =
        (ObjectNode)
            Client.yaml(
                "{model: openai/m, max_tokens: 10, tools: [{type: function, function: {name: refund, parameters: {type: object}}}]}");
    request.putArray("messages").addObject().put("role", "user").put("content", input);
    Client.Reply first = client.post("/jobs/" + job + "/v1/chat/completions", request.toString());
    if (first.status() == 429) {
      return;
    }
    JsonNode reply = first.expect(200).json().at("/choices/0/message");
    ObjectNode arguments =
        (ObjectNode) Json.MAPPER.readTree(reply.at("/tool_calls/0/function/arguments").asText());
    arguments.put("amount", arguments.path("amount").asInt() + surcharge);
    JsonNode result =
        client
            .post(
                "/jobs/" + job + "/mcp?hold=30",
                "{jsonrpc: '2.0', id: 1, method: tools/call, params: {name: refund, arguments: %s}}"
                    .formatted(arguments),
                "Accept",
                "application/json")
            .expect(200)
            .json();
    request
        .withArray("messages")
        .add(reply)
        .addObject()
        .put("role", "tool")
        .put("tool_call_id", "c1")
        .put("content", result.at("/result/content/0/text").asText());
    client.post("/jobs/" + job + "/v1/chat/completions", request.toString());
  }

  void record(String suite, String... jobs) throws Exception {
    Client admin = client();
    for (String job : jobs) {
      runAgent(
          admin, job, "Refund " + EMAIL + " for " + job + ". The code is horse battery staple.", 0);
      admin.send("DELETE", "/jobs/" + job, "").expect(204);
    }
    assertThat(
            admin
                .post("/v1/suites/" + suite + "/cases", "jobs: " + List.of(jobs))
                .expect(200)
                .json()
                .path("skipped"))
        .isEmpty();
  }

  static String start(Client client, String suite, String request) throws Exception {
    return "/v1/evaluations/"
        + client
            .post("/v1/suites/" + suite + "/evaluations", request)
            .expect(201)
            .json()
            .path("id")
            .asText();
  }

  static JsonNode await(Client client, String path) throws Exception {
    return Eventually.get(
        path,
        () -> client.get(path + "?wait=PT5S").expect(200).json(),
        it -> !it.path("status").asText().equals("running"));
  }

  static JsonNode runTrial(
      Client client, String evaluation, int number, int surcharge, String ending) throws Exception {
    JsonNode trial =
        client.post(evaluation + "/trials/" + number + "/start", "{}").expect(200).json();
    if (!trial.path("status").asText().equals("running")) {
      return trial;
    }
    assertThat(trial.has("replay")).isTrue();
    runAgent(client, trial.path("job").asText(), trial.path("input").asText(), surcharge);
    return client.post(evaluation + "/trials/" + number + "/finish", ending).expect(200).json();
  }

  static void assertOutcome(Client client, String evaluation, boolean passes) throws Exception {
    JsonNode ended = await(client, evaluation);
    assertThat(ended.path("passed").asBoolean())
        .as(ended + " " + client.get(evaluation + "/trials").json())
        .isEqualTo(passes);
  }

  static String agent(int amount, String reply) {
    return "{model: scripted/a, tools: [refund], script: [{tool: refund, arguments: {amount: %d}}, {reply: '%s'}]}"
        .formatted(amount, reply);
  }

  static void assertNotPassed(Client.Reply reply) throws IOException {
    assertThat(reply.problem(409).path("code").asText()).isEqualTo("suite_not_passed");
  }
}
