package io.signalbox.runtime.access;

import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.Sha256;
import io.signalbox.protocol.access.AccessServices;
import io.signalbox.protocol.access.BrowserGrant;
import io.signalbox.protocol.access.BrowserTokens;
import io.signalbox.protocol.access.KeyRevoked;
import io.signalbox.protocol.audit.RefusalQueue;
import io.signalbox.protocol.connection.SecretValue;
import io.signalbox.protocol.encryption.ContentCipher;
import io.signalbox.protocol.outage.DatabaseOutage;
import io.signalbox.runtime.catalog.TenantRulesCache;
import io.signalbox.runtime.encryption.ContentKeyStore;
import io.signalbox.runtime.storage.Database;
import java.security.SecureRandom;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HexFormat;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.pubsub.Topic;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts the access services of a node. Each has its own limits, so that a flood of sign-ins cannot
 * keep a key from being revoked.
 *
 * @param node this node's id in the database's node registry; empty if it is not registered
 * @param timeout the longest wait for the database
 */
public record AccessAssembly(
    CredentialVerifier verifier,
    TenantRulesCache tenantRules,
    ContentKeyStore keys,
    String node,
    Duration timeout,
    InstantSource clock) {
  private static final Logger LOG = LoggerFactory.getLogger(AccessAssembly.class);
  private static final Duration CLEANUP_INTERVAL = Duration.ofHours(1);
  private static final Duration KEY_CHECK_INTERVAL = Duration.ofSeconds(1);
  private static final Duration REPLAY_TIMEOUT = Duration.ofSeconds(60);

  /** Covers three requests to an issuer, each of which has its own timeout. */
  private static final Duration ISSUER_TIMEOUT = Duration.ofSeconds(15);

  /** Starts the services, whose actors get names that begin with the given one. */
  public AccessServices start(ActorSystem<?> system, String name) {
    var _ =
        system
            .scheduler()
            .scheduleWithFixedDelay(
                CLEANUP_INTERVAL, CLEANUP_INTERVAL, this::deleteExpired, system.executionContext());
    Database database = verifier.database();
    DatabaseOutage outage = DatabaseOutage.of(system);
    LastKnownCredentials known = startKnownCredentials(system, outage);
    CredentialCache cache = startCache(system, name, known);
    SecureRandom random = new SecureRandom();
    String busy = "Too many keys are being looked up. Retry later.";
    var lookups = new AccessLimiter(database, timeout, AccessLimiter.MAX_IN_FLIGHT, busy);
    AccessLimiter replays =
        new AccessLimiter(
            database, REPLAY_TIMEOUT, 1, "Another policy replay is in progress. Retry later.");
    AccessLimiter issuers = new AccessLimiter(database, ISSUER_TIMEOUT);
    return new AccessServices(
        new CachingAuthenticator(
            verifier, cache, known, tenantRules, lookups, RefusalQueue.of(system), clock),
        new ConsoleSignInService(database, verifier, cache, newLimiter(), issuers, random),
        new ClientGrantService(
            verifier, cache, newLimiter(), new AccessLimiter(database, ISSUER_TIMEOUT), random),
        new JdbcCredentialStore(database, verifier.tokens(), cache, newLimiter(), random, clock),
        new BrowserTokenService(verifier, newLimiter(), newLimiter(), clock),
        new JdbcIdempotencyStore(newLimiter(), keys, node),
        new PolicySimulator(database, tenantRules, keys, newLimiter(), replays, clock));
  }

  private AccessLimiter newLimiter() {
    return new AccessLimiter(verifier.database(), timeout);
  }

  private LastKnownCredentials startKnownCredentials(ActorSystem<?> system, DatabaseOutage outage) {
    LastKnownCredentials known = new LastKnownCredentials();

    Runnable refresh =
        () -> {
          if (!outage.isAway()) {
            known.refreshIfDue(
                verifier, tenantRules.continuingTenants(outage.settings()), clock.instant());
          }
        };
    var _ =
        system
            .scheduler()
            .scheduleWithFixedDelay(
                KEY_CHECK_INTERVAL, KEY_CHECK_INTERVAL, refresh, system.executionContext());
    return known;
  }

  private CredentialCache startCache(
      ActorSystem<?> system, String name, LastKnownCredentials known) {
    var revocations = Topic.create(KeyRevoked.class, CredentialCache.REVOCATIONS);
    ActorRef<Topic.Command<KeyRevoked>> topic =
        system.systemActorOf(revocations, name + "-revocations", Props.empty());
    CredentialCache cache =
        new CredentialCache(
            committed -> {
              // A change that an outage refused must not make every node forget its last known
              // keys.
              if (committed || !DatabaseOutage.of(system).isAway()) {
                topic.tell(Topic.publish(new KeyRevoked("*")));
              }
            });
    Behavior<KeyRevoked> listener =
        Behaviors.receiveMessage(
            _ -> {
              known.recordRevocation(clock.instant());
              cache.clear();
              return Behaviors.same();
            });
    topic.tell(Topic.subscribe(system.systemActorOf(listener, name, Props.empty())));
    return cache;
  }

  private void deleteExpired() {
    Database.Work<Integer> deleteExpired =
        connection ->
            JdbcIdempotencyStore.deleteExpired(connection)
                + TokenRevocationTable.deleteExpired(connection)
                + ClientGrantTable.deleteExpired(connection)
                + BrowserTokenTable.deleteExpired(connection)
                + ConsoleSessionTable.deleteExpired(connection);
    var deleted = verifier.database().call(deleteExpired);
    var _ =
        deleted.exceptionally(
            failure -> {
              LOG.warn("Could not delete expired responses and sessions: {}", failure.toString());
              return 0;
            });
  }

  /**
   * Issues browser tokens. {@link CredentialVerifier} verifies them.
   *
   * @param anonymous limits the lookups that need no credential, so that they cannot stop the
   *     others
   */
  private record BrowserTokenService(
      CredentialVerifier verifier,
      AccessLimiter limiter,
      AccessLimiter anonymous,
      InstantSource clock)
      implements BrowserTokens {

    @Override
    public CompletionStage<Issued> issue(Request request) {
      return limiter.call(
          connection -> {
            Instant wanted = ApiKeyTable.truncateToMicros(clock.instant().plus(request.lifetime()));
            Instant latest = expiryOfKey(connection, Sha256.hex(request.key().text()));
            Instant expiresAt = latest.isBefore(wanted) ? latest : wanted;
            String token = PREFIX + HexFormat.of().formatHex(ContentCipher.generate().key());
            BrowserTokenTable.insert(connection, token, request, expiresAt);
            return new Issued(new SecretValue(token), expiresAt);
          });
    }

    private Instant expiryOfKey(Connection connection, String hash) throws SQLException {
      if (verifier.administrator(hash).isPresent()) {
        return Instant.MAX;
      }
      Optional<ApiKeyTable.Holder> holder = ApiKeyTable.findHolder(connection, hash);
      if (holder.isEmpty()) {
        throw new RefusalException(
            new Refusal.NotAllowed(
                "Only an API key can be exchanged for a browser token. Send the request with your backend's key.",
                "token:kind"));
      }
      return holder.get().expires();
    }

    @Override
    public CompletionStage<Boolean> isAllowedInAnyTenant(
        BrowserGrant.Target target, String origin) {
      return anonymous.read(
          connection ->
              BrowserTokenTable.findAccessInAllTenants(connection, target).stream()
                  .anyMatch(it -> it.origins().contains(origin)));
    }
  }
}
