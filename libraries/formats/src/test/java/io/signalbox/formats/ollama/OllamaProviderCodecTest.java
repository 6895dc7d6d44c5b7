package io.signalbox.formats.ollama;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.ContentBlock;
import io.signalbox.formats.ModelReply;
import io.signalbox.formats.ModelReply.FinishReason;
import io.signalbox.formats.Prompt;
import io.signalbox.formats.TranslationLosses;
import io.signalbox.formats.chat.ChatClientCodec;
import io.signalbox.formats.wire.ProviderTarget;
import io.signalbox.formats.wire.StreamDecoder;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.llm.TokenUsage;
import io.signalbox.protocol.llm.wire.RawJson;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class OllamaProviderCodecTest {
  private static final String GO = "'messages':[{'role':'user','content':'Go'}]";

  private final OllamaProviderCodec codec = new OllamaProviderCodec();
  private final TranslationLosses losses = new TranslationLosses();

  private static ObjectNode json(String text) {
    return RawJson.scan(text.replace('\'', '"').getBytes(StandardCharsets.UTF_8)).tree();
  }

  private ObjectNode encode(String model, String chatFields) {
    Prompt prompt = new ChatClientCodec().translate(json("{" + chatFields + "}"), losses).prompt();
    return codec.encodeRequest(prompt, new ProviderTarget(model, false, Optional.empty()), losses);
  }

  @Test
  void aConversationWithToolsImagesAndOptionsIsTranslated() {
    ObjectNode body =
        encode(
            "qwen3",
            """
            'messages':[{'role':'developer','content':'Be brief','cache_control':{}},
             {'role':'assistant','reasoning_content':'hm','tool_calls':[{'id':'c1','function':{'name':'look','arguments':'[1]'}}]},
             {'role':'tool','tool_call_id':'c1','is_error':true,'content':[
              {'type':'file','file':{'file_data':'data:text/plain;base64,aGk='}},{'type':'image_url','image_url':{'url':'data:image/png;base64,cGlj'}}]}],
            'tools':[{'function':{'name':'look','strict':true,'parameters':{'type':'object'}}},{'function':{'name':'other'}},{'type':'browser'}],
            'tool_choice':{'function':{'name':'look'}},'max_tokens':777,'temperature':0.25,'stop':'HALT','seed':7,'user':'u',
            'reasoning_effort':'low','response_format':{'type':'json_schema','json_schema':{'schema':{'type':'object'}}}
            """);
    assertThat(body)
        .isEqualTo(
            json(
                """
                {'model':'qwen3','stream':false,'truncate':false,'think':true,'format':{'type':'object'},
                 'messages':[{'role':'system','content':'Be brief'},
                  {'role':'assistant','content':'','thinking':'hm','tool_calls':[{'id':'c1','function':{'name':'look','arguments':{'unreadable':[1]}}}]},
                  {'role':'tool','tool_call_id':'c1','tool_name':'look','content':'hi','images':['cGlj']}],
                 'tools':[{'type':'function','function':{'name':'look','description':'','parameters':{'type':'object'}}}],
                 'options':{'num_predict':777,'num_ctx':8192,'temperature':0.25,'stop':['HALT'],'seed':7}}
                """));
    assertThat(losses.names())
        .containsOnly(
            "cache_control",
            "is_error",
            "tool_choice",
            "tools.strict",
            "tools.browser",
            "reasoning_effort",
            "user");
  }

  @Test
  void theContextFitsThePromptAndAReplyHasNoHiddenLimit() {
    assertThat(encode("m", GO.replace("Go", "word ".repeat(20_000))).path("options"))
        .isEqualTo(json("{'num_ctx':65536}"));
  }

  @Test
  void thinkingIsALevelASwitchOrLeftOutAfterARejection() {
    assertThat(encode("m", GO + ",'reasoning_effort':'none'").path("think").asText())
        .isEqualTo("false");
    ObjectNode body = encode("gpt-oss:20b", GO + ",'reasoning_effort':'xhigh'");
    assertThat(body.path("think").asText()).isEqualTo("high");
    assertThat(
            OllamaProviderCodec.adjustRejectedRequest(body, "m does not support thinking", losses))
        .contains(encode("gpt-oss:20b", GO));
    assertThat(OllamaProviderCodec.adjustRejectedRequest(body, "not found", losses)).isEmpty();
  }

  @Test
  void contentThatOllamaCannotTakeIsRefused() {
    Map.of(
            "address",
                GO.replace(
                    "'Go'", "[{'type':'image_url','image_url':{'url':'https://example.com'}}]"),
            "application/pdf", GO.replace("'Go'", "[{'type':'file','file':{'file_data':'JVBER'}}]"),
            "hologram", GO.replace("'Go'", "[{'type':'hologram'}]"),
            "'n'", GO + ",'n':2")
        .forEach(
            (name, fields) ->
                assertThatThrownBy(() -> encode("m", fields))
                    .isInstanceOf(RefusalException.class)
                    .hasMessageContaining(name));
  }

  @Test
  void aStreamEqualsTheWholeReply() {
    String call = "'tool_calls':[{'function':{'name':'look','arguments':{'n':1}}}]";
    String end = "'done':true,'done_reason':'stop','prompt_eval_count':7,'eval_count':3";
    StreamDecoder decoder = codec.newStreamDecoder();
    List<StreamDecoder.Release> releases =
        Stream.of(
                "{'message':{'content':'Good ','thinking':'hm'},'done':false}",
                "{'message':{'content':'day'," + call + "},'done':false}")
            .map(it -> decoder.accept("", json(it), StreamDecoder.Listener.NONE))
            .toList();
    assertThat(releases)
        .containsExactly(StreamDecoder.Release.NOW, StreamDecoder.Release.AFTER_JOURNAL);
    assertThat(decoder.isComplete()).isFalse();
    assertThat(codec.decodeReply(decoder.body()).finish().reason()).isEqualTo(FinishReason.ERROR);

    decoder.accept("", json("{'message':{'content':''}," + end + "}"), StreamDecoder.Listener.NONE);
    assertThat(decoder.isComplete()).isTrue();
    assertThat(decoder.body())
        .isEqualTo(
            json("{'message':{'content':'Good day','thinking':'hm'," + call + "}," + end + "}"));
    ModelReply reply = codec.decodeReply(decoder.body());
    assertThat(reply.blocks())
        .startsWith(
            new ContentBlock.Reasoning("hm", Optional.empty()), new ContentBlock.Text("Good day"));
    assertThat(reply.toolCalls().getFirst().id()).isNotEmpty();
    assertThat(reply.toolCalls().getFirst().arguments()).isEqualTo("{\"n\":1}");
    assertThat(reply.finish().reason()).isEqualTo(FinishReason.TOOL_CALLS);
    assertThat(reply.usage()).isEqualTo(TokenUsage.of(7, 3));
  }

  @Test
  void anErrorLineIsNeverReleased() {
    StreamDecoder decoder = codec.newStreamDecoder();
    assertThat(decoder.accept("", json("{'error':'gone'}"), StreamDecoder.Listener.NONE))
        .isEqualTo(StreamDecoder.Release.NEVER);
    assertThat(decoder.error()).contains(json("{'error':'gone'}"));
  }
}
