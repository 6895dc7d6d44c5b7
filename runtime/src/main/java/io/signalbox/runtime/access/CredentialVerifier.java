package io.signalbox.runtime.access;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.access.AuthenticationResult;
import io.signalbox.protocol.access.AuthenticationResult.Authenticated;
import io.signalbox.protocol.access.AuthenticationResult.OtherCluster;
import io.signalbox.protocol.access.AuthenticationResult.Rejected;
import io.signalbox.protocol.access.AuthenticationResult.Unknown;
import io.signalbox.protocol.access.BrowserAccess;
import io.signalbox.protocol.access.BrowserGrant;
import io.signalbox.protocol.access.BrowserTokens;
import io.signalbox.protocol.access.ClientAccessToken;
import io.signalbox.protocol.access.Membership;
import io.signalbox.protocol.access.Principal;
import io.signalbox.runtime.access.ConsoleSessionTable.Origin;
import io.signalbox.runtime.access.oidc.OidcAuthenticator;
import io.signalbox.runtime.access.oidc.TokenIdentity;
import io.signalbox.runtime.storage.Database;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import org.slf4j.LoggerFactory;

/**
 * Identifies the holder of a bearer credential: an API key, an issuer's token, a session that
 * started with either, an MCP client's token or a browser token. It caches nothing.
 *
 * @param isHomedElsewhere tests whether a tenant's home is another cluster
 */
