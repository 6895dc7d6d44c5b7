package io.signalbox.http.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.protocol.Json;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NewRunRequestsTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          true  | [{"method": "ping"}, {"method": "tools/call"}]
          false | {"method": "tools/list"}
          false | {"method": "tools/call", "params": {"requestState": "s"}}
          true  | {"method": "SendMessage", "params": {"message": {}}}
          false | {"method": "SendMessage", "params": {"message": {"taskId": "t"}}}
          true  | {"messages": [{"role": "user"}]}
          false | {"messages": [{"role": "user"}, {"role": "tool"}]}
          false | {"messages": [{"role": "user"}], "resume": [{"interruptId": "i"}]}
          """)
  void aBodyThatContinuesWorkIsNoNewRun(boolean isNew, String body) throws Exception {
    assertThat(NewRunRequests.matches(Json.MAPPER.readTree(body))).isEqualTo(isNew);
  }
}
