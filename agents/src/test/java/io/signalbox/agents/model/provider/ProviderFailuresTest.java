package io.signalbox.agents.model.provider;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.TokenUsage;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProviderFailuresTest {
  private static final ProviderFailures FAILURES =
      new ProviderFailures(
          "acme",
          Map.of(
              "authorization",
              "Bearer sk-abc/def",
              "x-amz-security-token",
              "session-1",
              "anthropic-version",
              "2023-06-01"));

  private static ProviderCallException failure(int status, String body) {
    return FAILURES.ofResponse(ModelApi.CHAT, status, Map.of(), body.replace('\'', '"'));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          400 | {'error':{'message':'No.','code':'content_filter'}}                          | content_filter
          400 | [{'error':{'code':400,'message':'The input token count (9) exceeds 8.'}}]    | context_length_exceeded
          400 | {'error':{'code':400,'message':'No.','type':'exceed_context_size_error'}}    | context_length_exceeded
          400 | {'error':{'code':'invalid_request_error','message':'maximum context length'}}| context_length_exceeded
          400 | {'message':'Input is too long for requested model.'}                         | context_length_exceeded
          400 | {'error':{'message':'Your credit balance is too low.'}}                      | insufficient_quota
          402 | Pay first.                                                                   | insufficient_quota
          429 | {'error':{'message':'Too many input tokens per minute.','code':'429'}}       |
          400 | {'error':{'message':'No.','code':'Not A Code'}}                              |
          """)
  void theCodeIsTheProvidersOwnOrDerivedFromItsError(
      int status, String body, @Nullable String code) {
    assertThat(failure(status, body).providerCode()).isEqualTo(Optional.ofNullable(code));
  }

  @Test
  void anAccountWithoutCreditIsNotAskedAgain() {
    assertThat(failure(429, "{'error':{'type':'insufficient_quota'}}").failure().retryable())
        .isFalse();
    assertThat(failure(429, "{'error':{'code':'rate_limit_exceeded'}}").failure().retryable())
        .isTrue();
  }

  @Test
  void googlesRetryDelayIsTheTimeToWait() {
    assertThat(
            failure(429, "[{'error':{'details':[{},{'retryDelay':'1.5s'}]}}]")
                .failure()
                .retryAfter())
        .contains(Duration.ofMillis(1_500));
  }

  @Test
  void credentialsAreMaskedInEveryPartOfAnError() {
    String body = "{'error':{'message':'sk-abc\\/def in 2023-06-01','param':'session-1'}}";
    for (ProviderCallException it :
        List.of(
            failure(401, body),
            FAILURES.ofEmbeddedError(
                ModelApi.CHAT, ModelRequestFixtures.json(body), TokenUsage.NONE))) {
      assertThat(it.failure().detail()).endsWith("*** in 2023-06-01");
      assertThat(it.details().toString()).doesNotContain("sk-abc", "session-1");
    }
  }
}
