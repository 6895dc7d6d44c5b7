package io.signalbox.formats.gemini;

import static io.signalbox.formats.gemini.GeminiSamples.PROVIDER;
import static io.signalbox.formats.gemini.GeminiSamples.json;
import static io.signalbox.formats.gemini.GeminiSamples.media;
import static io.signalbox.formats.gemini.GeminiSamples.model;
import static io.signalbox.formats.gemini.GeminiSamples.reasoning;
import static io.signalbox.formats.gemini.GeminiSamples.result;
import static io.signalbox.formats.gemini.GeminiSamples.sent;
import static io.signalbox.formats.gemini.GeminiSamples.user;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.CacheMarker;
import io.signalbox.formats.ContentBlock;
import io.signalbox.formats.GenerationOptions;
import io.signalbox.formats.ModelReply;
import io.signalbox.formats.Prompt;
import io.signalbox.formats.PromptTool;
import io.signalbox.formats.TranslationLosses;
import io.signalbox.formats.wire.ProviderTarget;
import io.signalbox.formats.wire.StreamDecoder;
import io.signalbox.formats.wire.StreamDecoder.Release;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.TokenUsage;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class GeminiProviderCodecTest {
  private static final ContentBlock.Text GO = new ContentBlock.Text("Go");
  private static final ContentBlock.ToolCall FIRST = new ContentBlock.ToolCall("c1", "a", "");
  private static final ContentBlock.Media IMAGE =
      media("image/png", new ContentBlock.MediaSource.Inline("AAAA"));

  private final TranslationLosses losses = new TranslationLosses();

  private JsonNode encode(String model, Prompt prompt) {
    return sent(
        PROVIDER.encodeRequest(prompt, new ProviderTarget(model, false, Optional.of(99)), losses));
  }

  private JsonNode encode(String model, Prompt.Turn... turns) {
    return encode(
        model, new Prompt(List.of(), List.of(turns), Prompt.Tools.NONE, GenerationOptions.NONE));
  }

  private static JsonNode chunk(String parts, String fields) {
    return json(
        "{'candidates':[{'content':{'role':'model','parts':[%s]}%s}]}".formatted(parts, fields));
  }

  @Test
  void anotherModelsCallsGetThePlaceholderAndTheirResponsesFollowInOrder() {
    JsonNode request =
        encode(
            "gemini-3-pro-preview",
            new Prompt.Turn(Prompt.Role.SYSTEM, List.of(new ContentBlock.Text("Be brief."))),
            user(GO),
            model(reasoning("Hm.", ModelApi.ANTHROPIC, "s"), FIRST),
            model(new ContentBlock.ToolCall("c2", "b", "[1")),
            user(result("c2", GO, IMAGE), GO),
            user(
                new ContentBlock.ToolResult(
                    "c1", List.of(GO), true, Optional.of(CacheMarker.STANDARD))));
    assertThat(request)
        .isEqualTo(
            json(
                """
        {'systemInstruction':{'parts':[{'text':'Be brief.'}]},'contents':[
          {'role':'user','parts':[{'text':'Go'}]},
          {'role':'model','parts':[
            {'functionCall':{'id':'c1','name':'a','args':{}},'thoughtSignature':'skip_thought_signature_validator'},
            {'functionCall':{'id':'c2','name':'b','args':{'invalid_arguments':'[1'}}}]},
          {'role':'user','parts':[{'functionResponse':{'id':'c1','name':'a','response':{'error':'Go'}}},
            {'functionResponse':{'id':'c2','name':'b','response':{'output':'Go'},
              'parts':[{'inlineData':{'mimeType':'image/png','data':'AAAA'}}]}}]},
          {'role':'user','parts':[{'text':'Go'}]}]}"""));
    assertThat(losses.names()).containsExactly("reasoning", "cache_control");
  }

  @Test
  void anOlderModelGetsAToolsImageAfterTheResponse() {
    JsonNode request =
        encode("gemini-2.5-flash", user(GO), model(FIRST), user(result("c1", IMAGE)));
    assertThat(request.at("/contents/2/parts/0/functionResponse").has("parts")).isFalse();
    assertThat(request.at("/contents/3/parts/1/inlineData/data").asText()).isEqualTo("AAAA");
    assertThat(request.findValues("thoughtSignature")).isEmpty();
  }

  @Test
  void aReplyGoesBackToGeminiAsItWasWritten() {
    String parts =
        """
        {'executableCode':{'language':'PYTHON','code':'1'},'thoughtSignature':'AAAA'},
        {'functionCall':{'name':'a','args':{'n':1}},'thoughtSignature':'BBBB'},
        {'functionCall':{'name':'a','args':{'n':1}}},{'text':'','thoughtSignature':'CCCC'}""";
    ModelReply reply = PROVIDER.decodeReply(chunk(parts, ",'finishReason':'STOP'"));
    assertThat(reply.finish().reason()).isEqualTo(ModelReply.FinishReason.TOOL_CALLS);
    assertThat(reply.toolCalls()).extracting(ContentBlock.ToolCall::id).doesNotHaveDuplicates();
    assertThat(
            encode("gemini-3-flash", new Prompt.Turn(Prompt.Role.ASSISTANT, reply.blocks()))
                .at("/contents/0/parts"))
        .isEqualTo(json("[" + parts + "]"));
  }

  @Test
  void theSameCallInALaterReplyGetsAnotherId() {
    ObjectNode body = (ObjectNode) chunk("{'functionCall':{'name':'a'}}", "");
    List<ContentBlock.ToolCall> first = PROVIDER.decodeReply(body).toolCalls();
    assertThat(PROVIDER.decodeReply(body.deepCopy()).toolCalls()).isEqualTo(first);
    body.putObject("usageMetadata").put("promptTokenCount", 50);
    assertThat(PROVIDER.decodeReply(body).toolCalls()).hasSize(1).isNotEqualTo(first);
  }

  @Test
  void contentOfAnotherProviderIsRefusedByName() {
    Map<String, ContentBlock> refused =
        Map.of(
            "file-1",
                media("image/png", new ContentBlock.MediaSource.Uploaded(ModelApi.CHAT, "file-1")),
            "search_result",
                new ContentBlock.Native(ModelApi.ANTHROPIC, "search_result", json("{}")),
            "c9", result("c9"));
    refused.forEach(
        (name, block) ->
            assertThatThrownBy(() -> encode("gemini-3-flash", user(block)))
                .isInstanceOf(RefusalException.class)
                .hasMessageContaining(name));
  }

  @Test
  void optionsAreSentOrReported() {
    JsonNode schema = json("{'type':'object'}");
    Prompt prompt =
        new Prompt(
            List.of(),
            List.of(
                user(
                    media(
                        "image/*",
                        new ContentBlock.MediaSource.Url("https://example.com/a.png?s=1")))),
            new Prompt.Tools(
                List.of(
                    new PromptTool.Function("a", "Does A.", schema, true, Optional.empty()),
                    new PromptTool.Native(ModelApi.RESPONSES, "web_search", schema)),
                Optional.empty(),
                Optional.of(false)),
            new GenerationOptions(
                Optional.of(10),
                new GenerationOptions.Sampling(
                    Optional.of(0.5), Optional.of(0.9), Optional.of(4), List.of("END")),
                Optional.empty(),
                Optional.of(new GenerationOptions.OutputFormat("r", Optional.of(schema), true)),
                Optional.empty(),
                Map.of(
                    "seed",
                    json("7"),
                    "n",
                    json("1"),
                    "presence_penalty",
                    json("0"),
                    "frequency_penalty",
                    json("0.5"),
                    "store",
                    json("true"))));
    assertThat(encode("gemini-3-flash", prompt))
        .isEqualTo(
            json(
                """
        {'contents':[{'role':'user','parts':[{'fileData':{'mimeType':'image/png','fileUri':'https://example.com/a.png?s=1'}}]}],
         'tools':[{'functionDeclarations':[{'name':'a','description':'Does A.','parametersJsonSchema':{'type':'object'}}]}],
         'toolConfig':{'functionCallingConfig':{'mode':'VALIDATED'}},
         'generationConfig':{'maxOutputTokens':10,'temperature':0.5,'topP':0.9,'topK':4,'stopSequences':['END'],
           'responseMimeType':'application/json','responseJsonSchema':{'type':'object'},'seed':7,'frequencyPenalty':0.5}}"""));
    assertThat(losses.names()).containsExactly("tools.web_search", "parallel_tool_calls", "store");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
      gemini-2.5-flash     | none   | {'thinkingBudget':0}                               |
      gemini-2.5-pro       | none   | {'thinkingBudget':128}                             | thinking.disabled
      gemini-2.5-pro       | medium | {'thinkingBudget':8192,'includeThoughts':true}     |
      gemini-3-flash       | none   | {'thinkingLevel':'MINIMAL'}                        | thinking.disabled
      gemini-3.8-flash     | none   | {'thinkingLevel':'LOW'}                            | thinking.disabled
      gemini-3-pro-preview | medium | {'thinkingLevel':'HIGH','includeThoughts':true}    |
      gemini-pro-latest    | minimal| {'thinkingLevel':'LOW','includeThoughts':true}     |
      gemini-3.5-flash     | xhigh  | {'thinkingLevel':'HIGH','includeThoughts':true}    |
      gemini-2.0-flash     | high   |                                                    | thinking
      """)
  void thinkingIsAskedForInTheFormThatTheModelAccepts(
      String name, String effort, String expected, String loss) {
    GenerationOptions options =
        new GenerationOptions(
            Optional.empty(),
            GenerationOptions.Sampling.NONE,
            Optional.of(
                new GenerationOptions.Thinking(Optional.of(effort), Optional.empty(), true)),
            Optional.empty(),
            Optional.empty(),
            Map.of());
    JsonNode request =
        encode(name, new Prompt(List.of(), List.of(user(GO)), Prompt.Tools.NONE, options));
    assertThat(request.findValue("thinkingConfig"))
        .isEqualTo(expected == null ? null : json(expected));
    assertThat(losses.names()).isEqualTo(Stream.ofNullable(loss).toList());
  }

  @ParameterizedTest
  @CsvSource({
    "STOP,STOP",
    "MAX_TOKENS,LENGTH",
    "CONTINUATION,LENGTH",
    "SAFETY,CONTENT_FILTER",
    "RECITATION,CONTENT_FILTER",
    "SPII,CONTENT_FILTER",
    "MALFORMED_FUNCTION_CALL,ERROR",
    "OTHER,ERROR",
    "NEXT_YEAR,ERROR",
    "'',ERROR"
  })
  void onlyStopCountsAsAWholeReply(String reason, ModelReply.FinishReason expected) {
    assertThat(
            PROVIDER
                .decodeReply(chunk("{'text':'Pay 12'}", ",'finishReason':'" + reason + "'"))
                .finish())
        .isEqualTo(new ModelReply.Finish(expected, reason));
  }

  @Test
  void aBlockedPromptIsACompleteAndFilteredReply() {
    StreamDecoder decoder = PROVIDER.newStreamDecoder();
    assertThat(
            decoder.accept(
                "",
                json("{'promptFeedback':{'blockReason':'JAILBREAK'}}"),
                StreamDecoder.Listener.NONE))
        .isEqualTo(Release.AFTER_JOURNAL);
    assertThat(decoder.isComplete()).isTrue();
    assertThat(PROVIDER.decodeReply(decoder.body()).finish())
        .isEqualTo(new ModelReply.Finish(ModelReply.FinishReason.CONTENT_FILTER, "JAILBREAK"));
  }

  @Test
  void thoughtsAreOutputAndToolPromptsAreInput() {
    assertThat(
            PROVIDER
                .decodeReply(
                    json(
                        """
        {'usageMetadata':{'promptTokenCount':100,'cachedContentTokenCount':60,
          'toolUsePromptTokenCount':11,'candidatesTokenCount':5,'thoughtsTokenCount':20}}"""))
                .usage())
        .isEqualTo(new TokenUsage(111, 60, 0, 0, 25, 20));
  }

  @Test
  void aStreamIsAssembledAndItsCallsAndFinishReasonAreHeld() {
    StreamDecoder decoder = PROVIDER.newStreamDecoder();
    Function<JsonNode, Release> accept = it -> decoder.accept("", it, StreamDecoder.Listener.NONE);
    assertThat(accept.apply(json("{'usageMetadata':{'promptTokenCount':9},'future':1}")))
        .isEqualTo(Release.NOW);
    assertThat(
            accept.apply(
                chunk(
                    "{'text':'H','thought':true},{'text':'A'}",
                    ",'citationMetadata':{'citations':[1]}")))
        .isEqualTo(Release.NOW);
    assertThat(accept.apply(chunk("{'text':'B'}", ",'citationMetadata':{'citations':[2]}")))
        .isEqualTo(Release.NOW);
    assertThat(accept.apply(chunk("{'functionCall':{'name':'a'}}", "")))
        .isEqualTo(Release.AFTER_JOURNAL);
    assertThat(decoder.isComplete()).isFalse();
    assertThat(accept.apply(chunk("{'text':''}", ",'finishReason':'STOP'")))
        .isEqualTo(Release.AFTER_JOURNAL);
    assertThat(accept.apply(json("{'usageMetadata':{'candidatesTokenCount':2}}")))
        .isEqualTo(Release.AFTER_JOURNAL);
    assertThat(decoder.isComplete()).isTrue();
    assertThat(decoder.body())
        .isEqualTo(
            json(
                """
        {'candidates':[{'finishReason':'STOP','citationMetadata':{'citations':[1,2]},'content':{'role':'model',
           'parts':[{'text':'H','thought':true},{'text':'AB'},{'functionCall':{'name':'a'}}]}}],
         'future':1,'usageMetadata':{'promptTokenCount':9,'candidatesTokenCount':2}}"""));
  }

  @Test
  void aStreamIsIncompleteUntilEveryCandidateEndsAndItsErrorIsNotForwarded() {
    StreamDecoder decoder = PROVIDER.newStreamDecoder();
    decoder.accept(
        "",
        json("{'candidates':[{'finishReason':'STOP'},{'index':1}]}"),
        StreamDecoder.Listener.NONE);
    assertThat(decoder.isComplete()).isFalse();
    assertThat(decoder.accept("", json("[{'error':{'code':503}}]"), StreamDecoder.Listener.NONE))
        .isEqualTo(Release.NEVER);
    assertThat(decoder.error()).contains(json("{'error':{'code':503}}"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "[]",
        "'[DONE]'",
        "{'candidates':7,'usageMetadata':[]}",
        "{'candidates':[null,{'content':'x'},{'content':{'parts':[1,null,{},{'functionCall':{}},{'text':null},{'inlineData':{}}]}}]}"
      })
  void aMalformedResponseIsAnErrorAndNoException(String body) {
    StreamDecoder decoder = PROVIDER.newStreamDecoder();
    decoder.accept("", json(body), StreamDecoder.Listener.NONE);
    assertThat(List.of(json(body), decoder.body()))
        .allMatch(
            it -> PROVIDER.decodeReply(it).finish().reason() == ModelReply.FinishReason.ERROR);
  }
}
