package io.signalbox.runtime.access;

import com.google.common.collect.Maps;
import io.signalbox.protocol.ErrorCode;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.ValidationError;
import io.signalbox.protocol.access.AccessCommand;
import io.signalbox.protocol.access.AccessCommand.Reply;
import io.signalbox.protocol.access.KeyRevoked;
import io.signalbox.protocol.access.Person;
import io.signalbox.protocol.access.Principal;
import io.signalbox.protocol.access.Role;
import io.signalbox.protocol.access.TenantRoles;
import io.signalbox.runtime.catalog.TenantRules;
import io.signalbox.runtime.catalog.TenantRulesCache;
import io.signalbox.runtime.definition.DefinitionDigests;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.encryption.DecryptingRowReader;
import io.signalbox.runtime.oidc.OidcAuthenticator;
import io.signalbox.runtime.oidc.TokenIdentity;
import io.signalbox.runtime.policy.ApprovalNeedFinder;
import io.signalbox.runtime.policy.DeniedTools;
import io.signalbox.runtime.policy.PolicyRequest;
import io.signalbox.runtime.storage.Database;
import io.signalbox.runtime.storage.Database.Work;
import io.signalbox.runtime.storage.DatabaseFailureMessage;
import java.security.SecureRandom;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.pubsub.Topic;

/**
 * The node's service for API keys, authentication and idempotent responses.
 *
 * <p>This class is longer than 300 lines because authentication and idempotency requests are
 * answered from one mailbox, which bounds both.
 */
public final class AccessActor {
  /** The topic on which nodes learn that cached credentials may be invalid. */
  static final String REVOCATIONS = "signalbox-revocations";

  private static final Duration CLEANUP_INTERVAL = Duration.ofHours(1);
  private static final int MAX_IN_FLIGHT = 512;
  private static final int MAX_IDEMPOTENCY_KEY_LENGTH = 200;
  private final ActorContext<Object> context;
  private final Database database;
  private final String node;
  private final Optional<TenantRulesCache> tenantRules;
  private final Optional<OidcAuthenticator> tokens;
  private final CredentialVerifier credentials;
  private final ActorRef<Topic.Command<KeyRevoked>> revocations;
  private final SecureRandom random;
  private final InstantSource clock;
  private final CredentialCache credentialCache = new CredentialCache();
  private int inFlight;
  private boolean replaying;

  private enum Tick {
    FORGET
  }

  /**
   * The admin key, which has all permissions.
   *
   * @param hash the hexadecimal SHA-256 of the key
   * @param local whether the gateway generated it for the single local user
   */
  public record Administrator(String hash, boolean local) {
    static boolean is(String tenant, String principal) {
      return tenant.equals("default") && principal.equals("user:admin");
    }

    Principal principal() {
      return new Principal("default", "user:admin", Set.of(Role.ADMIN, Role.OPERATOR), local);
    }
  }

  private record Resolved(ActorRef<Reply> replyTo, Reply reply) {}

  private record Rechecked(ActorRef<Reply> replyTo, Reply reply) {}

  private record TokenVerified(AccessCommand.RevokeToken order, Reply holder) {}

  private record WorkCompleted(ActorRef<Reply> replyTo, Reply reply, boolean revoked) {}

  private record Replayed(ActorRef<Reply> replyTo, Reply reply) {}

  private record CleanupCompleted() {}

  private record LookedUp(String hash, Reply reply, long epoch, Instant since) {}

  private AccessActor(
      ActorContext<Object> context,
      Database database,
      String node,
      Optional<TenantRulesCache> tenantRules,
      Optional<OidcAuthenticator> tokens,
      CredentialVerifier credentials,
      SecureRandom random,
      InstantSource clock) {
    this.context = context;
    this.database = database;
    this.node = node;
    this.tenantRules = tenantRules;
    this.tokens = tokens;
    this.credentials = credentials;
    this.revocations = context.spawn(Topic.create(KeyRevoked.class, REVOCATIONS), "revocations");
    revocations.tell(Topic.subscribe(context.getSelf().narrow()));
    this.random = random;
    this.clock = clock;
  }

