package io.signalbox.runtime.access;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.access.AccessCommand;
import io.signalbox.protocol.access.AccessCommand.Reply;
import io.signalbox.protocol.access.Principal;
import io.signalbox.runtime.access.ConsoleSessionTable.Origin;
import io.signalbox.runtime.definition.DefinitionDigests;
import io.signalbox.runtime.oidc.OidcAuthenticator;
import io.signalbox.runtime.oidc.TokenIdentity;
import io.signalbox.runtime.storage.Database;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Instant;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import org.slf4j.LoggerFactory;

/**
 * Identifies the holder of a bearer credential: an API key, an issuer's token, or a session that
 * started with either. It caches nothing.
 *
 * @param isHomedElsewhere tests whether a tenant's home is another cluster
 */
record CredentialVerifier(
    Database database,
    Optional<AccessActor.Administrator> administrator,
    Optional<OidcAuthenticator> tokens,
    Predicate<String> isHomedElsewhere,
    ConsoleSessionSettings sessions,
    SecureRandom random) {
  /** The rule that refuses a person who has been offboarded. */
  static final String DISABLED_RULE = "person:disabled";

  private static final String SESSION_PREFIX = "sbs_";

  /** Returns the holder of the admin key, which needs no database lookup. */
  Optional<Principal> administrator(String hash) {
    return administrator
        .filter(it -> constantTimeEquals(it.hash(), hash))
        .map(AccessActor.Administrator::principal);
  }

  CompletionStage<Reply> authenticate(String bearer, String hash) {
    if (isToken(bearer)) {
      return tokens
          .orElseThrow()
          .authenticate(bearer)
          .thenApply(this::checkHomeCluster)
          .thenCompose(reply -> admitToken(bearer, reply));
    }
    return database.call(
        connection ->
            isSession(bearer)
                ? authenticateSession(connection, hash, true)
                : authenticateKey(connection, hash));
  }

  static boolean isSession(String bearer) {
    return bearer.startsWith(SESSION_PREFIX);
  }

  /** Authenticates a session without postponing its idle timeout. */
  CompletionStage<Reply> recheckSession(String hash) {
    return database.call(connection -> authenticateSession(connection, hash, false));
  }

  private boolean isToken(String bearer) {
    return tokens.filter(it -> it.looksLikeToken(bearer)).isPresent();
  }

  private Reply authenticateKey(Connection connection, String hash) throws SQLException {
    Optional<ApiKeyTable.Holder> holder = ApiKeyTable.findHolder(connection, hash);
    if (holder.filter(ApiKeyTable.Holder::isUseUnrecorded).isPresent()) {
      // Authentication neither waits for this write nor depends on it.
      var _ =
          database
              .call(other -> ApiKeyTable.recordUse(other, hash))
              .exceptionally(
                  failure -> {
                    LoggerFactory.getLogger(CredentialVerifier.class)
                        .debug("The last use of a key was not recorded.", failure);
                    return 0;
                  });
    }
    return holder
        .<Reply>map(it -> checkHomeCluster(new Reply.Authenticated(it.principal())))
        .orElseGet(Reply.Unknown::new);
  }

  private Reply authenticateSession(Connection connection, String hash, boolean renews)
      throws SQLException {
    Optional<Origin> origin = ConsoleSessionTable.use(connection, hash, sessions, renews);
    if (origin.isEmpty()) {
      return new Reply.Unknown();
    }
    return switch (origin.get()) {
      case Origin.Key(String key) -> authenticateCurrentKey(connection, key);
      case Origin.Claims it -> authenticateClaims(connection, it.claims(), it.since());
    };
  }

  /**
   * Evaluates the claims on every use, because their mapping may have changed or the principal's
   * tokens may be revoked.
   */
  private Reply authenticateClaims(Connection connection, JsonNode claims, Instant since)
      throws SQLException {
    Reply reply = tokens.map(it -> it.authenticate(claims)).orElseGet(Reply.Unknown::new);
    if (reply instanceof Reply.Authenticated(Principal principal)
        && TokenRevocationTable.isRevoked(
            connection, principal, new TokenIdentity("", Optional.of(since), Optional.empty()))) {
      return new Reply.Rejected("token:revoked", "The session has been revoked.");
    }
    Reply here = checkHomeCluster(reply);
    return here instanceof Reply.Authenticated(Principal principal)
        ? SignInRecorder.record(connection, principal, claims)
        : here;
  }

  Reply signInOptions() {
    return new Reply.SignInOptions(tokens.map(OidcAuthenticator::signInOptions).orElse(Map.of()));
  }

  /** Starts a sign-in. The browser carries all of its state, so any node can complete it. */
  CompletionStage<Reply> beginOidcSignIn(String issuer, String redirectUri) {
    String state = newSecret();
    String nonce = newSecret();
    String verifier = newSecret();
    String browserState =
        String.join(
            ".",
            state,
            nonce,
            verifier,
            Base64.getUrlEncoder()
                .withoutPadding()
                .encodeToString(issuer.getBytes(StandardCharsets.UTF_8)));
    return tokens
        .map(it -> it.authorizationUri(issuer, redirectUri, state, nonce, verifier))
        .orElseGet(
            () ->
                CompletableFuture.failedStage(new IOException("There are no issuers configured.")))
        .<Reply>thenApply(location -> new Reply.Redirect(location.toString(), browserState))
        .exceptionally(OidcAuthenticator::signInFailure);
  }

  CompletionStage<Reply> completeOidcSignIn(AccessCommand.CompleteOidcSignIn it) {
    String[] browserState = it.kept().split("\\.", -1);
    Optional<String> issuer = browserState.length == 4 ? decode(browserState[3]) : Optional.empty();
    if (issuer.isEmpty() || tokens.isEmpty() || !constantTimeEquals(browserState[0], it.state())) {
      return CompletableFuture.completedStage(
          new Reply.Rejected(
              "session:state",
              "This browser did not begin to sign in here. Start the sign-in again."));
    }
    return tokens
        .get()
        .exchangeCode(issuer.get(), it.back(), it.code(), browserState[1], browserState[2])
        .thenCompose(claims -> database.call(connection -> startSession(connection, claims)))
        .exceptionally(OidcAuthenticator::signInFailure);
  }

  private static Optional<String> decode(String text) {
    try {
      return Optional.of(new String(Base64.getUrlDecoder().decode(text), StandardCharsets.UTF_8));
    } catch (IllegalArgumentException malformed) {
      return Optional.empty();
    }
  }

  private Reply startSession(Connection connection, JsonNode claims) throws SQLException {
    Instant now = Instant.now();
    Reply holder = authenticateClaims(connection, claims, now);
    return holder instanceof Reply.Authenticated
        ? startSession(connection, new Origin.Claims(claims, now))
        : holder;
  }

  private String newSecret() {
    byte[] secret = new byte[32];
    random.nextBytes(secret);
    return Base64.getUrlEncoder().withoutPadding().encodeToString(secret);
  }

  /**
   * A rotated key remains valid for programs that do not have its successor yet, but not for
   * console sessions.
   */
  private Reply authenticateCurrentKey(Connection connection, String key) throws SQLException {
    Optional<Principal> admin = administrator(key);
    if (admin.isPresent()) {
      return new Reply.Authenticated(admin.get());
    }
    return ApiKeyTable.isReplaced(connection, key)
        ? new Reply.Unknown()
        : authenticateKey(connection, key);
  }

  /**
   * Principals of tenants from another home cluster are not authenticated here, so that nothing can
   * be done here in their name.
   */
  private Reply checkHomeCluster(Reply reply) {
    return reply instanceof Reply.Authenticated(Principal principal)
            && isHomedElsewhere.test(principal.tenant())
        ? new Reply.OtherCluster(principal.tenant())
        : reply;
  }

  /** Rejects an otherwise valid token if it has been revoked, and records its holder if not. */
  private CompletionStage<Reply> admitToken(String bearer, Reply reply) {
    return reply instanceof Reply.Authenticated(Principal principal)
        ? database.call(
            connection ->
                TokenRevocationTable.isRevoked(connection, principal, TokenIdentity.of(bearer))
                    ? new Reply.Rejected(
                        "token:revoked", "The token is not accepted: it has been revoked.")
                    : SignInRecorder.record(connection, principal, TokenIdentity.claimsOf(bearer)))
        : CompletableFuture.completedStage(reply);
  }

  /** Starts a session for the holder of the key, or returns the reason for the refusal. */
  CompletionStage<Reply> signIn(String key) {
    String hash = DefinitionDigests.sha256(key);
    return database.call(
        connection -> {
          Reply holder = authenticateCurrentKey(connection, hash);
          return holder instanceof Reply.Authenticated
              ? startSession(connection, new Origin.Key(hash))
              : holder;
        });
  }

  private Reply startSession(Connection connection, Origin origin) throws SQLException {
    String session = SESSION_PREFIX + newSecret();
    ConsoleSessionTable.insert(connection, DefinitionDigests.sha256(session), origin, sessions);
    return new Reply.SessionStarted(session);
  }

  CompletionStage<Reply> signOut(String session) {
    return database.call(
        connection -> {
          ConsoleSessionTable.delete(connection, DefinitionDigests.sha256(session));
          return new Reply.Done();
        });
  }

  CompletionStage<Reply> signOutAtIssuer(String logoutToken) {
    return tokens
        .map(it -> it.verifyLogout(logoutToken))
        .orElseGet(
            () ->
                CompletableFuture.failedStage(new IOException("There are no issuers configured.")))
        .<Reply>thenCompose(
            claims ->
                database.call(
                    connection -> {
                      ConsoleSessionTable.deleteLoggedOut(connection, claims);
                      return new Reply.Done();
                    }))
        .exceptionally(OidcAuthenticator::signInFailure);
  }

  private static boolean constantTimeEquals(String one, String other) {
    return MessageDigest.isEqual(
        one.getBytes(StandardCharsets.UTF_8), other.getBytes(StandardCharsets.UTF_8));
  }
}
