package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.model.ChatFormat;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that the OpenAI-compatible endpoint is governed like the gateway's own agents. */
class ModelEndpointJourney {
  private static final StubOpenAiModel MODEL = StubOpenAiModel.open();
  @RegisterExtension static final LiveGateway GATEWAY = new LiveGateway(MODEL.settings());
  private final Client client = GATEWAY.client();
  private final Crews crews = new Crews(client);
  private final AtomicInteger asked = new AtomicInteger();

  @AfterAll
  static void close() {
    MODEL.outside().close();
  }

  @BeforeEach
  void counts() {
    MODEL.answers(_ -> StubOpenAiModel.says("reply " + asked.incrementAndGet()));
  }

  private static Client.Reply ask(Client as, String model, String words) throws Exception {
    return as.post(
        "/v1/chat/completions",
        "{model: '%s', messages: [{role: user, content: '%s'}]}".formatted(model, words));
  }

  private String said(String model, String words) throws Exception {
    return ask(client, model, words)
        .expect(200)
        .json()
        .at(ChatFormat.MESSAGE_POINTER + "/content")
        .asText();
  }

  @Test
  void onlyARouteWithCachingEnabledCaches() throws Exception {
    crews.put("model-routes/kept", "{cache: PT1M, models: [{model: openai/m}]}");
    assertThat(
            List.of(
                said("m", "a"),
                said("m", "a"),
                said("kept", "a"),
                said("kept", "a"),
                said("kept", "b")))
        .containsExactly("reply 1", "reply 2", "reply 3", "reply 3", "reply 4");
    assertThat(
            client
                .run(ask(client, "kept", "a").header("Signalbox-Run"))
                .at("/usage/costMicros")
                .asInt(-1))
        .isZero();
  }

  @Test
  void conditionsWeightsAndLimitsSelectTheModel() throws Exception {
    crews.put(
        "model-routes/mix",
        "models: [{model: openai/long, when: {minInputTokens: 500}, maxOutputTokens: 77}, {model:"
            + " openai/rare, order: 1, weight: 1}, {model: openai/usual, order: 1, weight:"
            + " 2000000000}]");
    said("mix", "short");
    assertThat(MODEL.lastPrompt()).contains("usual");
    said("mix", "word ".repeat(500));
    assertThat(MODEL.lastPrompt()).contains("\"long\"", "\"max_tokens\":77");
    client.put("/v1/model-routes/mix", "models: [{model: route/mix}]").problem(422);
  }

  @Test
  void aRouteWaitsAsLongAsItIsAskedTo() throws Exception {
    List<Instant> at = new CopyOnWriteArrayList<>();
    MODEL.answers(
        _ -> {
          at.add(Instant.now());
          return at.size() == 1
              ? RecordingService.Said.json(429, "{}").with(Map.of("Retry-After", "1"))
              : StubOpenAiModel.says("now");
        });
    crews.put("model-routes/patient", "models: [{model: openai/m}]");
    assertThat(said("patient", "a")).isEqualTo("now");
    assertThat(at.getLast()).isAfter(at.getFirst().plusSeconds(1));
  }

  @Test
  void aTeamsKeyCanCallOnlyItsRoute() throws Exception {
    crews.put("model-routes/team", "models: [{model: openai/m}]");
    crews.put("roles/team", "permissions: ['model:team:call', 'run:start']");
    Client team = client.keyFor("service:team", "team");
    ask(team, "team", "a").expect(200);
    JsonNode denied = ask(team, "openai/m", "a").expect(403).json().path("error");
    assertThat(denied.path("code").asText()).isEqualTo("permission_denied");
    assertThat(denied.path("message").asText()).contains("model:openai/m:call");
    crews.put(
        "roles/named", "permissions: ['model:openai/m:call', 'model:bedrock/a.b-v2:1@c:call']");
    Client named = client.keyFor("service:named", "named");
    ask(named, "openai/m", "a").expect(200);
    ask(named, "m", "a").expect(200);
    ask(named, "openai/other", "a").expect(403);
    assertThat(team.get("/v1/models").json().findValuesAsText("id")).containsExactly("team");
    new ModelAccessScenarios(client, asked).applyRolesToRuns(team);
  }

  @Test
  void aKeysScopesApplyToARunThatAsksAModel() throws Exception {
    new ModelAccessScenarios(client, asked).applyScopesToRuns();
  }

  @Test
  void onlyItsOwnerMayNameAnItemOrAResponseAndOnlyUntilItIsErased() throws Exception {
    new ModelAccessScenarios(client, asked).referToItemsAndResponses();
  }

  @Test
  void aRateLimitIsNotReportedAsAnExhaustedBudget() throws Exception {
    Client paced = client.keyFor("service:paced", "member");
    crews.put("budgets/paced", "{scope: 'key:service:paced', rate: {calls: 2, per: PT1H}}");
    JsonNode error = firstLimitError(paced);
    assertThat(error.path("code").asText()).isEqualTo("rate_limit_exceeded");
    assertThat(error.path("signalbox_code").asText()).isEqualTo("rate_limit_exceeded");
    assertThat(error.path("rule").asText()).isEqualTo("budget:paced");
    assertThat(error.path("message").asText()).contains("allows 2 calls per hour");

    Client capped = client.keyFor("service:capped", "member");
    crews.put("budgets/capped", "{scope: 'key:service:capped', limits: {calls: 1}}");
    error = firstLimitError(capped);
    assertThat(error.path("code").asText()).isEqualTo("insufficient_quota");
    assertThat(error.path("signalbox_code").asText()).isEqualTo("budget_exceeded");
  }

  private JsonNode firstLimitError(Client caller) throws Exception {
    return Eventually.get(
            "the limit is reached", () -> ask(caller, "openai/m", "a"), it -> it.status() == 429)
        .json()
        .path("error");
  }

