package io.signalbox.agents.model;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.typesafe.config.Config;
import io.signalbox.agents.hands.kit.Setback;
import io.signalbox.protocol.model.Chat;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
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
final class EntraTokens implements SignIn {
  private final ReentrantLock asking = new ReentrantLock();
  private final AtomicReference<Token> token = new AtomicReference<>(Token.NONE);
  private final URI endpoint;
  private final String form;

  private record Token(Map<String, String> headers, Instant until) {
    static final Token NONE = new Token(Map.of(), Instant.MIN);
  }

  EntraTokens(Config entra) {
    this.endpoint =
        URI.create(
            entra.getString("authority").replaceAll("/+$", "")
                + "/"
                + ProviderSettings.segment(entra.getString("tenant"))
                + "/oauth2/v2.0/token");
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
  public Map<String, String> headers(URI to, String body, Wire wire) throws IOException, Setback {
    try {
      if (!asking.tryLock(30, TimeUnit.SECONDS)) {
        throw Setback.failed("timeout", 503, "Entra ID did not return a token in time.");
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new CancellationException("The model call was cancelled.");
    }
    try {
      Token held = token.get();
      if (!Instant.now().isBefore(held.until())) {
        held = fetch(wire);
        token.set(held);
      }
      return held.headers();
    } finally {
      asking.unlock();
    }
  }

  private Token fetch(Wire wire) throws Setback {
    try {
      var response =
          wire.post(endpoint, Map.of("Content-Type", "application/x-www-form-urlencoded"), form);
      JsonNode given = Chat.arguments(TextNode.valueOf(response.body()));
      if (response.statusCode() != 200 || !given.path("access_token").isTextual()) {
        throw Setback.failed(
            "authentication",
            response.statusCode() >= 500 ? 503 : 401,
            "Entra ID did not return a token: " + Complaint.words(response.body()));
      }
      return new Token(
          Map.of("Authorization", "Bearer " + given.get("access_token").textValue()),
          Instant.now().plusSeconds(given.path("expires_in").asInt() * 9L / 10));
    } catch (IOException e) {
      throw Setback.failed("communication", 503, "Entra ID cannot be reached: " + e);
    }
  }

  @Override
  public boolean renews(Map<String, String> refused) {
    token.updateAndGet(it -> it.headers().equals(refused) ? Token.NONE : it);
    return true;
  }
}
