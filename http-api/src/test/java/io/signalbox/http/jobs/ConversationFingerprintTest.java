package io.signalbox.http.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.protocol.Json;
import io.signalbox.protocol.job.JobRequest;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConversationFingerprintTest {
  @ParameterizedTest
  @CsvSource({
    "'Customer ID: ', false",
    "'Account ', false",
    "'Run ID: ', true",
    "trace_id=, true",
    "'The request id is ', true"
  })
  void onlyTheIdOfAnExecutionMayDifferWithinOneTask(String label, boolean sameTask) {
    JobRequest.Conversation first = of(label + "0b9f3c52-6f0e-4c57-9d0a-1c2f6e7a8b90");
    JobRequest.Conversation second = of(label + "7d1e44aa-21c3-4f8b-8e55-90ab12cd34ef");
    assertThat(first.task().equals(second.task())).isEqualTo(sameTask);
    assertThat(first.shape()).isEqualTo(second.shape());
  }

  private static JobRequest.Conversation of(String system) {
    return ConversationFingerprint.of(
        List.of(
            Json.object().put("role", "system").put("content", system),
            Json.object().put("role", "user").put("content", "Pay my fee.")),
        Instant.EPOCH);
  }
}
