package io.signalbox.formats.codec;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.ContentBlock;
import io.signalbox.formats.ModelReply;
import io.signalbox.formats.TranslationLosses;
import io.signalbox.formats.bedrock.BedrockProviderCodec;
import io.signalbox.formats.chat.ChatCompletions;
import io.signalbox.formats.gemini.GeminiProviderCodec;
import io.signalbox.formats.responses.ResponsesProviderCodec;
import io.signalbox.formats.wire.ProviderCodec;
import io.signalbox.formats.wire.ProviderTarget;
import io.signalbox.formats.wire.ResponseIdentity;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.TokenUsage;
import io.signalbox.protocol.llm.wire.RawJson;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Rare forms of requests and replies that a translation must neither invent nor hide. */
class CrossApiLossesTest {
  private static ObjectNode json(String text) {
    return RawJson.scan(text.replace('\'', '"').getBytes(StandardCharsets.UTF_8)).tree();
  }

  private static List<String> lost(ModelApi client, String request, ProviderCodec provider) {
    TranslationLosses losses = new TranslationLosses();
    provider.encodeRequest(
        ClientCodecs.of(client).translate(json(request), losses).prompt(),
        new ProviderTarget("m", false, Optional.empty()),
        losses);
    return losses.names();
  }

  @Test
  void emptyPlaceholdersAreNotToolCalls() {
    ModelReply plain =
        ClientResponses.decode(
            ModelApi.CHAT,
            json("{'choices':[{'message':{'content':'a','function_call':{'name':''}}}]}"));
    assertThat(plain.toolCalls()).isEmpty();
    assertThat(plain.finish().reason()).isEqualTo(ModelReply.FinishReason.STOP);
    String call = "{'id':'c','custom':{'name':''},'function':{'name':'f','arguments':'{}'}}";
    assertThat(
            ClientResponses.decode(
                    ModelApi.CHAT, json("{'choices':[{'message':{'tool_calls':[" + call + "]}}]}"))
                .toolCalls())
        .containsExactly(new ContentBlock.ToolCall("c", "f", "{}"));
  }

  @Test
  void theTokensOfAnAdvisorAreCounted() {
    String body =
        """
        {'usage':{'input_tokens':10,'output_tokens':1,'iterations':[{'type':'message','input_tokens':10,'output_tokens':1},
          {'type':'advisor_message','input_tokens':20,'output_tokens':2}]}}
        """;
    assertThat(ClientResponses.decode(ModelApi.ANTHROPIC, json(body)).usage())
        .isEqualTo(TokenUsage.of(30, 3));
  }

  @Test
  void cachedTokensThatExceedThePromptAreCountedBesideIt() {
    String body =
        "{'usage':{'prompt_tokens':10,'completion_tokens':2,'total_tokens':12,'prompt_tokens_details':{'cached_tokens':90}}}";
    TokenUsage usage = ClientResponses.decode(ModelApi.CHAT, json(body)).usage();
    assertThat(usage).isEqualTo(new TokenUsage(100, 90, 0, 0, 2, 0));
    assertThat(
            ChatCompletions.normalize(
                    json(body), new ResponseIdentity("1", "m", Instant.EPOCH), usage)
                .get("usage"))
        .isEqualTo(json(body).get("usage"));
  }

  @Test
  void toolsThatBedrockCannotForbidAreReported() {
    String request =
        "{'input':'a','tools':[{'type':'function','name':'f','strict':false}],'tool_choice':'none'}";
    assertThat(lost(ModelApi.RESPONSES, request, new BedrockProviderCodec()))
        .containsExactly("tool_choice.none");
  }

  @Test
  void aCacheMarkerOfTheWholeRequestIsReported() {
    String request =
        "{'cache_control':{'type':'ephemeral'},'messages':[{'role':'user','content':'a'}]}";
    assertThat(lost(ModelApi.ANTHROPIC, request, new ResponsesProviderCodec()))
        .containsExactly("cache_control");
  }

  @Test
  void reasoningWithoutASignatureIsReportedForGemini() {
    String request =
        """
        {'messages':[{'role':'user','content':'a'},{'role':'assistant','content':'b','reasoning_content':'hm'},
          {'role':'user','content':'c'}]}
        """;
    assertThat(lost(ModelApi.CHAT, request, new GeminiProviderCodec()))
        .containsExactly("reasoning");
  }

  @Test
  void toolsThatAreNotAllowedAreReported() {
    String responses =
        """
        {'input':'a','tools':[{'type':'function','name':'f'}],'tool_choice':{'type':'allowed_tools','tools':[]}}
        """;
    String chat =
        """
        {'messages':[{'role':'user','content':'a'}],'tools':[{'type':'function','function':{'name':'f'}}],
         'tool_choice':{'type':'allowed_tools','allowed_tools':{'mode':'auto','tools':[]}}}
        """;
    assertThat(lost(ModelApi.RESPONSES, responses, new GeminiProviderCodec()))
        .containsExactly("tool_choice.allowed_tools");
    assertThat(lost(ModelApi.CHAT, chat, new GeminiProviderCodec()))
        .containsExactly("tool_choice.allowed_tools");
  }
}
