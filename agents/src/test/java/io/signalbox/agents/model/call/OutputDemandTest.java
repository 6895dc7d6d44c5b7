package io.signalbox.agents.model.call;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.wire.ClientRequest;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OutputDemandTest {
  private static OutputDemand demand(ModelApi api, String body) {
    return new OutputDemand(
        new ClientRequest(api, "m", false, GuardedModelFixture.json(body), Map.of()));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          CHAT | {'max_tokens':10,'n_predict':null} | 10
          CHAT | {'max_tokens':10,'n_predict':5} | 10
          CHAT | {'max_tokens':10,'n_predict':9000} | 9000
          CHAT | {'max_tokens':10,'Max_New_Tokens':'9000'} | 9000
          CHAT | {'max_tokens':10,'n_predict':-1} |
          CHAT | {'max_tokens':-1,'max_completion_tokens':10} |
          CHAT | {'n_predict':5} |
          RESPONSES | {'max_output_tokens':20,'max_tokens':9000} | 9000
          ANTHROPIC | {'max_tokens':10,'n_predict':9000} | 9000
          """)
  void anotherServersFieldCanRaiseTheLimitButNotLowerIt(
      ModelApi api, String body, Integer expected) {
    assertThat(demand(api, body).limit()).isEqualTo(Optional.ofNullable(expected));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          CHAT | {} | 100
          CHAT | {'n':2,'best_of':20} | 2000
          CHAT | {'n':1000} | 100000
          CHAT | {'n_cmpl':3,'best_of':-4} | 300
          CHAT | {'n':2,'thinking_budget':400} | 1000
          CHAT | {'best_of':1e30,'thinking_budget':1e30} | 1000000000000
          GEMINI | {'generation_config':{'candidateCount':4}} | 400
          """)
  void everyReplyThatTheProviderGeneratesCounts(ModelApi api, String body, long expected) {
    assertThat(demand(api, body).totalTokens(100)).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          {'n_predict':9000} | {'n_predict':100,'max_tokens':100}
          {'max_tokens':10,'n_predict':-1} | {'max_tokens':10,'n_predict':100}
          {'max_tokens':9000,'n_predict':5} | {'max_tokens':100,'n_predict':5}
          """)
  void anImposedLimitLowersEveryHigherFieldAndRaisesNone(String body, String expected) {
    assertThat(demand(ModelApi.CHAT, body).limitedTo(100).body().tree())
        .isEqualTo(GuardedModelFixture.json(expected).tree());
  }
}
