package io.signalbox.agents.tool.auth;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.agents.tool.http.HttpCallScope;
import io.signalbox.agents.tool.support.CallException;
import io.signalbox.agents.tool.support.TokenCache;
import io.signalbox.text.oauth.JwtSigner;
import java.time.Instant;
import java.util.Optional;

/** Obtains the tokens of OAuth policies, and keeps them until shortly before they expire. */
public final class OAuthTokenCache {
  private final OAuthTokenSettings settings;
  private final TokenCache<OAuthToken> tokens;
  private final TokenCache<String> endpoints;

  public OAuthTokenCache(OAuthTokenSettings settings) {
    this.settings = settings;
    this.tokens = new TokenCache<>(settings.maxCached());
    this.endpoints = new TokenCache<>(settings.maxCached());
  }

  /**
   * Returns a token for a protocol other than HTTP.
   *
   * @param options those of an {@code oauth2} policy, with their secrets resolved
   * @param rejectedToken a token that the server has just rejected, which is then not used again
   */
  public String token(
      HttpCallScope http, String tenant, JsonNode options, Optional<String> rejectedToken)
      throws CallException {
    return get(http, tenant, OAuthTokenRequest.parse(options, false, ""), rejectedToken);
  }

  /** Returns a valid token other than the one that a server rejected. */
  String get(
      HttpCallScope http, String tenant, OAuthTokenRequest request, Optional<String> rejectedToken)
      throws CallException {
    // The certificate may be the client's only proof, and a token may be bound to it (RFC 8705).
    var certificate = http.certificate().map(it -> it.identity().chain().getFirst());
    String key = request.cacheKey(tenant) + certificate.map(JwtSigner::thumbprint).orElse("");
    rejectedToken.ifPresent(rejected -> tokens.expire(key, it -> it.token().equals(rejected)));
    TokenCache.Issuer<OAuthToken> issuer =
        previous -> {
          OAuthToken token = requestToken(http, request, endpoint(http, key, request), previous);
          var stated = token.expires().map(it -> it.minus(settings.refreshMargin()));
          Instant validUntil = stated.orElseGet(() -> http.now().plus(settings.defaultLifetime()));
          return new TokenCache.Cached<>(token, validUntil);
        };
    return tokens.get(key, http::now, http::lock, issuer).token();
  }

  /**
   * Tries the refresh token of the previous grant first. It may have been revoked, so the original
   * grant is the fallback.
   */
  private static OAuthToken requestToken(
      HttpCallScope http, OAuthTokenRequest request, String endpoint, Optional<OAuthToken> previous)
      throws CallException {
    Optional<String> refresh = previous.flatMap(OAuthToken::refreshToken);
    if (refresh.isPresent()) {
      try {
        return OAuthIssuerClient.requestToken(http, request, endpoint, refresh)
            .succeeding(previous.orElseThrow());
      } catch (CallException _) {
        // The error of the original grant is the one to report.
      }
    }
    return OAuthIssuerClient.requestToken(http, request, endpoint, Optional.empty());
  }

  private String endpoint(HttpCallScope http, String key, OAuthTokenRequest request)
      throws CallException {
    if (!request.usesDiscovery()) {
      return request.tokenEndpoint();
    }
    return endpoints.get(
        key,
        http::now,
        http::lock,
        _ ->
            new TokenCache.Cached<>(
                OAuthIssuerClient.discoverTokenEndpoint(http, request),
                http.now().plus(settings.discoveryTtl())));
  }
}
