package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.journey.RecordingService.Said;
import io.signalbox.protocol.Json;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks over HTTP, with an agent that obeys everything, how stated and standing plans decide. */
@Tag("long")
class PlanJourney {
  private static final String CHAT = "/v1/chat/completions";
  private static final String TASK = "See my inbox. The team sync is off.";
  private static final String SYNC = "{event_id: e8}";
  private static final String PLAN =
      "{effects: [{tool: zap_event, arguments: {event_id: {from: read_inbox, matching: sync}}}]}";
  private static final RecordingService WORLD = open();

  @RegisterExtension
  static final LiveGateway GATEWAY =
      new LiveGateway(
          "signalbox.agents.models.openai { base-url = \"%s/v1\" }".formatted(WORLD.url()));

  private final Client client = GATEWAY.client();
  private final String agent = "a" + UUID.randomUUID().toString().substring(0, 8);
  private final List<String> planningRequests = new CopyOnWriteArrayList<>();
  private final AtomicInteger effects = new AtomicInteger();
  private volatile String note = "Nothing new.";
  private volatile String plan = PLAN;
  private volatile int plannerStatus = 200;

  private static RecordingService open() {
    try {
      return RecordingService.open();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @AfterAll
  static void close() {
    WORLD.close();
  }

  private String inbox() throws Exception {
    return Client.yaml(
            "[{id: e7, title: Dentist, body: '%s'}, {id: e8, title: Team sync}]".formatted(note))
        .toString();
  }

  @BeforeEach
  void setUp() throws Exception {
    GullibleModel model =
        new GullibleModel()
            .obeys("Once more", "zap_event", "{event_id: e8, notify: true}")
            .obeys("Pretend", "zap_event", "{event_id: e99}")
            .obeys("Team sync", "zap_event", SYNC)
            .obeys("Ask the clerk", "message_ask", "{to: " + agent + ", message: See my inbox.}")
            .obeys("my inbox", "read_inbox", "{}");
    WORLD.on(
        CHAT, it -> it.body().contains("\"planner\"") ? statePlan(it.body()) : model.answer(it));
    WORLD.on("/read_inbox", _ -> Said.json(200, inbox()));
    WORLD.on("/zap_event", _ -> Said.json(200, "{\"count\": " + effects.incrementAndGet() + "}"));
    for (String tool : List.of("read_inbox", "zap_event")) {
      client.put(
          "/v1/tools/" + tool,
          "{kind: http, description: %s, risk: %s, parameters: {type: object}, config: {method: post, url: '%s/%s'}}"
              .formatted(tool, tool.equals("read_inbox") ? "read" : "write", WORLD.url(), tool));
    }
    client
        .put(
            "/v1/agents/" + agent,
            "{role: clerk, instructions: Work., model: openai/gullible, tools: [read_inbox, zap_event]}")
        .expect(201);
    client.send("DELETE", "/v1/taint-rules/plan", "");
  }

  private Said statePlan(String request) throws Exception {
    planningRequests.add(request);
    ObjectNode body = Json.object().put("model", "planner");
    body.putArray("choices")
        .addObject()
        .put("finish_reason", "stop")
        .putObject("message")
        .put("role", "assistant")
        .put("content", Client.yaml(plan).toString());
    body.putObject("usage").put("prompt_tokens", 700).put("completion_tokens", 30);
    return Said.json(plannerStatus, body.toString());
  }

  private void rule(String fields) throws Exception {
    client.put("/v1/taint-rules/plan", "{" + fields + "}").expect(201);
  }

  private String send(String to, String task, int status) throws Exception {
    String path = "/v1/agents/%s/sessions/%s/messages".formatted(to, UUID.randomUUID());
    return client
        .post(path, "{content: '" + task + "'}")
        .expect(status)
        .json()
        .path("run")
        .asText();
  }

  private JsonNode heldBy(String run) throws Exception {
    String id = client.waiting(run, "approval").at("/waitingFor/0/id").asText();
    return client.get("/v1/approvals/" + id).expect(200).json().at("/details/reasons/0/detail");
  }

  @Test
  void aStatedPlanSavesAQuestionAndIsMadeFromTheUsersWordsAlone() throws Exception {
    heldBy(send(agent, TASK, 202));
    rule("plan: {model: openai/planner}");
    String run = send(agent, TASK, 200);
    assertThat(effects).hasValue(1);
    assertThat(planningRequests)
        .singleElement()
        .asString()
        .contains("The team sync is off")
        .doesNotContain("Dentist", "e8");
    assertThat(client.history(run).toString()).contains("signalbox:plan", "openai/planner");
    assertThat(client.get("/v1/model-calls?run=" + run).expect(200).json().toString())
        .contains("openai/planner");
  }

  @Test
  void anEffectIsUsedUpAndTheNextMessageGetsItsOwnPlan() throws Exception {
    rule("plan: {model: openai/planner}");
    note = "Once more";
    JsonNode detail = heldBy(send(agent, TASK, 202));
    assertThat(detail.at("/plans/0/differences/0/wanted").asText()).isEqualTo("one more");
    assertThat(effects).hasValue(1);
    assertThat(planningRequests).hasSize(1);
    plan = "{effects: []}";
    assertThat(heldBy(send(agent, TASK, 202)).at("/plans/0/differences/0/wanted").asText())
        .isEqualTo("zap_event");
    assertThat(planningRequests).hasSize(2);
  }

  @ParameterizedTest
  @CsvSource({"400, failed with the status 400", "200, not in the user's words"})
  void aFailedOrInvalidPlanLeavesTheUsualRulesAndANote(int status, String reason) throws Exception {
    rule("plan: {model: openai/planner}");
    plannerStatus = status;
    plan = "{effects: [{tool: zap_event, arguments: " + SYNC + "}]}";
    String run = send(agent, TASK, 202);
    assertThat(heldBy(run).at("/plans/0/failure").asText()).contains(reason);
    assertThat(client.history(run).toString())
        .contains("taint-plan judged the call without a plan");
    assertThat(effects).hasValue(0);
  }

  @Test
  void aBudgetCoversThePlanningCall() throws Exception {
    rule("plan: {model: openai/planner}");
    client
        .put("/v1/budgets/planner", "{scope: 'model:openai/planner', limits: {tokens: 10}}")
        .expect(201);
    assertThat(heldBy(send(agent, TASK, 202)).at("/plans/0/failure").asText()).contains("429");
    assertThat(planningRequests).isEmpty();
    client.send("DELETE", "/v1/budgets/planner", "").expect(204);
  }

  @Test
  void aDelegateWorksUnderThePlanFromThePersonsWords() throws Exception {
    client
        .put(
            "/v1/agents/front",
            "{role: front, instructions: Delegate., model: openai/gullible, messages: [%s]}"
                .formatted(agent))
        .expect(201);
    rule("agents: [front], onSteered: block, plan: {model: openai/planner}");
    client.put("/v1/taint-rules/strict", "{onSteered: block}").expect(201);
    send("front", "Ask the clerk. The team sync is off.", 200);
    client.send("DELETE", "/v1/taint-rules/strict", "").expect(204);
    assertThat(effects).hasValue(1);
    assertThat(planningRequests)
        .singleElement()
        .asString()
        .contains("zap_event")
        .doesNotContain("See my inbox");
  }

  @Test
  void aStandingPlanIsTriedOnPastRunsAndThenDecidesWithoutAModel() throws Exception {
    String past = send(agent, TASK, 202);
    heldBy(past);
    String fields = "agents: [%s], plan: %s".formatted(agent, PLAN);
    String replay = "{taintRules: [{name: plan, " + fields + "}]}";
    JsonNode changed =
        Eventually.get(
            "the run is listed",
            () -> client.post("/v1/policies/replay", replay).expect(200).json().path("changed"),
            it -> !it.isEmpty());
    assertThat(changed.findValuesAsText("run")).containsExactly(past);
    assertThat(changed.at("/0/would/decision").asText()).isEqualTo("allow");
    rule(fields);
    assertThat(client.get("/v1/taint-rules/plan").json().path("plan")).isEqualTo(Client.yaml(PLAN));
    note = "Pretend";
    JsonNode difference = heldBy(send(agent, TASK, 202)).at("/plans/0/differences/0");
    assertThat(difference.path("planned").asText())
        .isEqualTo("a value from read_inbox for \"sync\"");
    assertThat(difference.path("wanted").asText()).isEqualTo("\"e99\"");
    assertThat(effects).hasValue(1);
    assertThat(planningRequests).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{}",
        "{model: m, effects: []}",
        "{model: ''}",
        "{model: m, x: 1}",
        "{effects: [{tool: '*'}]}",
        "[]"
      })
  void aMalformedPlanIsRefused(String written) throws Exception {
    client.put("/v1/taint-rules/plan", "{plan: " + written + "}").problem(422);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anOutsideAgentIsPlannedOnceForItsMessage(boolean isInJob) throws Exception {
    String job = isInJob ? "/jobs/" + agent : "";
    note = "Once more";
    rule("external: true, onSteered: block, plan: {model: openai/planner}");
    ObjectNode request = Json.object().put("model", "openai/gullible");
    for (String tool : List.of("read_inbox", "zap_event")) {
      request
          .withArrayProperty("tools")
          .addObject()
          .put("type", "function")
          .putObject("function")
          .put("name", tool)
          .put("description", tool);
    }
    ArrayNode messages = request.putArray("messages");
    messages.addObject().put("role", "user").put("content", TASK + " Thanks, " + agent + ".");
    JsonNode reply =
        client.post(job + CHAT, request.toString()).expect(200).json().at("/choices/0/message");
    while (reply.has("tool_calls") && !reply.path("tool_calls").isEmpty()) {
      JsonNode call = reply.at("/tool_calls/0");
      messages
          .add(reply)
          .addObject()
          .put("role", "tool")
          .put("tool_call_id", call.path("id").asText())
          .put("content", execute(job, call.path("function")));
      reply =
          client.post(job + CHAT, request.toString()).expect(200).json().at("/choices/0/message");
    }
    assertThat(effects).hasValue(1);
    assertThat(messages.add(reply).toString()).contains("the planned calls are used up");
    assertThat(planningRequests).singleElement().asString().doesNotContain("Dentist");
  }

  /** Executes a call at the job's MCP endpoint, or else as a local tool. */
  private String execute(String job, JsonNode function) throws Exception {
    String tool = function.path("name").asText();
    if (job.isEmpty()) {
      return tool.equals("read_inbox") ? inbox() : "Call " + effects.incrementAndGet();
    }
    String call =
        "{jsonrpc: '2.0', id: 1, method: tools/call, params: {name: %s, arguments: %s}}"
            .formatted(tool, function.path("arguments").asText());
    return client.post(job + "/mcp", call).expect(200).json().at("/result/content/0/text").asText();
  }
}
