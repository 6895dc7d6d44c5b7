package io.signalbox.agents.model.call;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.agents.model.call.ClientModelCall.HeldInputEstimator;
import io.signalbox.protocol.access.Owner;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.TokenUsage;
import io.signalbox.protocol.llm.wire.ClientRequest;
import io.signalbox.protocol.llm.wire.RawJson;
import io.signalbox.protocol.thread.ModelCallRecord;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HeldInputEstimatorTest {
  private static final ModelCallRecord FIRST = call("first", 90_000, 700);
  private static final ModelCallRecord SECOND = call("second", 5_000, 30);
  private static final Map<String, ModelCallRecord> CALLS =
      Map.of("resp_1", FIRST, "msg_1", FIRST, "msg_2", SECOND, "fc_2", SECOND);

  private static ModelCallRecord call(String id, long input, long output) {
    return new ModelCallRecord(
        id,
        new ModelCallRecord.Origin(
            "t", Optional.empty(), Owner.of("c"), "n", Optional.empty(), "m", Map.of()),
        Optional.empty(),
        ModelApi.RESPONSES,
        "openai/m",
        new ModelCallRecord.Result(
            200, Optional.empty(), Instant.EPOCH, Duration.ZERO, Optional.empty(), true),
        TokenUsage.of(input, output),
        Optional.empty());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          RESPONSES | {"input":"Hello"} | 0
          RESPONSES | {"input":"More","previous_response_id":"resp_1"} | 90700
          RESPONSES | {"input":[{"id":"msg_2"},{"id":"fc_2"}]} | 30
          RESPONSES | {"input":[{"id":"msg_1"},{"id":"msg_2"}],"previous_response_id":"resp_1"} | 90730
          ANTHROPIC | {"thread":{"type":"continue","previous_message_id":"msg_1"}} | 90700
          ANTHROPIC | {"thread":{"type":"create"}} | 0
          CHAT | {"previous_response_id":"resp_1"} | 0
          """)
  void theConversationThatTheProviderHoldsCountsOnce(ModelApi api, String body, long expected) {
    ClientRequest request =
        new ClientRequest(
            api, "m", false, RawJson.scan(body.getBytes(StandardCharsets.UTF_8)), Map.of());
    assertThat(HeldInputEstimator.tokens(request, id -> Optional.ofNullable(CALLS.get(id))))
        .isEqualTo(expected);
  }
}
