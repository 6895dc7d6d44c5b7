package io.signalbox.agents.model.provider;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.protocol.Json;
import io.signalbox.protocol.llm.ModelApi;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Providers word an overflow in many ways, and some of them state their limit. */
class ContextOverflowTest {
  private static ProviderCallException error(int status, String message) {
    return new ProviderFailures("p", Map.of())
        .ofResponse(
            ModelApi.CHAT,
            status,
            Map.of(),
            Json.object().set("error", Json.object().put("message", message)).toString());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "400|8192|This model has a maximum context length of 8192 tokens, and you requested 9000.",
        "400|200000|prompt is too long: 210000 tokens > 200000 maximum",
        "400|1048576|The input token count (2000000) exceeds the maximum number of tokens allowed (1048576).",
        "400|4096|request (5000 tokens) exceeds the available context size (4096 tokens)",
        "400|32768|Prompt contains 40000 tokens, too large for model with 32768 maximum context length",
        "422|4096|`inputs` tokens + `max_new_tokens` must be <= 4096.",
        "400||Input is too long for requested model.",
        "500||Context size has been exceeded.",
        "413||Request Entity Too Large"
      })
  void anOverflowIsRecognized(int status, @Nullable Integer limit, String message) {
    assertThat(ContextOverflow.matches(error(status, message))).isTrue();
    assertThat(ContextOverflow.statedLimit(message)).isEqualTo(Optional.ofNullable(limit));
  }

  @Test
  void aRateLimitIsNoOverflow() {
    assertThat(ContextOverflow.matches(error(429, "Too many tokens, please wait."))).isFalse();
  }
}
