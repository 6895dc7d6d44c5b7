package io.signalbox.formats.codec;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.Citation;
import io.signalbox.formats.ModelReply;
import io.signalbox.formats.ReasoningSignature;
import io.signalbox.formats.TranslationLosses;
import io.signalbox.formats.bedrock.BedrockProviderCodec;
import io.signalbox.formats.wire.ClientTranslation;
import io.signalbox.formats.wire.ReplyStreamer;
import io.signalbox.formats.wire.ResponseIdentity;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.wire.RawJson;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Citations and the records of hosted tools reach a client of another API or are reported. */
class ReplyCitationsTest {
  private static final ResponseIdentity IDENTITY = new ResponseIdentity("1", "m", Instant.EPOCH);
  private static final String URL = "https://example.org/tides";

  /** In each reply, the source supports "Tide at six." after three code points of six bytes. */
  private static final Map<ModelApi, String> REPLIES =
      Map.of(
          ModelApi.CHAT,
          """
          {'choices':[{'finish_reason':'stop','message':{'content':'🌊: Tide at six.','annotations':[
            {'type':'url_citation','url_citation':{'url':'URL','title':'T','start_index':3,'end_index':15}}]}}]}
          """,
          ModelApi.RESPONSES,
          """
          {'status':'completed','output':[{'type':'web_search_call'},{'type':'message','content':[
            {'type':'output_text','text':'🌊: '},{'type':'output_text','text':'Tide at six.','annotations':[
              {'type':'url_citation','url':'URL','title':'T','start_index':0,'end_index':12}]}]}]}
          """,
          ModelApi.ANTHROPIC,
          """
          {'stop_reason':'end_turn','content':[{'type':'text','text':'🌊: '},
            {'type':'text','text':'Tide at six.','citations':[{'url':'URL','title':'T'}]}]}
          """,
          ModelApi.GEMINI,
          """
          {'candidates':[{'finishReason':'STOP','content':{'parts':[{'text':'🌊: Tide at six.'}]},'groundingMetadata':{
            'groundingChunks':[{'web':{'uri':'URL','title':'T'}}],
            'groundingSupports':[{'segment':{'startIndex':6,'endIndex':18},'groundingChunkIndices':[0,7]}]}}]}
          """);

  private final TranslationLosses losses = new TranslationLosses();

  private static ObjectNode json(String text) {
    return RawJson.scan(
            text.replace('\'', '"').replace("URL", URL).getBytes(StandardCharsets.UTF_8))
        .tree();
  }

  private static ModelReply reply(ModelApi api) {
    return ClientResponses.decode(api, json(REPLIES.getOrDefault(api, "{}")));
  }

  private ClientTranslation translation(ModelApi client) {
    String request =
        client == ModelApi.GEMINI
            ? "{'contents':[{'parts':[{'text':'Go'}]}]}"
            : client == ModelApi.RESPONSES
                ? "{'input':'Go'}"
                : "{'max_tokens':9,'messages':[{'role':'user','content':'Go'}]}";
    return ClientCodecs.of(client).translate(json(request), losses);
  }

  @ParameterizedTest
  @EnumSource(names = {"CHAT", "RESPONSES", "ANTHROPIC", "GEMINI"})
  void aUrlCitationIsReadAndWrittenInEveryApi(ModelApi api) {
    assertThat(reply(api).citations()).containsExactly(new Citation(URL, "T", "", 3, 15));
    ModelReply reply = reply(ModelApi.CHAT);
    assertThat(
            ClientResponses.decode(api, translation(api).encodeReply(IDENTITY, reply)).citations())
        .containsExactly(new Citation(URL, "T", "", api == ModelApi.ANTHROPIC ? 0 : 3, 15));
    assertThat(new ReplyStreamer(translation(api).newStreamEncoder(IDENTITY)).finish(reply))
        .contains(URL);
    assertThat(losses.names()).isEmpty();
  }

  @Test
  void bedrockCitesWebPagesAndDocuments() {
    String body =
        """
        {'output':{'message':{'content':[{'text':'a'},{'citationsContent':{'content':[{'text':'bc'}],
          'citations':[{'title':'T','location':{'web':{'url':'URL'}}},{'location':{'documentPage':{}}}]}}]}}}
        """;
    assertThat(new BedrockProviderCodec().decodeReply(json(body)).citations())
        .containsExactly(new Citation(URL, "T", "", 1, 3), new Citation("", "", "", 1, 3));
  }

  @ParameterizedTest
  @EnumSource(names = {"CHAT", "RESPONSES", "ANTHROPIC", "GEMINI"})
  void aCitationOfADocumentIsReported(ModelApi client) {
    translation(client)
        .encodeReply(
            IDENTITY,
            reply(ModelApi.CHAT).withCitations(List.of(new Citation("", "Report", "", 0, 1))));
    assertThat(losses.names()).containsExactly("output.citations");
  }

  @ParameterizedTest
  @EnumSource(names = {"ANTHROPIC", "GEMINI"})
  void theRecordOfAHostedToolIsReportedInAStream(ModelApi client) {
    new ReplyStreamer(translation(client).newStreamEncoder(IDENTITY))
        .finish(reply(ModelApi.RESPONSES));
    assertThat(losses.names()).containsExactly("output.web_search_call");
  }

  @Test
  void citationsOfATextBlockThatHasEndedAreReported() {
    ReplyStreamer streamer =
        new ReplyStreamer(translation(ModelApi.ANTHROPIC).newStreamEncoder(IDENTITY));
    streamer.onText(reply(ModelApi.CHAT).text());
    streamer.onReasoning("Hm");
    assertThat(streamer.finish(reply(ModelApi.CHAT))).doesNotContain(URL);
    assertThat(losses.names()).containsExactly("output.citations");
  }

  @Test
  void anthropicNeverGetsBackACitationThatItDidNotIssue() {
    ObjectNode request = json("{}");
    request
        .putArray("messages")
        .add(translation(ModelApi.ANTHROPIC).encodeReply(IDENTITY, reply(ModelApi.CHAT)));
    assertThat(request.toString()).contains(ReasoningSignature.WRAPPED_PREFIX);
    ClientCodecs.of(ModelApi.ANTHROPIC).removeForeignReasoning(request);
    assertThat(request.at("/messages/0/content"))
        .isEqualTo(json("{'a':[{'type':'text','text':'🌊: Tide at six.'}]}").get("a"));
  }
}
