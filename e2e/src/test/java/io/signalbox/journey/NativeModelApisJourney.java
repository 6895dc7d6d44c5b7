package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.testing.TestTime;
import java.io.IOException;
import java.net.Socket;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks what the endpoints of all model APIs have in common, against stub providers. */
class NativeModelApisJourney {
  private static final StubOpenAiModel MODEL = StubOpenAiModel.open();
  private static final RecordingService PROVIDERS = MODEL.outside();

  @RegisterExtension
  static final LiveGateway GATEWAY =
      new LiveGateway(
          MODEL.settings()
              + """

              signalbox.agents.quota.referenced-input-tokens = 1050000
              signalbox.agents.models {
                anthropic { base-url = "%1$s/anthropic", api-key = provider-key }
                gemini { base-url = "%1$s/gemini/openai", api-key = provider-key }
                providers.held.base-url = "%1$s/held"
                providers.thinking.base-url = "%1$s/thinking"
              }
              """
                  .formatted(PROVIDERS.url()));

  private static final String CLAUDE_EVENTS =
      """
      event: message_start
      data: {"type":"message_start","message":{"id":"msg_1","type":"message","role":"assistant","model":"claude-x","content":[],"usage":{"input_tokens":9,"output_tokens":1}}}

      event: next_year
      data: {"type":"next_year", "n": 1.50}

      event: content_block_start
      data: {"type":"content_block_start","index":0,"content_block":{"type":"tool_use","id":"toolu_1","name":"look","input":{}}}

      event: content_block_delta
      data: {"type":"content_block_delta","index":0,"delta":{"type":"input_json_delta","partial_json":"{\\"at\\":1}"}}

      event: content_block_stop
      data: {"type":"content_block_stop","index":0}

      event: message_delta
      data: {"type":"message_delta","delta":{"stop_reason":"tool_use"},"usage":{"output_tokens":7}}

      event: message_stop
      data: {"type":"message_stop"}

      """;
  private static final String FIRST_WORDS =
      "data: {\"choices\":[{\"index\":0,\"delta\":{\"content\":\"first\"}}]}\n\n";
  private static final String LAST_WORDS =
      "data: {\"choices\":[{\"index\":0,\"delta\":{\"content\":\"last\"},\"finish_reason\":\"stop\"}]}\n\n"
          + "data: [DONE]\n\n";

  private static final Map<String, String> REQUESTS =
      Map.of(
          "/v1/chat/completions", "{model: MODEL, messages: [{role: user, content: hi}]}",
          "/v1/responses", "{model: MODEL, input: hi}",
          "/v1/messages", "{model: MODEL, max_tokens: 50, messages: [{role: user, content: hi}]}",
          "/v1beta/models/MODEL:generateContent",
              "{contents: [{role: user, parts: [{text: hi}]}]}");

  private final Client client = GATEWAY.client();
  private final Crews crews = new Crews(client);

  @AfterAll
  static void close() {
    PROVIDERS.close();
  }

  @BeforeEach
  void answer() {
    MODEL.answers(_ -> StubOpenAiModel.says("hello"));
    PROVIDERS.on(
        "/anthropic", _ -> new RecordingService.Said(200, "text/event-stream", CLAUDE_EVENTS));
  }

  static Stream<String> paths() {
    return REQUESTS.keySet().stream().sorted();
  }

  private static Client.Reply ask(
      Client as, String root, String path, String model, String... headers) throws Exception {
    return as.post(
        root + path.replace("MODEL", model),
        Objects.requireNonNull(REQUESTS.get(path)).replace("MODEL", "'" + model + "'"),
        headers);
  }