  /**
   * Creates an actor that knows only the built-in roles and treats the admin key as the local one.
   */
  public static Behavior<AccessCommand> create(
      Database database,
      String node,
      Optional<String> adminKeyHash,
      SecureRandom random,
      InstantSource clock) {
    return create(
        database,
        node,
        adminKeyHash.map(hash -> new Administrator(hash, true)),
        Optional.empty(),
        Optional.empty(),
        _ -> false,
        new ConsoleSessionSettings(Duration.ofMinutes(30), Duration.ofHours(12)),
        random,
        clock);
  }

  /**
   * Creates the actor.
   *
   * @param node this node's id in the database's node registry; empty if it is not registered
   * @param tenantRules the tenants' role definitions
   * @param tokens verifies tokens of accepted issuers
   * @param isHomedElsewhere tests whether a tenant's home is another cluster
   * @param sessions the lifetime of console sessions
   */
  public static Behavior<AccessCommand> create(
      Database database,
      String node,
      Optional<Administrator> administrator,
      Optional<TenantRulesCache> tenantRules,
      Optional<OidcAuthenticator> tokens,
      Predicate<String> isHomedElsewhere,
      ConsoleSessionSettings sessions,
      SecureRandom random,
      InstantSource clock) {
    return Behaviors.<Object>setup(
            context ->
                Behaviors.withTimers(
                    timers -> {
                      timers.startTimerWithFixedDelay(Tick.FORGET, CLEANUP_INTERVAL);
                      return new AccessActor(
                              context,
                              database,
                              node,
                              tenantRules,
                              tokens,
                              new CredentialVerifier(
                                  database,
                                  administrator,
                                  tokens,
                                  isHomedElsewhere,
                                  sessions,
                                  random),
                              random,
                              clock)
                          .behavior();
                    }))
        .narrow();
  }

  private Behavior<Object> behavior() {
    return Behaviors.receive(Object.class)
        .onMessage(AccessCommand.class, this::onCommand)
        .onMessage(
            LookedUp.class,
            it -> {
              credentialCache
                  .complete(it.hash(), it.reply(), it.epoch(), it.since())
                  .forEach(to -> replyWithPermissions(to, it.reply()));
              return Behaviors.same();
            })
        .onMessage(
            Rechecked.class,
            it -> {
              replyWithPermissions(it.replyTo(), it.reply());
              return Behaviors.same();
            })
        .onMessage(
            Resolved.class,
            it -> {
              it.replyTo().tell(it.reply());
              return Behaviors.same();
            })
        .onMessage(
            TokenVerified.class,
            it -> {
              storeRevocation(it.order(), it.holder());
              return Behaviors.same();
            })
        .onMessage(
            KeyRevoked.class,
            _ -> {
              credentialCache.invalidateAll();
              return Behaviors.same();
            })
        .onMessage(
            WorkCompleted.class,
            it -> {
              inFlight--;
              if (it.revoked()) {
                credentialCache.invalidateAll();
                revocations.tell(Topic.publish(new KeyRevoked("*")));
              }
              it.replyTo().tell(it.reply());
              return Behaviors.same();
            })
        .onMessage(
            Replayed.class,
            it -> {
              replaying = false;
              it.replyTo().tell(it.reply());
              return Behaviors.same();
            })
        .onMessage(CleanupCompleted.class, _ -> Behaviors.same())
        .onMessageEquals(Tick.FORGET, this::deleteExpired)
        .build();
  }

