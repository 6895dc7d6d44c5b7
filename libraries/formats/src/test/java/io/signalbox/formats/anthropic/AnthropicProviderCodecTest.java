package io.signalbox.formats.anthropic;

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
import io.signalbox.formats.Prompt;
import io.signalbox.formats.TranslationLosses;
import io.signalbox.formats.wire.ProviderTarget;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.llm.ModelApi;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class AnthropicProviderCodecTest {
  private static final String SONNET = "claude-sonnet-4-5";
  private static final String SCHEMA =
      "{type:'object',properties:{n:{type:'integer',minimum:1}},required:['n']}";

  private final AnthropicProviderCodec codec = new AnthropicProviderCodec();
  private final TranslationLosses losses = new TranslationLosses();

  private JsonNode encode(String model, Prompt prompt) {
    return reparse(
        codec.encodeRequest(prompt, new ProviderTarget(model, false, Optional.empty()), losses));
  }

  @ParameterizedTest
  @CsvSource({
    "claude-3-haiku-20240307,4096",
    "claude-3-5-sonnet-latest,8192",
    "claude-3-7-sonnet,64000",
    "claude-opus-4-20250514,32000",
    "claude-opus-4-1,32000",
    "claude-sonnet-4@20250514,64000",
    "claude-opus-4.5,64000",
    "claude-opus-4-6,128000",
    "claude-sonnet-5,128000",
    "claude-novel,128000",
    "another-model,32000"
  })
  void withoutALimitTheModelsOwnIsSent(String model, int limit) {
    assertThat(encode(model, prompt(HELLO)).path("max_tokens").asInt()).isEqualTo(limit);
  }

  @Test
  void thePromptsLimitComesBeforeTheTargetsAndIsCappedByIt() {
    ProviderTarget target = new ProviderTarget(SONNET, true, Optional.of(9_000));

    assertThat(Stream.of(HELLO, HELLO + ",max_tokens:77", HELLO + ",max_tokens:20000"))
        .map(it -> codec.encodeRequest(prompt(it), target, losses).path("max_tokens").asInt())
        .containsExactly(9_000, 77, 9_000);
    assertThat(losses.names()).containsExactly("max_tokens");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
      sonnet-4-5 | output_config:{effort:'high'} | thinking:{type:'enabled',budget_tokens:24576} |
      sonnet-4-5 | output_config:{effort:'high'},max_tokens:4000 | thinking:{type:'enabled',budget_tokens:2000} |
      sonnet-4-5 | thinking:{type:'enabled',budget_tokens:9000},max_tokens:9000 | thinking:{type:'enabled',budget_tokens:4500} | thinking.budget_tokens
      sonnet-4-5 | thinking:{type:'adaptive'},max_tokens:1024 | | thinking
      sonnet-4-6 | thinking:{type:'enabled',budget_tokens:9000} | thinking:{type:'enabled',budget_tokens:9000} |
      opus-4-6 | output_config:{effort:'xhigh'} | thinking:{type:'adaptive'},output_config:{effort:'max'} |
      opus-4-7 | output_config:{effort:'minimal'} | thinking:{type:'adaptive'},output_config:{effort:'low'} |
      opus-5 | thinking:{type:'enabled',budget_tokens:9000} | thinking:{type:'adaptive',display:'summarized'},output_config:{effort:'medium'} | thinking.budget_tokens
      3-5-haiku | output_config:{effort:'low'} | | thinking
      sonnet-5 | thinking:{type:'disabled'} | thinking:{type:'disabled'} |
      sonnet-5-5 | thinking:{type:'disabled'} | thinking:{type:'between_tools'} |
      fable-5 | thinking:{type:'disabled'} | output_config:{effort:'low'} | thinking.disabled
      sonnet-4-5 | output_config:{effort:'low'},temperature:0,top_p:0.5,top_k:3 | thinking:{type:'enabled',budget_tokens:2048} | temperature top_p top_k
      sonnet-4-5 | temperature:0.5,top_p:0.5,top_k:3 | temperature:0.5,top_k:3 | top_p
      sonnet-4-0 | temperature:1.5,top_p:0.5,stop_sequences:[' ','END'] | temperature:1.0,top_p:0.5,stop_sequences:['END'] | temperature stop
      opus-4-7 | temperature:0.5,top_p:1 | | temperature
      production | temperature:0.5 | temperature:0.5 |
      """)
  void optionsTakeTheFormThatTheGenerationAccepts(
      String model, String options, String sent, String reported) {
    var body = (ObjectNode) encode("claude-" + model, prompt(HELLO + "," + options));

    assertThat(body.remove(List.of("model", "max_tokens", "messages", "stream")))
        .isEqualTo(json("{@}", Objects.toString(sent, "")));
    assertThat(String.join(" ", losses.names())).isEqualTo(Objects.toString(reported, ""));
  }

  @Test
  void aBudgetGivesWayToAForcedCallAndToALoopThatBeganWithoutThinking() {
    String options = TOOLS + ",output_config:{effort:'low'},";
    String thought = "{type:'thinking',thinking:'hm',signature:'s'},";

    assertThat(
            encode(
                    SONNET,
                    prompt(options + messages(text("a"), thought + CALL, RESULT, CALL, RESULT)))
                .has("thinking"))
        .isTrue();
    assertThat(encode(SONNET, prompt(options + messages(text("a"), CALL, RESULT))).has("thinking"))
        .isFalse();
    assertThat(
            encode(SONNET, prompt(options + HELLO + ",tool_choice:{type:'any'}")).has("thinking"))
        .isFalse();
    assertThat(losses.names()).containsExactly("thinking");
  }

  @Test
  void aModelThatCannotBeForcedIsAskedInWords() {
    Prompt prompt =
        prompt(
            "@,@,tool_choice:{type:'tool',name:'look',disable_parallel_tool_use:true}",
            HELLO,
            TOOLS);

    assertThat(encode(SONNET, prompt).get("tool_choice"))
        .isEqualTo(json("{type:'tool',name:'look',disable_parallel_tool_use:true}"));
    JsonNode body = encode("claude-opus-5-5", prompt);
    assertThat(body.at("/tool_choice/type").asText()).isEqualTo("auto");
    assertThat(body.path("system").asText()).contains("the tool look");
    assertThat(losses.names()).containsExactly("tool_choice");
  }

  @Test
  void atMostFourMarkersAreSentWithLongerLifetimesFirst() {
    JsonNode body =
        encode(
            SONNET,
            prompt(
                "@,system:[@],@",
                MARK,
                marked("s", MARK),
                messages(
                    marked("a", MARK),
                    marked("b", HOUR_MARK),
                    marked("c", MARK) + "," + text("d"))));

    assertThat(
            Stream.of(
                "/system/0",
                "/messages/0/content/0",
                "/messages/1/content/0",
                "/messages/2/content/0",
                ""))
        .map(it -> body.at(it + "/cache_control"))
        .map(it -> it.isMissingNode() ? "none" : it.path("ttl").asText("5m"))
        .containsExactly("1h", "none", "1h", "5m", "5m");
    assertThat(losses.names()).containsExactly("cache_control");
  }

  @Test
  void automaticCachingYieldsToAMarkerOnTheLastBlock() {
    JsonNode body =
        encode(SONNET, prompt("@,@", MARK, messages(text("a") + "," + marked(" ", HOUR_MARK))));

    assertThat(body.has("cache_control")).isFalse();
    assertThat(body.at("/messages/0/content")).isEqualTo(json("[@]", marked("a", HOUR_MARK)));
  }

  @Test
  void turnsAlternateWithResultsFirstAndValidUniqueIds() {
    Prompt prompt =
        prompt(
            """
            messages:[{role:'system',content:'Rules.'},{role:'user',content:' '},
            {role:'assistant',content:''},{role:'assistant',content:[
              {type:'thinking',thinking:'unsigned',signature:''},
              {type:'tool_use',id:'a.1',name:'look',input:'{'},{type:'tool_use',id:'a.1',name:'look'}]},
            {role:'system',content:'Hurry.'},
            {role:'user',content:[{type:'tool_result',tool_use_id:'a.1',content:[@]}]},
            {role:'user',content:[{type:'tool_result',tool_use_id:'a.1',is_error:true}]}]
            """,
            IMAGE);

    JsonNode body = encode(SONNET, prompt);

    assertThat(body.path("system").asText()).isEqualTo("Rules.");
    assertThat(body.get("messages"))
        .isEqualTo(
            json(
                    "{@}",
                    messages(
                        text("-"),
                        "{type:'tool_use',id:'a_1',name:'look',input:{unreadable:'{'}},{type:'tool_use',id:'a_1_2',name:'look',input:{}}",
                        "{type:'tool_result',tool_use_id:'a_1',is_error:false,content:["
                            + IMAGE
                            + "]},"
                            + "{type:'tool_result',tool_use_id:'a_1_2',is_error:true,content:'(no output)'},"
                            + text("<system>\\nHurry.\\n</system>")))
                .get("messages"));
    assertThat(losses.names()).containsExactly("reasoning");
  }

  @Test
  void aSystemTurnKeepsItsRoleWhereTheModelHasOne() {
    Prompt prompt =
        prompt("messages:[{role:'user',content:'hi'},{role:'system',content:'Hurry.'}]");

    assertThat(encode("claude-opus-5", prompt).at("/messages/1"))
        .isEqualTo(json("{role:'system',content:[@]}", text("Hurry.")));
    assertThat(encode("claude-sonnet-5", prompt).path("messages")).hasSize(1);
  }

  @Test
  void aPartialReplyIsContinuedOnlyByModelsThatCan() {
    Prompt prompt = prompt(messages(text("a"), text("It is ")));

    assertThat(encode(SONNET, prompt).at("/messages/1/content/0/text").asText()).isEqualTo("It is");
    assertThat(encode("claude-opus-4-6", prompt).at("/messages/2/role").asText()).isEqualTo("user");
    assertThat(losses.names()).containsExactly("prefill");
  }

  @Test
  void aSchemaIsEnforcedWhereItCanBeAndIsStatedOtherwise() {
    String fields = "@,output_config:{format:{schema:@}}";

    assertThat(encode(SONNET, prompt(fields, HELLO, SCHEMA)).at("/output_config/format/schema"))
        .isEqualTo(
            json(
                "{type:'object',properties:{n:{type:'integer',description:'{\"minimum\":1}'}},required:['n'],additionalProperties:false}"));
    assertThat(encode("claude-3-7-sonnet", prompt(fields, HELLO, SCHEMA)).path("system").asText())
        .isEqualTo("Your final reply is one JSON value and nothing around it. " + json(SCHEMA));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{type:'object'}",
        "{}",
        "{$ref:'#/properties/x'}",
        "{$ref:'#'}",
        "{type:'array'}",
        "{type:'object',properties:{},additionalProperties:{type:'string'}}"
      })
  void aSchemaThatCannotBeClosedIsStatedInWords(String property) {
    JsonNode body =
        encode(
            SONNET,
            prompt("@,output_format:{schema:{type:'object',properties:{x:@}}}", HELLO, property));

    assertThat(body.has("output_config")).isFalse();
    assertThat(body.path("system").asText()).contains(json(property).toString());
  }

  @Test
  void strictToolsBeyondTheLimitAreSentAsOrdinaryOnes() {
    String tools =
        IntStream.range(0, 21)
            .mapToObj(
                i ->
                    "{name:'t"
                        + i
                        + "',strict:true,input_schema:{properties:{},additionalProperties:false}}")
            .collect(Collectors.joining(","));

    JsonNode body = encode(SONNET, prompt("@,tools:[@]", HELLO, tools));

    assertThat(body.path("tools")).hasSize(21);
    assertThat(body.findValues("strict")).hasSize(20);
    assertThat(losses.names()).containsExactly("tools.strict");
  }

  @Test
  void filesGetTheSourceThatTheirBytesNeed() {
    assertThat(
            encode(SONNET, withFile("text/csv", new ContentBlock.MediaSource.Inline("YSxi")))
                .at("/messages/0/content/0/source"))
        .isEqualTo(json("{type:'text',media_type:'text/plain',data:'a,b'}"));
    assertThat(
            encode(SONNET, withFile("image/png", new ContentBlock.MediaSource.Inline("/9j/4AAQ")))
                .at("/messages/0/content/0/source/media_type")
                .asText())
        .isEqualTo("image/jpeg");
    assertThat(encode(SONNET, prompt(messages(PDF))).at("/messages/0/content/0"))
        .isEqualTo(json(PDF));
  }

  @Test
  void contentThatCannotBeCarriedIsRefusedByName() {
    Map.of(
            "audio/wav", withFile("audio/wav", new ContentBlock.MediaSource.Inline("AAAA")),
            "image/heic", withFile("image/heic", new ContentBlock.MediaSource.Inline("AAAA")),
            "not Base64", withFile("text/plain", new ContentBlock.MediaSource.Inline("?")),
            "file-1",
                withFile("image/*", new ContentBlock.MediaSource.Uploaded(ModelApi.CHAT, "file-1")),
            "compaction",
                withBlock(
                    Prompt.Role.ASSISTANT,
                    new ContentBlock.Native(ModelApi.RESPONSES, "compaction", json("{}"))),
            "assistant message", prompt(messages(text("a"), IMAGE)),
            "leave n out", withExtras("{n:2}"))
        .forEach(
            (name, prompt) ->
                assertThatThrownBy(() -> encode(SONNET, prompt))
                    .isInstanceOf(RefusalException.class)
                    .hasMessageContaining(name));
  }

  @Test
  void everyExtraOptionIsSentOrReported() {
    JsonNode body = encode(SONNET, withExtras("{n:1,seed:7,user:'u',service_tier:'default'}"));

    assertThat(body.at("/metadata/user_id").asText()).isEqualTo("u");
    assertThat(body.path("service_tier").asText()).isEqualTo("standard_only");
    assertThat(losses.names()).containsExactly("seed");
  }
}
