package io.signalbox.agents.model.provider.descriptor;

import com.fasterxml.jackson.databind.JsonNode;
import com.typesafe.config.Config;
import io.signalbox.agents.model.provider.transport.ProviderError;
import io.signalbox.agents.model.provider.transport.ProviderHttpClient;
import io.signalbox.agents.model.provider.transport.ProviderJson;
import io.signalbox.agents.tool.support.CallException;
import io.signalbox.agents.tool.support.TokenCache;
import io.signalbox.protocol.outage.NodeClock;
import io.signalbox.text.oauth.TokenForm;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;

/**
 * Obtains OAuth 2.0 access tokens with the provider's own credentials, and caches them until
 * shortly before they expire. Its requests are subject to the same egress rules as the provider's.
 */
final class TokenAuthenticator implements ProviderAuthenticator {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final TokenCache<Map<String, String>> tokens = new TokenCache<>(1);
  private final URI endpoint;
  private final String issuer;

  private final Grant grant;

  /** Supplies the fields of a token request. */
  @FunctionalInterface
  interface Grant {
    TokenForm form() throws CallException;
  }

  /**
   * Creates an authenticator that has no token yet.
   *
   * @param issuer the subject of error messages
   */
  TokenAuthenticator(String issuer, URI endpoint, Grant grant) {
    this.issuer = issuer;
    this.endpoint = endpoint;

    this.grant = grant;
  }

  /** Uses the client credentials grant of Microsoft Entra ID (RFC 6749, section 4.4). */
  static TokenAuthenticator forEntra(Config entra) {
    String authority = entra.getString("authority").replaceAll("/+$", "");
    String tenant = ProviderSettings.encodeSegment(entra.getString("tenant"));
    URI endpoint = URI.create(authority + "/" + tenant + "/oauth2/v2.0/token");
    TokenForm form =
        TokenForm.clientCredentials()
            .withClientSecret(entra.getString("client-id"), entra.getString("client-secret"))
            .with("scope", entra.getString("scope"));
    return new TokenAuthenticator("Entra ID", endpoint, () -> form);
  }

  @Override
  public Stream<URI> trustedEndpoints() {
    return Stream.of(endpoint);
  }

  @Override
  public Map<String, String> headers(
      ProviderOperation operation, URI target, byte[] body, ProviderHttpClient transport)
      throws CallException {
    return tokens.get(issuer, NodeClock.SOURCE, this::lock, _ -> fetch(transport));
  }

  private void lock(ReentrantLock lock) throws CallException {
    try {
      if (!lock.tryLock(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
        throw CallException.failed("timeout", 503, issuer + " did not return a token in time.");
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new CancellationException("The model call was cancelled.");
    }
  }

  private TokenCache.Cached<Map<String, String>> fetch(ProviderHttpClient transport)
      throws CallException {
    TokenForm form = grant.form();
    String secret = form.secrets().getFirst().getValue();
    try {
      var response = transport.send("POST", endpoint, form.headers(), form.body(), TIMEOUT);
      JsonNode tokenResponse = ProviderJson.parse(response.body());
      if (response.status() != 200 || !tokenResponse.path("access_token").isTextual()) {
        String reason = ProviderError.extractMessage(response.body().replace(secret, "***"));
        throw CallException.failed(
            "authentication",
            response.status() == 429 || response.status() >= 500 ? 503 : 401,
            issuer + " did not return a token: " + reason);
      }
      return new TokenCache.Cached<>(
          Map.of("Authorization", "Bearer " + tokenResponse.get("access_token").textValue()),
          NodeClock.now().plusSeconds(tokenResponse.path("expires_in").asInt() * 9L / 10));
    } catch (IOException e) {
      throw CallException.failed("communication", 503, issuer + " cannot be reached: " + e);
    }
  }

  @Override
  public boolean invalidate(Map<String, String> rejectedHeaders) {
    tokens.expire(issuer, rejectedHeaders::equals);
    return true;
  }
}
