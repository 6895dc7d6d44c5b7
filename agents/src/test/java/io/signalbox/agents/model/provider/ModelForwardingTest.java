package io.signalbox.agents.model.provider;

import static io.signalbox.agents.model.provider.ProviderCalls.answered;
import static io.signalbox.agents.model.provider.ProviderCalls.failed;
import static io.signalbox.agents.model.provider.ProviderCalls.remainder;
import static io.signalbox.agents.model.provider.ProviderStreams.DONE;
import static io.signalbox.agents.model.provider.ProviderStreams.ROLE;
import static io.signalbox.agents.model.provider.ProviderStreams.STOP;
import static io.signalbox.agents.model.provider.ProviderStreams.USAGE;
import static io.signalbox.agents.model.provider.ProviderStreams.words;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.ReasoningSignature;
import io.signalbox.protocol.agent.ModelAnswer;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.TokenUsage;
import io.signalbox.protocol.llm.wire.ClientRequest;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The choice of a provider's API, the fallbacks between its APIs, and the forms of its answers. */
class ModelForwardingTest {
  private static final String MESSAGES =
      "'max_tokens':9,'messages':[{'role':'user','content':'Go'}]";
  private static final String CHAT = "{" + MESSAGES + "}";
  private static final String CHAT_STREAM = "{'stream':true," + MESSAGES + "}";
  private static final String CONTENTS = "{'contents':[{'role':'user','parts':[{'text':'Go'}]}]}";
  private static final String COMPLETION =
      ChatContract.BODY.formatted("{\"content\":\"fine\"}", "stop");
  private static final String RESPONSE =
      quoted(
          "{'id':'r', 'status':'completed','output':[{'type':'message','content':[{'type':'output_text','text':'fine'}]}]}");
  private static final String MESSAGE =
      quoted("{'content':[{'type':'text','text':'fine'}], 'stop_reason':'end_turn','future':1.10}");
  private static final String CANDIDATES =
      quoted("{'candidates':[{'content':{'parts':[{'text':'fine'}]},'finishReason':'STOP'}]}");

  private final StubProviderServer server = new StubProviderServer();
  private final ProviderCalls.RecordingClient client = new ProviderCalls.RecordingClient();
  private String settings = "";

  @AfterEach
  void stop() {
    server.close();
  }

  private static String quoted(String json) {
    return json.replace('\'', '"');
  }

  private ModelDispatcher models() {
    return ProviderCalls.dispatcher(
        """
        openai { base-url = "%1$s/v1", api-key = the-key }
        anthropic { base-url = "%1$s/v1", api-key = the-key }
        bedrock { base-url = "%1$s", api-key = the-key }
        gemini { base-url = "%1$s/v1beta/openai/", api-key = the-key }
        %2$s
        """
            .formatted(server.at(""), settings));
  }

  private ProviderResult<ObjectNode> forward(String model, ModelApi api, String json) {
    return models()
        .forward(
            ProviderCalls.call(
                model, ProviderCalls.request(api, json), ModelTimeouts.NONE, Optional.of(client)));
  }

  private List<String> paths() {
    return server.got.stream().map(StubProviderServer.Got::path).toList();
  }

  @Test
  void aTimeoutDoesNotMakeACallStream() {
    server.willAnswer(200, COMPLETION);
    Optional<Duration> minute = Optional.of(Duration.ofMinutes(1));
    ProviderCalls.answered(
        models()
            .forward(
                ProviderCalls.call(
                    "openai/m",
                    ProviderCalls.request(ModelApi.CHAT, CHAT),
                    new ModelTimeouts(minute, minute, minute, Optional.empty()),
                    Optional.empty())));
    assertThat(server.got.remove().body().has("stream")).isFalse();
  }

  @Test
  void geminiGetsTheChatOptionsOfItsOwnApi() {
    server.willAnswer(200, CANDIDATES);
    ProviderCalls.answered(
        forward(
            "gemini/gemini-2.5-pro",
            ModelApi.CHAT,
            "{'thinking':{'type':'enabled','budget_tokens':500},'safety_settings':[{'category':'c'}],'web_search_options':{},"
                + MESSAGES
                + "}"));
    assertThat(server.got.remove().text())
        .contains("thinkingBudget\":500", "safetySettings", "googleSearch")
        .doesNotContain("safety_settings");
    server.willAnswer(200, CANDIDATES);
    String search = "{'tools':[{'googleSearch':{}}]," + MESSAGES + "}";
    ProviderCalls.answered(forward("gemini/gemini-2.5-pro", ModelApi.CHAT, search));
    assertThat(server.got.remove().text()).contains("\"contents\"", "googleSearch");
  }

