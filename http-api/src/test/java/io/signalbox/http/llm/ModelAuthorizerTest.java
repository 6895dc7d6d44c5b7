package io.signalbox.http.llm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.OwnerRule;
import io.signalbox.http.core.ProblemException;
import io.signalbox.http.core.Urgency;
import io.signalbox.protocol.access.Grant;
import io.signalbox.protocol.access.Membership;
import io.signalbox.protocol.access.Permissions;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.llm.ModelApi;
import io.signalbox.protocol.llm.wire.ClientRequest;
import io.signalbox.protocol.llm.wire.RawJson;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.http.javadsl.model.HttpRequest;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ModelAuthorizerTest {
  private static Permissions only(String permission) {
    return new Permissions(List.of(Set.of(new Grant("*", permission))));
  }

  @ParameterizedTest
  @CsvSource({
    "provider-tool:*:use, model:*:call, true",
    "model:*:call, provider-tool:*:use, false"
  })
  void aRefusalSaysIfTheScopesAreItsCause(String role, String scope, boolean namesScopes) {
    ApiCall call = callWith(role, scope);
    RawJson body = RawJson.scan("{\"web_search_options\":{}}".getBytes(StandardCharsets.UTF_8));
    ClientRequest request = new ClientRequest(ModelApi.CHAT, "m", false, body, Map.of());
    ProblemException refusal =
        catchThrowableOfType(
            ProblemException.class, () -> ModelAuthorizer.authorizeProviderTools(call, request));
    assertThat(refusal).hasMessageContaining("provider-tool:web_search:use");
    assertThat(String.valueOf(refusal.getMessage()).contains("scopes exclude"))
        .isEqualTo(namesScopes);
  }

  @ParameterizedTest
  @CsvSource({
    "provider-tool:*:use, litellm_proxy, true",
    "model:*:call, litellm_proxy/mcp/crm, true",
    "provider-tool:*:use, https://mcp.example/a, false"
  })
  void aServerUrlThatIsNoUrlIsRefusedWithAnyPermission(String role, String url, boolean isRefused) {
    String json = "{\"tools\":[{\"type\":\"mcp\",\"server_url\":\"%s\"}]}".formatted(url);
    RawJson body = RawJson.scan(json.getBytes(StandardCharsets.UTF_8));

    for (ModelApi api : List.of(ModelApi.RESPONSES, ModelApi.CHAT, ModelApi.ANTHROPIC)) {
      ClientRequest request = new ClientRequest(api, "m", false, body, Map.of());
      Throwable refusal =
          catchThrowable(
              () -> ModelAuthorizer.authorizeProviderTools(callWith(role, role), request));
      if (isRefused) {
        assertThat(refusal).hasMessageContaining("server_url");
      } else {
        assertThat(refusal).isNull();
      }
    }
  }

  private static ApiCall callWith(String role, String scope) {
    Principal key =
        new Principal(
            "default",
            "user:ann",
            Set.of(),
            false,
            Optional.of(only(role).intersect(only(scope))),
            Optional.empty(),
            Optional.of(only(scope)),
            Membership.NONE);
    return new ApiCall(
        HttpRequest.POST("/v1/chat/completions"),
        HttpEndpoint.postAsync(
                "/v1/chat/completions", Urgency.ORDINARY, _ -> new CompletableFuture<ApiResponse>())
            .requires("mcp:write", OwnerRule.HANDLER),
        Map.of(),
        Optional.of(key),
        ByteString.emptyByteString(),
        Optional.empty());
  }
}