  private Behavior<Object> onCommand(AccessCommand command) {
    switch (command) {
      case AccessCommand.Authenticate it -> authenticate(it);
      case AccessCommand.CreateKey it -> create(it);
      case AccessCommand.ListKeys it ->
          submit(
              it.replyTo(), connection -> ApiKeyTable.list(connection, it.tenant(), it.filter()));
      case AccessCommand.RevokeKey it -> revoke(it);
      case AccessCommand.RotateKey it -> rotate(it);
      case AccessCommand.RevokeToken it -> revoke(it);
      case AccessCommand.RevokeTokensOf it ->
          storeRevocation(
              it.replyTo(),
              it.tenant(),
              revocation(it.principal(), it.by(), it.reason()),
              Optional.empty());
      case AccessCommand.ListRevocations it ->
          submit(
              it.replyTo(),
              connection ->
                  new Reply.Revocations(TokenRevocationTable.list(connection, it.tenant())));
      case AccessCommand.SignInCommand it -> onSignInCommand(it);
      case AccessCommand.ActFor it -> actFor(it);
      case AccessCommand.Simulate it -> simulate(it);
      case AccessCommand.FindDeniedTools it -> findDeniedTools(it);
      case AccessCommand.FindApprovalNeeds it ->
          answerFromRules(
              it.tenant(),
              it.replyTo(),
              rules ->
                  new Reply.Document(
                      Json.tree(
                          Maps.toMap(it.tools(), tool -> ApprovalNeedFinder.find(rules, tool)))));
      case AccessCommand.ReplayPolicies it -> replay(it);
      case AccessCommand.RecordPendingResult it ->
          submit(it.replyTo(), connection -> PendingResultTable.record(connection, it));
      case AccessCommand.FindPendingResult it ->
          submit(it.replyTo(), connection -> PendingResultTable.find(connection, it));
      case AccessCommand.DeliverPendingResult it ->
          submit(it.replyTo(), connection -> PendingResultTable.markDelivered(connection, it));
      case AccessCommand.ClaimIdempotencyKey it -> claim(it);
      case AccessCommand.StoreResponse it ->
          submit(
              it.replyTo(),
              connection -> {
                IdempotencyKeyTable.storeResponse(
                    connection, node, it.tenant(), it.key(), it.status(), it.body());
                return new Reply.Done();
              });
      case AccessCommand.ReleaseIdempotencyKey it ->
          submit(
              it.replyTo(),
              connection -> {
                IdempotencyKeyTable.release(connection, node, it.tenant(), it.key());
                return new Reply.Done();
              });
    }
    return Behaviors.same();
  }

  private void authenticate(AccessCommand.Authenticate it) {
    String hash = DefinitionDigests.sha256(it.bearer());
    Optional<Principal> admin = credentials.administrator(hash);
    if (admin.isPresent()) {
      replyWithPermissions(it.replyTo(), new Reply.Authenticated(admin.get()));
      return;
    }
    if (it.recheck() && CredentialVerifier.isSession(it.bearer())) {
      // A cached result would keep the session's real requests from renewing it.
      context.pipeToSelf(
          credentials.recheckSession(hash),
          (reply, failure) ->
              new Rechecked(it.replyTo(), failure == null ? reply : unavailable(failure)));
      return;
    }
    Instant now = clock.instant();
    Optional<Reply> cached = credentialCache.find(hash, now);
    if (cached.isPresent()) {
      replyWithPermissions(it.replyTo(), cached.get());
    } else if (credentialCache.pendingLookups() >= MAX_IN_FLIGHT) {
      it.replyTo().tell(busy("Too many keys are being looked up. Retry later."));
    } else if (credentialCache.addWaiter(hash, it.replyTo())) {
      long epoch = credentialCache.epoch();
      context.pipeToSelf(
          credentials.authenticate(it.bearer(), hash),
          (reply, failure) ->
              new LookedUp(hash, failure == null ? reply : unavailable(failure), epoch, now));
    }
  }

  /** Replies with the principal and the current permissions of its roles. */
  private void replyWithPermissions(ActorRef<Reply> replyTo, Reply reply) {
    if (!(reply instanceof Reply.Authenticated(Principal principal)) || tenantRules.isEmpty()) {
      replyTo.tell(reply);
      return;
    }
    TenantRules rules = tenantRules.get().current(principal.tenant());
    if (rules.version() >= 0) {
      replyTo.tell(new Reply.Authenticated(PrincipalResolver.resolve(principal, rules)));
      return;
    }
    context.pipeToSelf(
        tenantRules.get().load(principal.tenant()),
        (book, failure) ->
            new Resolved(
                replyTo,
                failure == null
                    ? new Reply.Authenticated(PrincipalResolver.resolve(principal, book))
                    : unavailable(failure)));
  }

  private void create(AccessCommand.CreateKey it) {
    Optional<Reply> rejection = validate(it);
    if (rejection.isPresent()) {
      it.replyTo().tell(rejection.get());
      return;
    }
    GeneratedApiKey generated = GeneratedApiKey.generate(random);
    AccessCommand.Key key =
        new AccessCommand.Key(
            generated.id(),
            it.principal(),
            it.roles(),
            ApiKeyTable.truncateToMicros(clock.instant()),
            it.expires().map(ApiKeyTable::truncateToMicros),
            it.scopes(),
            it.label(),
            false,
            Optional.empty());
    submit(
        it.replyTo(),
        connection -> {
          if (PersonTable.isDisabled(connection, it.tenant(), it.principal())) {
            return new Reply.Refused(
                new Refusal.Conflict(
                    "%1$s is disabled. Enable the person with POST /v1/people/%1$s/enable first."
                        .formatted(it.principal())));
          }
          if (it.createdWith().isPresent()) {
            return PersonalKeys.create(
                connection,
                it.tenant(),
                key,
                generated.secret(),
                DefinitionDigests.sha256(it.createdWith().get().text()));
          }
          ApiKeyTable.insert(
              connection, it.tenant(), key, DefinitionDigests.sha256(generated.secret()));
          return new Reply.Created(key, generated.secret());
        });
  }