  @Test
  void reasoningThatAnotherDeploymentStoredIsLeftOut() {
    server.willAnswer(404, quoted("{'error':{'message':'Item with id `rs_1` not found.'}}"));
    server.willAnswer(200, RESPONSE);
    ProviderCalls.answered(
        forward(
            "openai/gpt-5",
            ModelApi.RESPONSES,
            "{'input':[{'type':'reasoning','id':'rs_1','summary':[]},{'role':'assistant','id':'msg_1','content':'Hi'},{'role':'user','content':'Go'}]}"));
    assertThat(paths()).containsExactly("/v1/responses", "/v1/responses");
    assertThat(List.copyOf(server.got).getLast().text())
        .contains("Hi")
        .doesNotContain("rs_1", "msg_1");
  }

  @Test
  void aMatchedStopSequenceReachesAnthropicsClients() {
    settings = "openai.apis = [chat]";
    server.willAnswer(
        200,
        quoted(
            "{'choices':[{'message':{'content':'a'},'finish_reason':'stop','stop_reason':'END'}]}"));
    assertThat(
            ProviderCalls.answered(forward("openai/m", ModelApi.ANTHROPIC, CHAT))
                .body()
                .path("stop_sequence")
                .asText())
        .isEqualTo("END");
  }

  @ParameterizedTest
  @CsvSource({"qwen3-coder,compaction", "gpt-5.5,message"})
  void onlyOpenAisModelsGetTheTriggerOfACompaction(String model, String outputType) {
    server.willAnswer(
        200,
        """
        {"status":"completed","output":[{"type":"message","role":"assistant","content":[{"type":"output_text","text":"Done."}]}]}""");
    ProviderResult<ObjectNode> result =
        ProviderCalls.dispatcher("openai.base-url = \"" + server.at("/v1") + "\"")
            .forward(
                ProviderCalls.call(
                    "openai/" + model,
                    ModelApi.RESPONSES,
                    "{'input':[{'role':'user','content':'Hi'},{'type':'compaction_trigger'}]}"));
    assertThat(ProviderCalls.answered(result).body().at("/output/0/type").asText())
        .isEqualTo(outputType);
    assertThat(server.got.remove().text().contains("compaction_trigger"))
        .isEqualTo(outputType.equals("message"));
  }

  @Test
  void equalApisExchangeTheirBytesAndHeaders() {
    server.willAnswer(
        200,
        Map.of("request-id", "r1", "anthropic-ratelimit-tokens-limit", "9", "set-cookie", "a=b"),
        MESSAGE);
    String body = "{ 'future' : 1.10, 'model':'%s', " + MESSAGES + " }";
    Map<String, String> headers = Map.of("anthropic-beta", "b1", "anthropic-version", "2030-01-01");
    ClientRequest request =
        new ClientRequest(
            ModelApi.ANTHROPIC,
            "alias",
            false,
            ProviderCalls.request(ModelApi.ANTHROPIC, body.formatted("alias")).body(),
            headers);

    ProviderResult<ObjectNode> result =
        models()
            .forward(
                ProviderCalls.call("anthropic/m", request, ModelTimeouts.NONE, Optional.empty()));

    assertThat(server.got.element().text()).isEqualTo(quoted(body.formatted("m")));
    assertThat(server.got.element().headers()).containsAllEntriesOf(headers);
    assertThat(remainder(result)).isEqualTo(MESSAGE);
    assertThat(result.headers()).containsOnlyKeys("request-id", "anthropic-ratelimit-tokens-limit");
  }

  @Test
  void theReasoningOfAnotherApiIsRemoved() {
    server.willAnswer(200, MESSAGE);
    String signature = new ReasoningSignature(ModelApi.GEMINI, "theirs").wrap();
    forward(
        "anthropic/m",
        ModelApi.ANTHROPIC,
        "{'messages':[{'role':'assistant','content':[{'type':'thinking','thinking':'hm','signature':'%s'},{'type':'text','text':'kept'}]}]}"
            .formatted(signature));
    assertThat(server.got.element().text()).contains("kept").doesNotContain(signature);
  }

  @Test
  void theUsageChunkReachesOnlyAClientThatAskedForIt() {
    String stream = ROLE + words("Hi") + STOP + USAGE + DONE;
    server.willAnswer(200, stream).willAnswer(200, stream);
    ProviderResult<ObjectNode> unasked = forward("openai/m", ModelApi.CHAT, CHAT_STREAM);
    assertThat(server.got.element().body().at("/stream_options/include_usage").asBoolean())
        .isTrue();
    assertThat(client.all() + remainder(unasked)).isEqualTo(stream.replace(USAGE, ""));
    assertThat(answered(unasked).consumed().tokens().withDetails(List.of()))
        .isEqualTo(TokenUsage.of(7, 3));

    String asking = "{'stream':true,'stream_options':{'include_usage':true}," + MESSAGES + "}";
    assertThat(remainder(models().forward(ProviderCalls.call("openai/m", ModelApi.CHAT, asking))))
        .isEqualTo(stream);
  }