  @Test
  void personalDataAndSecretsAreFilteredBothWays() throws Exception {
    crews.put(
        "guardrails/both",
        "checks: [{detector: email, 'on': [input, output], action: redact}, {detector: secret,"
            + " 'on': [input, output], action: block}]");
    try {
      MODEL.answers(_ -> StubOpenAiModel.calls("mail", "{to: bob@firm.example}"));
      assertThat(
              client
                  .post(
                      "/v1/chat/completions",
                      "{model: m, stream: true, messages: [{role: system, content:"
                          + " ada@firm.example}, {role: user, content: [{type: text, text:"
                          + " eve@firm.example}]}]}")
                  .expect(200)
                  .response()
                  .body())
          .contains("mail")
          .doesNotContain("bob@");
      assertThat(MODEL.lastPrompt()).doesNotContain("ada@", "eve@");
      String token = "ghp_" + "R8mK2vQ9xL4nT7wY1cB6dF3hJ5pZ0sAuE8gN";
      assertThat(ask(client, "m", token).expect(403).json().at("/error/code").asText())
          .isEqualTo("content_filter");
      MODEL.answers(_ -> StubOpenAiModel.says(token));
      assertThat(ask(client, "m", "a").expect(403).response().body()).doesNotContain(token);
    } finally {
      client.send("DELETE", "/v1/guardrails/both", "").expect(204);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"/v1/responses", "/jobs/talk/v1/responses"})
  void aResponseContinuesFromTheCallersOwnWithoutItsInstructions(String path) throws Exception {
    String id =
        client
            .post(
                path,
                "{model: m, instructions: Whisper, input: first%s}"
                    .formatted(" long".repeat(20_000)))
            .expect(200)
            .json()
            .path("id")
            .asText();
    String next = "{model: m, previous_response_id: %s, input: second}".formatted(id);
    client.post(path, next).expect(200);
    assertThat(MODEL.lastPrompt())
        .containsSubsequence("first", "reply 1", "second")
        .doesNotContain("Whisper");
    assertThat(
            client
                .keyFor("service:other", "member")
                .post(path, next)
                .expect(400)
                .json()
                .at("/error/code")
                .asText())
        .isEqualTo("previous_response_not_found");
  }

  @Test
  void aFailedAgentThatHasCalledAToolIsContinuedInsteadOfResent() throws Exception {
    FailedAgentScenario.check(client, MODEL);
  }

  @Test
  void agentsAndWorkflowsCanCallModelsToo() throws Exception {
    crews.put("agents/clerk", "model: openai/m");
    assertThat(said("agent:clerk", "a")).isEqualTo("reply 1");
    for (int i = 0; i < 2; i++) {
      assertThat(
              client
                  .post("/jobs/clerk/v1/responses", "{model: 'agent:clerk', input: a}")
                  .expect(200)
                  .json()
                  .at("/output/0/content/0/text")
                  .asText())
          .isEqualTo("reply 2");
    }
    ask(client, "agent:nobody", "a").expect(404);
    client.deploy(
        "asks",
        "do: [{a: {call: model, with: {model: m, request: {messages: [{role: user, content:"
            + " a}]}}}}]");
    assertThat(
            client
                .completed(client.start("asks", ""))
                .at("/output" + ChatFormat.MESSAGE_POINTER + "/content")
                .asText())
        .isEqualTo("reply 3");
    assertThat(crews.items("usage?by=agent,model"))
        .anySatisfy(
            it ->
                assertThat(
                        List.of(
                            it.path("agent").asText(),
                            it.path("calls").asInt(),
                            it.path("costMicros").asInt()))
                    .containsExactly("clerk", 2, 2_000_000));
  }

  @Test
  void aThreadIsListedReadAndErasedExceptUnderALegalHold() throws Exception {
    new ThreadScenarios(client, crews).listReadAndErase();
  }

  @Test
  void aRunAndItsApprovalShowTheirOwnContentAndNoOther() throws Exception {
    new ThreadScenarios(client, crews).showContentInRunsAndApprovals();
  }

  /** Each value of sound requests is replaced, in turn, by one of another type. */
  @Test
  @Tag("long")
  void noMalformedRequestBreaksAnEndpoint() throws Exception {
    crews.agent("odd", "script: [{reply: x}]");
    var requests =
        Map.of(
            "/jobs/odd/v1/chat/completions",
                "{model: m, n: 1, tools: [{function: {name: a}}], messages: [{role: assistant,"
                    + " content: [{text: a}], tool_calls: [{id: a, function: {name: a, arguments:"
                    + " '{}'}}]}, {role: tool, tool_call_id: a, content: a}]}",
            "/v1/responses",
                "{model: m, text: {format: {type: json_schema, schema: {}}}, tools: [{type:"
                    + " function, name: a}], tool_choice: {type: function}, input: [{role: user,"
                    + " content: [{image_url: a}]}, {type: function_call, call_id: a}]}",
            "/jobs/odd/mcp",
                "{jsonrpc: '2.0', id: 1, method: tools/call, params: {name: agent_odd, arguments:"
                    + " {message: a}, _meta: {}}}",
            "/a2a/odd",
                "{jsonrpc: '2.0', id: 1, method: message/send, params: {configuration: {blocking:"
                    + " true}, message: {messageId: a, role: user, contextId: c, parts: [{text: a},"
                    + " {data: {}}]}}}");
    for (var request : requests.entrySet()) {
      for (JsonNode odd : MistypedJson.of(Client.yaml(request.getValue())).toList()) {
        assertThat(client.post(request.getKey(), odd.toString(), "Signalbox-Process", "a").status())
            .as("%s", odd)
            .isIn(200, 202, 400);
      }
    }
  }
}
