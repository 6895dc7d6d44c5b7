package io.signalbox.runtime.access;

import io.signalbox.protocol.Sha256;
import io.signalbox.protocol.access.AuthenticationResult;
import io.signalbox.protocol.access.AuthenticationResult.Authenticated;
import io.signalbox.protocol.access.AuthenticationResult.Rejected;
import io.signalbox.protocol.access.ConsoleSignIn;
import io.signalbox.protocol.connection.SecretValue;
import io.signalbox.protocol.outage.NodeClock;
import io.signalbox.runtime.access.ConsoleSessionTable.Origin;
import io.signalbox.runtime.access.oidc.IssuerTokens;
import io.signalbox.runtime.access.oidc.OidcAuthenticator;
import io.signalbox.runtime.access.oidc.OidcIssuer;
import io.signalbox.runtime.storage.Database;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Keeps console sessions in the database, so that every node knows them.
 *
 * @param issuerLimiter limits the steps that wait for an issuer
 */
record ConsoleSignInService(
    Database database,
    CredentialVerifier verifier,
    CredentialCache cache,
    AccessLimiter limiter,
    AccessLimiter issuerLimiter,
    SecureRandom random)
    implements ConsoleSignIn {
  private static final Duration CODE_LIFETIME = Duration.ofMinutes(5);

  @Override
  public List<String> tokenIssuers() {
    return verifier.tokens().issuers().stream().map(OidcIssuer::name).toList();
  }

  @Override
  public Map<String, String> issuers() {
    return verifier.tokens().signInOptions();
  }

  @Override
  public CompletionStage<Step> signIn(String key) {
    String hash = Sha256.hex(key);
    return limiter.call(
        it -> start(it, verifier.authenticateCurrentKey(it, hash), new Origin.Key(hash)));
  }

  @Override
  public CompletionStage<Step> beginOidcSignIn(
      String issuer, String redirectUri, boolean isOffline) {
    String state = newSecret();
    String nonce = newSecret();
    String codeVerifier = newSecret();
    byte[] issuerBytes = issuer.getBytes(StandardCharsets.UTF_8);
    String encodedIssuer = Base64.getUrlEncoder().withoutPadding().encodeToString(issuerBytes);
    SecretValue kept = new SecretValue(String.join(".", state, nonce, codeVerifier, encodedIssuer));
    return askIssuer(
        tokens ->
            tokens
                .authorizationUri(issuer, redirectUri, state, nonce, codeVerifier, isOffline)
                .thenApply(location -> new Redirect(location.toString(), kept)),
        Denied::new);
  }

  @Override
  public CompletionStage<Step> completeOidcSignIn(
      String redirectUri, String state, String code, String browserState) {
    String[] kept = browserState.split("\\.", -1);
    Optional<String> issuer = kept.length == 4 ? decode(kept[3]) : Optional.empty();
    if (issuer.isEmpty() || !CredentialVerifier.constantTimeEquals(kept[0], state)) {
      String reason = "This browser did not begin to sign in here. Start the sign-in again.";
      return CompletableFuture.completedStage(new Denied(new Rejected("session:state", reason)));
    }
    return askIssuer(
        tokens ->
            tokens
                .exchangeCode(issuer.get(), redirectUri, code, kept[1], kept[2])
                .thenCompose(issued -> database.call(it -> complete(it, browserState, issued))),
        Denied::new);
  }

  /** A sign-in that follows a consent gives the MCP client its code, and starts no session. */
  private Step complete(Connection connection, String browserState, IssuerTokens issued)
      throws SQLException {
    Optional<ClientGrantTable.Row> consent =
        ClientGrantTable.findConsent(connection, Sha256.hex(browserState));
    if (consent.isEmpty()) {
      Instant now = NodeClock.now();
      AuthenticationResult person = verifier.authenticateClaims(connection, issued.claims(), now);
      return start(connection, person, new Origin.Claims(issued.claims(), now));
    }
    ClientGrantTable.Row grant = consent.get();
    AuthenticationResult holder = verifier.authenticateGrant(connection, grant, issued.claims());
    if (!(holder instanceof Authenticated)) {
      return new Denied(holder);
    }
    GrantTicket code = GrantTicket.newCode();
    ClientGrantTable.replaceTicket(
        connection, grant.id(), code, issued, NodeClock.now().plus(CODE_LIFETIME));
    String response = grant.request().callback().orElseThrow().responseUri();
    return new Consented(new SecretValue(response + "&code=" + code.text()));
  }

  private Step start(Connection connection, AuthenticationResult holder, Origin origin)
      throws SQLException {
    if (!(holder instanceof Authenticated)) {
      return new Denied(holder);
    }
    String session = CredentialVerifier.SESSION_PREFIX + newSecret();
    ConsoleSessionTable.insert(connection, Sha256.hex(session), origin, verifier.sessions());
    return new Started(new SecretValue(session));
  }

  /** Anybody can send an invented session, so only a real one clears the caches. */
  @Override
  public CompletionStage<?> signOut(String session) {
    return limiter.revoke(
        () ->
            database
                .call(it -> ConsoleSessionTable.delete(it, Sha256.hex(session)))
                .thenCompose(
                    existed -> {
                      CompletionStage<Boolean> done = CompletableFuture.completedStage(existed);
                      return existed ? cache.clearAfter(done) : done;
                    }));
  }

  /** Anybody can send this, so it does not clear the caches. They expire within a second. */
  @Override
  public CompletionStage<Optional<Rejected>> signOutAtIssuer(String logoutToken) {
    return askIssuer(
        tokens ->
            tokens
                .verifyLogout(logoutToken)
                .thenCompose(
                    claims ->
                        database.call(
                            connection -> {
                              ConsoleSessionTable.deleteLoggedOut(connection, claims);
                              ClientGrantTable.endLoggedOut(connection, claims);
                              return Optional.empty();
                            })),
        Optional::of);
  }

  private <T> CompletionStage<T> askIssuer(
      Function<OidcAuthenticator, CompletionStage<T>> request, Function<Rejected, T> onRejection) {
    return issuerLimiter.submit(
        () ->
            request
                .apply(verifier.tokens())
                .exceptionally(onRejection.compose(OidcAuthenticator::signInFailure)));
  }

  private static Optional<String> decode(String text) {
    try {
      return Optional.of(new String(Base64.getUrlDecoder().decode(text), StandardCharsets.UTF_8));
    } catch (IllegalArgumentException malformed) {
      return Optional.empty();
    }
  }

  private String newSecret() {
    byte[] secret = new byte[32];
    random.nextBytes(secret);
    return Base64.getUrlEncoder().withoutPadding().encodeToString(secret);
  }
}
