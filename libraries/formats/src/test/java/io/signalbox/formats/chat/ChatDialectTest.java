package io.signalbox.formats.chat;

import static io.signalbox.formats.chat.ChatSamples.json;
import static io.signalbox.formats.chat.ChatSamples.raw;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.TranslationLosses;
import io.signalbox.protocol.llm.wire.RawJson;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class ChatDialectTest {
  private final TranslationLosses losses = new TranslationLosses();

  @ParameterizedTest
  @EnumSource(ChatDialect.class)
  void aRequestThatNeedsNoChangeKeepsItsBytes(ChatDialect dialect) {
    RawJson request =
        raw(
            """
            { 'future' : 1.50, 'messages':[{'role':'user','content':[{'type':'image_url','image_url':{'url':'u'}}]},
              {'role':'tool','tool_call_id':'abcdefghi','content':'file'},{'role':'assistant','content':'is_error'}],
              'tools':[{'function':{'parameters':{'properties':{'cache_control':{}}}}}] }
            """);
    assertThat(dialect.adapt(request, losses)).isSameAs(request);
    assertThat(losses.names()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          OPENAI | {'max_tokens':7,'stream_options':{}} | {'max_completion_tokens':7} | ""
          COMPATIBLE | {'max_completion_tokens':7,'cache_control':{}} | {'max_tokens':7,'cache_control':{}} | ""
          GEMINI | {'store':false,'metadata':{'a':'b'}} | {} | metadata
          MISTRAL | {'seed':7,'user':'u','stream':true,'stream_options':{}} | {'random_seed':7,'stream':true} | user
          AZURE | {'tools':[{'cache_control':{'a':1}}],'messages':[{'content':[{'cache_control':{}}]}]} | {'tools':[{}],'messages':[{'content':[{}]}]} | cache_control
          COMPATIBLE | {'messages':[{'role':'developer'},{'thinking_blocks':[1],'is_error':false}]} | {'messages':[{'role':'system'},{'is_error':false}]} | thinking_blocks
          COMPATIBLE | {'messages':[{'thinking_blocks':[{'type':'thinking'}],'is_error':true}]} | {'messages':[{'thinking_blocks':[{'type':'thinking'}],'is_error':true}]} | ""
          OPENAI | {'messages':[{'thinking_blocks':[{'type':'thinking'}],'is_error':true}]} | {'messages':[{}]} | thinking_blocks is_error
          COMPATIBLE | {'model':'gpt-5','max_completion_tokens':7,'messages':[{'role':'developer'}]} | {'model':'gpt-5','max_completion_tokens':7,'messages':[{'role':'developer'}]} | ""
          COMPATIBLE | {'messages':[{'role':'tool','content':[{'type':'image_url'}]}]} | {'messages':[{'role':'tool','content':[{'type':'image_url'}]}]} | ""
          COMPATIBLE | {'model':'gpt-oss','max_completion_tokens':7} | {'model':'gpt-oss','max_tokens':7} | ""
          GEMINI | {'messages':[{'tool_calls':[{},{}]}]} | {'messages':[{'tool_calls':[{'extra_content':{'google':{'thought_signature':'skip_thought_signature_validator'}}},{}]}]} | ""
          MISTRAL | {'messages':[{'reasoning_content':'hm'}]} | {'messages':[{'content':[{'type':'thinking','thinking':[{'type':'text','text':'hm'}]}]}]} | ""
          MISTRAL | {'messages':[{'content':[{'file':{'file_data':'d'}},{'input_audio':{'data':'a'}}]}]} | {'messages':[{'content':[{'type':'document_url','document_url':'d'},{'input_audio':{'data':'a'}}]}]} | ""
          """)
  void aServerGetsTheFormThatItAccepts(
      ChatDialect dialect, String sent, String adapted, String lost) {
    assertThat(dialect.adapt(raw(sent), losses).tree()).isEqualTo(json(adapted));
    assertThat(String.join(" ", losses.names())).isEqualTo(lost);
  }

  @Test
  void mistralGetsShortIdsAndNoUserMessageDirectlyAfterAResult() {
    JsonNode messages =
        ChatDialect.MISTRAL
            .adapt(
                raw(
                    """
                    {'messages':[{'role':'assistant','tool_calls':[{'id':'call_1'}]},
                     {'role':'tool','tool_call_id':'call_1','content':[{'type':'text','text':'Seen'},{'type':'image_url','image_url':{'url':'u'}}]}]}
                    """),
                losses)
            .field("messages");
    assertThat(messages.at("/0/tool_calls/0/id").asText())
        .matches("[a-z0-9]{9}")
        .isEqualTo(messages.at("/1/tool_call_id").asText());
    assertThat(messages.at("/1/content").asText()).startsWith("Seen");
    assertThat(messages.findValuesAsText("role"))
        .containsExactly("assistant", "tool", "assistant", "user");
  }

  @Test
  void aStreamAsksForItsUsageWhereTheServerAllowsIt() {
    RawJson request = raw("{'stream_options':{'include_obfuscation':false}}");
    assertThat(ChatDialect.OPENAI.withStreaming(request).tree())
        .isEqualTo(
            json(
                "{'stream':true,'stream_options':{'include_obfuscation':false,'include_usage':true}}"));
    assertThat(ChatDialect.MISTRAL.withStreaming(request).tree())
        .isEqualTo(json("{'stream':true}"));
  }

  @ParameterizedTest
  @CsvSource({
    "eu.api.openai.com,OPENAI",
    "mine.openai.azure.com,AZURE",
    "notopenai.com,COMPATIBLE"
  })
  void theHostDeterminesTheDialect(String host, ChatDialect dialect) {
    assertThat(ChatDialect.forHost(host)).isEqualTo(dialect);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          {'messages':[{'role':'developer'}]} | unknown variant `developer` | {'messages':[{'role':'system'}]}
          {'messages':[{'is_error':true}]} | property 'is_error' is unsupported | {'messages':[{}]}
          {'stream_options':{}} | stream_options is unknown | {}
          {'max_tokens':7} | Use 'max_completion_tokens' instead. | {'max_completion_tokens':7}
          {'max_completion_tokens':7} | max_completion_tokens is unknown | {'max_tokens':7}
          {'messages':[{'role':'a','reasoning':'hm'}]} | role: property 'reasoning' is unsupported | {'messages':[{'role':'a'}]}
          {'messages':[{'content':[{'cache_control':{}}]}]} | cache_control is not permitted | {'messages':[{'content':[{}]}]}
          {'messages':[{'content':[{'thinking':'hm'},{'text':'a'}]}]} | Reasoning input is not enabled | {'messages':[{'content':'a'}]}
          {'messages':[{'reasoning':'hm'}],'reasoning_effort':'low'} | reasoning_effort is unsupported |
          {'messages':[{'reasoning':'hm'}]} | The reasoning is too long |
          """)
  void aRequestIsAdjustedOnlyIfItsFormWasRejected(
      String sent, String error, @Nullable String adjusted) {
    ObjectNode request = json(sent);
    assertThat(ChatRejections.adjustRejectedRequest(request, error, losses))
        .isEqualTo(Optional.ofNullable(adjusted).map(ChatSamples::json));
    assertThat(request).isEqualTo(json(sent));
  }

  @Test
  void aTranslationGivesUpAnOptionThatTheModelLacks() {
    ObjectNode request = json("{'reasoning_effort':'low','top_p':1}");
    assertThat(
            ChatRejections.adjustRejectedTranslation(request, "Unknown: reasoning_effort", losses))
        .contains(json("{'top_p':1}"));
    assertThat(losses.names()).containsExactly("reasoning_effort");
  }

  @Test
  void aTranslationGetsTheNearestEffortThatTheModelHas() {
    String error =
        "Unsupported value: 'reasoning_effort' does not support 'max'. Supported values are: 'low' and 'high'.";
    assertThat(
            ChatRejections.adjustRejectedTranslation(
                json("{'reasoning_effort':'max'}"), error, losses))
        .contains(json("{'reasoning_effort':'high'}"));
  }

  @Test
  void aTranslationGetsTheReasoningThatTheServerRequires() {
    String messages =
        "{'messages':[{'role':'user'},{'role':'assistant'%s},{'role':'assistant','reasoning_content':'hm'}]}";
    String error =
        "invalid_request_error: The `reasoning_content` in the thinking mode must be passed back to the API.";
    assertThat(
            ChatRejections.adjustRejectedTranslation(json(messages.formatted("")), error, losses))
        .contains(json(messages.formatted(",'reasoning_content':'(left out)'")));
  }
}
