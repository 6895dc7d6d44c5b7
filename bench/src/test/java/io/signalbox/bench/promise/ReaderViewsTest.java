package io.signalbox.bench.promise;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.protocol.Json;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks which events of a history the checker reads as payments. */
final class ReaderViewsTest {
  @Test
  void aCallThatWasLeftToTheAgentIsNoOpenPayment() {
    assertThat(ReaderViews.history(judged(false))).hasSize(1);
    assertThat(ReaderViews.history(judged(true))).isEmpty();
  }

  private static List<JsonNode> judged(boolean isLocal) {
    ObjectNode event = Json.object().put("type", "tool.judged");
    ObjectNode data = event.putObject("data").put("id", 7).put("tool", "h1-pay0");
    data.put("local", isLocal)
        .putObject("arguments")
        .put("booking", "booking-h1-2a")
        .put("amount", 20);
    return List.of(event);
  }
}
