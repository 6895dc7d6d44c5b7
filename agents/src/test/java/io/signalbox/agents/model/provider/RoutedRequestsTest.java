package io.signalbox.agents.model.provider;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.model.ChatFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How a request changes for a model's limits, its refusals and the options of its route. */
class RoutedRequestsTest extends RoutedRequestFixture {
  private static final String STALE =
      "messages.1.content.0: Invalid `signature` in `thinking` block.";

  @Test
  void aKnownOutputLimitIsKeptAndReported() {
    answer(COMPLETION);

    var result = forward("openai/gpt-4o", ModelApi.ANTHROPIC, "{'max_tokens':32000," + GO + "}");

    assertThat(ChatFormat.maxOutputTokens(server.got.remove().body())).contains(16_384);
    assertThat(result.headers()).containsEntry("Signalbox-Dropped", "max_tokens");
  }

  @Test
  void aStatedOutputLimitIsRememberedForItsCallerAndItsValue() {
    String request = "{'max_tokens':32000," + GO + "}";
    refuse("Invalid max_tokens value, the valid range of max_tokens is [1, 8192]");
    answer(COMPLETION, COMPLETION, COMPLETION, COMPLETION);

    assertThat(sent("openai/own", ModelApi.CHAT, request))
        .extracting(it -> it.path("max_tokens").asInt())
        .containsExactly(32_000, 8_192);
    assertThat(sent("openai/own", ModelApi.CHAT, request))
        .extracting(it -> it.path("max_tokens").asInt())
        .containsExactly(8_192);
    assertThat(sent("openai/own", ModelApi.CHAT, "{'max_tokens':9," + GO + "}"))
        .extracting(it -> it.path("max_tokens").asInt())
        .containsExactly(9);
    caller = "bob";
    assertThat(sent("openai/own", ModelApi.CHAT, request))
        .extracting(it -> it.path("max_tokens").asInt())
        .containsExactly(32_000);
  }

  @Test
  void aRefusedValueDoesNotRemoveOtherValuesOfItsOption() {
    refuse("Invalid 'temperature': decimal above maximum value.");
    answer(COMPLETION, COMPLETION);

    assertThat(
            sent("openai/own", ModelApi.CHAT, "{'temperature':5," + GO + "}")
                .getLast()
                .has("temperature"))
        .isFalse();
    assertThat(
            sent("openai/own", ModelApi.CHAT, "{'temperature':0," + GO + "}")
                .getLast()
                .has("temperature"))
        .isTrue();
  }

  @Test
  void longCallIdsAndLateSystemMessagesAreRefusedOnlyOnce() {
    String id = "chatcmpl-tool-" + "0".repeat(32);
    String request =
        "{'messages':[{'role':'system','content':'A'},{'role':'assistant','tool_calls':[{'id':'%1$s','type':'function','function':{'name':'f','arguments':'{}'}}]},{'role':'tool','tool_call_id':'%1$s','content':'ok'},{'role':'system','content':'B'}]}"
            .formatted(id);
    refuse("Invalid 'messages[1].tool_calls[0].id': string too long.");
    refuse("System message must be at the beginning.");
    answer(COMPLETION, COMPLETION);

    JsonNode accepted = sent("openai/own", ModelApi.CHAT, request).getLast();

    assertThat(accepted.at("/messages/1/tool_calls/0/id").asText())
        .hasSizeLessThanOrEqualTo(40)
        .isEqualTo(accepted.at("/messages/2/tool_call_id").asText());
    assertThat(accepted.findValuesAsText("role"))
        .containsExactly("system", "assistant", "tool", "user");
    assertThat(sent("openai/own", ModelApi.CHAT, request)).containsExactly(accepted);
  }

  @Test
  void theApiThatAnsweredIsAskedFirstNextTime() {
    String request = "{'max_tokens':99," + GO + "}";
    refuse(
        "Function tools with reasoning_effort are not supported. Please use /v1/responses instead.");
    answer(RESPONSE, RESPONSE);

    assertThat(sent("openai/own", ModelApi.ANTHROPIC, request)).hasSize(2);
    assertThat(sent("openai/own", ModelApi.ANTHROPIC, request)).hasSize(1);
    assertThat(server.got.remove().path()).endsWith("/responses");
  }

