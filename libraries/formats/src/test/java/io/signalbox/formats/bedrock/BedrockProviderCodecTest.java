package io.signalbox.formats.bedrock;

import static io.signalbox.formats.anthropic.AnthropicSamples.CALL;
import static io.signalbox.formats.anthropic.AnthropicSamples.HELLO;
import static io.signalbox.formats.anthropic.AnthropicSamples.HOUR_MARK;
import static io.signalbox.formats.anthropic.AnthropicSamples.IMAGE;
import static io.signalbox.formats.anthropic.AnthropicSamples.MARK;
import static io.signalbox.formats.anthropic.AnthropicSamples.PDF;
import static io.signalbox.formats.anthropic.AnthropicSamples.RESULT;
import static io.signalbox.formats.anthropic.AnthropicSamples.TOOLS;
import static io.signalbox.formats.anthropic.AnthropicSamples.json;
import static io.signalbox.formats.anthropic.AnthropicSamples.marked;
import static io.signalbox.formats.anthropic.AnthropicSamples.messages;
import static io.signalbox.formats.anthropic.AnthropicSamples.prompt;
import static io.signalbox.formats.anthropic.AnthropicSamples.reparse;
import static io.signalbox.formats.anthropic.AnthropicSamples.text;
import static io.signalbox.formats.anthropic.AnthropicSamples.withBlock;
import static io.signalbox.formats.anthropic.AnthropicSamples.withExtras;
import static io.signalbox.formats.anthropic.AnthropicSamples.withFile;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.ContentBlock;
import io.signalbox.formats.ModelReply;
import io.signalbox.formats.Prompt;
import io.signalbox.formats.TranslationLosses;
import io.signalbox.formats.wire.ProviderTarget;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.llm.TokenUsage;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class BedrockProviderCodecTest {
  private static final String CLAUDE = "us.anthropic.claude-sonnet-4-5-20250929-v1:0";
  private static final String NOVA = "us.amazon.nova-pro-v1:0";
  private static final String LLAMA = "meta.llama3-3-70b-instruct-v1:0";
  private static final String POINT = "{cachePoint:{type:'default'}}";
  private static final String CLAUDES_DATA = "E" + "u8B".repeat(33);

  private final BedrockProviderCodec codec = new BedrockProviderCodec();
  private final TranslationLosses losses = new TranslationLosses();

  private JsonNode encode(String model, Prompt prompt) {
    return reparse(
        codec.encodeRequest(prompt, new ProviderTarget(model, false, Optional.empty()), losses));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
      anthropic.claude-sonnet-4-5 | stream:true | |
      anthropic.claude-sonnet-4-5 | max_tokens:9,top_k:3,stop_sequences:['X'] | inferenceConfig:{maxTokens:9,stopSequences:['X']},additionalModelRequestFields:{top_k:3} |
      anthropic.claude-sonnet-4-5 | output_config:{effort:'low'},temperature:0 | inferenceConfig:{maxTokens:64000},additionalModelRequestFields:{thinking:{type:'enabled',budget_tokens:2048}} | temperature
      global.anthropic.claude-opus-4-6-v1 | output_config:{effort:'low'} | additionalModelRequestFields:{thinking:{type:'adaptive'},output_config:{effort:'low'}} |
      arn:application-inference-profile/x | max_tokens:4000,thinking:{type:'enabled',budget_tokens:2000} | inferenceConfig:{maxTokens:4000},additionalModelRequestFields:{thinking:{type:'enabled',budget_tokens:2000}} |
      amazon.nova-pro-v1:0 | temperature:1.5,top_p:0.5,top_k:3,thinking:{type:'adaptive'} | inferenceConfig:{temperature:1.0,topP:0.5},additionalModelRequestFields:{inferenceConfig:{topK:3}} | temperature thinking
      us.amazon.nova-2-lite-v1:0 | output_config:{effort:'max'} | additionalModelRequestFields:{reasoningConfig:{type:'enabled',maxReasoningEffort:'high'}} |
      openai.gpt-oss-120b-1:0 | output_config:{effort:'low'},top_k:3,stop_sequences:['X'] | additionalModelRequestFields:{reasoning_effort:'low'} | top_k stop
      xai.grok-4.6 | thinking:{type:'adaptive'},top_p:0.5 | additionalModelRequestFields:{reasoning:{effort:'medium'}} | top_p
      qwen.qwen3-32b-v1:0 | thinking:{type:'disabled'} | additionalModelRequestFields:{reasoning_config:'none'} |
      """)
  void optionsGoWhereTheModelReadsThem(String model, String options, String sent, String reported) {
    var body = (ObjectNode) encode(model, prompt(HELLO + "," + options));

    assertThat(body.remove(List.of("messages"))).isEqualTo(json("{@}", Objects.toString(sent, "")));
    assertThat(String.join(" ", losses.names())).isEqualTo(Objects.toString(reported, ""));
  }

  @Test
  void cachePointsFollowMarkedBlocksOnlyForModelsThatTakeThem() {
    Prompt prompt =
        prompt(
            "@,tools:[{name:'look',input_schema:{},@}],system:'s',@",
            MARK,
            HOUR_MARK,
            messages(marked("a", MARK) + "," + text("b")));

    JsonNode claude = encode(CLAUDE, prompt);

    assertThat(claude.at("/toolConfig/tools/1/cachePoint/ttl").asText()).isEqualTo("1h");
    assertThat(claude.get("system")).isEqualTo(json("[{text:'s'},@]", POINT));
    assertThat(claude.at("/messages/0/content"))
        .isEqualTo(json("[{text:'a'},@,{text:'b'},@]", POINT, POINT));
    assertThat(losses.names()).isEmpty();
    assertThat(encode("anthropic.claude-3-7-sonnet", prompt).findValues("ttl")).isEmpty();
    assertThat(encode(NOVA, prompt).findValues("cachePoint")).hasSize(3);
    assertThat(encode(LLAMA, prompt).findValues("cachePoint")).isEmpty();
    assertThat(losses.names()).containsExactly("cache_control.ttl", "cache_control");
  }

  @ParameterizedTest
  @ValueSource(strings = {"tools:[]", TOOLS + ",tool_choice:{type:'none'}"})
  void withoutToolsEarlierCallsAreText(String tools) {
    String body =
        encode(CLAUDE, prompt("@,@", tools, messages(text("a"), CALL, RESULT))).toString();

    assertThat(body).doesNotContain("toolConfig", "toolUse", "toolResult").contains("look", "seen");
  }

  @Test
  void toolsAndAForcedChoiceAreSent() {
    Prompt prompt =
        prompt(
            "@,@,tool_choice:{type:'tool',name:'look',disable_parallel_tool_use:true}",
            HELLO,
            TOOLS);

    assertThat(encode(CLAUDE, prompt).get("toolConfig"))
        .isEqualTo(
            json(
                "{tools:[{toolSpec:{name:'look',inputSchema:{json:{type:'object'}}}}],toolChoice:{tool:{name:'look'}}}"));
    assertThat(encode("anthropic.claude-opus-5-5", prompt).get("toolConfig").has("toolChoice"))
        .isFalse();
    assertThat(losses.names()).containsExactly("parallel_tool_calls", "tool_choice");
  }

  @Test
  void anImageStandsInAToolResultOrAfterIt() {
    Prompt prompt =
        prompt(
            "@,@",
            TOOLS,
            messages(
                text("a"), CALL, "{type:'tool_result',tool_use_id:'t1',content:[" + IMAGE + "]}"));
    JsonNode image = json("{image:{format:'png',source:{bytes:'iVBORw0KGgo='}}}");

    assertThat(encode(CLAUDE, prompt).at("/messages/2/content/0/toolResult/content/0"))
        .isEqualTo(image);
    assertThat(encode("qwen.qwen3-vl", prompt).at("/messages/2/content/1")).isEqualTo(image);
    assertThat(encode("mistral.pixtral-large", prompt).at("/messages/4/content/0"))
        .isEqualTo(image);
  }

  @Test
  void novaGetsNoCachePointBesideAResult() {
    String results = "{type:'tool_result',tool_use_id:'t1'}," + marked("b", MARK);
    Prompt prompt = prompt("@,@", TOOLS, messages(text("a"), CALL, results));

    assertThat(encode(NOVA, prompt).findValues("cachePoint")).isEmpty();
    assertThat(encode(CLAUDE, prompt).findValues("cachePoint")).hasSize(1);
  }

  @Test
  void aFailedCallIsMarkedForEveryModel() {
    Prompt prompt =
        prompt(
            "@,@",
            TOOLS,
            messages(text("a"), CALL, "{type:'tool_result',tool_use_id:'t1',is_error:true}"));

    assertThat(encode(NOVA, prompt).at("/messages/2/content/0/toolResult/status").asText())
        .isEqualTo("error");
    assertThat(encode(LLAMA, prompt).toString())
        .doesNotContain("status")
        .contains("The tool call failed.");
  }

  @Test
  void documentsGetValidUniqueNamesAndText() {
    JsonNode content = encode(CLAUDE, prompt(messages(PDF + "," + PDF))).at("/messages/0/content");

    assertThat(content.get(0))
        .isEqualTo(json("{document:{format:'pdf',name:'bill pdf',source:{bytes:'JVBERi0x'}}}"));
    assertThat(content.at("/1/document/name").asText()).isEqualTo("bill pdf [2]");
    assertThat(content.get(2).has("text")).isTrue();
  }

  @Test
  void aConversationBeginsWithTheUser() {
    assertThat(
            encode(NOVA, withBlock(Prompt.Role.ASSISTANT, new ContentBlock.Text("Hello.")))
                .findValuesAsText("role"))
        .containsExactly("user", "assistant", "user");
  }

  @Test
  void aSchemaIsEnforcedWhereItCanBeAndIsStatedOtherwise() {
    String schema = "{type:'object',properties:{},additionalProperties:false}";
    Prompt prompt = prompt("@,output_format:{schema:@}", HELLO, schema);

    assertThat(
            encode(CLAUDE, prompt)
                .at("/outputConfig/textFormat/structure/jsonSchema/schema")
                .asText())
        .isEqualTo(json(schema).toString());
    assertThat(encode(NOVA, prompt).at("/system/0/text").asText())
        .endsWith(json(schema).toString());
    assertThat(losses.names()).containsExactly("response_format.strict");
  }

  @Test
  void contentThatCannotBeCarriedIsRefusedByName() {
    Map.of(
            "URL", withFile("image/png", new ContentBlock.MediaSource.Url("s3://bucket/key")),
            "application/zip",
                withFile("application/zip", new ContentBlock.MediaSource.Inline("AAAA")),
            "novel", prompt(messages("{type:'novel'}")),
            "leave n out", withExtras("{n:2}"))
        .forEach(
            (name, prompt) ->
                assertThatThrownBy(() -> encode(CLAUDE, prompt))
                    .isInstanceOf(RefusalException.class)
                    .hasMessageContaining(name));
  }

  @Test
  void everyExtraOptionIsSentOrReported() {
    assertThat(encode(NOVA, withExtras("{n:1,seed:7,service_tier:'flex'}")).get("serviceTier"))
        .isEqualTo(json("{type:'flex'}"));
    assertThat(losses.names()).containsExactly("seed");
  }

  @Test
  void claudesReasoningMovesBetweenAnthropicAndBedrockButToNoOtherModel() {
    Prompt prompt =
        prompt(
            messages(
                text("a"),
                "{type:'thinking',thinking:'hm',signature:'@'},{type:'redacted_thinking',data:'@'},"
                    + text("b"),
                text("c")),
            CLAUDES_DATA,
            CLAUDES_DATA);

    JsonNode sent = encode(CLAUDE, prompt).at("/messages/1");

    assertThat(
            Base64.getDecoder()
                .decode(sent.at("/content/1/reasoningContent/redactedContent").asText()))
        .asString(StandardCharsets.UTF_8)
        .isEqualTo(CLAUDES_DATA);
    assertThat(codec.decodeReply(json("{output:{message:@}}", sent)).blocks())
        .isEqualTo(prompt.turns().get(1).blocks());
    assertThat(encode(NOVA, prompt).at("/messages/1/content")).isEqualTo(json("[{text:'b'}]"));
    assertThat(losses.names()).containsExactly("reasoning");
  }

  @Test
  void aReplyKeepsUnsignedReasoningCitedTextAndCacheCounts() {
    ModelReply reply =
        codec.decodeReply(
            json(
                """
                {output:{message:{content:[{reasoningContent:{reasoningText:{text:'hm'}}},
                  {citationsContent:{content:[{text:'Yes.'}]}},{toolUse:{type:'server_tool_use'}}]}},
                stopReason:'end_turn',usage:{inputTokens:10,cacheReadInputTokens:100,cacheWriteInputTokens:30,
                  cacheDetails:[{ttl:'1h',inputTokens:20},{ttl:'5m',inputTokens:10}],outputTokens:5}}
                """));

    assertThat(reply.blocks())
        .startsWith(
            new ContentBlock.Reasoning("hm", Optional.empty()), new ContentBlock.Text("Yes."));
    assertThat(reply.toolCalls()).isEmpty();
    assertThat(reply.usage()).isEqualTo(new TokenUsage(140, 100, 30, 20, 5, 0));
  }

  @ParameterizedTest
  @CsvSource({
    "end_turn,STOP",
    "max_tokens,LENGTH",
    "guardrail_intervened,CONTENT_FILTER",
    "malformed_model_output,ERROR",
    "malformed_tool_use,ERROR",
    "'',ERROR"
  })
  void anUnknownStopReasonIsAnError(String word, ModelReply.FinishReason reason) {
    assertThat(codec.decodeReply(json("{stopReason:'@'}", word)).finish().reason())
        .isEqualTo(reason);
  }
}