  @Test
  void bytesPassUnchangedBetweenEqualApisAndAJobReplaysThem() throws Exception {
    String body =
        "{ \"model\":\"claude-x\",\"stream\":true,\"max_tokens\":5,\"next_year\":[1.50],\n"
            + "\"messages\":[{\"role\":\"user\",\"content\":\"caf\\u00e9\"}]}";
    String[] headers = {
      "Content-Type", "application/json", "x-api-key", client.key(), "anthropic-beta", "next-year"
    };
    Client.Reply first = client.as("").send("POST", "/jobs/bytes/v1/messages", body, headers);
    assertThat(first.expect(200).response().body()).isEqualTo(CLAUDE_EVENTS);
    assertThat(first.header("X-Accel-Buffering")).isEqualTo("no");
    List<RecordingService.Received> received = PROVIDERS.received("/anthropic");
    assertThat(received.getLast().body()).isEqualTo(body);
    assertThat(received.getLast().header("anthropic-beta")).contains("next-year");
    assertThat(received.getLast().header("x-api-key")).contains("provider-key");

    Client.Reply again = client.as("").send("POST", "/jobs/bytes/v1/messages", body, headers);
    assertThat(again.header("Signalbox-Recalled")).isEqualTo("true");
    assertThat(again.response().body()).containsSubsequence("toolu_1", "at", "message_stop");
    assertThat(PROVIDERS.received("/anthropic")).hasSameSizeAs(received);
  }

  @Test
  void aDeniedLocalCallReachesNoClientAndAnApprovedOneReachesOne() throws Exception {
    LocalCallDeliveryScenarios scenarios = LocalCallDeliveryScenarios.prepare(client, PROVIDERS);
    scenarios.denyInEveryApi();
    scenarios.keepAHeldReplyFromOthers();
    scenarios.joinAndDeliverOnce(client, "");
    LocalCallGovernanceScenarios governance = new LocalCallGovernanceScenarios(client);
    governance.recordAndReplay();
    governance.simulateAndValidate();
    LocalCallRepeatScenarios repeats = new LocalCallRepeatScenarios(client, PROVIDERS);
    repeats.neverReplayAnApprovedCallForAnIdempotencyKey();
    repeats.sendOnlyTheJudgedValueOfARepeatedKey();
    repeats.translateAnAllowedCallOfAStream();
    repeats.judgeLargeArgumentsAndNameThemInAReplay();
    repeats.requestNoApprovalForArgumentsThatCannotBeShown();
    repeats.recallAReplyWhoseGatewayToolIsFrozen();
    scenarios.failARequestThatRequiresTheRejectedCall("");
    scenarios.failARequestThatRequiresTheRejectedCall("/jobs/required");
    scenarios.applyALocalRuleDespiteANamesake();
  }

  @ParameterizedTest
  @MethodSource("paths")
  void everyEndpointReachesAnyModelAndAnyAgent(String path) throws Exception {
    crews.agent("clerk", "script: [{reply: greetings}]");
    assertThat(ask(client, "", path, "openai/m").expect(200).response().body()).contains("hello");
    assertThat(ask(client, "", path, "agent:clerk").expect(200).response().body())
        .contains("greetings");
  }

