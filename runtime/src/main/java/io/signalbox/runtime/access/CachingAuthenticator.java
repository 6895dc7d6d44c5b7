package io.signalbox.runtime.access;

import io.signalbox.engine.policy.tenant.TenantRules;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.Sha256;
import io.signalbox.protocol.access.AuthenticationResult;
import io.signalbox.protocol.access.AuthenticationResult.Authenticated;
import io.signalbox.protocol.access.AuthenticationResult.Unknown;
import io.signalbox.protocol.access.CallerAuthenticator;
import io.signalbox.protocol.access.ClientAccessToken;
import io.signalbox.protocol.access.Person;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.access.Role;
import io.signalbox.protocol.access.TenantRoles;
import io.signalbox.protocol.audit.RefusalQueue;
import io.signalbox.runtime.catalog.TenantRulesCache;
import io.signalbox.runtime.storage.Database;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Authenticates callers from the cache where it can. Permissions are resolved for each request, so
 * they are never older than the tenant's rules.
 */
record CachingAuthenticator(
    CredentialVerifier verifier,
    CredentialCache cache,
    LastKnownCredentials known,
    TenantRulesCache tenantRules,
    AccessLimiter limiter,
    RefusalQueue refusals,
    InstantSource clock)
    implements CallerAuthenticator {
  @Override
  public CompletionStage<AuthenticationResult> authenticate(String bearer) {
    return identify(bearer, true);
  }

  @Override
  public CompletionStage<AuthenticationResult> recheck(String bearer) {
    // A cached result would keep the session's real requests from renewing it, and would let
    // new requests use a client's expired token.
    return identify(
        bearer, !CredentialVerifier.isSession(bearer) && !ClientAccessToken.isToken(bearer));
  }

  @Override
  public Optional<Principal> recall(String bearer, Duration outage) {
    String hash = Sha256.hex(bearer);
    return verifier
        .administrator(hash)
        .or(() -> known.recall(hash, clock.instant(), outage))
        .filter(it -> tenantRules.current(it.tenant()).version() >= 0)
        .map(it -> PrincipalResolver.resolve(it, tenantRules.current(it.tenant())));
  }

  private CompletionStage<AuthenticationResult> identify(String bearer, boolean usesCache) {
    return limiter.withTimeout(findHolder(bearer, usesCache).thenCompose(this::withPermissions));
  }

  private CompletionStage<AuthenticationResult> findHolder(String bearer, boolean usesCache) {
    String hash = Sha256.hex(bearer);
    Optional<Principal> admin = verifier.administrator(hash);
    if (admin.isPresent()) {
      return CompletableFuture.completedStage(new Authenticated(admin.get()));
    }
    return usesCache
        ? cache.get(hash, clock.instant(), () -> limiter.admit(() -> lookUp(bearer, hash)))
        : verifier.recheck(bearer, hash);
  }

  private CompletionStage<AuthenticationResult> lookUp(String bearer, String hash) {
    Instant began = clock.instant();
    return verifier
        .authenticate(bearer, hash)
        .thenApply(
            verified -> {
              known.record(hash, verified, began);
              if (verified.isKey() && verified.result().equals(new Unknown(true))) {
                // The refusal does not wait for this, and the next request repeats a lost report.
                var _ =
                    verifier.database().call(it -> ApiKeyTable.reportRefusal(it, hash, refusals));
              }
              return verified.result();
            });
  }

  private CompletionStage<AuthenticationResult> withPermissions(AuthenticationResult result) {
    if (!(result instanceof Authenticated(Principal principal))) {
      return CompletableFuture.completedStage(result);
    }
    TenantRules current = tenantRules.current(principal.tenant());
    CompletionStage<TenantRules> rules =
        current.version() >= 0
            ? CompletableFuture.completedStage(current)
            : tenantRules.load(principal.tenant());
    return rules.thenApply(it -> new Authenticated(PrincipalResolver.resolve(principal, it)));
  }

  @Override
  public CompletionStage<Principal> actFor(Principal caller, String represented) {
    Database database = verifier.database();
    String tenant = caller.tenant();
    var loaded = tenantRules.load(tenant);
    return limiter.withTimeout(
        loaded.thenCompose(
            rules ->
                database.call(
                    it ->
                        represent(
                            it, caller, PersonTable.spellingOf(it, tenant, represented), rules))));
  }

  /** Revoking the last key of a restricted principal must not turn that principal into a member. */
  private static Principal represent(
      Connection connection, Principal caller, String represented, TenantRules rules)
      throws SQLException {
    String tenant = caller.tenant();
    Optional<Person> person = PersonTable.find(connection, tenant, represented);
    if (person.isPresent() && !person.get().isActive()) {
      throw new RefusalException(
          new Refusal.NotAllowed(
              represented + " is disabled, so no call can be made on their behalf.",
              CredentialVerifier.DISABLED_RULE));
    }
    var former = ApiKeyTable.formerRolesOf(connection, tenant, represented);
    Set<String> roles =
        rules.accessRules().roles().restricts(former)
            ? Set.of(Role.RESTRICTED)
            : ApiKeyTable.rolesOf(connection, tenant, represented);
    TenantRoles tenantRoles = rules.accessRules().roles();
    Set<String> teams =
        tenantRoles.teams().of(represented, person.map(Person::groups).orElse(Set.of()));
    return PrincipalResolver.onBehalfOf(
        caller, represented, tenantRoles.rolesOf(represented, roles, teams), rules);
  }
}