public record CredentialVerifier(
    Database database,
    Optional<AdminCredential> administrator,
    OidcAuthenticator tokens,
    Predicate<String> isHomedElsewhere,
    ConsoleSessionSettings sessions) {
  /** The rule that refuses a person who has been offboarded. */
  static final String DISABLED_RULE = "person:disabled";

  static final String SESSION_PREFIX = "sbs_";

  /** A call must not break because a client's short token expires while it runs. */
  private static final Duration OPEN_REQUEST_GRACE = Duration.ofHours(1);

  /** Returns the holder of the admin key, which needs no database lookup. */
  Optional<Principal> administrator(String hash) {
    return administrator
        .filter(it -> constantTimeEquals(it.hash(), hash))
        .map(AdminCredential::principal);
  }

  /**
   * The result of a lookup.
   *
   * @param expires the end of the credential's life; a session has none without the database
   */
  record Verified(AuthenticationResult result, Instant expires, boolean isKey) {}

  CompletionStage<Verified> authenticate(String bearer, String hash) {
    if (ClientAccessToken.isToken(bearer)) {
      return database.call(
          it -> new Verified(authenticateClient(it, hash, Duration.ZERO), Instant.MIN, false));
    }
    if (BrowserTokens.isToken(bearer)) {
      return database.call(it -> new Verified(authenticateBrowser(it, bearer), Instant.MIN, false));
    }
    if (tokens.looksLikeToken(bearer)) {
      return tokens
          .authenticate(bearer)
          .thenApply(this::checkHomeCluster)
          .thenCompose(reply -> admitToken(bearer, reply))
          .thenApply(
              reply ->
                  new Verified(
                      reply,
                      reply instanceof Authenticated
                          ? TokenIdentity.of(bearer).expires().orElse(Instant.MIN)
                          : Instant.MIN,
                      false));
    }
    return database.call(
        connection ->
            isSession(bearer)
                ? new Verified(authenticateSession(connection, hash, true), Instant.MIN, false)
                : authenticateKey(connection, hash));
  }

  static boolean isSession(String bearer) {
    return bearer.startsWith(SESSION_PREFIX);
  }

  /** Authenticates an open request of a client, or of a session without renewing that session. */
  CompletionStage<AuthenticationResult> recheck(String bearer, String hash) {
    return database.call(
        it ->
            isSession(bearer)
                ? authenticateSession(it, hash, false)
                : authenticateClient(it, hash, OPEN_REQUEST_GRACE));
  }

  private AuthenticationResult authenticateClient(
      Connection connection, String hash, Duration grace) throws SQLException {
    Optional<ClientGrantTable.Row> grant = ClientGrantTable.findByToken(connection, hash, grace);
    return grant.isEmpty()
        ? new Unknown()
        : authenticateGrant(connection, grant.get(), grant.get().claims());
  }

  /** A browser token is valid only as long as its key and its agent or crew are. */
  private AuthenticationResult authenticateBrowser(Connection connection, String token)
      throws SQLException {
    Optional<BrowserTokenTable.Row> found = BrowserTokenTable.find(connection, token);
    if (found.isEmpty()) {
      return new Unknown();
    }
    BrowserTokenTable.Row row = found.get();
    Optional<Principal> admin = administrator(row.keyHash());
    AuthenticationResult holder =
        admin.isPresent()
            ? new Authenticated(admin.get())
            : authenticateKey(connection, row.keyHash()).result();
    if (!(holder instanceof Authenticated(Principal backend))) {
      return holder;
    }
    TokenIdentity identity = new TokenIdentity("", Optional.of(row.issuedAt()), Optional.empty());
    Optional<BrowserAccess> access =
        BrowserTokenTable.findAccess(connection, backend.tenant(), row.target());
    if (access.isEmpty() || TokenRevocationTable.isRevoked(connection, backend, identity)) {
      return new Unknown();
    }
    Membership paying = row.team().map(backend.membership()::paidBy).orElse(backend.membership());
    BrowserGrant grant = new BrowserGrant(row.target(), access.get(), row.data());
    return new Authenticated(
        PrincipalResolver.limitToChat(backend.with(paying.inBrowserOf(row.endUser(), grant))));
  }

  /** Accepts the claims only if they belong to the person who gave the grant. */
  AuthenticationResult authenticateGrant(
      Connection connection, ClientGrantTable.Row grant, JsonNode claims) throws SQLException {
    AuthenticationResult holder = authenticateClaims(connection, claims, grant.since());
    if (!(holder instanceof Authenticated(Principal it))) {
      return holder;
    }
    String client = "%s (%s)".formatted(grant.request().clientName(), grant.id());
    return it.tenant().equals(grant.tenant()) && it.id().equals(grant.principal())
        ? new Authenticated(it.with(it.membership().through(client)))
        : new Rejected(
            "token:principal",
            "Another person allowed this client. Sign out of the console, and connect the client again.");
  }

  private Verified authenticateKey(Connection connection, String hash) throws SQLException {
    Optional<ApiKeyTable.Holder> holder = ApiKeyTable.findHolder(connection, hash);
    if (holder.filter(ApiKeyTable.Holder::isUseUnrecorded).isPresent()) {
      // Authentication neither waits for this write nor depends on it.
      var recorded = database.call(other -> ApiKeyTable.recordUse(other, hash));
      var _ =
          recorded.exceptionally(
              failure -> {
                LoggerFactory.getLogger(CredentialVerifier.class)
                    .debug("The last use of a key was not recorded.", failure);
                return 0;
              });
    }
    return holder.isPresent()
        ? verified(holder.get())
        : new Verified(new Unknown(ApiKeyTable.exists(connection, hash)), Instant.MIN, true);
  }

  Verified verified(ApiKeyTable.Holder holder) {
    return new Verified(
        checkHomeCluster(new Authenticated(holder.principal())), holder.expires(), true);
  }

  private AuthenticationResult authenticateSession(
      Connection connection, String hash, boolean renews) throws SQLException {
    Optional<Origin> origin = ConsoleSessionTable.use(connection, hash, sessions, renews);
    if (origin.isEmpty()) {
      return new Unknown();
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
  AuthenticationResult authenticateClaims(Connection connection, JsonNode claims, Instant since)
      throws SQLException {
    AuthenticationResult reply = tokens.authenticate(claims);
    if (reply instanceof Authenticated(Principal principal)
        && TokenRevocationTable.isRevoked(
            connection, principal, new TokenIdentity("", Optional.of(since), Optional.empty()))) {
      return new Rejected("token:revoked", "The session has been revoked.");
    }
    AuthenticationResult here = checkHomeCluster(reply);
    return here instanceof Authenticated(Principal principal)
        ? SignInRecorder.record(connection, tokens.issuers(), principal, claims)
        : here;
  }

  /**
   * A rotated key remains valid for programs that do not have its successor yet, but not for
   * console sessions.
   */
  AuthenticationResult authenticateCurrentKey(Connection connection, String key)
      throws SQLException {
    Optional<Principal> admin = administrator(key);
    if (admin.isPresent()) {
      return new Authenticated(admin.get());
    }
    return ApiKeyTable.isReplaced(connection, key)
        ? new Unknown()
        : authenticateKey(connection, key).result();
  }

  /**
   * Principals of tenants from another home cluster are not authenticated here, so that nothing can
   * be done here in their name.
   */
  private AuthenticationResult checkHomeCluster(AuthenticationResult reply) {
    return reply instanceof Authenticated(Principal principal)
            && isHomedElsewhere.test(principal.tenant())
        ? new OtherCluster(principal.tenant())
        : reply;
  }

  /** Rejects an otherwise valid token if it has been revoked, and records its holder if not. */
  private CompletionStage<AuthenticationResult> admitToken(
      String bearer, AuthenticationResult reply) {
    return reply instanceof Authenticated(Principal principal)
        ? database.call(
            connection ->
                TokenRevocationTable.isRevoked(connection, principal, TokenIdentity.of(bearer))
                    ? new Rejected(
                        "token:revoked", "The token is not accepted: it has been revoked.")
                    : SignInRecorder.record(
                        connection, tokens.issuers(), principal, TokenIdentity.claimsOf(bearer)))
        : CompletableFuture.completedStage(reply);
  }

  static boolean constantTimeEquals(String one, String other) {
    return MessageDigest.isEqual(
        one.getBytes(StandardCharsets.UTF_8), other.getBytes(StandardCharsets.UTF_8));
  }
}
