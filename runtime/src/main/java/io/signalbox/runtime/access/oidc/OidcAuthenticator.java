package io.signalbox.runtime.access.oidc;

import com.fasterxml.jackson.databind.JsonNode;
import com.nimbusds.jose.KeySourceException;
import com.nimbusds.jwt.JWTParser;
import com.nimbusds.jwt.SignedJWT;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.access.AuthenticationResult;
import io.signalbox.protocol.access.AuthenticationResult.Authenticated;
import io.signalbox.protocol.access.AuthenticationResult.Rejected;
import io.signalbox.protocol.access.IssuerError;
import io.signalbox.protocol.support.concurrent.StageFailures;
import io.signalbox.protocol.support.net.OutboundClient;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.text.ParseException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Authenticates tokens of OpenID Connect issuers and performs single sign-on. The work runs on its
 * own virtual threads.
 */
public final class OidcAuthenticator {
  private static final Logger log = LoggerFactory.getLogger(OidcAuthenticator.class);
  private static final Duration RETRY_AFTER = Duration.ofSeconds(2);

  private final List<OidcIssuer> issuers;
  private final Map<String, OidcTokenVerifier> verifiers;
  private final Map<String, OidcClient> clients;
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

  public OidcAuthenticator(TokenSettings settings, InstantSource clock) {
    var http =
        OutboundClient.forSignIn(
            HttpClient.newBuilder().connectTimeout(settings.timeout()).executor(threads));
    this.issuers = settings.issuers();
    this.verifiers =
        settings.issuers().stream()
            .collect(
                Collectors.toUnmodifiableMap(
                    OidcIssuer::name, it -> new OidcTokenVerifier(it, settings, http, clock)));
    this.clients =
        settings.issuers().stream()
            .filter(it -> it.client().isPresent())
            .collect(
                Collectors.toUnmodifiableMap(
                    OidcIssuer::name,
                    it -> new OidcClient(it, it.client().orElseThrow(), settings, http, clock)));
  }

  public List<OidcIssuer> issuers() {
    return issuers;
  }

  /** Returns the button labels of the issuers that offer sign-in, by issuer name. */
  public Map<String, String> signInOptions() {
    Map<String, String> labels = new TreeMap<>();
    clients.forEach((name, client) -> labels.put(name, client.client().label()));
    return labels;
  }

  /**
   * Returns the URL to which a browser is redirected to sign in.
   *
   * @param redirectUri the URL to which the issuer redirects afterwards
   * @param isOffline whether the sign-in needs a refresh token
   */
  public CompletionStage<URI> authorizationUri(
      String issuer,
      String redirectUri,
      String state,
      String nonce,
      String verifier,
      boolean isOffline) {
    return callClient(
        issuer, client -> client.authorizationUri(redirectUri, state, nonce, verifier, isOffline));
  }

  /** Exchanges an authorization code for the user's verified claims. */
  public CompletionStage<IssuerTokens> exchangeCode(
      String issuer, String redirectUri, String code, String nonce, String verifier) {
    return callClient(issuer, client -> client.exchangeCode(redirectUri, code, nonce, verifier));
  }

  /** Asks the issuer for a person's current claims, if it has given a refresh token. */
  public CompletionStage<IssuerTokens> refresh(IssuerTokens known) {
    JsonNode claims = known.claims();
    return known
        .refreshToken()
        .map(token -> callClient(claims.path("iss").asText(), it -> it.refresh(claims, token)))
        .orElseGet(() -> CompletableFuture.completedStage(known));
  }

  /** Returns the verified claims of an identity assertion (ID-JAG). */
  public CompletionStage<JsonNode> verifyAssertion(String token, String audience) {
    try {
      SignedJWT signed = parseSigned(token);
      return callClient(issuerOf(signed), client -> client.verifyAssertion(signed, audience));
    } catch (TokenRejectedException e) {
      return CompletableFuture.failedStage(e);
    }
  }

  /** Returns the verified claims of the token with which an issuer reports a logout. */
  public CompletionStage<JsonNode> verifyLogout(String token) {
    try {
      SignedJWT signed = parseSigned(token);
      return callClient(issuerOf(signed), client -> client.verifyLogout(signed));
    } catch (TokenRejectedException e) {
      return CompletableFuture.failedStage(e);
    }
  }

