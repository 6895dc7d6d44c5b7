package io.signalbox.agents.model.provider;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.protocol.ErrorCode;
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

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          true  | 404 | {'error':{'message':'The model `m` has been deprecated.','code':'model_not_found'}}
          true  | 404 | {'type':'error','error':{'type':'not_found_error','message':'model: claude-2.1'}}
          true  | 404 | [{'error':{'code':404,'message':'models/gemini-pro is not found for API version v1beta'}}]
          true  | 404 | {'error':{'code':404,'message':'This model models/g is no longer available.'}}
          true  | 404 | {'error':{'code':'DeploymentNotFound','message':'It does not exist.'}}
          true  | 410 | {'error':{'code':'ModelDeprecated','message':'It is no longer available for use.'}}
          true  | 404 | {'message':'This model version has reached the end of its life.'}
          true  | 400 | {'message':'The provided model identifier is invalid.'}
          false | 400 | {'error':{'message':'model: Field required'}}
          false | 400 | {'message':'Unknown role: The provided model identifier is invalid.'}
          false | 410 | {'error':{'message':'The file has expired.'}}
          """)
  void eachProvidersWordsForARetiredModelGetOneCode(boolean isRetired, int status, String body) {
    ProviderCallException failure = failure(status, body);
    assertThat(failure.failure().errorCode() == ErrorCode.MODEL_NOT_FOUND).isEqualTo(isRetired);
    assertThat(failure.providerCode().equals(Optional.of("model_not_found"))).isEqualTo(isRetired);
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