  private void rotate(AccessCommand.RotateKey it) {
    GeneratedApiKey generated = GeneratedApiKey.generate(random);
    Instant now = ApiKeyTable.truncateToMicros(clock.instant());
    submit(
        it.replyTo(),
        connection -> {
          Optional<AccessCommand.Key> old =
              ApiKeyTable.findForUpdate(connection, it.tenant(), it.id());
          if (old.isEmpty()) {
            return keyNotFound(it.id());
          }
          if (old.get().roles().contains(Role.OPERATOR) && !it.operator()) {
            return new Reply.Refused(
                new Refusal.NotAllowed(
                        "Only a gateway operator can rotate an operator's key.", Role.OPERATOR)
                    .withCode(ErrorCode.PERMISSION_DENIED));
          }
          AccessCommand.Key key =
              new AccessCommand.Key(
                  generated.id(),
                  old.get().principal(),
                  old.get().roles(),
                  now,
                  old.get().expires(),
                  old.get().scopes(),
                  old.get().label(),
                  old.get().personal(),
                  Optional.empty());
          ApiKeyTable.insert(
              connection, it.tenant(), key, DefinitionDigests.sha256(generated.secret()));
          ApiKeyTable.replace(
              connection, it.tenant(), it.id(), generated.id(), now.plus(it.overlap()));
          return new Reply.Created(key, generated.secret());
        },
        true);
  }

  private void actFor(AccessCommand.ActFor it) {
    if (tenantRules.isEmpty()) {
      it.replyTo().tell(new Reply.Unknown());
      return;
    }
    context.pipeToSelf(
        tenantRules
            .get()
            .load(it.by().tenant())
            .thenCompose(
                rules -> database.call(connection -> representedPrincipal(connection, it, rules))),
        (reply, failure) ->
            new Resolved(it.replyTo(), failure == null ? reply : unavailable(failure)));
  }

  /** Revoking the last key of a restricted principal must not turn that principal into a member. */
  private static Reply representedPrincipal(
      Connection connection, AccessCommand.ActFor it, TenantRules rules) throws SQLException {
    String tenant = it.by().tenant();
    Optional<Person> person = PersonTable.find(connection, tenant, it.behalf());
    if (person.isPresent() && !person.get().isActive()) {
      return new Reply.Refused(
          new Refusal.NotAllowed(
              it.behalf() + " is disabled, so no call can be made on their behalf.",
              CredentialVerifier.DISABLED_RULE));
    }
    Set<String> roles =
        rules
                .accessRules()
                .roles()
                .restricts(ApiKeyTable.formerRolesOf(connection, tenant, it.behalf()))
            ? Set.of(Role.RESTRICTED)
            : ApiKeyTable.rolesOf(connection, tenant, it.behalf());
    TenantRoles tenantRoles = rules.accessRules().roles();
    Set<String> teams =
        tenantRoles.teams().of(it.behalf(), person.map(Person::groups).orElse(Set.of()));
    return new Reply.Authenticated(
        PrincipalResolver.onBehalfOf(
            it.by(), it.behalf(), tenantRoles.rolesOf(it.behalf(), roles, teams), rules));
  }

  private void simulate(AccessCommand.Simulate it) {
    Instant now = clock.instant();
    answerFromRules(
        it.tenant(), it.replyTo(), rules -> PolicySimulator.simulate(rules, it.call(), now));
  }

  private void answerFromRules(
      String tenant, ActorRef<Reply> replyTo, Function<TenantRules, Reply> answer) {
    if (tenantRules.isEmpty()) {
      replyTo.tell(new Reply.Unknown());
      return;
    }
    context.pipeToSelf(
        tenantRules.get().load(tenant).thenApplyAsync(answer, database.threads()),
        (reply, failure) -> new Resolved(replyTo, failure == null ? reply : unavailable(failure)));
  }

