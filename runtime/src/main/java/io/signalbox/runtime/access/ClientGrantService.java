package io.signalbox.runtime.access;

import com.fasterxml.jackson.databind.JsonNode;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.Sha256;
import io.signalbox.protocol.access.AuthenticationResult;
import io.signalbox.protocol.access.AuthenticationResult.Authenticated;
import io.signalbox.protocol.access.AuthenticationResult.Rejected;
import io.signalbox.protocol.access.ClientAccessToken;
import io.signalbox.protocol.access.ClientGrants;
import io.signalbox.protocol.access.ConsoleSignIn;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.audit.AuditNote;
import io.signalbox.protocol.connection.SecretValue;
import io.signalbox.protocol.outage.NodeClock;
import io.signalbox.protocol.support.concurrent.Blocking;
import io.signalbox.runtime.access.ClientGrantTable.Row;
import io.signalbox.runtime.access.ClientGrantTable.Ticketed;
import io.signalbox.runtime.access.ConsoleSessionTable.Origin;
import io.signalbox.runtime.access.oidc.IssuerTokens;
import io.signalbox.runtime.access.oidc.OidcAuthenticator;
import io.signalbox.runtime.storage.AuditOutbox;
import io.signalbox.runtime.storage.Database;
import java.security.SecureRandom;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Keeps the grants of MCP clients in the database, so that any node can serve each step. Like a
 * console session, a grant holds an issuer's claims, which are evaluated on every use. No database
 * connection is held while an issuer is asked.
 */