  @ParameterizedTest
  @MethodSource("paths")
  void keysPermissionsBudgetsAndFreezesApplyAtEveryEndpoint(String path) throws Exception {
    String team = "team" + Math.abs(path.hashCode() % 1000);
    crews.put("roles/" + team, "permissions: ['model:openai/m:call']");
    Client member = client.keyFor("service:" + team, team);
    crews.put(
        "budgets/" + team,
        "{scope: 'key:service:%s', limits: {calls: 1}, period: P3650D}".formatted(team));
    assertThat(errorCode(ask(client.as("wrong"), "", path, "openai/m").expect(401)))
        .isEqualTo("unauthenticated");
    assertThat(errorCode(ask(member, "", path, "openai/other").expect(403)))
        .isEqualTo("permission_denied");
    ask(member, "", path, "openai/m").expect(200);
    Client.Reply exhausted = ask(member, "", path, "openai/m").expect(429);
    assertThat(errorCode(exhausted)).isEqualTo("budget_exceeded");
    assertThat(exhausted.header("x-should-retry")).isEqualTo("false");
    String freeze =
        client
            .post("/v1/freezes", "{scope: 'namespace:signalbox', reason: incident}")
            .expect(201)
            .json()
            .path("id")
            .asText();
    try {
      assertThat(ask(client, "", path, "openai/m").expect(503).response().body())
          .contains("freeze");
    } finally {
      client.send("DELETE", "/v1/freezes/" + freeze, "").expect(204);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "/v1/chat/completions, false, true",
    "/v1/chat/completions, true, true",
    "/v1/responses, false, true",
    "/v1/responses, true, true",
    "/v1/messages, false, true",
    "/v1/messages, true, true",
    "/jobs/guarded/v1/messages, true, true",
    "/v1beta/models/openai/m:generateContent, false, true",
    "/v1beta/models/openai/m:streamGenerateContent?alt=sse, false, true",
    "/v1/embeddings, false, false",
    "/v1/messages/count_tokens, false, false",
    "/v1beta/models/gemini-x:countTokens, false, false"
  })
  void guardrailsApplyAtEveryEndpoint(String path, boolean stream, boolean replies)
      throws Exception {
    boolean counts = path.contains("count");
    String provider =
        counts
            ? path.contains("gemini") ? "/gemini" : "/anthropic"
            : replies ? "/chat" : "/embeddings";
    String body =
        path.contains("v1beta")
            ? "{contents: [{role: user, parts: [{text: 'TEXT'}]}]}"
            : "{model: %s, %s%s}"
                .formatted(
                    counts ? "claude-x" : "openai/m",
                    stream ? "stream: true, " : "",
                    path.contains("messages") || path.contains("chat")
                        ? "max_tokens: 9, messages: [{role: user, content: 'TEXT'}]"
                        : "input: 'TEXT'");
    String numbers =
        "{\"input_tokens\":3,\"totalTokens\":3,\"data\":[{\"index\":0,\"embedding\":[1]}]}";
    PROVIDERS.on(
        provider,
        _ ->
            replies
                ? StubOpenAiModel.message(
                    "{content: Ask bob@firm.example, tool_calls: [{id: c, function: {name: mail,"
                        + " arguments: '{\"id\": \"bob@firm.example\"}'}}]}")
                : RecordingService.Said.json(200, numbers));
    crews.put(
        "guardrails/all",
        "checks: [{detector: email, 'on': [input, output], action: redact},"
            + " {detector: words, any: [forbidden], 'on': [input], action: block}]");
    try {
      Set<String> pseudonyms = new HashSet<>();
      for (String text : List.of("Greet ada@firm.example", "Thank ada@firm.example")) {
        String reply =
            client
                .post(path, body.replace("TEXT", text), "Signalbox-Thread", "guarded")
                .expect(200)
                .response()
                .body();
        assertThat(reply).doesNotContain("@firm");
        assertThat(reply.contains("Ask [EMAIL_")).isEqualTo(replies);
        String sent = PROVIDERS.received(provider).getLast().body();
        assertThat(sent).contains(text.substring(0, 6) + "[EMAIL_").doesNotContain("@firm");
        pseudonyms.add(sent.substring(sent.indexOf("[EMAIL_")).split("]", 2)[0]);
      }
      assertThat(pseudonyms).as("A token count has no thread.").hasSize(counts ? 2 : 1);
      client.post(path, body.replace("TEXT", "forbidden")).expect(403);
      assertThat(PROVIDERS.received(provider).getLast().body()).doesNotContain("forbidden");
    } finally {
      client.send("DELETE", "/v1/guardrails/all", "").expect(204);
    }
  }

  @Test
  void aHeldResponseIsInItsThreadOnlyAfterItsApproval() throws Exception {
    PROVIDERS.on("/chat", _ -> StubOpenAiModel.message("{content: The codeword is heron}"));
    crews.put(
        "guardrails/held",
        "{approvers: ['role:reader'], checks: [{detector: words, any: [heron], 'on': [output], action: ask}]}");
    try {
      String body = "{model: openai/m, messages: [{role: user, content: hi}]}";
      var reply =
          Blocking.runOnVirtualThread(
              () ->
                  assertDoesNotThrow(
                      () ->
                          client.post(
                              "/jobs/held/v1/chat/completions", body, "Signalbox-Thread", "held")));
      Eventually.get("the job exists", () -> client.get("/jobs/held").status(), it -> it == 200);
      String approval =
          "/v1/approvals/" + client.waiting("held.job", "approval").at("/waitingFor/0/id").asText();
      Client reader = client.keyFor("user:rae", "reader");
      assertThat(reader.get(approval).expect(200).response().body()).contains("codeword");
      assertThat(client.get("/v1/threads/held").expect(200).response().body())
          .doesNotContain("codeword");
      assertThat(client.history("held.job").toString()).doesNotContain("codeword");
      reader.post(approval + "/decisions", "{decision: approve}").expect(200);
      assertThat(reply.join().expect(200).response().body()).contains("codeword");
      assertThat(client.get("/v1/threads/held").expect(200).response().body()).contains("codeword");
    } finally {
      client.send("DELETE", "/v1/guardrails/held", "").expect(204);
    }
  }

