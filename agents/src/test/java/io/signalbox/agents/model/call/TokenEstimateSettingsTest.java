package io.signalbox.agents.model.call;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.agents.model.provider.PromptProfile;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.wire.ClientRequest;
import io.signalbox.protocol.llm.wire.RawJson;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TokenEstimateSettingsTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          CHAT | {'tools':[{'type':'function','function':{'name':'f'}}]} | 0
          EMBEDDINGS | {'input':'a'} | 0
          RESPONSES | {'input':[{'content':[{'type':'input_file','file_id':'f'}]}]} | 1000
          RESPONSES | {'prompt':{'id':'pmpt_1'}} | 1000
          GEMINI | {'cachedContent':'cachedContents/a'} | 1000
          RESPONSES | {'tools':[{'type':'web_search'},{'type':'file_search'}]} | 50
          GEMINI | {'cachedContent':'cachedContents/a','tools':[{'urlContext':{}}]} | 1050
          """)
  void inputThatTheRequestDoesNotContainIsReserved(ModelApi api, String json, long expected) {
    RawJson body = GuardedModelFixture.json(json);
    assertThat(
            new TokenEstimateSettings(2, 8, 1000, 50)
                .unseenInputTokens(
                    new ClientRequest(api, "m", false, body, Map.of()), PromptProfile.of(body)))
        .isEqualTo(expected);
  }
}
