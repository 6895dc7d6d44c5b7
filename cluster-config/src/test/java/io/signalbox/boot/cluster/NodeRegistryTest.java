package io.signalbox.boot.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.signalbox.boot.TestDatabase;
import io.signalbox.boot.cluster.NodeRegistry.Peer;
import io.signalbox.boot.cluster.NodeRegistry.Roster;
import io.signalbox.boot.cluster.NodeRegistry.Stage;
import io.signalbox.boot.config.ClusterSettings;
import io.signalbox.boot.config.DiscoverySettings;
import io.signalbox.runtime.storage.Sql;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class NodeRegistryTest {
  @RegisterExtension static final TestDatabase DATABASE = new TestDatabase();

  @BeforeEach
  void clear() throws SQLException {
    update("delete from cluster_node");
  }

  @Test
  void ofTwoNodesThatFoundOrEvictAtOnceExactlyOneWins() throws Exception {
    try (NodeRegistry a = register("a", "");
        NodeRegistry b = register("b", "")) {
      for (int round = 0; round < 30; round++) {
        update("update cluster_node set joined = false, evicted = false");
        assertThat(race(a::found, b::found)).containsExactlyInAnyOrder(true, false);
        List<Boolean> won = race(() -> a.evict(List.of("b")), () -> b.evict(List.of("a")));
        assertThat(won)
            .containsExactlyInAnyOrder(true, false)
            .containsExactly(!beat(a).isEvicted(), !beat(b).isEvicted());
      }
    }
  }

  @Test
  void aFounderEvictsASilentMember() throws Exception {
    try (NodeRegistry paused = register("a", "");
        NodeRegistry next = register("b", "")) {
      assertThat(paused.found()).isTrue();
      assertThat(next.found()).isFalse();
      update("update cluster_node set seen_at = now() - interval '16 s'");
      assertThat(next.found()).isTrue();
      assertThat(beat(paused).isEvicted()).isTrue();
      assertThat(beat(next).peers()).isEmpty();
    }
  }

  @Test
  void aMemberThatSignsOffIsNotWaitedFor() throws Exception {
    try (NodeRegistry next = register("b", "")) {
      try (NodeRegistry first = register("a", "")) {
        assertThat(first.found()).isTrue();
        assertThat(beat(next).peers()).singleElement().matches(Peer::isWorking);
      }
      assertThat(ClusterJoiner.mayFound(beat(next), "b", true, Duration.ZERO)).isTrue();
      assertThat(next.found()).isTrue();
    }
  }

  @Test
  void aPeerIsHeardOnceItWritesAgainAndAcceptsOnlyItsOwnSecret() throws Exception {
    try (NodeRegistry same = register("a", "one");
        NodeRegistry _ = register("b", "two");
        NodeRegistry _ = register("c", "");
        NodeRegistry self = register("d", "one")) {
      var _ = beat(same);
      assertThat(beat(self).peers()).map(Peer::isHeard).containsExactly(true, false, false);
      assertThat(beat(self).peers()).map(Peer::acceptsSecret).containsExactly(true, false, true);
    }
  }

  @Test
  void anOutdatedNodeIsConnectedWhileItHoldsItsLock() throws Exception {
    try (NodeRegistry self = register("a", "");
        Connection old = open()) {
      Sql.execute(
          old,
          "insert into cluster_node (address, joined) values ('old', true) returning pg_advisory_lock(7420, id)");
      assertThat(beat(self).peers())
          .singleElement()
          .matches(it -> it.isWorking() && it.isOutdated());
      assertThat(self.found()).isFalse();
      Sql.execute(old, "select pg_advisory_unlock_all()");
      assertThat(self.found()).isTrue();
    }
  }

  @Test
  void aFounderWaitsForMembersThatMayOnlyHaveLostTheDatabase() {
    Peer lost = peer("a", Stage.READY, false, true);
    assertThat(mayFound(true, 0, lost)).isFalse();
    assertThat(mayFound(true, 16, lost)).isTrue();
    assertThat(mayFound(true, 0, lost, peer("a", Stage.OUTSIDE, true, false))).isTrue();
    assertThat(mayFound(true, 0, peer("self", Stage.READY, false, true))).isTrue();
    assertThat(mayFound(false, 0, lost)).isTrue();
    assertThat(mayFound(false, 0, lost, peer("b", Stage.READY, false, true))).isFalse();
  }

  @Test
  void ofTwoClustersTheOneWithTheOldestNodeGoesOn() {
    List<Peer> older = List.of(peer("a", Stage.READY, true, true));
    List<Peer> younger = List.of(peer("a", Stage.READY, true, false));
    assertThat(ClusterMembership.isInWrongCluster(older, Set.of("self"))).isTrue();
    assertThat(ClusterMembership.isInWrongCluster(older, Set.of("self", "a"))).isFalse();
    assertThat(ClusterMembership.isInWrongCluster(older, Set.of())).isFalse();
    assertThat(ClusterMembership.isInWrongCluster(younger, Set.of("self"))).isFalse();
  }

  @Test
  void podsUseTlsUnlessTheyMayMeetANodeWithoutIt() throws Exception {
    String secret = "only the nodes know this";
    var discovery = new DiscoverySettings(DiscoverySettings.Method.KUBERNETES, secret, 7626);
    var pod =
        new ClusterSettings(
            "10.1.2.3", 25520, List.of(), Set.of("api"), discovery, Optional.empty());
    BooleanSupplier usesTls =
        () -> ClusterFormation.chooseTransport(pod, NodeRegistryTest::open).derivesTlsKey();
    try (NodeRegistry secure = register("a", "tls " + secret)) {
      assertThat(secure.found()).isTrue();
      assertThat(usesTls.getAsBoolean()).as("beside a new installation").isTrue();
    }
    try (NodeRegistry plain = register("b", secret)) {
      assertThat(plain.found()).isTrue();
      assertThat(usesTls.getAsBoolean()).as("during a rollout").isFalse();
    }
    assertThat(usesTls.getAsBoolean()).as("after a full stop").isTrue();
  }

  private static boolean mayFound(boolean expectsPeers, int seconds, Peer... peers) {
    Duration waited = Duration.ofSeconds(seconds);
    return ClusterJoiner.mayFound(
        new Roster(false, List.of(peers), waited, Map.of()), "self", expectsPeers, waited);
  }

  private static Peer peer(String address, Stage stage, boolean isConnected, boolean isOlder) {
    return new Peer(address, address, stage, isConnected, true, isOlder, false, true);
  }

  private static List<Boolean> race(Callable<Boolean> one, Callable<Boolean> other)
      throws InterruptedException {
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      return threads.invokeAll(List.of(one, other)).stream().map(Future::resultNow).toList();
    }
  }

  private static NodeRegistry register(String name, String secret) throws SQLException {
    NodeRegistry registry = new NodeRegistry(NodeRegistryTest::open, name, name, secret);
    var _ = beat(registry);
    return registry;
  }

  private static Roster beat(NodeRegistry registry) throws SQLException {
    return registry.heartbeat(false, false);
  }

  private static void update(String sql) throws SQLException {
    var _ = DATABASE.database().callBlocking(it -> Sql.update(it, sql));
  }

  private static Connection open() throws SQLException {
    return DriverManager.getConnection(DATABASE.url(), DATABASE.user(), DATABASE.password());
  }
}
