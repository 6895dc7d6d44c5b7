package io.signalbox.boot.access;

import static io.signalbox.protocol.support.concurrent.Blocking.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.common.base.Suppliers;
import com.zaxxer.hikari.HikariDataSource;
import io.signalbox.boot.TestDatabase;
import io.signalbox.boot.catalog.TestCatalogs;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.RefusalException;
import io.signalbox.protocol.access.AccessServices;
import io.signalbox.protocol.access.ApiKey;
import io.signalbox.protocol.access.AuthenticationResult;
import io.signalbox.protocol.access.AuthenticationResult.Authenticated;
import io.signalbox.protocol.access.AuthenticationResult.Unknown;
import io.signalbox.protocol.access.IdempotencyStore.Claim;
import io.signalbox.protocol.access.IdempotencyStore.ClaimResult;
import io.signalbox.protocol.access.IdempotencyStore.Claimed;
import io.signalbox.protocol.access.IdempotencyStore.StoredResponse;
import io.signalbox.protocol.access.KeyFilter;
import io.signalbox.protocol.access.Principal;
import io.signalbox.runtime.catalog.TenantRulesCache;
import io.signalbox.runtime.storage.Database;
import io.signalbox.testing.TestTime;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class AccessTest {
  @RegisterExtension static final TestDatabase DATABASE = new TestDatabase();
  private static final ActorTestKit KIT = ActorTestKit.create();
  private static final Supplier<TenantRulesCache> RULES =
      Suppliers.memoize(() -> TestCatalogs.open(DATABASE.database(), List.of()).tenantRules());
  private static final Duration TIMEOUT = TestTime.scale(Duration.ofSeconds(20));
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final String ADMIN = "sbk_the-administrators-key";

  private final AccessServices access = start(DATABASE.database(), "");

  @AfterAll
  static void stop() {
    KIT.shutdownTestKit();
  }

  @Test
  void theLocalAdministratorsKeyNeedsNoStoredRow() {
    assertThat(await(access.authenticator().authenticate(ADMIN)))
        .usingRecursiveComparison()
        .ignoringFields("principal.granted")
        .isEqualTo(
            new Authenticated(
                new Principal("default", "user:admin", Set.of("admin", "gateway-operator"), true)));
    assertThat(((Authenticated) authenticate(access, ADMIN)).principal().granted()).isPresent();
    assertThat(await(access.authenticator().authenticate(ADMIN + "x"))).isInstanceOf(Unknown.class);
  }

  @Test
  void aKeyNamesItsHolderUntilItIsRevoked() throws SQLException {
    ApiKey.Issued created = create("acme", "user:carol", Optional.empty());
    assertThat(created.secret()).startsWith("sbk_").hasSizeGreaterThan(40);
    assertThat(authenticate(access, created.secret()))
        .usingRecursiveComparison()
        .ignoringFields("principal.granted")
        .isEqualTo(
            new Authenticated(
                new Principal("acme", "user:carol", Set.of("compliance", "dev"), false)));
    assertThat(
            await(access.credentials().listKeys("acme", KeyFilter.all(Optional.empty()))).items())
        .usingRecursiveFieldByFieldElementComparatorIgnoringFields("lastUsedAt")
        .containsExactly(created.key());
    assertThat(count("select count(*) from api_key where secret_hash like '%sbk_%'")).isZero();

    assertThat(refusal(() -> await(access.credentials().revokeKey("other", created.key().id()))))
        .isInstanceOf(Refusal.NotFound.class);
    AccessServices elsewhere = start(DATABASE.database(), "");
    assertThat(authenticate(elsewhere, created.secret())).isInstanceOf(Authenticated.class);
    await(access.credentials().revokeKey("acme", created.key().id()));
    assertThat(authenticate(access, created.secret())).isEqualTo(new Unknown(true));
    KIT.<AuthenticationResult>createTestProbe()
        .awaitAssert(
            Duration.ofSeconds(2),
            () -> {
              assertThat(authenticate(elsewhere, created.secret())).isInstanceOf(Unknown.class);
              return true;
            });
    assertThat(
            await(access.credentials().listKeys("acme", KeyFilter.all(Optional.empty()))).items())
        .isEmpty();
  }

  @Test
  void manyRequestsWithAKeyAskTheDatabaseOnce() {
    AtomicInteger asked = new AtomicInteger();
    HikariDataSource pool = new HikariDataSource(DATABASE.pool());
    Database counted =
        new Database(
            pool,
            task -> {
              asked.incrementAndGet();
              Thread.ofVirtual().start(task);
            });
    AccessServices counting = start(counted, "");
    ApiKey.Issued created = create("busy", "service:ci", Optional.empty());
    assertThat(
            Stream.generate(() -> counting.authenticator().authenticate(created.secret()))
                .limit(200)
                .toList())
        .allMatch(it -> await(it) instanceof Authenticated);
    assertThat(asked.get()).isLessThanOrEqualTo(3); // One of them records the use.
    pool.close();
  }

  @Test
  void anExpiredKeyIsUnknownAndCannotBeCreated() throws SQLException {
    ApiKey.Issued created =
        create("brief", "user:bob", Optional.of(Instant.now().plusSeconds(3600)));
    assertThat(authenticate(access, created.secret())).isInstanceOf(Authenticated.class);
    sql("update api_key set expires_at = now() - interval '1 second' where tenant = 'brief'");
    assertThat(authenticate(start(DATABASE.database(), ""), created.secret()))
        .isEqualTo(new Unknown(true));
    assertThat(refusal(() -> create("brief", "user:bob", Optional.of(Instant.EPOCH))))
        .isInstanceOf(Refusal.Invalid.class);
  }

  @Test
  void aRequestIsExecutedOnceAndItsResponseIsStored() {
    assertThat(claim("k1", "hash")).isInstanceOf(Claimed.class);
    assertThat(refusal(() -> claim("k1", "hash"))).isInstanceOf(Refusal.Conflict.class);
    assertThat(refusal(() -> claim("k1", "other"))).isInstanceOf(Refusal.Invalid.class);
    await(access.idempotency().store("acme", "k1", 201, Json.object().put("id", "r1")));
    assertThat(claim("k1", "hash"))
        .isEqualTo(new StoredResponse(201, Json.object().put("id", "r1")));
    assertThat(refusal(() -> claim("k1", "other"))).isInstanceOf(Refusal.Invalid.class);
  }

  @Test
  void eachCallerHasItsOwnKeys() {
    Claim bob = new Claim("acme", "user:bob", "k5", "run", "other", MINUTE);
    assertThat(claim("k5", "hash")).isEqualTo(new Claimed("k5", false, false));
    String key = ((Claimed) claimOn(access, bob)).key();
    await(access.idempotency().store("acme", key, 201, Json.object()));
    await(access.idempotency().release("acme", "k5"));
    assertThat(claimOn(access, bob)).isEqualTo(new StoredResponse(201, Json.object()));
    assertThat(claim("k5", "hash")).isEqualTo(new Claimed("k5", false, true));
  }

  @Test
  void aClaimOfAnEarlierVersionKeepsItsDerivedIds() throws SQLException {
    sql(
        "insert into idempotency (tenant, key, request_hash, lapses_at)"
            + " values ('acme', 'k6', 'hash', now() - interval '1 second')");
    assertThat(claim("k6", "hash")).isEqualTo(new Claimed("k6", true, true));
  }

  @Test
  void aReleasedOrStaleClaimCanBeTakenAgain() throws SQLException {
    assertThat(claim("k2", "hash")).isInstanceOf(Claimed.class);
    await(access.idempotency().release("acme", "k2"));
    assertThat(claim("k2", "other")).isInstanceOf(Claimed.class);
    sql("update idempotency set lapses_at = now() - interval '1 second' where key = 'k2'");
    assertThat(refusal(() -> claim("k2", "hash"))).isInstanceOf(Refusal.Invalid.class);
    assertThat(claim("k2", "other")).isInstanceOf(Claimed.class);
    assertThat(refusal(() -> claim("k2", "other"))).isInstanceOf(Refusal.Conflict.class);
    await(access.idempotency().store("acme", "k2", 200, Json.object()));
    sql("update idempotency set claimed_at = now() - interval '25 hours' where key = 'k2'");
    assertThat(claim("k2", "third")).isInstanceOf(Claimed.class);
  }

  @Test
  void aClaimExpiresWithItsNodeWhichThenNoLongerOwnsIt() throws SQLException {
    AccessServices lost = start(DATABASE.database(), "a:1#1");
    AccessServices other = start(DATABASE.database(), "a:2#1");
    Claim claim = new Claim("acme", "user:ada", "k4", "run", "hash", MINUTE);
    try (Connection alive =
            DriverManager.getConnection(DATABASE.url(), DATABASE.user(), DATABASE.password());
        Statement enter = alive.createStatement()) {
      enter.execute(
          "insert into cluster_node (address, incarnation, seen_at)"
              + " values ('a:2', 'a:2#1', now() + interval '1 hour'),"
              + " ('a:1', 'a:1#1', now() - interval '1 hour')"
              + " returning pg_advisory_lock(7420, id)");
      assertThat(claimOn(lost, claim)).isInstanceOf(Claimed.class);
      assertThat(refusal(() -> claimOn(other, claim))).isInstanceOf(Refusal.Conflict.class);
    }
    KIT.createTestProbe()
        .awaitAssert(TIMEOUT, () -> assertThat(claimOn(other, claim)).isInstanceOf(Claimed.class));
    await(lost.idempotency().release("acme", "k4"));
    await(lost.idempotency().store("acme", "k4", 200, Json.object()));
    assertThat(refusal(() -> claimOn(other, claim))).isInstanceOf(Refusal.Conflict.class);
  }

  @Test
  void onlyOneConcurrentClaimSucceeds() {
    Claim claim = new Claim("acme", "user:ada", "k3", "run", "hash", MINUTE);
    List<CompletionStage<Boolean>> claims =
        Stream.generate(
                () -> access.idempotency().claim(claim).handle((it, _) -> it instanceof Claimed))
            .limit(50)
            .toList();
    assertThat(claims).filteredOn(it -> await(it)).hasSize(1);
  }

  private static AccessServices start(Database database, String node) {
    return TestAccess.start(KIT.system(), database, RULES.get(), node, ADMIN);
  }

  private ApiKey.Issued create(String tenant, String principal, Optional<Instant> expires) {
    return await(
        access
            .credentials()
            .createKey(tenant, TestAccess.key(principal, Set.of("compliance", "dev"), expires)));
  }

  private ClaimResult claim(String key, String hash) {
    return claimOn(access, new Claim("acme", "user:ada", key, "run", hash, MINUTE));
  }

  private static AuthenticationResult authenticate(AccessServices access, String secret) {
    return await(access.authenticator().authenticate(secret));
  }

  private static void sql(String sql) throws SQLException {
    DATABASE
        .database()
        .callBlocking(
            c -> {
              try (Statement statement = c.createStatement()) {
                return statement.execute(sql);
              }
            });
  }

  private static long count(String sql) throws SQLException {
    return DATABASE
        .database()
        .callBlocking(
            c -> {
              try (Statement statement = c.createStatement();
                  ResultSet row = statement.executeQuery(sql)) {
                return row.next() ? row.getLong(1) : 0L;
              }
            });
  }

  private static ClaimResult claimOn(AccessServices node, Claim claim) {
    return await(node.idempotency().claim(claim));
  }

  private static Refusal refusal(Runnable request) {
    return catchThrowableOfType(RefusalException.class, request::run).refusal();
  }
}
