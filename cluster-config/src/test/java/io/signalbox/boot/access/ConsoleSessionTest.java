package io.signalbox.boot.access;

import static io.signalbox.protocol.support.concurrent.Blocking.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Suppliers;
import io.signalbox.boot.TestDatabase;
import io.signalbox.boot.catalog.TestCatalogs;
import io.signalbox.protocol.Sha256;
import io.signalbox.protocol.access.AccessServices;
import io.signalbox.protocol.access.ApiKey;
import io.signalbox.protocol.access.AuthenticationResult;
import io.signalbox.protocol.access.AuthenticationResult.Authenticated;
import io.signalbox.protocol.access.AuthenticationResult.Unknown;
import io.signalbox.protocol.access.ConsoleSignIn;
import io.signalbox.protocol.access.KeyRevoked;
import io.signalbox.protocol.access.Principal;
import io.signalbox.runtime.catalog.TenantRulesCache;
import io.signalbox.testing.TestTime;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.pubsub.Topic;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Tests how long a console session lasts. Two sets of services represent two nodes, or one node
 * before and after a restart.
 */
class ConsoleSessionTest {
  @RegisterExtension static final TestDatabase DATABASE = new TestDatabase();

  private static final ActorTestKit KIT = ActorTestKit.create();
  private static final Supplier<TenantRulesCache> RULES =
      Suppliers.memoize(() -> TestCatalogs.open(DATABASE.database(), List.of()).tenantRules());
  private static final Duration TIMEOUT = TestTime.scale(Duration.ofSeconds(10));
  private static final String ADMIN = "sbk_administrator";

  private final AccessServices here = start();
  private final AccessServices there = start();

  @AfterAll
  static void stop() {
    KIT.shutdownTestKit();
  }

  @Test
  void aSessionAuthenticatesAsItsKeyOnEveryNode() {
    ApiKey.Issued key = key();
    String session = signIn(key.secret());
    assertThat(session).startsWith("sbs_").isNotEqualTo(signIn(key.secret()));
    Principal who = ((Authenticated) authenticate(there, session)).principal();
    assertThat(who.id()).isEqualTo("user:carol");
    assertThat(who.tenant()).isEqualTo("acme");
    assertThat(who.roles()).containsExactly("officer");
    Principal admin = ((Authenticated) authenticate(there, signIn(ADMIN))).principal();
    assertThat(admin.localAdmin()).isTrue();
  }

  @Test
  void aSessionEndsOnSignOutAndWithItsKey() {
    ApiKey.Issued key = key();
    String one = signIn(key.secret());
    String other = signIn(key.secret());
    await(here.signIn().signOut(one));
    assertEnds(one);
    assertThat(authenticate(there, other)).isInstanceOf(Authenticated.class);
    await(here.credentials().revokeKey("acme", key.key().id()));
    assertEnds(other);
    assertThat(await(here.signIn().signIn(key.secret())))
        .isEqualTo(new ConsoleSignIn.Denied(new Unknown(true)));
  }

  @Test
  void onlyTheEndOfARealSessionIsAnnounced() {
    String session = signIn(key().secret());
    var topic = KIT.spawn(Topic.create(KeyRevoked.class, "signalbox-revocations"));
    var announced = KIT.createTestProbe(KeyRevoked.class);
    topic.tell(Topic.subscribe(announced.ref()));
    announced.awaitAssert(
        TIMEOUT,
        () -> {
          await(here.signIn().signOut(signIn(ADMIN)));
          return announced.receiveMessage(Duration.ofSeconds(1));
        });
    await(here.signIn().signOut("sbs_invented"));
    announced.expectNoMessage(Duration.ofMillis(500));
    await(here.signIn().signOut(session));
    announced.expectMessage(TIMEOUT, new KeyRevoked("*"));
  }

  @Test
  void aSessionEndsAtKeyRotationDespiteTheKeysGracePeriod() {
    ApiKey.Issued key = key();
    String session = signIn(key.secret());
    Duration overlap = Duration.ofHours(1);
    await(here.credentials().rotateKey("acme", key.key().id(), overlap, false, Optional.empty()));
    assertEnds(session);
    assertThat(authenticate(here, key.secret())).isInstanceOf(Authenticated.class);
    assertThat(await(here.signIn().signIn(key.secret())))
        .isEqualTo(new ConsoleSignIn.Denied(new Unknown()));
  }

  @Test
  void activityExtendsASessionUpToItsMaximumAge() throws SQLException {
    String session = signIn(key().secret());
    sql("update console_session set idle_at = now() + interval '10 seconds'", session);
    assertThat(authenticate(here, session)).isInstanceOf(Authenticated.class);
    sql("update console_session set idle_at = idle_at - interval '5 minutes'", session);
    assertThat(authenticate(there, session)).isInstanceOf(Authenticated.class);
    sql("update console_session set ends_at = now()", session);
    assertEnds(session);
    String idle = signIn(key().secret());
    sql("update console_session set idle_at = now()", idle);
    assertThat(authenticate(here, idle)).isInstanceOf(Unknown.class);
  }

  private void assertEnds(String session) {
    for (AccessServices node : Set.of(here, there)) {
      KIT.createTestProbe()
          .awaitAssert(
              TIMEOUT, () -> assertThat(authenticate(node, session)).isInstanceOf(Unknown.class));
    }
  }

  private static AccessServices start() {
    return TestAccess.start(KIT.system(), DATABASE.database(), RULES.get(), "", ADMIN);
  }

  private ApiKey.Issued key() {
    return await(
        here.credentials()
            .createKey("acme", TestAccess.key("user:carol", Set.of("officer"), Optional.empty())));
  }

  private String signIn(String key) {
    return ((ConsoleSignIn.Started) await(here.signIn().signIn(key))).session().text();
  }

  private static AuthenticationResult authenticate(AccessServices node, String secret) {
    return await(node.authenticator().authenticate(secret));
  }

  private static void sql(String update, String session) throws SQLException {
    DATABASE
        .database()
        .callBlocking(
            c -> {
              try (Statement statement = c.createStatement()) {
                return statement.executeUpdate(
                    update + " where secret_hash = '" + Sha256.hex(session) + "'");
              }
            });
  }
}
