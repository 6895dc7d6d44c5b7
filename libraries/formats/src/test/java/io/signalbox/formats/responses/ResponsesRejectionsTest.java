package io.signalbox.formats.responses;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.TranslationLosses;
import io.signalbox.protocol.Json;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ResponsesRejectionsTest {
  private final TranslationLosses losses = new TranslationLosses();

  private Optional<String> adjust(String param, String message) {
    ObjectNode request = Json.object().put("temperature", 1);
    request.putObject("reasoning").put("effort", "max").put("summary", "auto");
    ObjectNode error =
        Json.object()
            .put("message", message)
            .put("type", "invalid_request_error")
            .put("param", param);
    return ResponsesRejections.adjustRejectedTranslation(request, error.toString(), losses)
        .map(it -> it.toString().replace("\"", ""));
  }

  @Test
  void anEffortBecomesTheNearestThatTheModelHas() {
    assertThat(
            adjust(
                "reasoning.effort",
                "Unsupported value: 'max'. Supported values are: 'low' and 'high'."))
        .contains("{temperature:1,reasoning:{summary:auto,effort:high}}");
    assertThat(losses.names()).containsExactly("reasoning.effort");
  }

  @Test
  void onlyTheNamedOptionIsLeftOut() {
    assertThat(adjust("reasoning.summary", "Your organization must be verified."))
        .contains("{temperature:1,reasoning:{effort:max}}");
    assertThat(adjust("temperature", "Unsupported parameter."))
        .contains("{reasoning:{effort:max,summary:auto}}");
    assertThat(adjust("input", "Invalid value.")).isEmpty();
  }
}
