package io.signalbox.http.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.wire.ClientRequest;
import io.signalbox.protocol.llm.wire.RawJson;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A job that began before the Responses API was passed through holds digests of chat requests. */
class StoredFingerprintTest {
  private static RawJson json(String text) {
    return RawJson.scan(text.replace('\'', '"').getBytes(StandardCharsets.UTF_8));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          'input':'Hi','instructions':'Be brief' | 'messages':[{'role':'system','content':'Be brief'},{'role':'user','content':'Hi'}]
          'input':'Hi','max_output_tokens':50 | 'messages':[{'role':'user','content':'Hi'}],'max_completion_tokens':50
          'input':'Hi','temperature':0,'top_p':0.5 | 'messages':[{'role':'user','content':'Hi'}],'temperature':0,'top_p':0.5
          'input':'Hi','include':[],'reasoning':{'effort':'low'},'text':{'verbosity':'low'} | 'messages':[{'role':'user','content':'Hi'}],'reasoning_effort':'low','verbosity':'low'
          'input':[{'role':'developer','content':'D'},{'role':'user','content':[{'type':'input_text','text':'Hi'}]}] | 'messages':[{'role':'developer','content':'D'},{'role':'user','content':'Hi'}]
          'instructions':'I','input':[{'role':'system','content':'S'},{'role':'user','content':'Hi'}] | 'messages':[{'role':'system','content':'I'},{'role':'system','content':'S'},{'role':'user','content':'Hi'}]
          'input':'Hi','tools':[{'type':'function','name':'f','description':'d','parameters':{'type':'object'},'strict':true}] | 'messages':[{'role':'user','content':'Hi'}],'tools':[{'type':'function','function':{'name':'f','description':'d','parameters':{'type':'object'},'strict':true}}]
          'input':'Hi','tool_choice':'auto','tools':[{'type':'function','name':'f','parameters':{'type':'object'},'strict':false}] | 'messages':[{'role':'user','content':'Hi'}],'tool_choice':'auto','tools':[{'type':'function','function':{'name':'f','parameters':{'type':'object'},'strict':false}}]
          'input':[{'role':'user','content':'Hi'},{'type':'function_call','call_id':'c','name':'f','arguments':'{}'},{'type':'function_call_output','call_id':'c','output':'ok'}] | 'messages':[{'role':'user','content':'Hi'},{'role':'assistant','content':null,'tool_calls':[{'id':'c','type':'function','function':{'name':'f','arguments':'{}'}}]},{'role':'tool','tool_call_id':'c','content':'ok'}]
          """)
  void aResponsesRequestKeepsItsDigest(String responses, String chat) {
    ClientRequest request =
        new ClientRequest(
            ModelApi.RESPONSES, "m", false, json("{'model':'m'," + responses + "}"), Map.of());
    assertThat(ModelRequestFingerprint.of(request, Instant.EPOCH).digest())
        .isEqualTo(
            ModelRequestFingerprint.of(json("{'model':'m'," + chat + "}").tree(), Instant.EPOCH)
                .digest());
  }
}
