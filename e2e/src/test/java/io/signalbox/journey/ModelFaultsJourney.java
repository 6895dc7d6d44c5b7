package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpExchange;
import io.signalbox.protocol.Json;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that after any fault of a stub provider, the caller gets the next model's response or one
 * clear error, and is charged for actual usage. It also checks the names and options of routes.
 */
class ModelFaultsJourney {
  private static final StubOpenAiModel GOOD = StubOpenAiModel.open();
  private static final Socket CLOSED = new Socket();
  private static final String BEGUN =
      "data: {\"choices\":[{\"delta\":{\"content\":\"half of it..\"}}]}\n\n";
  private static final String ENDED =
      """
      data: {"choices":[{"delta":{"content":"the rest"},"finish_reason":"stop"}]}

      data: {"choices":[],"usage":{"prompt_tokens":7,"completion_tokens":5}}

      data: [DONE]

      """;

  @RegisterExtension
  static final LiveGateway GATEWAY =
      new LiveGateway(
              GOOD.settings()
                  + """

 signalbox.agents.models {
   providers { bad.base-url = "%s/bad", bad.timeout = 5s, closed.base-url = "%s", own.base-url = "%1$s/own" }
   prices { "bad/*" { input = 10000, output = 10000 } }
 }
 """
                      .formatted(GOOD.outside().url(), closed())
                  + LiveGateway.masterKey())
          .withLoggedCalls();

  private final Client client = GATEWAY.client();
  private final Crews crews = new Crews(client);

