package io.signalbox.http;

import static java.util.concurrent.CompletableFuture.completedStage;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.signalbox.http.llm.KeyHeaders;
import io.signalbox.protocol.access.AuthenticationResult;
import io.signalbox.protocol.access.CallerAuthenticator;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.support.concurrent.Blocking;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.http.javadsl.model.headers.RawHeader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks which header names the caller, and which one reaches a provider. */
class KeyHeadersTest {
  private static final String LITELLM = "x-litellm-api-key";

  /** Adds tokens to the keys of {@link FakeAccess}. Each token names the rule that rejects it. */
  private record TokenAccess(FakeAccess keys) implements CallerAuthenticator {
    @Override
    public CompletionStage<AuthenticationResult> authenticate(String bearer) {
      if (bearer.equals("sk-revoked")) {
        return completedStage(new AuthenticationResult.Unknown(true));
      }
      return bearer.startsWith("token:")
          ? completedStage(new AuthenticationResult.Rejected(bearer, "It is not accepted."))
          : keys.authenticate(bearer);
    }

    @Override
    public CompletionStage<AuthenticationResult> recheck(String bearer) {
      return authenticate(bearer);
    }

    @Override
    public CompletionStage<Principal> actFor(Principal caller, String represented) {
      return keys.actFor(caller, represented);
    }
  }

  private final CallerAuthenticator access = new TokenAccess(new FakeAccess());

  private static HttpRequest post(String header, String key, String authorization) {
    return HttpRequest.POST("/v1/messages")
        .addHeader(RawHeader.create(header, key))
        .addHeader(RawHeader.create("Authorization", authorization));
  }

  private String callerOf(HttpRequest request) {
    RequestCaller caller = Blocking.await(new RequestAuthenticator(access).resolveCaller(request));
    return ((RequestCaller.Local) caller).principal().orElseThrow().id();
  }

  @ParameterizedTest
  @CsvSource({
    "stray, Bearer carol-key",
    "'', Bearer carol-key",
    "admin-key, Bearer carol-key",
    "Bearer carol-key, Bearer own",
    "carol-key, Basic own"
  })
  void theHeaderOfLiteLlmCountsOnlyIfTheUsualOneNamesNoCaller(String key, String authorization) {
    assertThat(callerOf(post(LITELLM, key, authorization))).isEqualTo("user:carol");
  }

  @ParameterizedTest
  @CsvSource({LITELLM, "Signalbox-Key", "x-api-key", "x-goog-api-key", "api-key"})
  void everyEndpointTakesEveryKeyHeader(String header) {
    for (String path : List.of("/mcp", "/jobs/7/mcp", "/a2a", "/v1/keys", "/v1/messages")) {
      HttpRequest request = HttpRequest.POST(path);
      assertThat(callerOf(request.addHeader(RawHeader.create(header, "Bearer carol-key"))))
          .isEqualTo("user:carol");
      assertThatThrownBy(() -> callerOf(request.addHeader(RawHeader.create(header, "wrong"))))
          .hasMessageContaining("unknown");
    }
  }

  @Test
  void onlyModelsAndMcpTryASecondCredential() {
    HttpRequest both = post(LITELLM, "carol-key", "Bearer own");
    assertThat(callerOf(both.withUri("/mcp/crm"))).isEqualTo("user:carol");
    assertThatThrownBy(() -> callerOf(both.withUri("/v1/keys"))).hasMessageContaining("unknown");
  }

  @Test
  void theGatewaysOwnHeaderDecidesAloneAndOnlyAtModelEndpoints() {
    HttpRequest both = post("Signalbox-Key", "carol-key", "Bearer admin-key");

    assertThat(callerOf(both)).isEqualTo("user:carol");
    assertThat(callerOf(both.withUri("/v1/keys"))).isEqualTo("user:root");
    assertThatThrownBy(() -> callerOf(post("Signalbox-Key", "wrong", "Bearer admin-key")))
        .hasMessageContaining("unknown");
  }

  @ParameterizedTest
  @ValueSource(strings = {"Bearer own", "Bearer token:issuer"})
  void theUsualHeaderHoldsTheCallersKeyOnlyBesideTheGatewaysHeader(String own) {
    assertThat(
            KeyHeaders.callerKey(post(LITELLM, "carol-key", own), access).orElseThrow().headers())
        .isEqualTo(Map.of("authorization", own));
    assertThat(KeyHeaders.callerKey(post("x-api-key", "carol-key", own), access)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "Bearer carol-key",
        "bearer  admin-key",
        "other-key",
        "Bearer token:revoked",
        "Bearer sk-revoked",
        "Bearer sbk_another",
        "sbs_session"
      })
  void aCredentialOfTheGatewayIsNeverTheCallersKey(String value) {
    assertThat(KeyHeaders.callerKey(post("Signalbox-Key", "carol-key", value), access)).isEmpty();
  }
}