  private static String errorCode(Client.Reply reply) throws IOException {
    return reply.json().at("/error/signalbox_code").asText();
  }

  @Test
  void aProvidersErrorKeepsItsMeaningInEachFormat() throws Exception {
    String overloaded =
        "{\"type\":\"error\",\"error\":{\"type\":\"overloaded_error\",\"message\":\"Busy\"}}";
    PROVIDERS.on("/anthropic", _ -> RecordingService.Said.json(529, overloaded));
    assertThat(
            ask(client, "", "/v1/messages", "claude-x")
                .expect(529)
                .json()
                .at("/error/message")
                .asText())
        .isEqualTo("Busy");
    MODEL.answers(
        _ ->
            RecordingService.Said.json(
                400,
                "{\"error\":{\"message\":\"Too much.\",\"code\":\"context_length_exceeded\"}}"));
    assertThat(
            ask(client, "", "/v1/messages", "openai/m")
                .expect(400)
                .json()
                .at("/error/message")
                .asText())
        .startsWith("prompt is too long");
    assertThat(
            ask(client, "", "/v1beta/models/MODEL:generateContent", "openai/m")
                .expect(400)
                .json()
                .at("/error/status")
                .asText())
        .isEqualTo("INVALID_ARGUMENT");
    client.get("/v1/responses").expect(426);
  }

  @Test
  void aToolThatRunsAtTheProviderNeedsItsOwnPermission() throws Exception {
    String request =
        "{model: claude-x, max_tokens: 5, messages: [{role: user, content: a}],"
            + " tools: [{type: web_search_20250305, name: web_search}]}";
    crews.put("roles/plain", "permissions: ['model:*:call']");
    Client member = client.keyFor("service:plain", "plain");
    assertThat(member.post("/v1/messages", request).expect(403).json().at("/error/rule").asText())
        .isEqualTo("permission:provider-tool:web_search:use");
    member
        .post(
            "/v1/chat/completions",
            "{model: m, models: [other], messages: [{role: user, content: a}]}")
        .expect(403);
    crews.put("roles/searcher", "permissions: ['model:*:call', 'provider-tool:web_search:use']");
    client.keyFor("service:searcher", "searcher").post("/v1/messages", request).expect(200);
  }

  @Test
  void aBudgetLowersTheOutputLimitOnlyWhenItMustAndSaysSo() throws Exception {
    Client payer = client.keyFor("service:payer", "member");
    String path = "/v1/chat/completions";
    crews.put("budgets/payer", "{scope: 'key:service:payer', limits: {money: 100000}}");
    assertThat(ask(payer, "", path, "m").expect(200).header("Signalbox-Output-Limit")).isEmpty();
    assertThat(MODEL.lastPrompt()).doesNotContain("max_");
    crews.put("budgets/payer", "{scope: 'key:service:payer', limits: {money: 2000}}");
    assertThat(ask(payer, "", path, "m").expect(200).header("Signalbox-Output-Limit"))
        .isEqualTo("4096");
    assertThat(MODEL.lastPrompt()).contains("_tokens\":4096");

    String small = "{model: m, max_tokens: 5, %s messages: [{role: user, content: [%s]}]}";
    String text = "{type: text, text: a}";
    payer.post(path, small.formatted("n_predict: -1,", text)).expect(200);
    assertThat(MODEL.lastPrompt()).contains("\"n_predict\":4096", "_tokens\":5");
    payer.post(path, small.formatted("n_predict: 1000000,", text)).expect(200);
    assertThat(MODEL.lastPrompt()).contains("\"n_predict\":4096");
    payer.post(path, small.formatted("best_of: 200000,", text)).expect(429);
    String file = small.formatted("", "{type: file, file: {file_id: f}}");
    assertThat(payer.post(path, file).expect(429).json().at("/error/message").asText())
        .contains("reserves 1050000 tokens");
  }

