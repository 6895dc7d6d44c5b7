package io.signalbox.http.rest.access;

import static io.signalbox.protocol.support.concurrent.Blocking.join;

import io.signalbox.http.core.ApiCall;
import io.signalbox.http.core.ApiResponse;
import io.signalbox.http.core.HttpEndpoint;
import io.signalbox.http.core.OwnerRule;
import io.signalbox.http.core.QueryParameters;
import io.signalbox.http.core.Urgency;
import io.signalbox.http.runs.ModuleClients;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.access.CredentialStore;
import io.signalbox.protocol.support.json.JsonFieldReader;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * The routes that revoke OIDC tokens before they expire, either one token or all tokens of a
 * principal.
 */
public record RevocationRoutes(ModuleClients modules) {

  public List<HttpEndpoint> endpoints() {
    return List.of(
        HttpEndpoint.get("/v1/revocations", this::list)
            .requires("admin:revocation:read", OwnerRule.NONE),
        HttpEndpoint.postAsync("/v1/revocations", Urgency.URGENT, this::revoke)
            .requires("admin:revocation:write", OwnerRule.NONE));
  }

  private CompletionStage<ApiResponse> revoke(ApiCall call) {
    JsonFieldReader fields = JsonFieldReader.of(call.json());
    Optional<String> token = fields.text("token");
    Optional<String> principal =
        fields.matching("principal", ApiKeyRoutes.PRINCIPAL, ApiKeyRoutes.PRINCIPAL_RULE);
    String reason = fields.text("reason").orElse("");
    if (token.isPresent() == principal.isPresent()) {
      fields.addError(
          "principal", "exactly one of principal (to revoke all its tokens) and token is required");
    }
    fields.validate();
    String revokedBy = call.caller().id();
    CredentialStore store = modules.access().credentials();
    return token
        .map(it -> store.revokeToken(call.tenant(), it, revokedBy, reason))
        .orElseGet(
            () -> store.revokeTokensOf(call.tenant(), principal.orElseThrow(), revokedBy, reason))
        .thenApply(it -> ApiResponse.created("/v1/revocations", Json.tree(it)));
  }

  private ApiResponse list(ApiCall call) {
    CredentialStore store = modules.access().credentials();
    var page = join(store.listRevocations(call.tenant(), QueryParameters.cursor(call)));
    return QueryParameters.pageOf(page.items(), page.nextCursor());
  }
}
