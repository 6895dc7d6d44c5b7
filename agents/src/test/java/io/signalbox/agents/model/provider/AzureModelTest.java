package io.signalbox.agents.model.provider;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.protocol.agent.ModelAnswer;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class AzureModelTest extends ChatContract {
  @Override
  String provider() {
    return "azure";
  }

  @Override
  String path() {
    return "/";
  }

  @Test
  void theKeyHasAHeaderOfItsOwn() throws InterruptedException {
    StubProviderServer.Got got = sent();
    assertThat(got.path()).isEqualTo("/openai/v1/chat/completions");
    assertThat(got.headers()).containsEntry("api-key", "the-key");
  }

  @Test
  void aDatedVersionNamesTheDeployment() throws InterruptedException {
    settings = "azure.api-version = \"2024-10-21\"";
    assertThat(sent().path())
        .isEqualTo("/openai/deployments/some-model/chat/completions?api-version=2024-10-21");
  }

  @Test
  void aTokenIsKeptUntilItIsRefused() {
    settings =
        "azure { api-key = \"\", entra { authority = \"%s\", tenant = t, client-id = app, client-secret = \"a&b\" } }"
            .formatted(server.at(""));
    String token = "{\"token_type\":\"Bearer\",\"expires_in\":3599,\"access_token\":\"%s\"}";
    server
        .willAnswer(200, token.formatted("one"))
        .willAnswer(200, textBody())
        .willAnswer(401, "{}")
        .willAnswer(200, token.formatted("two"))
        .willAnswer(200, textBody());
    ModelDispatcher models = models(Duration.ofSeconds(10));
    assertThat(
            List.of(
                ProviderCalls.generate(models, request()),
                ProviderCalls.generate(models, request())))
        .hasOnlyElementsOfType(ModelAnswer.Text.class);
    assertThat(server.got.element().body().asText())
        .contains("grant_type=client_credentials", "client_secret=a%26b");
    assertThat(server.got)
        .map(it -> it.headers().getOrDefault("Authorization", it.path()))
        .containsExactly(
            "/t/oauth2/v2.0/token",
            "Bearer one",
            "Bearer one",
            "/t/oauth2/v2.0/token",
            "Bearer two");
  }

  @Test
  void aThrottledTokenRequestMayBeRetried() {
    settings =
        "azure { api-key = \"\", entra { authority = \"%s\", tenant = t, client-id = app, client-secret = secret } }"
            .formatted(server.at(""));
    server.willAnswer(429, "{}");
    var failure =
        (ModelAnswer.Failed) ProviderCalls.generate(models(Duration.ofSeconds(10)), request());
    assertThat(failure.status()).isEqualTo(503);
    assertThat(failure.retryable()).isTrue();
  }
}
