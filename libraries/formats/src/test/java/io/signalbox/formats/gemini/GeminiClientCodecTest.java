package io.signalbox.formats.gemini;

import static io.signalbox.formats.gemini.GeminiSamples.CLIENT;
import static io.signalbox.formats.gemini.GeminiSamples.HELLO;
import static io.signalbox.formats.gemini.GeminiSamples.IDENTITY;
import static io.signalbox.formats.gemini.GeminiSamples.json;
import static io.signalbox.formats.gemini.GeminiSamples.media;
import static io.signalbox.formats.gemini.GeminiSamples.model;
import static io.signalbox.formats.gemini.GeminiSamples.prompt;
import static io.signalbox.formats.gemini.GeminiSamples.raw;
import static io.signalbox.formats.gemini.GeminiSamples.reasoning;
import static io.signalbox.formats.gemini.GeminiSamples.reply;
import static io.signalbox.formats.gemini.GeminiSamples.result;
import static io.signalbox.formats.gemini.GeminiSamples.sent;
import static io.signalbox.formats.gemini.GeminiSamples.translation;
import static io.signalbox.formats.gemini.GeminiSamples.user;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.ContentBlock;
import io.signalbox.formats.ModelReply;
import io.signalbox.formats.Prompt;
import io.signalbox.formats.PromptTool;
import io.signalbox.formats.ReasoningSignature;
import io.signalbox.formats.TranslationLosses;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.TokenUsage;
import io.signalbox.protocol.llm.wire.RawJson;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class GeminiClientCodecTest {
  private static final ContentBlock.ToolCall CALL = new ContentBlock.ToolCall("c1", "ls", "{}");

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'generationConfig':{'maxOutputTokens':900}}",
        "{'generation_config':{'max_output_tokens':'900'}}",
        "{'generation_config':{'maxOutputTokens':9e2}}",
        "{'generationConfig':{'max_outputTokens':900}}"
      })
  void theOutputLimitIsReadAndReplacedInEverySpelling(String request) {
    assertThat(CLIENT.maxOutputTokens(raw(request))).contains(900);
    RawJson limited = CLIENT.withMaxOutputTokens(raw(request), 50);
    assertThat(CLIENT.maxOutputTokens(limited)).contains(50);
    assertThat(limited.names()).isEqualTo(raw(request).names());
  }

  @Test
  void anOutputLimitIsAddedWhereThereIsNone() {
    assertThat(CLIENT.maxOutputTokens(raw("{'generationConfig':null}"))).isEmpty();
    assertThat(CLIENT.withMaxOutputTokens(raw("{'future':1}"), 5).tree())
        .isEqualTo(json("{'future':1,'generationConfig':{'maxOutputTokens':5}}"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'generationConfig':{'maxOutputTokens':1},'generation_config':{}}",
        "{'generationConfig':{'maxOutputTokens':1,'max_output_tokens':9000}}",
        "{'generationConfig':[{'maxOutputTokens':9000}]}",
        "{'generationConfig':{'maxOutputTokens':4294967297}}",
        "{'generationConfig':{'maxOutputTokens':-1}}",
        "{'generationConfig':{'maxOutputTokens':'many'}}",
        "{'systemInstruction':{},'system_instruction':{}}"
      })
  void anAmbiguousRequestIsRefusedBeforeItIsForwarded(String request) {
    assertThatThrownBy(() -> CLIENT.maxOutputTokens(raw(request)))
        .isInstanceOf(RefusalException.class);
  }

  @Test
  void everyToolThatTheClientDoesNotExecuteIsHosted() {
    assertThat(
            CLIENT.hostedTools(
                raw(
                    """
        {'tools':[{'function_declarations':[],'google_search':{}},{'codeExecution':{}},
          {'urlContext':{},'computerUse':{},'fileSearch':null},{'nextYear':{}}],
         'cached_content':'cachedContents/1'}""")))
        .containsExactly(
            "google_search", "code_execution", "url_context", "next_year", "cached_content");
    assertThat(CLIENT.hostedTools(raw("{'tools':{'googleSearch':{}}}")))
        .containsExactly("google_search");
    assertThat(CLIENT.hostedTools(raw("{'tools':[{'functionDeclarations':[]}]}"))).isEmpty();
    assertThatThrownBy(() -> CLIENT.hostedTools(raw("{'tools':[[{'googleSearch':{}}]]}")))
        .hasMessageContaining("'tools[]' must be an object");
  }

  @Test
  void snakeCaseAndSingleObjectsMeanTheSameAsCamelCaseAndLists() {
    Prompt lenient =
        prompt(
            """
        {'system_instruction':{'parts':{'text':'Be brief.'}},
         'contents':{'parts':{'inline_data':{'mime_type':'image/png','data':'-_8'}}},
         'tools':{'function_declarations':{'name':'ls'}},
         'tool_config':{'function_calling_config':{'mode':'any','allowed_function_names':'ls'}},
         'generation_config':{'top_k':40.0,'stop_sequences':'END','presence_penalty':0.5,
           'thinking_config':{'thinking_budget':'512'}}}""");
    assertThat(lenient)
        .isEqualTo(
            prompt(
                """
        {'systemInstruction':{'parts':[{'text':'Be brief.'}]},
         'contents':[{'role':'user','parts':[{'inlineData':{'mimeType':'image/png','data':'+/8='}}]}],
         'tools':[{'functionDeclarations':[{'name':'ls'}]}],
         'toolConfig':{'functionCallingConfig':{'mode':'ANY','allowedFunctionNames':['ls']}},
         'generationConfig':{'topK':40,'stopSequences':['END'],'presencePenalty':0.5,
           'thinkingConfig':{'thinkingBudget':512}}}"""));
    assertThat(lenient.turns())
        .containsExactly(user(media("image/png", new ContentBlock.MediaSource.Inline("+/8="))));
    assertThat(lenient.tools().choice()).contains(new Prompt.ToolChoice.Named("ls"));
    assertThat(lenient.options().extras()).containsOnlyKeys("presence_penalty");
    assertThat(lenient.options().thinking().orElseThrow().budgetTokens()).contains(512);
  }

  @Test
  void anOpenApiSchemaBecomesAJsonSchema() {
    Prompt prompt =
        prompt(
            "{"
                + HELLO
                + """
        ,'tools':[{'functionDeclarations':[{'name':'f','parameters':{'type':'OBJECT',
          'property_ordering':['type','max_size'],'required':'type','defs':{'Id':{'type':'STRING'}},
          'properties':{
            'max_size':{'type':'INTEGER','format':'enum','enum':['1','2'],'nullable':true},
            'owner':{'ref':'#/defs/Id','nullable':true},
            'type':{'type':'ARRAY','min_items':'1','example':['A'],
              'items':{'any_of':[{'type':'STRING'}],'nullable':true}}}}}]}]}""");
    JsonNode schema = ((PromptTool.Function) prompt.tools().offered().getFirst()).parameters();
    assertThat(sent(schema))
        .isEqualTo(
            json(
                """
        {'type':'object','required':['type'],'$defs':{'Id':{'type':'string'}},'properties':{
          'type':{'type':'array','minItems':1,'examples':[['A']],
            'items':{'anyOf':[{'type':'string'},{'type':'null'}]}},
          'max_size':{'type':['integer','null'],'enum':[1,2,null]},
          'owner':{'anyOf':[{'$ref':'#/$defs/Id'},{'type':'null'}]}}}"""));
    assertThat(schema.get("properties").fieldNames())
        .toIterable()
        .containsExactly("type", "max_size", "owner");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "'responseMimeType':'application/json','responseJsonSchema':%s",
        "'responseMimeType':'application/json','responseSchema':%s",
        "'responseFormat':[{'text':{'mimeType':'APPLICATION_JSON','schema':%s}}]"
      })
  void theTypesOfAResponseSchemaAreLowerCased(String fields) {
    String schema = "{'type':'OBJECT','properties':{'score':{'type':'INTEGER'}}}";
    Prompt prompt = prompt("{" + HELLO + ",'generationConfig':{" + fields.formatted(schema) + "}}");
    assertThat(prompt.options().format().orElseThrow().schema())
        .contains(json(schema.toLowerCase(Locale.ROOT)));
  }

  @Test
  void callsWithoutIdsGetStableIdsAndArePairedByNameAndOrder() {
    String round =
        """
        {'role':'model','parts':[{'functionCall':{'name':'a'}},{'functionCall':{'name':'b'}},
          {'functionCall':{'name':'a'}}]},
        {'parts':[{'functionResponse':{'name':'b','response':{'error':'No.'}}},
          {'functionResponse':{'name':'a','id':'made-by-client','response':{'output':'first'}}},
          {'functionResponse':{'name':'a','response':{'n':2}}}]}""";
    List<Prompt.Turn> once = prompt("{'contents':[" + round + "]}").turns();
    List<Prompt.Turn> twice = prompt("{'contents':[" + round + "," + round + "]}").turns();
    List<String> ids =
        twice.stream()
            .flatMap(it -> it.blocks().stream())
            .flatMap(
                it ->
                    it instanceof ContentBlock.ToolCall call
                        ? Stream.of(call.id())
                        : Stream.empty())
            .toList();
    assertThat(twice.subList(0, 2)).isEqualTo(once);
    assertThat(ids).hasSize(6).doesNotHaveDuplicates().allMatch(it -> it.matches("\\w{1,40}"));
    assertThat(twice.get(3).blocks())
        .containsExactly(
            new ContentBlock.ToolResult(
                ids.get(4), List.of(new ContentBlock.Text("No.")), true, Optional.empty()),
            result(ids.get(3), new ContentBlock.Text("first")),
            result(ids.get(5), new ContentBlock.Text("{\"n\":2}")));
  }

  @Test
  void responsesWithIdsMayComeInAnyOrderAndARepeatedIdIsReplaced() {
    String round =
        """
        {'role':'model','parts':[{'functionCall':{'name':'a','id':'1'}},{'functionCall':{'name':'a','id':'2'}}]},
        {'parts':[{'functionResponse':{'name':'a','id':'2'}},{'functionResponse':{'name':'a','id':'1'}}]}""";
    List<Prompt.Turn> turns = prompt("{'contents':[" + round + "," + round + "]}").turns();
    assertThat(turns.get(1)).isEqualTo(user(result("2"), result("1")));
    String replaced = ((ContentBlock.ToolCall) turns.get(2).blocks().getLast()).id();
    assertThat(replaced).isNotIn("1", "2");
    assertThat(turns.get(3).blocks()).startsWith(result(replaced));
  }

  @Test
  void optionsWithoutACounterpartAreReported() {
    TranslationLosses losses = new TranslationLosses();
    Prompt prompt =
        CLIENT
            .translate(
                json(
                    """
        {'contents':{'parts':{'fileData':{'fileUri':'gs://b/a.mp4'},'videoMetadata':{'fps':1}}},
         'safety_settings':[],'tools':{'functionDeclarations':[{'name':'a'},{'name':'b'}],'googleSearch':{}},
         'toolConfig':{'functionCallingConfig':{'mode':'VALIDATED','allowedFunctionNames':['b']}},
         'generationConfig':{'candidateCount':2,'responseLogprobs':true}}"""),
                losses)
            .prompt();
    assertThat(losses.names())
        .containsExactlyInAnyOrder(
            "safetySettings",
            "parts.videoMetadata",
            "functionCallingConfig.mode",
            "generationConfig.candidateCount",
            "generationConfig.responseLogprobs");
    assertThat(prompt.tools().offered())
        .hasSize(2)
        .first()
        .hasFieldOrPropertyWithValue("name", "b");
    assertThat(prompt.turns())
        .containsExactly(
            user(
                media(
                    "video/mp4",
                    new ContentBlock.MediaSource.Uploaded(ModelApi.GEMINI, "gs://b/a.mp4"))));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
      'cachedContent':'cachedContents/1'                                | cachedContent
      'continuation_token':'AAAA'                                       | continuationToken
      'contents':[]                                                     | contents
      'contents':{'role':'narrator'}                                    | narrator
      'contents':{'parts':{'inlineData':{},'inline_data':{}}}           | inline_data
      'contents':{'parts':{'inlineData':{},'fileData':{}}}              | fileData
      'contents':{'parts':{'functionResponse':{'name':'ls'}}}           | ls
      'systemInstruction':{'parts':{'inlineData':{}}}                   | inlineData
      'tools':{'functionDeclarations':{}}                               | name
      'toolConfig':{'functionCallingConfig':{'mode':'SOME'}}            | SOME
      'generationConfig':{'responseModalities':['IMAGE']}               | responseModalities
      'generationConfig':{'responseMimeType':'text/x.enum'}             | text/x.enum
      'generationConfig':{'responseSchema':{},'responseJsonSchema':{}}  | responseSchema
      """)
  void aRequestThatCannotBeTranslatedIsRefusedByName(String field, String name) {
    String request = "{" + field + (field.startsWith("'contents'") ? "" : "," + HELLO) + "}";
    assertThatThrownBy(() -> prompt(request))
        .isInstanceOf(RefusalException.class)
        .hasMessageContaining("'" + name + "'");
  }

  @Test
  void aThinkingLevelIsPassedOnWhateverItsName() {
    String request =
        "{'generationConfig':{'thinkingConfig':{'thinkingLevel':'XHIGH'}}," + HELLO + "}";
    assertThat(prompt(request).options().thinking().orElseThrow().effort()).contains("xhigh");
  }

  @Test
  void foreignReasoningIsRemovedBeforeAHistoryGoesToGemini() {
    String foreign = GeminiSignatures.pack(List.of(reasoning("Hm.", ModelApi.ANTHROPIC, "s")));
    String own =
        "{'role':'model','parts':[{'text':'Hm.','thought':true},{'text':'','thoughtSignature':'AAAA'}]}";
    ObjectNode request =
        raw("""
        {'contents':[%s,{'parts':{'text':'Go'}},
          {'role':'model','parts':[{'text':'Hm.','thought':true}]},
          {'role':'model','parts':[{'text':'Look:','thought_signature':'%s'},
            {'functionCall':{'name':'ls'}},{'thoughtSignature':'%2$s'}]}]}"""
                .formatted(own, foreign))
            .tree();
    CLIENT.removeForeignReasoning(request);
    assertThat(foreign).startsWith(ReasoningSignature.WRAPPED_PREFIX);
    assertThat(request)
        .isEqualTo(
            json(
                """
        {'contents':[%s,{'parts':{'text':'Go'}},{'role':'model','parts':[{'text':'Look:'},
          {'functionCall':{'name':'ls'},'thoughtSignature':'skip_thought_signature_validator'}]}]}"""
                    .formatted(own)));
  }

  @Test
  void thePlaceholderIsNotTakenForASignature() {
    assertThat(
            prompt(
                    """
        {'contents':{'role':'model','parts':{'functionCall':{'id':'c1','name':'ls'},
          'thoughtSignature':'skip_thought_signature_validator'}}}""")
                .turns())
        .containsExactly(model(CALL));
  }

  @Test
  void aReplyHasItsPartsAndCountsThoughtsSeparately() {
    ModelReply reply =
        new ModelReply(
            "msg",
            "claude",
            List.of(
                new ContentBlock.Reasoning("Hm.", Optional.empty()),
                reasoning("", ModelApi.GEMINI, "AAAA"),
                CALL),
            new ModelReply.Finish(ModelReply.FinishReason.TOOL_CALLS, "tool_use"),
            new TokenUsage(100, 60, 10, 0, 30, 20));
    assertThat(sent(translation(true).encodeReply(IDENTITY, reply)))
        .isEqualTo(
            json(
                """
        {'candidates':[{'index':0,'finishReason':'STOP','content':{'role':'model','parts':[
           {'text':'Hm.','thought':true},
           {'functionCall':{'id':'c1','name':'ls','args':{}},'thoughtSignature':'AAAA'}]}}],
         'modelVersion':'claude','responseId':'r1','usageMetadata':{'promptTokenCount':100,
           'cachedContentTokenCount':60,'candidatesTokenCount':10,'thoughtsTokenCount':20,'totalTokenCount':130}}"""));
    assertThat(translation(false).encodeReply(IDENTITY, reply).toString()).doesNotContain("Hm.");
  }

  @ParameterizedTest
  @CsvSource({
    "TOOL_CALLS,MALFORMED_FUNCTION_CALL",
    "LENGTH,MAX_TOKENS",
    "CONTENT_FILTER,SAFETY",
    "REFUSAL,SAFETY",
    "PAUSED,OTHER",
    "ERROR,OTHER"
  })
  void anIncompleteReplyNeverEndsWithStop(ModelReply.FinishReason reason, String expected) {
    JsonNode body =
        translation(false)
            .encodeReply(
                IDENTITY, reply(reason, new ContentBlock.ToolCall("c1", "pay", "{\"amount\":12")));
    assertThat(body.at("/candidates/0/finishReason").asText()).isEqualTo(expected);
    assertThat(body.findValues("functionCall")).isEmpty();
  }

  @Test
  void anErrorIsSentAsAnEventAndAsBareJsonWithAnHttpStatus() {
    String error = "{\"error\":{\"message\":\"Broken.\",\"code\":500}}";
    assertThat(CLIENT.errorEvents(json("{'id':1,'error':{'message':'Broken.','code':'x'}}")))
        .isEqualTo("data: " + error + "\n\n" + error + "\n");
    assertThat(CLIENT.errorEvents(json("{'error':{'code':429}}"))).contains("429");
    assertThat(CLIENT.keepAlive(true)).isNotEmpty().isBlank();
  }
}