  @Test
  void aLargeRequestPassesAndALargerOneIsRefusedByItsLimit() throws Exception {
    String template =
        "{\"model\":\"m\",\"messages\":[{\"role\":\"user\",\"content\":[{\"type\":\"image_url\","
            + "\"image_url\":{\"url\":\"data:image/png;base64,%s\"}}]}]}";
    String[] json = {"Content-Type", "application/json"};
    client
        .send("POST", "/v1/chat/completions", template.formatted("A".repeat(31 << 20)), json)
        .expect(200);
    assertThat(
            client
                .send(
                    "POST", "/v1/chat/completions", template.formatted("A".repeat(32 << 20)), json)
                .expect(413)
                .response()
                .body())
        .contains("33554432");
  }

  @Test
  void aRouteThatKeepsOnlyMetadataStillAnswers() throws Exception {
    crews.put("model-routes/private", "{content: metadata, models: [{model: openai/m}]}");
    Client.Reply reply =
        client.post(
            "/v1/chat/completions",
            "{model: private, messages: [{role: user, content: confidential}]}");
    assertThat(reply.expect(200).response().body()).contains("hello");
    assertThat(client.history(reply.header("Signalbox-Run")).toString())
        .contains("costMicros")
        .doesNotContain("confidential", "hello");
  }

  @Test
  void aDisconnectCancelsTheCall() throws Exception {
    CompletableFuture<Boolean> providerWasCut = new CompletableFuture<>();
    PROVIDERS.raw(
        "/held",
        exchange -> {
          try (exchange) {
            exchange.getRequestBody().readAllBytes();
            exchange.sendResponseHeaders(200, 0);
            while (!providerWasCut.isDone()) {
              exchange.getResponseBody().write(FIRST_WORDS.getBytes(StandardCharsets.UTF_8));
              exchange.getResponseBody().flush();
            }
          } catch (IOException _) {
            providerWasCut.complete(true);
          }
        });
    String run = readFirstWordsAndLeave("held/m");
    assertThat(providerWasCut.orTimeout(30, TimeUnit.SECONDS).get()).isTrue();
    assertThat(client.ended(run).at("/error/code").asText()).isEqualTo("client_disconnected");
  }

  @Test
  void aDisconnectBeforeTheResponseBeginsCancelsTheCall() throws Exception {
    PausingModel model = new PausingModel(PROVIDERS, "/thinking");
    for (String connection : List.of("keep-alive", "close")) {
      PausingModel.Call call;
      try (Socket _ = PausingModel.openSocket(client, "thinking/m", connection)) {
        call = model.nextCall();
      }
      assertThat(call.cut()).succeedsWithin(TestTime.scale(Duration.ofSeconds(20)));
    }
  }

  @Test
  void aCallWithAnIdempotencyKeyOutlivesItsClient() throws Exception {
    CountDownLatch left = new CountDownLatch(1);
    PROVIDERS.stream("/chat", FIRST_WORDS, left, LAST_WORDS);
    String run = readFirstWordsAndLeave("m", "Idempotency-Key", "once");
    left.countDown();
    client.completed(run);
    assertThat(
            client
                .post("/v1/chat/completions", streamed("m"), "Idempotency-Key", "once")
                .expect(200)
                .response()
                .body())
        .contains("firstlast")
        .endsWith("data: [DONE]\n\n");
  }

  private static String streamed(String model) {
    return "{model: %s, stream: true, messages: [{role: user, content: go}]}".formatted(model);
  }

  /** Returns the run of a streamed call whose client disconnects after the first event. */
  private String readFirstWordsAndLeave(String model, String... headers) throws Exception {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(client.gateway().resolve("/v1/chat/completions"))
            .header("Authorization", "Bearer " + client.key())
            .header("Content-Type", "application/json")
            .POST(HttpRequest.BodyPublishers.ofString(Client.yaml(streamed(model)).toString()));
    try (HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      HttpResponse<Stream<String>> response =
          http.send(
              (headers.length == 0 ? request : request.headers(headers)).build(),
              HttpResponse.BodyHandlers.ofLines());
      try (Stream<String> lines = response.body()) {
        assertThat(lines.findFirst()).contains(FIRST_WORDS.strip());
      }
      return response.headers().firstValue("Signalbox-Run").orElseThrow();
    }
  }

