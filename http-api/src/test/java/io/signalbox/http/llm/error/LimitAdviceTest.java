package io.signalbox.http.llm.error;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.llm.wire.RawJson;
import java.util.Map;
import org.apache.pekko.http.javadsl.model.HttpEntity;
import org.apache.pekko.http.javadsl.model.HttpHeader;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.HttpResponse;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LimitAdviceTest {
  private static HttpResponse refuse(String path, String agent, String code, String retryAfter) {
    ApiResponse refusal =
        new ApiResponse.JsonResponse(
                429, Json.object().put("rule", "budget:b").put("code", code).put("detail", "No."))
            .withHeaders(retryAfter.isEmpty() ? Map.of() : Map.of("Retry-After", retryAfter));
    HttpRequest request = HttpRequest.POST(path).addHeader(RawHeader.create("User-Agent", agent));
    return ((ApiResponse.RawResponse) ModelErrors.adapt(request, refusal)).response();
  }

  private static JsonNode error(HttpResponse response) {
    return RawJson.scan(((HttpEntity.Strict) response.entity()).getData().toArray()).field("error");
  }

  @ParameterizedTest
  @CsvSource({
    "OpenAI/Python, rate_limit_exceeded, 30, 429, rate_limit_exceeded, 30, ''",
    "codex_exec/0.177.3, budget_exceeded, 60, 429, rate_limit_exceeded, 60, ''",
    "OpenAI/Python, budget_exceeded, 86400, 429, insufficient_quota, 86400, false",
    "claude-cli/2.1.358, budget_exceeded, '', 429, insufficient_quota, '', false",
    "codex_exec/0.177.3, budget_exceeded, 86400, 400, insufficient_quota, '', false",
    "opencode/1.19.6, budget_exceeded, '', 400, insufficient_quota, '', false"
  })
  void aClientWaitsOnlyForALimitThatLiftsWithinAMinute(
      String agent,
      String code,
      String delay,
      int status,
      String clientCode,
      String retryAfter,
      String shouldRetry) {
    HttpResponse response = refuse("/v1/responses", agent, code, delay);
    assertThat(response.status().intValue()).isEqualTo(status);
    assertThat(error(response).path("code").asText()).isEqualTo(clientCode);
    assertThat(response.getHeader("Retry-After").map(HttpHeader::value).orElse(""))
        .isEqualTo(retryAfter);
    assertThat(response.getHeader("x-should-retry").map(HttpHeader::value).orElse(""))
        .isEqualTo(shouldRetry);
  }

  @ParameterizedTest
  @CsvSource({"job_ended, false", "job_in_use, false", "approval_pending, ''"})
  void aClientRepeatsOnlyAConflictThatCanPass(String code, String shouldRetry) {
    var conflict = new ApiResponse.JsonResponse(409, Json.object().put("code", code));
    var adapted = ModelErrors.adapt(HttpRequest.POST("/jobs/a/v1/chat/completions"), conflict);
    HttpResponse response = ((ApiResponse.RawResponse) adapted).response();
    assertThat(response.status().intValue()).isEqualTo(409);
    assertThat(response.getHeader("x-should-retry").map(HttpHeader::value).orElse(""))
        .isEqualTo(shouldRetry);
  }

  @Test
  void googlesClientsFindTheDelayInTheBody() {
    HttpResponse response =
        refuse("/v1beta/models/m:generateContent", "GeminiCLI/0.72.0", "rate_limit_exceeded", "42");
    assertThat(error(response).findPath("retryDelay").asText()).isEqualTo("42s");
  }
}