  @Test
  void aChatStreamThatClientsCannotReadIsRepaired() {
    server.willAnswer(
        200,
        ROLE
            + ProviderStreams.chunk("{'content':[{'type':'text','text':'Hi'}]}", "null")
            + ProviderStreams.chunk("{'tool_calls':[{'function':{'name':'look'}}]}", "'stop'"));
    ProviderResult<ObjectNode> result = forward("openai/m", ModelApi.CHAT, CHAT_STREAM);
    assertThat(client.all()).contains("\"content\":\"Hi\"");
    assertThat(remainder(result))
        .contains(answered(result).reply().toolCalls().getFirst().id(), "\"tool_calls\"}")
        .endsWith(DONE);
  }

  @Test
  void aTranslationReportsWhatItLeftOut() {
    server.willAnswer(200, MESSAGE);
    ProviderResult<ObjectNode> result =
        forward("anthropic/m", ModelApi.CHAT, "{'seed':1," + MESSAGES + "}");
    assertThat(result.headers()).containsEntry("Signalbox-Dropped", "seed");
    assertThat(answered(result).passthrough()).isFalse();
    assertThat(answered(result).body().at("/usage/prompt_tokens").asInt())
        .as("estimated")
        .isPositive();
  }

  @Test
  void geminiIsCalledNativelyExceptByChatClients() {
    server.willAnswer(200, CANDIDATES).willAnswer(200, CANDIDATES).willAnswer(200, COMPLETION);
    assertThat(remainder(forward("gemini/models/m", ModelApi.GEMINI, CONTENTS)))
        .isEqualTo(CANDIDATES);
    answered(forward("gemini/m", ModelApi.ANTHROPIC, CHAT_STREAM));
    answered(forward("gemini/m", ModelApi.CHAT, CHAT));

    assertThat(server.got.element().text()).isEqualTo(quoted(CONTENTS));
    assertThat(server.got.element().headers())
        .containsEntry("x-goog-api-key", "the-key")
        .doesNotContainKey("authorization");
    assertThat(paths())
        .containsExactly(
            "/v1beta/models/m:generateContent",
            "/v1beta/models/m:streamGenerateContent?alt=sse",
            "/v1beta/openai/chat/completions");
  }

  @Test
  void anOperatorMayListAProvidersApis() {
    settings = "openai.apis = [responses, anthropic]";
    server.willAnswer(200, MESSAGE).willAnswer(404, "{}");
    answered(forward("openai/m", ModelApi.ANTHROPIC, CHAT));
    failed(forward("openai/m", ModelApi.CHAT, CHAT));
    assertThat(paths()).containsExactly("/v1/messages", "/v1/responses");

    settings = "openai.apis = [soap]";
    assertThatThrownBy(this::models).hasMessageContaining("not soap");
  }

  @ParameterizedTest
  @ValueSource(ints = {404, 405, 501})
  void aServerWithoutResponsesIsAskedForAChatCompletion(int status) {
    server.willAnswer(status, "").willAnswer(200, COMPLETION);
    ProviderResult.Answered<ObjectNode> result =
        answered(forward("openai/m", ModelApi.RESPONSES, "{'input':'Go'}"));
    assertThat(paths()).containsExactly("/v1/responses", "/v1/chat/completions");
    assertThat(result.body().at("/output/0/content/0/text").asText()).isEqualTo("fine");
    assertThat(result.consumed().toUsage().calls()).isEqualTo(1);
  }