  /** A bound socket that does not listen refuses connections, and no server can take its port. */
  private static String closed() {
    try {
      CLOSED.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return "http://127.0.0.1:" + CLOSED.getLocalPort();
  }

  @BeforeAll
  static void open() {
    GOOD.answers(_ -> StubOpenAiModel.says("whole"));
    GOOD.outside().raw("/bad", ModelFaultsJourney::fail);
  }

  @AfterAll
  static void close() throws IOException {
    GOOD.outside().close();
    CLOSED.close();
  }

  private static void fail(HttpExchange exchange) throws IOException {
    try (exchange) {
      JsonNode request = Json.MAPPER.readTree(exchange.getRequestBody());
      String fault = request.path("model").asText();
      boolean stream = request.path("stream").asBoolean();
      switch (fault) {
        case "long" -> {
          // Without a stream, this answer is never in time.
          if (stream) {
            send(exchange, 200, BEGUN + ENDED);
          } else {
            GOOD.outside().awaitClosing();
          }
        }
        case "streamless" ->
            send(
                exchange,
                stream ? 400 : 200,
                stream
                    ? "{\"error\":{\"message\":\"This account may not stream.\"}}"
                    : "{\"choices\":[{\"finish_reason\":\"stop\",\"message\":{\"content\":\"at once\"}}]}");
        case "reset" -> throw new IOException("the connection is dropped");
        case "slow", "silent" -> {
          send(exchange, 200, fault.equals("slow") ? ": ping\n\n" : BEGUN);
          GOOD.outside().awaitClosing();
        }
        case "cut" -> send(exchange, 200, BEGUN);
        case "error" -> send(exchange, 200, "{\"error\":{\"message\":\"no machine\"}}");
        case "broken" -> send(exchange, 200, "{\"choices\":[{");
        case "empty" -> send(exchange, 200, "{\"choices\":[],\"usage\":{\"prompt_tokens\":7}}");
        case "content_filter", "length" ->
            send(
                exchange,
                200,
                Client.yaml(
                        "{choices: [{finish_reason: %s, message: {content: half}}], usage: {prompt_tokens: 7, completion_tokens: 1}}"
                            .formatted(fault))
                    .toString());
        case "html" -> {
          exchange.getResponseHeaders().set("Content-Type", "text/html");
          send(exchange, 200, "<p>Sign in</p>");
        }
        default -> {
          if (fault.equals("429")) {
            exchange
                .getResponseHeaders()
                .set(
                    "Retry-After",
                    DateTimeFormatter.RFC_1123_DATE_TIME.format(
                        ZonedDateTime.now(ZoneOffset.UTC).plusMinutes(5)));
          }
          send(exchange, Integer.parseInt(fault), "{\"error\":{\"message\":\"no\"}}");
        }
      }
    }
  }

  private static void send(HttpExchange exchange, int status, String text) throws IOException {
    exchange.sendResponseHeaders(status, 0);
    exchange.getResponseBody().write(text.getBytes(StandardCharsets.UTF_8));
    exchange.getResponseBody().flush();
  }

  private Client.Reply ask(String route, boolean stream) throws Exception {
    return client.post(
        "/v1/chat/completions",
        "{model: %s, stream: %s, messages: [{role: user, content: hi}]}".formatted(route, stream));
  }

  /**
   * A token costs a cent; where the provider does not count, the request's 15 to 40 are estimated.
   */
  @ParameterizedTest
  @CsvSource({
    "closed/m, 503, cannot be reached, 0, 0",
    "bad/reset, 503, was interrupted, 15, 40",
    "bad/slow, 504, did not answer, 15, 40",
    "bad/silent, 504, stopped sending tokens, 15, 40",
    "bad/cut, 502, stream ended, 15, 40",
    "bad/429, 429, rate_limit_exceeded, 0, 0",
    "bad/500, 502, answered 500, 0, 0",
    "bad/529, 502, answered 529, 0, 0",
    "bad/error, 502, no machine, 0, 0",
    "bad/broken, 502, cannot be parsed, 15, 40",
    "bad/empty, 502, without a message, 7, 7",
    "bad/content_filter, 200, half, 8, 8",
    "bad/length, 200, half, 8, 8",
    "bad/html, 502, Sign in, 0, 0",
    "bad/401, 502, answered 401, 0, 0",
    "bad/404, 404, model_not_found, 0, 0"
  })
  void theNextModelAnswersOrThereIsOneError(
      String model, int status, String words, int least, int most) throws Exception {
    String name = model.replace('/', '-');
    String route =
        "{live: false, retries: 0, firstToken: PT2S, betweenTokens: PT0.5S, models: [{model: %s}%s]}";
    crews.put("budgets/" + name, "{scope: {model: %s}, limits: {money: 1000}}".formatted(model));
    crews.put("model-routes/" + name, route.formatted(model, ", {model: openai/m}"));
    Client.Reply reply = ask(name, true).expect(200);
    assertThat(reply.response().body())
        .contains("whole")
        .doesNotContain("half")
        .endsWith("data: [DONE]\n\n");
    JsonNode run = client.run(reply.header("Signalbox-Run"));
    var tried = run.at("/output/signalbox/tried").findValuesAsText("model");
    // A request is sent once more if the reset happens to strike a reused connection.
    assertThat(tried).hasSizeBetween(2, model.equals("bad/reset") ? 3 : 2).endsWith("openai/m");
    assertThat(tried.subList(0, tried.size() - 1)).containsOnly(model);
    int cents = run.at("/usage/costMicros").asInt() / 10_000 - 100;
    assertThat(cents).isBetween(least, most);

    crews.put("model-routes/" + name, route.formatted(model, ""));
    Client.Reply alone = ask(name, false).expect(status);
    assertThat(alone.json().path(status == 200 ? "choices" : "error").toString()).contains(words);
    assertThat(alone.header("Retry-After").isEmpty()).isEqualTo(status != 429);
    Eventually.get(
        "the budget has both",
        () -> client.get("/v1/budgets/" + name).json().at("/usage/0"),
        it ->
            it.path("open").asInt() == 0
                && Math.round(it.at("/used/money").asDouble() * 100) == 2L * cents);
    client.send("DELETE", "/v1/budgets/" + name, "").expect(204);
  }

  @Test
  void aBrokenStreamEndsWithAnErrorAndNeverWithAnotherModelsText() throws Exception {
    crews.put(
        "model-routes/live",
        "{betweenTokens: PT2S, models: [{model: bad/silent}, {model: openai/m}]}");
    assertThat(ask("live", true).expect(200).response().body())
        .containsSubsequence("half of it", "stream_broken")
        .doesNotContain("whole", "[DONE]");
  }

  @Test
  void aFailingOrRateLimitedModelIsSkipped() throws Exception {
    crews.put(
        "model-routes/tired",
        "{circuit: {failures: 2}, models: [{model: bad/500}, {model: bad/429}, {model: openai/m}]}");
    for (int spared = 0; spared < 3; spared++) {
      assertThat(ask("tired", false).expect(200).json().findValuesAsText("error"))
          .filteredOn(it -> it.contains("circuit is open"))
          .hasSize(spared);
    }
  }

  @ParameterizedTest
  @CsvSource({"timeout, false", "timeout, true", "firstToken, false"})
  void aSilentModelMissesTheDeadlineOfItsAttemptAndOpensItsCircuit(String field, boolean stream)
      throws Exception {
    String name = "deadline-" + field.length() + stream;
    crews.put(
        "model-routes/" + name,
        "{%s: PT0.9S, circuit: {failures: 1}, models: [{model: bad/slow}, {model: openai/m}]}"
            .formatted(field));

    assertThat(client.run(ask(name, stream).expect(200).header("Signalbox-Run")).toString())
        .contains("did not answer within PT0.9S");
    assertThat(ask(name, false).expect(200).response().body()).contains("circuit is open");
  }

  @Test
  void firstTokenLetsALongAnswerFinishAlsoIfTheCallerWantsNoStream() throws Exception {
    crews.put(
        "model-routes/long", "{firstToken: PT30S, models: [{model: bad/long}, {model: openai/m}]}");

    JsonNode reply = ask("long", false).expect(200).json();
    assertThat(reply.path("object").asText()).isEqualTo("chat.completion");
    assertThat(reply.at("/choices/0/message/content").asText()).isEqualTo("half of it..the rest");
    assertThat(reply.at("/usage/completion_tokens").asInt()).isEqualTo(5);
    assertThat(reply.at("/signalbox/tried")).hasSize(1);

    client
        .put("/v1/agents/writer", "{role: writer, instructions: Write., model: route/long}")
        .expect(201);
    var message = client.post("/v1/agents/writer/sessions/s/messages", "{content: Go}");
    assertThat(message.expect(200).response().body()).contains("half of it..the rest");
  }

  @Test
  void aModelThatRefusesAStreamIsAskedWithoutOne() throws Exception {
    crews.put(
        "model-routes/streamless",
        "{firstToken: PT30S, models: [{model: bad/streamless}, {model: openai/m}]}");

    assertThat(ask("streamless", false).expect(200).response().body()).contains("at once");
  }

  @Test
  void onlyAStatedTimeoutEndsTheLastModelsAttemptWithoutAStream() throws Exception {
    String route = "{%s: PT0.1S, retries: 0, models: [{model: bad/slow}]}";
    crews.put("model-routes/last", route.formatted("timeout"));
    assertThat(ask("last", false).expect(504).response().body()).contains("PT0.1S");
    crews.put("model-routes/last", route.formatted("firstToken"));
    assertThat(ask("last", false).expect(504).response().body()).doesNotContain("PT0.1S");
  }

  @Test
  void aStreamingRouteFallsBackUntilTheFirstToken() throws Exception {
    crews.put(
        "model-routes/early", "{firstToken: PT1S, models: [{model: bad/slow}, {model: openai/m}]}");

    assertThat(ask("early", true).expect(200).response().body()).contains("whole");
  }

  @Test
  void aReplyThatReachesTheRoutesLimitIsNotPaidTwice() throws Exception {
    crews.put(
        "model-routes/short",
        "models: [{model: bad/length, maxOutputTokens: 1}, {model: openai/m, maxOutputTokens: 1}]");

    assertThat(ask("short", false).expect(200).json().at("/signalbox/tried")).hasSize(1);
  }

  @Test
  void onlyCompleteRepliesAreCachedAndACallerCanAskForANewOne() throws Exception {
    crews.put("model-routes/kept-*", "{cache: PT1H, models: [{model: 'openai/*'}]}");
    crews.put("model-routes/kept-half", "{cache: PT1H, models: [{model: bad/length}]}");
    String request = "{model: kept-m, messages: [{role: user, content: hi}]}";
    client.post("/v1/chat/completions", request).expect(200);
    ask("kept-half", false).expect(200);

    assertThat(
            client.post("/v1/chat/completions", request).json().at("/signalbox/cached").asBoolean())
        .isTrue();
    assertThat(
            client
                .post("/v1/chat/completions", request, "Cache-Control", "no-cache")
                .expect(200)
                .json()
                .findValue("cached"))
        .isNull();
    assertThat(ask("kept-half", false).expect(200).json().findValue("cached")).isNull();
  }

  @Test
  void aPatternFillsItsModelAndWidensNoPermission() throws Exception {
    GOOD.outside().on("/own/chat/completions", _ -> StubOpenAiModel.says("whole"));
    crews.put("secrets/proxy", "{value: not-for-callers}");
    crews.put(
        "model-routes/gemini%2F*",
        "models: [{model: 'own/x-*', parameters: {seed: 7}, headers: {X-Team: search}, secretHeaders: {X-Proxy: proxy}}]");
    crews.put("roles/one", "permissions: ['model:gemini/a:1:call']");
    crews.put("roles/all", "permissions: ['model:gemini/*:call']");
    Client one = client.keyFor("service:one", "one");
    String request = "{model: '%s', messages: [{role: user, content: hi}]}";

    one.post("/v1/chat/completions", request.formatted("gemini/a:1")).expect(200);
    RecordingService.Received sent = GOOD.outside().received("/own/chat/completions").getLast();
    assertThat(sent.body()).contains("\"x-a:1\"", "\"seed\":7");
    assertThat(sent.header("X-Team")).contains("search");
    assertThat(sent.header("X-Proxy")).contains("not-for-callers");
    assertThat(one.get("/v1/models").json().findValuesAsText("id")).containsExactly("gemini/a:1");
    for (String other : List.of("gemini/b", "gemini/*", "route/gemini/b", "own/x-a:1")) {
      one.post("/v1/chat/completions", request.formatted(other)).expect(403);
    }
    // This bare name means gemini/gemini-pro at the provider, past the route.
    client
        .keyFor("service:all", "all")
        .post("/v1/messages", request.formatted("gemini-pro"))
        .expect(403);
    assertThat(client.get("/v1/references?kind=secret&name=proxy").json().toString())
        .contains("gemini/*");
    client.send("DELETE", "/v1/model-routes/gemini/*?force=true", "").expect(204);
  }

  @Test
  void aRefusalNamesTheSpellingThatTheKeyMayCall() throws Exception {
    crews.put("roles/bare", "permissions: ['model:m:call']");
    Client key = client.keyFor("service:bare", "bare");
    String request = "{model: '%s', messages: [{role: user, content: hi}]}";

    Client.Reply refused = key.post("/v1/chat/completions", request.formatted("openai/m"));
    assertThat(refused.expect(403).response().body())
        .contains("only as m.", "add openai/m to the models");
    key.post("/v1/chat/completions", request.formatted("m")).expect(200);
    for (String other : List.of("own/m", "openai/other", "other")) {
      refused = key.post("/v1/chat/completions", request.formatted(other));
      assertThat(refused.expect(403).response().body()).contains("GET /v1/models");
    }
  }

  @Test
  void aRouteCannotSetAnOptionThatTheTeamForbids() throws Exception {
    crews.put(
        "model-routes/dear", "models: [{model: openai/m, parameters: {service_tier: priority}}]");
    crews.put("teams/thrifty", "{models: [dear], forbiddenOptions: [priority]}");
    crews.put("roles/dear", "permissions: ['model:dear:call']");

    Client.Reply refused =
        client
            .keyFor("service:thrifty", "dear")
            .post("/v1/chat/completions", "{model: dear, messages: [{role: user, content: hi}]}");

    assertThat(refused.expect(403).response().body()).contains("which the route dear sets");
    ask("dear", false).expect(200);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "model: 'openai/*'",
        "model: openai/m, parameters: {model: other}",
        "model: openai/m, parameters: {temperature: hot}",
        "model: openai/m, headers: {Authorization: a}",
        "model: openai/m, headers: {X-A: \"a\\nb\"}",
        "model: openai/m, headers: {X-Proxy-Token: k3J9x7Qm2Lp8Vw4Zr6Ty}"
      })
  void anInvalidDeploymentIsRefused(String fields) throws Exception {
    client.put("/v1/model-routes/invalid", "models: [{%s}]".formatted(fields)).problem(422);
  }

