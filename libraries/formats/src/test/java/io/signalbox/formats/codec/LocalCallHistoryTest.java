package io.signalbox.formats.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.wire.ClientRequest;
import io.signalbox.protocol.llm.wire.RawJson;
import io.signalbox.protocol.local.LocalToolCall;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LocalCallHistoryTest {

  private static final String DENIED =
      "{'role':'assistant','tool_calls':[{'id':'signalbox_denied_1',"
          + "'function':{'name':'signalbox_denied'}}]},"
          + "{'role':'tool','tool_call_id':'signalbox_denied_1','content':'No such tool'},";

  private static ClientRequest request(ModelApi api, String body) {
    return new ClientRequest(api, "m", false, RawJson.of(ReplyRewriterTest.json(body)), Map.of());
  }

  private static ClientRequest chat(String messages) {
    return request(ModelApi.CHAT, "{'messages':[" + messages + "{'role':'user','content':'x'}]}");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          CHAT | false | {'messages':[{'role':'tool','tool_call_id':'old'},\
            {'role':'assistant','tool_calls':[{'id':'a','function':{'name':'ls'}}]},\
            {'role':'tool','tool_call_id':'a','content':'x'},{'role':'user','content':'x'}]}
          RESPONSES | false | {'input':[{'type':'function_call_output','call_id':'old'},\
            {'type':'custom_tool_call','call_id':'a','name':'ls'},{'role':'assistant'},\
            {'type':'custom_tool_call_output','call_id':'a','output':'x'}]}
          ANTHROPIC | true | {'messages':[\
            {'role':'assistant','content':[{'type':'tool_use','id':'a','name':'ls'}]},\
            {'content':[{'type':'tool_result','tool_use_id':'a','is_error':true}],'role':'user'}]}
          GEMINI | true | {'contents':[{'role':'model','parts':[]},\
            {'parts':[{'functionResponse':{'id':'a','name':'ls','response':{'error':'x'}}}]}]}
          """)
  void onlyTheResultsAfterTheLastReplyAreNew(ModelApi api, boolean isError, String body) {
    assertThat(LocalCallHistory.newResults(request(api, body)))
        .extracting(it -> List.<Object>of(it.id(), it.name().orElseThrow(), it.isError()))
        .containsExactly(List.of("a", "ls", isError));
  }

  @Test
  void theOnlyMessageOfAContinuedThreadHasResults() {
    String body =
        "{'thread':{'type':'continue'},'messages':[{'role':'user','content':[{'type':'tool_result','tool_use_id':'a'}]}]}";
    assertThat(LocalCallHistory.newResults(request(ModelApi.ANTHROPIC, body))).hasSize(1);
  }

  @Test
  void theErrorForAPlaceholderIsNoResult() {
    assertThat(LocalCallHistory.newResults(chat(DENIED))).isEmpty();
  }

  @Test
  void aCodingAgentContinuesAfterThreeDenialsInARowAtMost() {
    String allowed = "{'role':'assistant','tool_calls':[{'function':{'name':'ls'}}]},";
    String ended = "{'role':'assistant','content':'" + ReplyRewriter.TURN_ENDED + "'},";
    assertThat(LocalCallHistory.sequel(chat(DENIED.repeat(3))))
        .isEqualTo(ReplyRewriter.Sequel.GIVE_UP);
    for (String between : List.of(allowed, ended)) {
      assertThat(LocalCallHistory.sequel(chat(DENIED.repeat(3) + between + DENIED.repeat(2))))
          .isEqualTo(ReplyRewriter.Sequel.CONTINUE);
    }
  }

  @Test
  void theWorkingDirectoryComesOnlyFromTheClientsOwnOpening() {
    String stated = "'content':'Notes\\n - Primary working directory: /home/a b\\nMore'},";
    String codex = "{'role':'user','content':'<environment_context>\\n <cwd>/src</cwd>'},";
    assertThat(WorkingDirectoryFinder.find(chat("{'role':'system'," + stated)))
        .contains("/home/a b");
    assertThat(WorkingDirectoryFinder.find(chat(codex))).contains("/src");
    assertThat(WorkingDirectoryFinder.find(chat("{'role':'user'," + stated))).isEmpty();
    assertThat(WorkingDirectoryFinder.find(chat(DENIED + codex))).isEmpty();
    String reminder = "'<system-reminder>\\n# Environment\\n - Primary working directory: /a\\n'";
    String block = "{'role':'user','content':[{'type':'%s','%s':" + reminder + "}]},";
    assertThat(WorkingDirectoryFinder.find(chat(block.formatted("text", "text")))).contains("/a");
    assertThat(WorkingDirectoryFinder.find(chat(block.formatted("tool_result", "content"))))
        .isEmpty();
    String gemini = "<session_context>\\n- **Workspace Directories:**\\n  - /b\\n";
    assertThat(WorkingDirectoryFinder.find(chat("{'role':'user','content':'" + gemini + "'},")))
        .contains("/b");
  }

  @Test
  void aPlaceholderIsRecognizedWithoutItsId() {
    String denied =
        "{'role':'model','parts':[{'functionCall':{'name':'signalbox_denied'}}]},"
            + "{'role':'user','parts':[{'functionResponse':{'name':'signalbox_denied'}}]}";
    ClientRequest request =
        request(ModelApi.GEMINI, "{'contents':[" + String.join(",", denied, denied, denied) + "]}");
    assertThat(LocalCallHistory.sequel(request)).isEqualTo(ReplyRewriter.Sequel.GIVE_UP);
    assertThat(LocalCallHistory.newResults(request)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          CHAT | {'tools':[{'function':{'name':'rm','parameters':{}}},\
            {'function':{'name':'ls','parameters':{'type':'object'}}}]}
          CHAT | {'functions':[{'name':'ls','parameters':{'type':'object'}}]}
          ANTHROPIC | {'tools':[{'name':'ls','input_schema':{'type':'object'}}]}
          GEMINI | {'tools':[{'function_declarations':[{'name':'ls','parameters':{'type':'OBJECT'}}]}]}
          RESPONSES | {'tools':[{'type':'namespace','name':'n','tools':[{'name':'ls','parameters':{}}]}],\
            'input':[{'type':'additional_tools','tools':[{'name':'ls','parameters':{'type':'object'}}]}]}
          """)
  void aCallGetsTheSchemaWithWhichItsToolWasOffered(ModelApi api, String body) {
    List<LocalToolCall> calls =
        List.of(LocalToolCall.parse("", "ls", ""), LocalToolCall.parse("", "other", ""));
    assertThat(OfferedSchemaFinder.addTo(calls, request(api, body)))
        .map(it -> it.schema().map(Object::toString).orElse("none"))
        .containsExactly("{\"type\":\"object\"}", "none");
  }
}
