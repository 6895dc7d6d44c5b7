package io.signalbox.runtime.tokens;

import com.fasterxml.jackson.databind.JsonNode;
import com.nimbusds.jose.KeySourceException;
import com.nimbusds.jwt.JWTParser;
import com.nimbusds.jwt.SignedJWT;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.access.AccessCommand.Reply;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.text.ParseException;
import java.time.Duration;
import java.time.InstantSource;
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
public final class Tokens {
  private static final Logger log = LoggerFactory.getLogger(Tokens.class);
  private static final Duration SOON = Duration.ofSeconds(2);

  private final Map<String, Trusted> issuers;
  private final Map<String, Relying> ways;
  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

  public Tokens(TokenSettings settings, InstantSource clock) {
    HttpClient http =
        HttpClient.newBuilder()
            .connectTimeout(settings.timeout())
            .followRedirects(HttpClient.Redirect.NEVER)
            .executor(threads)
            .build();
    this.issuers =
        settings.issuers().stream()
            .collect(
                Collectors.toUnmodifiableMap(
                    Issuer::name, it -> new Trusted(it, settings, http, clock)));
    this.ways =
        settings.issuers().stream()
            .filter(it -> it.client().isPresent())
            .collect(
                Collectors.toUnmodifiableMap(
                    Issuer::name,
                    it -> new Relying(it, it.client().orElseThrow(), settings, http, clock)));
  }

  /** Returns the button labels of the issuers that offer sign-in, by issuer name. */
  public Map<String, String> ways() {
    Map<String, String> labels = new TreeMap<>();
    ways.forEach((name, way) -> labels.put(name, way.client().label()));
    return labels;
  }

  /**
   * Returns the URL to which a browser is redirected to sign in.
   *
   * @param back the URL to which the issuer redirects afterwards
   */
  public CompletionStage<URI> lead(
      String issuer, String back, String state, String nonce, String verifier) {
    return asked(issuer, way -> way.lead(back, state, nonce, verifier));
  }

  /** Exchanges an authorization code for the user's verified claims. */
  public CompletionStage<JsonNode> claims(
      String issuer, String back, String code, String nonce, String verifier) {
    return asked(issuer, way -> way.claims(back, code, nonce, verifier));
  }

  /**
   * Maps verified claims to their current principal. The result is {@link Reply.Known} or {@link
   * Reply.Rejected}.
   */
  public Reply holder(JsonNode claims) {
    try {
      return new Reply.Known(way(claims.path("iss").asText()).principal(claims));
    } catch (Untrusted e) {
      return new Reply.Rejected(e.rule(), e.why());
    }
  }

  private interface Question<T> {
    T ask(Relying way) throws IOException, Untrusted, KeySourceException;
  }

  private <T> CompletionStage<T> asked(String issuer, Question<T> question) {
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            return question.ask(way(issuer));
          } catch (Untrusted | IOException | KeySourceException e) {
            throw new CompletionException(e);
          }
        },
        threads);
  }

  private Relying way(String issuer) throws Untrusted {
    Relying way = ways.get(issuer);
    if (way == null) {
      throw new Untrusted("issuer", "its issuer is not configured for sign-in");
    }
    return way;
  }

  /**
   * Converts a failed sign-in to a rejection, or to a temporary refusal if the issuer is
   * unavailable.
   */
  public static Reply refusal(Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    if (cause instanceof Untrusted no) {
      return new Reply.Rejected(no.rule(), no.why());
    }
    log.warn("Signing in at an issuer failed: {}", String.valueOf(cause));
    return new Reply.Refused(
        new Refusal.TooBusy(
                "The issuer is not available for sign-in at the moment. Retry later.", SOON)
            .withCode(ErrorCode.IDENTITY_PROVIDER_UNAVAILABLE));
  }

  /** Returns whether the credential could be a token. The gateway's own keys contain no dots. */
  public boolean looksLikeOne(String bearer) {
    return !issuers.isEmpty() && bearer.indexOf('.') > 0;
  }

  /**
   * Verifies a token. The result is {@link Reply.Known}, {@link Reply.Rejected} with a reason, or a
   * temporary {@link Reply.Refused}.
   */
  public CompletionStage<Reply> holder(String bearer) {
    return CompletableFuture.supplyAsync(() -> read(bearer), threads);
  }

  private Reply read(String bearer) {
    try {
      SignedJWT token = signed(bearer);
      Trusted trusted = issuers.get(issuer(token));
      if (trusted == null) {
        throw new Untrusted("issuer", "its issuer is not known here");
      }
      return new Reply.Known(trusted.principal(token));
    } catch (Untrusted e) {
      return new Reply.Rejected(e.rule(), e.why());
    } catch (KeySourceException e) {
      log.warn("Tokens cannot be verified at the moment: {}", e.getMessage());
      return new Reply.Refused(
          new Refusal.TooBusy("The keys of the token's issuer are unreachable. Retry later.", SOON)
              .withCode(ErrorCode.IDENTITY_PROVIDER_UNAVAILABLE));
    }
  }

  private static String issuer(SignedJWT token) throws Untrusted {
    try {
      return Optional.ofNullable(token.getJWTClaimsSet().getIssuer()).orElse("");
    } catch (ParseException e) {
      log.debug("The claims of a token cannot be parsed.", e);
      throw new Untrusted("unreadable", "its claims cannot be read");
    }
  }

  private static SignedJWT signed(String bearer) throws Untrusted {
    try {
      if (JWTParser.parse(bearer) instanceof SignedJWT signed && signed.getJWTClaimsSet() != null) {
        return signed;
      }
    } catch (ParseException e) {
      log.debug("A bearer credential cannot be parsed as a token.", e);
      throw new Untrusted("unreadable", "it cannot be read");
    }
    throw new Untrusted("unsigned", "it must be signed, and not encrypted");
  }
}