  @Test
  void aPreviousResponseIsNeverTranslated() {
    server.willAnswer(404, "");
    for (String model : List.of("openai/m", "anthropic/m")) {
      ProviderResult.Failed<ObjectNode> result =
          failed(forward(model, ModelApi.RESPONSES, "{'input':'Go','previous_response_id':'r'}"));
      assertThat(result.failure().status()).isEqualTo(400);
      assertThat(result.failure().detail()).contains("previous_response_id");
      assertThat(result.consumption()).isEmpty();
    }
    assertThat(paths()).containsExactly("/v1/responses");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "reasoning_effort is not supported with tools. Use /v1/responses.",
        "This model is only supported in v1/responses."
      })
  void aRequestThatBelongsInResponsesGoesThereWithItsOptions(String words) {
    server.willAnswer(400, "{\"error\":{\"message\":\"" + words + "\"}}").willAnswer(200, RESPONSE);
    ProviderResult<ObjectNode> result =
        forward(
            "openai/gpt-5.6",
            ModelApi.ANTHROPIC,
            "{'thinking':{'type':'enabled','budget_tokens':2000}," + MESSAGES + "}");
    assertThat(answered(result).reply().text()).isEqualTo("fine");
    assertThat(paths()).containsExactly("/v1/chat/completions", "/v1/responses");
    assertThat(List.copyOf(server.got).getLast().body().at("/reasoning/effort").asText())
        .isEqualTo("low");
  }

  @Test
  void anAdjustmentThatDoesNotHelpLeavesTheFirstError() {
    server
        .willAnswer(400, "{\"error\":\"max_completion_tokens is too large\"}")
        .willAnswer(400, "{\"error\":\"max_completion_tokens is unknown\"}");
    assertThat(failed(forward("openai/m", ModelApi.CHAT, CHAT)).failure().detail())
        .endsWith("is too large");
  }

  @Test
  void ollamaIsAskedAgainWithoutThinkingIfTheModelCannotThink() {
    settings = "ollama.base-url = \"" + server.at("") + "\"";
    server
        .willAnswer(400, quoted("{'error':'m does not support thinking'}"))
        .willAnswer(200, quoted("{'message':{'content':'fine'},'done':true}"));
    ProviderResult<ObjectNode> result =
        forward("ollama/m", ModelApi.CHAT, "{'reasoning_effort':'low'," + MESSAGES + "}");
    assertThat(answered(result).headers())
        .containsEntry("Signalbox-Dropped", "reasoning_effort, thinking");
    assertThat(List.copyOf(server.got))
        .map(it -> it.body().has("think"))
        .containsExactly(true, false);
  }

  @Test
  void reportedOutputTokensAreKeptIfOnlyTheInputIsMissing() {
    server.willAnswer(
        200,
        quoted(
            "{'choices':[{'message':{'content':'A reply of several words'}}],'usage':{'completion_tokens':2}}"));
    TokenUsage tokens = answered(forward("openai/m", ModelApi.CHAT, CHAT)).consumed().tokens();
    assertThat(tokens.output()).isEqualTo(2);
    assertThat(tokens.input()).isPositive();
  }

  @Test
  void theLossesOfATranslatedReplyAreReported() {
    server.willAnswer(
        200,
        quoted(
            "{'content':[{'type':'server_tool_use'},{'type':'text','text':'fine','citations':[{}]}],'stop_reason':'end_turn'}"));
    assertThat(answered(forward("anthropic/m", ModelApi.GEMINI, CONTENTS)).headers())
        .containsEntry("Signalbox-Dropped", "output.server_tool_use, output.citations");
  }

  @Test
  void bedrockIsAskedForAWholeAnswerIfItMayNotStream() {
    server
        .willAnswer(
            403,
            "{\"Message\":\"Not authorized to perform: bedrock:InvokeModelWithResponseStream\"}")
        .willAnswer(
            200,
            quoted("{'output':{'message':{'content':[{'text':'fine'}]}},'stopReason':'end_turn'}"));
    assertThat(answered(forward("bedrock/m", ModelApi.CHAT, CHAT_STREAM)).reply().text())
        .isEqualTo("fine");
    assertThat(paths()).containsExactly("/model/m/converse-stream", "/model/m/converse");
  }

  @Test
  void aResponseIsJudgedByWhatItIs() {
    String chunks = ROLE + words("fine") + STOP + DONE;
    server
        .willAnswer(200, COMPLETION)
        .willAnswer(200, chunks)
        .willAnswer(200, "\n\n" + MESSAGE)
        .willAnswer(200, "[" + CANDIDATES + "]");

    assertThat(answered(forward("gemini/m", ModelApi.GEMINI, CONTENTS)).body().has("candidates"))
        .isTrue();
    assertThat(remainder(forward("openai/m", ModelApi.RESPONSES, "{'stream':true,'input':'Go'}")))
        .contains("response.completed");
    assertThat(client.all()).contains("response.output_text.delta").doesNotContain("choices");
    for (ProviderResult<ObjectNode> rebuilt :
        List.of(
            forward("anthropic/m", ModelApi.ANTHROPIC, CHAT_STREAM),
            forward("gemini/m", ModelApi.GEMINI, CONTENTS))) {
      assertThat(answered(rebuilt).reply().text()).isEqualTo("fine");
      assertThat(answered(rebuilt).remainder()).isEmpty();
    }
  }

  @Test
  void aStreamIsRecognizedByItsFirstField() {
    for (String start : List.of(": hi\n", "event: e\n", "\uFEFF\nid: 1\n")) {
      server.willAnswer(200, start + words("fine") + STOP + DONE);
      assertThat(answered(forward("openai/m", ModelApi.CHAT, CHAT)).reply().text())
          .isEqualTo("fine");
    }
    server.willAnswer(200, "error: no");
    ProviderResult.Failed<ObjectNode> garbage = failed(forward("openai/m", ModelApi.CHAT, CHAT));
    assertThat(garbage.failure().detail()).endsWith("cannot be parsed: error: no");
    assertThat(garbage.consumption()).isEmpty();
  }

  @Test
  void theSizeLimitCountsContentAndNotEvents() {
    settings = "max-answer-bytes = 100000";
    server
        .willAnswer(200, ROLE + words("word ").repeat(15_000) + STOP + DONE)
        .willAnswer(200, ROLE + words("word ".repeat(100)).repeat(300) + STOP + DONE)
        .willAnswer(200, COMPLETION.replace("fine", "word ".repeat(30_000)));

    ProviderResult.Answered<ObjectNode> held =
        answered(models().forward(ProviderCalls.call("openai/m", ModelApi.CHAT, CHAT_STREAM)));
    assertThat(held.reply().text()).hasSize(75_000);
    assertThat(held.remainder()).as("more than 1 MiB of frames").isEmpty();
    for (String request : List.of(CHAT_STREAM, CHAT)) {
      ModelAnswer.Failed failure = failed(forward("openai/m", ModelApi.CHAT, request)).failure();
      assertThat(failure.status()).isEqualTo(422);
      assertThat(failure.detail()).contains("100000", "max-answer-bytes");
      assertThat(failure.drew()).isPresent();
    }
  }

  @Test
  void aTokenCountNeverReachesAnEndpointAtWhichTheModelWouldAnswer() {
    ProviderResult<ObjectNode> count =
        models().countTokens(ProviderCalls.call("openai/m", ModelApi.CHAT, CHAT));

    assertThat(paths()).isEmpty();
    assertThat(count.headers()).containsEntry("Signalbox-Estimated", "true");
  }

  @Test
  void tokensAreCountedByAProviderOfTheSameApiAndOtherwiseEstimated() {
    server
        .willAnswer(200, "{\"input_tokens\": 9}")
        .willAnswer(200, "{\"totalTokens\":8}")
        .willAnswer(404, "")
        .willAnswer(401, "{}");
    Function<String, ProviderResult<ObjectNode>> count =
        it -> models().countTokens(ProviderCalls.call(it, ModelApi.ANTHROPIC, CHAT));

    ProviderResult<ObjectNode> exact = count.apply("anthropic/m");
    assertThat(remainder(exact)).isEqualTo("{\"input_tokens\": 9}");
    assertThat(exact.headers()).isEmpty();
    answered(
        models()
            .countTokens(
                ProviderCalls.call(
                    "gemini/m", ModelApi.GEMINI, "{'generateContentRequest':{'model':'alias'}}")));
    assertThat(paths())
        .containsExactly("/v1/messages/count_tokens", "/v1beta/models/m:countTokens");
    assertThat(List.copyOf(server.got).getLast().text()).contains("\"models/m\"");
    for (ProviderResult<ObjectNode> estimated :
        List.of(count.apply("openai/m"), count.apply("anthropic/claude"))) {
      assertThat(estimated.headers()).containsEntry("Signalbox-Estimated", "true");
      assertThat(answered(estimated).body().path("input_tokens").asInt()).isPositive();
      assertThat(answered(estimated).consumed().tokens()).isEqualTo(TokenUsage.NONE);
    }
    assertThat(failed(count.apply("anthropic/m")).failure().status()).isEqualTo(401);
  }

  @ParameterizedTest
  @CsvSource({
    "CHAT, gpt-5, openai", "CHAT, claude-x, anthropic", "RESPONSES, gemini-x, openai",
        "EMBEDDINGS, other, openai",
    "ANTHROPIC, gemini-x, gemini", "ANTHROPIC, other, anthropic", "GEMINI, claude-x, anthropic",
        "GEMINI, other, gemini"
  })
  void aBareNameBelongsToItsFamilyOrToTheEndpoint(ModelApi api, String name, String provider) {
    settings = "gemini.api-key = \"\"";
    assertThat(models().qualify("t", api, name)).isEqualTo(provider + "/" + name);
    assertThat(models().qualify("t", api, "azure/" + name)).isEqualTo("azure/" + name);
  }
}
