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
        "400|131072|The input token count exceeds the maximum number of tokens allowed 131072.",
        "400|32768|the input token count is 40000 but model only supports up to 32768.",
        "400|204648|input length and max_tokens exceed context limit: 200000 + 8192 > 204648, decrease",
        "400|272000|Input tokens exceed the configured limit of 272000 tokens.",
        "400||Your input exceeds the context window of this model",
        "400||Please reduce the length of the messages or completion.",
        "400||prompt too long; exceeded max context length by 1200 tokens",
        "400|4096|Input prompt (5000 tokens) is too long and exceeds limit of 4096",
        "400|4096|the model is loaded with context length of only 4096 tokens, which is not enough",
        "400|4096|Cannot truncate prompt with n_keep (5000) >= n_ctx (4096)",
        "400|8192|Input length 9000 exceeds the maximum allowed input length of 8192 tokens.",
        "400|64000|prompt token count of 70000 exceeds the limit of 64000",
        "413|6000|Request too large for model `m` on tokens per minute (TPM): Limit 6000, Requested 9000",
        "429|30000|Request too large for m in organization o on tokens per min (TPM): Limit 30000, Requested 40000.",
        "400||Input is too long for requested model.",
        "400||Prompt exceeds max length",
        "400||Input length 9000 exceeds the maximum length 8192",
        "400||model max length exceeded, max length:8192",
        "400|8192|Current length is 9000 while limit is 8192",
        "500||Context size has been exceeded.",
        "413||Request Entity Too Large"
      })
  void anOverflowIsRecognized(int status, @Nullable Integer limit, String message) {
    assertThat(ContextOverflow.matches(error(status, message))).isTrue();
    assertThat(ContextOverflow.statedLimit(message)).isEqualTo(Optional.ofNullable(limit));
  }

  @Test
  void anotherRefusalOfALongPromptNamesTheWindow() {
    ProviderCallException unknown = error(400, "The request exceeds 4096");
    ProviderCallException output = error(400, "max_tokens exceeds the maximum of 4096");
    assertThat(ContextOverflow.matches(output)).isFalse();
    assertThat(ContextOverflow.withHint(output.failure(), output, 50).detail())
        .contains("max_tokens exceeds", "limits.maxOutputTokens");
    ProviderCallException denied = error(401, "No.");
    assertThat(ContextOverflow.matches(unknown)).isFalse();
    assertThat(ContextOverflow.withHint(unknown.failure(), unknown, 5_000).detail())
        .contains("exceeds 4096", "5000 tokens", "window.tokens");
    assertThat(ContextOverflow.withHint(unknown.failure(), unknown, 50))
        .isEqualTo(unknown.failure());
    assertThat(ContextOverflow.withHint(denied.failure(), denied, 5_000))
        .isEqualTo(denied.failure());
  }

  @Test
  void aRateLimitIsNoOverflow() {
    assertThat(ContextOverflow.matches(error(429, "Too many tokens, please wait."))).isFalse();
    assertThat(ContextOverflow.matches(error(503, "Too many tokens, please wait."))).isFalse();
    assertThat(
            ContextOverflow.matches(
                error(429, "Rate limit reached for m on tokens per min (TPM): Limit 6000")))
        .isFalse();
  }
}
