package io.signalbox.http.llm.exchange;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.formats.TranslationLosses;
import io.signalbox.http.core.ProblemException;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.wire.ClientRequest;
import io.signalbox.protocol.llm.wire.RawJson;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class InlineModelCallsTest {
  private static final String MESSAGES = "'messages':[{'role':'user','content':'hi'}]";

  private final TranslationLosses losses = new TranslationLosses();

  private JsonNode input(ModelApi api, String fields, AdmittedRequest.Form form, boolean keep) {
    byte[] body =
        ("{'model':'m'," + fields + "}").replace('\'', '"').getBytes(StandardCharsets.UTF_8);
    ClientRequest request = new ClientRequest(api, "m", true, RawJson.scan(body), Map.of());
    return InlineModelCalls.input(
        "user:ada",
        new AdmittedRequest(request, form, Optional.empty(), Map.of(), keep, Optional.empty()),
        losses);
  }

  @Test
  void aRequestOfAnotherApiBecomesAChatRequestAndItsLossesAreReported() {
    JsonNode input =
        input(
            ModelApi.ANTHROPIC,
            "'max_tokens':5,'next_year':1," + MESSAGES,
            AdmittedRequest.Form.RESPONSE,
            true);
    assertThat(input.at("/request/messages/0").toString()).contains("user", "hi");
    assertThat(input.path("owner").asText()).isEqualTo("user:ada");
    assertThat(losses.names()).contains("next_year");
  }

  @Test
  void aClientCannotSupplyAReference() {
    JsonNode input =
        input(
            ModelApi.CHAT,
            "'stream':true,'storedRequest':{}," + MESSAGES,
            AdmittedRequest.Form.RESPONSE,
            true);
    assertThat(input.path("request").fieldNames())
        .toIterable()
        .containsExactly("model", "messages");
  }

  @Test
  void aRequestThatTheInlineFormCannotServeIsRetryable() {
    assertThatThrownBy(() -> input(ModelApi.CHAT, MESSAGES, AdmittedRequest.Form.RESPONSE, false))
        .isInstanceOfSatisfying(
            ProblemException.class, it -> assertThat(it.status()).isEqualTo(503));
    assertThatThrownBy(
            () -> input(ModelApi.ANTHROPIC, MESSAGES, AdmittedRequest.Form.TOKEN_COUNT, true))
        .isInstanceOfSatisfying(
            ProblemException.class, it -> assertThat(it.status()).isEqualTo(503));
  }
}
