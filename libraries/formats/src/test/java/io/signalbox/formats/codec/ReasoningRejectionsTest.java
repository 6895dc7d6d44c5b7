package io.signalbox.formats.codec;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.TranslationLosses;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.llm.ModelApi;
import java.io.IOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReasoningRejectionsTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          CHAT | {'messages':[{'content':'kept','thinking_blocks':[{'signature':'stale'}]}]}
          CHAT | {'messages':[{'content':'kept','reasoning_details':[{'data':'stale'}]}]}
          CHAT | {'messages':[{'tool_calls':[{'id':'kept','extra_content':{'google':{'thought_signature':'stale'}}}]}]}
          GEMINI | {'contents':[{'role':'model','parts':[{'functionCall':{'name':'kept'},'thoughtSignature':'stale'}]}]}
          BEDROCK | {'messages':[{'role':'assistant','content':[{'reasoningContent':{'redactedContent':'stale'}},{'text':'kept'}]}]}
          BEDROCK | {'additionalModelRequestFields':{'thinking':{'type':'enabled','note':'stale'}},'messages':[{'role':'assistant','content':[{'reasoningContent':{}},{'toolUse':'kept'}]},{'role':'user','content':[{'toolResult':{}}]}]}
          """)
  void onlySelectedReasoningIsRemovedAndOnlyOnce(ModelApi api, String json) throws IOException {
    var request = (ObjectNode) Json.MAPPER.readTree(json.replace('\'', '"'));
    var losses = new TranslationLosses();

    assertThat(ReasoningRejections.remove(api, request, _ -> false, losses)).isEmpty();
    ObjectNode rest = ReasoningRejections.remove(api, request, _ -> true, losses).orElseThrow();
    assertThat(rest.toString()).contains("kept").doesNotContain("stale");
    assertThat(ReasoningRejections.remove(api, rest, _ -> true, losses)).isEmpty();
  }
}
