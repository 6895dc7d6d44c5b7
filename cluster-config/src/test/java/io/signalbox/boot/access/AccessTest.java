package io.signalbox.boot.access;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.signalbox.boot.TestDatabase;
import io.signalbox.protocol.Json;
import io.signalbox.protocol.Refusal;
import io.signalbox.protocol.access.AccessCommand;
import io.signalbox.protocol.access.AccessCommand.Reply;
import io.signalbox.protocol.access.Principal;
import io.signalbox.runtime.access.AccessActor;
import io.signalbox.runtime.definition.DefinitionDigests;
import io.signalbox.runtime.storage.Database;
import java.security.SecureRandom;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class AccessTest {
  @RegisterExtension static final TestDatabase DATABASE = new TestDatabase();
  private static final ActorTestKit KIT = ActorTestKit.create();
  private static final Duration TIMEOUT = Duration.ofSeconds(20);
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final String ADMIN = "sbk_the-administrators-key";

  private final ActorRef<AccessCommand> actor = start(DATABASE.database(), "");

  @AfterAll
  static void stop() {
    KIT.shutdownTestKit();
  }

  @Test
  void theLocalAdministratorsKeyNeedsNoDatabase() {
    assertThat(ask(actor, to -> new AccessCommand.Authenticate(ADMIN, to)))
        .isEqualTo(
            new Reply.Authenticated(
                new Principal("default", "user:admin", Set.of("admin", "gateway-operator"), true)));
    assertThat(ask(actor, to -> new AccessCommand.Authenticate(ADMIN + "x", to)))
        .isInstanceOf(Reply.Unknown.class);
  }

  @Test
  void aKeyNamesItsHolderUntilItIsRevoked() throws SQLException {
    Reply.Created created = create("acme", "user:carol", Optional.empty());
    assertThat(created.secret()).startsWith("sbk_").hasSizeGreaterThan(40);
    assertThat(authenticate(actor, created.secret()))
        .isEqualTo(
            new Reply.Authenticated(
                new Principal("acme", "user:carol", Set.of("compliance", "dev"), false)));
    assertThat(((Reply.Keys) ask(actor, to -> new AccessCommand.ListKeys("acme", to))).items())
        .usingRecursiveFieldByFieldElementComparatorIgnoringFields("lastUsedAt")
        .containsExactly(created.key());
    assertThat(count("select count(*) from api_key where secret_hash like '%sbk_%'")).isZero();

    assertThat(
            ((Reply.Refused)
                    ask(actor, to -> new AccessCommand.RevokeKey("other", created.key().id(), to)))
                .refusal())
        .isInstanceOf(Refusal.NotFound.class);
    ActorRef<AccessCommand> elsewhere = start(DATABASE.database(), "");
    assertThat(authenticate(elsewhere, created.secret())).isInstanceOf(Reply.Authenticated.class);
    assertThat(ask(actor, to -> new AccessCommand.RevokeKey("acme", created.key().id(), to)))
        .isInstanceOf(Reply.Done.class);
    assertThat(authenticate(actor, created.secret())).isInstanceOf(Reply.Unknown.class);
    KIT.<Reply>createTestProbe()
        .awaitAssert(
            Duration.ofSeconds(2),
            () -> {
              assertThat(authenticate(elsewhere, created.secret()))
                  .isInstanceOf(Reply.Unknown.class);
              return true;
            });
    assertThat(((Reply.Keys) ask(actor, to -> new AccessCommand.ListKeys("acme", to))).items())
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
    ActorRef<AccessCommand> counting = start(counted, "");
    Reply.Created created = create("busy", "service:ci", Optional.empty());
    TestProbe<Reply> probe = KIT.createTestProbe();
    for (int i = 0; i < 200; i++) {
      counting.tell(new AccessCommand.Authenticate(created.secret(), probe.ref()));
    }
    for (int i = 0; i < 200; i++) {
      assertThat(probe.receiveMessage(TIMEOUT)).isInstanceOf(Reply.Authenticated.class);
    }
    assertThat(asked.get()).isLessThanOrEqualTo(3); // One of them records the use.
    pool.close();
  }

  @Test
  void aKeyThatHasExpiredIsUnknownAndOneCannotBeMadeSo() throws SQLException {
    Reply.Created created =
        create("brief", "user:bob", Optional.of(Instant.now().plusSeconds(3600)));
    assertThat(authenticate(actor, created.secret())).isInstanceOf(Reply.Authenticated.class);
    sql("update api_key set expires_at = now() - interval '1 second' where tenant = 'brief'");
    assertThat(authenticate(start(DATABASE.database(), ""), created.secret()))
        .isInstanceOf(Reply.Unknown.class);
    Reply reply =
        ask(
            actor,
            to ->
                new AccessCommand.CreateKey(
                    "brief", "user:bob", Set.of(), Optional.of(Instant.EPOCH), to));
    assertThat(((Reply.Refused) reply).refusal()).isInstanceOf(Refusal.Invalid.class);
  }

  @Test
  void aRequestIsCarriedOutOnceAndItsAnswerKept() {
    assertThat(claim("k1", "hash")).isInstanceOf(Reply.Claimed.class);
    assertThat(((Reply.Refused) claim("k1", "hash")).refusal())
        .isInstanceOf(Refusal.Conflict.class);
    assertThat(((Reply.Refused) claim("k1", "other")).refusal())
        .isInstanceOf(Refusal.Invalid.class);
    ask(
        actor,
        to ->
            new AccessCommand.StoreResponse("acme", "k1", 201, Json.object().put("id", "r1"), to));
    assertThat(claim("k1", "hash")).isEqualTo(new Reply.Replay(201, Json.object().put("id", "r1")));
    assertThat(((Reply.Refused) claim("k1", "other")).refusal())
        .isInstanceOf(Refusal.Invalid.class);
  }

  @Test
  void eachCallerHasItsOwnKeys() {
    Function<ActorRef<Reply>, AccessCommand> bob =
        to ->
            new AccessCommand.ClaimIdempotencyKey(
                "acme", "user:bob", "k5", "run", "other", MINUTE, to);
    assertThat(claim("k5", "hash")).isEqualTo(new Reply.Claimed("k5", false));
    String key = ((Reply.Claimed) ask(actor, bob)).key();
    ask(actor, to -> new AccessCommand.StoreResponse("acme", key, 201, Json.object(), to));
    ask(actor, to -> new AccessCommand.ReleaseIdempotencyKey("acme", "k5", to));
    assertThat(ask(actor, bob)).isEqualTo(new Reply.Replay(201, Json.object()));
    assertThat(claim("k5", "hash")).isInstanceOf(Reply.Claimed.class);
  }

  @Test
  void aClaimOfAnEarlierVersionKeepsItsDerivedIds() throws SQLException {
    sql(
        "insert into idempotency (tenant, key, request_hash, lapses_at)"
            + " values ('acme', 'k6', 'hash', now() - interval '1 second')");
    assertThat(claim("k6", "hash")).isEqualTo(new Reply.Claimed("k6", true));
  }

  @Test
  void aClaimGivenUpOrStaleMayBeMadeAgain() throws SQLException {
    assertThat(claim("k2", "hash")).isInstanceOf(Reply.Claimed.class);
    ask(actor, to -> new AccessCommand.ReleaseIdempotencyKey("acme", "k2", to));
    assertThat(claim("k2", "other")).isInstanceOf(Reply.Claimed.class);
    sql("update idempotency set lapses_at = now() - interval '1 second' where key = 'k2'");
    assertThat(((Reply.Refused) claim("k2", "hash")).refusal()).isInstanceOf(Refusal.Invalid.class);
    assertThat(claim("k2", "other")).isInstanceOf(Reply.Claimed.class);
    assertThat(((Reply.Refused) claim("k2", "other")).refusal())
        .isInstanceOf(Refusal.Conflict.class);
    ask(actor, to -> new AccessCommand.StoreResponse("acme", "k2", 200, Json.object(), to));
    sql("update idempotency set claimed_at = now() - interval '25 hours' where key = 'k2'");
    assertThat(claim("k2", "third")).isInstanceOf(Reply.Claimed.class);
  }

  @Test
  void aClaimLapsesWithTheNodeThatMadeItAndIsThenNotItsOwn() throws SQLException {
    ActorRef<AccessCommand> lost = start(DATABASE.database(), "a:1#1");
    ActorRef<AccessCommand> other = start(DATABASE.database(), "a:2#1");
    Function<ActorRef<Reply>, AccessCommand> claim =
        to ->
            new AccessCommand.ClaimIdempotencyKey(
                "acme", "user:ada", "k4", "run", "hash", MINUTE, to);
    try (Connection alive =
            DriverManager.getConnection(DATABASE.url(), DATABASE.user(), DATABASE.password());
        Statement enter = alive.createStatement()) {
      enter.execute(
          "insert into cluster_node (address, incarnation, seen_at)"
              + " values ('a:2', 'a:2#1', now() + interval '1 hour'),"
              + " ('a:1', 'a:1#1', now() - interval '1 hour')"
              + " returning pg_advisory_lock(7420, id)");
      assertThat(ask(lost, claim)).isInstanceOf(Reply.Claimed.class);
      assertThat(((Reply.Refused) ask(other, claim)).refusal())
          .isInstanceOf(Refusal.Conflict.class);
    }
    KIT.createTestProbe()
        .awaitAssert(
            TIMEOUT, () -> assertThat(ask(other, claim)).isInstanceOf(Reply.Claimed.class));
    ask(lost, to -> new AccessCommand.ReleaseIdempotencyKey("acme", "k4", to));
    ask(lost, to -> new AccessCommand.StoreResponse("acme", "k4", 200, Json.object(), to));
    assertThat(((Reply.Refused) ask(other, claim)).refusal()).isInstanceOf(Refusal.Conflict.class);
  }

  @Test
  void ofManyClaimsAtOnceOneIsFresh() {
    TestProbe<Reply> probe = KIT.createTestProbe();
    for (int i = 0; i < 50; i++) {
      actor.tell(
          new AccessCommand.ClaimIdempotencyKey(
              "acme", "user:ada", "k3", "run", "hash", MINUTE, probe.ref()));
    }
    int fresh = 0;
    for (int i = 0; i < 50; i++) {
      fresh += probe.receiveMessage(TIMEOUT) instanceof Reply.Claimed ? 1 : 0;
    }
    assertThat(fresh).isEqualTo(1);
  }

  private static ActorRef<AccessCommand> start(Database database, String node) {
    return KIT.spawn(
        AccessActor.create(
            database,
            node,
            Optional.of(DefinitionDigests.sha256(ADMIN)),
            new SecureRandom(),
            InstantSource.system()));
  }

  private Reply.Created create(String tenant, String principal, Optional<Instant> expires) {
    return (Reply.Created)
        ask(
            actor,
            to ->
                new AccessCommand.CreateKey(
                    tenant, principal, Set.of("compliance", "dev"), expires, to));
  }

  private Reply claim(String key, String hash) {
    return ask(
        actor,
        to ->
            new AccessCommand.ClaimIdempotencyKey(
                "acme", "user:ada", key, "run", hash, MINUTE, to));
  }

  private static Reply authenticate(ActorRef<AccessCommand> actor, String secret) {
    return ask(actor, to -> new AccessCommand.Authenticate(secret, to));
  }

  private static Reply ask(
      ActorRef<AccessCommand> actor, Function<ActorRef<Reply>, AccessCommand> question) {
    TestProbe<Reply> probe = KIT.createTestProbe();
    actor.tell(question.apply(probe.ref()));
    return probe.receiveMessage(TIMEOUT);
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
}
