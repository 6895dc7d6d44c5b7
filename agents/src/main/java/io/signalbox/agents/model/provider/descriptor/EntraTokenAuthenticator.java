package io.signalbox.agents.model.provider.descriptor;

import com.fasterxml.jackson.databind.JsonNode;
import com.typesafe.config.Config;
import io.signalbox.agents.model.provider.transport.ProviderError;
import io.signalbox.agents.model.provider.transport.ProviderHttpClient;
import io.signalbox.agents.model.provider.transport.ProviderJson;
import io.signalbox.agents.tool.support.CallException;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Obtains Microsoft Entra ID tokens for Azure OpenAI with the client credentials grant (RFC 6749,
 * section 4.4) and caches them until shortly before they expire.
 */
final class EntraTokenAuthenticator implements ProviderAuthenticator {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final ReentrantLock lock = new ReentrantLock();
  private final AtomicReference<CachedToken> token = new AtomicReference<>(CachedToken.NONE);
  private final URI endpoint;
  private final String form;
  private final String secret;

  private record CachedToken(Map<String, String> headers, Instant validUntil) {
    static final CachedToken NONE = new CachedToken(Map.of(), Instant.MIN);
  }

  EntraTokenAuthenticator(Config entra) {
    this.endpoint =
        URI.create(
            entra.getString("authority").replaceAll("/+$", "")
                + "/"
                + ProviderSettings.encodeSegment(entra.getString("tenant"))
                + "/oauth2/v2.0/token");
    this.secret = entra.getString("client-secret");
    this.form =
        "grant_type=client_credentials"
            + Stream.of("client-id", "client-secret", "scope")
                .map(
                    it ->
                        "&"
                            + it.replace('-', '_')
                            + "="
                            + URLEncoder.encode(entra.getString(it), StandardCharsets.UTF_8))
                .collect(Collectors.joining());
  }

  @Override
  public Stream<URI> trustedEndpoints() {
    return Stream.of(endpoint);
  }

  @Override
  public Map<String, String> headers(
      ProviderOperation operation, URI target, byte[] body, ProviderHttpClient transport)
      throws IOException, CallException {
    try {
      if (!lock.tryLock(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
        throw CallException.failed("timeout", 503, "Entra ID did not return a token in time.");
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new CancellationException("The model call was cancelled.");
    }
    try {
      CachedToken cached = token.get();
      if (!Instant.now().isBefore(cached.validUntil())) {
        cached = fetch(transport);
        token.set(cached);
      }
      return cached.headers();
    } finally {
      lock.unlock();
    }
  }

  private CachedToken fetch(ProviderHttpClient transport) throws CallException {
    try {
      var response =
          transport.send(
              "POST",
              endpoint,
              Map.of("Content-Type", "application/x-www-form-urlencoded"),
              form,
              TIMEOUT);
      JsonNode tokenResponse = ProviderJson.parse(response.body());
      if (response.status() != 200 || !tokenResponse.path("access_token").isTextual()) {
        throw CallException.failed(
            "authentication",
            response.status() == 429 || response.status() >= 500 ? 503 : 401,
            "Entra ID did not return a token: "
                + ProviderError.extractMessage(response.body().replace(secret, "***")));
      }
      return new CachedToken(
          Map.of("Authorization", "Bearer " + tokenResponse.get("access_token").textValue()),
          Instant.now().plusSeconds(tokenResponse.path("expires_in").asInt() * 9L / 10));
    } catch (IOException e) {
      throw CallException.failed("communication", 503, "Entra ID cannot be reached: " + e);
    }
  }

  @Override
  public boolean invalidate(Map<String, String> rejectedHeaders) {
    token.updateAndGet(it -> it.headers().equals(rejectedHeaders) ? CachedToken.NONE : it);
    return true;
  }
}