  /**
   * Maps verified claims to their current principal. The result is {@link Authenticated} or {@link
   * Rejected}.
   */
  public AuthenticationResult authenticate(JsonNode claims) {
    try {
      return new Authenticated(clientFor(claims.path("iss").asText()).principal(claims));
    } catch (TokenRejectedException e) {
      return new Rejected(e.rule(), e.reason());
    }
  }

  private interface ClientCall<T> {
    T apply(OidcClient client) throws IOException, TokenRejectedException, KeySourceException;
  }

  private <T> CompletionStage<T> callClient(String issuer, ClientCall<T> call) {
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            return call.apply(clientFor(issuer));
          } catch (TokenRejectedException | IOException | KeySourceException e) {
            throw new CompletionException(e);
          }
        },
        threads);
  }

  private OidcClient clientFor(String issuer) throws TokenRejectedException {
    OidcClient client = clients.get(issuer);
    if (client == null) {
      throw new TokenRejectedException("issuer", "its issuer is not configured for sign-in");
    }
    return client;
  }

  /**
   * Converts a failed sign-in to a rejection, or throws a temporary refusal if the issuer is
   * unavailable.
   */
  public static Rejected signInFailure(Throwable failure) {
    Throwable cause = StageFailures.unwrap(failure);
    if (cause instanceof TokenRejectedException rejected) {
      return new Rejected(rejected.rule(), rejected.reason());
    }
    log.warn("Signing in at an issuer failed: {}", String.valueOf(cause));
    if (cause instanceof OidcDiscovery.RefusedException refused) {
      return IssuerError.rejection(String.valueOf(refused.getMessage()));
    }
    throw new RefusalException(
        new Refusal.TooBusy(
                "The issuer is not available for sign-in at the moment. Retry later.", RETRY_AFTER)
            .withCode(ErrorCode.IDENTITY_PROVIDER_UNAVAILABLE));
  }

  /** Returns whether the credential could be a token. The gateway's own keys contain no dots. */
  public boolean looksLikeToken(String bearer) {
    return !verifiers.isEmpty() && bearer.indexOf('.') > 0;
  }

  /** Verifies a token. The stage fails with a refusal if the issuer's keys are unreachable. */
  public CompletionStage<AuthenticationResult> authenticate(String bearer) {
    return CompletableFuture.supplyAsync(() -> verify(bearer), threads);
  }

  private AuthenticationResult verify(String bearer) {
    try {
      SignedJWT token = parseSigned(bearer);
      OidcTokenVerifier verifier = verifiers.get(issuerOf(token));
      if (verifier == null) {
        throw new TokenRejectedException("issuer", "its issuer is not known here");
      }
      return new Authenticated(verifier.principal(token));
    } catch (TokenRejectedException e) {
      return new Rejected(e.rule(), e.reason());
    } catch (KeySourceException e) {
      log.warn("Tokens cannot be verified at the moment: {}", e.getMessage());
      throw new RefusalException(
          new Refusal.TooBusy(
                  "The keys of the token's issuer are unreachable. Retry later.", RETRY_AFTER)
              .withCode(ErrorCode.IDENTITY_PROVIDER_UNAVAILABLE));
    }
  }

  private static String issuerOf(SignedJWT token) throws TokenRejectedException {
    try {
      return Optional.ofNullable(token.getJWTClaimsSet().getIssuer()).orElse("");
    } catch (ParseException e) {
      log.debug("The claims of a token cannot be parsed.", e);
      throw new TokenRejectedException("unreadable", "its claims cannot be read");
    }
  }

  private static SignedJWT parseSigned(String bearer) throws TokenRejectedException {
    try {
      if (JWTParser.parse(bearer) instanceof SignedJWT signed && signed.getJWTClaimsSet() != null) {
        return signed;
      }
    } catch (ParseException e) {
      log.debug("A bearer credential cannot be parsed as a token.", e);
      throw new TokenRejectedException("unreadable", "it cannot be read");
    }
    throw new TokenRejectedException("unsigned", "it must be signed, and not encrypted");
  }
}
