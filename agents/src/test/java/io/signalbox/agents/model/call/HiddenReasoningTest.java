package io.signalbox.agents.model.call;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.signalbox.formats.ReasoningSignature;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.llm.ModelApi;
import java.util.List;
import org.junit.jupiter.api.Test;

class HiddenReasoningTest {
  private static final String WRAPPED = new ReasoningSignature(ModelApi.CHAT, "secret").wrap();

  private static ObjectNode response(boolean showsThoughts, String signature) {
    ObjectNode response = Json.object();
    ArrayNode parts =
        response.putArray("candidates").addObject().putObject("content").putArray("parts");
    parts.addObject().put("text", "first").put("thought", showsThoughts);
    parts.addObject().put("text", "second").put("thoughtSignature", signature);
    return response;
  }

  @Test
  void reasoningThatOnlyASignatureHoldsIsRemoved() {
    assertThat(ModelGuardrails.withoutHiddenReasoning(response(false, WRAPPED)).toString())
        .contains("second")
        .doesNotContain(WRAPPED);
  }

  @Test
  void inspectedReasoningAndGeminisOwnSignaturesStay() {
    for (ObjectNode it : List.of(response(true, WRAPPED), response(false, "R2VtaW5p"))) {
      assertThat(ModelGuardrails.withoutHiddenReasoning(it)).isSameAs(it);
    }
  }
}
