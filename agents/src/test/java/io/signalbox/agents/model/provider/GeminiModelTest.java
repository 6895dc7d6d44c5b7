package io.signalbox.agents.model.provider;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.protocol.agent.ModelAnswer;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class GeminiModelTest extends ChatContract {
  @Override
  String provider() {
    return "gemini";
  }

  @Test
  void aCallThatAnotherModelMadeIsMarkedSo() throws InterruptedException {
    assertThat(
            sent()
                .body()
                .at("/messages/2/tool_calls/0/extra_content/google/thought_signature")
                .asText())
        .isEqualTo("skip_thought_signature_validator");
  }

  @Test
  void streamedCallsWithOneIndexStayApart() {
    String call =
        "data:"
            + " {\"choices\":[{\"delta\":{\"tool_calls\":[{\"index\":0,\"id\":\"%s\",\"function\":{\"name\":\"look\",\"arguments\":\"{}\"}}]}}]}\n\n";
    server.willAnswer(200, call.formatted("a") + call.formatted("b") + "data: [DONE]\n\n");
    assertThat(((ModelAnswer.ToolCalls) ask(Duration.ofSeconds(10), request())).calls())
        .map(ModelAnswer.Call::tool)
        .containsExactly("look", "look");
  }
}
