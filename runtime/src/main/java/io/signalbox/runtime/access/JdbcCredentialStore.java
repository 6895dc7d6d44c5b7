package io.signalbox.runtime.access;

import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.Sha256;
import io.signalbox.protocol.access.ApiKey;
import io.signalbox.protocol.access.AuthenticationResult;
import io.signalbox.protocol.access.AuthenticationResult.Authenticated;
import io.signalbox.protocol.access.AuthenticationResult.Unknown;
import io.signalbox.protocol.access.CredentialStore;
import io.signalbox.protocol.access.KeyFilter;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.access.Role;
import io.signalbox.runtime.access.oidc.OidcAuthenticator;
import io.signalbox.runtime.access.oidc.TokenIdentity;
import io.signalbox.runtime.storage.AuditOutbox;
import io.signalbox.runtime.storage.AuditOutbox.ChangeEntry;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.PageCursor;
import java.security.SecureRandom;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Keeps API keys and revocations in the database. A revocation is repeated after a failover, which
 * may have lost it.
 */
record JdbcCredentialStore(
    Database database,
    OidcAuthenticator tokens,
    CredentialCache cache,
    AccessLimiter limiter,
    SecureRandom random,
    InstantSource clock)
    implements CredentialStore {
  @Override
  public CompletionStage<ApiKey.Issued> createKey(String tenant, ApiKey.Request request) {
    return limiter.call(AuditOutbox.currentEntry().addTo(it -> create(it, tenant, request)));
  }

  @Override
  public CompletionStage<ApiKey> importKey(
      String tenant, ApiKey.Request request, String secretHash) {
    return limiter.call(
        AuditOutbox.currentEntry()
            .addTo(
                connection -> {
                  ApiKey key =
                      newKey(connection, tenant, request, GeneratedApiKey.generate(random).id());
                  if (ApiKeyTable.insert(connection, tenant, key, secretHash)) {
                    return key;
                  }
                  String taken =
                      "A key with this secret exists or has been revoked. Create a new key instead.";
                  return ApiKeyTable.giveToPerson(connection, tenant, key, secretHash)
                      .orElseThrow(() -> RefusalException.conflict(taken));
                }));
  }

  private ApiKey.Issued create(Connection connection, String tenant, ApiKey.Request request)
      throws SQLException {
    GeneratedApiKey generated = GeneratedApiKey.generate(random);
    ApiKey key = newKey(connection, tenant, request, generated.id());
    if (request.createdWith().isPresent()) {
      String credential = Sha256.hex(request.createdWith().get().text());
      return PersonalKeys.create(connection, tenant, key, generated.secret(), credential);
    }
    ApiKeyTable.insert(connection, tenant, key, Sha256.hex(generated.secret()));
    return new ApiKey.Issued(key, generated.secret());
  }

  private ApiKey newKey(Connection connection, String tenant, ApiKey.Request request, String id)
      throws SQLException {
    validate(request);
    if (PersonTable.isDisabled(connection, tenant, request.principal())) {
      throw RefusalException.conflict(
          "%1$s is disabled. Enable the person with POST /v1/people/%1$s/enable first."
              .formatted(request.principal()));
    }
    String holder = PersonTable.spellingOf(connection, tenant, request.principal());
    var roles = request.roles();
    var expiry = request.expires().map(ApiKeyTable::truncateToMicros);
    var scopes = request.scopes();
    return new ApiKey(
        id, holder, roles, now(), expiry, scopes, request.label(), false, Optional.empty());
  }

  private void validate(ApiKey.Request request) {
    // The holder of a personal key is authenticated, and its issuer may use any characters.
    if (request.createdWith().isEmpty()
        && !request.principal().matches("(user|service|agent|hook):[^\\s|]{1,128}")) {
      throw RefusalException.invalidField(
          "/principal", "must be user:NAME, service:NAME, agent:NAME or hook:NAME");
    }
    if (request.roles().stream()
        .anyMatch(role -> !role.matches("[A-Za-z0-9][A-Za-z0-9._-]{0,62}"))) {
      throw RefusalException.invalidField(
          "/roles", "a role has 1 to 63 letters, digits, '.', '_' and '-'");
    }
    if (request.expires().filter(at -> !at.isAfter(clock.instant())).isPresent()) {
      throw RefusalException.invalidField("/expires", "must be in the future");
    }
  }

  @Override
  public CompletionStage<ApiKey.Issued> rotateKey(
      String tenant, String id, Duration overlap, boolean byOperator, Optional<String> issuedBy) {
    return revoke(
        AuditOutbox.currentEntry(),
        connection -> {
          ApiKey old =
              ApiKeyTable.findForUpdate(connection, tenant, id).orElseThrow(() -> keyNotFound(id));
          if (old.roles().contains(Role.OPERATOR) && !byOperator) {
            throw new RefusalException(
                new Refusal.NotAllowed(
                        "Only a gateway operator can rotate an operator's key.", Role.OPERATOR)
                    .withCode(ErrorCode.PERMISSION_DENIED));
          }
          GeneratedApiKey generated = GeneratedApiKey.generate(random);
          ApiKey key =
              new ApiKey(
                  generated.id(),
                  old.principal(),
                  old.roles(),
                  now(),
                  old.expires(),
                  old.scopes(),
                  new ApiKey.Label(old.label().name(), old.label().team(), issuedBy),
                  old.personal(),
                  Optional.empty());
          ApiKeyTable.insert(connection, tenant, key, Sha256.hex(generated.secret()));
          ApiKeyTable.replace(connection, tenant, id, key.id(), key.createdAt().plus(overlap));
          return new ApiKey.Issued(key, generated.secret());
        });
  }

  @Override
  public CompletionStage<ApiKey.Page> listKeys(String tenant, KeyFilter filter) {
    return limiter.call(connection -> ApiKeyTable.list(connection, tenant, filter));
  }

  @Override
  public CompletionStage<?> revokeKey(String tenant, String id) {
    return revoke(
        AuditOutbox.currentEntry(),
        connection -> {
          if (!ApiKeyTable.revoke(connection, tenant, id)) {
            throw keyNotFound(id);
          }
          database.serverChanges().repeatAfterChange(it -> ApiKeyTable.revoke(it, tenant, id));
          return id;
        });
  }

  @Override
  public CompletionStage<Revocation> revokeToken(
      String tenant, String token, String by, String reason) {
    ChangeEntry entry = AuditOutbox.currentEntry();
    return limiter
        .call(connection -> ClientGrantTable.findToRevoke(connection, token))
        .thenCompose(
            grant ->
                grant
                    .filter(it -> it.tenant().equals(tenant))
                    .map(it -> new Revocation(it.id(), now(), by, reason))
                    .map(it -> store(entry, tenant, it, Optional.of(now())))
                    .orElseGet(() -> revokeIssuerToken(entry, tenant, token, by, reason)));
  }

  private CompletionStage<Revocation> revokeIssuerToken(
      ChangeEntry entry, String tenant, String token, String by, String reason) {
    CompletionStage<AuthenticationResult> verified =
        tokens.looksLikeToken(token)
            ? limiter.withTimeout(tokens.authenticate(token))
            : CompletableFuture.completedStage(new Unknown());
    return verified.thenCompose(
        result -> {
          if (!(result instanceof Authenticated(Principal holder)
              && holder.tenant().equals(tenant))) {
            throw RefusalException.invalidField(
                "/token", "is not a token that this gateway accepts");
          }
          TokenIdentity identity = TokenIdentity.of(token);
          return store(
              entry,
              tenant,
              new Revocation(identity.subject(), now(), by, reason),
              identity.expires());
        });
  }

  @Override
  public CompletionStage<Revocation> revokeTokensOf(
      String tenant, String principal, String by, String reason) {
    ChangeEntry entry = AuditOutbox.currentEntry();
    return limiter
        .call(it -> PersonTable.spellingOf(it, tenant, principal))
        .thenCompose(
            id -> store(entry, tenant, new Revocation(id, now(), by, reason), Optional.empty()));
  }

  private CompletionStage<Revocation> store(
      ChangeEntry entry, String tenant, Revocation revocation, Optional<Instant> expires) {
    Database.Work<Revocation> insert =
        connection -> {
          TokenRevocationTable.insert(connection, tenant, revocation, expires);
          TokenRevocationTable.revokeDerivedKeys(connection, tenant, revocation);
          return revocation;
        };
    return revoke(
        entry,
        connection -> {
          insert.execute(connection);
          database.serverChanges().repeatAfterChange(insert);
          return revocation;
        });
  }

  @Override
  public CompletionStage<Revocation.Page> listRevocations(String tenant, Optional<String> cursor) {
    Optional<PageCursor> after = cursor.flatMap(PageCursor::parse);
    return after.isPresent() == cursor.isPresent()
        ? limiter.call(connection -> TokenRevocationTable.list(connection, tenant, after))
        : CompletableFuture.failedStage(
            RefusalException.invalidField("/cursor", "is not a cursor of this list"));
  }

  private <T> CompletionStage<T> revoke(ChangeEntry entry, Database.Work<T> work) {
    return limiter.revoke(() -> cache.clearAfter(database.call(entry.addTo(work))));
  }

  private Instant now() {
    return ApiKeyTable.truncateToMicros(clock.instant());
  }

  private static RefusalException keyNotFound(String id) {
    return RefusalException.notFound("There is no key '" + id + "'.");
  }

  /** A newly generated API key. Its secret is returned once and stored only as a hash. */
  private record GeneratedApiKey(String id, String secret) {
    static GeneratedApiKey generate(SecureRandom random) {
      byte[] id = new byte[9];
      byte[] secret = new byte[32];
      random.nextBytes(id);
      random.nextBytes(secret);
      return new GeneratedApiKey(
          "key_" + HexFormat.of().formatHex(id),
          "sbk_" + Base64.getUrlEncoder().withoutPadding().encodeToString(secret));
    }

    @Override
    public String toString() {
      return "NewKey[" + id + "]";
    }
  }
}