  @Test
  void aStoredResponseIsContinuedOnARouteThatKeepsNoContent() throws Exception {
    AtomicInteger ids = new AtomicInteger();
    GOOD.outside()
        .on(
            "/own/responses",
            _ ->
                RecordingService.Said.json(
                    200,
                    Client.yaml(
                            "{id: resp_%d, status: completed, store: true, output: [{type: message, content: [{type: output_text, text: whole}]}]}"
                                .formatted(ids.incrementAndGet()))
                        .toString()));
    crews.put(
        "model-routes/private", "{content: metadata, models: [{model: bad/500}, {model: own/m}]}");
    client.post("/v1/responses", "{model: private, input: Hello}").expect(200);

    Client.Reply next =
        client
            .post("/v1/responses", "{model: private, input: More, previous_response_id: resp_1}")
            .expect(200);

    assertThat(GOOD.outside().received("/own/responses").getLast().body()).contains("resp_1");
    assertThat(client.run(next.header("Signalbox-Run")).at("/output/signalbox/tried")).hasSize(1);
  }

  @Test
  void anAgentOfTheGatewayTakesARouteToo() throws Exception {
    crews.put("model-routes/own", "models: [{model: bad/529}, {model: openai/m}]");
    crews.put("agents/routed", "model: route/own");
    assertThat(crews.reply("routed", "s", "hi")).isEqualTo("whole");
  }

  @Test
  void aRequestThatIsSentAgainInAnotherApiIsListedTwice() throws Exception {
    GOOD.outside().raw("/responses", ModelFaultsJourney::fail);
    String call =
        Eventually.get(
                "the connection is dropped quickly enough for a second request",
                () -> client.post("/v1/responses", "{model: openai/reset, input: Hello}"),
                it -> it.status() == 200)
            .header("Signalbox-Run");

    // If the dropped connection was a reused one, the first API got the request twice.
    var calls = client.get("/v1/model-calls?run=" + call).json().findValuesAsText("status");
    assertThat(String.join(" ", calls)).isIn("200 503", "200 503 503");
  }
}
