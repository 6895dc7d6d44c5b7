package io.signalbox.http.llm.error;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.protocol.llm.ModelApi;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ModelApiDetectionTest {
  @ParameterizedTest
  @ValueSource(strings = {"/v1/models", "/v1/models/openai/m", "/jobs/a/v1/models"})
  void theHeadersDetermineWhichApiListsModels(String path) {
    HttpRequest request = HttpRequest.GET(path);

    assertThat(ModelErrors.apiOf(request)).contains(ModelApi.CHAT);
    assertThat(ModelErrors.apiOf(request.addHeader(RawHeader.create("x-goog-api-key", "k"))))
        .contains(ModelApi.GEMINI);
    assertThat(ModelErrors.apiOf(request.addHeader(RawHeader.create("anthropic-version", "1"))))
        .contains(ModelApi.ANTHROPIC);
  }

  @ParameterizedTest
  @ValueSource(strings = {"/v1", "/v1beta", "/jobs/a/v1", "/jobs/a/v1beta"})
  void aPostToAModelIsGeminisInEitherVersion(String root) {
    assertThat(ModelErrors.apiOf(HttpRequest.POST(root + "/models/openai/m:generateContent")))
        .contains(ModelApi.GEMINI);
  }
}