  private void findDeniedTools(AccessCommand.FindDeniedTools it) {
    if (tenantRules.isEmpty()) {
      it.replyTo().tell(new Reply.Unknown());
      return;
    }
    context.pipeToSelf(
        tenantRules
            .get()
            .load(it.tenant())
            .thenApplyAsync(
                rules ->
                    new Reply.DeniedTools(
                        Set.copyOf(
                            DeniedTools.among(
                                rules,
                                it.by(),
                                new PolicyRequest.Requester.Workflow(),
                                it.tools()))),
                database.threads()),
        (reply, failure) ->
            new Resolved(it.replyTo(), failure == null ? reply : unavailable(failure)));
  }

  /** Runs one replay at a time, because each reads a large part of the journal. */
  private void replay(AccessCommand.ReplayPolicies it) {
    if (tenantRules.isEmpty() || replaying) {
      it.replyTo().tell(busy("Another policy replay is in progress. Retry later."));
      return;
    }
    replaying = true;
    ContentKeyStore keys = ContentKeyStore.of(Adapter.toClassic(context.getSystem()));
    context.pipeToSelf(
        tenantRules
            .get()
            .load(it.tenant())
            .thenCompose(
                rules ->
                    database.call(
                        connection ->
                            PolicySimulator.replay(
                                new DecryptingRowReader(keys, connection),
                                connection,
                                it.tenant(),
                                it.wanted(),
                                rules))),
        (reply, failure) ->
            new Replayed(it.replyTo(), failure == null ? reply : unavailable(failure)));
  }

  private Optional<Reply> validate(AccessCommand.CreateKey it) {
    // The holder of a personal key is authenticated, and its issuer may use any characters.
    if (it.createdWith().isEmpty()
        && !it.principal().matches("(user|service|agent|hook):[^\\s|]{1,128}")) {
      return invalid("/principal", "must be user:NAME, service:NAME, agent:NAME or hook:NAME");
    }
    if (it.roles().stream().anyMatch(role -> !role.matches("[A-Za-z0-9][A-Za-z0-9._-]{0,62}"))) {
      return invalid("/roles", "a role has 1 to 63 letters, digits, '.', '_' and '-'");
    }
    if (it.expires().filter(at -> !at.isAfter(clock.instant())).isPresent()) {
      return invalid("/expires", "must be in the future");
    }
    return Optional.empty();
  }

  private void revoke(AccessCommand.RevokeKey it) {
    submit(
        it.replyTo(),
        connection -> {
          if (!ApiKeyTable.revoke(connection, it.tenant(), it.id())) {
            return keyNotFound(it.id());
          }
          database
              .serverChanges()
              .repeatAfterChange(again -> ApiKeyTable.revoke(again, it.tenant(), it.id()));
          return new Reply.Done();
        },
        true);
  }

  private void onSignInCommand(AccessCommand.SignInCommand command) {
    switch (command) {
      case AccessCommand.SignIn it ->
          submit(it.replyTo(), () -> credentials.signIn(it.key()), false);
      case AccessCommand.ListSignInOptions it -> it.replyTo().tell(credentials.signInOptions());
      case AccessCommand.BeginOidcSignIn it ->
          submit(it.replyTo(), () -> credentials.beginOidcSignIn(it.issuer(), it.back()), false);
      case AccessCommand.CompleteOidcSignIn it ->
          submit(it.replyTo(), () -> credentials.completeOidcSignIn(it), false);
      // Anybody can send this, so it does not clear the caches. They expire within a second.
      case AccessCommand.SignOutAtIssuer it ->
          submit(it.replyTo(), () -> credentials.signOutAtIssuer(it.logoutToken()), false);
      case AccessCommand.SignOut it ->
          submit(it.replyTo(), () -> credentials.signOut(it.session()), true);
    }
  }

  /**
   * Revokes a token. Only a token that is valid here can be revoked, because no other has a known
   * holder.
   */
  private void revoke(AccessCommand.RevokeToken it) {
    CompletionStage<Reply> holder =
        tokens.isPresent() && tokens.get().looksLikeToken(it.token())
            ? tokens.get().authenticate(it.token())
            : CompletableFuture.completedStage(new Reply.Unknown());
    context.pipeToSelf(
        holder,
        (reply, failure) ->
            failure == null
                ? new TokenVerified(it, reply)
                : new Resolved(it.replyTo(), unavailable(failure)));
  }

