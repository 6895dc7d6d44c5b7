package io.signalbox.http.llm.exchange;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.http.core.ProblemException;
import io.signalbox.protocol.RunId;
import io.signalbox.protocol.llm.ModelApi;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class AgentFailuresTest {
  private static final RunId RUN = new RunId("default", "r1");

  @Test
  void geminiGetsAStatusThatItsSdksDoNotRetry() {
    for (int status : List.of(408, 409, 429, 500, 503, 504)) {
      ProblemException problem = ProblemException.of(status, "model-failed", "It failed");
      ProblemException restated = AgentFailures.withoutRetry(problem, ModelApi.GEMINI, RUN);
      assertThat(restated.status()).isEqualTo(424);
      assertThat(restated.errorCodeId()).isEqualTo(problem.errorCodeId());
      assertThat(AgentFailures.withoutRetry(problem, ModelApi.CHAT, RUN).status())
          .isEqualTo(status);
    }
  }

  @Test
  void anInterruptedRequestIsNotToBeSentAgain() {
    ProblemException stopped =
        ProblemException.notReady(
            "The node stopped." + ModelExchange.SEND_AGAIN, Duration.ofSeconds(1));
    assertThat(AgentFailures.isRefusal(stopped)).isFalse();
    assertThat(AgentFailures.withoutRetry(stopped, ModelApi.CHAT, RUN).detail())
        .startsWith("The node stopped. Run r1 may have made tool calls");
  }
}
