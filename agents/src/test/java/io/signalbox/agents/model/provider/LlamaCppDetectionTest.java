package io.signalbox.agents.model.provider;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.llm.ModelApi;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** llama.cpp answers at {@code /responses}, but implements only a part of that API. */
class LlamaCppDetectionTest {
  private static final Map<String, String> LLAMA_CPP = Map.of("Server", "llama.cpp");
  private static final String RESPONSE = "{\"id\":\"r\",\"status\":\"completed\",\"output\":[]}";
  private static final String COMPLETION =
      ChatContract.BODY.formatted("{\"content\":\"fine\"}", "stop");

  private final StubProviderServer server = new StubProviderServer();

  @AfterEach
  void stop() {
    server.close();
  }

  @ParameterizedTest
  @ValueSource(ints = {200, 400})
  void afterItsFirstResponseItIsCalledOnlyWithChatCompletions(int status) {
    server
        .willAnswer(status, LLAMA_CPP, RESPONSE)
        .willAnswer(200, LLAMA_CPP, COMPLETION)
        .willAnswer(200, LLAMA_CPP, COMPLETION);
    ModelDispatcher models = models("");

    assertThat(ask(models).body().at("/output/0/content/0/text").asText()).isEqualTo("fine");
    ask(models);

    assertThat(paths())
        .containsExactly("/v1/responses", "/v1/chat/completions", "/v1/chat/completions");
  }

  @Test
  void theOperatorsListOfApisPrevails() {
    server.willAnswer(200, LLAMA_CPP, RESPONSE);

    ask(models("apis = [chat, responses]"));

    assertThat(paths()).containsExactly("/v1/responses");
  }

  private ModelDispatcher models(String more) {
    return ProviderCalls.dispatcher(
        "providers.llama { base-url = \"%s/v1\"\n%s }".formatted(server.at(""), more));
  }

  private static ProviderResult.Answered<ObjectNode> ask(ModelDispatcher models) {
    return ProviderCalls.answered(
        models.forward(ProviderCalls.call("llama/m", ModelApi.RESPONSES, "{'input':'Go'}")));
  }

  private List<String> paths() {
    return server.got.stream().map(StubProviderServer.Got::path).toList();
  }
}
