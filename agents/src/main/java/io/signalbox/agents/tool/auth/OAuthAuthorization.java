package io.signalbox.agents.tool.auth;

import io.signalbox.agents.tool.http.HttpCallScope;
import io.signalbox.agents.tool.http.OutboundRequest;
import io.signalbox.agents.tool.http.OutboundResponse;
import io.signalbox.agents.tool.http.RequestAuthorization;
import io.signalbox.agents.tool.secrets.SecretMasker;
import io.signalbox.agents.tool.support.CallException;
import java.util.Optional;

/**
 * OAuth 2 and OpenID Connect authorization. It uses this node's cached token and renews it once if
 * the server rejects it.
 */
final class OAuthAuthorization implements RequestAuthorization {
  private final OAuthTokenCache tokenCache;
  private final OAuthTokenRequest tokenRequest;
  private final String key;
  private final SecretMasker masker;
  private boolean renewed;

  OAuthAuthorization(
      OAuthTokenCache tokenCache,
      OAuthTokenRequest tokenRequest,
      String tenant,
      SecretMasker masker) {
    this.tokenCache = tokenCache;
    this.tokenRequest = tokenRequest;
    this.key = tokenRequest.cacheKey(tenant);
    this.masker = masker;
  }

  @Override
  public OutboundRequest apply(HttpCallScope http, OutboundRequest request) throws CallException {
    return request.withHeader(
        "Authorization", "Bearer " + mask(tokenCache.current(http, key, tokenRequest)));
  }

  @Override
  public Optional<OutboundRequest> retryAfterUnauthorized(
      HttpCallScope http, OutboundRequest rejected, OutboundResponse response)
      throws CallException {
    if (renewed) {
      return Optional.empty();
    }
    renewed = true;
    var header = rejected.headers().getOrDefault("Authorization", java.util.List.of());
    var rejectedToken = String.join("", header).replaceFirst("^Bearer ", "");
    var fresh = tokenCache.renew(http, key, tokenRequest, rejectedToken);
    return Optional.of(rejected.withHeader("Authorization", "Bearer " + mask(fresh)));
  }

  @Override
  public Optional<String> parameter(HttpCallScope http) throws CallException {
    return Optional.of(mask(tokenCache.current(http, key, tokenRequest)));
  }

  private String mask(String token) {
    masker.addSensitiveValue(token, "token");
    return token;
  }
}
