package io.signalbox.http.mcp;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.job.JobDelivery;
import io.signalbox.protocol.job.JobToolCallView;
import io.signalbox.protocol.run.Outcome;
import io.signalbox.protocol.run.Usage;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class JobToolResultsTest {
  private static JsonNode result(boolean mayRepeat) {
    return JobToolResults.format(
        new Outcome.Succeeded(Json.object().put("receipt", 7), Usage.NONE),
        Optional.of(
            new JobToolCallView(
                "r", "pay", Json.object(), Optional.empty(), mayRepeat, Optional.empty())),
        false);
  }

  @Test
  void anOrdinaryReplayChangesOnlyTheMetadata() {
    ObjectNode replayed =
        (ObjectNode) JobToolResults.withNotice(result(false), JobDelivery.Notice.METADATA);

    assertThat(replayed.remove("_meta").path("io.signalbox/repeated").asBoolean()).isTrue();
    assertThat(replayed).isEqualTo(result(false));
  }

  @Test
  void aPossibleRepetitionAddsABlockAndKeepsTheRest() {
    JsonNode noted = result(true);

    assertThat(noted.path("content").findValuesAsText("text"))
        .containsExactly("{\"receipt\":7}", JobDelivery.MAY_REPEAT);
    assertThat(noted.at("/structuredContent/receipt").asInt()).isEqualTo(7);
    assertThat(noted.path("_meta").path("io.signalbox/mayRepeat").asBoolean()).isTrue();
  }
}