  @Test
  void theAnsweringModelGivesThePriceOnEveryPath() throws Exception {
    String usage =
        "model: gpt-4o-mini-2024-07-18, usage: {prompt_tokens: 1000, completion_tokens: 1000}";
    String whole =
        Client.yaml("{choices: [{finish_reason: stop, message: {content: hi}}], " + usage + "}")
            .toString();
    String events = "data: " + whole.replace("message", "delta") + "\n\ndata: [DONE]\n\n";
    MODEL.answers(
        it ->
            it.body().contains("\"stream\":true")
                ? new RecordingService.Said(200, "text/event-stream", events)
                : RecordingService.Said.json(200, whole));
    client.put("/v1/model-routes/deployed", "{models: [{model: openai/prod}]}").expect(201);
    for (String path : List.of("/v1/chat/completions", "/v1/messages")) {
      for (String model : List.of("openai/prod", "deployed, stream: true")) {
        client
            .post(
                path,
                "{model: " + model + ", max_tokens: 50, messages: [{role: user, content: price}]}")
            .expect(200);
      }
    }
    client.put("/v1/agents/deployed", "{model: openai/prod}").expect(201);
    client.post("/v1/agents/deployed/sessions/s/messages", "{content: hi}").expect(200);
    String vectors =
        "{model: text-embedding-3-small, data: [{index: 0, embedding: [1]}], usage: {prompt_tokens: 1000}}";
    PROVIDERS.on(
        "/embeddings", _ -> RecordingService.Said.json(200, Client.yaml(vectors).toString()));
    client.post("/v1/embeddings", "{model: openai/prod, input: hi}").expect(200);

    JsonNode total =
        Eventually.get(
            "all calls are in the totals",
            () -> client.get("/v1/usage?by=model&model=openai/prod").json().at("/items/0"),
            it -> it.path("calls").asInt() == 6);
    assertThat(total.path("costMicros").asInt()).isEqualTo(5 * 750 + 20);
    assertThat(total.path("estimatedCalls").asInt()).isZero();
  }

  @Test
  void aRouteKeepsTheErrorOfItsProvider() throws Exception {
    client
        .put("/v1/roles/threads", "{permissions: ['model:*:call', 'provider-tool:thread:use']}")
        .expect(201);
    JsonNode key =
        client.post("/v1/keys", "{principal: 'service:threads', roles: [threads]}").json();
    Client caller = new Client(client.gateway(), key.path("secret").asText());
    client
        .put(
            "/v1/model-routes/threaded",
            "{models: [{model: anthropic/claude-x, order: 1}, {model: openai/m, order: 2}]}")
        .expect(201);
    String first =
        "{id: m, type: message, role: assistant, content: [{type: text, text: hi}], stop_reason: end_turn, usage: {input_tokens: 9, output_tokens: 1}}";
    PROVIDERS.on("/anthropic", _ -> RecordingService.Said.json(200, Client.yaml(first).toString()));
    caller
        .post(
            "/v1/messages",
            "{model: threaded, max_tokens: 9, thread: {type: create}, messages: [{role: user, content: hi}]}")
        .expect(200);
    String request =
        "{model: threaded, max_tokens: 9, stream: STREAM, thread: {type: continue, previous_message_id: m}, messages: [{role: user, content: hi}]}";
    for (String details : List.of("{error_code: thread_not_found}", "{other: cause}")) {
      String error =
          "{type: error, error: {type: not_found_error, message: Gone, details: " + details + "}}";
      PROVIDERS.on(
          "/anthropic", _ -> RecordingService.Said.json(404, Client.yaml(error).toString()));
      for (boolean stream : List.of(false, true)) {
        assertThat(
                caller
                    .post("/v1/messages", request.replace("STREAM", "" + stream))
                    .expect(404)
                    .json()
                    .at("/error/details"))
            .isEqualTo(Client.yaml(details));
      }
    }
  }

  @Test
  void aListedModelHasItsLifecycleAndAbilities() throws Exception {
    client
        .put("/v1/model-routes/able", "{models: [{model: anthropic/claude-sonnet-4-5}]}")
        .expect(201);
    assertThat(client.get("/v1/models/able").json().path("lifecycle").asText()).isEqualTo("active");
    assertThat(client.get("/model/info").json().findValues("model_info"))
        .filteredOn(it -> it.path("id").asText().equals("able"))
        .singleElement()
        .asString()
        .contains("\"mode\":\"chat\"", "\"supports_vision\":true");
  }
}
