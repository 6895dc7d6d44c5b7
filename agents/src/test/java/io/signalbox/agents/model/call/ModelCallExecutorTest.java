package io.signalbox.agents.model.call;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.protocol.Json;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.wire.ClientRequest;
import io.signalbox.protocol.llm.wire.RawJson;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ModelCallExecutorTest {
  private static Optional<String> modelOf(String requested, ModelApi checkedApi, String permitted) {
    ClientRequest request =
        new ClientRequest(ModelApi.CHAT, requested, false, RawJson.of(Json.object()), Map.of());
    return ModelCallExecutor.addressTo(permitted, checkedApi, request).map(ClientRequest::model);
  }

  @ParameterizedTest
  @ValueSource(strings = {"claude-x", "anthropic/claude-x", "openai/claude-x"})
  void aBareNameGoesToTheProviderThatItsRunPermitted(String permitted) {
    assertThat(modelOf("claude-x", ModelApi.CHAT, permitted)).contains(permitted);
  }

  @Test
  void aRequestIsNotSentIfItsRunCheckedAnotherModelOrApi() {
    assertThat(modelOf("claude-x", ModelApi.CHAT, "anthropic/claude-y")).isEmpty();
    assertThat(modelOf("openai/claude-x", ModelApi.CHAT, "anthropic/claude-x")).isEmpty();
    assertThat(modelOf("m", ModelApi.GEMINI, "m")).isEmpty();
  }
}
