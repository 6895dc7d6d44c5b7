package io.signalbox.runtime.modelcall.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.protocol.Json;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReportedResultTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {'role':'assistant'}     | {'role':'tool','tool_call_id':'c','content':'ok'} | false
          {'type':'function_call'} | {'type':'function_call_output','call_id':'c','output':'ok'} | false
          {'role':'assistant'}     | {'role':'user','content':[{'type':'tool_result','tool_use_id':'c','content':'ok','is_error':true}]} | true
          {'role':'model'}         | {'role':'user','parts':[{'functionResponse':{'id':'c','response':{'error':'ok'}}}]} | true
          """)
  void onlyResultsAfterTheModelsLastMessageAreNew(String model, String result, boolean isError)
      throws Exception {
    String messages = "[%s,%s,%s]".formatted(result.replace("ok", "old"), model, result);

    List<ReportedResult> found =
        ReportedResult.findNewIn(Json.MAPPER.readTree(messages.replace('\'', '"')));

    assertThat(found).hasSize(1);
    assertThat(found.getFirst().id()).isEqualTo("c");
    assertThat(found.getFirst().isError()).isEqualTo(isError);
    assertThat(found.getFirst().content().toString()).contains("ok");
  }
}
