package io.signalbox.boot.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.boot.TestDatabase;
import io.signalbox.protocol.access.AccessCommand;
import io.signalbox.protocol.access.AccessCommand.Reply;
import io.signalbox.protocol.access.Principal;
import io.signalbox.runtime.access.AccessActor;
import io.signalbox.runtime.definition.DefinitionDigests;
import java.security.SecureRandom;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Tests how long a console session lasts. Two actors represent two nodes, or one node before and
 * after a restart.
 */
class ConsoleSessionTest {
  @RegisterExtension static final TestDatabase DATABASE = new TestDatabase();

  private static final ActorTestKit KIT = ActorTestKit.create();
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final String ADMIN = "sbk_administrator";

  private final ActorRef<AccessCommand> here = start();
  private final ActorRef<AccessCommand> there = start();

  @AfterAll
  static void stop() {
    KIT.shutdownTestKit();
  }

  @Test
  void aSessionIsItsKeyOnEveryNode() {
    Reply.Created key = key();
    String session = signIn(key.secret());
    assertThat(session).startsWith("sbs_").isNotEqualTo(signIn(key.secret()));
    Principal who = ((Reply.Authenticated) authenticate(there, session)).principal();
    assertThat(who.id()).isEqualTo("user:carol");
    assertThat(who.tenant()).isEqualTo("acme");
    assertThat(who.roles()).containsExactly("officer");
    Principal admin = ((Reply.Authenticated) authenticate(there, signIn(ADMIN))).principal();
    assertThat(admin.localAdmin()).isTrue();
  }

  @Test
  void itEndsWhereItIsEndedAndWithItsKey() {
    Reply.Created key = key();
    String one = signIn(key.secret());
    String other = signIn(key.secret());
    ask(here, to -> new AccessCommand.SignOut(one, to));
    assertEnds(one);
    assertThat(authenticate(there, other)).isInstanceOf(Reply.Authenticated.class);
    ask(here, to -> new AccessCommand.RevokeKey("acme", key.key().id(), to));
    assertEnds(other);
    assertThat(ask(here, to -> new AccessCommand.SignIn(key.secret(), to)))
        .isInstanceOf(Reply.Unknown.class);
  }

  @Test
  void itEndsAsSoonAsItsKeyIsReplacedThoughProgramsMayGoOnForAWhile() {
    Reply.Created key = key();
    String session = signIn(key.secret());
    Duration overlap = Duration.ofHours(1);
    ask(here, to -> new AccessCommand.RotateKey("acme", key.key().id(), overlap, false, to));
    assertEnds(session);
    assertThat(authenticate(here, key.secret())).isInstanceOf(Reply.Authenticated.class);
    assertThat(ask(here, to -> new AccessCommand.SignIn(key.secret(), to)))
        .isInstanceOf(Reply.Unknown.class);
  }

  @Test
  void whoDoesSomethingStaysSignedInAndNotForEver() throws SQLException {
    String session = signIn(key().secret());
    sql("update console_session set idle_at = now() + interval '10 seconds'", session);
    assertThat(authenticate(here, session)).isInstanceOf(Reply.Authenticated.class);
    sql("update console_session set idle_at = idle_at - interval '5 minutes'", session);
    assertThat(authenticate(there, session)).isInstanceOf(Reply.Authenticated.class);
    sql("update console_session set ends_at = now()", session);
    assertEnds(session);
    String idle = signIn(key().secret());
    sql("update console_session set idle_at = now()", idle);
    assertThat(authenticate(here, idle)).isInstanceOf(Reply.Unknown.class);
  }

  private void assertEnds(String session) {
    for (ActorRef<AccessCommand> node : Set.of(here, there)) {
      KIT.createTestProbe()
          .awaitAssert(
              TIMEOUT,
              () -> assertThat(authenticate(node, session)).isInstanceOf(Reply.Unknown.class));
    }
  }

  private static ActorRef<AccessCommand> start() {
    return KIT.spawn(
        AccessActor.create(
            DATABASE.database(),
            "",
            Optional.of(DefinitionDigests.sha256(ADMIN)),
            new SecureRandom(),
            InstantSource.system()));
  }

  private Reply.Created key() {
    return (Reply.Created)
        ask(
            here,
            to ->
                new AccessCommand.CreateKey(
                    "acme", "user:carol", Set.of("officer"), Optional.empty(), to));
  }

  private String signIn(String key) {
    return ((Reply.SessionStarted) ask(here, to -> new AccessCommand.SignIn(key, to))).session();
  }

  private static Reply authenticate(ActorRef<AccessCommand> node, String secret) {
    return ask(node, to -> new AccessCommand.Authenticate(secret, to));
  }

  private static Reply ask(
      ActorRef<AccessCommand> node, Function<ActorRef<Reply>, AccessCommand> question) {
    TestProbe<Reply> probe = KIT.createTestProbe();
    node.tell(question.apply(probe.ref()));
    return probe.receiveMessage(TIMEOUT);
  }

  private static void sql(String update, String session) throws SQLException {
    DATABASE
        .database()
        .callBlocking(
            c -> {
              try (Statement statement = c.createStatement()) {
                return statement.executeUpdate(
                    update + " where secret_hash = '" + DefinitionDigests.sha256(session) + "'");
              }
            });
  }
}
