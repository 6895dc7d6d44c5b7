package io.signalbox.agents.model.call;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.protocol.Json;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.wire.ClientRequest;
import io.signalbox.protocol.llm.wire.RawJson;
import io.signalbox.protocol.thread.ModelCallReference;
import io.signalbox.protocol.thread.StoredRequest;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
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

  @ParameterizedTest
  @CsvSource({"ONCE, original, true", "ONCE, fork, false", "IDEMPOTENT, original, false"})
  void onlyTheRunOfAClientThatCannotReturnNeedsThatClient(
      ModelCallReference.Delivery delivery, String run, boolean expected) {
    ModelCallReference reference =
        new ModelCallReference(
            ModelApi.CHAT,
            new StoredRequest("t", "d"),
            "original",
            "node",
            delivery,
            true,
            false,
            Map.of());
    assertThat(ModelCallExecutor.needsClient(new RunId("t", run), reference)).isEqualTo(expected);
  }

  @Test
  void aRequestIsNotSentIfItsRunCheckedAnotherModelOrApi() {
    assertThat(modelOf("claude-x", ModelApi.CHAT, "anthropic/claude-y")).isEmpty();
    assertThat(modelOf("openai/claude-x", ModelApi.CHAT, "anthropic/claude-x")).isEmpty();
    assertThat(modelOf("m", ModelApi.GEMINI, "m")).isEmpty();
  }
}