record ClientGrantService(
    CredentialVerifier verifier,
    CredentialCache cache,
    AccessLimiter limiter,
    AccessLimiter issuerLimiter,
    SecureRandom random)
    implements ClientGrants {
  private static final Duration CONSENT_LIFETIME = Duration.ofMinutes(10);
  private static final Duration MAX_ASSERTION_LIFETIME = Duration.ofHours(1);
  private static final Duration LEASE_INTERVAL = Duration.ofMillis(200);
  private static final Duration LEASE_TIMEOUT = Duration.ofSeconds(15);
  private static final Declined UNKNOWN =
      new Declined(
          "The code or token is unknown, expired or revoked, or belongs to another request. Sign in again.");

  @Override
  public Optional<String> findIssuer(String session) {
    return findClaims(session).map(it -> it.path("iss").asText());
  }

  private Optional<JsonNode> findClaims(String session) {
    return call(it -> ConsoleSessionTable.use(it, Sha256.hex(session), verifier.sessions(), false))
        .map(origin -> origin instanceof Origin.Claims it ? it.claims() : null);
  }

  @Override
  public void consent(
      Principal person, String session, Request request, ConsoleSignIn.Redirect signIn) {
    JsonNode claims =
        findClaims(session)
            .orElseThrow(() -> RefusalException.conflict("Your session has ended. Sign in again."));
    String login = Sha256.hex(signIn.browserState().text());
    Row grant =
        new Row(idFrom(login), person.tenant(), person.id(), request, claims, NodeClock.now());
    call(it -> ClientGrantTable.insert(it, grant, Optional.of(login), CONSENT_LIFETIME));
  }

  @Override
  public TokenResult redeem(String code, Predicate<Request> matches) {
    return GrantTicket.parse(GrantTicket.CODE, code)
        .map(it -> exchange(it, matches))
        .orElse(UNKNOWN);
  }

  @Override
  public TokenResult refresh(String token, Predicate<Request> matches) {
    return GrantTicket.parse(GrantTicket.REFRESH_TOKEN, token)
        .map(it -> exchange(it, matches))
        .orElse(UNKNOWN);
  }

  private TokenResult exchange(GrantTicket ticket, Predicate<Request> matches) {
    Optional<Ticketed> found = awaitLease(ticket, matches);
    if (found.isEmpty()) {
      return UNKNOWN;
    }
    Row grant = found.get().grant();
    if (found.get().successor().isPresent()) {
      return call(it -> issue(it, grant, found.get().successor()));
    }
    TokenResult result =
        found.get().isUnused()
            ? renew(grant, ticket, found.get().issuer())
            : new Declined(
                "The code or refresh token was used before, so it may have been stolen. Sign in again.");
    if (result instanceof Declined(String reason)) {
      end(grant, reason);
    }
    return result;
  }

  /** Finds the ticket's grant once no other request is exchanging the ticket. */
  private Optional<Ticketed> awaitLease(GrantTicket ticket, Predicate<Request> matches) {
    record Attempt(Optional<Ticketed> found, boolean mustWait) {}
    Database.Work<Attempt> tryLease =
        connection -> {
          Optional<Ticketed> found =
              ClientGrantTable.lock(connection, ticket)
                  .filter(it -> matches.test(it.grant().request()));
          boolean isUnused = found.filter(Ticketed::isUnused).isPresent();
          return new Attempt(
              found,
              isUnused && !ClientGrantTable.lease(connection, found.orElseThrow().grant().id()));
        };
    Supplier<Attempt> lease = () -> call(tryLease);
    Attempt attempt = Blocking.poll(LEASE_TIMEOUT, LEASE_INTERVAL, lease, it -> !it.mustWait());
    if (attempt.mustWait()) {
      throw RefusalException.busy("Another request is still exchanging this token. Retry later.");
    }
    return attempt.found();
  }

  /** An issuer that is unavailable leaves the ticket valid, so that the client can try again. */
  private TokenResult renew(Row grant, GrantTicket ticket, IssuerTokens known) {
    Function<IssuerTokens, TokenResult> rotate =
        current -> call(it -> rotate(it, grant, ticket, current));
    try {
      return ticket.isCode() ? rotate.apply(known) : askIssuer(it -> it.refresh(known), rotate);
    } catch (RefusalException unavailable) {
      call(it -> ClientGrantTable.release(it, grant.id()));
      throw unavailable;
    }
  }

  private TokenResult rotate(
      Connection connection, Row grant, GrantTicket used, IssuerTokens issuer) throws SQLException {
    ConsoleSessionSettings settings = verifier.sessions();
    if (SignInRecorder.issuedAt(issuer.claims())
        .plus(settings.maxLifetime())
        .isBefore(NodeClock.now())) {
      return new Declined("The identity provider has not renewed the sign-in. Sign in again.");
    }
    AuthenticationResult holder = verifier.authenticateGrant(connection, grant, issuer.claims());
    Instant end = grant.since().plus(settings.clientMaxLifetime());
    GrantTicket next = used.next();
    if (!(holder instanceof Authenticated)
        || !ClientGrantTable.replaceTicket(connection, grant.id(), next, issuer, end)) {
      return decline(holder);
    }
    if (used.isCode()) {
      AuditOutbox.store(connection, note("client.authorize", grant));
    } else {
      ClientGrantTable.recordRotation(connection, grant.id(), used, next);
    }
    return issue(connection, grant, Optional.of(new SecretValue(next.text())));
  }

  @Override
  public TokenResult redeemAssertion(String assertion, String audience, Request request) {
    return askIssuer(it -> it.verifyAssertion(assertion, audience), it -> admit(it, request));
  }

  private TokenResult admit(JsonNode claims, Request request) {
    Instant issued = SignInRecorder.issuedAt(claims);
    if (!claims.path("client_id").asText().equals(request.clientId())
        || !claims.path("jti").isTextual()
        || claims.path("exp").asLong() > issued.plus(MAX_ASSERTION_LIFETIME).getEpochSecond()) {
      return new Declined(
          "The assertion must name this client, have jti and iat, and last at most an hour.");
    }
    AuthenticationResult holder = call(it -> verifier.authenticateClaims(it, claims, issued));
    if (!(holder instanceof Authenticated(Principal person))) {
      return decline(holder);
    }
    String id = idFrom(claims.path("iss").asText(), claims.path("jti").asText());
    Row grant = new Row(id, person.tenant(), person.id(), request, claims, issued);
    Duration lifetime = verifier.sessions().clientTokenLifetime();
    return call(
        connection -> {
          if (!ClientGrantTable.insert(connection, grant, Optional.empty(), lifetime)) {
            return new Declined("The assertion was used before. Get a new one.");
          }
          AuditOutbox.store(connection, note("client.authorize", grant));
          return issue(connection, grant, Optional.empty());
        });
  }

  private Issued issue(Connection connection, Row grant, Optional<SecretValue> refresh)
      throws SQLException {
    String token = ClientAccessToken.generate(random, grant.request().resource());
    Duration lifetime = verifier.sessions().clientTokenLifetime();
    ClientGrantTable.addToken(connection, grant.id(), Sha256.hex(token), lifetime);
    return new Issued(new SecretValue(token), lifetime, refresh);
  }

  @Override
  public void revokeToken(String token) {
    callToRevoke(it -> ClientGrantTable.findToRevoke(it, token))
        .ifPresent(it -> end(it, "The client signed out."));
  }

  @Override
  public List<Summary> list(Principal person) {
    return call(it -> ClientGrantTable.list(it, person));
  }

  @Override
  public boolean revoke(Principal person, String id) {
    return end(it -> ClientGrantTable.end(it, person.tenant(), person.id(), id));
  }

  private void end(Row grant, String reason) {
    end(
        it -> {
          boolean existed = ClientGrantTable.end(it, grant.tenant(), grant.principal(), grant.id());
          if (existed) {
            AuditOutbox.store(it, note("client.revoke", grant).with("why", reason));
          }
          return existed;
        });
  }

  /** The caches of other nodes expire within a second. A failover must not revive the grant. */
  private boolean end(Database.Work<Boolean> work) {
    boolean existed = callToRevoke(work);
    if (existed) {
      verifier.database().serverChanges().repeatAfterChange(work);
      cache.clear();
    }
    return existed;
  }

  /** Continues on the calling thread, so that an issuer's late answer changes nothing. */
  private <T> TokenResult askIssuer(
      Function<OidcAuthenticator, CompletionStage<T>> request, Function<T, TokenResult> next) {
    BiFunction<T, Throwable, Supplier<TokenResult>> defer =
        (answer, failure) ->
            () ->
                failure == null
                    ? next.apply(answer)
                    : decline(OidcAuthenticator.signInFailure(failure));
    return Blocking.await(
            issuerLimiter.submit(() -> request.apply(verifier.tokens()).handle(defer)))
        .get();
  }

  private <T> T callToRevoke(Database.Work<T> work) {
    return Blocking.await(limiter.revoke(() -> verifier.database().call(work)));
  }

  private <T> T call(Database.Work<T> work) {
    return Blocking.await(limiter.call(work));
  }

  private static Declined decline(AuthenticationResult result) {
    return result instanceof Rejected it ? new Declined(it.why()) : UNKNOWN;
  }

  private static String idFrom(String... origin) {
    return "grant_" + Sha256.hexOfLines(origin).substring(0, 32);
  }

  private static AuditNote note(String action, Row grant) {
    return AuditNote.done(grant.tenant(), grant.principal(), action, grant.id())
        .with("client", grant.request().clientName())
        .with("resource", grant.request().resource())
        .with("redirect", grant.request().callback().map(Callback::redirectUri).orElse(""));
  }
}