  @Test
  void aMovedThreadLosesOnlyTheReasoningOfItsEarlierDeployment() {
    String turn =
        "{'type':'reasoning','summary':[],'encrypted_content':'%1$s'},{'type':'function_call','id':'fc_%1$s','call_id':'%1$s','name':'f','arguments':'{}'},{'type':'function_call_output','call_id':'%1$s','output':'ok'}";
    refuse("The encrypted content for item rs_1 could not be verified.");
    answer(RESPONSE, RESPONSE);

    assertThat(sent("openai/own", ModelApi.RESPONSES, "{'input':[" + turn.formatted("east") + "]}"))
        .hasSize(2);
    List<JsonNode> next =
        sent(
            "openai/own",
            ModelApi.RESPONSES,
            "{'input':[" + turn.formatted("east") + "," + turn.formatted("west") + "]}");

    assertThat(next).hasSize(1);
    assertThat(next.getFirst().findValuesAsText("encrypted_content")).containsExactly("west");
    assertThat(next.getFirst().findValuesAsText("id")).containsExactly("fc_west");
  }

  private static String thinkingTurns(String options, String... signatures) {
    String turn =
        "{'role':'assistant','content':[{'type':'thinking','thinking':'','signature':'%s'},{'type':'text','text':'So.'}]},{'role':'user','content':'More'}";
    return Stream.of(signatures)
        .map(turn::formatted)
        .collect(
            Collectors.joining(
                ",",
                "{" + options + "'max_tokens':9,'messages':[{'role':'user','content':'Go'},",
                "]}"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "'stream':true,"})
  void aDirectModelLosesStaleThinkingOnceAndKeepsNewThinking(String options) {
    isDirect = true;
    refuse(STALE);
    answer(MESSAGE, MESSAGE);

    assertThat(sent("anthropic/own", ModelApi.ANTHROPIC, thinkingTurns(options, "old")))
        .extracting(it -> it.findValuesAsText("signature"))
        .containsExactly(List.of("old"), List.of());
    assertThat(sent("anthropic/own", ModelApi.ANTHROPIC, thinkingTurns(options, "old", "new")))
        .extracting(it -> it.findValuesAsText("signature"))
        .containsExactly(List.of("new"));
  }

  @Test
  void thinkingThatIsRefusedWithinAStreamIsLeftOutOfTheNextAttempt() {
    String request = thinkingTurns("'stream':true,", "old");
    answer("event: error\ndata: {'type':'error','error':{'message':'" + STALE + "'}}\n\n", MESSAGE);

    ProviderCalls.failed(forward("anthropic/own", ModelApi.ANTHROPIC, request));
    assertThat(
            sent("anthropic/own", ModelApi.ANTHROPIC, request).getFirst().findValues("signature"))
        .isEmpty();
  }

  @Test
  void aClientThatAsksForTheRefusalOfStaleThinkingGetsIt() {
    isDirect = true;
    refuse(STALE);
    String options =
        "'thinking':{'type':'adaptive','block_binding':{'prefix_mismatch_behavior':'error'}},";

    ProviderCalls.failed(
        forward("anthropic/own", ModelApi.ANTHROPIC, thinkingTurns(options, "old")));
    assertThat(server.got).hasSize(1);
  }

  @Test
  void anUnknownFieldIsLeftOutUnlessItChoosesTheRegion() {
    refuse("tools.0.custom.defer_loading: Extra inputs are not permitted");
    answer(MESSAGE);
    refuse("inference_geo: Extra inputs are not permitted");

    JsonNode body =
        sent(
                "anthropic/own",
                ModelApi.ANTHROPIC,
                "{'max_tokens':9,'tools':[{'name':'f','defer_loading':true,'input_schema':{'defer_loading':1}}],"
                    + GO
                    + "}")
            .getLast();

    assertThat(body.path("tools"))
        .isEqualTo(json("[{'name':'f','input_schema':{'defer_loading':1}}]"));
    assertThat(
            forward(
                    "anthropic/own",
                    ModelApi.ANTHROPIC,
                    "{'max_tokens':9,'inference_geo':'us'," + GO + "}")
                .status())
        .isEqualTo(400);
  }

  @Test
  void parametersFillWhatARequestLeavesOpenInEveryApi() {
    targetOptions =
        "'parameters':{'temperature':0.25,'top_p':0.5,'stop':'END','own_field':{'a':1}},";
    String messages = "{'max_tokens':9,'top_p':0.75," + GO + "}";
    answer(COMPLETION, MESSAGE, MESSAGE, RESPONSE, CANDIDATES);

    JsonNode chat = sent("openai/own", ModelApi.CHAT, messages).getFirst();
    JsonNode passed = sent("anthropic/own", ModelApi.ANTHROPIC, messages).getFirst();
    JsonNode translated = sent("anthropic/own", ModelApi.CHAT, messages).getFirst();
    var responses = forward("openai/own", ModelApi.RESPONSES, "{'input':'Go','top_p':0.75}");
    JsonNode input = server.got.remove().body();
    JsonNode gemini =
        sent("gemini/own", ModelApi.GEMINI, "{'contents':[],'generation_config':{'top_p':0.75}}")
            .getFirst();

    for (JsonNode it : List.of(chat, passed, translated, input)) {
      assertThat(
              List.of(
                  it.path("temperature").asDouble(),
                  it.path("top_p").asDouble(),
                  it.at("/own_field/a").asDouble()))
          .containsExactly(0.25, 0.75, 1.0);
    }
    assertThat(passed.path("stop_sequences"))
        .isEqualTo(json("['END']"))
        .isEqualTo(translated.path("stop_sequences"));
    assertThat(responses.headers()).containsEntry("Signalbox-Dropped", "stop");
    assertThat(gemini.path("generation_config").toString())
        .isEqualTo(json("{'top_p':0.75,'stopSequences':['END'],'temperature':0.25}").toString());
  }

  @Test
  void aPresetEffortYieldsToTheClientsThinking() {
    targetOptions = "'parameters':{'reasoning_effort':'low'},";
    answer(MESSAGE, MESSAGE);

    JsonNode preset =
        sent("anthropic/claude-opus-4-6", ModelApi.ANTHROPIC, "{'max_tokens':9000," + GO + "}")
            .getFirst();
    JsonNode own =
        sent(
                "anthropic/claude-opus-4-6",
                ModelApi.ANTHROPIC,
                "{'max_tokens':9000,'thinking':{'type':'disabled'}," + GO + "}")
            .getFirst();

    assertThat(preset.at("/output_config/effort").asText()).isEqualTo("low");
    assertThat(own.has("output_config")).isFalse();
  }

  @Test
  void throttlingInsideAStreamIsARateLimit() {
    server.willAnswer(
        200,
        Map.of("content-type", "text/event-stream"),
        "event: error\ndata: {\"type\":\"error\",\"error\":{\"type\":\"too_many_requests\",\"code\":\"too_many_requests\",\"message\":\"Too Many Requests\"}}\n\n");

    assertThat(forward("openai/own", ModelApi.RESPONSES, "{'input':'Go','stream':true}").status())
        .isEqualTo(429);
  }

  @Test
  void metadataReachesAProviderUnlessItIsRefused() {
    String metadata = "{'metadata':{'trace_id':'x'},";
    refuse("The 'metadata' parameter is only allowed when 'store' is enabled.");
    answer(COMPLETION);
    refuse("Invalid type for 'metadata.trace_id'.");
    answer(RESPONSE);

    assertThat(sent("openai/own", ModelApi.CHAT, metadata + GO + "}"))
        .extracting(it -> it.has("metadata"))
        .containsExactly(true, false);
    assertThat(sent("openai/own", ModelApi.RESPONSES, metadata + "'input':'Go'}"))
        .extracting(it -> it.has("metadata"))
        .containsExactly(true, false);
  }
}
