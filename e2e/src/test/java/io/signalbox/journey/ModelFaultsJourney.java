package io.signalbox.journey;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpExchange;
import io.signalbox.protocol.Json;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Checks that after any fault of a stub provider, the caller gets the next model's response or one
 * clear error, and is charged for actual usage.
 */
class ModelFaultsJourney {
  private static final StubOpenAiModel GOOD = StubOpenAiModel.open();
  private static final String BEGUN =
      "data: {\"choices\":[{\"delta\":{\"content\":\"half of it..\"}}]}\n\n";

  @RegisterExtension
  static final LiveGateway GATEWAY =
      new LiveGateway(
          GOOD.settings()
              + """

 signalbox.agents.models {
   providers { bad.base-url = "%s/bad", closed.base-url = "%s" }
   prices { "bad/*" { input = 10000, output = 10000 } }
 }
 """
                  .formatted(GOOD.outside().url(), closed()));

  private final Client client = GATEWAY.client();
  private final Crews crews = new Crews(client);

  private static String closed() {
    try (RecordingService gone = StubOpenAiModel.open().outside()) {
      return gone.url();
    }
  }

  @BeforeAll
  static void open() {
    GOOD.answers(_ -> StubOpenAiModel.says("whole"));
    GOOD.outside().raw("/bad", ModelFaultsJourney::fail);
  }

  @AfterAll
  static void close() {
    GOOD.outside().close();
  }

  private static void fail(HttpExchange exchange) throws IOException {
    try (exchange) {
      String fault = Json.MAPPER.readTree(exchange.getRequestBody()).path("model").asText();
      switch (fault) {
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
    String route = "{retries: 0, firstToken: PT2S, betweenTokens: PT0.5S, models: [{model: %s}%s]}";
    crews.put("budgets/" + name, "{scope: {model: %s}, limits: {money: 1000}}".formatted(model));
    crews.put("model-routes/" + name, route.formatted(model, ", {model: openai/m}"));
    Client.Reply reply = ask(name, true).expect(200);
    assertThat(reply.response().body())
        .contains("whole")
        .doesNotContain("half")
        .endsWith("data: [DONE]\n\n");
    JsonNode run = client.run(reply.header("Signalbox-Run"));
    assertThat(run.at("/output/signalbox/tried").findValuesAsText("model"))
        .containsExactly(model, "openai/m");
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
        "{live: true, betweenTokens: PT2S, models: [{model: bad/silent}, {model: openai/m}]}");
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

    assertThat(client.get("/v1/model-calls?run=" + call).json().findValuesAsText("status"))
        .containsExactly("200", "503");
  }
}