  private void storeRevocation(AccessCommand.RevokeToken it, Reply holder) {
    if (holder instanceof Reply.Authenticated(Principal principal)
        && principal.tenant().equals(it.tenant())) {
      TokenIdentity token = TokenIdentity.of(it.token());
      AccessCommand.Revocation revocation = revocation(token.subject(), it.by(), it.reason());
      storeRevocation(it.replyTo(), it.tenant(), revocation, token.expires());
    } else if (holder instanceof Reply.Refused) {
      it.replyTo().tell(holder);
    } else {
      invalid("/token", "is not a token that this gateway accepts").ifPresent(it.replyTo()::tell);
    }
  }

  private AccessCommand.Revocation revocation(String subject, String by, String reason) {
    return new AccessCommand.Revocation(
        subject, ApiKeyTable.truncateToMicros(clock.instant()), by, reason);
  }

  private void storeRevocation(
      ActorRef<Reply> replyTo,
      String tenant,
      AccessCommand.Revocation revocation,
      Optional<Instant> expires) {
    submit(
        replyTo,
        connection -> {
          TokenRevocationTable.insert(connection, tenant, revocation, expires);
          database
              .serverChanges()
              .repeatAfterChange(
                  again -> {
                    TokenRevocationTable.insert(again, tenant, revocation, expires);
                    return true;
                  });
          return new Reply.Revocations(List.of(revocation));
        },
        true);
  }

  private static Reply keyNotFound(String id) {
    return new Reply.Refused(new Refusal.NotFound("There is no key '" + id + "'."));
  }

  private void claim(AccessCommand.ClaimIdempotencyKey it) {
    if (it.key().isBlank() || it.key().length() > MAX_IDEMPOTENCY_KEY_LENGTH) {
      invalid(
              "/headers/Idempotency-Key",
              "must have 1 to " + MAX_IDEMPOTENCY_KEY_LENGTH + " characters")
          .ifPresent(it.replyTo()::tell);
      return;
    }
    ContentKeyStore keys = ContentKeyStore.of(Adapter.toClassic(context.getSystem()));
    submit(it.replyTo(), connection -> IdempotencyClaimResolver.claim(connection, keys, node, it));
  }

  private void submit(ActorRef<Reply> replyTo, Work<Reply> work) {
    submit(replyTo, work, false);
  }

  private void submit(ActorRef<Reply> replyTo, Work<Reply> work, boolean revokes) {
    submit(replyTo, () -> database.call(work), revokes);
  }

  private void submit(
      ActorRef<Reply> replyTo, Supplier<CompletionStage<Reply>> work, boolean revokes) {
    if (inFlight >= MAX_IN_FLIGHT) {
      replyTo.tell(busy("Too many requests are in progress. Retry later."));
      return;
    }
    inFlight++;
    context.pipeToSelf(
        work.get(),
        (reply, failure) ->
            new WorkCompleted(replyTo, failure == null ? reply : unavailable(failure), revokes));
  }

  private Behavior<Object> deleteExpired() {
    context.pipeToSelf(
        database.call(
            connection ->
                IdempotencyKeyTable.deleteExpired(connection)
                    + TokenRevocationTable.deleteExpired(connection)
                    + PendingResultTable.deleteExpired(connection)
                    + ConsoleSessionTable.deleteExpired(connection)),
        (_, failure) -> {
          if (failure != null) {
            context
                .getLog()
                .warn("Could not delete expired idempotent responses: {}", failure.toString());
          }
          return new CleanupCompleted();
        });
    return Behaviors.same();
  }

  private Reply unavailable(Throwable failure) {
    context.getLog().warn("Could not read API keys or idempotency keys.", failure);
    return busy(DatabaseFailureMessage.of(failure));
  }

  private static Reply busy(String reason) {
    return new Reply.Refused(new Refusal.TooBusy(reason, Duration.ofSeconds(2)));
  }

  private static Optional<Reply> invalid(String pointer, String message) {
    return Optional.of(
        new Reply.Refused(
            new Refusal.Invalid(
                "The request is invalid.", List.of(new ValidationError(pointer, message)))));
  }
}
